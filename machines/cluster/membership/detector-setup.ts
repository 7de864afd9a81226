/** The events, delays, guards and actions of the statechart in `detector.ts`. */
import { assertEvent, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { VIEW_MAX } from '../../../protocol/cluster/membership-messages.ts';
import type { Send } from '../../../protocol/cluster/requests.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import {
  lookUp,
  type Pairs,
  sortedKeys,
  valueAt,
  withKey,
  withoutKey,
  withoutPair,
  withPair,
} from '../../collections/immutable-map.ts';
import { isVoter } from '../consensus/quorum.ts';
import {
  buildProbe,
  CHECK_TIMER_ID,
  chooseProbeRelays,
  createPeerRecord,
  isConnected,
  type MonitoringState,
  reassignMonitoredPeers,
  scheduleNextCheck,
  withDeadNotice,
} from './monitor-assignment.ts';
import { computeChecksum, entryOf, findEntry, withEntry, withoutEntry } from './monitor-ring.ts';
import { stepPeer } from './peer.ts';
import { phiAfter } from './phi-accrual.ts';
import { intervalStatsOf, type MonitoredPeer, nextDeadline } from './suspicion.ts';

/** Number of heartbeat intervals retained per peer. */
const INTERVAL_WINDOW_SIZE = 32;
/** A timer that fires more than this late indicates that the local event loop stalled. */
const STALL_THRESHOLD_MS = 200;
/** Number of heartbeats of a star's follower that also go to peers other than the leader. */
const EXTRA_HEARTBEATS = 3;
/** An observer normally finds the leader within this many heartbeat intervals, and needs no other heartbeats. */
const LEADER_WAIT_BEATS = 2;
/** Minimum delay before the next timeout check, in case rounding puts a deadline in the past. */
const MIN_CHECK_DELAY_MS = 1;

export interface DetectorInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly isObserver?: boolean;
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
  /** In a star: how many more heartbeats go to all, because this node's leader or store changed. */
  readonly broadcastsLeft?: number;
  /** In a star: how many more heartbeats go to each peer that does not follow this node's leader. */
  readonly repliesLeft?: Pairs<number>;
  /** For an observer: the heartbeat intervals without a leader, up to `LEADER_WAIT_BEATS`. */
  readonly leaderlessBeats?: number;
  /** In a star: the dead notices that are repeated with the next heartbeat, by their subject. */
  readonly notices?: Pairs<Send>;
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
  | FactOf<'storage.stalled' | 'storage.resumed' | 'wire.opened'>;

