/**
 * Runs on the leader, and keeps the schedule of every shared intersection committed ahead of time.
 * The leader first records its clock in the log as the time reference for its term. It then
 * proposes right-of-way leases (time intervals in which a signal group may show green), one stage
 * at a time (`next-grant.ts`).
 *
 * Whether a lease may be granted depends only on the log (`commands/right-of-way.ts`). Each
 * lease is validated when it is proposed and again when it is applied. Four values from this
 * machine cannot be validated against the log: the time at which the leader recorded its clock
 * (`startMs`), the current time (`nowMs`), the bound on the difference from an earlier leader's
 * clock, and the last time at which each node was known to be in this cluster.
 *
 * Lease times are never converted from one leader's clock to another's. Each lease is evaluated
 * with the clock error bound, maximum lookahead and drift limit that its leader recorded. In a
 * district without shared intersections, this machine records nothing and stays idle.
 *
 * Rejected alternatives:
 * - Rewriting leases when the leader changes. The offset between two leaders' clocks is never known
 *   exactly.
 * - Reading the clock error bound, maximum lookahead and drift limit from the active cluster
 *   configuration. Two configurations would evaluate the same lease differently.
 */

import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import { maxDriftMs, type Timing } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { lookUp, withoutKey } from '../../collections/immutable-map.ts';
import { findChangeover } from '../../district/commands/changeovers.ts';
import { findFlashOrder } from '../../district/commands/flash-intervals.ts';
import { newestTimescaleOf } from '../../district/commands/right-of-way.ts';
import type { CallTiming } from '../../district/orders/active-calls.ts';
import { applyEventToState, initialState } from '../../district/replicated-state/apply-command.ts';
import type { ScheduleView } from './grant.ts';
import { computeNextFlashInterval } from './next-flash-interval.ts';
import { computeNextGrant } from './next-grant.ts';
import { type ReceivedTimes, updateReceivedTimes } from './preemptions.ts';
import {
  type CabinetReports,
  createClearCommands,
  findPreemptionRequest,
  findStageOrderRequest,
  findTransitCall,
  hasUnavailableLamps,
  listPedestrianCalls,
  type TransitVehicle,
  updateCabinetReports,
  updateTransitVehicles,
} from './requests.ts';
import { type Deadlines, updateDeadlines } from './waiting-limit.ts';

export interface ScheduleInput extends CallTiming {
  readonly id: string;
  readonly timing: Timing;
}

/**
 * The reference clock that this node provides while it is the leader. The start and end times of
 * all right-of-way leases that the node grants refer to this clock.
 */
export interface LeaderTimescale {
  readonly term: number;
  readonly offsetMs: number;
  readonly startedAtMs: number;
  /**
   * Bounds on the difference between this leader's clock and the clocks of earlier leaders, most
   * recent first.
   */
  readonly related: readonly { readonly term: number; readonly boundMs: number }[];
}

export interface Context extends ScheduleInput {
  readonly state: State;
  readonly timescale: LeaderTimescale | null;
  /** The time in which the plan's cycles count, minus the node's clock. Default: cluster time. */
  readonly planOffsetMs?: number | undefined;
  /**
   * For each node, the last time on this leader's clock at which the node is known to have been in
   * this cluster.
   */
  readonly present: Readonly<Record<string, number>>;
  /** The peers in the membership view, sorted by id. */
  readonly peers: readonly string[];
  /**
   * True once this node has been in the cluster long enough for all greens granted by any previous
   * cluster to have expired.
   */
  readonly hasSettled: boolean;
  readonly preemptionsReceivedAt: ReceivedTimes;
  /** The approaching transit vehicles that have requested priority. */
  readonly transits: readonly TransitVehicle[];
  /** The latest report of pedestrian calls and lamp availability from each node. */
  readonly cabinets: CabinetReports;
  /**
   * The waiting limits of the signal groups of each shared intersection, on this leader's clock.
   */
  readonly deadlines: Readonly<Record<string, Deadlines>>;
  readonly ticket: number;
  /**
   * The proposals that await a response, each with its request id and send time. The key is usually
   * the id of the affected intersection.
   */
  readonly pendingProposals: Readonly<
    Record<string, { readonly ticket: number; readonly atMs: number }>
  >;
}

