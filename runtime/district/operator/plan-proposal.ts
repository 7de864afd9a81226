/**
 * Computes what an operator's edit of the plans would change, from the replicated state alone. The
 * result can be shown for review before `plan-change.ts` commits it.
 */

import {
  hasCorridorPlan,
  isSelectionOf,
  operatorPlanOf,
  runsNamedPlan,
} from '../../../machines/district/commands/plan-ids.ts';
import {
  findShortenedWindows,
  resolveSplits,
} from '../../../machines/signals/coordination/phase-changes.ts';
import {
  applyPlanChanges,
  isIneffectiveCycleChange,
  type PlanChanges,
} from '../../../machines/signals/coordination/plan-changes.ts';
import type { Problem } from '../../../protocol/assert.ts';
import { validatePlanSchema } from '../../../protocol/district/check-district.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  type AgreedPlans,
  agreedPlansOf,
  agreedSettingsOf,
  diffSettings,
  type PlanFields,
  type SettingChange,
  toSettings,
} from '../../../protocol/district/log/agreed-plans.ts';
import { isCommonFeature } from '../../../protocol/district/log/features.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { describeShortWindow } from '../../../protocol/district/plan-windows.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { describeMissingTimeZone } from '../../../protocol/district/time-zone.ts';
import { formatList } from '../../../protocol/list-text.ts';
import type { SuggestedCommand } from '../../../protocol/suggested-command.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { pluralise } from '../../pluralise.ts';

export interface PlanRequest extends PlanChanges {
  /** The plan to change. By default, that is the running one. */
  readonly plan?: string | undefined;
  /** If set, the plan stays as it is, and a changed copy runs by hand for this time. */
  readonly forS?: number | undefined;
}

export interface PlanProposal {
  /** Empty if there is nothing to commit. */
  readonly changes: readonly SettingChange[];
  /** Set if the changes go into a copy that runs by hand, instead of into the named plan. */
  readonly copy?: Plan;
  /** How long the copy runs. */
  readonly forS?: number | undefined;
  /** The command that reverts an edit of a named plan, also while its outcome is unknown. */
  readonly undo?: SuggestedCommand;
  /** Set if a change of cycle reaches no intersection of this plan. */
  readonly withoutCycle?: string;
}

/** The state and the operator's district file. */
export interface PlanSource {
  readonly state: State;
  readonly district: Pick<District, 'intersections'> & PlanFields;
}

/**
 * Until a district has loaded its plans, those of the operator's file stand in for them. That needs
 * evidence that a load is to come, because a district whose files have no plans never loads any.
 */
export const readAgreedPlans = ({ state, district }: PlanSource): AgreedPlans => {
  const { plan } = state;
  const runsFile = plan && district.plans?.some((stated) => isSelectionOf(plan, stated));
  return agreedPlansOf(
    state,
    runsFile || !isCommonFeature(state, 'planSet') ? district : undefined,
  );
};

export const requireActivePlan = (state: State): Plan => {
  const plan = planOf(state);
  if (plan) return plan;
  throw new OperatorError('no plan is active yet: wait a few seconds and try again');
};

/** Returns an agreed plan without its hours. Throws an `OperatorError` that lists the valid ids. */
export const requireNamedPlan = (source: PlanSource, id: string): Plan => {
  const { plans } = readAgreedPlans(source);
  const found = plans.find((one) => one.id === id);
  if (found) return { id, cycleS: found.cycleS, intersections: found.intersections };
  const choices = formatList(plans.map((one) => one.id)) || 'none';
  throw new OperatorError(`unknown plan ${id}; the district has ${choices}`);
};

/** Returns the id of the agreed plan that runs, unless the running plan is computed or foreign. */
const findRunningName = (source: PlanSource): string | undefined => {
  const { plan } = source.state;
  return readAgreedPlans(source).plans.find(({ id }) => plan && runsNamedPlan(plan, id))?.id;
};

/** True if the district starts any plan by the time of day. */
const hasSchedule = (source: PlanSource): boolean => {
  const { plans, timetable } = readAgreedPlans(source);
  return timetable !== undefined || plans.some(({ hours }) => hours);
};

