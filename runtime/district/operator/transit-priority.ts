/** Requests transit signal priority, and measures the time until the green. */
import { realClock } from '../../../actors/bus/clock.ts';
import type { Dispatch } from './command-runner.ts';
import { requireGroup } from './command-targets.ts';
import type { DistrictSession } from './district-session.ts';

interface PriorityCall {
  readonly id: string;
  readonly intersection: string;
  readonly group: string;
  readonly forS: number;
}

export interface PriorityResult extends PriorityCall {
  readonly index: number;
  readonly commitMs: number;
  /** The time until the signal turned green, or null if it has not. */
  readonly greenMs: number | null;
  /** Set if a preemption or a stage order was already holding the green. */
  readonly isHeld?: true;
}

/** Commits a priority call, and waits for the green until the call expires. */
export const requestPriority = (
  session: DistrictSession,
  call: PriorityCall,
): Dispatch<PriorityResult> => {
  const { client } = session;
  const { id, intersection, group, forS } = call;
  requireGroup(client.state(), intersection, group);
  const startMs = realClock.now();
  let result: PriorityResult = { ...call, index: 0, commitMs: 0, greenMs: null };
  const recordGreen = (fields = {}) => {
    if (result.greenMs === null)
      result = { ...result, greenMs: realClock.now() - startMs, ...fields };
  };
  const groupNode = session.nodeOfGroup(intersection, group);
  client.onLampStatus((status) => {
    if (status.moment === 'lit' && status.call === id && status.from === groupNode) recordGreen();
  });
  return {
    send: async () => {
      const { index, ms } = await client.commit({ kind: 'priority.call', ...call });
      result = { ...result, index, commitMs: ms };
    },
    targets: [intersection],
    limitMs: forS * 1000,
    observe: () => {
      if (session.isHeldGreen(intersection, group)) recordGreen({ isHeld: true });
      if (result.greenMs !== null) return { status: 'done' };
      return { status: 'waiting', obstacle: session.findObstacleToGreen(intersection, group) };
    },
    result: () => result,
  };
};
