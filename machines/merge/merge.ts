/**
 * Merges clusters of the same district that were bootstrapped or recovered separately. Nodes move
 * one at a time, and each first hands over what its store holds. `replicated-state/register-values.ts` has the rule
 * that decides what the merged cluster believes.
 *
 * *Direction.* A node asks to join a cluster whose name ranks higher (`cluster-name.ts`). Within one
 * generation, that cluster then decides in its log, once, which of the two yields: it does so itself
 * if the other is more established. There is one decision for each pair, so two clusters never yield
 * to each other. A node that has had no leader for longer than an election can take may join any
 * cluster, except one of an earlier generation.
 *
 * *State transfer.* The node offers the state at the end of its stored log, because it cannot know
 * which entries are committed. The other leader appends what is new (`consensus/takeover.ts`), and
 * confirms the state transfer's version once that is committed. The node moves only if that version
 * covers its log. Taking over a state transfer changes a cluster's own digest, so two clusters
 * cannot both be erased in reliance on each other, and the cluster that commits the last takeover
 * keeps its majority. If a state transfer is impossible, the node stays and reports why.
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
 * - Comparing sizes on both sides. Sizes change, so two clusters could yield to each other.
 * - Staying apart whenever both sides have operator data. A command reaches only one cluster, so
 *   the remedy would need a site visit.
 * - Keeping the store id, because a voter of the old cluster would then return with an empty store.
 */

import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import { compareGenerations, ranksAbove } from '../../protocol/cluster/cluster-name.ts';
import {
  ALL,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
  type Message,
  type Stamped,
  type Write,
} from '../../protocol/cluster/event.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { buildOfferedState, exceedsOffer } from '../compatibility/state-offer.ts';
import type { StoredLog } from '../consensus/replica-state.ts';
import { applyLogWrite, replayLog } from '../consensus/stored-log.ts';
import {
  applyStartupWrite,
  type StartupRecord,
  type StatusInput,
  type StoreStatus,
  toStartupPuts,
  withholdsFile,
  withStatus,
} from '../description/startup-status.ts';
import type { StoredCountdowns } from '../orders/countdowns.ts';
import { pendingAdded, type StoredOrders } from '../orders/stored-orders.ts';
import { mergesOf } from '../replicated-state/merges.ts';
import {
  buildParts,
  computeWeight,
  covers,
  findCoveringVersion,
  listCommandValues,
  type Source,
  versionOf,
} from '../state-transfer/state-transfer.ts';
import { type Carried, listFollowed, pendingCarried, selectCarried } from './carried.ts';
import { type CommittedMerges, decideMemberResponse, decideResponse } from './merge-response.ts';

export interface MergeInput extends StatusInput {
  readonly id: string;
  readonly district: string;
  readonly timing: Timing;
  /** The id of the node's store. */
  readonly store?: string;
  /** The id of the node's intersection. An observer has none, and hands nothing over. */
  readonly intersection?: string;
  readonly isApplicationMember?: boolean;
  readonly stored?: StartupRecord & {
    readonly log: StoredLog;
    readonly orders?: StoredCountdowns;
    readonly carried?: Carried;
    readonly added?: StoredOrders;
    readonly isRetired?: boolean;
  };
  /** Maximum size of a state transfer to a leader of release 0.3.0. Defaults to one TCP frame. */
  readonly handoverBytesMax?: number;
}

export interface Context extends Omit<MergeInput, 'stored' | keyof StatusInput> {
  readonly status: StoreStatus;
  /**
   * This node's reply address. It is sent with the merge request, because the other cluster's
   * leader may not know it.
   */
  readonly address: { readonly host: string; readonly port: number } | null;
  readonly group: string;
  readonly leader: string | null;
  /** Local time since which this node has had no leader. */
  readonly leaderlessSinceAt: number;
  /** The cluster to which this node has sent a merge request. */
  readonly targetCluster: string;
  /** Local time at which this node last chose `targetCluster`. */
  readonly askedAt: number;
  /** What a reset would erase: the stored log, including the writes that are in progress. */
  readonly log: StoredLog;
  readonly countdowns: StoredCountdowns;
  readonly carried?: Carried;
  readonly added?: StoredOrders;
  /** True once another cluster, or the revocation of its key, has told this node that it is retired. */
  readonly isRetired?: boolean;
  readonly startup: StartupRecord;
  readonly committed: CommittedMerges;
}

