/** Reads from a leader's machines which intersections it does not retime, for status and studies. */
import { listRetimingExclusions } from '../../machines/signals/coordination/plan-selection.ts';
import type { RetimingExclusion } from '../../protocol/retiming-exclusion.ts';
import type { GetSnapshot } from '../bus/node-bus.ts';

/** Returns undefined unless the node is the leader. */
export const readRetimingExclusions = (stateOf: GetSnapshot): RetimingExclusion[] | undefined => {
  const coordination = stateOf('coordination');
  if (!coordination || coordination.value === 'following') return undefined;
  return listRetimingExclusions(coordination.context);
};
