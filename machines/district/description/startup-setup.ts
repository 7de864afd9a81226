/** The events, delays, guards and actions of the statechart in `startup.ts`. */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import { VIEW_MAX } from '../../../protocol/cluster/membership-messages.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { type StoredLoss, toStartupPuts } from '../../cluster/member/stored-state.ts';
import { isTimed } from '../commands/overrides.ts';
import { keyOf } from '../orders/countdowns.ts';
import { findAssignment, isConfirmedIn } from './description-choice.ts';
import {
  type Answer,
  hasMerged,
  summariseAnswers,
  withAnswer,
  withoutApplied,
} from './peer-answers.ts';
import { beginRound, isClearedByAll, nonceOf, withReply } from './roll-call.ts';
import {
  type Context,
  hasAnswered,
  hasContact,
  isCurrent,
  lacksPeer,
  mayStart,
  needsPeer,
  type StartupInput,
} from './startup-state.ts';
import {
  computeStatus,
  computeStoreStatus,
  followsFileIfAlone,
  isStoredLoss,
  needsSupplier,
  type Progress,
  SUPPLY,
  toUnusedPut,
} from './startup-status.ts';

/** How long a starting node waits for the log of a leader. */
export const ORDER_CHECK_MS = 10_000;
/**
 * How long a node with an unconfirmed description listens for its district. With seed peers and keys,
 * the first announcement is accepted after up to four round trips, which may take 1 s each.
 */
export const DISTRICT_WAIT_MS = 5_000;
const ASK_INTERVAL_MS = 2_000;
/** Number of requests without any announcement after which the district counts as unreachable. */
const SILENT_REQUESTS_MAX = 15;
/** Validity of the command that ends the greens. The driver then shows its fault display. */
const FLASH_MS = 5_000;
const SUPPLY_TICKET = 1;
const LOSS_TICKET = 2;
const UNUSED_TICKET = 3;

export type Events =
  | InboundMessageOf<'membership.announce' | 'detector.beat' | 'startup.answer'>
  | FactOf<'membership.settled' | 'genesis.formed' | 'election.elected' | 'orders.changed'>
  | FactOf<'replica.committed' | 'replica.restored' | 'lamps.shown' | 'storage.written'>
  | FactOf<'wire.keyRejected' | 'verifier.changed' | 'node.lossAccepted' | 'lamps.identified'>;

const reportStatus = (context: Context, progress: Progress): Emitted => ({
  type: 'startup.changed',
  status: computeStatus(context, progress),
});

const storeUnused = (isUnused: boolean): Emitted => ({
  type: 'storage.write',
  owner: 'startup',
  ticket: UNUSED_TICKET,
  puts: [toUnusedPut(isUnused)],
  removes: [],
});

const isDistrictSilent = (context: Context): boolean =>
  mayStart(context) && context.silentRequests >= SILENT_REQUESTS_MAX;

const buildRequest = (
  { district, intersection }: Context,
  rollCall?: { nonce: string },
): Emitted => ({
  type: 'wire.send',
  to: ALL,
  message: { type: 'startup.ask', district, intersection: intersection?.id ?? '', ...rollCall },
});

/** Returns the event that reports the answers, if they say something else than before. */
const reportAnswers = (
  { answers: before, intersection }: Context,
  answers: readonly Answer[],
): Emitted[] => {
  if (before.length + answers.length === 0) return [];
  const summary = summariseAnswers(answers, intersection);
  const isSame = canonicalJson(summary) === canonicalJson(summariseAnswers(before, intersection));
  return isSame ? [] : [{ type: 'startup.supplied', ...summary }];
};