/** Returns the `plan` that a request changes. Unless it is computed or foreign, the log has it as `stored`. */
export const selectEditedPlan = (source: PlanSource, request: PlanRequest) => {
  const { state } = source;
  const name = request.plan ?? findRunningName(source);
  const stored = name === undefined ? undefined : requireNamedPlan(source, name);
  const plan = stored ? withSubstitutes(stored, state, request) : requireActivePlan(state);
  return { plan, stored };
};

/**
 * Returns the changes that give a plan another cycle, offsets or splits.
 *
 * @throws {@link OperatorError} for an unknown name, or if the changed plan is invalid.
 */
export const proposePlanChange = (source: PlanSource, request: PlanRequest): PlanProposal => {
  const { state, district } = source;
  const { plan, stored } = selectEditedPlan(source, request);
  const intersections = [
    ...new Map(
      [...district.intersections, ...intersectionsOf(state)].map((one) => [one.id, one]),
    ).values(),
  ];
  if (isIneffectiveCycleChange(plan, request, intersections))
    return { changes: [], withoutCycle: plan.id };
  const changed = applyPlanChanges(
    plan,
    resolvePhases(plan, request, intersections),
    intersections,
  );
  const changes = diffSettings(
    toSettings({ plans: [stored ?? plan] }),
    toSettings({ plans: [{ ...changed, id: plan.id }] }),
  );
  assertValid({ plan, changed, changes }, intersections);
  if (request.forS === undefined && (stored || changes.length === 0))
    return { changes, undo: suggestUndo(plan, changes) };
  if (request.forS === undefined && hasSchedule(source) && !operatorPlanOf(state)) {
    const author = hasCorridorPlan(state) ? 'a control centre' : 'the leader';
    throw new OperatorError(
      `${author} has computed the running plan, and a changed copy would suspend the schedule; ` +
        'name the plan to change with --plan, or limit the copy with --for',
    );
  }
  return { changes, copy: restrictToRoster(changed, state), forS: request.forS };
};

const suggestUndo = (plan: Plan, changes: readonly SettingChange[]): SuggestedCommand => {
  const ids = listChangedSignals(changes);
  const timings = plan.intersections.filter(({ id }) => ids.has(id));
  const splits = timings.flatMap(({ id, splits }) =>
    splits.map(({ stage, splitS }) => `${id}:${stage}=${splitS}`),
  );
  const options = {
    '--plan': plan.id,
    ...(changes.some(({ after }) => after.kind === 'cycle') && { '--cycle': `${plan.cycleS}` }),
    '--offset': timings.map(({ id, offsetS }) => `${id}=${offsetS}`).join(),
    '--split': splits.join(),
  };
  return { name: 'plan', options };
};

const listChangedSignals = (changes: readonly SettingChange[]): Set<string> =>
  new Set(changes.flatMap(({ after }) => (after.kind === 'timing' ? after.intersection : [])));

/** A named plan may time intersections that have yet to join, but a running plan may not. */
export const restrictToRoster = (plan: Plan, state: State): Plan => {
  const present = new Set(intersectionsOf(state).map(({ id }) => id));
  return { ...plan, intersections: plan.intersections.filter(({ id }) => present.has(id)) };
};

/** True if the operator's file has a plan of this name, with other values than the agreed one. */
export const differsFromFile = (source: PlanSource, id: string): boolean => {
  const stated = source.district.plans?.find((plan) => plan.id === id);
  if (!stated) return false;
  const agreed = toSettings({ plans: [requireNamedPlan(source, id)] });
  return diffSettings(agreed, toSettings({ plans: [stated] })).some(
    ({ after }) => after.kind !== 'schedule',
  );
};

/** A signal that the running plan lacks has a substitute timing, which an edit makes its own. */
const withSubstitutes = (plan: Plan, state: State, { offsets, splits }: PlanChanges): Plan => {
  const running = planOf(state);
  if (!running || !runsNamedPlan(running, plan.id)) return plan;
  const named = new Set([...offsets, ...splits].map(({ intersection }) => intersection));
  for (const { id } of plan.intersections) named.delete(id);
  const added = running.intersections.filter(({ id }) => named.has(id));
  return { ...plan, intersections: [...plan.intersections, ...added] };
};

