/**
 * Follows the schedule while the node has no leader, as an ordinary controller does by its own clock.
 * After a minute without a leader's time, the node selects the plan that is due with the leader's
 * functions (`plan-selection.ts`). It uses the plans and the schedule in its own log. Nodes with
 * the same log therefore select the same plan, although they cannot communicate. Nothing is
 * committed.
 *
 * A returning leader usually commits that same plan within a second, and at the latest in its next
 * review. The node keeps its choice for that long, so that it does not change its plan twice.
 *
 * Safety does not depend on the plan (`coordination.ts`). A shared intersection runs on the leases
 * of a leader, so its nodes select nothing.
 */

import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import { withPlan } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import { adjustPlan, runningPlanOf } from '../../district/commands/adjustments.ts';
import { type PlanFile, readPlanFile, resolvePlans } from '../../district/commands/plan-sources.ts';
import { applyEventToState, initialState } from '../../district/replicated-state/apply-command.ts';
import { skipReplay } from '../../district/replicated-state/log-replay.ts';
import {
  isTimedChangeDue,
  type PlanningState,
  readTimeOfDay,
  releaseExpiredPlan,
  selectDesiredPlan,
} from './plan-selection.ts';

const LEADERLESS_MS = 60_000;
/** Nodes that cannot communicate change their plan at most this far apart. */
const REVIEW_INTERVAL_MS = 10_000;
/** Covers the first review of a leader, which is a minute after its election. */
const HANDOVER_MS = 70_000;
const REPEAT_TIMER_ID = 'timetable:repeat';

export interface TimetableInput {
  readonly id: string;
  readonly intersection: Intersection | null;
  readonly file: PlanFile;
  /** The state at the end of the stored log. */
  readonly state: State;
  readonly storedEnd?: LogPosition;
}

export interface Context extends TimetableInput {
  /** The plan that the node runs in place of the committed one. */
  readonly choice: Plan | null;
  /** The number of choices, which makes their ids unique. */
  readonly count: number;
  readonly hasLocalTime: boolean;
}

export type Events = FactOf<
  | 'timebase.changed'
  | 'clock.told'
  | 'clock.due'
  | 'replica.committed'
  | 'replica.restored'
  | 'enrolment.replanned'
>;

/** A node that the log does not describe, such as a new one, plans as if it were the only member. */
const findOwnState = ({ id, intersection, state }: Context): State => {
  const described = intersectionsOf(state).find((one) => one.id === intersection?.id);
  if (!intersection || canonicalJson(described) === canonicalJson(intersection)) return state;
  return { ...initialState([]), members: [{ node: id, store: id, intersection, links: [] }] };
};

/** Returns the plan that a leader would adopt at this time of day, if it would adopt one. */
const selectOwnPlan = (context: Context, time: FactOf<'clock.told'>): Plan | undefined => {
  const { file, choice, count } = context;
  const state = findOwnState(context);
  const released = choice ? undefined : releaseExpiredPlan(state, time.wallMs);
  const running = choice ?? released;
  const planning: PlanningState = {
    ...readTimeOfDay(time),
    ...resolvePlans(context.state, file),
    state: running ? withPlan(state, running) : state,
    term: 0,
    count: count + 1,
  };
  const isDue = !planning.state.plan || released || isTimedChangeDue(planning);
  return isDue ? selectDesiredPlan(planning) : undefined;
};

/**
 * Selects the plan of the time of day while the node has no leader, and emits it with
 * `timetable.selected`. Its input has the plans of the district file and the stored state.
 */
