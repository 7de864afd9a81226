/**
 * Runs on the leader, and keeps the schedule of every shared intersection committed ahead of time.
 * The leader opens the timescale of its term, and proposes rights of way on that timescale, one
 * stage at a time (`next-grant.ts`).
 *
 * Whether a right may be granted depends only on the log (`replicated-state/right-of-way.ts`). Each
 * grant is validated when it is proposed and again when it is applied. Four values from this
 * machine cannot be validated against the log: the start of the timescale (`startMs`), the current
 * time on it (`nowMs`), the bound on its difference from an earlier timescale, and the last time at
 * which each node was present.
 *
 * A timescale is the clock of one leader, and times are never converted between timescales. Each
 * right is evaluated with the clock bound, horizon and drift that its timescale was opened with. In
 * a district without shared intersections, no timescale is opened and this machine stays idle.
 *
 * Rejected alternatives:
 * - Rewriting rights when the leader changes. The offset between timescales is never known exactly.
 * - Reading the clock bound, horizon and drift from the active cluster configuration. Two
 *   configurations would evaluate the same right differently.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactAs, HeardAs } from '../../protocol/cluster/event.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { lookUp, withoutKey } from '../collections/immutable-map.ts';
import { initialState, intersectionsOf, stateAfter } from '../replicated-state/apply-command.ts';
import { restOrderAt } from '../replicated-state/rest.ts';
import { driftMs, newestOf } from '../replicated-state/right-of-way.ts';
import type { Outlook } from './grant.ts';
import { nextGrant } from './next-grant.ts';
import { nextRest } from './next-rest.ts';
import { type ReceivedTimes, receivedTimes } from './preemptions.ts';
import {
  type Cabinets,
  cabinetsAfter,
  callerAt,
  callsToClear,
  hasDarkLamps,
  orderedStageAt,
  pedestrianCallsAt,
  type TransitVehicle,
  transitAt,
  transitsAfter,
} from './requests.ts';

export interface ScheduleInput {
  readonly id: string;
  readonly timing: Timing;
}

/** The timescale that this node defines while it is the leader. */
export interface Timescale {
  readonly term: number;
  readonly offsetMs: number;
  readonly keptAt: number;
  /** Bounds on the difference between this timescale and earlier timescales, most recent first. */
  readonly related: readonly { readonly term: number; readonly boundMs: number }[];
}

export interface Context extends ScheduleInput {
  readonly state: State;
  readonly kept: Timescale | null;
  /**
   * For each node, the last time on this term's timescale at which it is known to have been
   * present.
   */
  readonly present: Readonly<Record<string, number>>;
  /** The peers in the membership view, sorted by id. */
  readonly peers: readonly string[];
  /** True if this node has settled in this cluster. */
  readonly settled: boolean;
  readonly heard: ReceivedTimes;
  /** The approaching transit vehicles that have requested priority. */
  readonly transits: readonly TransitVehicle[];
  /** The latest cabinet report from each node. */
  readonly cabinets: Cabinets;
  readonly ticket: number;
  /**
   * The outstanding proposals, keyed by subject, each with its ticket and the time at which it was
   * sent.
   */
  readonly asked: Readonly<Record<string, { readonly ticket: number; readonly atMs: number }>>;
}

export type Events =
  | HeardAs<'demand.tell'>
  | FactAs<'demand.changed'>
  | FactAs<'timekeeper.kept' | 'timekeeper.present' | 'holder.settled'>
  | FactAs<'membership.joined' | 'membership.left'>
  | FactAs<'election.elected' | 'election.lost' | 'clock.jumped' | 'clock.due'>
  | FactAs<'replica.committed' | 'replica.restored' | 'replica.answered'>
  | FactAs<'contract.changed'>;

const WAKE = 'schedule:look';
/**
 * The key in `pendingProposals` for the proposal that opens a timescale. It cannot clash with an
 * intersection id, because ids contain no spaces.
 */
const OPENING = 'the timescale';

const sharedOf = (state: State): Intersection[] => intersectionsOf(state).filter(isShared);

const openTimescale = ({ timing, state }: Context, kept: Timescale, nowMs: number): Command => {
  const { term, offsetMs, keptAt, related } = kept;
  const to = related.find((one) => state.timescales?.some((scale) => scale.term === one.term));
  const grownMs = driftMs(nowMs - keptAt, timing.clockDriftPpmMax);
  return {
    kind: 'timescale.open',
    term,
    startMs: nowMs + offsetMs,
    clockBoundMs: timing.clockBoundMsMax,
    horizonMs: timing.rightHorizonMs,
    driftPpm: timing.clockDriftPpmMax,
    ...(to && { to: { ...to, boundMs: to.boundMs + grownMs } }),
  };
};

/** Returns the commands to propose now, each paired with its key in `pendingProposals`. */
const proposals = (context: Context, nowMs: number): [string, Command][] => {
  const { state, kept, timing, id, peers, settled } = context;
  const shared = sharedOf(state);
  if (!kept || shared.length === 0) return [];
  if (newestOf(state)?.term !== kept.term) return [[OPENING, openTimescale(context, kept, nowMs)]];
  const groupMs = nowMs + kept.offsetMs;
  const present = settled ? { ...context.present, [id]: groupMs } : context.present;
  const here = [...peers, id].filter((node) => !hasDarkLamps(context, node, nowMs));
  const outlook: Outlook = { state, timing, nowMs: groupMs, present, here };
  return shared.flatMap((intersection): [string, Command][] => {
    if (restOrderAt(state, intersection.id)) {
      const rest = nextRest(outlook, intersection);
      return rest ? [[intersection.id, rest]] : [];
    }
    const caller = callerAt(context, intersection, nowMs);
    const transit = transitAt(context, intersection, nowMs);
    const walks = pedestrianCallsAt(context, intersection, nowMs);
    const first = caller ?? orderedStageAt(state, intersection);
    const grant = nextGrant(outlook, intersection, { caller: first, transit, walks });
    const over = callsToClear(context, { intersection, outlook, caller, nowMs });
    return [...over, ...(grant ? [[intersection.id, grant] as [string, Command]] : [])];
  });
};

