/**
 * Reads the controllers of a UTDF file: their settings and phases, and the movements that each
 * phase serves. One controller may serve several Synchro nodes.
 */
import { integers, readCells, type Warn } from './cells.ts';
import { deriveStarts } from './derived-starts.ts';
import { type Movement, readMovements } from './movements.ts';
import { hasPhaseStarts, type Phase, readPhaseCells, readPhases, selectPhases } from './phases.ts';
import type { Records, Tables } from './tables.ts';

/** The control mode for each value of `Control Type`. The value 1 means semi-actuated. */
const CONTROL_TYPES = ['fixed', 'actuated', 'actuated', 'coordinated'] as const;

export interface Controller {
  readonly id: string;
  readonly nodes: readonly string[];
  /** Undefined if the file has no `Control Type`. */
  readonly control: (typeof CONTROL_TYPES)[number] | undefined;
  readonly cycleS: number;
  readonly offsetS: number;
  /** The phases to which the offset is referenced, which are the coordinated phases. */
  readonly referencePhases: readonly number[];
  readonly phases: readonly Phase[];
  readonly movements: readonly Movement[];
}

/** The cycle lengths that a district plan allows. */
export const CYCLE_RANGE_S = { min: 5, max: 600 };

/**
 * Reads the controllers in file order. Throws `SynchroError` if a cell is damaged or a required
 * value is missing.
 */
export const readControllers = (tables: Tables, warn: Warn = () => {}): Controller[] =>
  [...new Set([...tables.timeplans.keys(), ...tables.phases.keys()])].flatMap((id) => {
    const settings = tables.timeplans.get(id);
    if (settings && tables.phases.has(id)) return readController(tables, id, settings, warn);
    const table = settings ? 'Phases' : 'Timeplans';
    warn({ place: id, message: `skipped because node ${id} has no records in [${table}]` });
    return [];
  });

const readController = (tables: Tables, id: string, records: Records, warn: Warn): Controller => {
  const cells = readCells(tables, { table: 'Timeplans', node: id, records, key: 'data' }, warn);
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
  const isActuated = control === 'actuated' || control === 'coordinated';
  const stated = readPhases(
    tables,
    { id, cycleS: statedCycleS, offsetS, isActuated, hasStarts },
    warn,
  );
  // `Reference Phase` packs two phases into one number: 206 means phases 2 and 6.
  const read = control === 'coordinated' ? cells.required : cells.optional;
  const packed = read('Reference Phase', integers(0, 9999)) ?? 0;
  const referencePhases = [Math.floor(packed / 100), packed % 100].filter((reference) =>
    stated.some(({ number }) => number === reference),
  );
  const timing = { control, cycleS: statedCycleS, phases: stated, referencePhases };
  const { cycleS, phases } =
    hasStarts || stated.length === 0 ? timing : deriveStarts(timing, cells);
  if (control === 'coordinated' && referencePhases.length === 0) {
    cells.warn(
      `has Reference Phase ${packed}, which has no timing,`,
      'the longest stage is coordinated',
    );
  }
  const listed = [...records.keys()]
    .flatMap((name) => /^node(\d+)$/.exec(name)?.[1] ?? [])
    .flatMap((k) => {
      const node = cells.text(`Node ${k}`) ?? '0';
      if (node === '0' || tables.lanes.has(node) || tables.nodes.has(node)) return node;
      cells.warn(`has Node ${k} “${node}”, which does not exist,`, 'that node is omitted');
      return [];
    })
    .filter((node) => node !== '0');
  const nodes = listed.length > 0 ? [...new Set(listed)] : [id];
  const movements = nodes.flatMap((node) => readMovements(tables, { node, phases }, warn));
  assertSafetyTimes(tables, { id, phases, movements }, warn);
  return { id, nodes, control, cycleS, offsetS, referencePhases, phases, movements };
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
    if (minGreenS > 0 && amberS > 0) continue;
    const record = amberS > 0 ? 'MinGreen' : 'Yellow';
    readPhaseCells(tables, { id, number }, warn).reject(`has ${record} 0`);
  }
};
