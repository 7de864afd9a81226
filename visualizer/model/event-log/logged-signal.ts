/** The event log of one intersection, with what is needed to read its numbers. */
import type { Detector } from '../../../formats/event-log/detectors.ts';
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';

export interface LoggedSignal {
  readonly intersection: Intersection;
  /** The phase number of each signal group. */
  readonly groups: ReadonlyMap<string, number>;
  readonly preemptions: ReadonlyMap<string, number>;
  readonly detectors: readonly Omit<Detector, 'device'>[];
  /** In chronological order, with the timestamps of the journal. */
  readonly events: readonly CabinetEvent[];
  /** The period that the log covers, if that is known. Earlier events give its initial state. */
  readonly range?: TimeRange;
}

/** Returns the look-up from a phase to its signal groups. A walk may share the number of a phase. */
export const createGroupLookup = (
  { intersection, groups }: Pick<LoggedSignal, 'intersection' | 'groups'>,
  kind: 'vehicle' | 'pedestrian',
): ((phase: number) => readonly string[]) => {
  const ids = intersection.groups.flatMap((group) =>
    (group.kind === 'pedestrian') === (kind === 'pedestrian') ? group.id : [],
  );
  const byPhase = Map.groupBy(ids, (id) => groups.get(id));
  return (phase) => byPhase.get(phase) ?? [];
};
