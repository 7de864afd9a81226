/**
 * Clock synchronisation. Provides a cluster time, so that a deadline means the same on every node
 * and leases, such as a district's permissions to show green, do not overlap. Within one Raft
 * term, cluster time is the leader's monotonic clock plus an offset. A new leader keeps the offset
 * that it last estimated, so that cluster time does not jump on a leader change. Wall clocks are
 * not used. The messages only carry readings of them for `time-base/timebase.ts`, as distances from
 * cluster time, so that the delay of a message does not matter.
 *
 * A node estimates the offset from the best of its recent round trips to the leader (Cristian,
 * "Probabilistic clock synchronization", Distributed Computing 1989). The error bound is half the
 * round-trip time, plus the maximum drift of both clocks since the request was sent. Estimates from
 * earlier terms are retained, because each lease is timed by the clock of the leader that granted
 * it. Those estimates are free-running: they receive no new samples.
 *
 * A response carries the requester's incarnation, because each process measures time from its own
 * start. Only the leader responds, once per request. A response that matches no pending request is
 * ignored, because only the requester can verify the send time.
 *
 * All estimates are discarded when a clock pauses or jumps, which is detected when the host reports
 * it or when a sample differs from the estimate by more than both error bounds combined. Responses
 * to earlier requests are then ignored, because they may have been queued on this host while its
 * clock was paused and would show a falsely short round trip.
 *
 * Proof of reachability: after joining, a node waits until all leases from any previous cluster
 * have expired. From then on, each of its requests echoes the time in the leader's last response.
 * This proves to the leader, on its own clock and regardless of message delays, that the node was
 * reachable in this cluster at that time or later.
 *
 * Rejected alternatives for this proof:
 * - Leases that nodes grant and renew. They need a persisted promise on each node and a second kind
 *   of timer to achieve the same bound.
 * - The failure detector, which shows which nodes are suspected but not when a node was in the
 *   cluster.
 */
import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { LocalClock } from '../../../protocol/cluster/time-base.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { boundAt, type Estimate, type Sample, withEstimate } from './clock-estimate.ts';

/** Maximum number of pending time requests, enough to cover the last few seconds. */
const PENDING_REQUESTS_MAX = 8;
/**
 * Number of round-trip samples retained. The sample with the smallest error bound determines the
 * offset.
 */
const SAMPLES_MAX = 8;
export interface TimekeeperInput {
  readonly id: string;
  readonly incarnation: number;
  readonly timing: Timing;
}

export interface Context extends TimekeeperInput {
  readonly leader: string | null;
  readonly term: number;
  /** Recent round-trip samples of the current leader's clock. */
  readonly samples: readonly Sample[];
  /** Clock estimates for the most recent leader terms, oldest first. */
  readonly estimates: readonly Estimate[];
  /**
   * True once this node has been a member long enough that every right-of-way lease (permission to
   * show green) from any previous cluster has expired.
   */
  readonly settled: boolean;
  /**
   * The cluster time that the current leader reported in its last response, or null if that leader
   * has not responded yet.
   */
  readonly lastLeaderTimeMs: number | null;
  /** Send times of the pending time requests. A response that matches none of them is invalid. */
  readonly pendingRequests: readonly number[];
  /**
   * Time at which the clock estimates were last discarded, or null if they never were. Responses to
   * time requests sent before then are ignored.
   */
  readonly discardedAtMs: number | null;
  /** The host's clock and the local time in use, relative to the node's clock, if they are known. */
  readonly host?: LocalClock | undefined;
  readonly local?: LocalClock | undefined;
  readonly isConfirmed?: boolean | undefined;
}

export type Events =
  | InboundMessageOf<'timekeeper.ask' | 'timekeeper.tell'>
  | FactOf<'election.elected' | 'holder.settled' | 'clock.due' | 'clock.jumped'>
  | FactOf<'contract.changed' | 'clock.sampled' | 'timebase.changed'>;

const TIMER_ID = 'timekeeper:ask';

type TimeResponse = InboundMessageOf<'timekeeper.tell'>;

const computeSample = ({ sentMs, groupMs, at }: TimeResponse): Sample => {
  const boundMs = (at - sentMs) / 2;
  // Timestamp the sample with the request's send time. The leader read its clock at an unknown time
  // after that, so drift must be counted from the send time.
  return { offsetMs: groupMs - sentMs - boundMs, boundMs, takenMs: sentMs };
};

/**
 * True if a new sample and the current estimate differ by more than their combined error bounds,
 * which means that a clock has jumped.
 */
const contradictsEstimate = (
  { estimates, term, timing }: Context,
  response: TimeResponse,
): boolean => {
  const existing = estimates.find((estimate) => estimate.term === term);
  if (!existing) return false;
  const { offsetMs, boundMs } = computeSample(response);
  return Math.abs(offsetMs - existing.offsetMs) > boundMs + boundAt(existing, response.at, timing);
};

