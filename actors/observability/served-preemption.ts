/** Reads the preemption that a node's stage controller serves, for the reports to operators. */

import type { GetSnapshot } from '../../machines/node.ts';

export const readServedPreemption = (
  stateOf: GetSnapshot,
): { preemption?: { id: string; group: string } } => {
  const call = stateOf('phases')?.context.preemption;
  return call && call.kind !== 'manual' ? { preemption: { id: call.id, group: call.group } } : {};
};
