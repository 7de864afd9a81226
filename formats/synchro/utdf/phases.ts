/** Reads the phases of a controller from the table [Phases], and relates them by ring and barrier. */

import {
  combinePhases,
  wrapToCycle,
} from '../../../machines/signals/timing-search/model/phases.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { type Cells, integers, readCells, type Warn } from './cells.ts';
import type { Records } from './records.ts';
import type { Tables } from './tables.ts';

/** The values of the UTDF record `Recall`. */
export const RECALL = { none: 0, minimum: 1, pedestrian: 2, maximum: 3, restInWalk: 4 };

/** A phase in a ring. `startS` is relative to the start of the controller’s local cycle. */
export interface Phase {
  readonly number: number;
  readonly barrier: number;
  readonly ring: number;
  readonly position: number;
  readonly minGreenS: number;
  readonly amberS: number;
  readonly redClearanceS: number;
  readonly startS: number;
  readonly splitS: number;
  readonly recall: number;
  /** The passage time (`VehExt`). Undefined if the file has no value. */
  readonly gapS: number | undefined;
  /**
   * True for a fixed force-off (`InhibitMax`): the phase may use time left over by earlier phases.
   */
  readonly isForcedOffByClock: boolean;
  /** True if the phase runs only on call: it is actuated, without recall, and has `DualEntry` 0. */
  readonly isSingleEntry: boolean;
  /**
   * The walk time. `flashingDontWalkS` is the pedestrian clearance. Both are 0 without a pedestrian
   * phase.
   */
  readonly walkS: number;
  readonly flashingDontWalkS: number;
  /** True if the file counts push button calls (`PedCalls`) for the phase. */
  readonly hasPushButton: boolean;
}

interface PhaseContext {
  readonly id: string;
  readonly cycleS: number;
  readonly offsetS: number;
  readonly isActuated: boolean;
  /** False if the starts are derived afterwards. */
  readonly hasStarts: boolean;
}

export const PHASE_COLUMN = /^d(0|[1-9]\d*)$/;
export const DURATION_S = { min: 0, max: 600 };
export const CYCLE_TIME_S = { min: -1200, max: 1200 };
/** Tolerance for comparing times that Synchro has rounded separately. */
export const ROUNDING_S = 0.5;
/** The file has a `BRP` for every phase. Only a phase with one of these records is in use. */
const TIMING_RECORDS = ['MinGreen', 'MaxGreen', 'Start', 'End', 'LocalStart'];

export const readPhaseCells = (
  tables: Tables,
  { id, number }: { readonly id: string; readonly number: number },
  warn: Warn,
): Cells => {
  const column = { table: 'Phases', node: id, records: tables.phases.get(id), key: `d${number}` };
  return readCells(tables, { ...column, label: `phase ${number}` }, warn);
};

/** Lists the phases of a controller that are in use, in ascending order. */
export const listTimedPhases = ({ phases }: Tables, id: string): readonly number[] => {
  const records = phases.get(id);
  return records ? findTimedPhases(records) : [];
};

const findTimedPhases = memoise((records: Records): readonly number[] => {
  const keys = TIMING_RECORDS.flatMap((record) => [
    ...(records.get(record.toLowerCase())?.keys() ?? []),
  ]);
  return [...new Set(keys)]
    .filter((key) => PHASE_COLUMN.test(key))
    .map((key) => Number(key.slice(1)))
    .sort((a, b) => a - b);
});

/** True if every phase time of a controller is empty or 0. */
export const hasNoPhaseTimes = ({ phases, number }: Tables, id: string): boolean =>
  TIMING_RECORDS.every((record) =>
    [...(phases.get(id)?.get(record.toLowerCase()) ?? [])].every(
      ([key, cell]) => !PHASE_COLUMN.test(key) || number(cell) === 0,
    ),
  );

/** True if any phase of a controller states its start. Each of its phases must then do so. */
export const hasPhaseStarts = ({ phases }: Tables, id: string): boolean =>
  ['start', 'localstart'].some((name) =>
    [...(phases.get(id)?.get(name)?.keys() ?? [])].some((key) => PHASE_COLUMN.test(key)),
  );

export const readPhases = (tables: Tables, context: PhaseContext, warn: Warn): Phase[] => {
  const { id: node, cycleS, offsetS } = context;
  const records = tables.phases.get(node);
  const nodeCells = readCells(tables, { table: 'Phases', node, records, key: '' }, warn);
  // A missing row is one defect, not one for each phase.
  const missingBrp = records?.has('brp') ? undefined : nodeCells.damaged('has no BRP');
  const shifted: number[] = [];
  const phases = listTimedPhases(tables, node).map((number) => {
    const cells = readPhaseCells(tables, { id: node, number }, warn);
    const phase = readPhase(
      cells,
      { number, brp: missingBrp ?? cells.required('BRP', integers(111, 999)) },
      context,
    );
    const start = cells.optional('Start', CYCLE_TIME_S);
    const shiftS = start === undefined ? 0 : start - offsetS - phase.startS;
    if (wrapToCycle(shiftS + ROUNDING_S, cycleS) > 2 * ROUNDING_S) shifted.push(number);
    const hasForceOffs = context.isActuated && records?.has('inhibitmax');
    if (hasForceOffs) cells.expected('InhibitMax', integers(0, 1), 'its force-off is floating');
    return phase;
  });
  if (shifted.length > 0) {
    nodeCells.warn(
      `has a Start that is not LocalStart plus Offset for phase ${shifted.join(', ')}`,
      'LocalStart and Offset are used',
    );
  }
  return phases;
};

