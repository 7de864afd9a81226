/** Reads the preemption that a node's stage controller serves, for the reports to operators. */
import type { Context as Phases } from '../../machines/signals/signal-control/phases.ts';
import type { GetSnapshot } from '../bus/node-bus.ts';

export const readServedPreemption = (
  stateOf: GetSnapshot,
): { preemption?: { id: string; group: string } } => {
  const call = (stateOf('phases')?.context as Phases | undefined)?.preemption;
  return call && call.kind !== 'manual' ? { preemption: { id: call.id, group: call.group } } : {};
};
