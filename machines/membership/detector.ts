/**
 * Failure detector with two levels:
 * - *Suspected*: the time since the peer's last heartbeat has reached the φ threshold. A suspected
 *   leader may be replaced; suspicion has no consequences for other members.
 * - *Failed*: the peer has been unresponsive for T_hb (`heartbeatTimeoutMs`) of this node's running
 *   time, and neither a direct probe nor indirect probes were acknowledged. A peer also fails
 *   immediately if its host refuses the connection. If the same incarnation then returns, a firewall
 *   refused it, and further refusals are left to `progress.ts`.
 *
 * In a small cluster, heartbeats are all-to-all and each node assesses every peer independently. In
 * a large cluster (more than `ALL_TO_ALL_MAX` live nodes), a node sends heartbeats at the same rate
 * but round-robin to a few monitors, so that its traffic does not grow with the district. Voters
 * also send heartbeats to the leader for its quorum check, and the leader multicasts its own.
 *
 * A monitor that declares a peer failed multicasts a dead notice (`detector.obituary`). The other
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
 * election and log replication, and it reports each voter's last log index to the leader. Unicast
 * heartbeats use TCP, because a monitor receives few of them, packet loss then shows up as a delay,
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
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import {
  ALL,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
  type Send,
  VIEW_MAX,
} from '../../protocol/cluster/event.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import {
  lookUp,
  type Pairs,
  sortedKeys,
  valueAt,
  withKey,
  withoutKey,
  withPair,
} from '../collections/immutable-map.ts';
import { isVoter } from '../consensus/quorum.ts';
import {
  buildFailureEvents,
  buildProbe,
  CHECK_TIMER_ID,
  chooseProbeRelays,
  createPeerRecord,
  isConnected,
  type MonitoringState,
  reassignMonitoredPeers,
  scheduleNextCheck,
} from './monitor-assignment.ts';
import {
  computeChecksum,
  entryOf,
  findEntry,
  isSmall,
  monitorsOf,
  withEntry,
  withoutEntry,
} from './monitor-ring.ts';
import { phiAfter } from './phi-accrual.ts';
import {
  escalateSuspicion,
  intervalStatsOf,
  type MonitoredPeer,
  nextDeadline,
} from './suspicion.ts';

/** Number of heartbeat intervals retained per peer. */
const INTERVAL_WINDOW_SIZE = 32;
/** A timer that fires more than this late indicates that the local event loop stalled. */
const STALL_THRESHOLD_MS = 200;
/** Minimum delay before the next timeout check, in case rounding puts a deadline in the past. */
const MIN_CHECK_DELAY_MS = 1;

export interface DetectorInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}

export interface Context extends DetectorInput, MonitoringState {
  readonly voters: readonly Voter[];
  /** Round-robin index that selects which of this node's monitors receives the next heartbeat. */
  readonly nextMonitorIndex: number;
  readonly term: number;
  readonly index: number;
  readonly commit: number;
  /** The incarnation of each peer that has failed because of a refused connection. */
  readonly refusedBy?: Pairs<number>;
  /** Whether this node's store is stalled. Absent if it has never been. */
  readonly cannotWrite?: boolean;
  /** The peers whose last heartbeat reported a stalled store. */
  readonly stalledPeers?: readonly string[];
}

type LivenessEvent = InboundMessageOf<(typeof LIVENESS_EVENTS)[number]>;
const LIVENESS_EVENTS = [
  'detector.beat',
  'detector.pulse',
  'detector.probe',
  'detector.alive',
  'detector.vouch',
] as const;
export type Events =
  | LivenessEvent
  | InboundMessageOf<'detector.ask' | 'detector.obituary'>
  | FactOf<'clock.due' | 'wire.lost' | 'genesis.formed' | 'node.stopping' | 'enrolment.refused'>
  | FactOf<'membership.joined' | 'membership.left' | 'membership.doubted'>
  | FactOf<'election.advanced' | 'election.elected' | 'election.lost'>
  | FactOf<'replica.appended' | 'replica.configured' | 'contract.changed'>
  | FactOf<'storage.stalled' | 'storage.resumed'>;

