/** Compiles named, parameterised and higher-order guards into functions. */
import { and, not, or } from 'xstate';
import type { Chart, Reference, Snapshot, StepArgs } from './chart.ts';

/** A compiled guard. Returns true if the transition is enabled. */
export type Guard = (args: StepArgs, snapshot: Snapshot) => boolean;

type Check = (snapshot: Snapshot, args: StepArgs, guard: unknown) => boolean;
/** A built-in XState guard that combines other guards or inspects the whole snapshot. */
interface BuiltinGuard {
  readonly check: Check;
  readonly guards: readonly Reference[];
}

const checkOf = (guard: unknown): Check => (guard as BuiltinGuard).check;
const [checkAnd, checkOr, checkNot] = [checkOf(and([])), checkOf(or([])), checkOf(not(''))];

const compileBuiltinGuard = (chart: Chart, builtin: BuiltinGuard): Guard => {
  const { check } = builtin;
  const parts = (builtin.guards ?? []).map((part) => compileGuard(chart, part));
  if (check === checkAnd) return (args, snapshot) => parts.every((part) => part(args, snapshot));
  if (check === checkOr) return (args, snapshot) => parts.some((part) => part(args, snapshot));
  if (check === checkNot) return (args, snapshot) => !parts[0]?.(args, snapshot);
  return (args, snapshot) => check(snapshot, args, builtin);
};

/**
 * Compiles a guard. If a named guard has no implementation, the compiled function throws when it is
 * called.
 */
export const compileGuard = (chart: Chart, guard: Reference): Guard => {
  const isInline = typeof guard === 'function';
  const name = isInline ? '' : typeof guard === 'string' ? guard : guard.type;
  const implementation = isInline ? guard : chart.implementations.guards[name];
  if (!implementation) {
    return () => {
      // This error message must match XState's exactly, including the stray punctuation.
      throw new Error(`Guard '${name}' is not implemented.'.`);
    };
  }
  if (typeof implementation !== 'function') return compileGuard(chart, implementation);
  if ('check' in implementation)
    return compileBuiltinGuard(chart, implementation as unknown as BuiltinGuard);
  const call = implementation as unknown as (args: StepArgs, params: unknown) => boolean;
  const params = typeof guard === 'object' ? guard.params : undefined;
  if (typeof params !== 'function') return (args) => call(args, params);
  return ({ context, event }) => call({ context, event }, params({ context, event }));
};
