/**
 * Reads the controllers of a UTDF file: their settings and phases, and the movements that each
 * phase serves. One controller may serve several Synchro nodes.
 */

import { changeOf, selectPhases } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { type Cells, integers, readCells, type Warn } from './cells.ts';
import { CONTROL_TYPES, type Controller, isActuated } from './controller.ts';
import { deriveStarts } from './derived-starts.ts';
import { readMovements } from './movements.ts';
import {
  CYCLE_TIME_S,
  hasNoPhaseTimes,
  hasPhaseStarts,
  ROUNDING_S,
  readPhaseCells,
  readPhases,
} from './phases.ts';
import type { Tables } from './tables.ts';

/** The cycle lengths that a district plan allows. */
export const CYCLE_RANGE_S = { min: 5, max: 600 };

/** Lists the ids of the file's controllers in file order, including placeholders. */
export const listControllerIds = ({ timeplans, phases }: Tables): string[] => [
  ...new Set([...timeplans.keys(), ...phases.keys()]),
];

/**
 * Returns why a controller is only a placeholder: a node that was drawn as a signal, but never
 * timed. Nothing of a placeholder is read, so its other cells may hold anything.
 */
export const explainPlaceholder = (tables: Tables, id: string): string | undefined => {
  if (!tables.timeplans.has(id)) return `node ${id} has no records in [Timeplans]`;
  if (!tables.phases.has(id)) return `node ${id} has no records in [Phases]`;
  if (hasNoPhaseTimes(tables, id)) return `node ${id} has no timed phases in [Phases]`;
  return undefined;
};

/**
 * Reads the controllers in file order, without placeholders. Throws `SynchroError` if a cell is
 * damaged or a required value is missing.
 */
export const readControllers = (tables: Tables, warn: Warn = () => {}): Controller[] =>
  listControllerIds(tables).flatMap((id) => {
    const reason = explainPlaceholder(tables, id);
    if (reason === undefined) return readController(tables, id, warn);
    warn({ place: id, message: `skipped because ${reason}` });
    return [];
  });

export const readTimeplanCells = (tables: Tables, id: string, warn: Warn): Cells => {
  const column = { table: 'Timeplans', node: id, records: tables.timeplans.get(id), key: 'data' };
  return readCells(tables, column, warn);
};

/** Returns the nodes that a controller serves. Never throws. */
export const readControllerNodes = (tables: Tables, id: string, warn: Warn): string[] => {
  const cells = readTimeplanCells(tables, id, warn);
  const listed = [...(tables.timeplans.get(id)?.keys() ?? [])]
    .flatMap((name) => /^node(\d+)$/.exec(name)?.[1] ?? [])
    .flatMap((k) => {
      const node = cells.text(`Node ${k}`) ?? '0';
      if (node === '0' || tables.lanes.has(node) || tables.nodes.has(node)) return node;
      cells.warn(`has Node ${k} “${node}”, which does not exist,`, 'that node is omitted');
      return [];
    })
    .filter((node) => node !== '0');
  return listed.length > 0 ? [...new Set(listed)] : [id];
};

