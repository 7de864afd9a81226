/**
 * Merges clusters whose nodes have nothing to hand over, such as those of an application's members.
 * `merge-direction.ts` decides which cluster yields, and its nodes then move one at a time.
 *
 * A node erases its store, assigns it a new id, and writes the other cluster's name to it, all in one
 * durable step. From the moment it requests that reset, it sends no more messages. A voter is
 * identified by node *and* store, so the old cluster sees a voter that has lost its disk, and the new
 * cluster gains a learner that has made no promises.
 *
 * A member with a stored log is refused by a smaller cluster, because the id of its own is a part of
 * its fencing tokens. Under the policy `neverMerges`, a node never asks, and only reports the other
 * cluster.
 */
import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { State } from '../../../protocol/cluster/log-commands.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { VOLATILE_STORE } from '../../../protocol/cluster/roster.ts';
import type { Snapshot } from '../../../protocol/cluster/stored-log.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { LogPosition } from '../consensus/log.ts';
import { isSuperseded } from '../consensus/stored-log.ts';
import {
  buildBlockedEvents,
  isFromTarget,
  isLeaderless,
  isMergeTarget,
  isOtherLedCluster,
  LEADERLESS,
  needsDirection,
  type Standing,
  UNBLOCK_TIMER_ID,
  weighRoster,
} from './merge-direction.ts';

export interface MigrationInput {
  readonly id: string;
  readonly store: string;
  readonly district: string;
  readonly timing: Timing;
  /** The policy of a cluster whose log holds a state that no merge could combine with another. */
  readonly neverMerges?: boolean;
  /** True for a member whose store is on a disk. */
  readonly isStoredMember?: boolean;
  /** The state at the end of the stored log. */
  readonly stored: Snapshot;
}

export interface Context extends Omit<MigrationInput, 'stored'>, Standing {
  /** This node's reply address, which the other cluster's leader may not know. */
  readonly address: { readonly host: string; readonly port: number } | null;
  readonly storedEnd: LogPosition;
  /** The latest roster and voters, also before a leader has confirmed the stored log. */
  readonly members: State['members'];
  readonly voters: State['voters'];
}

export type Events =
  | InboundMessageOf<'merge.ask' | 'merge.refuse' | 'merge.welcome'>
  | FactOf<'membership.sighted' | 'genesis.formed' | 'election.elected' | 'election.lost'>
  | FactOf<'wire.opened' | 'storage.written' | 'contract.changed' | 'clock.due'>
  | FactOf<'replica.committed' | 'replica.restored' | 'replica.configured'>;

const OWNER = 'migration';
const REPLICATED = 'the states of two replicated actors cannot be merged';
const SMALLER = 'A smaller cluster has a leader, but this member waits for its stored one';

const findDirection = ({ committed }: Context, other: string) =>
  committed.merges.directions.find(({ group }) => group === other);

const describeVoters = ({ voters, members }: Context) => {
  const isStored = (id: string) =>
    members.some(({ node, features }) => node === id && !features?.includes(VOLATILE_STORE));
  return {
    storedVoters: voters.map(({ node }) => node).filter(isStored),
    voterCount: voters.length,
  };
};

/**
 * True if the member that asks has a stored cluster that is larger, and may still elect a leader. It
 * cannot once it has begun to move here. Its majority must also consist of voters that can return:
 * those that have a store on disk, and are not on this roster.
 */
const keepsItsCluster = (context: Context, request: InboundMessageOf<'merge.ask'>): boolean => {
  const { group, weight = 0, storedVoters = [], voterCount = 0 } = request;
  const hasYielded = findDirection(context, group)?.yields === false;
  const remaining = storedVoters.filter((id) => context.members.every(({ node }) => node !== id));
  return !hasYielded && isLarger(weight, context) && 2 * remaining.length > voterCount;
};

/** A member of 0.11.0 adds one to its weight once its cluster has retired a node. */
const isLarger = (weight: number, { members }: Context) => weight > weighRoster(members) + 1;

/**
 * Moves this node to another cluster of its name: resets the store, then emits `merge.yielded`. Emits
 * `merge.blocked` if it must stay.
 */
