/**
 * Proposes the plan of the district, on the leader: when an intersection comes or is taken out, when
 * a filed plan's hours begin or end, when the measured traffic makes another plan clearly better,
 * and after an election if the leader's district file has another (`plan-selection.ts`).
 *
 * Plans change seldom, because each change takes the lamps out of step for a cycle or two. A plan
 * that is in force already is not proposed again. An intersection that is away for some minutes
 * changes nobody else's plan (`short-absence.ts`). A plan from measured traffic must save a tenth of
 * the expected delay, and the last one must have been in force for five minutes. A plan that the
 * district shares with others (a corridor) has to be renewed: half an hour after the last renewal
 * the leader chooses again, because whoever adopted it may be gone.
 *
 * No safety rests on a plan. Splits below a minimum are rejected both where a plan is proposed and
 * where it is applied. Whatever plan is adopted, and whenever, stages pass through their minimum
 * greens, ambers and clearances (`intersection-model/stage-sequence.ts`), and the lamp driver
 * checks its own. A plan outlives its leader: without a leader, all nodes go on by the plan that
 * was committed last. The time of day comes from a wall clock, because hours in the district file
 * mean that one; it decides only which plan is proposed.
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import type { Emitted, FactAs, HeardAs } from '../../protocol/cluster/event.ts';
import type { FiledPlan, Plan } from '../../protocol/district/plan.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { withPair } from '../collections/immutable-map.ts';
import { initialState, stateAfter } from '../replicated-state/apply-command.ts';
import { withOrderedHours } from './ordered-hours.ts';
import {
  covers,
  findBetterPlan,
  isOfCorridor,
  isReleased,
  isSame,
  isTimedChangeDue,
  nextPlan,
  type PlanningState,
  servesAt,
  wantedPlan,
} from './plan-selection.ts';
import { absencesAfter, reviewAbsences } from './short-absence.ts';

export interface CoordinationInput {
  readonly id: string;
  readonly timing: Timing;
  readonly filed: readonly FiledPlan[];
}

export interface Context extends CoordinationInput, PlanningState {
  /** The plans of the district file, with their own hours. */
  readonly inFile: readonly FiledPlan[];
  /** How many reviews there were since the plan in force was adopted, at most `REVIEWS_MAX`. */
  readonly reviews: number;
}

export type Events =
  | FactAs<
      | 'election.elected'
      | 'election.lost'
      | 'replica.committed'
      | 'replica.restored'
      | 'replica.answered'
      | 'contract.changed'
      | 'clock.told'
      | 'arrivals.counted'
    >
  | HeardAs<'arrivals.tell'>;

/** How often the leader reviews whether another plan would be better. In milliseconds. */
const REVIEW_MS = 60_000;
const MINUTES_OF_DAY = 1440;
/** A plan stays in force for at least this many reviews. */
const REVIEWS_MIN = 5;
/** A plan of a corridor ends after this many reviews, unless it is renewed. */
const REVIEWS_MAX = 30;

/** The request to adopt `plan`; none if that would change nothing. */
const requestFor = (plan: Plan | null, { state, count: ticket }: PlanningState) => {
  if (!plan || plan.intersections.length === 0 || isSame(state.plan, plan)) return undefined;
  const command = { kind: 'plan.adopt' as const, plan };
  return { type: 'replica.request' as const, owner: 'coordination', ticket, command };
};

const timeOf = ({
  minute,
  today,
  yesterday,
}: FactAs<'clock.told'>): Pick<PlanningState, 'minute' | 'days'> => ({
  minute,
  days: today && yesterday && { today, yesterday },
});