/** Returns the peer whose liveness this event proves, if this node monitors that incarnation. */
const findMonitoredPeer = ({ peers }: Context, event: LivenessEvent): string | undefined => {
  const isIndirectAck = event.type === 'detector.vouch';
  const peer = isIndirectAck ? event.peer : event.from;
  const incarnation = isIndirectAck ? event.peerIncarnation : event.incarnation;
  return lookUp(peers, peer)?.incarnation === incarnation ? peer : undefined;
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
  const intervalsMs = isRegular ? withInterval(record.intervalsMs, intervalMs) : record.intervalsMs;
  return { ...record, lastAt: now, intervalsMs };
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
 * Evaluates every peer whose deadline passed at least `graceMs` ago, and stops monitoring the peers
 * that have failed.
 */
const checkTimeouts = (
  context: Context,
  now: number,
  graceMs: number,
): { readonly peers: Context['peers']; readonly outputs: readonly Emitted[] } => {
  let { peers } = context;
  const outputs: Emitted[] = [];
  for (const peer of sortedKeys(peers)) {
    const record = context.peers[peer] as MonitoredPeer;
    if (nextDeadline(context.timing, record) + graceMs > now) continue;
    const step = stepPeer(context, peer, {
      type: 'peer.silent',
      silenceMs: now - record.lastAt,
      intervals: intervalStatsOf(context.timing, record),
      relays: chooseProbeRelays(context, peer),
    });
    peers = step.record ? withKey(peers, peer, step.record) : withoutKey(peers, peer);
    const mayNotifyPeers = record.purpose === 'duty' && isConnected(context, peer, now);
    outputs.push(...(mayNotifyPeers ? withDeadNotice(context, step.outputs) : step.outputs));
  }
  return { peers, outputs };
};

const withoutStalledPeer = ({ stalledPeers }: Context, peer: string) =>
  stalledPeers && { stalledPeers: stalledPeers.filter((other) => other !== peer) };

/**
 * Voters that follow a leader connect to each other to check their path (`progress.ts`). A refusal
 * proves nothing there, unless the peer has also fallen silent.
 */
const isCheckOfPath = (context: Context, peer: string): boolean =>
  context.leader !== null &&
  [context.id, peer].every(
    (id) => id !== context.leader && context.voters.some(({ node }) => node === id),
  ) &&
  (lookUp(context.peers, peer)?.probe ?? 'none') === 'none';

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

/** True if this node sends its heartbeats only to the leader. */
const isStarFollower = ({ topology, monitors }: Context): boolean =>
  topology === 'star' && monitors !== null;

/** Datagrams can be lost, and only the leader of a star reports a failure. */
const withRepetition = ({ topology, notices = [] }: Context, outputs: readonly Emitted[]) => {
  const added = outputs.flatMap((output) =>
    output.type === 'wire.send' && output.message.type === 'detector.obituary'
      ? [[output.message.peer, output] as const]
      : [],
  );
  return topology === 'star' && added.length > 0 ? { notices: [...notices, ...added] } : undefined;
};

/**
 * An observer in a mesh monitors everybody, but the others may still form a star. It sends no
 * heartbeats, to which they would reply, so it asks for theirs with a pulse.
 */
const requestHeartbeats = (context: Context): { leaderlessBeats: number; request?: Send } => {
  const { id, ring, topology, leader, isUnicast, leaderlessBeats = 0 } = context;
  if (!isUnicast || topology !== 'mesh' || leader !== null) return { leaderlessBeats: 0 };
  if (leaderlessBeats < LEADER_WAIT_BEATS) return { leaderlessBeats: leaderlessBeats + 1 };
  const message = { type: 'detector.pulse' as const };
  const neededBy = ring.flatMap((entry) => (entry.id === id ? [] : entry.id));
  return { leaderlessBeats, request: { type: 'wire.send', to: ALL, message, neededBy } };
};

export const detectorSetup = setup({
  types: {} as { input: DetectorInput; context: Context; events: Events; emitted: Emitted },
  delays: { beat: ({ context }) => context.timing.beatMs },
  guards: {
    isCheckDue: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === CHECK_TIMER_ID;
    },
    hasStoreChanged: ({ context: { stalledPeers, ring }, event }) => {
      assertEvent(event, 'detector.beat');
      const wasStalled = stalledPeers?.includes(event.from) ?? false;
      return (
        (event.cannotWrite ?? false) !== wasStalled && findEntry(ring, event.from) !== undefined
      );
    },
    /**
     * True if this node is the leader of a large cluster. Such a leader must multicast a final
     * heartbeat when it steps down, so that all nodes are notified.
     */
    mustAnnounceStepDown: ({ context }) =>
      context.leader === context.id && context.topology === 'ring',
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
  },
  actions: {
    sendHeartbeat: enqueueActions(({ context, enqueue }) => {
      const { topology, monitors, leader, nextMonitorIndex, notices = [] } = context;
      if (context.isObserver) {
        const { leaderlessBeats, request } = requestHeartbeats(context);
        if (request) enqueue.emit(request);
        return enqueue.assign({ leaderlessBeats });
      }
      for (const [, notice] of notices) enqueue.emit(notice);
      if (notices.length > 0) enqueue.assign({ notices: [] });
      if (monitors === null) return enqueue.emit(buildHeartbeat(ALL, context));
      if (topology === 'star') {
        const { broadcastsLeft = 0, repliesLeft = [], cannotWrite } = context;
        const neededBy = [...monitors, ...repliesLeft.map(([peer]) => peer)];
        const isForAll = broadcastsLeft > 0 || cannotWrite;
        enqueue.emit({ ...buildHeartbeat(ALL, context), ...(!isForAll && { neededBy }) });
        if (broadcastsLeft === 0 && repliesLeft.length === 0) return;
        return enqueue.assign({
          broadcastsLeft: Math.max(0, broadcastsLeft - 1),
          repliesLeft: repliesLeft.flatMap(([peer, left]) => (left > 1 ? [[peer, left - 1]] : [])),
        });
      }
      // The leader must also know whether it may promote a learner whose store has stalled.
      const sendsToLeader =
        leader !== null && (isVoter(context) || context.cannotWrite !== undefined);
      if (sendsToLeader) enqueue.emit(buildHeartbeat(leader, context));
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
      const { changes, outputs } = reassignMonitoredPeers(
        { ...context, ring, peers: withoutKey(context.peers, peer) },
        now,
      );
      enqueue.assign({
        ...changes,
        ring,
        ...withoutStalledPeer(context, peer),
        ...(context.notices && { notices: withoutPair(context.notices, peer) }),
      });
      // Opens the connection that the next election may need.
      if (context.topology === 'star') enqueue.emit(buildProbe(peer));
      for (const output of outputs) enqueue.emit(output);
    }),
    removePeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.left');
      const { peer, at: now } = event;
      const ring = withoutEntry(context.ring, peer);
      const remaining = { ...context, ring, peers: withoutKey(context.peers, peer) };
      const { changes, outputs } = reassignMonitoredPeers(remaining, now);
      enqueue.assign({ ...changes, ring, ...withoutStalledPeer(context, peer) });
      for (const output of outputs) enqueue.emit(output);
    }),
    recordTransport: enqueueActions(({ event, enqueue }) => {
      assertEvent(event, 'wire.opened');
      if (event.isUnicast) enqueue.assign({ isUnicast: true });
    }),
    /**
     * A peer without this node's leader monitors everybody, so it needs this node's heartbeats. So
     * does an observer that sends a pulse.
     */
    scheduleReplies: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['detector.beat', 'detector.pulse']);
      const { leader, ring, isObserver, repliesLeft = [] } = context;
      if (isObserver || !isStarFollower(context)) return;
      if (
        event.type === 'detector.beat' &&
        (event.leader === leader || !findEntry(ring, event.from))
      )
        return;
      enqueue.assign({ repliesLeft: withPair(repliesLeft, event.from, EXTRA_HEARTBEATS) });
    }),
    recordOwnStore: enqueueActions(({ context: { id: peer, store }, event, enqueue }) => {
      assertEvent(event, ['storage.stalled', 'storage.resumed']);
      const canWrite = event.type === 'storage.resumed';
      enqueue.assign({ cannotWrite: !canWrite, broadcastsLeft: EXTRA_HEARTBEATS });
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
      const { peers } = reassignMonitoredPeers({ ...context, timing }, event.at).changes;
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
      const lostLeader = context.leader ?? context.lostLeader ?? null;
      const next = { ...context, leader, lostLeader };
      const { changes, outputs } = reassignMonitoredPeers(next, event.at);
      enqueue.assign({ leader, lostLeader, term, broadcastsLeft: EXTRA_HEARTBEATS, ...changes });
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
    recordAlive: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, LIVENESS_EVENTS);
      const peer = findMonitoredPeer(context, event);
      if (peer === undefined) return;
      const { record, outputs } = stepPeer(context, peer, { type: 'peer.responded' });
      const peers = record
        ? withKey(context.peers, peer, markAlive(context, record, event))
        : withoutKey(context.peers, peer);
      enqueue.assign({ peers });
      if (outputs.length === 0) return;
      // The peer is trusted again, so its next deadline may precede the pending timer.
      const wakes = scheduleNextCheck({ ...context, peers });
      for (const output of [...outputs, ...wakes]) enqueue.emit(output);
    }),
    /** Checks for unresponsive peers, after extending their deadlines if this node has stalled. */
    checkTimeouts: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'clock.due');
      const { timing } = context;
      const lateMs = event.at - event.atMs;
      const isLate = lateMs > STALL_THRESHOLD_MS;
      const [next] = scheduleNextCheck(context);
      // Fast path: usually no peer has timed out, because the peer with the earliest deadline has
      // sent a heartbeat since the timer was set.
      if (!isLate && next && next.atMs >= event.at + MIN_CHECK_DELAY_MS) return enqueue.emit(next);
      // After a stall, a peer gets one more heartbeat interval. The next check may be late too, and
      // then acts on those that have had it. Otherwise regular stalls would defer every check.
      const { peers, outputs } = isLate
        ? checkTimeouts(
            { ...context, peers: compensateForStall(context, lateMs, event.at) },
            event.at,
            timing.beatMs - MIN_CHECK_DELAY_MS,
          )
        : checkTimeouts(context, event.at, 0);
      if (peers !== context.peers) enqueue.assign({ peers, ...withRepetition(context, outputs) });
      for (const output of outputs) enqueue.emit(output);
      const soonestMs = event.at + (isLate ? timing.beatMs : MIN_CHECK_DELAY_MS);
      for (const wake of scheduleNextCheck({ timing, peers }, soonestMs)) enqueue.emit(wake);
    }),
    /**
     * Probes the peer after a connection reset, and passes a refusal to the peer's statechart. As
     * after a dead notice, the record of a failed peer is removed on `membership.left`.
     */
    handleConnectionLoss: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'wire.lost');
      const { peer, why } = event;
      const entry = findEntry(context.ring, peer);
      if (!entry) return;
      if (why === 'reset') enqueue.emit(buildProbe(peer));
      const { refusedBy = [] } = context;
      if (why !== 'refused' || valueAt(refusedBy, peer) === entry.incarnation) return;
      if (isCheckOfPath(context, peer)) return;
      enqueue.assign({ refusedBy: withPair(refusedBy, peer, entry.incarnation).slice(-VIEW_MAX) });
      const record = lookUp(context.peers, peer);
      const phi = record
        ? Math.max(0, phiAfter(event.at - record.lastAt, intervalStatsOf(context.timing, record)))
        : 0;
      const step = stepPeer(context, peer, { type: 'peer.refused', phi });
      const outputs = withDeadNotice(context, step.outputs);
      const repetition = withRepetition(context, outputs);
      if (repetition) enqueue.assign(repetition);
      for (const output of outputs) enqueue.emit(output);
    }),
    /** Passes a monitor's failure notification to the peer's statechart. */
    handleDeadNotice: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.obituary');
      const { peer, peerIncarnation, from } = event;
      const entry = findEntry(context.ring, peer);
      if (peer === context.id || entry?.incarnation !== peerIncarnation) return;
      const { outputs } = stepPeer(context, peer, {
        type: 'peer.reportedDead',
        silenceMs: event.at - (lookUp(context.peers, peer)?.lastAt ?? Number.NEGATIVE_INFINITY),
        reason: `${event.reason} (reported by ${from})`,
      });
      for (const output of outputs) enqueue.emit(output);
    }),
    sendProbeAck: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.probe');
      if (event.wantsBeat)
        enqueue.emit({ ...buildHeartbeat(ALL, context), neededBy: [event.from] });
      const message = {
        type: 'detector.alive' as const,
        ...(event.for && { for: event.for }),
        index: context.index,
        ...(event.wantsBeat && { hasSentBeat: true }),
      };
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
});
