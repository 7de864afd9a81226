/** The events, delays, guards and actions of the statechart in `membership.ts`. */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import {
  INCARNATION_BUMPS_MAX,
  INCARNATION_STABLE_MS,
} from '../../../protocol/cluster/incarnation.ts';
import { ALL_TO_ALL_MAX } from '../../../protocol/cluster/membership-messages.ts';
import { contractDigest } from '../../../protocol/cluster/timing.ts';
import { valueAt } from '../../collections/immutable-map.ts';
import {
  compareView,
  isMissingFromLeaderView,
  mergeView,
  sendViewParts,
  shouldCompareViews,
} from './anti-entropy.ts';
import { computeDigests } from './compatible-contracts.ts';
import {
  buildDuplicateReport,
  isChallengerEstablished,
  isContactLost,
  isDecisiveResponse,
  isDuplicate,
  isNewerDuplicate,
  replyToChallenge,
  sendChallenge,
  winsTieBreak,
} from './duplicate-ids.ts';
import {
  type Announce,
  buildAnnouncement,
  buildLeaveMessage,
  buildPeriodicAnnouncement,
  type Context,
  isOwnDistrict,
  isSelf,
  isSmall,
  type MembershipInput,
  type Step,
  sizeOf,
} from './membership-state.ts';
import {
  compareContracts,
  handleAnnouncement,
  recordCluster,
  removePeer,
} from './membership-view.ts';
import { recordReportedIncarnation } from './superseded-incarnations.ts';

/** Target number of announcements per `announceMs` interval, summed over all existing members. */
const ANNOUNCEMENTS_PER_PERIOD = 4;
/**
 * If a node receives this many announcements between two of its own, it assumes that a large number
 * of nodes are starting at once and announces itself less often.
 */
const BURST_THRESHOLD = 2 * ALL_TO_ALL_MAX;

export type Events =
  | Announce
  | InboundMessageOf<'membership.goodbye'>
  | InboundMessageOf<'membership.contract'>
  | InboundMessageOf<'membership.life'>
  | InboundMessageOf<'membership.challenge'>
  | InboundMessageOf<'membership.present'>
  | InboundMessageOf<'membership.compare'>
  | InboundMessageOf<'membership.view'>
  | InboundMessageOf<'detector.beat'>
  | InboundMessageOf<'detector.obituary'>
  | FactOf<'wire.opened'>
  | FactOf<'lamps.outlived' | 'holder.outlived'>
  | FactOf<'genesis.formed'>
  | FactOf<'detector.failed'>
  | FactOf<'election.elected'>
  | FactOf<'election.lost'>
  | FactOf<'enrolment.refused'>
  | FactOf<'contract.changed'>
  | FactOf<'clock.jumped'>
  | FactOf<'node.stopping'>;

/** Wraps a pure transition as an XState action. */
const membershipAction = (transition: (context: Context, event: Events) => Step) =>
  enqueueActions<Context, Events, undefined, Events, never, never, never, never, Emitted>(
    ({ context, event, enqueue }) => {
      const { changes, emits = [] } = transition(context, event);
      if (changes) enqueue.assign(changes);
      for (const emitted of emits) enqueue.emit(emitted);
    },
  );

