/**
 * Computes the observable outcome of a step: the states entered, the events emitted, the context
 * changes, and the delays that started or ended. Each row of a generated test asserts one outcome.
 */
import { canonicalText } from '../canonical-text.ts';
import { pathsIn } from './chart-elements.ts';
import type { MachineEvent, Moment } from './machine-run.ts';

export interface Outcome {
  /** The paths of the states that were entered. Empty if the state did not change. */
  readonly entered: readonly string[];
  /** All events emitted and custom actions executed, in order. */
  readonly emitted: readonly MachineEvent[];
  /**
   * The changed context fields by path, such as `peers.a.atMs`. A removed field has the value null.
   */
  readonly contextChanges: Readonly<Record<string, unknown>>;
  /**
   * Changed delays by name: the time remaining in milliseconds for a delay that started, or null
   * for a delay that ended.
   */
  readonly delayChanges: Readonly<Record<string, number | null>>;
  readonly throws?: string;
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the fields of `after` that differ from `before`, keyed by dotted path. */
const changesIn = (before: unknown, after: unknown, above = ''): Record<string, unknown> => {
  const [was, is] = [isRecord(before) ? before : {}, isRecord(after) ? after : {}];
  const changed = [...new Set([...Object.keys(was), ...Object.keys(is)])].filter(
    (key) => canonicalText(was[key]) !== canonicalText(is[key]),
  );
  return Object.fromEntries(
    changed.flatMap((key) => {
      const isDeep = isRecord(was[key]) && isRecord(is[key]);
      const path = `${above}${key}`;
      return isDeep
        ? Object.entries(changesIn(was[key], is[key], `${path}.`))
        : [[path, is[key] ?? null]];
    }),
  );
};

const DELAY = /^xstate\.after\.([^.]+)\.[^.]+\.?(.*)$/;

const nameOfDelay = (id: string): string | undefined => {
  const [, delay, state] = DELAY.exec(id) ?? [];
  return state ? `${delay} of ${state}` : delay;
};

const delayChangesAfter = (
  before: Pick<Moment, 'timers'>,
  after: Moment,
): Outcome['delayChanges'] => {
  const begun = after.timers.filter(({ id }) => after.startedTimers.includes(id));
  const ended = before.timers.filter(({ id }) => after.timers.every((other) => other.id !== id));
  const all = [
    ...begun.map(({ id, atMs }) => [nameOfDelay(id), atMs - after.nowMs] as const),
    ...ended.map(({ id }) => [nameOfDelay(id), null] as const),
  ];
  return Object.fromEntries(all.filter(([name]) => name !== undefined));
};

/** Returns the paths of the machine's active states, one for each parallel region. */
export const statesOf = ({ snapshot }: Moment): readonly string[] => pathsIn(snapshot.value);

export const outcomeOf = (before: Moment, after: Moment): Outcome => {
  const left = statesOf(before);
  return {
    entered: statesOf(after).filter((path) => !left.includes(path)),
    emitted: after.emitted,
    contextChanges: changesIn(before.snapshot.context, after.snapshot.context),
    delayChanges: delayChangesAfter(before, after),
    ...(after.throws !== undefined && { throws: after.throws }),
  };
};

/**
 * Returns the outcome of starting a machine. The context changes are relative to the machine's
 * input.
 */
export const startOutcome = (input: unknown, first: Moment): Outcome => ({
  entered: statesOf(first),
  emitted: first.emitted,
  contextChanges: changesIn(input, first.snapshot.context),
  delayChanges: delayChangesAfter({ timers: [] }, first),
});