const addSample = (
  { term, timing, ...context }: Context,
  response: TimeResponse,
): Partial<Context> => {
  const samples = [...context.samples.slice(1 - SAMPLES_MAX), computeSample(response)];
  const existing = context.estimates.filter((estimate) => estimate.term === term);
  const bound = (sample: Sample) => boundAt(sample, response.at, timing);
  // The current clock estimate may be older than the recent samples and still have the smallest
  // error bound.
  const best = [...existing, ...samples].reduce((a, b) => (bound(b) < bound(a) ? b : a));
  const estimates = withEstimate(context.estimates, { ...best, term, isOwn: false });
  const pendingRequests = context.pendingRequests.filter((sentMs) => sentMs !== response.sentMs);
  return { samples, estimates, pendingRequests, lastLeaderTimeMs: response.groupMs };
};

/**
 * Takes the first three samples at ten times the normal rate, so that the estimate converges quickly.
 * That rate halves with each unanswered request after the third, because on a slow link the requests
 * would otherwise displace each other before their responses arrive.
 */
const computeRequestIntervalMs = ({ timing, samples, pendingRequests }: Context): number => {
  const answeredMs = Math.max(...samples.map(({ takenMs }) => takenMs));
  const unanswered = pendingRequests.filter((sentMs) => sentMs > answeredMs);
  const backoff = 2 ** Math.max(0, unanswered.length - 3);
  return samples.length < 3
    ? Math.min((timing.timeSyncMs / 10) * backoff, timing.timeSyncMs)
    : timing.timeSyncMs;
};

const unsyncedState = { pendingRequests: [], samples: [], estimates: [], lastLeaderTimeMs: null };

const toClusterTime = (clock: LocalClock | undefined, estimate: Estimate | undefined) =>
  clock && estimate && { ...clock, aheadMs: clock.aheadMs - estimate.offsetMs };

const buildSyncedEvents = (
  { estimates, timing }: Context,
  { local, isConfirmed, at }: TimeResponse,
): Emitted[] => {
  const last = estimates.at(-1);
  if (!last) return [];
  const { term, offsetMs } = last;
  const boundMs = boundAt(last, at, timing);
  return [
    {
      type: 'timekeeper.synced',
      offsetMs,
      boundMs,
      term,
      isOwn: false,
      ...(local && { local }),
      ...(isConfirmed && { isConfirmed }),
    },
  ];
};

/**
 * Synchronises the node with the leader's clock by Cristian's algorithm. Emits `timekeeper.synced`
 * with the offset and its error bound, and `timekeeper.voided` when a clock pauses or jumps.
 */