export type Events =
  | InboundMessageOf<'merge.ask' | 'merge.invite' | 'merge.refuse' | 'merge.welcome'>
  | FactOf<'membership.sighted' | 'genesis.formed' | 'election.elected' | 'election.lost'>
  | FactOf<'wire.opened' | 'storage.written' | 'contract.changed' | 'clock.due'>
  | FactOf<'replica.committed' | 'replica.restored' | 'wire.keysChanged'>
  | Stamped<Write>;

const RESET_TICKET = 1;
const RETIREMENT_TICKET = 2;
const UNBLOCK_TIMER_ID = 'merge:unblock';
/** A merge no longer counts as blocked if no attempt has failed for this many announcements. */
const UNBLOCK_ANNOUNCEMENTS = 4;

const describeObstacle = (event: Events): string => {
  switch (event.type) {
    case 'membership.sighted':
      return 'this recovered cluster has no leader: start its voters, or run "greenwave recover" again';
    case 'merge.refuse':
      return event.reason;
    default:
      return 'the other cluster cannot take over the commands of this one: upgrade its nodes';
  }
};

const computeLeaderTimeoutMs = ({ timing }: Context) =>
  timing.electionTimeoutMs + timing.heartbeatTimeoutMs;

const isLeaderless = (context: Context, now: number) =>
  context.leader === null && now - context.leaderlessSinceAt >= computeLeaderTimeoutMs(context);

/** True if this node may ask to join the cluster `other`, which is known to have a leader. */
const canMergeInto = (context: Context, other: string, now: number) =>
  ranksAbove(other, context.group) ||
  context.committed.merges.directions.some(({ group, yields }) => group === other && yields) ||
  (isLeaderless(context, now) && compareGenerations(other, context.group) >= 0);

const isOtherLedCluster = (context: Context, { group, leader }: FactOf<'membership.sighted'>) =>
  group !== '' && group !== context.group && leader !== undefined;

const isFromTarget = (context: Context, { group, at }: { group: string; at: number }) =>
  group === context.targetCluster && canMergeInto(context, group, at);

const readSource = ({ log, group, status }: Context): Source => ({
  ...replayLog(log),
  group,
  lacksFiles: withholdsFile(status),
});

const holdsCommands = (context: Context) =>
  context.intersection !== undefined && listCommandValues(readSource(context)).length > 0;

/**
 * Merges separate clusters of one district. Hands this node's replicated state over to the other
 * cluster, resets the store, then emits `merge.yielded`. Emits `merge.blocked` if it cannot.
 */
