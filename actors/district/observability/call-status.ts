/** Reports the calls that a node counts down. */

import { rightOf } from '../../../machines/district/commands/right-of-way.ts';
import { computeLeftMs } from '../../../machines/district/orders/countdowns.ts';
import {
  type CountedCall,
  findPeriod,
  isPreemption,
  kindOf,
} from '../../../machines/district/orders/counted-calls.ts';
import type { GetSnapshot } from '../../../machines/node.ts';
import type { CallStatus } from '../../../protocol/district/log/calls.ts';

/** True if the node's own signals follow a call that has begun. */
const isServed = (stateOf: GetSnapshot, call: CountedCall): boolean => {
  const { id, intersection } = call.command;
  const phases = stateOf('phases')?.context;
  const state = stateOf('replica')?.context.state;
  const right = state && rightOf(state, intersection);
  if (right) return !isPreemption(call) || right.last.call === id;
  if (isPreemption(call))
    return phases?.mode.report.reason === 'preemption' && phases.preemption?.id === id;
  return phases?.current != null && !phases.preemption;
};

/** Lists the calls at the node's intersection, or all calls if the node is the leader. */
export const readCalls = (stateOf: GetSnapshot, at: number): CallStatus[] => {
  const context = stateOf('calls')?.context;
  return (context?.calls ?? []).flatMap((call) => {
    const { command, countdown, status } = call;
    const { id, intersection, group } = command;
    const isOwn = intersection === context?.intersection;
    const leftMs = countdown ? computeLeftMs(countdown, at) : undefined;
    if (leftMs === 0 || !(isOwn || context?.leader === context?.id)) return [];
    const startsInMs = Math.ceil((findPeriod(call)?.fromMs ?? at) - at);
    const isActive = status === 'started' && startsInMs <= 0 && isServed(stateOf, call);
    return {
      kind: kindOf(command),
      id,
      intersection,
      group,
      ...(isOwn && { isActive }),
      ...(startsInMs > 0 && { startsInMs }),
      ...(leftMs !== undefined && { leftMs }),
    };
  });
};
