/** Explains which data the source does not provide for an intersection. */
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { hasOnlyPhaseNumbers } from '../map/nema-layout.ts';
import type { SignalState } from './signal-state.ts';

interface Subject {
  readonly district: DistrictView;
  readonly intersection: Intersection;
  readonly state: SignalState;
  readonly hasForecast: boolean;
  /** True if the data comes from an event log. */
  readonly isLog?: boolean;
}

export const listMissingData = (subject: Subject): string[] => {
  const { district, intersection, state, hasForecast } = subject;
  if (subject.isLog) return explainLog(subject);
  const ids = nodesOf(intersection);
  const stopped = ids.filter((id) => district.nodes.get(id)?.standing === 'down');
  const hasLamps = Object.keys(state.lamps).length > 0;
  const lampNotes = hasLamps
    ? []
    : ['The lamp states are unknown. Bars appear once they are reported.'];
  if (stopped.length > 0) {
    const note = `No detectors, calls or forecast from ${stopped.join(', ')}: not running.`;
    return [...lampNotes, note];
  }
  if (!hasLamps && district.intersections.get(intersection.id)?.lamps) {
    return ['The controller does not respond, so its lamps, detectors and calls are unknown.'];
  }
  const forecastNotes = hasForecast ? [] : [explainForecast(subject)];
  if (state.isInferred) {
    const note =
      'The nodes report only which signal groups are green. Amber, detectors, calls and the reasons why greens end are unknown. “Show past” has more, from the cabinet’s event log.';
    return [note, ...forecastNotes];
  }
  return [...lampNotes, ...explainDetection(subject), ...forecastNotes];
};

/** Says what the drawing assumes, if the source has no lanes for the intersection. */
export const explainLayout = (
  { streets: { links } }: DistrictView,
  intersection: Intersection,
): string | undefined => {
  if (hasOnlyPhaseNumbers({ intersection, links }))
    return 'The source has no lanes, so phases 1 to 8 are drawn in the usual NEMA layout, with phase 2 eastbound.';
  return intersection.groups.every(({ movements }) => !movements?.length)
    ? 'The source has no lanes for this intersection, so the layout is assumed.'
    : undefined;
};

const explainLog = ({ state: { detectors, calls } }: Subject): string[] => {
  const isUnassigned = detectors?.every(({ groups }) => groups.length === 0);
  const detectorNote = detectors?.length
    ? isUnassigned && 'The phases of the detectors are unknown without lanes or a detector table.'
    : 'No detector events are available.';
  return [detectorNote, !calls && 'No call events are available.'].flatMap((note) => note || []);
};

const explainDetection = ({ state: { detectors } }: Subject): string[] => {
  if (!detectors) {
    return ['This source has reported no detectors or calls.'];
  }
  return detectors.length === 0 ? ['No detector is reporting.'] : [];
};

const explainForecast = ({ district, intersection }: Subject): string =>
  nodesOf(intersection).some((id) => district.nodes.get(id)?.activity?.forecast)
    ? 'There is no forecast while the signals are not cycling.'
    : 'This source has reported no forecast.';