export type Events =
  | InboundMessageOf<'demand.tell'>
  | FactOf<'demand.changed'>
  | FactOf<'timekeeper.kept' | 'timekeeper.present' | 'holder.settled'>
  | FactOf<'membership.joined' | 'membership.left'>
  | FactOf<'election.elected' | 'election.lost' | 'clock.jumped' | 'clock.due'>
  | FactOf<'replica.committed' | 'replica.restored' | 'replica.answered' | 'calls.started'>
  | FactOf<'contract.changed' | 'timebase.changed'>;

const PROPOSAL_TIMER = 'schedule:look';
/**
 * The key in `pendingProposals` for the proposal that records this leader's clock in the log. It
 * cannot clash with an intersection id, because ids contain no spaces.
 */
const OPEN_TIMESCALE_KEY = 'the timescale';

const sharedIntersectionsOf = (state: State): Intersection[] =>
  intersectionsOf(state).filter(isShared);

const createOpenTimescaleCommand = (
  { timing, state }: Context,
  timescale: LeaderTimescale,
  nowMs: number,
): Command => {
  const { term, offsetMs, startedAtMs, related } = timescale;
  const to = related.find((one) => state.timescales?.some((scale) => scale.term === one.term));
  const accumulatedDriftMs = maxDriftMs(nowMs - startedAtMs, timing.clockDriftPpmMax);
  return {
    kind: 'timescale.open',
    term,
    startMs: nowMs + offsetMs,
    clockBoundMs: timing.clockBoundMsMax,
    horizonMs: timing.rightHorizonMs,
    driftPpm: timing.clockDriftPpmMax,
    ...(to && { to: { ...to, boundMs: to.boundMs + accumulatedDriftMs } }),
  };
};

/** Returns the deadlines of all shared intersections at `nowMs`, a time on the node's clock. */
const computeDeadlines = (context: Context, nowMs: number): Context['deadlines'] => {
  const { state, timescale, timing } = context;
  if (!timescale || newestTimescaleOf(state)?.term !== timescale.term) return {};
  const view = { state, timing, nowMs: nowMs + timescale.offsetMs };
  return Object.fromEntries(
    sharedIntersectionsOf(state).map((intersection) => {
      const before = lookUp(context.deadlines, intersection.id) ?? {};
      const walks = listPedestrianCalls(context, intersection, nowMs);
      return [intersection.id, updateDeadlines(view, intersection, { before, walks })];
    }),
  );
};

/** Returns the commands to propose now, each paired with its key in `pendingProposals`. */
const collectProposals = (context: Context, nowMs: number): [string, Command][] => {
  const { state, timescale, timing, id, peers, hasSettled } = context;
  const shared = sharedIntersectionsOf(state);
  if (!timescale || shared.length === 0) return [];
  if (newestTimescaleOf(state)?.term !== timescale.term)
    return [[OPEN_TIMESCALE_KEY, createOpenTimescaleCommand(context, timescale, nowMs)]];
  const clusterTimeMs = nowMs + timescale.offsetMs;
  const present = hasSettled ? { ...context.present, [id]: clusterTimeMs } : context.present;
  const availableNodes = [...peers, id].filter(
    (node) => !hasUnavailableLamps(context, node, nowMs),
  );
  const planOffsetMs = (context.planOffsetMs ?? timescale.offsetMs) - timescale.offsetMs;
  const view: ScheduleView = {
    state,
    timing,
    nowMs: clusterTimeMs,
    planOffsetMs,
    present,
    availableNodes,
  };
  return shared.flatMap((intersection): [string, Command][] => {
    if (findChangeover(state, intersection.id)) return [];
    if (findFlashOrder(state, intersection.id)) {
      const flashInterval = computeNextFlashInterval(view, intersection);
      return flashInterval ? [[intersection.id, flashInterval]] : [];
    }
    const preemption = findPreemptionRequest(context, intersection, nowMs);
    const transit = findTransitCall(context, intersection, nowMs);
    const walks = listPedestrianCalls(context, intersection, nowMs);
    const request = preemption ?? findStageOrderRequest(state, intersection);
    const deadlines = lookUp(context.deadlines, intersection.id) ?? {};
    const grant = computeNextGrant(view, intersection, {
      caller: request,
      transit,
      walks,
      deadlines,
    });
    const clearCommands = createClearCommands(context, { intersection, view, preemption, nowMs });
    return [...clearCommands, ...(grant ? [[intersection.id, grant] as [string, Command]] : [])];
  });
};

