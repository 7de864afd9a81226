/**
 * Failure detector with two levels:
 * - *Suspected*: the time since the peer's last heartbeat has reached the φ threshold. A suspected
 *   leader may be replaced; suspicion has no consequences for other members.
 * - *Failed*: the peer has been unresponsive for T_hb (`heartbeatTimeoutMs`) of this node's running
 *   time, and neither a direct probe nor indirect probes were acknowledged. A peer also fails
 *   immediately if its host refuses the connection. If the same incarnation then returns, a firewall
 *   refused it, and further refusals are left to `progress.ts`. So are refusals between two voters
 *   that follow a leader, as long as the peer's heartbeats arrive.
 *
 * `heartbeat-plan.ts` says who monitors whom. In a *mesh*, each node assesses every peer
 * independently. In a *ring*, a node sends heartbeats at the same rate but round-robin to a few
 * monitors, so that its traffic does not grow with the cluster. Voters also send heartbeats to the
 * leader for its quorum check, and the leader multicasts its own.
 *
 * In a *star*, a follower exchanges heartbeats only with the leader. It also replies to the
 * heartbeats of a peer that has lost the leader, and to the pulses of such an observer, because
 * these are back in a mesh. Its first heartbeats under a new leader, and those about its store, go
 * to all, so that nobody keeps an outdated one. A node that fails with the leader is monitored from
 * the loss of that leader on, and is therefore declared failed within `leaderSilenceMs` + T_hb.
 *
 * In a ring or a star, a monitor that declares a peer failed multicasts a dead notice. The other
 * nodes then also mark the peer as failed, unless they have recently received a message from it. A
 * live node that receives its own dead notice refutes it with an announcement and is readmitted. A
 * monitor that receives no messages from any peer sends no dead notice, because it is probably
 * partitioned itself.
 *
 * The T_hb bound holds in large clusters as well as in small ones: each monitor received its last
 * heartbeat at a different time, and the first to time out notifies the others. While views differ,
 * a monitor may wait for heartbeats that are being sent to other monitors. Its probe is then
 * acknowledged, and the peer does not fail.
 *
 * One heartbeat serves three purposes: it proves liveness, it is the leader's heartbeat for
 * election and log replication, and it reports each voter's last log index to the leader. In a
 * ring, they use TCP, because a monitor receives few of them, packet loss then shows up as a delay,
 * and a connection reset is the earliest evidence of a crash.
 *
 * The heartbeat also states whether the sender's store can write. A node that cannot stays in the
 * view, so that commands still reach its lamps, and `detector.storeChanged` reports its lost vote.
 *
 * Rejected alternatives:
 * - Empty `replica.prepare` messages with acknowledgements, which cost each node an extra message.
 * - Sending every heartbeat to all monitors. That takes four times the bandwidth. It would only
 *   speed up the suspicion of followers, which has no consequences.
 * - Random probes as in SWIM. Machines have no random seed, and there would be no bound on when a
 *   given node is probed.
 *
 * Sources: φ accrual is from Hayashibara et al., SRDS 2004. Indirect probes and failure multicast
 * are from SWIM, DSN 2002, sections 3.1 and 4.1. Local health awareness is from Lifeguard (Dadgar,
 * Phillips, Currey, DSN 2018); here the indicator of poor local health is a late timer. Every
 * suspicion includes its reason.
 *
 * The statechart in `peer.ts` decides the state of each peer. This one sends the heartbeats, and passes
 * messages and deadlines to it. Its delays, guards and actions are in `detector-setup.ts`.
 */
import { assign } from 'xstate';
import { detectorSetup } from './detector-setup.ts';
import { entryOf } from './monitor-ring.ts';

export type { Context } from './detector-setup.ts';

/**
 * φ accrual failure detector with SWIM-style indirect probes. Sends this node's heartbeats, and
 * emits `detector.suspected`, `detector.cleared` and `detector.failed` for its peers.
 */
