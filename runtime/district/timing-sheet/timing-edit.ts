/**
 * An edit of one signal's offset and splits, as a person makes it on a timing sheet. That takes
 * minutes, so the edit carries a digest of what the sheet showed, and is refused if that has changed.
 */
import { adjustPlan } from '../../../machines/district/commands/adjustments.ts';
import { planNameOf, runsNamedPlan } from '../../../machines/district/commands/plan-ids.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { toIntersectionPlan, toSignalTiming } from '../../../protocol/district/log/agreed-plans.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import { descriptionOf, intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { listPhaseSplits } from '../../../protocol/district/phase-splits.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type {
  EditableTiming,
  EditPreview,
  TimingEdit,
} from '../../../protocol/district/plan-review.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { listDifferences } from '../operator/plan-differences.ts';
import {
  type PlanProposal,
  type PlanRequest,
  type PlanSource,
  proposePlanChange,
  readAgreedPlans,
  selectEditedPlan,
} from '../operator/plan-proposal.ts';

const toRequest = (edit: Omit<TimingEdit, 'basedOn'>): PlanRequest => {
  const { intersection, plan, offsetS, splits } = edit;
  return {
    plan,
    offsets: offsetS === undefined ? [] : [{ intersection, offsetS }],
    splits: splits.map(({ phase, splitS }) => ({ intersection, stage: phase, splitS })),
  };
};

/** Any value that names the signal brings its substitute timing into a plan that lacks it. */
const selectPlan = (source: PlanSource, intersection: string, plan: string | undefined): Plan =>
  selectEditedPlan(source, toRequest({ intersection, plan, offsetS: 0, splits: [] })).plan;

const readTiming = ({ state }: PlanSource, plan: Plan, id: string) => {
  const description = descriptionOf(state, id);
  const timing = plan.intersections.find((one) => one.id === id);
  if (!description || !timing) return undefined;
  const { free, cycleS = plan.cycleS, offsetS } = timing;
  return {
    name: planNameOf(plan),
    basedOn: digestOf([planNameOf(plan), toSignalTiming(timing, plan.cycleS), description]),
    ...(free ? { cycleS: null, offsetS: null } : { cycleS, offsetS }),
    splits: listPhaseSplits(description, timing),
  };
};

/** Lists the plans in which a signal has a timing. */
export const listEditableTimings = (source: PlanSource, id: string): EditableTiming[] => {
  const running = planOf(source.state);
  const names = [...new Set(readAgreedPlans(source).plans.map((plan) => plan.id))];
  const runningName = names.find((name) => running && runsNamedPlan(running, name));
  const plans = running && runningName === undefined ? [undefined, ...names] : names;
  return plans.flatMap((plan) => {
    const timing = readTiming(source, selectPlan(source, id, plan), id);
    return timing ? { ...timing, plan, isRunning: plan === runningName } : [];
  });
};

/**
 * Returns what `greenwave plan --offset --split` would commit.
 *
 * @throws {@link OperatorError} if the edit is invalid, or its sheet is outdated.
 */
export const proposeTimingEdit = (source: PlanSource, edit: TimingEdit): PlanProposal => {
  const { intersection: id, plan, basedOn } = edit;
  const present = listEditableTimings(source, id).find((one) => one.plan === plan);
  if (present?.basedOn !== basedOn)
    throw new OperatorError(
      `the timing of ${id} has changed since this edit began; review it on the present sheet`,
    );
  return proposePlanChange(source, toRequest(edit));
};

const applyProposal = (plan: Plan, { changes }: PlanProposal): Plan => ({
  ...plan,
  intersections: plan.intersections.map((one) => {
    const timings = changes.map(({ after }) => after).filter((after) => after.kind === 'timing');
    const value = timings.find(({ intersection }) => intersection === one.id)?.value;
    return value ? toIntersectionPlan(one.id, value, plan.cycleS) : one;
  }),
});

export const previewTimingEdit = (source: PlanSource, edit: TimingEdit): EditPreview => {
  const { state } = source;
  const agreed = selectPlan(source, edit.intersection, edit.plan);
  const running = planOf(state);
  const adjusted =
    running && runsNamedPlan(running, agreed.id) ? adjustPlan(running, state) : undefined;
  const plans = { agreed, ...(adjusted?.adjusted && { adjusted }) };
  try {
    const proposal = proposeTimingEdit(source, edit);
    const plan = applyProposal(agreed, proposal);
    const descriptions = new Map(intersectionsOf(state).map((one) => [one.id, one]));
    return {
      ...plans,
      edited: { plan, values: readTiming(source, plan, edit.intersection) },
      differences: listDifferences(proposal.changes, descriptions),
    };
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    return { ...plans, differences: [], problem: error.message };
  }
};
