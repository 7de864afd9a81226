/**
 * Formats readable names for guards and actions. Inline implementations have no name, so they are
 * described using the metadata that XState attaches to them. In JSON, only the name of the function
 * is left, as `{ type: NAME }`.
 */
import { isRecord } from '../../../protocol/json.ts';
import { toFields, toText } from './definition-values.ts';

/** The metadata properties of the built-in guard and action functions that XState creates. */
interface BuiltInFunction {
  readonly name: string;
  readonly type?: string;
  readonly guards?: readonly unknown[];
  readonly stateValue?: unknown;
  readonly assignment?: unknown;
  readonly event?: unknown;
}

/** JavaScript names an anonymous function after its property, and one in a list not at all. */
const ANONYMOUS_NAMES = ['', 'guard', 'actions', 'entry', 'exit', 'enqueueActions'];
const GUARD_CREATORS = ['and', 'or', 'not', 'stateIn'];
const PARAMETER_CHARS_MAX = 80;

/** Formats a guard as an expression, such as `isOther and (hasClaim or not isVoter)`. */
export const formatGuard = (guard: unknown): string => {
  if (typeof guard !== 'function') {
    const text = formatReference(guard) ?? 'if …';
    return isRecord(guard) && GUARD_CREATORS.includes(text) ? `${text}(…)` : text;
  }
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
  if (typeof action !== 'function') return formatReference(action) ?? '…';
  const { type = '', assignment, event } = action as BuiltInFunction;
  const kind = type.replace(/^xstate\./, '');
  if (kind === 'assign') return ['assign', ...keysOf(assignment)].join(' ');
  if (kind === 'emit' || kind === 'raise') return [kind, ...typeOf(event)].join(' ');
  return kind === '' ? '…' : kind.replace('enqueueActions', '…');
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

/** Formats a name, or `{ type, params }`. Returns undefined if the implementation has no name. */
const formatReference = (reference: unknown): string | undefined => {
  if (!isRecord(reference)) return toText(reference);
  const type = toText(reference['type']) ?? '';
  if (ANONYMOUS_NAMES.includes(type)) return undefined;
  const params = toFields(reference['params']);
  // In JSON, a function that computes the parameters is `{ type: 'params' }`.
  if (params['type'] === 'params') return type;
  const texts = Object.entries(params).map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return [type, ...texts.map(shorten)].join(' ');
};

const shorten = (text: string): string =>
  text.length > PARAMETER_CHARS_MAX ? `${text.slice(0, PARAMETER_CHARS_MAX)}…` : text;

const keysOf = (value: unknown): string[] =>
  typeof value === 'object' && value !== null ? [Object.keys(value).join(', ')] : [];

const typeOf = (event: unknown): string[] =>
  typeof event === 'object' && event !== null && 'type' in event ? [String(event.type)] : [];
