/**
 * Failure detector with two levels:
 * - *Suspected*: the time since the peer's last heartbeat has reached the φ threshold. A suspected
 *   leader may be replaced; suspicion has no consequences for other members.
 * - *Failed*: the peer has been unresponsive for T_hb (`heartbeatTimeoutMs`) of this node's running
 *   time, and neither a direct probe nor indirect probes were acknowledged. A peer also fails
 *   immediately if its host refuses the connection.
 *
 * In a small view, heartbeats are all-to-all and each node assesses every peer independently. In a
 * large view (more than `ALL_TO_ALL_MAX` nodes), a node sends heartbeats at the same rate but
 * round-robin to a few monitors, so that its traffic does not grow with the district. Voters also
 * send heartbeats to the leader for its quorum check, and the leader multicasts its own.
 *
 * A monitor that declares a peer failed multicasts a dead notice (`detector.obituary`). The other
 * nodes then also mark the peer as failed, unless they have recently received a message from it. A
 * live node that receives its own dead notice refutes it with an announcement and is readmitted. A
 * monitor that receives no messages from any peer sends no dead notice, because it is probably
 * partitioned itself.
 *
 * The T_hb bound holds in large views as well as in small ones: each monitor received its last
 * heartbeat at a different time, and the first to time out notifies the others. While views differ,
 * a monitor may wait for heartbeats that are being sent to other monitors. Its probe is then
 * acknowledged, and the peer does not fail.
 *
 * One heartbeat serves three purposes: it proves liveness, it is the leader's heartbeat for
 * election and log replication, and it reports each voter's last log index to the leader. Unicast
 * heartbeats use TCP, because a monitor receives few of them, packet loss then shows up as a delay,
 * and a connection reset is the earliest evidence of a crash.
 *
 * Rejected alternatives:
 * - Empty `replica.prepare` messages with acknowledgements, which cost each node an extra message.
 * - Sending every heartbeat to all monitors. That takes four times the bandwidth, only to suspect
 *   nodes sooner for which suspicion has no consequences.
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
  type FactAs,
  type HeardAs,
  type Send,
} from '../../protocol/cluster/event.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { lookUp, sortedKeys, withKey, withoutKey } from '../collections/immutable-map.ts';
import { isVoter } from '../consensus/quorum.ts';
import {
  failureEvents,
  helpersFor,
  isConnected,
  type MonitoringState,
  newRecord,
  nextWake,
  probeOf,
  reassign,
  WAKE,
} from './monitor-assignment.ts';
import {
  checksumOf,
  entryIn,
  entryOf,
  isSmall,
  monitorsOf,
  withEntry,
  withoutEntry,
} from './monitor-ring.ts';
import { phiAfter } from './phi-accrual.ts';
import { arrivalsAt, judgeSilence, type MonitoredPeer, nextDeadline } from './suspicion.ts';

/** Number of heartbeat intervals retained per peer. */
const WINDOW = 32;
/** A timer that fires more than this late indicates that the local event loop stalled. */
const STALL_MS = 200;
/** Minimum delay before the next timeout check, in case rounding puts a deadline in the past. */
const LOOK_MS_MIN = 1;

export interface DetectorInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}

export interface Context extends DetectorInput, MonitoringState {
  readonly voters: readonly Voter[];
  /** Index of the monitor that receives the next heartbeat. */
  readonly turn: number;
  readonly term: number;
  readonly index: number;
  readonly commit: number;
}

type Sign = HeardAs<(typeof SIGNS_OF_LIFE)[number]>;
const SIGNS_OF_LIFE = [
  'detector.beat',
  'detector.pulse',
  'detector.probe',
  'detector.alive',
  'detector.vouch',
] as const;
export type Events =
  | Sign
  | HeardAs<'detector.ask' | 'detector.obituary'>
  | FactAs<'clock.due' | 'wire.lost' | 'genesis.formed' | 'node.stopping' | 'enrolment.refused'>
  | FactAs<'membership.joined' | 'membership.left' | 'membership.doubted'>
  | FactAs<'election.advanced' | 'election.elected' | 'election.lost'>
  | FactAs<'replica.appended' | 'replica.configured' | 'contract.changed'>;

/**
 * Returns the peer that this event proves to be alive, if that incarnation of the peer is being
 * monitored.
 */
const watchedIn = (
  { peers }: Context,
  event: Sign,
): { readonly peer: string; readonly watched: MonitoredPeer } | undefined => {
  const isVouched = event.type === 'detector.vouch';
  const peer = isVouched ? event.peer : event.from;
  const watched = lookUp(peers, peer);
  const life = isVouched ? event.peerIncarnation : event.incarnation;
  return watched?.incarnation === life ? { peer, watched } : undefined;
};

