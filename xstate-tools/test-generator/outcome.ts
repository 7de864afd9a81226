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
import { exactText, readField } from './plain-value.ts';
import { formatOutcomeValue } from './value-text.ts';

export interface Outcome {
  /** The paths of the states that were entered. Empty if the state did not change. */
  readonly entered: readonly string[];
  /** The emitted and sent events, custom actions and other effects, in order. */
  readonly statements: readonly Statement[];
  /** The new values of the changed context fields as text, by path, such as `peers.a.atMs`. */
  readonly contextChanges: Readonly<Record<string, string>>;
  /**
   * The changed timers by name: the remaining time in milliseconds for a timer that started, or
   * null for a timer that ended.
   */
  readonly delayChanges: Readonly<Record<string, number | null>>;
  readonly throws?: string;
}

/** Returns the fields of `after` that differ from `before`, keyed by dotted path. */
const diffFields = (
  { isExact }: MachineRun,
  before: unknown,
  after: unknown,
): Outcome['contextChanges'] => {
  const read = (owner: object, key: string) =>
    isExact ? readField(owner, key) : Reflect.get(owner, key);
  const toText = isExact ? exactText : canonicalText;
  const diff = (oldFields: object, newFields: object, prefix: string): [string, string][] =>
    [...new Set([...Object.keys(oldFields), ...Object.keys(newFields)])].flatMap((key) => {
      const [oldValue, value] = [read(oldFields, key), read(newFields, key)];
      if (Object.is(oldValue, value) || toText(oldValue) === toText(value)) return [];
      return isRecord(oldValue) && isRecord(value)
        ? diff(oldValue, value, `${prefix}${key}.`)
        : [[`${prefix}${key}`, formatOutcomeValue(value, { isExact })]];
    });
  return Object.fromEntries(diff(isRecord(before) ? before : {}, isRecord(after) ? after : {}, ''));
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
    contextChanges: diffFields(run, before.context, after.context),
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
  contextChanges: diffFields(
    run,
    run.hasBus ? input : run.toPlain(input, { namesFunctions: run.isExact }),
    first.context,
  ),
  delayChanges: diffDelays(run, [], first),
});
