/**
 * Stores the leader's adjustments (`protocol/district/log/adjustments.ts`), and lays them over a plan.
 * Each plan keeps its own while another plan runs. They are derived from measurements, so a merge does
 * not carry them into another cluster.
 */

import { formatProblemPath } from '../../../protocol/assert.ts';
import { omit } from '../../../protocol/collections.ts';
import { canonicalJson, digestOf } from '../../../protocol/digest.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { AdjustedTiming, Adjustment } from '../../../protocol/district/log/adjustments.ts';
import { diffSettings, toSignalTiming } from '../../../protocol/district/log/agreed-plans.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf, intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan, RunningPlan } from '../../../protocol/district/plan.ts';
import type { CommandHandlers } from './command-handler.ts';
import { isAutomaticPlan, planNameOf } from './plan-ids.ts';

type Scope = Pick<Adjustment, 'plan' | 'intersections' | 'basedOn'>;
type AdjustedState = Pick<State, 'plan' | 'free' | 'adjustments'>;

/** Returns the scope of an adjustment of `plan` at some intersections. */
export const createScope = (plan: Plan, intersections: readonly string[]): Scope => {
  const byId = new Map(plan.intersections.map((one) => [one.id, toSignalTiming(one, plan.cycleS)]));
  const basedOn = digestOf(intersections.map((id) => byId.get(id) ?? null));
  return { plan: planNameOf(plan), intersections: [...intersections], basedOn };
};

/** A plan that an operator or a control centre has set is never adjusted. */
const appliesTo = (scope: Scope, plan: Plan | undefined): plan is Plan =>
  plan !== undefined &&
  isAutomaticPlan(plan) &&
  scope.plan === planNameOf(plan) &&
  scope.basedOn === createScope(plan, scope.intersections).basedOn;

/** Lists the adjustments that apply to a plan, by default the adopted one. */
export const listAdjustments = (state: AdjustedState, plan = planOf(state)): Adjustment[] =>
  state.adjustments?.filter((one) => appliesTo(one, plan)) ?? [];

const overlay = (plan: Plan, timings: readonly AdjustedTiming[]): RunningPlan => {
  if (timings.length === 0) return plan;
  const byId = new Map(timings.map((one) => [one.id, one]));
  const intersections = plan.intersections.map((one) => ({ ...one, ...byId.get(one.id) }));
  return { ...plan, intersections, adjusted: [...byId.keys()] };
};

/** Controllers cache their tables by the identity of a plan, so each overlay is built once. */
const overlays = new WeakMap<Adjustment[], WeakMap<Plan, RunningPlan>>();

/** Returns a plan as it runs, with the adjustments that apply to it. */
export const adjustPlan = (plan: Plan, state: AdjustedState): RunningPlan => {
  if (!state.adjustments) return plan;
  const listTimings = () => listAdjustments(state, plan).flatMap(({ timings }) => timings);
  return overlays
    .getOrInsertComputed(state.adjustments, () => new WeakMap())
    .getOrInsertComputed(plan, () => overlay(plan, listTimings()));
};

/** Returns the timing that the signals run. `planOf` returns the plan that it is based on. */
export const runningPlanOf = (state: AdjustedState): RunningPlan | undefined => {
  const plan = planOf(state);
  return plan && adjustPlan(plan, state);
};

const withAdjustments = (state: State, adjustments: Adjustment[]): State =>
  adjustments.length > 0 ? { ...state, adjustments } : omit(state, ['adjustments']);

/** Replaces the plan's adjustments at the same intersections. */
const store = (state: State, adjustment: Adjustment): State => {
  const ids = new Set(adjustment.intersections);
  const others = (state.adjustments ?? []).filter(
    ({ plan, intersections }) =>
      plan !== adjustment.plan || !intersections.some((id) => ids.has(id)),
  );
  return withAdjustments(state, [...others, adjustment]);
};

const findOnTrial = (state: State, { plan, basedOn }: Scope): Adjustment | undefined =>
  state.adjustments?.find((one) => one.trial && one.plan === plan && one.basedOn === basedOn);

/** Lists the intersections whose timing in the adopted plan an operator has set by command. */
export const listEditedTimings = ({ plan, planSet }: State): string[] =>
  (planSet?.settings ?? []).flatMap((one) =>
    plan && one.kind === 'timing' && one.isEdited && one.plan === planNameOf(plan)
      ? one.intersection
      : [],
  );

export const isAdjustment = (command: Command) =>
  command.kind === 'plan.adjust' || command.kind === 'plan.assess';

export const adjustmentHandlers: CommandHandlers<'plan.adjust' | 'plan.assess'> = {
  'plan.adjust': {
    validate: (state, command) => {
      const plan = planOf(state);
      if (!appliesTo(command, plan)) return ['the plan was changed meanwhile'];
      const free = new Set(command.intersections).difference(new Set(listEditedTimings(state)));
      const ids = new Set(command.timings.map(({ id }) => id));
      if (!ids.isSubsetOf(free)) return [`${[...ids.difference(free)].join(', ')} may not move`];
      const { intersections } = overlay(plan, command.timings);
      const changed = { ...plan, intersections: intersections.filter(({ id }) => ids.has(id)) };
      return checkPlan(changed, intersectionsOf(state)).map(
        ({ path, message }) => `${formatProblemPath(path)}: ${message}`,
      );
    },
    apply: (state, { plan, intersections, basedOn, timings, measured, reason }) => {
      const former = listAdjustments(state)
        .flatMap((one) => one.timings)
        .filter(({ id }) => intersections.includes(id));
      // Risk comes before delay, so no measured wait brings back a timing that exceeds the risks.
      const trial = reason === 'delay' && { trial: { measured, timings: former } };
      return store(state, { plan, intersections, basedOn, timings, ...trial });
    },
    writes: null,
  },
  'plan.assess': {
    validate: (state, command) => (findOnTrial(state, command) ? [] : ['the adjustment has ended']),
    apply: (state, command) => {
      const found = findOnTrial(state, command);
      if (!found?.trial) return state;
      const undone = !command.isKept && { timings: found.trial.timings, isUndone: true };
      return store(state, { ...omit(found, ['trial']), ...undone });
    },
    writes: null,
  },
};

/** Ends each adjustment with an intersection whose description, or timing in that plan, has changed. */
export const dropLapsedAdjustments = (before: State, after: State): State => {
  const { adjustments } = after;
  const [former, next] = [before.planSet?.settings, after.planSet?.settings];
  if (!adjustments || (former === next && before.members === after.members)) return after;
  const edits = diffSettings(former ?? [], next ?? []).flatMap(({ after: setting }) =>
    setting.kind === 'timing' ? setting : [],
  );
  const isRedescribed = (id: string) => {
    const [was, is] = [descriptionOf(before, id), descriptionOf(after, id)];
    return was !== is && canonicalJson(was) !== canonicalJson(is);
  };
  const kept = adjustments.filter(
    ({ plan, intersections }) =>
      !edits.some((one) => one.plan === plan && intersections.includes(one.intersection)) &&
      !intersections.some(isRedescribed),
  );
  return kept.length === adjustments.length ? after : withAdjustments(after, kept);
};
