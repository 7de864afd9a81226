/**
 * Finds the old and new values of a log entry by comparing the states around it. No command has to
 * describe its own effect, so none can leave a change out.
 */

import { assert } from '../../../protocol/assert.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import {
  diffSettings,
  hasSameValue,
  indexSettings,
  type SettingChange,
  toSettings,
  toSignalTiming,
} from '../../../protocol/district/log/agreed-plans.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { Change } from '../../../protocol/district/log/history.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { formatStoredOverride } from '../../../protocol/district/log/order-text.ts';
import { keyOfSetting, type PlanSetting } from '../../../protocol/district/log/plan-settings.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { type Plan, summariseCycle } from '../../../protocol/district/plan.ts';
import { runningPlanOf } from '../commands/adjustments.ts';
import { isPlanReleased, operatorPlanOf, planNameOf } from '../commands/plan-ids.ts';
import { measureChars } from './retention.ts';
import { listValueChanges } from './value-changes.ts';

/** Maximum size of one change. With it, every part of an entry fits into a command of a merge. */
export const CHANGE_CHARS_MAX = 60_000;

/**
 * Lists the settings that an edit replaces: the stored ones with an operator's timetable, and those
 * of a plan that runs by hand and that the district does not keep.
 */
export const listEditableSettings = (state: State): PlanSetting[] => {
  const { planSet: { settings = [] } = {}, timetable } = state;
  const manual = operatorPlanOf(state);
  const isKept = settings.some((one) => one.kind === 'cycle' && one.plan === manual?.id);
  const unkept = manual && !isKept ? toSettings({ plans: [manual] }) : [];
  const schedule = settings.find((one) => one.kind === 'schedule')?.value ?? { plans: [] };
  return [
    ...settings,
    ...unkept.filter(({ kind }) => kind !== 'schedule'),
    ...(timetable ? [{ kind: 'schedule' as const, value: { ...schedule, timetable } }] : []),
  ];
};

const fromTo = <T>(from: T | undefined, to: T | undefined) => ({
  ...(from !== undefined && { from }),
  ...(to !== undefined && { to }),
});

export const toChange = ({ before, after }: SettingChange): Change => {
  if (before.kind === 'timing' && after.kind === 'timing') {
    const { kind, plan, intersection } = after;
    return { kind, plan, intersection, ...fromTo(before.value, after.value) };
  }
  if (before.kind === 'cycle' && after.kind === 'cycle')
    return { kind: 'cycle', plan: after.plan, ...fromTo(before.value, after.value) };
  assert(before.kind === 'schedule' && after.kind === 'schedule', 'a change has one setting');
  return { kind: 'schedule', ...fromTo(before.value, after.value) };
};

const compareSettings = (before: State, after: State): Change[] => {
  if (before.planSet?.settings === after.planSet?.settings && before.timetable === after.timetable)
    return [];
  // The first load only records the plans that the files had until then.
  if (before.planSet?.digest === undefined && after.planSet?.digest !== undefined) return [];
  return diffSettings(listEditableSettings(before), listEditableSettings(after))
    .map(toChange)
    .map((one) =>
      one.kind === 'schedule' && before.timetable ? { ...one, hadTimetable: true } : one,
    );
};

const listTimings = (plan: Plan | undefined) =>
  new Map(plan?.intersections.map((one) => [one.id, toSignalTiming(one, plan.cycleS)]));

/** The values of a named plan are in its own entries, so its selection by the leader repeats none. */
const compareTimings = (before: State, after: State, next: Plan): Change[] => {
  const former = listTimings(planOf(before));
  const named = indexSettings(operatorPlanOf(after) ? [] : (after.planSet?.settings ?? []));
  return [...listTimings(next)].flatMap(([intersection, to]): Change[] => {
    const setting = { kind: 'timing', plan: planNameOf(next), intersection, value: to } as const;
    const from = former.get(intersection);
    const isKnown =
      canonicalJson(from) === canonicalJson(to) ||
      hasSameValue(named.get(keyOfSetting(setting)), setting);
    return isKnown ? [] : [{ kind: 'timing', intersection, ...fromTo(from, to) }];
  });
};

