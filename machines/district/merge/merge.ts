/**
 * Merges clusters of the same district that were bootstrapped or recovered separately. Nodes move
 * one at a time, and each first hands over what its store holds. `registers/register-values.ts`
 * has the rule that decides what the merged cluster believes.
 *
 * *Direction.* `machines/cluster/merge/merge-direction.ts` decides which of two clusters yields.
 *
 * *State transfer.* The node offers the state at the end of its stored log, because it cannot know
 * which entries are committed. The other leader appends what is new
 * (`transfer/incoming-transfer.ts`), and confirms the state transfer's version once that is
 * committed. The node moves only if that version covers its log. Committing a state transfer
 * changes a cluster's own digest, so two clusters cannot both be erased in reliance on each other,
 * and the cluster that commits the last transfer keeps its majority. If a state transfer is
 * impossible, the node stays and reports why.
 *
 * *Move.* The node erases its store, assigns it a new id, and writes the other cluster's name and
 * its own intersection's orders to it, all in one durable step. From the moment it requests that
 * reset, it sends no more messages. A voter is identified by node *and* store, so the old cluster
 * sees a voter that has lost its disk, and the new cluster gains a learner that has made no
 * promises.
 *
 * *Waiting.* A node that waits for its district cannot tell whether its log comes from a bench. It
 * hands over commands but no file, and only a cluster that already holds its intersection takes it
 * in. As a leader, it takes in nobody, and its cluster yields.
 *
 * *Retirement.* A node that the other cluster has retired stays where it is, and stores that fact.
 * It rejects operators' commands from then on, so to an observer its cluster has no leader.
 * A retirement that arrives with the revocation of the node's key has the same effect. The key
 * records hold that one, and the store does not, because it must end with the key.
 *
 * Rejected alternatives:
 * - Staying apart whenever both sides have operator data. A command reaches only one cluster, so
 *   the remedy would need a site visit.
 * - Keeping the store id, because a voter of the old cluster would then return with an empty store.
 *
 * The delays, guards and actions are in `merge-setup.ts`.
 */
import { assign } from 'xstate';
import { mergesOf } from '../commands/merge-records.ts';
import { mergeSetup } from './merge-setup.ts';

export type { Context } from './merge-setup.ts';

/**
 * Merges separate clusters of one district. Hands this node's replicated state over to the other
 * cluster, resets the store, then emits `merge.yielded`. Emits `merge.blocked` if it cannot.
 */
