/** Runs the member of a replicated actor, and reduces its node to what the replication needs. */

import { createActor } from 'xstate';
import type { MemberNode } from '../../actors/node/member.ts';
import type { MemberHost } from '../../actors/node/member-host.ts';
import { readQuorumStatus, readRosterView } from '../../actors/node/roster-view.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { MemberCommand, MemberState } from '../../protocol/cluster/member-commands.ts';
import {
  ACTOR_SYSTEMS,
  type ActorChange,
  type ActorState,
  type Batch,
  type Cause,
  type VersionReport,
} from '../../protocol/cluster/replicated-actor.ts';
import type { VoterStatus } from '../../protocol/quorum-status.ts';
import type { ClusterMemberInput } from '../cluster-member/cluster-member.ts';
import { inspectInternal } from '../cluster-member/internal-inspection.ts';
import { startMember } from '../cluster-member/join-cluster.ts';
import { memberRoleMachine } from '../cluster-member/member-role.ts';
import { runMember } from '../cluster-member/member-run.ts';
import { readReplica } from '../departure/cluster-view.ts';
import { watchCatchUp } from './catch-up-watch.ts';
import type { FencingToken } from './fencing-token.ts';
import { lacksSecondVoter, watchVote } from './vote-watch.ts';

export interface MemberOptions extends ClusterMemberInput {
  /** The directory of this member's store. */
  readonly data: string;
  /** How many members found the cluster. All must run at its first start. It also sets the fewest voters. */
  readonly expect: number;
}

interface Listeners {
  readonly onLeading: (token: FencingToken) => void;
  readonly onFollowing: (leader: string | null) => void;
  /** Called for each committed entry, before `onCommitted`. */
  readonly onEntry: (changes: readonly ActorChange[], causes: readonly Cause[]) => void;
  /** Called before `onLeading`, and possibly several times for one revision. */
  readonly onCommitted: (actor: ActorState, term: number) => void;
  readonly onRosterChanged: () => void;
  readonly onVoteChanged: (isVoter: boolean) => void;
  readonly onBatch: (batch: Batch) => void;
  /** The report is undefined if the member has left. */
  readonly onReport: (node: string, report: VersionReport | undefined) => void;
  readonly onFailed: (reason: string) => void;
}

export interface Connection extends Pick<MemberNode, 'send' | 'stepDown'> {
  listVoters(): readonly VoterStatus[];
  /** True if each voter, and each other member that runs, can read the state of an actor system. */
  isUpgraded(): boolean;
  propose(command: Command, onRefused: () => void): void;
  close(): void;
}

const isActorCommit = (
  command: Command,
): command is Extract<MemberCommand, { kind: 'actor.commit' }> => command.kind === 'actor.commit';

const isUpgraded = ({ getSnapshot }: MemberNode): boolean => {
  const roster = readRosterView(memberStateMachine, getSnapshot);
  if (!roster) return false;
  const { state, voters, liveStoreOf } = roster;
  const running = state.members.filter(({ node }) => liveStoreOf(node) !== undefined);
  return [...voters, ...running].every(({ node }) =>
    state.members.some((one) => one.node === node && one.features?.includes(ACTOR_SYSTEMS)),
  );
};

export const connect = (
  options: MemberOptions,
  listeners: Listeners,
  system: Partial<MemberHost>,
): Connection => {
  const { cluster, id, expect, inspect } = options;
  const role = createActor(memberRoleMachine, { input: { id }, ...inspectInternal(inspect) });
  role.on('cluster.leading', ({ cluster, term }) => listeners.onLeading({ cluster, term }));
  role.on('cluster.following', ({ leader }) => listeners.onFollowing(leader));
  role.start();
  let node: MemberNode | undefined;
  let isClosed = false;
  const watch = (event: BusEvent, isCurrent: () => boolean) => {
    if (event.type === 'replica.forward') listeners.onBatch(event.batch);
    if (event.type === 'replica.report')
      listeners.onReport(event.from, { version: event.version, canRun: event.canRun });
    if (event.type === 'membership.left') listeners.onReport(event.peer, undefined);
    if (event.type !== 'replica.committed' && event.type !== 'replica.restored') return;
    if (event.type === 'replica.committed' && isActorCommit(event.command))
      listeners.onEntry(event.command.changes ?? [], event.command.causes ?? []);
    else listeners.onRosterChanged();
    const replica = node && readReplica(node.getSnapshot);
    const { actor }: Partial<MemberState> = replica?.state ?? {};
    // Until then, the state may be older than one that this member showed before its restart.
    if (replica && actor && isCurrent()) listeners.onCommitted(actor, replica.term);
  };
  const onCreated = (created: MemberNode) => {
    node = created;
    const isCurrent = watchCatchUp(created);
    created.watch((event) => watch(event, isCurrent));
    watchVote(created, { expect, isCurrent }, listeners.onVoteChanged);
  };
  const leave = runMember(
    JSON.stringify([cluster, id]),
    () =>
      startMember(
        {
          ...options,
          onEvent: (event) => isClosed || role.send(event),
          replication: { founders: expect },
          onCreated,
        },
        listeners.onFailed,
        system,
      ),
    listeners.onFailed,
    system.clock,
  );
  return {
    send: (message, to) => node?.send(message, to),
    stepDown: (successors) => node?.stepDown(successors),
    listVoters: () =>
      (node && readQuorumStatus(memberStateMachine, node.getSnapshot))?.voters ?? [],
    isUpgraded: () => node !== undefined && isUpgraded(node),
    propose: (command, onRefused) => {
      if (node && lacksSecondVoter(node, expect)) onRefused();
      else void node?.propose(command).then(({ problems }) => problems.length > 0 && onRefused());
    },
    close: () => {
      isClosed = true;
      role.stop();
      leave();
    },
  };
};
