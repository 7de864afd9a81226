/**
 * Maintains the membership view: the list of live nodes. Each node multicasts announcements and
 * receives those of its peers, so it needs no list of seed addresses.
 *
 * A peer enters the view when it announces the same district, the same cluster and a compatible
 * cluster configuration (`compatible-contracts.ts`). It leaves the view when it sends a leave
 * message (`membership.goodbye`) or when the failure detector marks it as failed. A node with an
 * incompatible configuration is rejected, and both sides report which keys differ.
 *
 * This file holds the statechart. Its transitions are pure functions in `membership-view.ts`,
 * `duplicate-ids.ts`, `superseded-incarnations.ts` and `anti-entropy.ts`.
 *
 * Network traffic must not grow quadratically with the size of the district. The announcement
 * interval of established members therefore grows with the view, so that together they send only a
 * few announcements per period. In a small cluster all members respond to a new node; in a large
 * cluster only the leader does. A joining node normally repeats its announcement to tolerate packet
 * loss, but skips the repeat when many nodes start at once. A peer that misses the announcement
 * discovers the sender once it has become a member.
 *
 * Rejected alternative: announcements at a fixed interval with responses from all nodes, which has
 * quadratic cost.
 *
 * Views follow SWIM (Das, Gupta, Motivala, DSN 2002), and incarnation numbers follow its section
 * 4.2.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import {
  ALL_TO_ALL_MAX,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
} from '../../protocol/cluster/event.ts';
import {
  INCARNATION_BUMPS_MAX,
  INCARNATION_STABLE_MS,
} from '../../protocol/cluster/incarnation.ts';
import { contractDigest } from '../../protocol/district/timing.ts';
import { valueAt } from '../collections/immutable-map.ts';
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
  type Context,
  isOwnDistrict,
  isSelf,
  isSmall,
  type MembershipInput,
  type Step,
  sizeOf,
} from './membership-state.ts';
import { compareContracts, handleAnnouncement, removePeer } from './membership-view.ts';
import { recordReportedIncarnation } from './superseded-incarnations.ts';

export type { Context, MembershipInput };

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

/**
 * Discovers peers by multicast and maintains the view of live nodes. Emits `membership.joined` and
 * `membership.left`, rejects incompatible peers, and detects duplicate node ids.
 */
