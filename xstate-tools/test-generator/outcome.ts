/**
 * Computes the observable outcome of a transition: the states entered, the effects, the
 * context changes, and the timers that started or ended. Each row of a generated test asserts one
 * outcome.
 */
import { canonicalText } from '../../protocol/canonical-text.ts';
import { isRecord } from '../../protocol/json.ts';
import { toStatePaths } from './chart-elements.ts';
import type { Statement, Timer } from './effects.ts';
import type { MachineRun, RunState } from './machine-run.ts';

export interface Outcome {
  /** The paths of the states that were entered. Empty if the state did not change. */
  readonly entered: readonly string[];
  /** The emitted and sent events, custom actions and other effects, in order. */
  readonly statements: readonly Statement[];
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

/** Returns the fields of `after` that differ from `before`, keyed by dotted path. */
const diffFields = (before: unknown, after: unknown, pathPrefix = ''): Record<string, unknown> => {
  const [oldFields, newFields] = [isRecord(before) ? before : {}, isRecord(after) ? after : {}];
  const changed = [...new Set([...Object.keys(oldFields), ...Object.keys(newFields)])].filter(
    (key) =>
      oldFields[key] !== newFields[key] &&
      canonicalText(oldFields[key]) !== canonicalText(newFields[key]),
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

/** Names the timer of a delayed transition. Returns undefined for other timers. */
const nameDelay = (run: MachineRun, { id = '' }: Timer): string | undefined =>
  run.delayNames.get(id);

const diffDelays = (
  run: MachineRun,
  before: readonly Timer[],
  after: RunState,
): Outcome['delayChanges'] => {
  const started = after.timers.filter((timer) => !before.includes(timer));
  const ended = before.filter(({ id }) => after.timers.every((other) => other.id !== id));
  const all = [
    ...started.map((timer) => [nameDelay(run, timer), timer.atMs - after.nowMs] as const),
    ...ended.map((timer) => [nameDelay(run, timer), null] as const),
  ];
  return Object.fromEntries(all.filter(([name]) => name !== undefined));
};

/** Returns the paths of the machine's active states, one for each parallel region. */
export const statesOf = ({ snapshot }: RunState): readonly string[] => toStatePaths(snapshot.value);

export const computeOutcome = (run: MachineRun, before: RunState, after: RunState): Outcome => {
  const previousStates = statesOf(before);
  return {
    entered: statesOf(after).filter((path) => !previousStates.includes(path)),
    statements: after.statements,
    contextChanges: diffFields(before.context, after.context),
    delayChanges: diffDelays(run, before.timers, after),
    ...(after.throws !== undefined && { throws: after.throws }),
  };
};

/**
 * Returns the outcome of starting a machine. Context changes are computed by comparing the initial
 * context with the machine's input.
 */
export const computeStartOutcome = (run: MachineRun, input: unknown, first: RunState): Outcome => ({
  entered: statesOf(first),
  statements: first.statements,
  contextChanges: diffFields(run.hasBus ? input : run.toPlain(input), first.context),
  delayChanges: diffDelays(run, [], first),
});