export const timetableMachine = setup({
  types: {} as { input: TimetableInput; context: Context; events: Events; emitted: Emitted },
  delays: { leaderless: LEADERLESS_MS, review: REVIEW_INTERVAL_MS, handover: HANDOVER_MS },
  guards: {
    hasLeader: ({ event }) => {
      assertEvent(event, 'timebase.changed');
      return event.source === 'leader';
    },
    hasChoice: ({ context }) => context.choice !== null,
    canSelect: ({ context: { intersection, state, file, hasLocalTime } }) =>
      intersection !== null &&
      !isShared(intersection) &&
      (resolvePlans(state, file).filed.length > 0 || state.planExpiry !== undefined) &&
      hasLocalTime,
  },
  actions: {
    /**
     * A newly committed plan replaces the choice. A snapshot with the old plan does not, so the
     * choice is repeated for the machines that have taken that plan from it. A timer puts that
     * after the entries that are already queued on the bus, which may replace the choice.
     */
    applyEntry: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const current = skipReplay(event, context.storedEnd);
      if (!current) return;
      const state = applyEventToState(context.state, current);
      const isSnapshot = current.type === 'replica.restored';
      const isNew = isSnapshot
        ? canonicalJson(state.plan) !== canonicalJson(context.state.plan)
        : current.command.kind === 'plan.adopt';
      const choice = isNew ? null : context.choice;
      enqueue.assign({ state, choice });
      if (choice && isSnapshot)
        enqueue.emit({ type: 'clock.wake', id: REPEAT_TIMER_ID, atMs: event.at });
    }),
    repeatChoice: enqueueActions(({ context: { choice, state }, enqueue }) => {
      if (choice) enqueue.emit({ type: 'timetable.selected', plan: adjustPlan(choice, state) });
    }),
    recordTimeBase: assign(({ event }) => {
      assertEvent(event, 'timebase.changed');
      return { hasLocalTime: event.local !== undefined };
    }),
    replacePlans: assign(({ event }) => {
      assertEvent(event, 'enrolment.replanned');
      return { file: readPlanFile(event) };
    }),
    requestTimeOfDay: emit({ type: 'clock.ask' as const }),
    selectPlan: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'clock.told');
      const plan = selectOwnPlan(context, event);
      if (!plan) return;
      enqueue.assign({ choice: plan, count: context.count + 1 });
      enqueue.emit({ type: 'timetable.selected', plan: adjustPlan(plan, context.state) });
    }),
    restoreCommittedPlan: enqueueActions(({ context: { state }, enqueue }) => {
      enqueue.assign({ choice: null });
      const plan = runningPlanOf(state);
      if (plan) enqueue.emit({ type: 'timetable.selected', plan });
    }),
  },
}).createMachine({
  id: 'timetable',
  description: 'Selects the plan of the time of day while the node has no leader.',
  context: ({ input }) => ({ ...input, choice: null, count: 0, hasLocalTime: false }),
  initial: 'leaderless',
  on: {
    'replica.committed': { description: 'Applies a committed entry.', actions: 'applyEntry' },
    'replica.restored': {
      description: 'Restores the state from a snapshot.',
      actions: 'applyEntry',
    },
    'clock.due': {
      description: 'Repeats the choice after a snapshot, unless a committed plan has replaced it.',
      actions: 'repeatChoice',
    },
    'enrolment.replanned': {
      description: 'Stores the changed plans of the district file.',
      actions: 'replacePlans',
    },
  },
  states: {
    leaderless: {
      description: "The node does not have a leader's time.",
      initial: 'waiting',
      on: {
        'timebase.changed': [
          { description: 'The node has a leader.', guard: 'hasLeader', target: 'following' },
          { description: 'Records whether the time is known.', actions: 'recordTimeBase' },
        ],
      },
      states: {
        waiting: {
          description: 'Waits for an election, which changes no plan.',
          after: { leaderless: { description: 'No leader for a minute.', target: 'checking' } },
        },
        checking: {
          description: 'Checks whether the node can select a plan.',
          always: [
            {
              description: 'It has plans, the local time and an intersection of its own.',
              guard: 'canSelect',
              target: 'asking',
            },
            { description: 'It keeps its plan.', target: 'running' },
          ],
        },
        asking: {
          description: 'Asks for the time of day.',
          entry: 'requestTimeOfDay',
          on: {
            'clock.told': {
              description: 'Selects the plan that is due.',
              target: 'running',
              actions: 'selectPlan',
            },
          },
        },
        running: {
          description: 'Runs the plan until the next review.',
          after: { review: { description: 'Review interval.', target: 'checking' } },
        },
      },
    },
    following: {
      description: 'The leader selects the plan.',
      after: {
        handover: {
          description: 'The leader has committed no other plan: returns to the committed one.',
          guard: 'hasChoice',
          actions: 'restoreCommittedPlan',
        },
      },
      on: {
        'timebase.changed': [
          { description: 'The node still has a leader.', guard: 'hasLeader' },
          {
            description: 'The node has lost its leader.',
            target: 'leaderless',
            actions: 'recordTimeBase',
          },
        ],
      },
    },
  },
});
