/**
 * Changes the named plans and the schedule (`protocol/district/log/plan-settings.ts`). An operator
 * edits single settings, and the leader loads the others from the district files.
 *
 * A change of the running plan takes effect with the same entry. The plan keeps its id, and whoever
 * selected it stays in charge.
 *
 * The files' plans become due only with a report, and never because a node has stopped. Otherwise
 * the failure of the last cabinet with the former file would change the timing.
 */

import { isVacant } from '../../../protocol/cluster/roster.ts';
import { omit } from '../../../protocol/collections.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import {
  digestPlans,
  fromSettings,
  hasSameValue,
  indexSettings,
  NO_PLANS_DIGEST,
  toIntersectionPlan,
  toSignalTiming,
} from '../../../protocol/district/log/agreed-plans.ts';
import type { Decoded } from '../../../protocol/district/log/decoded-command.ts';
import { planOf, withPlan } from '../../../protocol/district/log/free-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import {
  formatSettingName,
  keyOfSetting,
  type PlanEdit,
  type PlanSet,
  type PlanSetting,
  pathOfSetting,
  type StoredSetting,
} from '../../../protocol/district/log/plan-settings.ts';
import type { Target } from '../../../protocol/district/log/registers.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { memoise } from '../../../protocol/memoise.ts';
import type { RegisterDefinition } from '../registers/register-definition.ts';
import type { KnownTarget } from '../registers/register-values.ts';
import type { CommandHandlers } from './command-handler.ts';
import { runsNamedPlan } from './plan-ids.ts';

/** A follower acknowledges a part of this size in time even on a narrow link. */
export const LOAD_PART_BYTES = 60_000;

const planSetOf = ({ planSet }: State): PlanSet => planSet ?? { settings: [], files: [] };

export const changesPlanSet = (command: Command): boolean =>
  command.kind === 'plans.edit' || (command.kind === 'plans.load' && command.isLast);

/** Returns the digest of the plans in a node's file, as the log has it. */
export const reportedDigestOf = ({ planSet }: State, node: string): string =>
  planSet?.files.find((one) => one.node === node)?.digest ?? planSet?.digest ?? NO_PLANS_DIGEST;

/** Lists the members whose files have neither the plans that were last loaded nor those in force. */
export const listOtherPlanFiles = ({ planSet, members }: State): string[] => {
  if (!planSet?.digest || planSet.files.length === 0) return [];
  const agreed = digestPlans(fromSettings(planSet.settings));
  const others = new Set(planSet.files.flatMap((one) => (one.digest === agreed ? [] : one.node)));
  return members.flatMap((one) => (others.has(one.node) && !isVacant(one) ? one.node : []));
};

/** Checks a timing against its intersection. One that has yet to join cannot be checked. */
const checkSetting = (state: State, setting: PlanSetting): string[] => {
  if (setting.kind !== 'timing' || !setting.value) return [];
  const { plan: id, intersection, value } = setting;
  const description = descriptionOf(state, intersection);
  if (!description) return [];
  const plan = { id, cycleS: value.cycleS, intersections: [{ ...value, id: intersection }] };
  return checkPlan(plan, [description]).map(
    ({ path, message }) => `${formatSettingName(setting)}: ${path[2]}: ${message}`,
  );
};

/** Gives the running plan its changed settings. The leader replaces what is removed or does not fit. */
const updateRunningPlan = (state: State, changed: readonly PlanSetting[]): State => {
  const running = planOf(state);
  if (!running) return state;
  const own = changed.filter((one) => one.kind !== 'schedule' && runsNamedPlan(running, one.plan));
  if (own.length === 0) return state;
  const cycleS = own.find((one) => one.kind === 'cycle')?.value ?? running.cycleS;
  const timings = new Map(
    running.intersections.map((one) => [one.id, toSignalTiming(one, running.cycleS)]),
  );
  for (const setting of own) {
    if (setting.kind !== 'timing' || !setting.value) continue;
    if (descriptionOf(state, setting.intersection) && checkSetting(state, setting).length === 0)
      timings.set(setting.intersection, setting.value);
  }
  const intersections = [...timings].map(([id, timing]) => toIntersectionPlan(id, timing, cycleS));
  return withPlan(state, { id: running.id, cycleS, intersections });
};

