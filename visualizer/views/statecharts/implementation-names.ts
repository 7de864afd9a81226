/**
 * Formats readable names for guards and actions. Inline implementations have no name, so they are
 * described using the metadata that XState attaches to them.
 */

/** The metadata properties of the built-in guard and action functions that XState creates. */
interface BuiltInFunction {
  readonly name: string;
  readonly type?: string;
  readonly guards?: readonly unknown[];
  readonly stateValue?: unknown;
  readonly assignment?: unknown;
  readonly event?: unknown;
}
interface NamedImplementation {
  readonly type: string;
  readonly params?: unknown;
}

/** Formats a guard as an expression, such as `isOther and (hasClaim or not isVoter)`. */
export const formatGuard = (guard: unknown): string => {
  if (typeof guard === 'string') return guard;
  if (typeof guard !== 'function') return formatWithParams(guard as NamedImplementation);
  const { name, guards, stateValue } = guard as BuiltInFunction;
  if (stateValue !== undefined) return `in ${formatStateValue(stateValue)}`;
  if (!guards) return 'if …';
  if (name === 'not') return `not ${formatOperand(guards[0])}`;
  return guards.map(formatOperand).join(` ${name} `);
};

/** True if the guard was created by `and`, `or`, `not` or `stateIn`. */
export const isBuiltInGuard = (guard: unknown): boolean =>
  typeof guard === 'function' && ('guards' in guard || 'stateValue' in guard);

/** Formats an operand of a guard expression, in parentheses if it combines several guards. */
const formatOperand = (guard: unknown): string => {
  const isCompound =
    typeof guard === 'function' && ((guard as BuiltInFunction).guards?.length ?? 0) > 1;
  return isCompound ? `(${formatGuard(guard)})` : formatGuard(guard);
};

export const formatAction = (action: unknown): string => {
  if (typeof action === 'string') return action;
  if (typeof action !== 'function') return formatWithParams(action as NamedImplementation);
  const { type = '', assignment, event } = action as BuiltInFunction;
  const kind = type.replace(/^xstate\./, '');
  if (kind === 'assign') return ['assign', ...keysOf(assignment)].join(' ');
  if (kind === 'emit' || kind === 'raise') return [kind, ...typeOf(event)].join(' ');
  return kind === '' ? '…' : kind.replace('enqueueActions', '…');
};

/**
 * Returns true if the action only starts or cancels the timer of a delayed transition. The chart
 * omits these actions, because it shows the delay on the transition.
 */
export const isDelayTimerAction = (action: unknown): boolean => {
  if (typeof action !== 'function') return false;
  const { type, event, sendId } = action as BuiltInFunction & { sendId?: unknown };
  const timerId = type === 'xstate.raise' ? typeOf(event)[0] : type === 'xstate.cancel' && sendId;
  return typeof timerId === 'string' && timerId.startsWith('xstate.after.');
};

/**
 * Formats a state value as a dotted path, such as `shared.driver.dark`. Parallel regions are listed
 * in parentheses, separated by spaces.
 */
export const formatStateValue = (value: unknown): string => {
  if (typeof value !== 'object' || value === null) return String(value ?? '');
  const regions = Object.entries(value).map(([name, child]) => {
    const text = formatStateValue(child);
    return text === '' || text.startsWith('(') ? name + text : `${name}.${text}`;
  });
  return regions.length > 1 ? `(${regions.join(' ')})` : regions.join('');
};

const formatWithParams = ({ type, params }: NamedImplementation): string => {
  const entries = typeof params === 'object' && params !== null ? Object.entries(params) : [];
  return [type, ...entries.map(([name, value]) => `${name}: ${JSON.stringify(value)}`)].join(' ');
};

const keysOf = (value: unknown): string[] =>
  typeof value === 'object' && value !== null ? [Object.keys(value).join(', ')] : [];

const typeOf = (event: unknown): string[] =>
  typeof event === 'object' && event !== null && 'type' in event ? [String(event.type)] : [];