export const membershipMachine = setup({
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
      enqueue.emit(buildAnnouncement(context, 'member', context.group === ''));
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
}).createMachine({
  id: 'membership',
  description: 'Discovers peers by multicast and maintains the view of live nodes.',
  context: ({ input: { filed, agreed, ...input } }) => ({
    ...input,
    timing: input.contract.timing,
    digests: computeDigests(input.contract.discovery, {
      timing: input.contract.timing,
      filed: contractDigest({ ...input.contract, timing: filed }),
      former: agreed?.former ?? [],
      next: agreed?.next?.timing ?? null,
    }),
    group: '',
    term: 0,
    leader: null,
    view: [],
    announcementsReceived: 0,
    checksum: 0,
    mismatchSinceAt: null,
    refused: {},
    departed: {},
    reportedIncarnation: -1,
    ignoredIncarnation: -1,
    leaderSinceAt: null,
    peersSinceAt: 0,
    lastHeartbeatAt: 0,
  }),
  initial: 'offline',
  on: {
    'contract.changed': {
      description: 'Applies the cluster configuration.',
      actions: 'applyContract',
    },
    'membership.announce': {
      description: 'Announcement: checks the peer and updates the view.',
      actions: 'handleAnnouncement',
    },
    'membership.contract': {
      description: "Reports how an incompatible peer's configuration differs.",
      actions: 'compareContracts',
    },
    'membership.goodbye': {
      description: 'Leave message: removes the peer from the view.',
      actions: 'removePeer',
    },
    'membership.life': {
      description: 'A peer knows a higher incarnation of this node.',
      actions: 'recordReportedIncarnation',
    },
    'lamps.outlived': {
      description: 'The lamp driver knows a higher incarnation of this node.',
      actions: 'recordReportedIncarnation',
    },
    'holder.outlived': {
      description: 'The log contains a higher incarnation of this node.',
      actions: 'recordReportedIncarnation',
    },
    'detector.failed': {
      description: 'Removes the failed peer from the view.',
      actions: 'removePeer',
    },
    'election.elected': { description: 'Records the new leader.', actions: 'recordLeader' },
    'election.lost': {
      description: 'Records that no leader is known.',
      actions: assign({ leader: null, leaderSinceAt: null }),
    },
    // A clock jump means that the host was suspended, so this node has not been continuously
    // connected to the cluster.
    'clock.jumped': {
      description: 'The local clock jumped: resets the time connected to a leader.',
      actions: assign({
        leaderSinceAt: ({ context: { leader }, event }) => (leader === null ? null : event.at),
      }),
    },
    'genesis.formed': {
      description: 'Records the cluster name.',
      actions: assign({ group: ({ event }) => event.group }),
    },
  },
  states: {
    offline: {
      description: 'Waits for the transport to open.',
      on: {
        'wire.opened': {
          description: "Records this node's address.",
          target: 'joining',
          actions: assign({ address: ({ event }) => ({ host: event.host, port: event.port }) }),
        },
      },
    },
    joining: {
      description: 'Announces the node, and checks that its id is unique.',
      initial: 'listening',
      entry: 'announceJoining',
      on: {
        'membership.announce': [
          {
            description: 'Another node uses this id: challenges it.',
            guard: 'isDuplicate',
            target: '.challenging',
            actions: 'sendChallenge',
          },
          {
            description: 'Announcement: checks the peer and updates the view.',
            actions: 'handleAnnouncement',
          },
        ],
        'membership.challenge': {
          description: 'Two joining nodes share an id, and this one wins: responds.',
          guard: 'winsTieBreak',
          actions: 'replyToChallenge',
        },
        'membership.present': {
          description: 'Another node with this id has answered the challenge.',
          guard: 'isFromOwnId',
          target: 'duplicate',
          actions: 'reportDuplicate',
        },
        'node.stopping': { description: 'The node is stopping.', target: 'left' },
      },
      states: {
        listening: {
          description: 'Listens for another node with this id.',
          after: {
            listen: [
              {
                description: 'Listening period over: a higher incarnation is known.',
                guard: 'isSuperseded',
                target: '#membership.outlived',
              },
              {
                description: 'Listening period over: no duplicate was found.',
                target: '#membership.member',
              },
            ],
            joinAnnounce: {
              description: 'Repeat delay: announces again, unless many nodes are starting.',
              guard: 'shouldRepeatAnnouncement',
              actions: 'announceJoining',
            },
          },
        },
        challenging: {
          description: 'Waits for the other node with this id to respond.',
          after: {
            challenge: [
              {
                description: 'Challenge timeout: a higher incarnation is known.',
                guard: 'isSuperseded',
                target: '#membership.outlived',
              },
              {
                description: 'Challenge timeout: the other node is presumed gone.',
                target: '#membership.member',
              },
            ],
          },
        },
      },
    },
    duplicate: { description: 'Another node owns this id, so this one must stop.' },
    member: {
      description: 'The node has passed the duplicate id check.',
      initial: 'settled',
      entry: ['reportSettled', 'requestAnnouncements'],
      after: {
        stable: {
          description: 'This incarnation has prevailed: forgets the restarts that led to it.',
          actions: assign({ outbids: 0 }),
        },
      },
      on: {
        'membership.challenge': [
          {
            description: 'A node with this id has been connected for longer.',
            guard: 'isChallengerEstablished',
            target: 'duplicate',
            actions: 'reportDuplicate',
          },
          {
            description: 'Duplicate id challenge: responds that the id is in use.',
            actions: 'replyToChallenge',
          },
        ],
        'membership.present': {
          description: 'Another node with this id has answered the challenge.',
          guard: 'isFromOwnId',
          target: 'duplicate',
          actions: 'reportDuplicate',
        },
        'membership.compare': {
          description: 'Anti-entropy: the leader sends the parts of its view that differ.',
          actions: 'sendViewParts',
        },
        'membership.view': {
          description: "Anti-entropy: merges a part of the leader's view.",
          actions: 'mergeView',
        },
        'detector.beat': [
          {
            description: 'Leader heartbeat: compares the view checksums.',
            guard: 'shouldCompareViews',
            actions: 'compareView',
          },
          { description: 'Records the time of the last heartbeat.', actions: 'recordHeartbeat' },
        ],
        'genesis.formed': {
          description: 'The node has joined a cluster.',
          target: '.asking',
          actions: assign({ group: ({ event }) => event.group }),
        },
        'enrolment.refused': {
          description: "The leader has rejected this node's registration.",
          target: 'refused',
        },
        'node.stopping': [
          {
            description: 'The leader is stopping, and transfers leadership first.',
            guard: 'isLeader',
            target: 'handingOver',
          },
          { description: 'The node is stopping.', target: 'leaving' },
        ],
      },
      states: {
        settled: {
          description: 'Announces the node periodically.',
          always: {
            description: 'A higher incarnation of this node was reported.',
            guard: 'isSuperseded',
            target: 'doubting',
          },
          after: {
            announce: {
              description: 'Announcement interval: announces the node.',
              target: 'settled',
              reenter: true,
              actions: 'announce',
            },
          },
          on: {
            'membership.announce': [
              {
                description: 'A newer member uses this id: challenges it.',
                guard: 'isNewerDuplicate',
                actions: 'sendChallenge',
              },
              {
                description: 'A peer requests announcements.',
                guard: 'shouldRespond',
                target: 'answering',
                actions: 'handleAnnouncement',
              },
              {
                description: 'Another node uses this id: announces this one.',
                guard: 'isDuplicate',
                target: 'answering',
              },
              {
                description: 'Announcement: checks the peer and updates the view.',
                actions: 'handleAnnouncement',
              },
            ],
            'detector.beat': [
              {
                description: 'Heartbeat from a node that is not in the view.',
                guard: 'isUnknownPeer',
                target: 'asking',
              },
              {
                description: 'Leader heartbeat: compares the view checksums.',
                guard: 'shouldCompareViews',
                actions: 'compareView',
              },
            ],
            'detector.obituary': {
              description: 'Refutes a dead notice about this node.',
              guard: 'isOwnDeadNotice',
              target: 'answering',
            },
            // When new timing parameters take effect, the node announces its new configuration
            // digest.
            'contract.changed': [
              {
                description: 'New timing parameters have taken effect.',
                guard: 'hasTimingChanged',
                target: 'answering',
                actions: 'applyContract',
              },
              { description: 'Applies the cluster configuration.', actions: 'applyContract' },
            ],
            'membership.view': [
              {
                description: "This node is missing from the leader's view.",
                guard: 'isMissingFromLeaderView',
                target: 'answering',
                actions: 'mergeView',
              },
              {
                description: "Anti-entropy: merges a part of the leader's view.",
                actions: 'mergeView',
              },
            ],
            // In a large cluster, a new leader announces itself, because nodes that joined while
            // there was no leader received no response.
            'election.elected': [
              {
                description: 'This node has become the leader of a large cluster.',
                guard: 'isElectedInLargeView',
                target: 'answering',
                actions: 'recordLeader',
              },
              { description: 'Records the new leader.', actions: 'recordLeader' },
            ],
          },
        },
        doubting: {
          description: 'Checks whether a node with the higher incarnation is running.',
          entry: 'requestAnnouncements',
          after: {
            listen: {
              description: 'Listening period over: no duplicate was found.',
              target: '#membership.outlived',
            },
          },
          on: {
            'membership.announce': [
              {
                description: 'A newer member uses this id: challenges it.',
                guard: 'isNewerDuplicate',
                actions: 'sendChallenge',
              },
              {
                description: 'Another node uses this id: announces this one.',
                guard: 'isDuplicate',
                actions: 'announceInResponse',
              },
              {
                description: 'Announcement: checks the peer and updates the view.',
                actions: 'handleAnnouncement',
              },
            ],
          },
        },
        answering: {
          description: 'Batches the reasons to announce into one announcement.',
          after: {
            answer: {
              description: 'Batching delay: sends the announcement.',
              target: 'settled',
              actions: 'announceInResponse',
            },
          },
        },
        asking: {
          description: 'Is about to request announcements from the peers.',
          after: {
            answer: {
              description: 'Batching delay: sends the request.',
              target: 'settled',
              actions: 'requestAnnouncements',
            },
          },
        },
      },
    },
    outlived: {
      description: 'A higher incarnation supersedes this one, but no duplicate responds.',
      always: [
        {
          description: 'The restart limit has not been reached.',
          guard: 'canRestart',
          target: 'outbidding',
        },
        {
          description: 'Too many restarts: assumes an unreachable duplicate.',
          target: 'duplicate',
          actions: 'reportUnreachableDuplicate',
        },
      ],
    },
    outbidding: {
      description: 'Waits to be restarted with a higher incarnation number.',
      entry: 'reportSuperseded',
      on: { 'node.stopping': { description: 'The node is stopping.', target: 'left' } },
    },
    refused: {
      description: 'The leader has rejected this node, which leaves the view.',
      initial: 'saying',
      entry: 'sendLeaveAsRejected',
      always: {
        description: 'A higher incarnation of this node was reported.',
        guard: 'isSuperseded',
        target: 'outlived',
      },
      on: { 'node.stopping': { description: 'The node is stopping.', target: 'left' } },
      states: {
        saying: {
          description: 'Has sent a leave message, which may be lost.',
          after: {
            repeat: {
              description: 'Repeat delay: sends the leave message again.',
              target: 'said',
              actions: 'sendLeaveAsRejected',
            },
          },
        },
        said: { description: 'Has sent the leave message twice.' },
      },
    },
    handingOver: {
      description: 'Waits for the leadership transfer.',
      on: {
        'election.elected': {
          description: 'A successor was elected.',
          target: 'leaving',
          actions: 'recordLeader',
        },
      },
      after: {
        handover: { description: 'Leadership transfer timeout: leaves anyway.', target: 'leaving' },
      },
    },
    leaving: {
      description: 'Has sent a leave message, which may be lost.',
      entry: 'sendLeave',
      after: {
        repeat: {
          description: 'Repeat delay: sends the leave message again.',
          target: 'left',
          actions: 'sendLeave',
        },
      },
    },
    left: { description: 'The node has left the cluster.' },
  },
});
