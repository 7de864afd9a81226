/** Reads the vehicle detectors of a column of [Lanes]. Every lane of the column has all of them. */
import { roundToHundredths } from '../../../protocol/arithmetic.ts';
import { type Cells, integers, readCells, type Warn } from './cells.ts';
import type { LaneColumn } from './lane-column.ts';
import { readUnits } from './streets.ts';
import type { Tables } from './tables.ts';

/** `positionM` is the distance from the stop line to the detector's downstream end. */
export interface LaneDetector {
  readonly positionM: number;
  readonly lengthM: number;
}

/** Detectors that begin within 50 ft, or two cars, of the stop line form the stop-line zone. */
const STOP_LINE_REACH_M = 15.24;

export const farEndOf = ({ positionM, lengthM }: LaneDetector): number => positionM + lengthM;

export const isAdvanceDetector = ({ positionM }: LaneDetector): boolean =>
  positionM > STOP_LINE_REACH_M;

const DETECTORS_MAX = 10;
/** A detector may begin beyond the stop line. */
const POSITIONS = { min: -200, max: 5000 };
const SIZES = { min: 0, max: 1000 };

/**
 * Returns the detectors from the stop line upstream, or undefined if they are unknown. Only some
 * studies need them, so a damaged or missing cell makes them unknown, with a warning.
 */
export const readLaneDetectors = (
  tables: Tables,
  column: Pick<LaneColumn, 'node' | 'key'>,
  warn: Warn,
): LaneDetector[] | undefined => readDetectors(tables, column, warn, () => ({}));

/** What a detector does (`DetectType`), and the phases for which it does so (`DetectPhase`). */
export interface AssignedDetector extends LaneDetector {
  readonly calls: boolean;
  readonly extends: boolean;
  /** Undefined if the file has no cell for them. */
  readonly phases: readonly number[] | undefined;
}

/** The flags of `DetectType` that Synchro implements. */
const DETECT_TYPE = { call: 1, extend: 2 };

/** Like `readLaneDetectors`, with their settings. A detector without a type calls and extends. */
export const readAssignedDetectors = (
  tables: Tables,
  column: Pick<LaneColumn, 'node' | 'key'>,
  warn: Warn,
): AssignedDetector[] | undefined =>
  readDetectors(tables, column, warn, (cells, k) => {
    const { call, extend } = DETECT_TYPE;
    const type = cells.optional(`DetectType${k}`, integers(0, 511)) ?? call | extend;
    const slots = [1, 2, 3, 4].flatMap(
      (slot) => cells.optional(`DetectPhase${slot}`, integers(-1, 999)) ?? [],
    );
    const phases = slots.length > 0 ? slots.filter((phase) => phase > 0) : undefined;
    return { calls: (type & call) !== 0, extends: (type & extend) !== 0, phases };
  });

const readDetectors = <Settings extends object>(
  tables: Tables,
  { node, key }: Pick<LaneColumn, 'node' | 'key'>,
  warn: Warn,
  readSettings: (cells: Cells, detector: number) => Settings,
): (LaneDetector & Settings)[] | undefined => {
  const defects: string[] = [];
  const cells = readCells(
    { format: tables.format, onDefect: (defect) => defects.push(defect) },
    { table: 'Lanes', node, records: tables.lanes.get(node), key, label: key.toUpperCase() },
    warn,
  );
  const { lengthM: unitM } = readUnits(tables, () => {});
  const numbers = Array.from({ length: DETECTORS_MAX }, (_, k) => k + 1);
  const count =
    cells.optional('numDetects', integers(0, DETECTORS_MAX)) ??
    numbers.findLast((k) => cells.text(`DetectSize${k}`) !== undefined);
  if (count === undefined) return undefined;
  const detectors = numbers.slice(0, count).map((k) => ({
    positionM: roundToHundredths(cells.required(`DetectPos${k}`, POSITIONS) * unitM),
    lengthM: roundToHundredths(cells.required(`DetectSize${k}`, SIZES) * unitM),
    ...readSettings(cells, k),
  }));
  if (defects.length === 0) return detectors.sort((a, b) => a.positionM - b.positionM);
  warn({ place: node, message: `${defects[0]}; its detectors are unknown` });
  return undefined;
};
