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
 * Network traffic must not grow quadratically with the size of the cluster. The announcement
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
 *
 * The delays, guards and actions are in `membership-setup.ts`.
 */
import { assign } from 'xstate';
import { contractDigest } from '../../../protocol/cluster/timing.ts';
import { computeDigests } from './compatible-contracts.ts';
import { membershipSetup } from './membership-setup.ts';

export type { Context, MembershipInput } from './membership-state.ts';

/**
 * Discovers peers by multicast and maintains the view of live nodes. Emits `membership.joined` and
 * `membership.left`, rejects incompatible peers, and detects duplicate node ids.
 */
export const membershipMachine = membershipSetup.createMachine({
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
      actions: 'recordCluster',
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
          guard: 'isDecisiveResponse',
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
          actions: 'recordCluster',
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
