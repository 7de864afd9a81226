/** Reads the preemption that a node's stage controller serves, for the reports to operators. */

import type { GetSnapshot } from '../../../machines/node.ts';

/** Returns undefined also if `signalControl` has replaced the machine by an actor without a context. */
export const readPhases = (stateOf: GetSnapshot) => stateOf('phases')?.context;

export const readServedPreemption = (
  stateOf: GetSnapshot,
): { preemption?: { id: string; group: string } } => {
  const call = readPhases(stateOf)?.preemption;
  return call && call.kind !== 'manual' ? { preemption: { id: call.id, group: call.group } } : {};
};