export const startupSetup = setup({
  types: {} as { input: StartupInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    districtWait: ({ context }) => context.districtWaitMs,
    logWait: ORDER_CHECK_MS,
    ask: ASK_INTERVAL_MS,
  },
  guards: {
    hasNoIntersection: ({ context }) => context.intersection === null,
    reliesOnLeases: ({ context: { intersection, storeStatus } }) =>
      intersection !== null && isShared(intersection) && !needsSupplier(storeStatus),
    hasConfirmedStore: ({ context }) => context.storeStatus === 'verified',
    needsSupplier: ({ context }) => needsSupplier(context.storeStatus),
    hasEmptyStore: ({ context }) => computeStoreStatus(context, 'holding') === 'emptyStore',
    hasStoredLoss: ({ context }) => isStoredLoss(context.storeStatus),
    isLockedOut: ({ context }) => context.storeStatus === 'lockedOut',
    followsFileIfAlone: ({ context }) => followsFileIfAlone(context.storeStatus),
    lacksPeer: ({ context }) => lacksPeer(context),
    hasPeer: not('lacksPeer'),
    hasLostStore: ({ context, event }) => {
      assertEvent(event, 'lamps.identified');
      if (event.isStoreOutdated) return !isStoredLoss(context.storeStatus);
      return event.hasRun && context.isUnused === true && !needsSupplier(context.storeStatus);
    },
    startedWithoutPeer: ({ context, event }) => {
      assertEvent(event, 'lamps.identified');
      return event.isReal && !context.isConfirmed && lacksPeer({ ...context, lamps: 'real' });
    },
    hasLostPeer: ({ context }) => needsPeer(context) && isDistrictSilent(context),
    mayStart: ({ context }) => mayStart(context),
    isClearedByAll: ({ context }) => isClearedByAll(context),
    isFirstGreen: ({ context, event }) => {
      assertEvent(event, 'lamps.shown');
      const isEmpty = computeStoreStatus(context, 'holding') === 'emptyStore';
      return isEmpty && Object.values(event.lamps).some(isGreen);
    },
    isLossStored: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'startup' && event.ticket === LOSS_TICKET;
    },
    isOrderUnverified: ({ event }) => {
      assertEvent(event, 'verifier.changed');
      return event.hasUnverifiedOrder;
    },
    isConfirmedByLog: ({ context }) => context.isConfirmed && context.answers.length === 0,
    canBeConfirmed: ({ context }) =>
      context.storeStatus !== 'verified' && hasContact(context) && !lacksPeer(context),
    isCurrent: ({ context }) => isCurrent(context),
    hasLastingOrder: ({ context }) => context.lampOrder === 'lasting',
    expectsLog: ({ context }) => context.hasStoredLog || hasContact(context),
    isCurrentInOnlyCluster: ({ context }) =>
      isCurrent(context) &&
      mayStart(context) &&
      context.sighted.every((other) => other === context.cluster),
    isAnsweredByAll: ({ context }) =>
      mayStart(context) && context.sighted.every((other) => hasAnswered(context, other)),
    /** Checked after `canBeConfirmed`, so none of the announced peers has an older cluster. */
    isNewDistrict: ({
      context: { peers, announced, hasStoredLog, districtWaitMs, storeStatus },
    }) => {
      if (needsSupplier(storeStatus) || hasStoredLog) return false;
      if (districtWaitMs === 0) return true;
      if (peers.length === 0 || announced.length < peers.length) return false;
      return peers.every((peer) => announced.includes(peer));
    },
    mayGiveUp: ({ context }) => isDistrictSilent(context),
    /** A node announces its stored cluster only once it is a member. */
    isFromMember: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return event.phase === 'member' && event.from !== context.id;
    },
    isFromCluster: ({ event }) => {
      assertEvent(event, 'membership.announce');
      return event.phase === 'member' && event.group !== '';
    },
    isFromLeader: ({ event }) => {
      assertEvent(event, 'detector.beat');
      return event.leader === event.from;
    },
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isOwnAnswer: ({ context, event }) => {
      assertEvent(event, 'startup.answer');
      return event.node === context.id;
    },
    expectsNoLog: not('expectsLog'),
    awaitsConfirmation: not('isConfirmedByLog'),
  },
  actions: {
    recordAnnouncement: assign(({ context, event }) => {
      assertEvent(event, 'membership.announce');
      const announced = [...new Set([...context.announced, event.from])].slice(-VIEW_MAX);
      if (event.group === '') return { announced };
      const sighted = [...new Set([...context.sighted, event.group])].slice(-VIEW_MAX);
      const isFormerPeer = context.storedRoster.some(
        ({ node, store }) => node === event.from && store === event.store,
      );
      return {
        announced,
        sighted,
        isLogFromPeer: context.isLogFromPeer || isFormerPeer,
        ...(!hasAnswered(context, event.group) && { silentRequests: 0 }),
      };
    }),
    recordCluster: assign(({ context, event }) => {
      assertEvent(event, 'genesis.formed');
      return {
        cluster: event.group,
        isFounder: !context.hasStoredLog && event.voters !== undefined,
      };
    }),
    recordTarget: assign(({ context, event }) => {
      assertEvent(event, ['detector.beat', 'election.elected']);
      return {
        isLogFromPeer: context.isLogFromPeer || event.leader !== context.id,
        target: { term: event.term, index: event.type === 'detector.beat' ? event.commit : 0 },
      };
    }),
    recordState: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { id: node, store, intersection } = context;
      const { index, term, state } = event;
      const applied = { index, term };
      const answers = withoutApplied(context.answers, context.cluster, applied).filter(
        ({ cluster }) => !hasMerged(state, cluster),
      );
      for (const report of reportAnswers(context, answers)) enqueue.emit(report);
      enqueue.assign({
        applied,
        answers,
        sighted: context.sighted.filter((other) => !hasMerged(state, other)),
        logHasIntersection:
          !!state && findAssignment(state, node, intersection?.id ?? '') !== undefined,
        isConfirmed: context.isConfirmed || (!!state && isConfirmedIn(state, { node, store })),
      });
    }),
    recordAnswer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'startup.answer');
      const { cluster, applied } = context;
      const answers = withoutApplied(withAnswer(context.answers, event), cluster, applied);
      for (const report of reportAnswers(context, answers)) enqueue.emit(report);
      enqueue.assign({ answers });
    }),
    recordReply: assign(({ context, event }) => {
      assertEvent(event, 'startup.answer');
      return { rollCall: withReply(context, event) };
    }),
    beginRound: assign({ rollCall: ({ context }) => beginRound(context.rollCall) }),
    callRoll: emit(({ context }) => buildRequest(context, { nonce: nonceOf(context) })),
    recordOrders: assign(({ context: { countdowns }, event }) => {
      assertEvent(event, 'orders.changed');
      const lasting = event.orders.filter(
        (order) => !isTimed(order) || (countdowns[keyOf(order)] ?? 0) > ORDER_CHECK_MS,
      );
      if (orderedLamps(lasting)) return { lampOrder: 'lasting' };
      return { lampOrder: orderedLamps(event.orders) ? 'ending' : 'none' };
    }),
    countRequest: assign({ silentRequests: ({ context }) => context.silentRequests + 1 }),
    askPeers: emit(({ context }) => buildRequest(context)),
    reportStatus: enqueueActions(({ context, enqueue }, { progress }: { progress: Progress }) => {
      if (context.intersection) enqueue.emit(reportStatus(context, progress));
    }),
    /** Reports the status of a state that is entered, if it differs from that of the state before. */
    reportProgress: enqueueActions(
      ({ context, enqueue }, step: { from: Progress; to: Progress }) => {
        if (computeStoreStatus(context, step.from) !== computeStoreStatus(context, step.to))
          enqueue.emit(reportStatus(context, step.to));
      },
    ),
    recordLamps: assign(({ event }) => {
      assertEvent(event, 'lamps.identified');
      return { lamps: event.isReal ? 'real' : 'simulated' };
    }),
    forgetPeers: assign({ announced: [] }),
    /** The mark precedes the first log entry, so a restart cannot hide that the store was empty. */
    markUnused: enqueueActions(({ context, enqueue }) => {
      if (context.isUnused && context.storeStatus === 'emptyStore') enqueue.emit(storeUnused(true));
    }),
    markUsed: enqueueActions(({ context, enqueue }) => {
      if (!context.isUnused || context.lamps === undefined) return;
      enqueue.emit(storeUnused(false));
      enqueue.assign({ isUnused: false });
    }),
    recordGreen: assign({ hasShownGreen: true }),
    recordVerification: assign(({ event }) => {
      assertEvent(event, 'verifier.changed');
      return { hasUnverifiedOrder: event.hasUnverifiedOrder };
    }),
    storeSupply: enqueueActions(({ context, enqueue }) => {
      if (!needsSupplier(context.storeStatus)) return;
      enqueue.emit({ type: 'storage.write', owner: 'startup', ticket: SUPPLY_TICKET, ...SUPPLY });
    }),
    storeLoss: emit(({ context }, record: { loss: StoredLoss }) => ({
      type: 'storage.write' as const,
      owner: 'startup',
      ticket: LOSS_TICKET,
      puts: [...toStartupPuts(record), ...(context.isUnused ? [toUnusedPut(false)] : [])],
      removes: [],
    })),
    /** An order that the cabinet follows has ended the greens already, and keeps its display. */
    endGreens: enqueueActions(({ context, event, enqueue }) => {
      if (context.lampOrder !== 'none') return;
      const flash = { lamps: 'red' as const, untilMs: event.at + FLASH_MS };
      enqueue.emit({ type: 'lamps.show', notAfterMs: flash.untilMs, timelines: {}, flash });
    }),
    requestRestart: emit({ type: 'description.outdated' as const }),
    reportHeld: emit({ type: 'startup.held' as const }),
    reportChecked: emit(({ context }) => ({
      type: 'orders.checked' as const,
      isCurrent: isCurrent(context),
    })),
  },
});
