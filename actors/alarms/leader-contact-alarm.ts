/**
 * Raises `leaderUnreachable` on a follower that hears its leader, but gets no response to its time
 * requests. If all of its packets are dropped, the others cannot tell it from a stopped node, so only
 * the follower itself can report the fault.
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import { readPeerAddress } from '../observability/roster-view.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

/** Time alone proves nothing, because this process may have been paused after a request. */
const UNANSWERED_REQUESTS_MAX = 3;

export const watchLeaderContact = (
  wiring: Pick<NodeWiring, 'watch' | 'stateOf'>,
  { id, district }: Pick<ResolvedNodeOptions, 'id' | 'district'>,
  alarms: AlarmTracker,
): void => {
  let { timing } = district;
  let leader: string | undefined;
  let unanswered = 0;
  let firstRequestAt = 0;

  const reset = () => {
    if (unanswered > UNANSWERED_REQUESTS_MAX) alarms.end('leaderUnreachable', id);
    unanswered = 0;
  };
  const recordRequest = (to: string, at: number) => {
    if (unanswered === 0) firstRequestAt = at;
    unanswered += 1;
    const isOverdue = at - firstRequestAt >= 2 * timing.electionTimeoutMs;
    if (unanswered <= UNANSWERED_REQUESTS_MAX || !isOverdue) return;
    const address = readPeerAddress(wiring.stateOf, to);
    if (address === undefined) return;
    const reason =
      `the leader ${to} at ${address} is heard, but does not answer; check that the network and ` +
      'the firewalls of both hosts pass TCP and UDP in both directions, and the MTU';
    alarms.raise('leaderUnreachable', reason, id);
  };

  wiring.watch((emitted) => {
    const event = emitted as BusEvent;
    switch (event.type) {
      case 'contract.changed':
        ({ timing } = event);
        return;
      case 'election.elected':
        ({ leader } = event);
        return reset();
      case 'election.lost':
        leader = undefined;
        return reset();
      case 'timekeeper.synced':
        return reset();
      case 'wire.send':
        if (event.message.type === 'timekeeper.ask' && leader) recordRequest(leader, emitted.at);
    }
  });
};