const resolvePhases = (
  plan: Plan,
  changes: PlanChanges,
  intersections: readonly Intersection[],
): PlanChanges => {
  const requested = Map.groupBy(changes.splits, ({ intersection }) => intersection);
  const ids = new Set([...changes.offsets.map((one) => one.intersection), ...requested.keys()]);
  const splits = [...ids].flatMap((id) => {
    const planned = plan.intersections.find((one) => one.id === id);
    const description = intersections.find((one) => one.id === id);
    if (!planned || !description) {
      const choices = formatList(plan.intersections.map((one) => one.id));
      throw new OperatorError(`${plan.id} has no intersection ${id}; it has ${choices}`);
    }
    const result = resolveSplits(description, planned, requested.get(id) ?? []);
    if ('problem' in result) throw new OperatorError(`${plan.id} ${result.problem}`);
    return result.splits.map((split) => ({ intersection: id, ...split }));
  });
  return { ...changes, splits };
};

/** Locates the problems of a plan by intersection and stage, because there is no file with line numbers. */
export const createPlanError =
  (plan: Plan, subject = `the plan ${plan.id}`) =>
  (problems: readonly Problem[]): OperatorError => {
    const lines = problems.map(({ path, message }) => {
      const [, k, , s] = path;
      const planned = typeof k === 'number' ? plan.intersections[k] : undefined;
      const split = typeof s === 'number' ? planned?.splits[s] : undefined;
      const location = [planned?.id, split?.stage].filter((part) => part !== undefined).join(' ');
      return `  ${location === '' ? path.join('.') : location}: ${message}`;
    });
    return new OperatorError(
      `${subject} has ${pluralise(lines.length, 'problem')}; nothing was proposed:\n${lines.join('\n')}`,
    );
  };

/** Checks only the signals that change, so that a timing that no longer fits elsewhere stops no edit. */
const assertValid = (
  { plan, changed, changes }: { plan: Plan; changed: Plan; changes: readonly SettingChange[] },
  intersections: readonly Intersection[],
): void => {
  const descriptions = new Map(intersections.map((one) => [one.id, one]));
  const ids = listChangedSignals(changes);
  const edited = {
    ...changed,
    intersections: changed.intersections.filter(({ id }) => ids.has(id) && descriptions.has(id)),
  };
  // Under actuated coordination, such a plan would be valid, and would skip the signal group.
  const findSkipped = () =>
    edited.intersections.flatMap((after, k) => {
      const [description, before] = [
        descriptions.get(after.id),
        plan.intersections.find(({ id }) => id === after.id),
      ];
      return (description && before ? findShortenedWindows(description, before, after) : [])
        .filter(({ group }) => group.kind !== 'pedestrian')
        .map((window) => ({
          path: ['intersections', k, 'splits', window.splits[0] ?? 0],
          message: describeShortWindow(window, after),
        }));
    });
  const schema = validatePlanSchema(edited);
  const problems = [
    checkPlan(edited, intersections),
    findSkipped(),
    'problems' in schema ? schema.problems : [],
  ].find(({ length }) => length > 0);
  if (problems) throw createPlanError(edited, 'the changed plan')(problems);
};

/**
 * Returns the changes that make a file's plans and schedule the agreed ones. An intersection that the
 * file lacks keeps its timings in the plans that remain.
 *
 * @param createError - Reports timings that do not fit an agreed description, by their path in the file.
 */
export const proposeFilePlans = (
  { state, district }: { readonly state: State; readonly district: District },
  createError: (problems: readonly Problem[]) => Error,
): PlanProposal => {
  const known = new Set(district.intersections.map(({ id }) => id));
  const kept = new Set(district.plans.map(({ id }) => id));
  const changes = diffSettings(agreedSettingsOf(state), toSettings(district)).filter(
    ({ after }) =>
      after.kind !== 'timing' || known.has(after.intersection) || !kept.has(after.plan),
  );
  const agreed = intersectionsOf(state);
  const joined = new Set(agreed.map(({ id }) => id));
  const problems = district.plans.flatMap((plan, p) =>
    checkPlan(plan, agreed)
      .filter(({ path: [, k] }) => joined.has(plan.intersections[Number(k)]?.id ?? ''))
      .map(({ path, message }) => ({
        path: ['plans', p, ...path],
        message: `${message} (in the agreed description; if the file changes that, run \`greenwave change\` first)`,
      })),
  );
  const { timetable } = district;
  const setsSchedule = changes.some(({ after }) => after.kind === 'schedule');
  const message = setsSchedule && timetable && describeMissingTimeZone(district, timetable);
  if (message) problems.push({ path: ['timetable'], message });
  if (problems.length > 0) throw createError(problems);
  return { changes };
};
