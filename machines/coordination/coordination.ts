/**
 * Proposes the district's signal plan while this node is the leader (`plan-selection.ts` selects
 * the plan). A plan is proposed when an intersection is added or removed, when the hours of a
 * configured plan start or end, when measured traffic makes another plan clearly better, and after
 * an election if the new leader's district file specifies a different plan.
 *
 * Plan changes are kept rare, because each change disrupts coordination for one or two cycles:
 * - The active plan is never proposed again.
 * - An intersection that is absent for a few minutes does not change the plan of the others
 *   (`short-absence.ts`).
 * - A plan computed from measured traffic must clearly reduce the expected delay, and the previous
 *   plan must have been active for five minutes.
 *
 * A corridor plan, which is shared with other districts, must be renewed. Half an hour after the
 * last renewal, the leader selects a new plan, because the client that adopted the corridor plan
 * may have failed.
 *
 * Safety does not depend on the plan. Splits below their minimum are rejected both when a plan is
 * proposed and when it is applied. Under any plan and any plan change, stages keep their minimum
 * greens, ambers and clearances (`intersection-model/stage-sequence.ts`), and the lamp driver
 * validates independently. A plan survives its leader: without a leader, all nodes continue with
 * the last committed plan. The time of day is the one on which most hosts agree
 * (`actors/bus/district-clock.ts`). It affects only which plan is proposed.
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../protocol/cluster/event.ts';
import type { ConfiguredPlan, Plan } from '../../protocol/district/plan.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { withPair } from '../collections/immutable-map.ts';
import { applyEventToState, initialState } from '../replicated-state/apply-command.ts';
import { addReport } from './flow-history.ts';
import {
  coversDistrict,
  findBetterPlan,
  hasCorridorPlan,
  isPlanReleased,
  isSamePlan,
  isTimedChangeDue,
  type PlanningState,
  selectDesiredPlan,
  selectNextPlan,
  servesIntersection,
} from './plan-selection.ts';
import { reviewAbsences, updateAbsences } from './short-absence.ts';
import { applyTimetable } from './timetable-hours.ts';

export interface CoordinationInput {
  readonly id: string;
  readonly timing: Timing;
  readonly filed: readonly ConfiguredPlan[];
}

export interface Context extends CoordinationInput, PlanningState {
  /**
   * The plans as configured in the district file, before an operator's timetable replaces their
   * time-of-day schedules.
   */
  readonly configuredPlans: readonly ConfiguredPlan[];
  /**
   * Number of plan checks since the active plan was adopted, capped at `CORRIDOR_EXPIRY_REVIEWS`.
   * The leader checks the plan once a minute.
   */
  readonly reviews: number;
}

export type Events =
  | FactOf<
      | 'election.elected'
      | 'election.lost'
      | 'replica.committed'
      | 'replica.restored'
      | 'replica.answered'
      | 'contract.changed'
      | 'enrolment.replanned'
      | 'clock.told'
      | 'timekeeper.synced'
      | 'arrivals.counted'
    >
  | InboundMessageOf<'arrivals.tell'>;

/** Interval at which the leader checks whether another plan would be better. */
const REVIEW_INTERVAL_MS = 60_000;
const MINUTES_PER_DAY = 1440;
/**
 * Minimum time for which a plan stays active before a plan computed from measured traffic may
 * replace it. Counted in plan checks, which run once a minute.
 */
const REVIEWS_BEFORE_CHANGE_MIN = 5;
/**
 * A plan for a corridor through several districts expires unless it is renewed within this many
 * plan checks, which run once a minute.
 */
const CORRIDOR_EXPIRY_REVIEWS = 30;

/** Returns a request to adopt `plan`, or undefined if the plan is empty or already active. */
const createAdoptRequest = (plan: Plan | null, { state, count: ticket }: PlanningState) => {
  if (!plan || plan.intersections.length === 0 || isSamePlan(state.plan, plan)) return undefined;
  const command = { kind: 'plan.adopt' as const, plan };
  return { type: 'replica.request' as const, owner: 'coordination', ticket, command };
};

const readTimeOfDay = ({
  minute,
  today,
  yesterday,
}: FactOf<'clock.told'>): Pick<PlanningState, 'minute' | 'days'> => ({
  minute,
  days: today && yesterday && { today, yesterday },
});

