/**
 * Reads how a controller of a UTDF file follows its sensors: which phases are coordinated, which gaps
 * end a green, and where the sensors lie. Fixed programs need none of it.
 */
import { type Controller, controllersOf, type Phase } from './controllers.ts';
import { unitsOf } from './streets.ts';
import { readTables, type Tables } from './tables.ts';

export interface ActuatedPhase extends Phase {
  /** A green ends when no vehicle has come for this long. Undefined where the file has none. */
  readonly gapS: number | undefined;
  /** The gap becomes shorter while others wait. */
  readonly isGapReduced: boolean;
  /** The green may also use what phases before it have left over. */
  readonly isForcedOffByClock: boolean;
}

export interface ActuatedController extends Controller {
  readonly isPretimed: boolean;
  readonly phases: readonly ActuatedPhase[];
  /** The phases from which the offset counts. */
  readonly referencePhases: readonly number[];
  /** How far sensors reach from the stop line, by the kind of lane. In metres. */
  readonly sensorsM: { readonly left: number; readonly other: number };
}

const PRETIMED = 0;
/** Synchro’s own, in metres: 50 feet. */
const SENSOR_M = 15.24;

/**
 * The controllers of a UTDF file by their ids, with the timing of a plan. Throws `SynchroError` when
 * the file is incomplete.
 */
export const actuatedControllers = (
  text: string,
  plan?: string,
): ReadonlyMap<string, ActuatedController> => {
  const tables = readTables(text, plan);
  return new Map(controllersOf(tables).map((one) => [one.id, actuationOf(tables, one)]));
};

const actuationOf = (tables: Tables, controller: Controller): ActuatedController => {
  const { id, phases } = controller;
  const { number } = tables;
  const setting = (name: string) => tables.timeplans.get(id)?.get(name)?.get('data');
  const value = (name: string, phase: number) =>
    number(tables.phases.get(id)?.get(name)?.get(`d${phase}`));
  return {
    ...controller,
    isPretimed: number(setting('controltype')) === PRETIMED,
    referencePhases: referencesIn(number(setting('referencephase')) ?? 0),
    phases: phases.map((phase) => ({
      ...phase,
      gapS: value('vehext', phase.number),
      isGapReduced: (value('timetoreduce', phase.number) ?? 0) > 0,
      isForcedOffByClock: value('inhibitmax', phase.number) === 1,
    })),
    sensorsM: {
      left: reachOf(tables, controller, (turn) => turn === 'l'),
      other: reachOf(tables, controller, (turn) => turn !== 'l'),
    },
  };
};

/** Two phases are written as one number: 206 is 2 and 6. */
const referencesIn = (filed: number): number[] =>
  [Math.floor(filed / 100), filed % 100].filter((phase) => phase > 0);

const reachOf = (
  tables: Tables,
  { movements }: Controller,
  isWanted: (turn: string) => boolean,
): number => {
  const { lengthM } = unitsOf(tables);
  const reaches = movements
    .filter(({ turn }) => isWanted(turn))
    .flatMap(({ node, heading, turn }) => {
      const column = `${heading}${turn === 's' ? 't' : turn}`;
      return tables.number(tables.lanes.get(node)?.get('firstdetect')?.get(column)) ?? [];
    })
    .filter((reach) => reach > 0);
  return reaches.length === 0 ? SENSOR_M : Math.round(100 * Math.max(...reaches) * lengthM) / 100;
};
