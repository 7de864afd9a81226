/**
 * Passes the events of a member's successive incarnations on to the application. An incarnation that
 * ends reports nothing more, so what it has begun is ended here: its leader and its peers.
 */
import type { Emitted, Fact } from '../../protocol/cluster/event.ts';

interface Listeners {
  readonly id: string;
  readonly onEvent: ((event: Fact) => void) | undefined;
  readonly onError: (message: string) => void;
  /** True for the types of the local events that the application receives. */
  readonly isReported: (type: string) => boolean;
}

export const createMemberEvents = ({ id, onEvent, onError, isReported }: Listeners) => {
  const peers = new Set<string>();
  let elected: { readonly leader: string; readonly term: number } | undefined;
  const report = (event: Fact) => {
    if (event.type === 'membership.joined') peers.add(event.peer);
    if (event.type === 'membership.left') peers.delete(event.peer);
    if (event.type === 'election.elected') elected = event;
    if (event.type === 'election.lost') elected = undefined;
    try {
      onEvent?.(event);
    } catch (error) {
      // The error would otherwise keep the event from the node's own machines.
      onError(`onEvent failed on ${event.type}: ${error instanceof Error ? error.stack : error}`);
    }
  };
  const loseLeader = () => {
    if (!elected) return;
    report({
      type: 'election.lost',
      term: elected.term,
      reason: `${id} is stopping or restarting`,
    });
  };
  return {
    loseLeader,
    forward: (event: Emitted) => {
      if (isReported(event.type)) report(event as Fact);
      // A stopping leader accepts no more commands, and its successor may start at once.
      if (event.type === 'node.stopping' && elected?.leader === id) loseLeader();
    },
    /** A new incarnation reports the members that it finds, but not those that it has lost. */
    forgetPeers: () => {
      for (const peer of peers)
        report({ type: 'membership.left', peer, how: 'restarted', reason: `${id} has restarted` });
    },
  };
};
