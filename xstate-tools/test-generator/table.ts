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

const expandMoves = (texts: readonly string[]): string[] => {
  const names: string[] = [];
  for (const text of texts) {
    const [, name = text, count = 1] = REPEATED_MOVE_PATTERN.exec(text) ?? [];
    for (let k = Number(count); k > 0; k -= 1) names.push(name);
  }
  return names;
};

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
  situation: Situation,
): string => createReplay(machine, definitions)(situation);

/** Tables share their paths in parts of this many moves. A shorter path is replayed from the start. */
const SHARED_MOVES = 16;

/**
 * Returns a function like `retold` for all tables of one machine. It saves states along long paths,
 * so that the time for all tables does not grow with the square of the machine's depth.
 */
export const createReplay = (
  machine: AnyStateMachine,
  definitions: Words,
): ((situation: Situation) => string) => {
  if (!definitions.format)
    throw new Error('these tests have no `format`; run `greenwave generate` again');
  const run = new MachineRun(machine, definitions, { isInstrumented: false });
  const applyMove = (runState: RunState, name: string) =>
    run.apply(runState, parseMove(name, definitions));
  const saved = new Map<string, RunState>();
  const follow = (start: string, moves: readonly string[]): RunState => {
    if (moves.length < SHARED_MOVES)
      return moves.reduce(applyMove, run.start(definitions.starts[start]));
    const length = moves.length - (moves.length % SHARED_MOVES);
    const key = abbreviateMoves(start, moves.slice(0, length));
    const shared =
      saved.get(key) ??
      moves
        .slice(length - SHARED_MOVES, length)
        .reduce(applyMove, follow(start, moves.slice(0, length - SHARED_MOVES)));
    saved.set(key, shared);
    return moves.slice(length).reduce(applyMove, shared);
  };
  return ({ given, table }) => {
    const [start = '', ...moves] = given.split(SEPARATOR);
    const before = follow(start, expandMoves(moves));
    const rows = parseMoveNames(table).map((when) => ({ when, after: applyMove(before, when) }));
    const input = definitions.starts[start];
    return renderTable(run, before, rows, moves.length === 0 ? { input } : undefined);
  };
};
