/**
 * Reads the actuation settings of the controllers in a UTDF file: the coordinated phases, the
 * vehicle extension times and the detector positions. Pretimed programs do not need these settings.
 */
import { type Controller, type Phase, readControllers } from './controllers.ts';
import { unitsOf } from './streets.ts';
import { readTables, type Tables } from './tables.ts';

export interface ActuatedPhase extends Phase {
  /**
   * The vehicle extension (`VehExt`): the green gaps out after this time without an actuation.
   * Undefined if the file has no value.
   */
  readonly gapS: number | undefined;
  /**
   * True if gap reduction is enabled: the allowed gap shrinks while a conflicting call is waiting.
   */
  readonly isGapReduced: boolean;
  /**
   * True for a fixed force-off (`InhibitMax`): the phase may use time left over by earlier phases.
   */
  readonly isForcedOffByClock: boolean;
}

export interface ActuatedController extends Controller {
  readonly isPretimed: boolean;
  readonly phases: readonly ActuatedPhase[];
  /** The phases to which the offset is referenced. */
  readonly referencePhases: readonly number[];
  /**
   * The distance from the stop line to the farthest upstream detector, in metres. Left-turn lanes
   * and other lanes have separate values.
   */
  readonly sensorsM: { readonly left: number; readonly other: number };
}

const PRETIMED = 0;
/**
 * Synchro’s default distance from the stop line to the farthest upstream detector: 50 feet,
 * converted to metres.
 */
const DEFAULT_DETECTOR_DISTANCE_M = 15.24;

/**
 * Reads the controllers of a UTDF file, keyed by id, with the timing of one plan. Throws
 * `SynchroError` if the file is incomplete.
 */
export const readActuatedControllers = (
  text: string,
  plan?: string,
): ReadonlyMap<string, ActuatedController> => {
  const tables = readTables(text, plan);
  return new Map(readControllers(tables).map((one) => [one.id, readActuation(tables, one)]));
};

const readActuation = (tables: Tables, controller: Controller): ActuatedController => {
  const { id, phases } = controller;
  const { number } = tables;
  const setting = (name: string) => tables.timeplans.get(id)?.get(name)?.get('data');
  const value = (name: string, phase: number) =>
    number(tables.phases.get(id)?.get(name)?.get(`d${phase}`));
  return {
    ...controller,
    isPretimed: number(setting('controltype')) === PRETIMED,
    referencePhases: decodeReferencePhases(number(setting('referencephase')) ?? 0),
    phases: phases.map((phase) => ({
      ...phase,
      gapS: value('vehext', phase.number),
      isGapReduced: (value('timetoreduce', phase.number) ?? 0) > 0,
      isForcedOffByClock: value('inhibitmax', phase.number) === 1,
    })),
    sensorsM: {
      left: readDetectorDistanceM(tables, controller, (turn) => turn === 'l'),
      other: readDetectorDistanceM(tables, controller, (turn) => turn !== 'l'),
    },
  };
};

/** Decodes `Reference Phase`, which packs two phases into one number: 206 means phases 2 and 6. */
const decodeReferencePhases = (encoded: number): number[] =>
  [Math.floor(encoded / 100), encoded % 100].filter((phase) => phase > 0);

const readDetectorDistanceM = (
  tables: Tables,
  { movements }: Controller,
  matchesTurn: (turn: string) => boolean,
): number => {
  const { lengthM } = unitsOf(tables);
  const distances = movements
    .filter(({ turn }) => matchesTurn(turn))
    .flatMap(({ node, heading, turn }) => {
      const column = `${heading}${turn === 's' ? 't' : turn}`;
      return tables.number(tables.lanes.get(node)?.get('firstdetect')?.get(column)) ?? [];
    })
    .filter((distance) => distance > 0);
  return distances.length === 0
    ? DEFAULT_DETECTOR_DISTANCE_M
    : Math.round(100 * Math.max(...distances) * lengthM) / 100;
};