export const migrationMachine = setup({
  types: {} as { input: MigrationInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    isMergeTarget: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      return isMergeTarget(context, event, { lacksWeight: context.members.length === 0 });
    },
    neverMerges: ({ context }) => context.neverMerges === true,
    isForbiddenTarget: and(['neverMerges', 'isMergeTarget']),
    isLeaderlessBesideOther: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      return isOtherLedCluster(context, event) && isLeaderless(context, event.at);
    },
    isFromTarget: ({ context, event }) => {
      assertEvent(event, ['merge.refuse', 'merge.welcome']);
      return isFromTarget(context, event);
    },
    isLeaderOfTarget: ({ context, event }) => {
      assertEvent(event, 'merge.ask');
      return event.wanted === context.group && context.leader === context.id;
    },
    /** Compares by identity, because most commands change neither. */
    hasNewRosterOrMerges: ({ context: { members, committed }, event }) => {
      assertEvent(event, 'replica.committed');
      const { members: next = members, merges = committed.merges } = event.state ?? {};
      return next !== members || merges !== committed.merges;
    },
    isUnblockTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === UNBLOCK_TIMER_ID;
    },
    isOwnWrite: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === OWNER;
    },
  },
  actions: {
    recordState: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { members = context.members, merges = context.committed.merges } = event.state ?? {};
      return { committed: { merges }, ...(!isSuperseded(event, context.storedEnd) && { members }) };
    }),
    requestMerge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.sighted');
      const { district, address: reply, store, members, isStoredMember } = context;
      enqueue.assign({ targetCluster: event.group });
      if (!reply) return;
      const message = {
        type: 'merge.ask' as const,
        district,
        wanted: event.group,
        reply,
        store,
        weight: weighRoster(members),
        ...(isLeaderless(context, event.at) && {
          isLeaderless: true,
          ...(isStoredMember && describeVoters(context)),
        }),
      };
      enqueue.emit({ type: 'wire.send', to: ALL, message });
    }),
    /** Only the first of several decisions that are proposed for one cluster takes effect. */
    respond: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'merge.ask');
      const { district } = context;
      const { group, weight = 0, reply: to } = event;
      const decided = findDirection(context, group);
      if (keepsItsCluster(context, event)) {
        enqueue.emit({
          type: 'wire.send',
          to,
          message: { type: 'merge.refuse', district, reason: SMALLER },
        });
      } else if (!needsDirection(event) || decided?.yields === false) {
        enqueue.emit({ type: 'wire.send', to, message: { type: 'merge.welcome', district } });
      } else if (!decided) {
        const command = {
          kind: 'merge.record',
          direction: { group, yields: isLarger(weight, context) },
        };
        enqueue.emit({ type: 'replica.request', owner: OWNER, ticket: 1, command });
      }
    }),
    reportBlocked: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['membership.sighted', 'merge.refuse']);
      const ownReason = context.neverMerges ? REPLICATED : LEADERLESS;
      const reason = event.type === 'merge.refuse' ? event.reason : ownReason;
      for (const emitted of buildBlockedEvents(context, event, reason)) enqueue.emit(emitted);
    }),
    reportUnblocked: emit({ type: 'merge.unblocked' as const }),
    resetStore: emit(({ context }) => ({
      type: 'storage.reset' as const,
      owner: OWNER,
      ticket: 1,
      puts: [{ key: 'group', value: { group: context.targetCluster, voters: [] } }],
    })),
    reportMerged: emit(({ context }) => ({
      type: 'merge.yielded' as const,
      group: context.targetCluster,
    })),
  },
}).createMachine({
  id: 'migration',
  description: "Merges an application's clusters that formed separately.",
  context: ({ input: { stored, ...input } }) => ({
    ...input,
    address: null,
    group: '',
    leader: null,
    leaderlessSinceAt: 0,
    targetCluster: '',
    storedEnd: { index: stored.index, term: stored.term },
    members: stored.state.members,
    voters: [],
    committed: { merges: { directions: [] } },
  }),
  initial: 'alone',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'wire.opened': {
      description: "Records this node's address.",
      actions: assign({ address: ({ event }) => ({ host: event.host, port: event.port }) }),
    },
    'election.elected': {
      description: 'Records the new leader.',
      actions: assign({ leader: ({ event }) => event.leader }),
    },
    'election.lost': {
      description: 'Records since when there has been no leader.',
      actions: assign({ leader: null, leaderlessSinceAt: ({ event }) => event.at }),
    },
    'replica.configured': {
      description: 'Records the voter set.',
      actions: assign({ voters: ({ event }) => event.voters }),
    },
    'replica.committed': {
      description: 'Records the roster and the committed merge decisions.',
      guard: 'hasNewRosterOrMerges',
      actions: 'recordState',
    },
    'replica.restored': {
      description: 'Records the roster and the committed merge decisions.',
      actions: 'recordState',
    },
    'clock.due': {
      description: 'No attempt has failed recently: the merge is no longer blocked.',
      guard: 'isUnblockTimer',
      actions: 'reportUnblocked',
    },
  },
  states: {
    alone: {
      description: 'The node has no cluster yet.',
      on: {
        'genesis.formed': {
          description: 'The node has joined a cluster.',
          target: 'member',
          actions: assign({
            group: ({ event }) => event.group,
            leaderlessSinceAt: ({ event }) => event.at,
          }),
        },
      },
    },
    member: {
      description: 'The node belongs to its cluster.',
      initial: 'watching',
      on: {
        'merge.ask': {
          description: 'Merge request: the leader decides and responds.',
          guard: 'isLeaderOfTarget',
          actions: 'respond',
        },
        'merge.refuse': {
          description: 'The other leader rejects the merge: reports it.',
          guard: 'isFromTarget',
          actions: 'reportBlocked',
        },
      },
      states: {
        watching: {
          description: 'Watches for other clusters.',
          on: {
            'membership.sighted': [
              {
                description: "Would have to give up an application's state: reports it.",
                guard: 'isForbiddenTarget',
                actions: 'reportBlocked',
              },
              {
                description: 'Found another cluster that this node may join.',
                guard: 'isMergeTarget',
                target: 'asking',
                actions: 'requestMerge',
              },
              {
                description: 'Has no leader, but may not join the other cluster: reports it.',
                guard: 'isLeaderlessBesideOther',
                actions: 'reportBlocked',
              },
            ],
          },
        },
        asking: {
          description: 'The node has asked the leader of the other cluster whether it may join.',
          on: {
            'merge.welcome': {
              description: 'The other leader accepts this node.',
              guard: 'isFromTarget',
              target: '#migration.yielding',
            },
          },
          after: {
            retry: {
              description: 'Response timeout: waits for the next announcement.',
              target: 'watching',
            },
          },
        },
      },
    },
    yielding: {
      description: 'The store is being reset, and the node sends no more messages.',
      entry: 'resetStore',
      on: {
        'storage.written': {
          description: 'The store has been reset.',
          guard: 'isOwnWrite',
          target: 'yielded',
        },
      },
    },
    yielded: { description: 'The node must restart in the other cluster.', entry: 'reportMerged' },
  },
});