export const detectorMachine = detectorSetup.createMachine({
  id: 'detector',
  description: "φ-accrual failure detector with SWIM's indirect probes.",
  context: ({ input }) => ({
    ...input,
    peers: {},
    topology: 'mesh',
    monitors: null,
    reported: [],
    ring: [entryOf(input.id, 0)],
    voters: [],
    nextMonitorIndex: 0,
    term: 0,
    leader: null,
    index: 0,
    commit: 0,
  }),
  initial: 'quiet',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters and recomputes the deadlines.',
      actions: 'applyTiming',
    },
    'wire.opened': {
      description: 'Records whether the network lacks multicast.',
      actions: 'recordTransport',
    },
    'membership.joined': {
      description: 'Adds the peer and reassigns the monitors.',
      actions: 'addPeer',
    },
    'membership.left': {
      description: 'Removes the peer and reassigns the monitors.',
      actions: 'removePeer',
    },
    'membership.doubted': {
      description: "Pings a peer that is missing from the leader's view.",
      actions: 'probeUnconfirmedPeer',
    },
    'detector.beat': [
      {
        description: "Heartbeat: the peer's store has stalled or resumed.",
        guard: 'hasStoreChanged',
        actions: ['recordAlive', 'scheduleReplies', 'recordPeerStore'],
      },
      { description: 'Heartbeat: the peer is alive.', actions: ['recordAlive', 'scheduleReplies'] },
    ],
    'detector.pulse': {
      description: 'Ring heartbeat: the peer is alive. In a star, it asks for heartbeats.',
      actions: ['recordAlive', 'scheduleReplies'],
    },
    'detector.probe': {
      description: 'Ping: sends an ack.',
      actions: ['recordAlive', 'sendProbeAck'],
    },
    'detector.alive': {
      description: 'Ack: the peer is alive. Answers any ping-req.',
      actions: ['recordAlive', 'sendIndirectAck'],
    },
    'detector.vouch': { description: 'Indirect ack: the peer is alive.', actions: 'recordAlive' },
    'detector.ask': {
      description: 'Ping-req: pings a peer on behalf of the sender.',
      actions: 'relayProbe',
    },
    'detector.obituary': {
      description: 'Dead notice: marks the peer as failed, unless it was seen recently.',
      actions: 'handleDeadNotice',
    },
    'wire.lost': {
      description: 'Pings the peer after a reset; a refused connection means failure.',
      actions: 'handleConnectionLoss',
    },
    'clock.due': {
      description: 'Suspects, pings or fails each peer whose deadline has passed.',
      guard: 'isCheckDue',
      actions: 'checkTimeouts',
    },
    'storage.stalled': {
      description: 'Reports in heartbeats that this node cannot write.',
      actions: 'recordOwnStore',
    },
    'storage.resumed': { description: 'This node can write again.', actions: 'recordOwnStore' },
    'election.advanced': {
      description: 'Records the term for the heartbeats.',
      actions: assign({ term: ({ event }) => event.term }),
    },
    'election.elected': { description: 'Monitors the new leader.', actions: 'recordLeader' },
    'election.lost': { description: 'Records that no leader is known.', actions: 'recordLeader' },
    'replica.appended': {
      description: 'Records the match index and commit index for the heartbeats.',
      actions: assign({ index: ({ event }) => event.matched, commit: ({ event }) => event.commit }),
    },
    'replica.configured': {
      description: 'Records the voter set.',
      actions: assign({ voters: ({ event }) => event.voters }),
    },
  },
  states: {
    quiet: {
      description: 'A node sends no heartbeats while it is not a member of a cluster.',
      on: {
        'genesis.formed': { description: 'The node has joined a cluster.', target: 'beating' },
      },
    },
    beating: {
      description: 'Sends periodic heartbeats.',
      entry: 'sendHeartbeat',
      after: {
        beat: {
          description: 'Heartbeat interval: sends the next heartbeat.',
          target: 'beating',
          reenter: true,
        },
      },
      on: {
        // A new leader sends its first heartbeat immediately, to stop the other candidates'
        // election timers.
        'election.elected': {
          description: 'Elected: sends a heartbeat immediately.',
          guard: 'isSelfElected',
          target: 'beating',
          reenter: true,
          actions: 'recordLeader',
        },
        'election.lost': [
          {
            description: 'Multicasts that this leader of a large cluster stepped down.',
            guard: 'mustAnnounceStepDown',
            actions: ['announceStepDown', 'recordLeader'],
          },
          { description: 'Records that no leader is known.', actions: 'recordLeader' },
        ],
        'node.stopping': { description: 'The node is stopping.', target: 'quiet' },
        'enrolment.refused': {
          description: "The leader has rejected this node's registration.",
          target: 'quiet',
        },
      },
    },
  },
});
