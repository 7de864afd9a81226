/** The events, delays, guards and actions of the statechart in `merge.ts`. */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Stamped } from '../../../protocol/cluster/event.ts';
import { ALL, type Write } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import { applyLogWrite } from '../../cluster/consensus/stored-log.ts';
import { type StartupRecord, toStartupPuts } from '../../cluster/member/stored-state.ts';
import type { Standing } from '../../cluster/merge/merge-direction.ts';
import {
  buildBlockedEvents,
  computeLeaderTimeoutMs,
  isFromTarget,
  isLeaderless,
  isMergeTarget,
  isOtherLedCluster,
  LEADERLESS,
  UNBLOCK_TIMER_ID,
} from '../../cluster/merge/merge-direction.ts';
import { mergesOf } from '../commands/merge-records.ts';
import {
  applyStartupWrite,
  type StatusInput,
  type StoreStatus,
  withholdsFile,
} from '../description/startup-status.ts';
import type { StoredCountdowns } from '../orders/countdowns.ts';
import { pendingAdded, type StoredOrders } from '../orders/stored-orders.ts';
import { replayLog } from '../replicated-state/log-replay.ts';
import { type Carried, listFollowed, pendingCarried, selectCarried } from './carried.ts';
import { type CommittedMerges, decideResponse } from './merge-response.ts';
import {
  buildParts,
  computeWeight,
  covers,
  findCoveringVersion,
  listCommandValues,
  type Source,
  versionOf,
} from './transfer/state-transfer.ts';

export interface MergeInput extends StatusInput {
  readonly id: string;
  readonly district: string;
  readonly timing: Timing;
  /** The id of the node's store. */
  readonly store?: string;
  /** The id of the node's intersection. An observer has none, and hands nothing over. */
  readonly intersection?: string;
  readonly stored?: StartupRecord & {
    readonly log: StoredLog;
    readonly orders?: StoredCountdowns;
    readonly carried?: Carried;
    readonly added?: StoredOrders;
    readonly isRetired?: boolean;
  };
}

export interface Context extends Omit<MergeInput, 'stored' | keyof StatusInput>, Standing {
  readonly status: StoreStatus;
  /**
   * This node's reply address. It is sent with the merge request, because the other cluster's
   * leader may not know it.
   */
  readonly address: { readonly host: string; readonly port: number } | null;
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

const readSource = ({ log, group, status }: Context): Source => ({
  ...replayLog(log),
  group,
  lacksFiles: withholdsFile(status),
});

const holdsCommands = (context: Context) =>
  context.intersection !== undefined && listCommandValues(readSource(context)).length > 0;

export const mergeSetup = setup({
  types: {} as { input: MergeInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    isMergeTarget: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      const { log, store } = context;
      const lacksWeight = store !== undefined && !log.base && log.entries.length === 0;
      return isMergeTarget(context, event, { lacksWeight });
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
    isStateTransferConfirmed: ({ context, event }) => {
      assertEvent(event, 'merge.welcome');
      if (!isFromTarget(context, event)) return false;
      const version = versionOf(readSource(context));
      return event.confirmed !== undefined && covers(event.confirmed.version, version);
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
        if (startup === context.startup) return {};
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
      const { store, reply: leader, part = 0 } = event;
      const parts = buildParts(source, { countdowns });
      const content = parts[part];
      if (!content) return;
      const message: Message = {
        type: 'merge.part',
        district,
        store,
        reply,
        version: versionOf(source),
        leader,
        part,
        isLast: part === parts.length - 1,
        isInherited: !source.state.registers,
        ...content,
      };
      enqueue.emit({ type: 'wire.send', to: leader, message });
    }),
    respond: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'merge.ask');
      const { district, address, store = '', committed } = context;
      const { merges, index, term } = committed;
      const {
        command,
        reply,
        reason = '',
        retirement = [],
      } = decideResponse(event, readSource(context), committed);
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
      assertEvent(event, ['membership.sighted', 'merge.refuse']);
      const reason = event.type === 'merge.refuse' ? event.reason : LEADERLESS;
      for (const emitted of buildBlockedEvents(context, event, reason)) enqueue.emit(emitted);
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
});
