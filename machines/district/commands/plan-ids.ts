/** Tells from its id whether a leader, an operator or a control centre selected a plan. */

import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../protocol/district/plan.ts';

/** Matches the suffix that a leader appends to its plan ids: its term and a sequence number. */
const LEADER_SUFFIX = /(^|\.)(t\d+\.\d+)$/;

export const suffixOf = ({ id }: Pick<Plan, 'id'>): string | undefined =>
  LEADER_SUFFIX.exec(id)?.[2];

export const appendSuffix = (name: string, suffix: string): string =>
  `${name}.${suffix}`.slice(-64);

/** True if a leader has adopted `plan` as its selection of a configured plan. */
export const isSelectionOf = (plan: Plan, configured: Pick<Plan, 'id'>): boolean => {
  const suffix = suffixOf(plan);
  return suffix !== undefined && plan.id === appendSuffix(configured.id, suffix);
};

/** True if `plan` is the named plan, whether a leader has selected it or an operator runs it. */
export const runsNamedPlan = (plan: Plan, id: string): boolean =>
  plan.id === id || isSelectionOf(plan, { id });

/**
 * Suffix that is appended to the plan id when an operator returns to automatic plan selection. It
 * cannot clash with the suffixes that leaders generate, whose sequence numbers start at 1.
 */
const RELEASED_SUFFIX = 't0.0';

/**
 * Returns the same plan with an id suffix that signals a return to automatic plan selection. Stored
 * logs and the previous release use this form instead of a command of its own.
 */
export const markPlanReleased = (plan: Plan): Plan => ({
  ...plan,
  id: appendSuffix(plan.id, RELEASED_SUFFIX),
});

/**
 * True if an operator has switched back to automatic plan selection and no leader has selected
 * another plan since.
 */
export const isPlanReleased = (plan: Pick<Plan, 'id'>): boolean =>
  suffixOf(plan) === RELEASED_SUFFIX;

/**
 * True if the plan is subject to automatic selection, so that the leader may replace it when the
 * traffic or the time of day changes.
 */
export const isAutomaticPlan = (plan: Pick<Plan, 'id'>): boolean => suffixOf(plan) !== undefined;

/**
 * Returns a plan's id without the term and sequence number that the leader appended. If the result
 * would be empty, returns the string "plan".
 */
export const planNameOf = ({ id }: Pick<Plan, 'id'>): string =>
  id.replace(LEADER_SUFFIX, '') || 'plan';

const CORRIDOR_PREFIX = /^corridor:/;

/**
 * True if the active plan belongs to a corridor through several districts. Such a plan expires
 * unless it is renewed.
 */
export const hasCorridorPlan = ({ plan }: State): boolean => CORRIDOR_PREFIX.test(plan?.id ?? '');

/**
 * The name under which earlier leaders stored a plan whose intersections stretch their green intervals
 * to its splits. An operator's copy of such a plan may still run.
 */
export const STRETCHING_NAME = 'measured.timetables';

/** True for a plan of that name, and for a plan that an operator derived from it. */
export const allowsStretching = ({ id }: Plan): boolean => id.startsWith(STRETCHING_NAME);

/** True if an operator selected the plan. A control centre renews a corridor plan by itself. */
export const isManualPlan = (plan: Pick<Plan, 'id'>): boolean =>
  !isAutomaticPlan(plan) && !CORRIDOR_PREFIX.test(plan.id);

export const operatorPlanOf = (state: State): Plan | undefined =>
  state.plan && isManualPlan(state.plan) ? planOf(state) : undefined;