const withInterval = (knownMs: readonly number[], intervalMs: number): number[] => {
  // `slice` and `push` are several times faster than `concat` here.
  const intervalsMs = knownMs.slice(1 - WINDOW);
  intervalsMs.push(intervalMs);
  return intervalsMs;
};

/** Returns a peer's monitoring record, updated for a message that proves the peer alive. */
const recordSignOfLife = (
  { timing }: Context,
  watched: MonitoredPeer,
  { type, at: now }: Events,
): MonitoredPeer => {
  const intervalMs = now - watched.lastAt;
  const isRegular =
    (type === 'detector.beat' || type === 'detector.pulse') &&
    intervalMs < timing.heartbeatTimeoutMs;
  const { incarnation, everyMs, intervalsMs: known, why } = watched;
  const intervalsMs = isRegular ? withInterval(known, intervalMs) : known;
  const standing = 'trusted';
  return { incarnation, everyMs, why, lastAt: now, intervalsMs, standing, probe: 'none' };
};

/**
 * Extends every peer's deadline by the duration of a local stall, so that the stall does not count
 * against the peers.
 */
const excuseStall = ({ peers }: Context, lateMs: number, now: number): Context['peers'] =>
  Object.fromEntries(
    Object.entries(peers).map(([peer, watched]) => {
      return [peer, { ...watched, lastAt: Math.min(now, watched.lastAt + lateMs) }];
    }),
  );

/**
 * Evaluates every peer whose deadline has passed, and stops monitoring the peers that have failed.
 */
const checkSilence = (
  context: Context,
  now: number,
): { readonly peers: Context['peers']; readonly outputs: readonly Emitted[] } => {
  let { peers } = context;
  const outputs: Emitted[] = [];
  for (const peer of sortedKeys(peers)) {
    const watched = context.peers[peer] as MonitoredPeer;
    if (nextDeadline(context.timing, watched) > now) continue;
    const suspect = { peer, watched, helpers: () => helpersFor(context, peer) };
    const judged = judgeSilence(context.timing, suspect, now);
    outputs.push(...judged.outputs);
    if (judged.failed === undefined) {
      if (judged.next !== watched) peers = { ...peers, [peer]: judged.next };
      continue;
    }
    peers = withoutKey(peers, peer);
    const isSure = watched.why === 'duty' && isConnected(context, peer, now);
    const last: Emitted = { type: 'detector.failed', peer, reason: judged.failed };
    outputs.push(...(isSure ? failureEvents(context, peer, judged.failed) : [last]));
  }
  return { peers, outputs };
};