export const readController = (tables: Tables, id: string, warn: Warn): Controller => {
  const cells = readTimeplanCells(tables, id, warn);
  const type = cells.expected('Control Type', integers(0, 3), '`control` is not set');
  const control = type === undefined ? undefined : CONTROL_TYPES[type];
  const hasStarts = hasPhaseStarts(tables, id);
  // The timing sheet of a free-running controller has neither a cycle nor an offset.
  const isFreeSheet = control === 'actuated' && !hasStarts;
  const statedCycleS = isFreeSheet
    ? (cells.optional('Cycle Length', CYCLE_RANGE_S) ?? CYCLE_RANGE_S.max)
    : cells.required('Cycle Length', CYCLE_RANGE_S);
  const readOffset: typeof cells.expected = isFreeSheet ? cells.optional : cells.expected;
  const offsetRange = { min: -CYCLE_RANGE_S.max, max: CYCLE_RANGE_S.max };
  const offsetS =
    control === 'fixed' || control === 'coordinated'
      ? cells.required('Offset', offsetRange)
      : (readOffset('Offset', offsetRange, 'the offset is 0 s') ?? 0);
  const stated = readPhases(
    tables,
    { id, cycleS: statedCycleS, offsetS, isActuated: isActuated({ control }), hasStarts },
    warn,
  );
  // `Reference Phase` packs two phases into one number: 206 means phases 2 and 6.
  const read = control === 'coordinated' ? cells.required : cells.optional;
  const packed = read('Reference Phase', integers(0, 9999)) ?? 0;
  const referencePhases = [Math.floor(packed / 100), packed % 100].filter((reference) =>
    stated.some(({ number }) => number === reference),
  );
  const timing = { control, cycleS: statedCycleS, phases: stated, referencePhases };
  const { cycleS, phases } = hasStarts ? timing : deriveStarts(timing, cells);
  warnAboutMaxGreens(tables, { id, control, phases, hasStarts }, warn);
  if (control === 'coordinated' && referencePhases.length === 0) {
    cells.warn(
      `has Reference Phase ${packed}, which has no timing,`,
      'the longest stage is coordinated',
    );
  }
  const nodes = readControllerNodes(tables, id, warn);
  const movements = nodes.flatMap((node) => readMovements(tables, { node, phases }, warn));
  assertSafetyTimes(tables, { id, phases, movements }, warn);
  return { id, nodes, control, cycleS, offsetS, referencePhases, phases, movements };
};

/** Synchro rounds `MaxGreen` and the phase times of a fixed cycle separately. */
const SPLIT_ROUNDING_S = 1;

/**
 * A `MaxGreen` is lost if the split says otherwise: because `Start` and `End` state it, or because
 * both free-running rings must reach the barrier. Synchro itself writes such stale values, so the
 * reader cannot tell which row was edited.
 */
const warnAboutMaxGreens = (
  tables: Tables,
  {
    id,
    control,
    phases,
    hasStarts,
  }: Pick<Controller, 'id' | 'control' | 'phases'> & { readonly hasStarts: boolean },
  warn: Warn,
): void => {
  const cause = hasStarts ? 'Start and End take precedence' : 'the other ring is longer';
  for (const phase of phases) {
    const cells = readPhaseCells(tables, { id, number: phase.number }, warn);
    const greenS = roundToMs(phase.splitS - changeOf(phase));
    const statedS = cells.optional('MaxGreen', CYCLE_TIME_S) ?? greenS;
    const lostS = roundToMs(Math.abs(statedS - greenS));
    if (control === 'actuated' && lostS > ROUNDING_S) {
      cells.warn(`has MaxGreen ${statedS}`, `its maximum green is ${greenS} s, because ${cause}`);
    } else if (lostS > SPLIT_ROUNDING_S) {
      cells.warn(
        `has MaxGreen ${statedS}, but ${greenS} s of green between Start and End`,
        `its existing split is taken as ${phase.splitS} s`,
      );
    }
  }
};

/** Rejects a minimum green or an amber of 0 s, which only a phase without vehicles may have. */
const assertSafetyTimes = (
  tables: Tables,
  { id, phases, movements }: Pick<Controller, 'id' | 'phases' | 'movements'>,
  warn: Warn,
): void => {
  const used = movements.flatMap(({ protectedBy, permittedBy }) => [
    ...protectedBy,
    ...permittedBy,
  ]);
  for (const { number, minGreenS, amberS } of selectPhases(phases, used)) {
    const cells = readPhaseCells(tables, { id, number }, warn);
    if (amberS === 0) cells.damaged('has Yellow 0');
    if (minGreenS === 0) cells.damaged('has MinGreen 0');
  }
};