export const coordinationMachine = setup({
  types: {} as { input: CoordinationInput; context: Context; events: Events; emitted: Emitted },
  delays: { gather: ({ context }) => context.timing.retryMs, review: REVIEW_MS },
  guards: {
    isSelf: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    opensOwnTerm: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      return event.command.kind === 'term.open' && event.term === context.term;
    },
    /** The intersections have changed, and the plan in force does not cover them. */
    leavesUnplanned: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      const { kind } = event.command;
      if (kind !== 'district.admit' && kind !== 'district.dismiss') return false;
      const state = stateAfter(context.state, event);
      return !covers(state.plan, state);
    },
    isUnplanned: ({ context: { state } }) => !covers(state.plan, state),
    /** The proposal is in the log, and stays there as long as this node leads. */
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
    /** An operator leaves the choice to the leader again. */
    releasesPlan: ({ event }) => {
      assertEvent(event, 'replica.committed');
      return event.command.kind === 'plan.adopt' && isReleased(event.command.plan);
    },
    isTimedChangeDue: ({ context, event }) => {
      assertEvent(event, 'clock.told');
      return isTimedChangeDue({ ...context, ...timeOf(event) });
    },
  },
  actions: {
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = stateAfter(context.state, event);
      const isRetimed = state.timetable !== context.state.timetable;
      return {
        state,
        ...(isRetimed && { filed: withOrderedHours(context.inFile, state.timetable) }),
        absences: absencesAfter(context.absences, context.state, event),
        ...(state.plan?.id !== context.state.plan?.id && { reviews: 0 }),
      };
    }),
    noteTerm: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { term: event.term, count: 0, reports: [] };
    }),
    noteTimeOfDay: assign(({ event }) => {
      assertEvent(event, 'clock.told');
      return timeOf(event);
    }),
    /** Only nodes that serve an intersection may report its traffic. */
    noteFlows: assign(({ context, event }) => {
      assertEvent(event, ['arrivals.tell', 'arrivals.counted']);
      const { intersection, flows, at: atMs } = event;
      const node = event.type === 'arrivals.tell' ? event.from : context.id;
      if (!servesAt(context.state, node, intersection)) return {};
      return { reports: withPair(context.reports, intersection, { flows, atMs }) };
    }),
    askTimeOfDay: enqueueActions(({ context, enqueue }) => {
      if (context.filed.some(({ hours }) => hours)) enqueue.emit({ type: 'clock.ask' });
    }),
    proposePlan: enqueueActions(({ context, enqueue }) => {
      const choice = { ...context, count: context.count + 1 };
      const request = requestFor(wantedPlan(choice), choice);
      if (!request) return;
      enqueue.assign({ count: choice.count });
      enqueue.emit(request);
    }),
    reviewPlan: enqueueActions(({ context, enqueue }) => {
      const absences = reviewAbsences(context.absences);
      const reviews = Math.min(REVIEWS_MAX, context.reviews + 1);
      enqueue.assign({ absences, reviews });
      // The time of day was asked at the last review. No plan is adopted for less than a minute.
      const minute = context.minute === null ? null : (context.minute + 1) % MINUTES_OF_DAY;
      const choice = { ...context, absences, minute, count: context.count + 1 };
      const isTakenOut = absences.length < context.absences.length;
      const isDue = context.reviews >= REVIEWS_MIN && absences.length === 0;
      const isExpired = reviews === REVIEWS_MAX && isOfCorridor(context.state);
      const choose = isExpired ? nextPlan : isTakenOut ? wantedPlan : isDue && findBetterPlan;
      const request = requestFor(choose ? choose(choice) : null, choice);
      if (!request) return;
      enqueue.assign({ count: choice.count });
      enqueue.emit(request);
    }),
  },
}).createMachine({
  id: 'coordination',
  context: ({ input }) => ({
    ...input,
    inFile: input.filed,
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
    'replica.committed': { actions: 'applyEntry' },
    'replica.restored': { actions: 'applyEntry' },
    'election.elected': [
      { guard: 'isSelf', target: '.elected', actions: 'noteTerm' },
      { target: '.following' },
    ],
    'election.lost': '.following',
  },
  states: {
    following: {},
    /**
     * Elected, but not yet planning: that needs a committed entry of the leader's own term (Raft
     * 5.4.2).
     */
    elected: {
      entry: 'askTimeOfDay',
      on: {
        'clock.told': { actions: 'noteTimeOfDay' },
        'replica.committed': [
          { guard: 'opensOwnTerm', target: 'planning', actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    planning: {
      entry: 'proposePlan',
      // A proposal that was not accepted is repeated.
      after: { gather: [{ guard: 'isUnplanned', target: 'gathering' }, { target: 'planned' }] },
      on: {
        'clock.told': { actions: 'noteTimeOfDay' },
        'replica.answered': { guard: 'isAccepted', target: 'proposed' },
        'replica.committed': [
          { guard: 'leavesUnplanned', target: 'gathering', actions: 'applyEntry' },
          { guard: 'releasesPlan', target: 'planning', reenter: true, actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    /** However long the disks take, the same plan is not proposed again. */
    proposed: {
      on: {
        'clock.told': { actions: 'noteTimeOfDay' },
        'replica.committed': [
          { guard: 'leavesUnplanned', target: 'gathering', actions: 'applyEntry' },
          { guard: 'releasesPlan', target: 'planning', reenter: true, actions: 'applyEntry' },
          { guard: 'adoptsPlan', target: 'planned', actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    /** All intersections have a plan, which is reviewed once a minute. */
    planned: {
      entry: 'askTimeOfDay',
      after: { review: { target: 'planned', reenter: true, actions: 'reviewPlan' } },
      on: {
        'clock.told': [
          { guard: 'isTimedChangeDue', target: 'planning', actions: 'noteTimeOfDay' },
          { actions: 'noteTimeOfDay' },
        ],
        'arrivals.tell': { actions: 'noteFlows' },
        'arrivals.counted': { actions: 'noteFlows' },
        'replica.committed': [
          { guard: 'leavesUnplanned', target: 'gathering', actions: 'applyEntry' },
          { guard: 'releasesPlan', target: 'planning', reenter: true, actions: 'applyEntry' },
          { actions: 'applyEntry' },
        ],
      },
    },
    /** Nodes often join and leave several at a time; waiting gives all of them one plan. */
    gathering: { after: { gather: 'planning' } },
  },
});
