/** Reads from a leader's machines which intersections it does not retime, for status and studies. */

import type { GetSnapshot } from '../../../machines/node.ts';
import { listRetimingExclusions } from '../../../machines/signals/retiming/retiming-scope.ts';
import type { RetimingExclusion } from '../../../protocol/district/status/retiming-exclusion.ts';

/** Returns undefined unless the node is the leader. */
export const readRetimingExclusions = (stateOf: GetSnapshot): RetimingExclusion[] | undefined => {
  const retiming = stateOf('retiming');
  if (!retiming || retiming.value === 'following') return undefined;
  return listRetimingExclusions(retiming.context.state, retiming.context.reports);
};