export const mergeMachine = setup({
  types: {} as { input: MergeInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    isMergeTarget: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      if (!isOtherLedCluster(context, event)) return false;
      // A node that has no log yet would understate how established its cluster is.
      const { log, store, group } = context;
      const awaitsLog = store !== undefined && !log.base && log.entries.length === 0;
      const needsWeight =
        compareGenerations(event.group, group) === 0 && !isLeaderless(context, event.at);
      return !(awaitsLog && needsWeight) && canMergeInto(context, event.group, event.at);
    },
    /** True for an observer whose cluster has a retired leader, or a retired node and no leader. */
    observesRetiredNode: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      const { isRetired = false, group, peer, leader = peer } = event;
      const isObserver = context.intersection === undefined;
      return isObserver && isRetired && group === context.group && leader === peer;
    },
    isLeaderlessBesideOther: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      return isOtherLedCluster(context, event) && isLeaderless(context, event.at);
    },
    isFromTarget: ({ context, event }) => {
      assertEvent(event, ['merge.invite', 'merge.refuse']);
      return isFromTarget(context, event);
    },
    isNextInvitation: ({ context, event }) => {
      assertEvent(event, 'merge.invite');
      return isFromTarget(context, event) && (event.part ?? 0) > 0;
    },
    isRetirement: ({ context, event }) => {
      assertEvent(event, 'merge.refuse');
      const { records = [], unverified = [] } = event;
      if (context.isRetired) return false;
      return isFromTarget(context, event) && records.some(({ id }) => !unverified.includes(id));
    },
    isKeyRetired: ({ context, event }) => {
      assertEvent(event, 'wire.keysChanged');
      const isObserver = context.intersection === undefined;
      return event.status.isRetired === true && !context.isRetired && !isObserver;
    },
    isOfferTooLarge: ({ context, event }) => {
      assertEvent(event, 'merge.invite');
      if (!isFromTarget(context, event) || event.part !== undefined) return false;
      return exceedsOffer(readSource(context), context.countdowns, context.handoverBytesMax);
    },
    isStateTransferConfirmed: ({ context, event }) => {
      assertEvent(event, 'merge.welcome');
      if (!isFromTarget(context, event)) return false;
      const version = versionOf(readSource(context));
      return event.confirmed !== undefined && covers(event.confirmed.version, version);
    },
    /** A leader of an earlier release welcomes a node without taking anything over. */
    wouldLoseCommands: ({ context, event }) => {
      assertEvent(event, 'merge.welcome');
      return isFromTarget(context, event) && !event.confirmed && holdsCommands(context);
    },
    hasNothingToLose: ({ context, event }) => {
      assertEvent(event, 'merge.welcome');
      return isFromTarget(context, event) && !event.confirmed && !holdsCommands(context);
    },
    hasNewRecords: ({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      return event.state?.merges !== undefined && event.state.merges !== context.committed.merges;
    },
    isUnblockTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === UNBLOCK_TIMER_ID;
    },
    isLeaderOfTarget: ({ context, event }) => {
      assertEvent(event, 'merge.ask');
      return event.wanted === context.group && context.leader === context.id;
    },
    isOwnWrite: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'merge' && event.ticket === RESET_TICKET;
    },
  },
  actions: {
    recordLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader };
    }),
    clearLeader: assign(({ event }) => {
      assertEvent(event, 'election.lost');
      return { leader: null, leaderlessSinceAt: event.at };
    }),
    abandonLeader: assign(({ context, event }) => ({
      leader: null,
      leaderlessSinceAt: event.at - computeLeaderTimeoutMs(context),
    })),
    recordWrite: assign(({ context, event }) => {
      assertEvent(event, 'storage.write');
      if (event.owner === 'replica') return { log: applyLogWrite(context.log, event) };
      if (event.owner === 'startup') {
        const startup = applyStartupWrite(context.startup, event);
        return { startup, ...(!startup.loss && { status: 'verified' as const }) };
      }
      const saved = event.puts.find(({ key }) => key === 'orders');
      return saved ? { countdowns: saved.value as StoredCountdowns } : {};
    }),
    recordMerges: assign(({ event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { state, index, term } = event;
      const held = state?.registers?.held ?? [];
      return { committed: { merges: mergesOf(state ?? {}), held, index, term } };
    }),
    recordTarget: assign(({ event }) => {
      assertEvent(event, 'membership.sighted');
      return { targetCluster: event.group, askedAt: event.at };
    }),
    requestMerge: enqueueActions(({ context, enqueue }) => {
      const { district, address, targetCluster, intersection, id, askedAt, store } = context;
      if (!address) return;
      const source = readSource(context);
      const message = {
        type: 'merge.ask' as const,
        district,
        wanted: targetCluster,
        reply: address,
        ...(store !== undefined && { store }),
        weight: computeWeight(source),
        ...(intersection !== undefined && {
          version: versionOf(source),
          follows: listFollowed(source, { id, intersection }),
        }),
        ...(isLeaderless(context, askedAt) && { isLeaderless: true }),
      };
      enqueue.emit({ type: 'wire.send', to: ALL, message });
    }),
    sendState: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'merge.invite');
      const { district, address: reply, countdowns } = context;
      if (!reply) return;
      const source = readSource(context);
      const { store, reply: leader, part } = event;
      const common = { district, store, reply, version: versionOf(source) };
      const send = (message: Message) => enqueue.emit({ type: 'wire.send', to: leader, message });
      if (part === undefined) {
        const state = buildOfferedState(source);
        return send({ type: 'merge.offer', ...common, wanted: event.group, state, countdowns });
      }
      const parts = buildParts(source, { countdowns });
      const content = parts[part];
      const flags = { isLast: part === parts.length - 1, isInherited: !source.state.registers };
      if (content) send({ type: 'merge.part', ...common, leader, part, ...flags, ...content });
    }),
    respond: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'merge.ask');
      const { district, address, store = '', committed } = context;
      const { merges, index, term } = committed;
      const decide = context.isApplicationMember ? decideMemberResponse : decideResponse;
      const {
        command,
        reply,
        reason = '',
        retirement = [],
      } = decide(event, readSource(context), committed);
      if (command) enqueue.emit({ type: 'replica.request', owner: 'merge', ticket: 1, command });
      if (!reply || !address) return;
      const version = event.version && findCoveringVersion(merges, event.group, event.version);
      const confirmed = version && { confirmed: { version, index, term } };
      const messages = {
        invite: { type: 'merge.invite', district, store, reply: address, part: 0 },
        refuse: { type: 'merge.refuse', district, reason, records: retirement },
        confirm: { type: 'merge.welcome', district, ...confirmed },
        welcome: { type: 'merge.welcome', district },
      } as const;
      enqueue.emit({ type: 'wire.send', to: event.reply, message: messages[reply] });
    }),
    reportBlocked: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['membership.sighted', 'merge.welcome', 'merge.invite', 'merge.refuse']);
      const atMs = event.at + UNBLOCK_ANNOUNCEMENTS * context.timing.announceMs;
      enqueue.emit({ type: 'merge.blocked', group: event.group, reason: describeObstacle(event) });
      enqueue.emit({ type: 'clock.wake', id: UNBLOCK_TIMER_ID, atMs });
    }),
    persistRetirement: emit({
      type: 'storage.write' as const,
      owner: 'merge',
      ticket: RETIREMENT_TICKET,
      puts: [{ key: 'retired', value: true }],
      removes: [],
    }),
    recordRetirement: enqueueActions(({ enqueue }) => {
      enqueue.assign({ isRetired: true });
      enqueue.emit({ type: 'merge.retired' });
    }),
    reportUnblocked: emit({ type: 'merge.unblocked' as const }),
    resetStore: emit(({ context, event }) => {
      assertEvent(event, 'merge.welcome');
      const puts: Write['puts'] = [{ key: 'group', value: { group: event.group, voters: [] } }];
      puts.push(...toStartupPuts(context.startup));
      if (event.confirmed) {
        const { index, term } = event.confirmed;
        const { id, intersection = '' } = context;
        const own =
          pendingCarried(context) ?? selectCarried(readSource(context), { id, intersection });
        const carried: Carried = { ...own, index, term };
        puts.push({ key: 'carried', value: carried });
      }
      // Without a state transfer, the first entry of the new log replaces what a repair has added.
      const { index = 1, term = 0 } = event.confirmed ?? {};
      const added = pendingAdded(context);
      if (added) puts.push({ key: 'added', value: { orders: added.orders, index, term } });
      if (added || event.confirmed) puts.push({ key: 'orders', value: context.countdowns });
      return { type: 'storage.reset' as const, owner: 'merge', ticket: RESET_TICKET, puts };
    }),
    reportMerged: emit(({ context }) => ({
      type: 'merge.yielded' as const,
      group: context.targetCluster,
    })),
  },
}).createMachine({
  id: 'merge',
  description: 'Merges clusters of one district that formed separately.',
  context: ({ input: { stored, ...input } }) => ({
    ...withStatus(input),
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
        'merge.invite': [
          {
            description: 'The state is too large for an older leader: reports it.',
            guard: 'isOfferTooLarge',
            actions: 'reportBlocked',
          },
          {
            description: "The other leader requests this node's state.",
            guard: 'isFromTarget',
            target: 'offering',
          },
        ],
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
            description: 'An older leader cannot take over the commands: reports it.',
            guard: 'wouldLoseCommands',
            actions: 'reportBlocked',
          },
        ],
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
        'merge.invite': [
          {
            description: 'The state is too large for an older leader: reports it.',
            guard: 'isOfferTooLarge',
            actions: 'reportBlocked',
          },
          {
            description: "The other leader requests this node's state.",
            guard: 'isFromTarget',
            target: 'offering',
          },
        ],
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
          {
            description: 'An older leader cannot take over the commands: reports it.',
            guard: 'wouldLoseCommands',
            actions: 'reportBlocked',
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
