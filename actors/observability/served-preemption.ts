/** Reads the preemption that a node's stage controller serves, for the reports to operators. */
import type { Context as Phases } from '../../machines/signal-control/phases.ts';
import type { GreenwaveNode } from '../node/node-types.ts';

export const readServedPreemption = (
  stateOf: GreenwaveNode['getSnapshot'],
): { preemption?: { id: string; group: string } } => {
  const call = (stateOf('phases')?.context as Phases | undefined)?.preemption;
  return call && call.kind !== 'manual' ? { preemption: { id: call.id, group: call.group } } : {};
};
