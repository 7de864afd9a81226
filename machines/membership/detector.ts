/**
 * Detects failed peers, on two levels. *Suspected*: the silence of a peer has reached the φ
 * threshold. A leader may be replaced for that; other members lose nothing. *Failed*: the peer was
 * silent for T_hb of this node's running time, and neither a direct probe nor indirect ones were
 * answered. A peer also fails at once when its host reports that no process listens there any more.
 *
 * In a small view all nodes send heartbeats to all, and each node judges every other by itself. In
 * a large view (more than `ALL_TO_ALL_MAX` nodes) a node sends heartbeats as often, but to one of
 * its few monitors in turn, so that its traffic does not grow with the district. Voters also send
 * them to the leader, which counts them, and the leader sends to all. A monitor that fails a peer
 * multicasts a `detector.obituary`. The other nodes then fail the peer too, unless they received
 * something from it recently. A running node that receives its own obituary announces itself and is
 * taken back. A monitor that receives nothing from anybody sends no obituary, because it is
 * probably cut off itself. T_hb holds for monitors as it does for all nodes of a small view: each
 * received the last heartbeat at another time, and the first one to fail the peer informs the
 * others. While views differ, a monitor may wait for heartbeats that go to other monitors; then its
 * probe is answered, and nothing else happens.
 *
 * One heartbeat serves three purposes: it is the sign of life, it is the leader's heartbeat for
 * election and log replication, and it tells the leader how far each voter's log reaches. Rejected:
 * empty `replica.prepare` messages with acknowledgements, which cost each node one more message.
 * Heartbeats to one node go over TCP: a monitor gets few of them, a lost packet shows as a delay,
 * and the reset of the connection is the first evidence of a crash. Rejected: all heartbeats to all
 * monitors, which costs four times the bytes for a faster suspicion of nodes that lose nothing by
 * it; and random probes as in SWIM, which have no seed and no bound on when a certain node is
 * probed.
 *
 * Sources: φ-accrual from Hayashibara et al., SRDS 2004. Indirect probes and the multicast of
 * failures from SWIM, DSN 2002, sections 3.1 and 4.1. The node doubts itself first, as in Lifeguard
 * (Dadgar, Phillips, Currey, DSN 2018); here the sign is a late timer. Every suspicion states its
 * reason.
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

/** Intervals between heartbeats that are kept for each peer. */
const WINDOW = 32;
/** A timer that is later than this means that this node's event loop stalled. */
const STALL_MS = 200;
/** The shortest time until the next check, whatever rounding does to a deadline. */
const LOOK_MS_MIN = 1;

export interface DetectorInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}

export interface Context extends DetectorInput, MonitoringState {
  readonly voters: readonly Voter[];
  /** The index of the monitor that gets the next heartbeat. */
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

/** The peer that this event shows to be running, if that incarnation of it is watched. */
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
  // `concat` takes several times as long.
  const intervalsMs = knownMs.slice(1 - WINDOW);
  intervalsMs.push(intervalMs);
  return intervalsMs;
};

/** The record of a peer after a sign of life. */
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

/** Time during which this node stalled does not count as a peer's silence. */
const excuseStall = ({ peers }: Context, lateMs: number, now: number): Context['peers'] =>
  Object.fromEntries(
    Object.entries(peers).map(([peer, watched]) => {
      return [peer, { ...watched, lastAt: Math.min(now, watched.lastAt + lateMs) }];
    }),
  );

/** Checks all peers whose silence has a consequence now. Failed peers are no longer watched. */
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
    /** In a large view, only the leader's multicast tells all nodes that it steps down. */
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
    /** Recomputes for all peers how often heartbeats are due and how long they may be silent. */
    takeTiming: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'contract.changed');
      const { timing } = event;
      const { peers } = reassign({ ...context, timing }, event.at);
      enqueue.assign({ timing, peers });
      // Not in the past, because a check that is late makes this node doubt itself.
      for (const output of nextWake({ timing, peers }, event.at)) enqueue.emit(output);
    }),
    /** All nodes watch the leader, because an election depends on its silence. */
    noteLeader: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['election.elected', 'election.lost']);
      const isElected = event.type === 'election.elected';
      const [leader, term] = isElected ? [event.leader, event.term] : [null, context.term];
      const { peers, outputs } = reassign({ ...context, leader }, event.at);
      enqueue.assign({ leader, term, peers });
      for (const output of outputs) enqueue.emit(output);
    }),
    /** The leader's view lacks this peer, so it is probed. */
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
    /** Takes a sign of life, from the peer itself or through a helper. */
    noteSignOfLife: assign(({ context, event }) => {
      assertEvent(event, SIGNS_OF_LIFE);
      const known = watchedIn(context, event);
      if (!known) return {};
      const { peer, watched } = known;
      if (watched.why === 'doubt') return { peers: withoutKey(context.peers, peer) };
      return { peers: withKey(context.peers, peer, recordSignOfLife(context, watched, event)) };
    }),
    /** The peer is no longer suspected and is checked at the usual times again. */
    clearSuspicion: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, SIGNS_OF_LIFE);
      const known = watchedIn(context, event);
      if (!known) return;
      const { peer, watched } = known;
      enqueue.emit({ type: 'detector.cleared', peer });
      const peers = { ...context.peers, [peer]: recordSignOfLife(context, watched, event) };
      for (const output of nextWake({ ...context, peers })) enqueue.emit(output);
    }),
    /** Checks silent peers, or, after a stall of this node, excuses them. */
    checkSilence: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'clock.due');
      const { timing } = context;
      const lateMs = event.at - event.atMs;
      const isLate = lateMs > STALL_MS;
      const [next] = nextWake(context);
      // Mostly the peer that this check was for has been heard since.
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
     * After a reset connection the peer is probed. A refused one is evidence that its process is
     * gone.
     */
    judgeConnectionLoss: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'wire.lost');
      const { peer, why } = event;
      if (!entryIn(context.ring, peer)) return;
      if (why === 'reset') enqueue.emit(probeOf(peer));
      if (why !== 'refused') return;
      const reason = 'its host answers, but nobody listens there: the process is gone';
      const watched = lookUp(context.peers, peer);
      if (watched?.standing === 'trusted') {
        const arrivals = arrivalsAt(context.timing, watched);
        const phi = Math.max(0, phiAfter(event.at - watched.lastAt, arrivals));
        enqueue.emit({ type: 'detector.suspected', peer, reason, phi });
      }
      for (const output of failureEvents(context, peer, reason)) enqueue.emit(output);
    }),
    /**
     * Fails a peer that its monitor has failed, unless this node received something from it
     * recently.
     */
    applyFailureReport: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.obituary');
      const { peer, peerIncarnation, from } = event;
      const life = entryIn(context.ring, peer);
      if (peer === context.id || life?.incarnation !== peerIncarnation) return;
      const watched = lookUp(context.peers, peer);
      const { heartbeatTimeoutMs } = context.timing;
      if (watched && event.at - watched.lastAt <= heartbeatTimeoutMs / 2) return;
      const reason = `${event.reason} (says ${from})`;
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
    /** A node without a group sends no heartbeats. */
    quiet: { on: { 'genesis.formed': 'beating' } },
    beating: {
      entry: 'sendHeartbeat',
      after: { beat: { target: 'beating', reenter: true } },
      on: {
        // A new leader sends its first heartbeat at once, because it ends the other candidates'
        // waiting.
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