const applyEdits = (state: State, edits: readonly PlanEdit[]): State => {
  const planSet = planSetOf(state);
  const edited = edits.map(({ basedOn: _, ...setting }) => ({ ...setting, isEdited: true }));
  const settings = [...indexSettings([...planSet.settings, ...edited]).values()];
  return updateRunningPlan({ ...state, planSet: { ...planSet, settings } }, edited);
};

const setsSchedule = (edits: readonly PlanEdit[]): boolean =>
  edits.some(({ kind }) => kind === 'schedule');

const validateEdits = (state: State, edits: readonly PlanEdit[]): string[] => {
  const byKey = indexSettings(edits);
  return edits.flatMap((one) =>
    byKey.get(keyOfSetting(one)) === one
      ? checkSetting(state, one)
      : `${formatSettingName(one)} appears twice`,
  );
};

export const isNextPart = ({ planSet }: State, { digest, part }: Decoded<'plans.load'>): boolean =>
  part === 0 || (planSet?.loading?.digest === digest && planSet.loading.parts === part);

const validateLoad = (state: State, command: Decoded<'plans.load'>): string[] => {
  const { digest, due } = planSetOf(state);
  if (digest !== undefined && due !== command.digest) return ['the running nodes have other plans'];
  return isNextPart(state, command) ? [] : [`part ${command.part} of the plans is out of order`];
};

/** Lists the nodes whose files differ from `digest`. Before the first load, only reports are known. */
const listOtherFiles = (state: State, digest: string): PlanSet['files'] => {
  const { digest: loaded, files } = planSetOf(state);
  const known =
    loaded === undefined
      ? files
      : state.members.map(({ node }) => ({ node, digest: reportedDigestOf(state, node) }));
  return known.filter((one) => one.digest !== digest);
};

const withoutValue = ({ value: _, isEdited: __, ...name }: StoredSetting): PlanSetting => name;

export const applyLoad = (state: State, command: Decoded<'plans.load'>): State => {
  const { digest, part, isLast, intersections, loads } = command;
  const planSet = planSetOf(state);
  const loaded = [...((part > 0 && planSet.loading?.settings) || []), ...command.settings];
  if (!isLast) {
    const loading = { digest, parts: part + 1, settings: loaded };
    return { ...state, planSet: { ...planSet, loading } };
  }
  const settings = indexSettings(planSet.settings);
  const changed: PlanSetting[] = [];
  const withNewCycle = new Set(
    loaded.flatMap((one) => {
      const present = settings.get(keyOfSetting(one));
      return one.kind === 'cycle' && !present?.isEdited && !hasSameValue(present, one)
        ? one.plan
        : [];
    }),
  );
  // An edited timing was made for one common cycle and one description, and ends with either.
  const isObsolete = (edited: PlanSetting) =>
    planSet.digest !== undefined &&
    edited.kind === 'timing' &&
    (withNewCycle.has(edited.plan) || checkSetting(state, edited).length > 0);
  // Another cluster sends all its settings, and the registers decide about its edited ones.
  const removed = loads === undefined ? [] : planSet.settings.map(withoutValue);
  for (const [key, setting] of indexSettings<StoredSetting>([...removed, ...loaded])) {
    if (setting.isEdited) continue;
    const present = settings.get(key);
    const isSame = hasSameValue(present, setting);
    if (present?.isEdited && !isSame && !isObsolete(present)) continue;
    if (!isSame) changed.push(setting);
    if (setting.value === undefined) settings.delete(key);
    else settings.set(key, setting);
  }
  const next = {
    ...state,
    planSet: {
      settings: [...settings.values()],
      digest,
      loads: loads ?? (planSet.loads ?? 0) + 1,
      ...(intersections && { intersections }),
      files: listOtherFiles(state, digest),
    },
  };
  // The first load changes no timing. A plan that was run by hand may come from another file.
  return planSet.digest === undefined ? next : updateRunningPlan(next, changed);
};