const isAsked = ({ asked, timing }: Context, what: string, nowMs: number): boolean =>
  nowMs - (lookUp(asked, what)?.atMs ?? Number.NEGATIVE_INFINITY) < 2 * timing.retryMs;

/**
 * Schedules the shared intersections while this node is the leader. Opens the timescale of the
 * leader's term, and proposes rights of way ahead of time with `replica.request` events. Takes the
 * plan, preemptions, transit calls, pedestrian calls and operator orders into account.
 *
 * @example
 * ```ts
 * const [start] = initialTransition(scheduleMachine, { id: 'n1', timing });
 * ```
 */
export const scheduleMachine = setup({
  types: {} as { input: ScheduleInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isWake: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE;
    },
    isOtherLeader: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader !== context.id;
    },
    hasShared: ({ context }) => sharedOf(context.state).length > 0,
    isOfSchedule: ({ event }) => {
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
    followLog: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = stateAfter(context.state, event);
      if (event.type === 'replica.restored') {
        return { state, heard: receivedTimes(state, context.heard, { now: event.at }) };
      }
      const { command } = event;
      const what =
        command.kind === 'timescale.open'
          ? OPENING
          : command.kind === 'right.grant' || command.kind === 'right.rest'
            ? command.intersection
            : null;
      const asked = what === null ? context.asked : withoutKey(context.asked, what);
      const heard = receivedTimes(state, context.heard, { now: event.at, command });
      return { state, asked, heard, transits: transitsAfter(context, event) };
    }),
    notePeer: assign(({ context, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      if (event.type === 'membership.joined') {
        const others = context.peers.filter((peer) => peer !== event.peer);
        return { peers: [...others, event.peer].sort() };
      }
      return { peers: context.peers.filter((peer) => peer !== event.peer) };
    }),
    startTimescale: assign(({ event }) => {
      assertEvent(event, 'timekeeper.kept');
      const { term, offsetMs, related, at: keptAt } = event;
      return { kept: { term, offsetMs, keptAt, related }, present: {}, asked: {} };
    }),
    notePresent: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.present');
      if (event.term !== context.kept?.term) return {};
      const { peer, sinceMs } = event;
      const before = lookUp(context.present, peer) ?? Number.NEGATIVE_INFINITY;
      return { present: { ...context.present, [peer]: Math.max(before, sinceMs) } };
    }),
    noteCabinet: assign(({ context, event }) => {
      assertEvent(event, ['demand.tell', 'demand.changed']);
      return { cabinets: cabinetsAfter(context, event) };
    }),
    forgetAsked: assign(({ context, event }) => {
      assertEvent(event, 'replica.answered');
      const { ticket } = event;
      const still = Object.entries(context.asked).filter(([, ask]) => ask.ticket !== ticket);
      return { asked: Object.fromEntries(still) };
    }),
    propose: enqueueActions(({ context, event, enqueue }) => {
      let { ticket, asked } = context;
      for (const [what, command] of proposals(context, event.at)) {
        if (isAsked(context, what, event.at)) continue;
        ticket += 1;
        asked = { ...asked, [what]: { ticket, atMs: event.at } };
        enqueue.emit({ type: 'replica.request', owner: 'schedule', ticket, command });
      }
      enqueue.assign({ ticket, asked });
    }),
    wakeToPropose: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: WAKE,
      atMs: event.at + context.timing.retryMs,
    })),
  },
}).createMachine({
  id: 'schedule',
  context: ({ input }) => ({
    ...input,
    state: initialState([]),
    kept: null,
    present: {},
    peers: [],
    settled: false,
    heard: {},
    transits: [],
    cabinets: {},
    ticket: 0,
    asked: {},
  }),
  initial: 'following',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'membership.joined': { actions: 'notePeer' },
    'membership.left': { actions: 'notePeer' },
    'replica.committed': { actions: 'followLog' },
    'replica.restored': { actions: 'followLog' },
    'demand.tell': { actions: 'noteCabinet' },
    'demand.changed': { actions: 'noteCabinet' },
    'holder.settled': { actions: assign({ settled: true }) },
    'timekeeper.kept': { target: '.idle', actions: 'startTimescale' },
    'election.elected': { guard: 'isOtherLeader', target: '.following' },
    'election.lost': '.following',
    'clock.jumped': '.following',
  },
  states: {
    following: { entry: assign({ kept: null }) },
    /** This node is the leader, but the district has no shared intersections. */
    idle: {
      always: { guard: 'hasShared', target: 'scheduling' },
      on: { 'replica.committed': { actions: 'followLog' } },
    },
    scheduling: {
      entry: ['propose', 'wakeToPropose'],
      on: {
        'clock.due': { guard: 'isWake', actions: ['propose', 'wakeToPropose'] },
        'timekeeper.present': { actions: 'notePresent' },
        'replica.answered': { guard: 'isRejection', actions: 'forgetAsked' },
        'replica.committed': [
          { guard: 'isOfSchedule', actions: ['followLog', 'propose'] },
          { actions: 'followLog' },
        ],
      },
    },
  },
});
