/**
 * Raises an alarm for each intersection at which a plan of the schedule cannot be used, whether or not
 * that plan is due. All nodes have the same plans, so only the leader reports.
 */

import { ALARMS_MAX } from '../../../protocol/alarms.ts';
import type { CauseOf } from '../../../protocol/district/alarm-table.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { findUnknownPlans } from '../../../protocol/district/plan-timetable.ts';
import { followsPlan, isShared } from '../../../protocol/district/queries.ts';
import { listScheduledPlans } from '../../../protocol/district/schedule.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { endOthers } from '../../cluster/alarms/watcher.ts';
import { type NodeView, raise, type Watcher } from '../../district/alarms/watcher.ts';
import type { PlanSources } from '../../district/commands/plan-sources.ts';
import { findTimingProblem } from './configured-plans.ts';

/** Delay between a change and the review, which batches the admissions of a starting district. */
const REVIEW_DELAY_MS = 2_000;
/** Leaves room for the node's other alarms. */
const PLAN_ALARMS_MAX = ALARMS_MAX / 4;
const PLAN_NAMES_MAX = 5;
/** The commands that may change the members, their intersections, the timetable or the leader. */
const REVIEWED_KINDS: ReadonlySet<Command['kind']> = new Set([
  'district.admit',
  'district.dismiss',
  'timetable.set',
  'merge.record',
  'term.open',
]);

interface Obstacle {
  readonly plan: string;
  readonly about: string;
  readonly cause: CauseOf<'planUnusable'>;
  readonly reason: string;
}

const findObstacles = (plan: Plan, { state }: PlanSources): Obstacle[] =>
  intersectionsOf(state).flatMap((one): Obstacle[] => {
    const problem = (isShared(one) || followsPlan(one)) && findTimingProblem(plan, one);
    if (!problem) return [];
    const reason = `the scheduled plan ${plan.id} ${problem}, so ${one.id} runs a substitute timing. Correct the plan in the district file, and apply it`;
    return [{ plan: plan.id, about: one.id, cause: 'noTiming', reason }];
  });

const listObstacles = (sources: PlanSources, node: NodeView): Obstacle[] => {
  const { timetable } = sources.state;
  const scheduled = listScheduledPlans(sources.filed);
  const known = sources.filed.map(({ id }) => id);
  const unknown = (timetable ? findUnknownPlans(timetable, known) : []).map(
    (plan): Obstacle => ({
      plan,
      about: node.intersection ?? node.id,
      cause: 'unknownPlan',
      reason: `the timetable names the plan ${plan}, which the district lacks, so all signals run the default plan in its place. Add the plan, or change the timetable`,
    }),
  );
  return [...unknown, ...scheduled.flatMap((plan) => findObstacles(plan, sources))];
};

const listReportedObstacles = (node: NodeView, leader: string | null): Obstacle[] => {
  const sources = node.readPlans();
  return sources && leader === node.id ? listObstacles(sources, node) : [];
};

interface Schedule {
  readonly leader: string | null;
  readonly isReviewDue: boolean;
}

const requestReview = (state: Schedule) => ({
  state: { ...state, isReviewDue: true },
  ...(!state.isReviewDue && { timeoutMs: REVIEW_DELAY_MS }),
});

export const scheduleWatcher: Watcher<'schedule', Schedule> = {
  initial: { leader: null, isReviewDue: false },
  on: {
    'election.elected': ({ leader }, _, state) => requestReview({ ...state, leader }),
    'enrolment.replanned': (_event, _node, state) => requestReview(state),
    'replica.restored': (_event, _node, state) => requestReview(state),
    'replica.committed': ({ command }, _, state) =>
      REVIEWED_KINDS.has(command.kind) ? requestReview(state) : undefined,
    timeout: (_, node, state) => {
      const obstacles = listReportedObstacles(node, state.leader);
      const places = [...new Set(obstacles.map(({ about }) => about))].slice(0, PLAN_ALARMS_MAX);
      const raised = places.flatMap((about) => {
        const [first, ...more] = obstacles.filter((one) => one.about === about);
        if (!first) return [];
        const others = formatList(
          more.map(({ plan }) => plan),
          PLAN_NAMES_MAX,
        );
        const reason = more.length > 0 ? `${first.reason}. Also affected: ${others}` : first.reason;
        return raise('planUnusable', { about, cause: first.cause, reason });
      });
      const changes = [...endOthers(node, 'planUnusable', places), ...raised];
      return { state: { ...state, isReviewDue: false }, changes };
    },
  },
};