const summarisePlan = (plan: Plan | undefined) =>
  plan && { id: plan.id, cycleS: summariseCycle(plan).cycleS };

/** Compares the running plans if another one was adopted. An edit of it is a change of settings. */
const compareRunning = (before: State, after: State, isAdopted: boolean): Change[] => {
  const [former, next] = [planOf(before), planOf(after)];
  if (!next || !(isAdopted || former?.id !== next.id)) return [];
  const manual = operatorPlanOf(before);
  const timings = isPlanReleased(next) ? [] : compareTimings(before, after, next);
  const isRepeated =
    former &&
    !manual &&
    !operatorPlanOf(after) &&
    !isPlanReleased(former) &&
    planNameOf(former) === planNameOf(next);
  if (isRepeated && timings.every(({ from }) => from === undefined)) return [];
  const running: Change = {
    kind: 'running',
    ...fromTo(summarisePlan(former), summarisePlan(next)),
    ...(manual && measureChars(manual) < CHANGE_CHARS_MAX - 1000 && { manual }),
    ...(before.planExpiry && { untilMs: before.planExpiry.untilMs }),
  };
  return [running, ...timings];
};

/** Compares the running timings where an adjustment begins, changes or ends. */
const compareAdjusted = (before: State, after: State): Change[] => {
  if (before.adjustments === after.adjustments) return [];
  const [former, next] = [runningPlanOf(before), runningPlanOf(after)];
  const [from, to] = [listTimings(former), listTimings(next)];
  const ids = new Set([former, next].flatMap((plan) => plan?.adjusted ?? []));
  return [...ids].flatMap((intersection): Change[] => {
    const [was, is] = [from.get(intersection), to.get(intersection)];
    const isSame = canonicalJson(was) === canonicalJson(is);
    return isSame ? [] : [{ kind: 'timing', intersection, ...fromTo(was, is) }];
  });
};

const compareDescriptions = (before: State, after: State): Change[] => {
  if (before.members === after.members) return [];
  const former = new Map(intersectionsOf(before).map((one) => [one.id, one]));
  return intersectionsOf(after).flatMap((next) =>
    listValueChanges(former.get(next.id) ?? next, next).map(
      (change): Change => ({ kind: 'value', intersections: [next.id], ...change }),
    ),
  );
};

type Site = { readonly intersection: string };

/** Compares what is in force at each intersection, and joins those with the same change. */
const compareBySite = <T extends Site>(
  name: string,
  format: (item: T) => string,
  from: readonly T[] = [],
  to: readonly T[] = [],
): Change[] => {
  const groupBySite = (items: readonly T[]) => Map.groupBy(items, (one) => one.intersection);
  const [former, next] = [groupBySite(from), groupBySite(to)];
  const changes = new Map<string, Extract<Change, { kind: 'value' }>>();
  for (const id of new Set([...former.keys(), ...next.keys()])) {
    const [was, is] = [former, next].map((one) => one.get(id)?.map(format).join(', '));
    if (was === is) continue;
    const key = JSON.stringify([was, is]);
    const change = changes.get(key) ?? {
      kind: 'value',
      name,
      intersections: [],
      ...fromTo(was, is),
    };
    change.intersections?.push(id);
    changes.set(key, change);
  }
  return [...changes.values()];
};

/** Lists the changes of plans, the schedule and descriptions. */
export const listTimingChanges = (
  before: State,
  after: State,
  { isAdopted = false } = {},
): Change[] => [
  ...compareDescriptions(before, after),
  ...compareSettings(before, after),
  ...compareRunning(before, after, isAdopted),
  ...compareAdjusted(before, after),
];

export const listOverrideChanges = (before: State, after: State): Change[] => [
  ...compareBySite('orders', formatStoredOverride, before.orders, after.orders),
  ...compareBySite('preemptions', ({ group }) => group, before.preemptions, after.preemptions),
];
