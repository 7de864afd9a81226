/** Connects `machines/cluster/member-lifecycle/rejoin.ts` to one incarnation of a member. */
import { createActor } from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import type { MemberNode } from '../../actors/node/member.ts';
import { readRosterView } from '../../actors/node/roster-view.ts';
import { lastIndexOf, lastTermOf } from '../../machines/cluster/consensus/log.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import {
  type OwnLog,
  type RejoinCause,
  type RejoinEvent,
  rejoinMachine,
} from '../../machines/cluster/member-lifecycle/rejoin.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { VOLATILE_STORE } from '../../protocol/cluster/roster.ts';
import { isRemoved, readReplica } from '../departure/cluster-view.ts';

const readOwnLog = (getSnapshot: MemberNode['getSnapshot']): OwnLog | undefined => {
  const [replica, roster] = [
    readReplica(getSnapshot),
    readRosterView(memberStateMachine, getSnapshot),
  ];
  if (!replica || !roster) return undefined;
  const voters = roster.voters.map((voter) => {
    const member = roster.state.members.find(({ node }) => node === voter.node);
    return {
      ...voter,
      ...(member && { isVolatile: member.features?.includes(VOLATILE_STORE) === true }),
    };
  });
  return {
    lastIndex: lastIndexOf(replica.log),
    lastTerm: lastTermOf(replica.log),
    voters,
    isRemoved: isRemoved(replica),
  };
};

const isHandled = (event: BusEvent): event is BusEvent & RejoinEvent =>
  rejoinMachine.events.some((type) => type === event.type);

/** Calls `onDue` at most once for this incarnation. Returns a function that stops watching. */
export const watchForRejoin = (
  node: Pick<MemberNode, 'watch' | 'getSnapshot'>,
  clock: Clock,
  onDue: (cause: RejoinCause) => void,
): (() => void) => {
  const actor = createActor(rejoinMachine, { clock });
  actor.on('rejoin.due', ({ cause }) => onDue(cause));
  actor.start();
  node.watch((event: BusEvent) => {
    if (actor.getSnapshot().status !== 'active') return;
    const log = event.type === 'replica.appended' && readOwnLog(node.getSnapshot);
    if (log) actor.send({ type: 'log.changed', log });
    else if (isHandled(event)) actor.send(event);
  });
  return () => actor.stop();
};
