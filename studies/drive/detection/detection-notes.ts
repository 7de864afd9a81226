/** Says how the detection of a run relates to the detectors in the scenario's Synchro file. */
import type { Warning } from '../../../formats/import/imported-district.ts';
import { isSameLayout, type LaidLane } from '../../../formats/sumo/existing-detectors.ts';
import type { RecordedLane } from '../../../formats/sumo/io/street-record.ts';
import { findApproachLanes } from '../../../formats/sumo/network/approach.ts';
import { isAdvanceDetector } from '../../../formats/synchro/utdf/lane-detectors.ts';
import { pluralise } from '../../../runtime/pluralise.ts';
import { isExistingLevel } from '../simulator/detection-levels.ts';
import {
  type DetectedStreet,
  formatLanes,
  selectExistingDetectors,
} from '../simulator/existing-detection.ts';

/** A limit of a result that follows from its detection. */
export interface DetectionNote {
  /**
   * - `moreThanFile`: the nodes had more detection than the Synchro file states.
   * - `unknownDetectors`: the file does not state its detectors.
   * - `possibleDefaults`: its detectors may be Synchro's defaults.
   * - `baselineDiffers`: SUMO's controller had other detectors than the file states.
   */
  readonly code: 'moreThanFile' | 'unknownDetectors' | 'possibleDefaults' | 'baselineDiffers';
  readonly message: string;
}

const describeAddedLoops = (laid: readonly LaidLane[]): string | undefined => {
  const added = laid.filter(({ getsLoop }) => getsLoop);
  if (added.length === 0) return undefined;
  const replaced = added.filter(({ fitted }) => fitted.some(isAdvanceDetector)).length;
  const replacement = replaced > 0 ? `, on ${replaced} of them instead of a nearer one` : '';
  return `an added advance loop on ${pluralise(added.length, 'lane')}${replacement}`;
};

const describeAssumption = (
  { level, isStopLineOnly }: DetectedStreet['detection'],
  laid: readonly LaidLane[],
): string | undefined =>
  ({
    existing: undefined,
    'existing+advance': describeAddedLoops(laid),
    loops: `a short counting loop ${isStopLineOnly ? '' : 'and an advance loop '}on every lane`,
    lanes: 'a camera that counts the vehicles on every lane',
    vehicles: 'sensors that track single vehicles',
  })[level];

const describeFile = (lanes: readonly RecordedLane[]): string => {
  const count = (isAdvance: boolean) =>
    lanes.filter(({ detectors }) => detectors?.some((one) => isAdvanceDetector(one) === isAdvance))
      .length || 'none';
  return `Of the ${lanes.length} lanes studied, the file gives ${count(false)} a presence detector at the stop line, and ${count(true)} an advance loop.`;
};

const hasOtherBaseline = ({ detectors = [], baselineZoneM: lengthM }: RecordedLane): boolean =>
  lengthM !== undefined && !isSameLayout(detectors, lengthM > 0 ? [{ positionM: 0, lengthM }] : []);

/** Returns no note for a scenario without a street record, or for signals that all have fixed times. */
const listDetectionNotes = (
  { scenario: { street, roads }, intersections, detection }: DetectedStreet,
  laid: readonly LaidLane[],
): DetectionNote[] => {
  if (!street) return [];
  const sensed = intersections.filter(({ control }) => control !== 'fixed');
  const ids = new Set(findApproachLanes(sensed, roads).map(({ id }) => id));
  const lanes = street.lanes.filter(({ id }) => ids.has(id));
  if (lanes.length === 0) return [];
  const assumption = describeAssumption(
    detection,
    laid.filter(({ recorded }) => ids.has(recorded.id)),
  );
  if (lanes.some(({ detectors }) => !detectors)) {
    const message = `This result assumes ${assumption}. The Synchro file does not state the detectors of every lane, so the street may have less.`;
    return [{ code: 'unknownDetectors', message }];
  }
  const differing = lanes.filter(hasOtherBaseline);
  const remedy = isExistingLevel(detection.level) ? '' : ' --detection existing studies those.';
  const notes: [DetectionNote['code'], string | false | undefined][] = [
    [
      'moreThanFile',
      assumption &&
        `This result assumes more detection than the Synchro file has: ${assumption}. ${describeFile(lanes)}${remedy}`,
    ],
    [
      'baselineDiffers',
      differing.length > 0 &&
        `SUMO’s controller takes one detector per lane. For the existing timing, one zone from the stop line therefore replaces the file’s layout on ${formatLanes(differing)}.`,
    ],
    [
      'possibleDefaults',
      'The file’s detectors may be Synchro’s defaults, so compare them with the street.',
    ],
  ];
  return notes.flatMap(([code, message]) => (message ? { code, message } : []));
};

/** Checks a detection before SUMO starts. Throws `OperatorError` if the scenario cannot provide it. */
export const reviewDetection = (
  street: DetectedStreet,
): { warnings: Warning[]; notes: DetectionNote[] } => {
  const { lanes, warnings } = isExistingLevel(street.detection.level)
    ? selectExistingDetectors(street)
    : { lanes: [], warnings: [] };
  return { warnings, notes: listDetectionNotes(street, lanes) };
};
