/** Selects the street's own detectors for a run, and says where they had to be changed. */
import type { Warning } from '../../../formats/import/imported-district.ts';
import {
  isSameLayout,
  type LaidLane,
  layExistingDetectors,
} from '../../../formats/sumo/existing-detectors.ts';
import {
  convertLength,
  type LengthUnit,
  type RecordedDetector,
  type RecordedLane,
} from '../../../formats/sumo/io/street-record.ts';
import { findApproachLanes } from '../../../formats/sumo/network/approach.ts';
import type { PlacedIntersection } from '../../../formats/sumo/placed-intersection.ts';
import type { SumoScenario } from '../../../formats/sumo/scenario.ts';
import { farEndOf } from '../../../formats/synchro/utdf/lane-detectors.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { DetectionLevel } from './detection-levels.ts';

export interface DetectedStreet {
  readonly scenario: Pick<SumoScenario, 'file' | 'roads' | 'street'>;
  readonly intersections: readonly PlacedIntersection[];
  readonly detection: {
    readonly level: DetectionLevel;
    readonly isStopLineOnly?: true;
    readonly rangeM?: number | undefined;
  };
}

const SIGNALS_SHOWN_MAX = 8;

/** Names lanes by their columns and nodes, such as `NBL, SBL at 105; EBT at 109`. */
export const formatLanes = (lanes: readonly RecordedLane[]): string => {
  const places = [...Map.groupBy(lanes, ({ node }) => node)].map(
    ([node, own]) => `${[...new Set(own.map(({ column }) => column))].join(', ')} at ${node}`,
  );
  const more = places.length - SIGNALS_SHOWN_MAX;
  return [...places.slice(0, SIGNALS_SHOWN_MAX), ...(more > 0 ? [`${more} more`] : [])].join('; ');
};

/** Throws `OperatorError` unless the scenario knows the detectors of every lane. */
export const selectExistingDetectors = ({ scenario, intersections, detection }: DetectedStreet) => {
  const { file, roads, street } = scenario;
  const refuse = (cause: string, remedy: string): never => {
    throw new OperatorError(
      `--detection ${detection.level} needs the street’s own detectors, but ${cause}; ${remedy}, or use --detection loops`,
    );
  };
  const approaches = findApproachLanes(intersections, roads, detection.rangeM);
  const unrecorded = approaches.filter(({ id }) => !street?.lanes.some((lane) => lane.id === id));
  if (!street || unrecorded.length > 0) {
    const lanes = street ? ` for lane ${formatList(unrecorded.map(({ id }) => id))}` : '';
    return refuse(
      `${file} records none${lanes}`,
      'build the scenario from a Synchro file with greenwave scenario',
    );
  }
  const addsAdvanceLoops = detection.level === 'existing+advance';
  const layout = layExistingDetectors(approaches, street.lanes, { addsAdvanceLoops });
  const unknown = layout.lanes.flatMap(({ recorded }) => (recorded.detectors ? [] : recorded));
  if (unknown.length > 0) {
    refuse(
      `the Synchro file of ${file} does not state those of ${formatLanes(unknown)}`,
      'add numDetects, DetectPos1 and DetectSize1 to its [Lanes] and run greenwave scenario again',
    );
  }
  return {
    ...layout,
    warnings: describeChanges(layout.lanes, street.lengthUnit, detection.rangeM),
  };
};

const roundLength = (lengthM: number, unit: LengthUnit): number =>
  +convertLength(lengthM, unit).toFixed(unit === 'm' ? 1 : 0);

const formatLayout = (detectors: readonly RecordedDetector[], unit: LengthUnit): string => {
  const format = (lengthM: number) => roundLength(lengthM, unit);
  const ranges = detectors.map((one) => `${format(one.positionM)} to ${format(farEndOf(one))}`);
  return `${ranges.join(' and ')} ${unit}`;
};

const describeOutcome = ({ fitted, getsLoop }: LaidLane, unit: LengthUnit): string => {
  if (fitted.length === 0) return 'none of them was laid, and the lane is on recall';
  return getsLoop
    ? `the study lays ${formatLayout(fitted.slice(0, 1), unit)} and the added advance loop`
    : `the study lays ${formatLayout(fitted, unit)}`;
};

/** An added advance loop is no reason for a warning, because the user has asked for it. */
const describeChanges = (
  lanes: readonly LaidLane[],
  unit: LengthUnit,
  rangeM: number | undefined,
): Warning[] => {
  const range =
    rangeM === undefined ? '' : ` and the range of ${roundLength(rangeM, unit)} ${unit}`;
  const changes = lanes.flatMap((lane) => {
    const { recorded, fitted } = lane;
    const { detectors = [] } = recorded;
    if (isSameLayout(detectors, fitted)) return [];
    const change = `detectors from ${formatLayout(detectors, unit)}, but a cabinet takes one zone from the stop line and one advance loop within the lane${range}; ${describeOutcome(lane, unit)}`;
    return { ...recorded, change };
  });
  return [...Map.groupBy(changes, ({ node }) => node)].flatMap(([place, own]) =>
    [...Map.groupBy(own, ({ change }) => change)].map(([change, same]) => {
      const columns = [...new Set(same.map(({ column }) => column))];
      return {
        place,
        message: `${columns.join(', ')} ${columns.length > 1 ? 'have' : 'has'} ${change}`,
      };
    }),
  );
};
