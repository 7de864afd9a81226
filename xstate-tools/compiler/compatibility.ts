/**
 * Decides whether a machine may use the stepper, a faster implementation of XState's `transition`.
 * The stepper reads XState's internals and reproduces its semantics, and both can change between
 * minor versions.
 */
import { StateMachine } from 'xstate';
// XState exports no version constant. Importing its manifest works in both Node.js and bundlers.
import manifest from 'xstate/package.json' with { type: 'json' };

/** The minor version of XState against which compiled machines are tested. */
const TESTED_VERSION = '5.33';

/** Returns the reason why this machine cannot be compiled, or undefined if it can. */
export const findIncompatibility = (machine: { readonly id: string }): string | undefined => {
  const { id } = machine;
  if (!(machine instanceof StateMachine)) {
    return `machine ${id} was created by another copy of XState; compiled machines require one copy of XState ${TESTED_VERSION}`;
  }
  if (!manifest.version.startsWith(`${TESTED_VERSION}.`)) {
    return `compiled machines require XState ${TESTED_VERSION}, but ${manifest.version} is installed`;
  }
  return undefined;
};