export const membershipSetup = setup({
  types: {} as { input: MembershipInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    joinAnnounce: ({ context }) => context.timing.joinAnnounceMs,
    listen: ({ context }) => context.timing.joinAnnounceMs * 2,
    announce: ({ context }) =>
      context.timing.announceMs * Math.max(1, sizeOf(context) / ANNOUNCEMENTS_PER_PERIOD),
    // The delay before responding to announcements grows with the number of active nodes, so that
    // one response covers all announcements received during the delay.
    answer: ({ context }) =>
      (context.timing.joinAnnounceMs / 5) *
      Math.max(1, Math.max(sizeOf(context), context.announcementsReceived) / ALL_TO_ALL_MAX),
    challenge: ({ context }) => context.timing.probeTimeoutMs,
    handover: ({ context }) => context.timing.probeTimeoutMs,
    stable: INCARNATION_STABLE_MS,
    repeat: ({ context }) => context.timing.joinAnnounceMs / 5,
  },
  guards: {
    isAnnouncementBurst: ({ context }) => context.announcementsReceived >= BURST_THRESHOLD,
    isDuplicate: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return isDuplicate(context, event);
    },
    isNewerDuplicate: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return isNewerDuplicate(context, event);
    },
    isChallengerEstablished: ({ context, event }) => {
      assertEvent(event, 'membership.challenge');
      return isChallengerEstablished(context, event);
    },
    winsTieBreak: ({ context, event }) => {
      assertEvent(event, 'membership.challenge');
      return winsTieBreak(context, event);
    },
    isSuperseded: ({ context: { reportedIncarnation, incarnation } }) =>
      reportedIncarnation >= incarnation,
    canRestart: ({ context }) => context.outbids < INCARNATION_BUMPS_MAX,
    shouldRespond: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return (
        event.asks &&
        !isSelf(context, event.from) &&
        isOwnDistrict(context, event.district) &&
        // Nodes without a cluster already announce themselves often enough, so they need not
        // respond to each other.
        (context.group !== '' || event.group !== '' || event.phase !== 'member') &&
        // Every node responds to an observer (a client that follows the cluster without joining).
        // The cost is low, because there are few observers.
        (isSmall(context) || context.leader === context.id || event.phase === 'observer')
      );
    },
    /**
     * True if the heartbeat comes from a node that is not in the membership view. In a large
     * cluster, only the leader's heartbeats are checked, because anti-entropy finds the other
     * missing nodes.
     */
    isUnknownPeer: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        valueAt(context.view, event.from) === undefined &&
        (isSmall(context) || event.leader === event.from)
      );
    },
    shouldCompareViews: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return shouldCompareViews(context, event);
    },
    isOwnDeadNotice: ({ context, event }) => {
      assertEvent(event, 'detector.obituary');
      return isSelf(context, event.peer) && event.peerIncarnation === context.incarnation;
    },
    isMissingFromLeaderView: ({ context, event }) => {
      assertEvent(event, 'membership.view');
      return isMissingFromLeaderView(context, event);
    },
    hasTimingChanged: ({ context: { contract, digests }, event }) => {
      assertEvent(event, 'contract.changed');
      return contractDigest({ ...contract, timing: event.timing }) !== digests.contract;
    },
    /**
     * True if a response to this node's duplicate-id check really comes from a node with the same
     * id. Responses meant for an earlier process at this address may still arrive and must be
     * ignored.
     */
    isFromOwnId: ({ context, event }) => {
      assertEvent(event, 'membership.present');
      return isSelf(context, event.from);
    },
    isDecisiveResponse: ({ context, event }) => {
      assertEvent(event, 'membership.present');
      return isDecisiveResponse(context, event);
    },
    isLeader: ({ context }) => context.leader === context.id,
    isElectedInLargeView: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id && !isSmall(context);
    },
    shouldRepeatAnnouncement: not('isAnnouncementBurst'),
  },
  actions: {
    announceJoining: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildAnnouncement(context, 'joining', true));
    }),
    announceInResponse: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildAnnouncement(context, 'member', false));
    }),
    /** Sends the periodic announcement. A node without a cluster also requests responses. */
    announce: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildPeriodicAnnouncement(context));
    }),
    requestAnnouncements: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildAnnouncement(context, 'member', true));
    }),
    reportSettled: emit({ type: 'membership.settled' as const }),
    sendLeave: emit(({ context }) => buildLeaveMessage(context, 'goodbye')),
    sendLeaveAsRejected: emit(({ context }) => buildLeaveMessage(context, 'refused')),
    handleAnnouncement: membershipAction((context, event) => {
      assertEvent(event, 'membership.announce');
      return handleAnnouncement(context, event);
    }),
    recordCluster: membershipAction((context, event) => {
      assertEvent(event, 'genesis.formed');
      return recordCluster(context, event);
    }),
    compareView: membershipAction((context, event) => {
      assertEvent(event, 'detector.beat');
      return compareView(context, event);
    }),
    sendViewParts: membershipAction((context, event) => {
      assertEvent(event, 'membership.compare');
      return sendViewParts(context, event);
    }),
    mergeView: membershipAction((context, event) => {
      assertEvent(event, 'membership.view');
      return mergeView(context, event);
    }),
    compareContracts: membershipAction((context, event) => {
      assertEvent(event, 'membership.contract');
      return compareContracts(context, event);
    }),
    removePeer: membershipAction((context, event) => {
      assertEvent(event, ['membership.goodbye', 'detector.failed']);
      return removePeer(context, event);
    }),
    recordReportedIncarnation: membershipAction((context, event) => {
      assertEvent(event, ['membership.life', 'lamps.outlived', 'holder.outlived']);
      return recordReportedIncarnation(context, event);
    }),
    reportSuperseded: emit(({ context }) => ({
      type: 'membership.outlived' as const,
      by: context.reportedIncarnation,
      outbids: context.outbids + 1,
    })),
    reportUnreachableDuplicate: emit(({ context: { id, reportedIncarnation } }) => ({
      type: 'membership.duplicate' as const,
      reason: `another node with the id ${id} is unreachable from this host but keeps raising the incarnation (now ${reportedIncarnation})`,
    })),
    sendChallenge: membershipAction((context, event) => {
      assertEvent(event, 'membership.announce');
      return sendChallenge(context, event);
    }),
    replyToChallenge: membershipAction((context, event) => {
      assertEvent(event, 'membership.challenge');
      return replyToChallenge(context, event);
    }),
    reportDuplicate: emit(({ context, event }) => {
      assertEvent(event, ['membership.present', 'membership.challenge']);
      return buildDuplicateReport(context, event);
    }),
    recordHeartbeat: assign(({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return {
        lastHeartbeatAt: event.at,
        ...(isContactLost(context, event.at) && { peersSinceAt: event.at }),
      };
    }),
    applyContract: assign(({ context, event }) => {
      assertEvent(event, 'contract.changed');
      const { timing, former, next = null } = event;
      const contract = { ...context.contract, timing };
      const { filed } = context.digests;
      const digests = computeDigests(contract.discovery, { timing, filed, former, next });
      return { contract, timing, digests };
    }),
    recordLeader: assign(({ context: { leaderSinceAt }, event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader, term: event.term, leaderSinceAt: leaderSinceAt ?? event.at };
    }),
  },
});