/**
 * Returns the peer whose liveness this event proves, if this node monitors that incarnation of the
 * peer.
 */
const findMonitoredPeer = (
  { peers }: Context,
  event: LivenessEvent,
): { readonly peer: string; readonly record: MonitoredPeer } | undefined => {
  const isIndirectAck = event.type === 'detector.vouch';
  const peer = isIndirectAck ? event.peer : event.from;
  const record = lookUp(peers, peer);
  const incarnation = isIndirectAck ? event.peerIncarnation : event.incarnation;
  return record?.incarnation === incarnation ? { peer, record } : undefined;
};

const withInterval = (previousMs: readonly number[], intervalMs: number): number[] => {
  // `slice` and `push` are several times faster than `concat` here.
  const intervalsMs = previousMs.slice(1 - INTERVAL_WINDOW_SIZE);
  intervalsMs.push(intervalMs);
  return intervalsMs;
};

/** Returns a peer's monitoring record, updated after a message has shown that the peer is alive. */
const markAlive = (
  { timing }: Context,
  record: MonitoredPeer,
  { type, at: now }: Events,
): MonitoredPeer => {
  const intervalMs = now - record.lastAt;
  const isRegular =
    (type === 'detector.beat' || type === 'detector.pulse') &&
    intervalMs < timing.heartbeatTimeoutMs;
  const { incarnation, expectedIntervalMs, intervalsMs: previousMs, purpose } = record;
  const intervalsMs = isRegular ? withInterval(previousMs, intervalMs) : previousMs;
  const status = 'trusted';
  return {
    incarnation,
    expectedIntervalMs,
    purpose,
    lastAt: now,
    intervalsMs,
    status,
    probe: 'none',
  };
};

/**
 * Extends every peer's deadline by the duration of a local stall, so that the stall does not count
 * against the peers.
 */
const compensateForStall = ({ peers }: Context, lateMs: number, now: number): Context['peers'] =>
  Object.fromEntries(
    Object.entries(peers).map(([peer, record]) => {
      return [peer, { ...record, lastAt: Math.min(now, record.lastAt + lateMs) }];
    }),
  );

/**
 * Evaluates every peer whose deadline has passed, and stops monitoring the peers that have failed.
 */
const checkTimeouts = (
  context: Context,
  now: number,
): { readonly peers: Context['peers']; readonly outputs: readonly Emitted[] } => {
  let { peers } = context;
  const outputs: Emitted[] = [];
  for (const peer of sortedKeys(peers)) {
    const record = context.peers[peer] as MonitoredPeer;
    if (nextDeadline(context.timing, record) > now) continue;
    const suspect = { peer, record, relays: () => chooseProbeRelays(context, peer) };
    const result = escalateSuspicion(context.timing, suspect, now);
    outputs.push(...result.outputs);
    if (result.failed === undefined) {
      if (result.next !== record) peers = { ...peers, [peer]: result.next };
      continue;
    }
    peers = withoutKey(peers, peer);
    const shouldNotifyPeers = record.purpose === 'duty' && isConnected(context, peer, now);
    const localFailure: Emitted = { type: 'detector.failed', peer, reason: result.failed };
    outputs.push(
      ...(shouldNotifyPeers ? buildFailureEvents(context, peer, result.failed) : [localFailure]),
    );
  }
  return { peers, outputs };
};

const withoutStalledPeer = ({ stalledPeers }: Context, peer: string) =>
  stalledPeers && { stalledPeers: stalledPeers.filter((other) => other !== peer) };

const buildHeartbeat = (to: string, context: Context): Send => {
  const { id, term, leader, store, index, commit, ring } = context;
  const view = () => computeChecksum(ring.filter((entry) => entry.id !== id));
  return {
    type: 'wire.send',
    to,
    message: {
      type: 'detector.beat',
      term,
      ...(leader !== null && { leader }),
      store,
      index,
      commit,
      ...(leader === id && { view: view() }),
      ...(context.cannotWrite && { cannotWrite: true }),
    },
  };
};

/**
 * φ accrual failure detector with SWIM-style indirect probes. Sends this node's heartbeats, and
 * emits `detector.suspected`, `detector.cleared` and `detector.failed` for its peers.
 */