const applyReport = (state: State, { node, digest, absent }: Decoded<'plans.report'>): State => {
  const planSet = omit(planSetOf(state), ['due']);
  const members = new Set(state.members.flatMap((one) => (isVacant(one) ? [] : one.node)));
  const isNew = digest !== (planSet.digest ?? NO_PLANS_DIGEST);
  const files = [
    ...planSet.files.filter((one) => one.node !== node && members.has(one.node)),
    ...(isNew ? [{ node, digest }] : []),
  ];
  const agreeing = files.flatMap((one) => (one.digest === digest ? one.node : []));
  const isDue = isNew && members.isSubsetOf(new Set([...agreeing, ...absent]));
  return { ...state, planSet: { ...planSet, files, ...(isDue && { due: digest }) } };
};

const targetOf = (setting: PlanSetting): KnownTarget => ['planSetting', ...pathOfSetting(setting)];

const indexEdits = memoise(indexSettings<PlanEdit>);

const findEdit = (edits: readonly PlanEdit[], [, ...path]: Target): PlanEdit | undefined =>
  indexEdits(edits).get(JSON.stringify(path));

export const planSetHandlers: CommandHandlers<'plans.edit' | 'plans.load' | 'plans.report'> = {
  'plans.edit': {
    validate: (state, { settings }) => validateEdits(state, settings),
    apply: (state, { settings }) =>
      applyEdits(setsSchedule(settings) ? omit(state, ['timetable']) : state, settings),
    writes: {
      listTargets: ({ settings }) => [
        ...settings.map(targetOf),
        ...(setsSchedule(settings) ? [['timetable'] satisfies KnownTarget] : []),
      ],
      contentOf: ({ settings }, target) => {
        const value = findEdit(settings, target)?.value;
        return value === undefined ? undefined : { value };
      },
    },
  },
  'plans.load': { validate: validateLoad, apply: applyLoad, writes: null },
  'plans.report': {
    validate: (state, { node, digest }) => {
      if (!state.members.some((one) => one.node === node)) return [`${node} is not a member`];
      return reportedDigestOf(state, node) === digest ? [`${node} has reported these plans`] : [];
    },
    apply: applyReport,
    writes: null,
  },
};

const listEdited = ({ planSet }: State): StoredSetting[] =>
  planSet?.settings.filter(({ isEdited }) => isEdited) ?? [];

const withoutMark = ({ isEdited: _, ...setting }: StoredSetting): PlanSetting => setting;

/** The value stays, as one from the files. */
const endEdit = (state: State, [, ...path]: Target): State => {
  const { planSet } = state;
  if (!planSet) return state;
  const key = JSON.stringify(path);
  const settings = planSet.settings.map((one) =>
    one.isEdited && keyOfSetting(one) === key ? withoutMark(one) : one,
  );
  return { ...state, planSet: { ...planSet, settings } };
};

export const planSettingRegister: RegisterDefinition = {
  putInForce: (state, { target, command }) => {
    const edit = command?.kind === 'plans.edit' && findEdit(command.settings, target);
    return edit ? applyEdits(state, [edit]) : endEdit(state, target);
  },
  // A plan may time an intersection that is not on the roster.
  retire: (state) => state,
  // An edit ends when the files have its value.
  listEnded: (before, after) => {
    if (before.planSet?.digest === after.planSet?.digest) return [];
    const remaining = indexSettings(listEdited(after));
    return listEdited(before).flatMap((one) =>
      remaining.has(keyOfSetting(one)) ? [] : [targetOf(one)],
    );
  },
};
