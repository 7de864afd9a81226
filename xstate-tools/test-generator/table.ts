/**
 * Renders and replays the tables of generated tests. A table identifies one machine state by the
 * sequence of inputs (events, timer firings and process stalls) that leads to it, and lists the
 * outcome of each alternative next input. A test replays the table on the machine, renders it
 * again, and expects identical text.
 */
import type { AnyStateMachine } from 'xstate';
import {
  type MachineEvent,
  MachineRun,
  type Move,
  type RunSettings,
  type RunState,
} from './machine-run.ts';
import { computeOutcome, computeStartOutcome, statesOf } from './outcome.ts';
import {
  formatGivenRow,
  formatIgnoredRows,
  formatOutcomeRow,
  formatStartRow,
  hasNoEffect,
  parseMoveNames,
} from './table-text.ts';

/** The machine inputs and events that a generated test refers to by name, and its settings. */
export interface Words extends RunSettings {
  /** The machine inputs, by name. */
  readonly starts: Readonly<Record<string, unknown>>;
  /** The example events, by name. */
  readonly events: Readonly<Record<string, MachineEvent>>;
}

/** One generated test case: a state under test and the expected outcomes in that state. */
export interface Situation {
  /**
   * The path to the state under test: the name of the machine's input, followed by events and timer
   * expiries, separated by semicolons. For example, the item `wait × 2` fires the next two timers.
   */
  readonly given: string;
  /**
   * The expected outcomes as a text table. Each row applies one input (an event, a timer expiry or
   * a process stall) to the state under test.
   */
  readonly table: string;
}

const SEPARATOR = '; ';
const REPEATED_MOVE_PATTERN = /^(.*) × (\d+)$/;

/**
 * Joins the name of the machine input and the event names into a test title. Consecutive identical
 * names are collapsed to `name × count`.
 */
export const abbreviateMoves = (start: string, moves: readonly string[]): string => {
  const runs: { name: string; count: number }[] = [];
  for (const name of moves) {
    const last = runs.at(-1);
    if (last?.name === name) last.count += 1;
    else runs.push({ name, count: 1 });
  }
  const names = runs.map(({ name, count }) => (count === 1 ? name : `${name} × ${count}`));
  return [start, ...names].join(SEPARATOR);
};

const expandMoves = (names: readonly string[]): string[] =>
  names.flatMap((text) => {
    const [, name, count] = REPEATED_MOVE_PATTERN.exec(text) ?? [];
    return name === undefined ? [text] : Array.from({ length: Number(count) }, () => name);
  });

/** Marks `wait` and `stall N` as moves of the clock if the machine has an event of that name. */
const CLOCK_SUFFIX = ' (clock)';

export const formatClockMove = (
  move: Exclude<Move, { type: 'receive' }>,
  eventTypes: ReadonlySet<string>,
): string => {
  const name = move.type === 'wait' ? 'wait' : `stall ${move.ms}`;
  return eventTypes.has(name) ? name + CLOCK_SUFFIX : name;
};

const parseMove = (name: string, { events }: Words): Move => {
  const event = Object.hasOwn(events, name) ? events[name] : undefined;
  if (event) return { type: 'receive', event };
  const clockMove = name.replace(CLOCK_SUFFIX, '');
  if (clockMove === 'wait') return { type: 'wait' };
  const [, ms] = /^stall ([\d.]+)$/.exec(clockMove) ?? [];
  if (ms === undefined)
    throw new Error(`unknown move ${name}: expected an event name, wait, or stall with a duration`);
  return { type: 'stall', ms: Number(ms) };
};

export interface TableRow {
  readonly when: string;
  readonly after: RunState;
}

/**
 * Renders the table of expected outcomes for one state. The `started` argument is the machine's
 * input when the table describes the initial state, and undefined otherwise.
 */
export const renderTable = (
  run: MachineRun,
  before: RunState,
  rows: readonly TableRow[],
  started: { readonly input: unknown } | undefined,
): string => {
  const head = started
    ? formatStartRow(computeStartOutcome(run, started.input, before))
    : formatGivenRow(statesOf(before));
  const lines: string[] = [];
  const ignored: string[] = [];
  for (const { when, after } of rows) {
    const outcome = computeOutcome(run, before, after);
    if (run.groupsIgnoredEvents && after.nowMs === before.nowMs && hasNoEffect(outcome))
      ignored.push(when);
    else lines.push(formatOutcomeRow(when, outcome));
  }
  return `\n${[head, ...lines, ...formatIgnoredRows(ignored)].join('\n')}\n`;
};

/**
 * Replays a table of a generated test on a machine and renders the actual outcomes. The result
 * equals the original table if the machine's behaviour has not changed.
 *
 * @param machine - The machine under test.
 * @param definitions - The inputs and events that the names in the table refer to, and the table
 * format.
 * @param situation - The moves that lead to the state under test, and the expected table.
 * @returns The table, rendered from the machine's actual behaviour.
 * @throws If the definitions have no format, or a move is not a defined event, `wait` or `stall N`.
 * @example
 * ```ts
 * const definitions = { format: 4, starts, events } as const;
 * const actual = retold(barrierMachine, definitions, { given: 'a barrier', table });
 * expect(actual).toBe(table);
 * ```
 */
export const retold = (
  machine: AnyStateMachine,
  definitions: Words,
  { given, table }: Situation,
): string => {
  if (!definitions.format)
    throw new Error('these tests have no `format`; run `greenwave generate` again');
  const [start = '', ...moves] = given.split(SEPARATOR);
  const input = definitions.starts[start];
  const run = new MachineRun(machine, definitions, { isInstrumented: false });
  const applyMove = (runState: RunState, name: string) =>
    run.apply(runState, parseMove(name, definitions));
  const before = expandMoves(moves).reduce(applyMove, run.start(input));
  const rows = parseMoveNames(table).map((when) => ({ when, after: applyMove(before, when) }));
  return renderTable(run, before, rows, moves.length === 0 ? { input } : undefined);
};