const readPhase = (
  cells: Cells,
  { number, brp }: Record<'number' | 'brp', number>,
  context: PhaseContext,
): Phase => {
  const { cycleS, offsetS, isActuated } = context;
  const [barrier = 0, ring = 0, position = 0] = [...`${brp}`].map(Number);
  const minGreenS = cells.required('MinGreen', DURATION_S);
  const amberS = cells.required('Yellow', DURATION_S);
  const redClearanceS = cells.required('AllRed', { min: 0, max: 60 });
  const [start, end] = ['Start', 'End'].map((record) => cells.optional(record, CYCLE_TIME_S));
  const startS = context.hasStarts
    ? (cells.optional('LocalStart', CYCLE_TIME_S) ??
      cells.required('Start', CYCLE_TIME_S) - offsetS)
    : 0;
  // `MaxGreen` repeats the split. It is validated even where `Start` and `End` take precedence.
  // Synchro writes a negative value if the split is shorter than the change interval.
  cells.optional('MaxGreen', CYCLE_TIME_S);
  if ((start === undefined) !== (end === undefined)) {
    cells.warn(`has no ${start === undefined ? 'Start' : 'End'}`, 'MaxGreen determines its split');
  }
  const splitS =
    start === undefined || end === undefined
      ? cells.required('MaxGreen', DURATION_S) + amberS + redClearanceS
      : wrapToCycle(end - start, cycleS) || cycleS;
  const readActuation: Cells['expected'] = isActuated ? cells.expected : cells.optional;
  const recall = readActuation('Recall', integers(0, 4), 'it has no recall') ?? RECALL.none;
  return {
    number,
    barrier,
    ring,
    position,
    minGreenS,
    amberS,
    redClearanceS,
    splitS,
    startS: wrapToCycle(startS, cycleS),
    recall,
    gapS: readActuation('VehExt', { min: 0, max: 30 }, 'the default passage time applies'),
    isForcedOffByClock: cells.optional('InhibitMax', integers(0, 1)) === 1,
    isSingleEntry:
      isActuated && recall === RECALL.none && cells.optional('DualEntry', integers(0, 1)) === 0,
    hasPushButton: cells.optional('PedCalls', { min: 0, max: 10_000 }) !== undefined,
    ...readPedestrianTimes(cells),
  };
};

/** A district file requires a pedestrian clearance. This value is used if the file states 0 s. */
const PEDESTRIAN_CLEARANCE_MIN_S = 1;

const readPedestrianTimes = (cells: Cells): Pick<Phase, 'walkS' | 'flashingDontWalkS'> => {
  const none = { walkS: 0, flashingDontWalkS: 0 };
  if (!cells.optional('Walk', DURATION_S) && !cells.optional('DontWalk', DURATION_S)) return none;
  const walkS = cells.required('Walk', DURATION_S);
  const flashingDontWalkS = cells.required('DontWalk', DURATION_S);
  if (walkS === 0) {
    cells.warn('has Walk 0', 'its crossing is not imported');
    return none;
  }
  if (flashingDontWalkS > 0) return { walkS, flashingDontWalkS };
  cells.warn('has DontWalk 0', `its pedestrian clearance is ${PEDESTRIAN_CLEARANCE_MIN_S} s`);
  return { walkS, flashingDontWalkS: PEDESTRIAN_CLEARANCE_MIN_S };
};

/**
 * True if two phases can run concurrently: they are in different rings on the same side of the
 * barrier.
 */
export const areConcurrent = (a: Phase, b: Phase): boolean =>
  a.number === b.number || (a.ring !== b.ring && a.barrier === b.barrier);

/** True if one of the phase numbers in `some` can run concurrently with one in `others`. */
export const canOverlap = (
  phases: readonly Phase[],
  some: readonly number[],
  others: readonly number[],
): boolean =>
  phases.some(
    (a) =>
      some.includes(a.number) &&
      phases.some((b) => others.includes(b.number) && areConcurrent(a, b)),
  );

/** True if the ring of a phase runs nothing on its side of the barrier unless it has a call there. */
export const mayRingIdle = (phases: readonly Phase[], { ring, barrier }: Phase): boolean =>
  phases.every((one) => one.ring !== ring || one.barrier !== barrier || one.isSingleEntry);

/** Returns the phases that can run together: those of `combinePhases`, and then those beside an idle ring. */
export const listRunningPhases = (phases: readonly Phase[]): Phase[][] => {
  const subsets = combinePhases(phases).flatMap((running) =>
    running.reduce<Phase[][]>(
      (chosen, phase) => [
        ...chosen.map((some) => [...some, phase]),
        ...(mayRingIdle(phases, phase) ? chosen : []),
      ],
      [[]],
    ),
  );
  const all = [...combinePhases(phases), ...subsets].filter((some) => some.length > 0);
  return [...new Map(all.map((some) => [`${some.map(({ number }) => number)}`, some])).values()];
};
