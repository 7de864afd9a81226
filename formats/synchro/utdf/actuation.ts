/**
 * Reads the settings of the controllers in a UTDF file that only the export to SUMO needs:
 * minimum splits, gap reduction and the detector positions.
 */
import { readCells } from './cells.ts';
import type { Controller } from './controller.ts';
import { readControllers } from './controller-reader.ts';
import { listingAllDefects } from './defects.ts';
import { APPROACH_LENGTHS } from './lanes.ts';
import { type Phase, readPhaseCells } from './phases.ts';
import { readUnits } from './streets.ts';
import { readTables, type Tables } from './tables.ts';

export interface ActuatedPhase extends Phase {
  /**
   * True if gap reduction is enabled: the allowed gap shrinks while a conflicting call is waiting.
   */
  readonly isGapReduced: boolean;
  /** `MinSplit`, or 0 if the file has none. */
  readonly minSplitS: number;
}

export interface ActuatedController extends Controller {
  readonly isPretimed: boolean;
  readonly isCoordinated: boolean;
  readonly phases: readonly ActuatedPhase[];
  /**
   * The distance from the stop line to the farthest upstream detector, in metres. Left-turn lanes
   * and other lanes have separate values.
   */
  readonly sensorsM: { readonly left: number; readonly other: number };
}

const ignoreWarning = () => {};
/**
 * Synchro’s default distance from the stop line to the farthest upstream detector: 50 feet,
 * converted to metres.
 */
const DEFAULT_DETECTOR_DISTANCE_M = 15.24;

/**
 * Reads the controllers of a UTDF file, keyed by id, with the timing of one plan. Throws
 * `SynchroError` if the file is incomplete or damaged.
 */
export const readActuatedControllers = (
  text: string,
  plan?: string,
): ReadonlyMap<string, ActuatedController> => {
  const tables = readTables(text, plan);
  const controllers = listingAllDefects(tables, () => readControllers(tables));
  return new Map(controllers.map((one) => [one.id, readActuation(tables, one)]));
};

export const readActuation = (tables: Tables, controller: Controller): ActuatedController => {
  const { id, phases, control } = controller;
  const cellsOf = ({ number }: Phase) => readPhaseCells(tables, { id, number }, ignoreWarning);
  return {
    ...controller,
    isPretimed: control === 'fixed',
    isCoordinated: control === 'coordinated',
    phases: phases.map((phase) => ({
      ...phase,
      isGapReduced: hasGapReduction(tables, id, phase),
      minSplitS: cellsOf(phase).optional('MinSplit', { min: 0, max: 600 }) ?? 0,
    })),
    sensorsM: {
      left: readDetectorDistanceM(tables, controller, (turn) => turn === 'l'),
      other: readDetectorDistanceM(tables, controller, (turn) => turn !== 'l'),
    },
  };
};

/** True if a phase reduces its gap, either gradually or in one step. No cell is validated. */
export const hasGapReduction = (
  tables: Tables,
  id: string,
  { number, gapS = 0 }: Phase,
): boolean => {
  const cells = readPhaseCells(tables, { id, number }, ignoreWarning);
  const read = (record: string) => tables.number(cells.text(record));
  const isStepped = (read('TimeBeforeReduce') ?? 0) > 0 && (read('MinGap') ?? gapS) < gapS;
  return isStepped || (read('TimeToReduce') ?? 0) > 0;
};

const readDetectorDistanceM = (
  tables: Tables,
  { movements }: Controller,
  matchesTurn: (turn: string) => boolean,
): number => {
  const { lengthM } = readUnits(tables, ignoreWarning);
  const distances = movements
    .filter(({ turn }) => matchesTurn(turn))
    .flatMap(({ node, heading, turn }) => {
      const key = `${heading}${turn === 's' ? 't' : turn}`;
      const column = { table: 'Lanes', node, records: tables.lanes.get(node), key };
      return (
        readCells(tables, column, ignoreWarning).optional('FirstDetect', APPROACH_LENGTHS) ?? []
      );
    })
    .filter((distance) => distance > 0);
  return distances.length === 0
    ? DEFAULT_DETECTOR_DISTANCE_M
    : Math.round(100 * Math.max(...distances) * lengthM) / 100;
};
