/** Compiles named, parameterised and higher-order guards into functions. */
import { and, not, or } from 'xstate';
import type { Chart, Given, Reference, Snapshot } from './chart.ts';

/** A compiled guard. Returns true if the transition is enabled. */
export type Guard = (given: Given, snapshot: Snapshot) => boolean;

type Check = (snapshot: Snapshot, given: Given, guard: unknown) => boolean;
/** A built-in XState guard that combines other guards or inspects the whole snapshot. */
interface Composed {
  readonly check: Check;
  readonly guards: readonly Reference[];
}

const checkOf = (guard: unknown): Check => (guard as Composed).check;
const [checkAnd, checkOr, checkNot] = [checkOf(and([])), checkOf(or([])), checkOf(not(''))];

const composedGuard = (chart: Chart, composed: Composed): Guard => {
  const { check } = composed;
  const parts = (composed.guards ?? []).map((part) => guardOf(chart, part));
  if (check === checkAnd) return (given, snapshot) => parts.every((part) => part(given, snapshot));
  if (check === checkOr) return (given, snapshot) => parts.some((part) => part(given, snapshot));
  if (check === checkNot) return (given, snapshot) => !parts[0]?.(given, snapshot);
  return (given, snapshot) => check(snapshot, given, composed);
};

/**
 * Compiles a guard. If a named guard has no implementation, the compiled function throws when it is
 * called.
 */
export const guardOf = (chart: Chart, guard: Reference): Guard => {
  const isInline = typeof guard === 'function';
  const name = isInline ? '' : typeof guard === 'string' ? guard : guard.type;
  const found = isInline ? guard : chart.implementations.guards[name];
  if (!found) {
    return () => {
      // This error message must match XState's exactly, including the stray punctuation.
      throw new Error(`Guard '${name}' is not implemented.'.`);
    };
  }
  if (typeof found !== 'function') return guardOf(chart, found);
  if ('check' in found) return composedGuard(chart, found as unknown as Composed);
  const call = found as unknown as (given: Given, params: unknown) => boolean;
  const params = typeof guard === 'object' ? guard.params : undefined;
  if (typeof params !== 'function') return (given) => call(given, params);
  return ({ context, event }) => call({ context, event }, params({ context, event }));
};