export const mergeMachine = mergeSetup.createMachine({
  id: 'merge',
  description: 'Merges clusters of one district that formed separately.',
  context: ({ input: { stored, status = 'unverified', ...input } }) => ({
    ...input,
    status,
    address: null,
    group: '',
    leader: null,
    leaderlessSinceAt: 0,
    targetCluster: '',
    askedAt: 0,
    log: stored?.log ?? { base: null, first: 1, entries: [] },
    countdowns: stored?.orders ?? {},
    ...(stored?.carried && { carried: stored.carried }),
    ...(stored?.added && { added: stored.added }),
    ...(stored?.isRetired && { isRetired: true }),
    startup: {
      ...(stored?.isSupplied && { isSupplied: true }),
      ...(stored?.loss && { loss: stored.loss }),
    },
    committed: { merges: mergesOf({}), held: [], index: 0, term: 0 },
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
    'election.elected': { description: 'Records the new leader.', actions: 'recordLeader' },
    'election.lost': {
      description: 'Records since when there has been no leader.',
      actions: 'clearLeader',
    },
    'membership.sighted': {
      description: "An observer's cluster belongs to a retired node: may join another at once.",
      guard: 'observesRetiredNode',
      actions: 'abandonLeader',
    },
    'wire.keysChanged': {
      description: "The revocation of this node's key says that it is retired: reports it.",
      guard: 'isKeyRetired',
      actions: 'recordRetirement',
    },
    'storage.write': {
      description: 'Tracks the contents of the store, for a later state transfer.',
      actions: 'recordWrite',
    },
    'replica.committed': {
      description: 'Records the committed merge decisions.',
      guard: 'hasNewRecords',
      actions: 'recordMerges',
    },
    'replica.restored': {
      description: 'Records the committed merge decisions.',
      guard: 'hasNewRecords',
      actions: 'recordMerges',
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
          target: 'watching',
          actions: assign({
            group: ({ event }) => event.group,
            leaderlessSinceAt: ({ event }) => event.at,
          }),
        },
      },
    },
    watching: {
      description: 'Watches for other clusters, and handles late merge responses.',
      on: {
        'membership.sighted': [
          {
            description: 'Found another cluster that this node may join.',
            guard: 'isMergeTarget',
            target: 'asking',
            actions: 'recordTarget',
          },
          {
            description: 'Has no leader, but may not join the other cluster: reports it.',
            guard: 'isLeaderlessBesideOther',
            actions: 'reportBlocked',
          },
        ],
        'merge.ask': {
          description: 'Merge request: the leader decides and responds.',
          guard: 'isLeaderOfTarget',
          actions: 'respond',
        },
        'merge.invite': {
          description: "The other leader requests this node's state.",
          guard: 'isFromTarget',
          target: 'offering',
        },
        'merge.refuse': [
          {
            description: 'The other cluster has retired this node: stores and reports it.',
            guard: 'isRetirement',
            actions: ['persistRetirement', 'recordRetirement', 'reportBlocked'],
          },
          {
            description: 'The other leader rejects the merge: reports it.',
            guard: 'isFromTarget',
            actions: 'reportBlocked',
          },
        ],
        'merge.welcome': {
          description: 'The other cluster has committed the state transfer.',
          guard: 'isStateTransferConfirmed',
          target: 'yielding',
        },
      },
    },
    asking: {
      description: 'The node has asked the leader of the other cluster whether it may join.',
      entry: 'requestMerge',
      on: {
        'merge.ask': {
          description: 'Merge request: the leader decides and responds.',
          guard: 'isLeaderOfTarget',
          actions: 'respond',
        },
        'merge.invite': {
          description: "The other leader requests this node's state.",
          guard: 'isFromTarget',
          target: 'offering',
        },
        'merge.refuse': [
          {
            description: 'The other cluster has retired this node: stores and reports it.',
            guard: 'isRetirement',
            actions: ['persistRetirement', 'recordRetirement', 'reportBlocked'],
          },
          {
            description: 'The other leader rejects the merge: reports it.',
            guard: 'isFromTarget',
            actions: 'reportBlocked',
          },
        ],
        'merge.welcome': [
          {
            description: 'The other cluster has committed the state transfer.',
            guard: 'isStateTransferConfirmed',
            target: 'yielding',
          },
          {
            description: 'Accepted, with no operator commands to hand over.',
            guard: 'hasNothingToLose',
            target: 'yielding',
          },
        ],
      },
      after: {
        retry: {
          description: 'Response timeout: waits for the next announcement.',
          target: 'watching',
        },
      },
    },
    offering: {
      description: 'The other cluster commits the state transfer, and the node then asks again.',
      entry: 'sendState',
      on: {
        'merge.invite': {
          description: 'The other leader requests the next part.',
          guard: 'isNextInvitation',
          target: 'offering',
          reenter: true,
        },
        'merge.refuse': {
          description: 'The other leader rejects the merge: reports it.',
          guard: 'isFromTarget',
          target: 'watching',
          actions: 'reportBlocked',
        },
        'merge.welcome': {
          description: 'The other cluster has committed the state transfer.',
          guard: 'isStateTransferConfirmed',
          target: 'yielding',
        },
      },
      after: {
        retry: {
          description: 'Retry interval: asks whether the state transfer is committed.',
          target: 'asking',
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
