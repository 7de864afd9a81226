/**
 * Proposes the district's signal plan while this node is the leader (`plan-selection.ts` selects
 * the plan). A plan is proposed when an intersection is added or removed, when the schedule in
 * force calls for another, and when a plan that an operator runs by hand has expired. The active plan
 * is never proposed again. `retiming.ts` adjusts it to the measured traffic.
 *
 * A corridor plan, which is shared with other districts, must be renewed. Half an hour after the
 * last renewal, the leader selects a new plan, because the client that adopted the corridor plan
 * may have failed.
 *
 * Safety does not depend on the plan. Splits below their minimum are rejected both when a plan is
 * proposed and when it is applied. Under any plan and any plan change, stages keep their minimum
 * greens, ambers and clearances (`intersection-model/stage-sequence.ts`), and the lamp driver
 * validates independently. A plan survives its leader: without a leader, each node continues with
 * the last committed plan, and then keeps the timetable by itself (`timetable.ts`). The time of day
 * is that of `time-base/timebase.ts`.
 */

import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import { createAdoptCommand, planOf } from '../../../protocol/district/log/free-plans.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { hasCorridorPlan, isPlanReleased } from '../../district/commands/plan-ids.ts';
import { changesPlanSet } from '../../district/commands/plan-set.ts';
import { type PlanFile, readPlanFile, resolvePlans } from '../../district/commands/plan-sources.ts';
import { deriveFrom } from '../../district/proposals/derived-commands.ts';
import { applyEventToState, initialState } from '../../district/replicated-state/apply-command.ts';
import {
  coversDistrict,
  isSamePlan,
  isTimedChangeDue,
  type PlanningState,
  readTimeOfDay,
  releaseExpiredPlan,
  selectDesiredPlan,
  selectNextPlan,
} from './plan-selection.ts';

export interface CoordinationInput {
  readonly id: string;
  readonly timing: Timing;
  readonly file: PlanFile;
}

export interface Context extends CoordinationInput, PlanningState {
  /**
   * Number of plan checks since the active plan was adopted, capped at `CORRIDOR_EXPIRY_REVIEWS`.
   * The leader checks the plan once a minute.
   */
  readonly reviews: number;
}

export type Events = FactOf<
  | 'election.elected'
  | 'election.lost'
  | 'replica.committed'
  | 'replica.restored'
  | 'replica.answered'
  | 'contract.changed'
  | 'enrolment.replanned'
  | 'clock.told'
  | 'clock.due'
  | 'timekeeper.synced'
  | 'timebase.changed'
>;

/** Interval at which the leader checks whether another plan is due. */
const REVIEW_INTERVAL_MS = 60_000;
const MINUTES_PER_DAY = 1440;
const EXPIRY_TIMER_ID = 'coordination:expiry';
/**
 * A plan for a corridor through several districts expires unless it is renewed within this many
 * plan checks, which run once a minute.
 */
const CORRIDOR_EXPIRY_REVIEWS = 30;

/** Returns a request to adopt `plan`, or undefined if the plan is empty or already active. */
const createAdoptRequest = (plan: Plan | null, { state, count: ticket }: PlanningState) => {
  if (!plan || plan.intersections.length === 0 || isSamePlan(planOf(state), plan)) return undefined;
  const command = createAdoptCommand(plan);
  return { type: 'replica.request' as const, owner: 'coordination', ticket, command };
};