/**
 * Selects the district's signal plan while this node is the leader, and proposes it with a
 * `replica.request` event. Reviews the plan once a minute against the time of day and the measured
 * traffic. The input `filed` lists the plans of the district file.
 *
 * @example
 * ```ts
 * const [start] = initialTransition(coordinationMachine, { id: 'n1', timing, filed: [] });
 * ```
 */
export const coordinationMachine = setup({
  types: {} as { input: CoordinationInput; context: Context; events: Events; emitted: Emitted },
  delays: { gather: ({ context }) => context.timing.retryMs, review: REVIEW_INTERVAL_MS },
  guards: {
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    opensOwnTerm: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      return event.command.kind === 'term.open' && event.term === context.term;
    },
    /**
     * True if the committed command adds or removes a member, and the active plan no longer has
     * timings for exactly the district's intersections.
     */
    invalidatesPlan: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      const { kind } = event.command;
      if (kind !== 'district.admit' && kind !== 'district.dismiss') return false;
      const state = applyEventToState(context.state, event);
      return !coversDistrict(state.plan, state);
    },
    isUnplanned: ({ context: { state } }) => !coversDistrict(state.plan, state),
    /**
     * True if the latest plan proposal was appended to the log. The entry cannot be overwritten
     * while this node remains the leader.
     */
    isAccepted: ({ context, event }) => {
      assertEvent(event, 'replica.answered');
      return (
        event.owner === 'coordination' &&
        event.ticket === context.count &&
        event.problems.length === 0
      );
    },
    adoptsPlan: ({ event }) => {
      assertEvent(event, 'replica.committed');
      return event.command.kind === 'plan.adopt';
    },
    /**
     * True if the committed command ends an operator's manual plan selection, so that the leader
     * selects plans automatically again.
     */
    releasesPlan: ({ event }) => {
      assertEvent(event, 'replica.committed');
      return event.command.kind === 'plan.adopt' && isPlanReleased(event.command.plan);
    },
    isTimedChangeDue: ({ context, event }) => {
      assertEvent(event, 'clock.told');
      return isTimedChangeDue({ ...context, ...readTimeOfDay(event) });
    },
  },
  actions: {
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = applyEventToState(context.state, event);
      const hasTimetableChanged = state.timetable !== context.state.timetable;
      return {
        state,
        ...(hasTimetableChanged && {
          filed: applyTimetable(context.configuredPlans, state.timetable),
        }),
        absences: updateAbsences(context.absences, context.state, event),
        ...(state.plan?.id !== context.state.plan?.id && { reviews: 0 }),
      };
    }),
    replacePlans: assign(({ context, event }) => {
      assertEvent(event, 'enrolment.replanned');
      const { plans } = event;
      return { configuredPlans: plans, filed: applyTimetable(plans, context.state.timetable) };
    }),
    recordTerm: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { term: event.term, count: 0, reports: [] };
    }),
    recordTimeOfDay: assign(({ event }) => {
      assertEvent(event, 'clock.told');
      return readTimeOfDay(event);
    }),
    /**
     * Records an intersection's traffic flows. Ignores reports from nodes that do not control that
     * intersection.
     */
    recordFlows: assign(({ context, event }) => {
      assertEvent(event, ['arrivals.tell', 'arrivals.counted']);
      const { intersection, flows, at: atMs } = event;
      const node = event.type === 'arrivals.tell' ? event.from : context.id;
      if (!servesIntersection(context.state, node, intersection)) return {};
      const previous = context.reports.find(([id]) => id === intersection)?.[1];
      const report = addReport(previous, { flows, atMs });
      return { reports: withPair(context.reports, intersection, report) };
    }),
    requestTimeOfDay: enqueueActions(({ context, enqueue }) => {
      if (context.filed.some(({ hours }) => hours)) enqueue.emit({ type: 'clock.ask' });
    }),
    proposePlan: enqueueActions(({ context, enqueue }) => {
      const planning = { ...context, count: context.count + 1 };
      const request = createAdoptRequest(selectDesiredPlan(planning), planning);
      if (!request) return;
      enqueue.assign({ count: planning.count });
      enqueue.emit(request);
    }),
    reviewPlan: enqueueActions(({ context, enqueue }) => {
      const absences = reviewAbsences(context.absences);
      const reviews = Math.min(CORRIDOR_EXPIRY_REVIEWS, context.reviews + 1);
      enqueue.assign({ absences, reviews });
      // `context.minute` (the time of day) is one minute old, so advance it. With the stale value,
      // the leader could adopt a signal plan whose scheduled period is about to end.
      const minute = context.minute === null ? null : (context.minute + 1) % MINUTES_PER_DAY;
      const planning = { ...context, absences, minute, count: context.count + 1 };
      const hasAbsenceExpired = absences.length < context.absences.length;
      const isDue = context.reviews >= REVIEWS_BEFORE_CHANGE_MIN && absences.length === 0;
      const isExpired = reviews === CORRIDOR_EXPIRY_REVIEWS && hasCorridorPlan(context.state);
      const selectPlan = isExpired
        ? selectNextPlan
        : hasAbsenceExpired
          ? selectDesiredPlan
          : isDue && findBetterPlan;
      const request = createAdoptRequest(selectPlan ? selectPlan(planning) : null, planning);
      if (!request) return;
      enqueue.assign({ count: planning.count });
      enqueue.emit(request);
    }),
  },
}).createMachine({
  id: 'coordination',
  context: ({ input }) => ({
    ...input,
    configuredPlans: input.filed,
    state: initialState([]),
    term: 0,
    count: 0,
    minute: null,
    reports: [],
    absences: [],
    reviews: 0,
  }),
  initial: 'following',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'timekeeper.synced': { actions: assign({ clockOffsetMs: ({ event }) => event.offsetMs }) },
    'replica.committed': { actions: 'applyEntry' },
    'replica.restored': { actions: 'applyEntry' },
    'enrolment.replanned': { actions: 'replacePlans' },
    'election.elected': [
      { guard: 'isSelfElected', target: '.elected', actions: 'recordTerm' },
      { target: '.following' },
    ],
    'election.lost': '.following',
  },
  states: {
    following: {},
    /**
     * This node is the leader, but does not plan until an entry of its own term is committed (Raft,
     * section 5.4.2).
     */
    elected: {
      entry: 'requestTimeOfDay',
      on: {
        'clock.told': { actions: 'recordTimeOfDay' },
        'replica.committed': [
          { guard: 'opensOwnTerm', target: 'planning', actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    planning: {
      entry: 'proposePlan',
      // Retries the proposal if it has not been accepted.
      after: { gather: [{ guard: 'isUnplanned', target: 'gathering' }, { target: 'planned' }] },
      on: {
        'clock.told': { actions: 'recordTimeOfDay' },
        'replica.answered': { guard: 'isAccepted', target: 'proposed' },
        'replica.committed': [
          { guard: 'invalidatesPlan', target: 'gathering', actions: 'applyEntry' },
          { guard: 'releasesPlan', target: 'planning', reenter: true, actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    /**
     * Waits for the proposed plan to commit. The proposal is not retried, even if disk writes are
     * slow.
     */
    proposed: {
      on: {
        'clock.told': { actions: 'recordTimeOfDay' },
        'replica.committed': [
          { guard: 'invalidatesPlan', target: 'gathering', actions: 'applyEntry' },
          { guard: 'releasesPlan', target: 'planning', reenter: true, actions: 'applyEntry' },
          { guard: 'adoptsPlan', target: 'planned', actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    /** The active plan covers all intersections, and the leader reviews it once a minute. */
    planned: {
      entry: 'requestTimeOfDay',
      after: { review: { target: 'planned', reenter: true, actions: 'reviewPlan' } },
      on: {
        'clock.told': [
          { guard: 'isTimedChangeDue', target: 'planning', actions: 'recordTimeOfDay' },
          { actions: 'recordTimeOfDay' },
        ],
        'enrolment.replanned': { target: 'gathering', actions: 'replacePlans' },
        'arrivals.tell': { actions: 'recordFlows' },
        'arrivals.counted': { actions: 'recordFlows' },
        'replica.committed': [
          { guard: 'invalidatesPlan', target: 'gathering', actions: 'applyEntry' },
          { guard: 'releasesPlan', target: 'planning', reenter: true, actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    /**
     * Delays planning briefly, so that several nodes that join or leave together cause only one
     * plan change.
     */
    gathering: { after: { gather: 'planning' } },
  },
});
