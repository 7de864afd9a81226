/**
 * Computes the observable outcome of a transition: the states entered, the events emitted, the
 * context changes, and the timers that started or ended. Each row of a generated test asserts one
 * outcome.
 */
import { canonicalText } from '../canonical-text.ts';
import { toStatePaths } from './chart-elements.ts';
import type { MachineEvent, RunState } from './machine-run.ts';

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
   * The changed timers by name: the remaining time in milliseconds for a timer that started, or
   * null for a timer that ended.
   */
  readonly delayChanges: Readonly<Record<string, number | null>>;
  readonly throws?: string;
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the fields of `after` that differ from `before`, keyed by dotted path. */
const diffFields = (before: unknown, after: unknown, pathPrefix = ''): Record<string, unknown> => {
  const [oldFields, newFields] = [isRecord(before) ? before : {}, isRecord(after) ? after : {}];
  const changed = [...new Set([...Object.keys(oldFields), ...Object.keys(newFields)])].filter(
    (key) => canonicalText(oldFields[key]) !== canonicalText(newFields[key]),
  );
  return Object.fromEntries(
    changed.flatMap((key) => {
      const isNested = isRecord(oldFields[key]) && isRecord(newFields[key]);
      const path = `${pathPrefix}${key}`;
      return isNested
        ? Object.entries(diffFields(oldFields[key], newFields[key], `${path}.`))
        : [[path, newFields[key] ?? null]];
    }),
  );
};

const DELAY_ID_PATTERN = /^xstate\.after\.([^.]+)\.[^.]+\.?(.*)$/;

const parseDelayName = (id: string): string | undefined => {
  const [, delay, state] = DELAY_ID_PATTERN.exec(id) ?? [];
  return state ? `${delay} of ${state}` : delay;
};

const diffDelays = (before: Pick<RunState, 'timers'>, after: RunState): Outcome['delayChanges'] => {
  const started = after.timers.filter(({ id }) => after.startedTimers.includes(id));
  const ended = before.timers.filter(({ id }) => after.timers.every((other) => other.id !== id));
  const all = [
    ...started.map(({ id, atMs }) => [parseDelayName(id), atMs - after.nowMs] as const),
    ...ended.map(({ id }) => [parseDelayName(id), null] as const),
  ];
  return Object.fromEntries(all.filter(([name]) => name !== undefined));
};

/** Returns the paths of the machine's active states, one for each parallel region. */
export const statesOf = ({ snapshot }: RunState): readonly string[] => toStatePaths(snapshot.value);

export const computeOutcome = (before: RunState, after: RunState): Outcome => {
  const previousStates = statesOf(before);
  return {
    entered: statesOf(after).filter((path) => !previousStates.includes(path)),
    emitted: after.emitted,
    contextChanges: diffFields(before.snapshot.context, after.snapshot.context),
    delayChanges: diffDelays(before, after),
    ...(after.throws !== undefined && { throws: after.throws }),
  };
};

/**
 * Returns the outcome of starting a machine. Context changes are computed by comparing the initial
 * context with the machine's input.
 */
export const computeStartOutcome = (input: unknown, first: RunState): Outcome => ({
  entered: statesOf(first),
  emitted: first.emitted,
  contextChanges: diffFields(input, first.snapshot.context),
  delayChanges: diffDelays({ timers: [] }, first),
});