const isPending = (
  { pendingProposals, timing }: Context,
  subject: string,
  nowMs: number,
): boolean =>
  nowMs - (lookUp(pendingProposals, subject)?.atMs ?? Number.NEGATIVE_INFINITY) <
  2 * timing.retryMs;

/**
 * Schedules the shared intersections while this node is the leader. Records this leader's clock in
 * the log as the time reference for its term, and proposes right-of-way leases ahead of time
 * with `replica.request` events. Takes the plan, preemptions, transit calls, pedestrian calls and
 * operator overrides into account.
 *
 * @example
 * ```ts
 * const [start] = initialTransition(scheduleMachine, { id: 'n1', timing });
 * ```
 */
export const scheduleMachine = setup({
  types: {} as { input: ScheduleInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isProposalTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === PROPOSAL_TIMER;
    },
    isOtherLeader: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader !== context.id;
    },
    hasSharedIntersections: ({ context }) => sharedIntersectionsOf(context.state).length > 0,
    affectsSchedule: ({ event }) => {
      assertEvent(event, 'replica.committed');
      return ['right.', 'timescale.', 'preempt.', 'priority.', 'order.'].some((owner) =>
        event.command.kind.startsWith(owner),
      );
    },
    isRejection: ({ event }) => {
      assertEvent(event, 'replica.answered');
      return event.owner === 'schedule' && event.problems.length > 0;
    },
  },
  actions: {
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = applyEventToState(context.state, event);
      const preemptionsReceivedAt = updateReceivedTimes(context, state, event);
      if (event.type === 'replica.restored') return { state, preemptionsReceivedAt };
      const { command } = event;
      const subject =
        command.kind === 'timescale.open'
          ? OPEN_TIMESCALE_KEY
          : command.kind === 'right.grant' || command.kind === 'right.rest'
            ? command.intersection
            : null;
      const pendingProposals =
        subject === null ? context.pendingProposals : withoutKey(context.pendingProposals, subject);
      return {
        state,
        pendingProposals,
        preemptionsReceivedAt,
        transits: updateTransitVehicles(context, event),
      };
    }),
    startCall: assign(({ context, event }) => {
      assertEvent(event, 'calls.started');
      return {
        preemptionsReceivedAt: updateReceivedTimes(context, context.state, event),
        transits: updateTransitVehicles(context, event),
      };
    }),
    updatePeers: assign(({ context, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      if (event.type === 'membership.joined') {
        const others = context.peers.filter((peer) => peer !== event.peer);
        return { peers: [...others, event.peer].sort() };
      }
      return { peers: context.peers.filter((peer) => peer !== event.peer) };
    }),
    startTimescale: assign(({ event }) => {
      assertEvent(event, 'timekeeper.kept');
      const { term, offsetMs, related, at: startedAtMs } = event;
      return {
        timescale: { term, offsetMs, startedAtMs, related },
        present: {},
        deadlines: {},
        pendingProposals: {},
      };
    }),
    recordPresence: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.present');
      if (event.term !== context.timescale?.term) return {};
      const { peer, sinceMs } = event;
      const before = lookUp(context.present, peer) ?? Number.NEGATIVE_INFINITY;
      return { present: { ...context.present, [peer]: Math.max(before, sinceMs) } };
    }),
    recordCabinetReport: assign(({ context, event }) => {
      assertEvent(event, ['demand.tell', 'demand.changed']);
      return { cabinets: updateCabinetReports(context, event) };
    }),
    dropRejectedProposal: assign(({ context, event }) => {
      assertEvent(event, 'replica.answered');
      const { ticket } = event;
      const remaining = Object.entries(context.pendingProposals).filter(
        ([, proposal]) => proposal.ticket !== ticket,
      );
      return { pendingProposals: Object.fromEntries(remaining) };
    }),
    propose: enqueueActions(({ context, event, enqueue }) => {
      let { ticket, pendingProposals } = context;
      const deadlines = computeDeadlines(context, event.at);
      for (const [subject, command] of collectProposals({ ...context, deadlines }, event.at)) {
        if (isPending(context, subject, event.at)) continue;
        ticket += 1;
        pendingProposals = { ...pendingProposals, [subject]: { ticket, atMs: event.at } };
        enqueue.emit({ type: 'replica.request', owner: 'schedule', ticket, command });
      }
      enqueue.assign({ ticket, pendingProposals, deadlines });
    }),
    startProposalTimer: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: PROPOSAL_TIMER,
      atMs: event.at + context.timing.retryMs,
    })),
  },
}).createMachine({
  id: 'schedule',
  description: 'Grants right-of-way leases at shared intersections while this node is the leader.',
  context: ({ input }) => ({
    ...input,
    state: initialState([]),
    timescale: null,
    present: {},
    peers: [],
    hasSettled: false,
    preemptionsReceivedAt: {},
    transits: [],
    cabinets: {},
    deadlines: {},
    ticket: 0,
    pendingProposals: {},
  }),
  initial: 'following',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'timebase.changed': {
      description: 'Records the offset of cycle time.',
      actions: assign({ planOffsetMs: ({ event }) => event.planOffsetMs }),
    },
    'membership.joined': { description: 'Records that the peer is live.', actions: 'updatePeers' },
    'membership.left': { description: 'Records that the peer has left.', actions: 'updatePeers' },
    'replica.committed': { description: 'Applies a committed entry.', actions: 'applyEntry' },
    'replica.restored': {
      description: 'Restores the state from a snapshot.',
      actions: 'applyEntry',
    },
    'calls.started': { description: 'Records the age of a call.', actions: 'startCall' },
    'demand.tell': {
      description: "Records a peer's pedestrian calls and lamp availability.",
      actions: 'recordCabinetReport',
    },
    'demand.changed': {
      description: "Records this node's pedestrian calls and lamp availability.",
      actions: 'recordCabinetReport',
    },
    'holder.settled': {
      description: 'All right-of-way leases of any previous cluster have expired.',
      actions: assign({ hasSettled: true }),
    },
    'timekeeper.kept': {
      description: 'This node is the leader, and its clock defines cluster time.',
      target: '.idle',
      actions: 'startTimescale',
    },
    'election.elected': {
      description: 'Another node was elected leader.',
      guard: 'isOtherLeader',
      target: '.following',
    },
    'election.lost': { description: 'No leader is known any more.', target: '.following' },
    'clock.jumped': {
      description: 'The local clock jumped: grants no more leases in this term.',
      target: '.following',
    },
  },
  states: {
    following: {
      description: 'This node grants no leases.',
      entry: assign({ timescale: null, deadlines: {} }),
    },
    idle: {
      description: 'This node is the leader, but the district has no shared intersections.',
      always: {
        description: 'The district has a shared intersection.',
        guard: 'hasSharedIntersections',
        target: 'scheduling',
      },
      on: {
        'replica.committed': { description: 'Applies a committed entry.', actions: 'applyEntry' },
      },
    },
    scheduling: {
      description: 'Proposes leases ahead of time, one stage at a time.',
      entry: ['propose', 'startProposalTimer'],
      on: {
        'clock.due': {
          description: 'Proposes the leases that are due.',
          guard: 'isProposalTimer',
          actions: ['propose', 'startProposalTimer'],
        },
        'calls.started': {
          description: 'A call starts: proposes what is due.',
          actions: ['startCall', 'propose'],
        },
        'timekeeper.present': {
          description: 'Records when a peer was last known to be in this cluster.',
          actions: 'recordPresence',
        },
        'replica.answered': {
          description: 'A proposal was rejected, and may be made again.',
          guard: 'isRejection',
          actions: 'dropRejectedProposal',
        },
        'replica.committed': [
          {
            description: 'A lease, call or override is committed: proposes what is due.',
            guard: 'affectsSchedule',
            actions: ['applyEntry', 'propose'],
          },
          { description: 'Applies a committed entry.', actions: 'applyEntry' },
        ],
      },
    },
  },
});