const heartbeatTo = (to: string, context: Context): Send => {
  const { id, term, leader, store, index, commit, ring } = context;
  const view = () => checksumOf(ring.filter((life) => life.id !== id));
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
      return event.id === WAKE;
    },
    isWatched: ({ context, event }) => {
      assertEvent(event, ['detector.beat', 'detector.pulse']);
      return watchedIn(context, event) !== undefined;
    },
    isSuspected: ({ context, event }) => {
      assertEvent(event, SIGNS_OF_LIFE);
      return watchedIn(context, event)?.watched.standing === 'suspected';
    },
    /**
     * True if this node is the leader of a large view, where it must multicast a final heartbeat so
     * that all nodes learn that it has stepped down.
     */
    mustResign: ({ context }) => context.leader === context.id && !isSmall(context.ring),
  },
  actions: {
    sendHeartbeat: enqueueActions(({ context, enqueue }) => {
      const { id, ring, leader, turn } = context;
      if (isSmall(ring) || leader === id) {
        enqueue.emit(heartbeatTo(ALL, context));
        return;
      }
      const isCounted = leader !== null && isVoter(context);
      if (isCounted) enqueue.emit(heartbeatTo(leader, context));
      const monitors = monitorsOf(ring, id);
      const monitor = monitors[turn % monitors.length] as string;
      enqueue.assign({ turn: (turn + 1) % monitors.length });
      if (isCounted && monitor === leader) return;
      enqueue.emit({ type: 'wire.send', to: monitor, message: { type: 'detector.pulse' } });
    }),
    announceResignation: enqueueActions(({ context, enqueue }) => {
      enqueue.emit(heartbeatTo(ALL, { ...context, leader: null }));
    }),
    addPeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.joined');
      const { peer, peerIncarnation, at: now } = event;
      const ring = withEntry(context.ring, entryOf(peer, peerIncarnation));
      const { peers, outputs } = reassign(
        { ...context, ring, peers: withoutKey(context.peers, peer) },
        now,
      );
      enqueue.assign({ ring, peers });
      for (const output of outputs) enqueue.emit(output);
    }),
    removePeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.left');
      const ring = withoutEntry(context.ring, event.peer);
      const left = { ...context, ring, peers: withoutKey(context.peers, event.peer) };
      const { peers, outputs } = reassign(left, event.at);
      enqueue.assign({ ring, peers });
      for (const output of outputs) enqueue.emit(output);
    }),
    /**
     * Applies new timing parameters, and recomputes every peer's heartbeat interval and deadline.
     */
    takeTiming: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'contract.changed');
      const { timing } = event;
      const { peers } = reassign({ ...context, timing }, event.at);
      enqueue.assign({ timing, peers });
      // Never schedule the check in the past, because a late timer is interpreted as a local stall.
      for (const output of nextWake({ timing, peers }, event.at)) enqueue.emit(output);
    }),
    /**
     * Records a leader change. Every node monitors the leader, because its failure triggers an
     * election.
     */
    noteLeader: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['election.elected', 'election.lost']);
      const isElected = event.type === 'election.elected';
      const [leader, term] = isElected ? [event.leader, event.term] : [null, context.term];
      const { peers, outputs } = reassign({ ...context, leader }, event.at);
      enqueue.assign({ leader, term, peers });
      for (const output of outputs) enqueue.emit(output);
    }),
    /** Probes a peer that is missing from the leader's view. */
    probeDoubtful: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.doubted');
      const { peer, at: now } = event;
      const life = entryIn(context.ring, peer);
      if (!life || lookUp(context.peers, peer)) return;
      const { incarnation } = life;
      const everyMs = context.timing.beatMs;
      const watched = newRecord(now, { incarnation, everyMs, why: 'doubt' });
      const peers = { ...context.peers, [peer]: watched };
      enqueue.assign({ peers });
      enqueue.emit(probeOf(peer));
      for (const output of nextWake({ ...context, peers })) enqueue.emit(output);
    }),
    /** Records that a peer is alive, based on a direct message or an indirect ack. */
    noteSignOfLife: assign(({ context, event }) => {
      assertEvent(event, SIGNS_OF_LIFE);
      const known = watchedIn(context, event);
      if (!known) return {};
      const { peer, watched } = known;
      if (watched.why === 'doubt') return { peers: withoutKey(context.peers, peer) };
      return { peers: withKey(context.peers, peer, recordSignOfLife(context, watched, event)) };
    }),
    /** Clears the suspicion of a peer and resumes its normal timeout checks. */
    clearSuspicion: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, SIGNS_OF_LIFE);
      const known = watchedIn(context, event);
      if (!known) return;
      const { peer, watched } = known;
      enqueue.emit({ type: 'detector.cleared', peer });
      const peers = { ...context.peers, [peer]: recordSignOfLife(context, watched, event) };
      for (const output of nextWake({ ...context, peers })) enqueue.emit(output);
    }),
    /** Checks for unresponsive peers, or extends their deadlines if this node has stalled. */
    checkSilence: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'clock.due');
      const { timing } = context;
      const lateMs = event.at - event.atMs;
      const isLate = lateMs > STALL_MS;
      const [next] = nextWake(context);
      // Fast path: usually the peer whose deadline set this timer has sent a heartbeat in the
      // meantime.
      if (!isLate && next && next.atMs >= event.at + LOOK_MS_MIN) return enqueue.emit(next);
      const { peers, outputs } = isLate
        ? { peers: excuseStall(context, lateMs, event.at), outputs: [] }
        : checkSilence(context, event.at);
      if (peers !== context.peers) enqueue.assign({ peers });
      for (const output of outputs) enqueue.emit(output);
      const soonestMs = event.at + (isLate ? timing.beatMs : LOOK_MS_MIN);
      for (const wake of nextWake({ timing, peers }, soonestMs)) enqueue.emit(wake);
    }),
    /**
     * Probes the peer after a connection reset. Marks the peer as failed if the connection is
     * refused, because its process has exited.
     */
    judgeConnectionLoss: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'wire.lost');
      const { peer, why } = event;
      if (!entryIn(context.ring, peer)) return;
      if (why === 'reset') enqueue.emit(probeOf(peer));
      if (why !== 'refused') return;
      const reason = 'connection refused: the host is reachable, but the process is not running';
      const watched = lookUp(context.peers, peer);
      if (watched?.standing === 'trusted') {
        const arrivals = arrivalsAt(context.timing, watched);
        const phi = Math.max(0, phiAfter(event.at - watched.lastAt, arrivals));
        enqueue.emit({ type: 'detector.suspected', peer, reason, phi });
      }
      for (const output of failureEvents(context, peer, reason)) enqueue.emit(output);
    }),
    /**
     * Handles a dead notice from a peer's monitor: marks the peer as failed, unless this node has
     * recently received a message from it.
     */
    applyFailureReport: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.obituary');
      const { peer, peerIncarnation, from } = event;
      const life = entryIn(context.ring, peer);
      if (peer === context.id || life?.incarnation !== peerIncarnation) return;
      const watched = lookUp(context.peers, peer);
      const { heartbeatTimeoutMs } = context.timing;
      if (watched && event.at - watched.lastAt <= heartbeatTimeoutMs / 2) return;
      const reason = `${event.reason} (reported by ${from})`;
      enqueue.emit({ type: 'detector.failed', peer, reason });
    }),
    answerProbe: enqueueActions(({ event, enqueue }) => {
      assertEvent(event, 'detector.probe');
      const message = { type: 'detector.alive' as const, ...(event.for && { for: event.for }) };
      enqueue.emit({ type: 'wire.send', to: event.from, message });
    }),
    probeFor: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.ask');
      if (!entryIn(context.ring, event.peer)) return;
      const message = { type: 'detector.probe' as const, for: event.from };
      enqueue.emit({ type: 'wire.send', to: event.peer, message });
    }),
    confirmToRequester: enqueueActions(({ event, enqueue }) => {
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
  context: ({ input }) => ({
    ...input,
    peers: {},
    ring: [entryOf(input.id, 0)],
    voters: [],
    turn: 0,
    term: 0,
    leader: null,
    index: 0,
    commit: 0,
  }),
  initial: 'quiet',
  on: {
    'contract.changed': { actions: 'takeTiming' },
    'membership.joined': { actions: 'addPeer' },
    'membership.left': { actions: 'removePeer' },
    'membership.doubted': { actions: 'probeDoubtful' },
    'detector.beat': [
      { guard: 'isSuspected', actions: ['clearSuspicion', 'noteSignOfLife'] },
      { guard: 'isWatched', actions: 'noteSignOfLife' },
    ],
    'detector.pulse': [
      { guard: 'isSuspected', actions: ['clearSuspicion', 'noteSignOfLife'] },
      { guard: 'isWatched', actions: 'noteSignOfLife' },
    ],
    'detector.probe': [
      { guard: 'isSuspected', actions: ['clearSuspicion', 'noteSignOfLife', 'answerProbe'] },
      { actions: ['noteSignOfLife', 'answerProbe'] },
    ],
    'detector.alive': [
      { guard: 'isSuspected', actions: ['clearSuspicion', 'noteSignOfLife', 'confirmToRequester'] },
      { actions: ['noteSignOfLife', 'confirmToRequester'] },
    ],
    'detector.vouch': [
      { guard: 'isSuspected', actions: ['clearSuspicion', 'noteSignOfLife'] },
      { actions: 'noteSignOfLife' },
    ],
    'detector.ask': { actions: 'probeFor' },
    'detector.obituary': { actions: 'applyFailureReport' },
    'wire.lost': { actions: 'judgeConnectionLoss' },
    'clock.due': { guard: 'isCheckDue', actions: 'checkSilence' },
    'election.advanced': { actions: assign({ term: ({ event }) => event.term }) },
    'election.elected': { actions: 'noteLeader' },
    'election.lost': { actions: 'noteLeader' },
    'replica.appended': {
      actions: assign({ index: ({ event }) => event.matched, commit: ({ event }) => event.commit }),
    },
    'replica.configured': { actions: assign({ voters: ({ event }) => event.voters }) },
  },
  states: {
    /** A node sends no heartbeats while it is not a member of a cluster. */
    quiet: { on: { 'genesis.formed': 'beating' } },
    beating: {
      entry: 'sendHeartbeat',
      after: { beat: { target: 'beating', reenter: true } },
      on: {
        // A new leader sends its first heartbeat immediately, to stop the other candidates'
        // election timers.
        'election.elected': {
          guard: ({ context, event }) => event.leader === context.id,
          target: 'beating',
          reenter: true,
          actions: 'noteLeader',
        },
        'election.lost': [
          { guard: 'mustResign', actions: ['announceResignation', 'noteLeader'] },
          { actions: 'noteLeader' },
        ],
        'node.stopping': 'quiet',
        'enrolment.refused': 'quiet',
      },
    },
  },
});