export const detectorMachine = setup({
  types: {} as { input: DetectorInput; context: Context; events: Events; emitted: Emitted },
  delays: { beat: ({ context }) => context.timing.beatMs },
  guards: {
    isCheckDue: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === CHECK_TIMER_ID;
    },
    isMonitored: ({ context, event }) => {
      assertEvent(event, ['detector.beat', 'detector.pulse']);
      return findMonitoredPeer(context, event) !== undefined;
    },
    hasStoreChanged: ({ context: { stalledPeers, ring }, event }) => {
      assertEvent(event, 'detector.beat');
      const wasStalled = stalledPeers?.includes(event.from) ?? false;
      return (
        (event.cannotWrite ?? false) !== wasStalled && findEntry(ring, event.from) !== undefined
      );
    },
    isSuspected: ({ context, event }) => {
      assertEvent(event, LIVENESS_EVENTS);
      return findMonitoredPeer(context, event)?.record.status === 'suspected';
    },
    /**
     * True if this node is the leader of a large cluster. Such a leader must multicast a final
     * heartbeat when it steps down, so that all nodes are notified.
     */
    mustAnnounceStepDown: ({ context }) => context.leader === context.id && !isSmall(context.ring),
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
  },
  actions: {
    sendHeartbeat: enqueueActions(({ context, enqueue }) => {
      const { id, ring, leader, nextMonitorIndex } = context;
      if (isSmall(ring) || leader === id) {
        enqueue.emit(buildHeartbeat(ALL, context));
        return;
      }
      // The leader must also know whether it may promote a learner whose store has stalled.
      const sendsToLeader =
        leader !== null && (isVoter(context) || context.cannotWrite !== undefined);
      if (sendsToLeader) enqueue.emit(buildHeartbeat(leader, context));
      const monitors = monitorsOf(ring, id);
      const monitor = monitors[nextMonitorIndex % monitors.length] as string;
      enqueue.assign({ nextMonitorIndex: (nextMonitorIndex + 1) % monitors.length });
      if (sendsToLeader && monitor === leader) return;
      enqueue.emit({ type: 'wire.send', to: monitor, message: { type: 'detector.pulse' } });
    }),
    announceStepDown: enqueueActions(({ context, enqueue }) => {
      enqueue.emit(buildHeartbeat(ALL, { ...context, leader: null }));
    }),
    addPeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.joined');
      const { peer, peerIncarnation, at: now } = event;
      const ring = withEntry(context.ring, entryOf(peer, peerIncarnation));
      const { peers, outputs } = reassignMonitoredPeers(
        { ...context, ring, peers: withoutKey(context.peers, peer) },
        now,
      );
      enqueue.assign({ ring, peers, ...withoutStalledPeer(context, peer) });
      for (const output of outputs) enqueue.emit(output);
    }),
    removePeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.left');
      const ring = withoutEntry(context.ring, event.peer);
      const remaining = { ...context, ring, peers: withoutKey(context.peers, event.peer) };
      const { peers, outputs } = reassignMonitoredPeers(remaining, event.at);
      enqueue.assign({ ring, peers, ...withoutStalledPeer(context, event.peer) });
      for (const output of outputs) enqueue.emit(output);
    }),
    recordOwnStore: enqueueActions(({ context: { id: peer, store }, event, enqueue }) => {
      assertEvent(event, ['storage.stalled', 'storage.resumed']);
      const canWrite = event.type === 'storage.resumed';
      enqueue.assign({ cannotWrite: !canWrite });
      enqueue.emit({ type: 'detector.storeChanged', peer, store, canWrite });
    }),
    recordPeerStore: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.beat');
      const { from: peer, store, cannotWrite } = event;
      const others = withoutStalledPeer(context, peer)?.stalledPeers ?? [];
      enqueue.assign({ stalledPeers: cannotWrite ? [...others, peer] : others });
      enqueue.emit({ type: 'detector.storeChanged', peer, store, canWrite: !cannotWrite });
    }),
    /**
     * Applies new timing parameters, and recomputes every peer's heartbeat interval and deadline.
     */
    applyTiming: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'contract.changed');
      const { timing } = event;
      const { peers } = reassignMonitoredPeers({ ...context, timing }, event.at);
      enqueue.assign({ timing, peers });
      // Never schedule the check in the past, because a late timer is interpreted as a local stall.
      for (const output of scheduleNextCheck({ timing, peers }, event.at)) enqueue.emit(output);
    }),
    /**
     * Records a leader change. Every node monitors the leader, because its failure triggers an
     * election.
     */
    recordLeader: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['election.elected', 'election.lost']);
      const isElected = event.type === 'election.elected';
      const [leader, term] = isElected ? [event.leader, event.term] : [null, context.term];
      const { peers, outputs } = reassignMonitoredPeers({ ...context, leader }, event.at);
      enqueue.assign({ leader, term, peers });
      for (const output of outputs) enqueue.emit(output);
    }),
    /** Probes a peer that is missing from the leader's membership view. */
    probeUnconfirmedPeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.doubted');
      const { peer, at: now } = event;
      const entry = findEntry(context.ring, peer);
      if (!entry || lookUp(context.peers, peer)) return;
      const { incarnation } = entry;
      const expectedIntervalMs = context.timing.beatMs;
      const record = createPeerRecord(now, { incarnation, expectedIntervalMs, purpose: 'doubt' });
      const peers = { ...context.peers, [peer]: record };
      enqueue.assign({ peers });
      enqueue.emit(buildProbe(peer));
      for (const output of scheduleNextCheck({ ...context, peers })) enqueue.emit(output);
    }),
    /** Records that a peer is alive, based on a direct message or an indirect ack. */
    recordAlive: assign(({ context, event }) => {
      assertEvent(event, LIVENESS_EVENTS);
      const found = findMonitoredPeer(context, event);
      if (!found) return {};
      const { peer, record } = found;
      if (record.purpose === 'doubt') return { peers: withoutKey(context.peers, peer) };
      return { peers: withKey(context.peers, peer, markAlive(context, record, event)) };
    }),
    /** Clears the suspicion of a peer and resumes its normal timeout checks. */
    clearSuspicion: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, LIVENESS_EVENTS);
      const found = findMonitoredPeer(context, event);
      if (!found) return;
      const { peer, record } = found;
      enqueue.emit({ type: 'detector.cleared', peer });
      const peers = { ...context.peers, [peer]: markAlive(context, record, event) };
      for (const output of scheduleNextCheck({ ...context, peers })) enqueue.emit(output);
    }),
    /** Checks for unresponsive peers, or extends their deadlines if this node has stalled. */
    checkTimeouts: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'clock.due');
      const { timing } = context;
      const lateMs = event.at - event.atMs;
      const isLate = lateMs > STALL_THRESHOLD_MS;
      const [next] = scheduleNextCheck(context);
      // Fast path: usually no peer has timed out, because the peer with the earliest deadline has
      // sent a heartbeat since the timer was set.
      if (!isLate && next && next.atMs >= event.at + MIN_CHECK_DELAY_MS) return enqueue.emit(next);
      const { peers, outputs } = isLate
        ? { peers: compensateForStall(context, lateMs, event.at), outputs: [] }
        : checkTimeouts(context, event.at);
      if (peers !== context.peers) enqueue.assign({ peers });
      for (const output of outputs) enqueue.emit(output);
      const soonestMs = event.at + (isLate ? timing.beatMs : MIN_CHECK_DELAY_MS);
      for (const wake of scheduleNextCheck({ timing, peers }, soonestMs)) enqueue.emit(wake);
    }),
    /**
     * Probes the peer after a connection reset. Marks the peer as failed if the connection is
     * refused, because its process has exited.
     */
    handleConnectionLoss: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'wire.lost');
      const { peer, why } = event;
      const entry = findEntry(context.ring, peer);
      if (!entry) return;
      if (why === 'reset') enqueue.emit(buildProbe(peer));
      const { refusedBy = [] } = context;
      if (why !== 'refused' || valueAt(refusedBy, peer) === entry.incarnation) return;
      enqueue.assign({ refusedBy: withPair(refusedBy, peer, entry.incarnation).slice(-VIEW_MAX) });
      const reason = 'connection refused: the host is reachable, but the process is not running';
      const record = lookUp(context.peers, peer);
      if (record?.status === 'trusted') {
        const arrivals = intervalStatsOf(context.timing, record);
        const phi = Math.max(0, phiAfter(event.at - record.lastAt, arrivals));
        enqueue.emit({ type: 'detector.suspected', peer, reason, phi });
      }
      for (const output of buildFailureEvents(context, peer, reason)) enqueue.emit(output);
    }),
    /**
     * Handles a failure notification from a node that monitors the peer: marks the peer as failed,
     * unless this node has recently received a message from that peer.
     */
    handleDeadNotice: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.obituary');
      const { peer, peerIncarnation, from } = event;
      const entry = findEntry(context.ring, peer);
      if (peer === context.id || entry?.incarnation !== peerIncarnation) return;
      const record = lookUp(context.peers, peer);
      const { heartbeatTimeoutMs } = context.timing;
      if (record && event.at - record.lastAt <= heartbeatTimeoutMs / 2) return;
      const reason = `${event.reason} (reported by ${from})`;
      enqueue.emit({ type: 'detector.failed', peer, reason });
    }),
    sendProbeAck: enqueueActions(({ event, enqueue }) => {
      assertEvent(event, 'detector.probe');
      const message = { type: 'detector.alive' as const, ...(event.for && { for: event.for }) };
      enqueue.emit({ type: 'wire.send', to: event.from, message });
    }),
    relayProbe: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.ask');
      if (!findEntry(context.ring, event.peer)) return;
      const message = { type: 'detector.probe' as const, for: event.from };
      enqueue.emit({ type: 'wire.send', to: event.peer, message });
    }),
    sendIndirectAck: enqueueActions(({ event, enqueue }) => {
      assertEvent(event, 'detector.alive');
      if (event.for === undefined) return;
      enqueue.emit({
        type: 'wire.send',
        to: event.for,
        message: {
          type: 'detector.vouch',
          peer: event.from,
          peerIncarnation: event.incarnation,
        },
      });
    }),
  },
}).createMachine({
  id: 'detector',
  description: "φ-accrual failure detector with SWIM's indirect probes.",
  context: ({ input }) => ({
    ...input,
    peers: {},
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
        description: 'Heartbeat from a suspected peer: clears the suspicion.',
        guard: 'isSuspected',
        actions: ['clearSuspicion', 'recordAlive'],
      },
      {
        description: "Heartbeat: the peer's store has stalled or resumed.",
        guard: 'hasStoreChanged',
        actions: ['recordAlive', 'recordPeerStore'],
      },
      {
        description: 'Heartbeat: records its arrival time.',
        guard: 'isMonitored',
        actions: 'recordAlive',
      },
    ],
    'detector.pulse': [
      {
        description: 'Ring heartbeat from a suspected peer: clears the suspicion.',
        guard: 'isSuspected',
        actions: ['clearSuspicion', 'recordAlive'],
      },
      {
        description: 'Ring heartbeat: records its arrival time.',
        guard: 'isMonitored',
        actions: 'recordAlive',
      },
    ],
    'detector.probe': [
      {
        description: 'Ping from a suspected peer: clears the suspicion and sends an ack.',
        guard: 'isSuspected',
        actions: ['clearSuspicion', 'recordAlive', 'sendProbeAck'],
      },
      { description: 'Ping: sends an ack.', actions: ['recordAlive', 'sendProbeAck'] },
    ],
    'detector.alive': [
      {
        description: 'Ack from a suspected peer: clears it, and answers any ping-req.',
        guard: 'isSuspected',
        actions: ['clearSuspicion', 'recordAlive', 'sendIndirectAck'],
      },
      {
        description: 'Ack: the peer is alive. Answers any ping-req.',
        actions: ['recordAlive', 'sendIndirectAck'],
      },
    ],
    'detector.vouch': [
      {
        description: 'Indirect ack for a suspected peer: clears the suspicion.',
        guard: 'isSuspected',
        actions: ['clearSuspicion', 'recordAlive'],
      },
      { description: 'Indirect ack: the peer is alive.', actions: 'recordAlive' },
    ],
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