/**
 * Selects the district's signal plan while this node is the leader, and proposes it with a
 * `replica.request` event. Reviews the plan once a minute against the time of day.
 * The plans of the input `file` count until the district has loaded its plans.
 *
 * @example
 * ```ts
 * const [start] = initialTransition(coordinationMachine, { id: 'n1', timing, file: {} });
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
     * True if the committed command adds or removes a member, and the active plan no longer
     * covers the district.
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
    /** The timetable and an expiry decide which plan is due, and the members whether it can run. */
    affectsSchedule: ({ event }) => {
      assertEvent(event, 'replica.committed');
      const { kind } = event.command;
      if (kind === 'plan.adopt') return event.command.forS !== undefined;
      return kind === 'timetable.set' || kind === 'district.admit' || kind === 'district.dismiss';
    },
    changesPlans: ({ event }) => {
      assertEvent(event, 'replica.committed');
      return changesPlanSet(event.command);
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
      return {
        state,
        ...resolvePlans(state, context.file),
        ...(state.plan?.id !== context.state.plan?.id && { reviews: 0 }),
      };
    }),
    replacePlans: assign(({ context, event }) => {
      assertEvent(event, 'enrolment.replanned');
      const file = readPlanFile(event);
      return { file, ...resolvePlans(context.state, file) };
    }),
    recordTerm: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { term: event.term, count: 0 };
    }),
    recordTimeOfDay: assign(({ event }) => {
      assertEvent(event, 'clock.told');
      return readTimeOfDay(event);
    }),
    requestTimeOfDay: enqueueActions(({ context, enqueue }) => {
      // The answer also ends a plan that a removed schedule has left behind.
      const isTimed = context.state.planExpiry || context.filed.some(({ hours }) => hours);
      if (isTimed || isTimedChangeDue(context)) enqueue.emit({ type: 'clock.ask' });
    }),
    /** Releases an operator's plan that has expired, or waits for its end. */
    expirePlan: enqueueActions(({ context: { state }, event, enqueue }) => {
      assertEvent(event, 'clock.told');
      if (!state.planExpiry || event.wallMs === undefined) return;
      const released = releaseExpiredPlan(state, event.wallMs);
      if (released) {
        const command = { ...createAdoptCommand(released), ...deriveFrom(state.plan) };
        enqueue.emit({ type: 'replica.request', owner: 'coordination', ticket: 0, command });
        return;
      }
      const leftMs = state.planExpiry.untilMs - event.wallMs;
      if (leftMs > 0 && leftMs <= REVIEW_INTERVAL_MS)
        enqueue.emit({ type: 'clock.wake', id: EXPIRY_TIMER_ID, atMs: event.at + leftMs });
    }),
    proposePlan: enqueueActions(({ context, enqueue }) => {
      const planning = { ...context, count: context.count + 1 };
      const request = createAdoptRequest(selectDesiredPlan(planning), planning);
      if (!request) return;
      enqueue.assign({ count: planning.count });
      enqueue.emit(request);
    }),
    reviewPlan: enqueueActions(({ context, enqueue }) => {
      const reviews = Math.min(CORRIDOR_EXPIRY_REVIEWS, context.reviews + 1);
      enqueue.assign({ reviews });
      // `context.minute` (the time of day) is one minute old, so advance it. With the stale value,
      // the leader could adopt a signal plan whose scheduled period is about to end.
      const minute = context.minute === null ? null : (context.minute + 1) % MINUTES_PER_DAY;
      const planning = { ...context, minute, count: context.count + 1 };
      if (reviews < CORRIDOR_EXPIRY_REVIEWS || !hasCorridorPlan(context.state)) return;
      const request = createAdoptRequest(selectNextPlan(planning), planning);
      if (!request) return;
      enqueue.assign({ count: planning.count });
      enqueue.emit(request);
    }),
  },
}).createMachine({
  id: 'coordination',
  description: "Selects and proposes the district's signal plan while this node is the leader.",
  context: ({ input }) => ({
    ...input,
    ...resolvePlans(initialState([]), input.file),
    state: initialState([]),
    term: 0,
    count: 0,
    minute: null,
    reviews: 0,
  }),
  initial: 'following',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'replica.committed': { description: 'Applies a committed entry.', actions: 'applyEntry' },
    'replica.restored': {
      description: 'Restores the state from a snapshot.',
      actions: 'applyEntry',
    },
    'enrolment.replanned': {
      description: 'Stores the changed plans of the district file.',
      actions: 'replacePlans',
    },
    'election.elected': [
      {
        description: 'This node was elected leader.',
        guard: 'isSelfElected',
        target: '.elected',
        actions: 'recordTerm',
      },
      { description: 'Another node was elected leader.', target: '.following' },
    ],
    'election.lost': { description: 'No leader is known any more.', target: '.following' },
  },
  states: {
    following: { description: 'This node is not the leader.' },
    elected: {
      description: 'The new leader waits for a commit in its own term (Raft, 5.4.2).',
      entry: 'requestTimeOfDay',
      on: {
        'timebase.changed': {
          description: 'The time base has changed: asks for the time of day again.',
          actions: 'requestTimeOfDay',
        },
        'clock.told': { description: 'Records the time of day.', actions: 'recordTimeOfDay' },
        'replica.committed': [
          {
            description: 'The first entry of this term is committed.',
            guard: 'opensOwnTerm',
            target: 'planning',
            actions: 'applyEntry',
          },
          { description: 'Applies a committed entry.', actions: 'applyEntry' },
        ],
      },
    },
    planning: {
      description: 'Selects a plan, and proposes it unless it is active.',
      entry: 'proposePlan',
      // Retries the proposal if it has not been accepted.
      after: {
        gather: [
          {
            description: 'Proposal timeout: no plan covers the district yet.',
            guard: 'isUnplanned',
            target: 'gathering',
          },
          {
            description: 'Proposal timeout: the active plan covers the district.',
            target: 'planned',
          },
        ],
      },
      on: {
        'clock.told': { description: 'Records the time of day.', actions: 'recordTimeOfDay' },
        'replica.answered': {
          description: 'The proposal was appended to the log.',
          guard: 'isAccepted',
          target: 'proposed',
        },
        'replica.committed': [
          {
            description: 'An intersection was added or removed.',
            guard: 'invalidatesPlan',
            target: 'gathering',
            actions: 'applyEntry',
          },
          {
            description: 'A named plan or the schedule has changed.',
            guard: 'changesPlans',
            target: 'gathering',
            actions: ['applyEntry', 'requestTimeOfDay'],
          },
          {
            description: 'An operator has restored automatic plan selection.',
            guard: 'releasesPlan',
            target: 'planning',
            reenter: true,
            actions: 'applyEntry',
          },
          { description: 'Applies a committed entry.', actions: 'applyEntry' },
        ],
      },
    },
    proposed: {
      description: 'Waits for the plan to commit, without retries even on slow disks.',
      on: {
        'clock.told': { description: 'Records the time of day.', actions: 'recordTimeOfDay' },
        'replica.committed': [
          {
            description: 'An intersection was added or removed.',
            guard: 'invalidatesPlan',
            target: 'gathering',
            actions: 'applyEntry',
          },
          {
            description: 'A named plan or the schedule has changed.',
            guard: 'changesPlans',
            target: 'gathering',
            actions: ['applyEntry', 'requestTimeOfDay'],
          },
          {
            description: 'An operator has restored automatic plan selection.',
            guard: 'releasesPlan',
            target: 'planning',
            reenter: true,
            actions: 'applyEntry',
          },
          {
            description: 'A plan is committed.',
            guard: 'adoptsPlan',
            target: 'planned',
            actions: 'applyEntry',
          },
          { description: 'Applies a committed entry.', actions: 'applyEntry' },
        ],
      },
    },
    planned: {
      description: 'The active plan covers all intersections.',
      entry: 'requestTimeOfDay',
      after: {
        review: {
          description: 'Review interval (one minute): replaces a corridor plan that has expired.',
          target: 'planned',
          reenter: true,
          actions: 'reviewPlan',
        },
      },
      on: {
        'timebase.changed': {
          description: 'The time base has changed: asks for the time of day again.',
          actions: 'requestTimeOfDay',
        },
        'clock.told': [
          {
            description: 'The time-of-day schedule calls for another plan.',
            guard: 'isTimedChangeDue',
            target: 'planning',
            actions: 'recordTimeOfDay',
          },
          {
            description: 'Records the time of day, and ends a plan that has expired.',
            actions: ['recordTimeOfDay', 'expirePlan'],
          },
        ],
        'clock.due': {
          description: "An operator's plan may have expired: asks for the time.",
          actions: 'requestTimeOfDay',
        },
        'enrolment.replanned': {
          description: 'The plans of the district file have changed.',
          target: 'gathering',
          actions: 'replacePlans',
        },
        'replica.committed': [
          {
            description: 'An intersection was added or removed.',
            guard: 'invalidatesPlan',
            target: 'gathering',
            actions: 'applyEntry',
          },
          {
            description: 'A named plan or the schedule has changed.',
            guard: 'changesPlans',
            target: 'gathering',
            actions: ['applyEntry', 'requestTimeOfDay'],
          },
          {
            description: 'An operator has restored automatic plan selection.',
            guard: 'releasesPlan',
            target: 'planning',
            reenter: true,
            actions: 'applyEntry',
          },
          {
            description: 'The schedule or a member has changed: asks for the time of day.',
            guard: 'affectsSchedule',
            actions: ['applyEntry', 'requestTimeOfDay'],
          },
          { description: 'Applies a committed entry.', actions: 'applyEntry' },
        ],
      },
    },
    gathering: {
      description: 'Debounces planning, so that several changes cause only one new plan.',
      on: { 'clock.told': { description: 'Records the time of day.', actions: 'recordTimeOfDay' } },
      after: { gather: { description: 'Debounce delay: selects a plan.', target: 'planning' } },
    },
  },
});