export const timekeeperMachine = setup({
  types: {} as { input: TimekeeperInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isRequestDue: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === TIMER_ID;
    },
    /**
     * True if the response comes from the current leader and matches a pending request from this
     * node's current incarnation. Earlier incarnations measured time from a different origin.
     */
    isValidResponse: ({ context, event }) => {
      assertEvent(event, 'timekeeper.tell');
      return (
        context.pendingRequests.includes(event.sentMs) &&
        (context.discardedAtMs === null || event.sentMs > context.discardedAtMs) &&
        event.term === context.term &&
        event.from === context.leader &&
        event.life === context.incarnation &&
        event.sentMs <= event.at
      );
    },
    contradictsEstimate: ({ context, event }) => {
      assertEvent(event, 'timekeeper.tell');
      return contradictsEstimate(context, event);
    },
    revealsClockJump: and(['isValidResponse', 'contradictsEstimate']),
  },
  actions: {
    recordLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return {
        leader: event.leader,
        term: event.term,
        pendingRequests: [],
        samples: [],
        lastLeaderTimeMs: null,
      };
    }),
    /**
     * Makes this new leader's clock the source of cluster time. The last known clock offset is
     * kept, so that cluster time does not jump.
     */
    startTimescale: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.elected');
      const { estimates, timing } = context;
      const { term, at } = event;
      const before = estimates.at(-1);
      const offsetMs = before?.offsetMs ?? 0;
      const own = { term, offsetMs, boundMs: 0, takenMs: at, isOwn: true };
      enqueue.assign({ estimates: withEstimate(estimates, own) });
      const related = estimates.toReversed().map((existing) => ({
        term: existing.term,
        boundMs: Math.abs(offsetMs - existing.offsetMs) + boundAt(existing, at, timing),
      }));
      enqueue.emit({ type: 'timekeeper.kept', term, offsetMs, related });
      enqueue.emit({ type: 'timekeeper.synced', offsetMs, boundMs: 0, term, isOwn: true });
    }),
    requestTime: enqueueActions(({ context, event, enqueue }) => {
      const { leader, term, settled, lastLeaderTimeMs } = context;
      if (leader === null) return;
      enqueue.assign({
        pendingRequests: [...context.pendingRequests.slice(1 - PENDING_REQUESTS_MAX), event.at],
      });
      const echo =
        settled && lastLeaderTimeMs !== null ? { heard: { term, groupMs: lastLeaderTimeMs } } : {};
      const estimate = context.estimates.find((one) => one.term === term);
      const host = toClusterTime(context.host, estimate);
      const local = context.isConfirmed && toClusterTime(context.local, estimate);
      const message = {
        type: 'timekeeper.ask' as const,
        sentMs: event.at,
        ...echo,
        ...(host && { host }),
        ...(local && { local }),
      };
      enqueue.emit({ type: 'wire.send', to: leader, message });
    }),
    scheduleRequest: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: TIMER_ID,
      atMs: event.at + computeRequestIntervalMs(context),
    })),
    replyWithTime: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'timekeeper.ask');
      const { term } = context;
      const groupMs = event.at + (context.estimates.at(-1)?.offsetMs ?? 0);
      const local = toClusterTime(context.local, context.estimates.at(-1));
      const message = {
        type: 'timekeeper.tell' as const,
        term,
        sentMs: event.sentMs,
        groupMs,
        life: event.incarnation,
        ...(local && { local }),
        ...(local && context.isConfirmed && { isConfirmed: true }),
      };
      enqueue.emit({ type: 'wire.send', to: event.from, message });
      const { heard: echo, from: peer } = event;
      if (echo?.term !== term || echo.groupMs > groupMs) return;
      enqueue.emit({ type: 'timekeeper.present', peer, term, sinceMs: echo.groupMs });
    }),
    recordSample: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'timekeeper.tell');
      const next = addSample(context, event);
      enqueue.assign(next);
      for (const emitted of buildSyncedEvents({ ...context, ...next }, event))
        enqueue.emit(emitted);
    }),
    discardEstimates: enqueueActions(({ event, enqueue }) => {
      const reason =
        event.type === 'clock.jumped'
          ? `the local clock paused or jumped by ${Math.round(event.byMs)} ms`
          : 'a time sample from the leader contradicts the current clock estimate';
      enqueue.assign({ ...unsyncedState, discardedAtMs: event.at });
      enqueue.emit({ type: 'timekeeper.voided', reason });
    }),
  },
}).createMachine({
  id: 'timekeeper',
  description: "Synchronises cluster time with the leader's clock by Cristian's algorithm.",
  context: ({ input }) => ({
    ...input,
    ...unsyncedState,
    leader: null,
    term: 0,
    settled: false,
    discardedAtMs: null,
  }),
  initial: 'unsynced',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'election.elected': [
      {
        description: 'This node was elected leader.',
        guard: 'isSelfElected',
        target: '.keeping',
        actions: 'recordLeader',
      },
      {
        description: 'Another node was elected leader.',
        target: '.asking',
        actions: 'recordLeader',
      },
    ],
    'clock.sampled': {
      description: "Records the host's clock, for the next request.",
      actions: assign({ host: ({ event }) => event.host }),
    },
    'timebase.changed': {
      description: 'Records the local time, for the next message.',
      actions: assign(({ event: { local, isConfirmed } }) => ({ local, isConfirmed })),
    },
    'holder.settled': {
      description: 'All right-of-way leases of any previous cluster have expired.',
      actions: assign({ settled: true }),
    },
    'clock.jumped': {
      description: 'The local clock jumped: discards all estimates.',
      actions: 'discardEstimates',
    },
  },
  states: {
    unsynced: { description: 'Neither requests nor serves the time until a leader is elected.' },
    asking: {
      description: "Estimates the offset of the leader's clock from round trips.",
      entry: ['requestTime', 'scheduleRequest'],
      on: {
        'clock.due': {
          description: 'Sends the periodic time request.',
          guard: 'isRequestDue',
          actions: ['requestTime', 'scheduleRequest'],
        },
        'clock.jumped': {
          description: 'The local clock jumped: synchronises from scratch.',
          target: 'asking',
          reenter: true,
          actions: 'discardEstimates',
        },
        'timekeeper.tell': [
          {
            description: 'Time response beyond the error bounds: starts from scratch.',
            guard: 'revealsClockJump',
            target: 'asking',
            reenter: true,
            actions: 'discardEstimates',
          },
          {
            description: 'Time response: updates the offset and its error bound.',
            guard: 'isValidResponse',
            actions: 'recordSample',
          },
        ],
      },
    },
    keeping: {
      description: "This leader's clock defines cluster time.",
      entry: 'startTimescale',
      on: {
        'timekeeper.ask': {
          description: 'Time request: responds with cluster time.',
          actions: 'replyWithTime',
        },
        // The leader's clock defines cluster time, which must not jump. After a clock jump, the
        // leader stops answering time requests for the rest of its term.
        'clock.jumped': {
          description: 'The local clock jumped: stops serving the time.',
          target: 'unsynced',
          actions: 'discardEstimates',
        },
      },
    },
  },
});
