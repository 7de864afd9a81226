/**
 * Converts between the plans and schedule of a district file and the settings in the log
 * (`plan-settings.ts`), and gives those that a district has agreed on.
 */

import { canonicalJson, digestOf } from '../../digest.ts';
import { memoise, memoiseLatest } from '../../memoise.ts';
import { PART_BYTES_MAX } from '../check-sizes.ts';
import type { ConfiguredPlan, IntersectionPlan } from '../plan.ts';
import type { Timetable } from '../plan-timetable.ts';
import type { State } from './log-commands.ts';
import {
  keyOfSetting,
  type PlanEdit,
  type PlanSetting,
  type Schedule,
  type SignalTiming,
  type StoredSetting,
} from './plan-settings.ts';

/** The fields of a district, or of its file, that the log replicates as settings. */
export interface PlanFields {
  readonly plans?: readonly ConfiguredPlan[] | undefined;
  readonly timetable?: Timetable | undefined;
  readonly holidays?: readonly string[] | undefined;
}

export interface AgreedPlans {
  readonly plans: readonly ConfiguredPlan[];
  readonly timetable?: Timetable;
  readonly holidays?: readonly string[];
}

type PlanState = Pick<State, 'planSet' | 'timetable'>;

export const toSignalTiming = (
  { id: _, free, ...timing }: IntersectionPlan,
  commonCycleS: number,
): SignalTiming => ({ ...timing, ...(free && { free }), cycleS: timing.cycleS ?? commonCycleS });

export const toIntersectionPlan = (
  id: string,
  { cycleS, ...timing }: SignalTiming,
  commonCycleS: number,
): IntersectionPlan => ({ id, ...(cycleS !== commonCycleS && { cycleS }), ...timing });

const listPlanSettings = ({ id: plan, cycleS, intersections }: ConfiguredPlan): PlanSetting[] => [
  { kind: 'cycle', plan, value: cycleS },
  ...intersections.map((one) => ({
    kind: 'timing' as const,
    plan,
    intersection: one.id,
    value: toSignalTiming(one, cycleS),
  })),
];

/** Leaves room for the number of a variant in an id of 64 characters. */
const STEM_CHARS_MAX = 56;

/**
 * A file may repeat a plan with other `hours`. A repetition that has other timings too is a plan of
 * its own, and gets an id such as `peak#2`.
 */
const nameVariants = (plans: readonly ConfiguredPlan[]): readonly ConfiguredPlan[] => {
  const taken = new Set(plans.map(({ id }) => id));
  if (taken.size === plans.length) return plans;
  const [names, seen] = [new Map<string, string>(), new Set<string>()];
  const createName = (id: string): string => {
    let name = id;
    for (let k = 2; seen.has(id) && taken.has(name); k += 1)
      name = `${id.slice(0, STEM_CHARS_MAX)}#${k}`;
    seen.add(id);
    taken.add(name);
    return name;
  };
  return plans.map((plan) => {
    const content = listPlanSettings(plan).map(canonicalJson).sort().join();
    return { ...plan, id: names.getOrInsertComputed(content, () => createName(plan.id)) };
  });
};

/** Lists the settings of a district or its file. One without plans or a schedule has none. */
export const toSettings = memoise((file: PlanFields): readonly PlanSetting[] => {
  const { timetable, holidays = [] } = file;
  const plans = nameVariants(file.plans ?? []);
  if (plans.length + holidays.length === 0 && !timetable) return [];
  const schedule = {
    plans: plans.map(({ id, hours }) => ({ id, ...(hours && { hours }) })),
    ...(timetable && { timetable }),
    ...(holidays.length > 0 && { holidays: [...holidays] }),
  };
  const distinct = new Map(plans.map((plan) => [plan.id, plan]));
  return [
    ...[...distinct.values()].flatMap(listPlanSettings),
    { kind: 'schedule', value: schedule },
  ];
});

/** The inverse of `toSettings`. Plans that the schedule does not list come last, by id. */
export const fromSettings = memoise((settings: readonly PlanSetting[]): AgreedPlans => {
  const schedule = settings.find((one) => one.kind === 'schedule')?.value;
  const timings = Map.groupBy(
    settings.filter((one) => one.kind === 'timing'),
    ({ plan }) => plan,
  );
  const cycles = new Map(
    settings.flatMap((one) => (one.kind === 'cycle' && one.value ? [[one.plan, one.value]] : [])),
  );
  const listed = schedule?.plans ?? [];
  const unlisted = new Set(cycles.keys()).difference(new Set(listed.map(({ id }) => id)));
  const entries: Schedule['plans'] = [...listed, ...[...unlisted].sort().map((id) => ({ id }))];
  const plans = entries.flatMap(({ id, hours }): ConfiguredPlan[] => {
    const cycleS = cycles.get(id);
    if (cycleS === undefined) return [];
    const intersections = (timings.get(id) ?? []).flatMap(({ intersection, value }) =>
      value ? toIntersectionPlan(intersection, value, cycleS) : [],
    );
    return [{ id, cycleS, intersections, ...(hours && { hours }) }];
  });
  return {
    plans,
    ...(schedule?.timetable && { timetable: schedule.timetable }),
    ...(schedule?.holidays && { holidays: schedule.holidays }),
  };
});

export const indexSettings = <S extends PlanSetting>(settings: readonly S[]): Map<string, S> =>
  new Map(settings.map((one) => [keyOfSetting(one), one]));

const overlayFile = memoiseLatest((edited: readonly StoredSetting[], file: PlanFields) =>
  fromSettings([...indexSettings([...toSettings(file), ...edited]).values()]),
);

const withTimetable = memoiseLatest(
  (agreed: AgreedPlans, timetable: Timetable): AgreedPlans => ({ ...agreed, timetable }),
);

const readPlanSet = ({ planSet }: PlanState, file: PlanFields): AgreedPlans => {
  if (!planSet) return fromSettings(toSettings(file));
  return planSet.digest ? fromSettings(planSet.settings) : overlayFile(planSet.settings, file);
};

const NO_FILE: PlanFields = {};

/**
 * Returns the plans and the schedule in force, with an operator's timetable if there is one. `file`
 * counts only until the district has loaded its plans, as it cannot while a member is not upgraded.
 * A plan may time intersections that are not on the roster.
 */
export const agreedPlansOf = (state: PlanState, file = NO_FILE): AgreedPlans => {
  const agreed = readPlanSet(state, file);
  return state.timetable ? withTimetable(agreed, state.timetable) : agreed;
};

export const agreedSettingsOf = (state: PlanState, file = NO_FILE): readonly PlanSetting[] =>
  toSettings(agreedPlansOf(state, file));

/** Returns a district with the plans and the schedule in force in place of its own. */
export const withAgreedPlans = <D extends PlanFields>(
  district: D,
  state: PlanState,
): Omit<D, keyof PlanFields> & AgreedPlans => {
  const { plans: _plans, timetable: _timetable, holidays: _holidays, ...rest } = district;
  return { ...rest, ...agreedPlansOf(state, district) };
};

/** Returns the digest of a file's plans and schedule. The order of a plan's signals does not count. */
export const digestPlans = memoise((file: PlanFields): string =>
  digestOf(Object.fromEntries(toSettings(file).map((one) => [keyOfSetting(one), one.value]))),
);

export const NO_PLANS_DIGEST = digestPlans(NO_FILE);

export const hasSameValue = (a: PlanSetting | undefined, b: PlanSetting | undefined): boolean =>
  a?.value === b?.value || canonicalJson(a?.value) === canonicalJson(b?.value);

/** One setting before and after a change. It has no `value` where it does not exist. */
export interface SettingChange {
  readonly before: PlanSetting;
  readonly after: PlanSetting;
}

const withoutValue = ({ value: _, ...name }: PlanSetting): PlanSetting => name;

/** Lists the settings that differ, with the removed ones last. */
export const diffSettings = (
  from: readonly PlanSetting[],
  to: readonly PlanSetting[],
): SettingChange[] => {
  if (from === to) return [];
  const [former, next] = [indexSettings(from), indexSettings(to)];
  return [
    ...[...next].map(([key, after]) => ({ before: former.get(key) ?? withoutValue(after), after })),
    ...[...former].flatMap(([key, before]) =>
      next.has(key) ? [] : { before, after: withoutValue(before) },
    ),
  ].filter(({ before, after }) => !hasSameValue(before, after));
};

/** Returns the `basedOn` of an edit that replaces `setting`. */
export const digestSetting = (setting: PlanSetting | undefined): string => digestOf(setting?.value);

/** Returns the settings of a `plans.edit` command that makes these changes. */
export const toEdits = (changes: readonly SettingChange[]): PlanEdit[] =>
  changes.map(({ before, after }) => ({ ...after, basedOn: digestSetting(before) }));

const encoder = new TextEncoder();

/** Divides settings into as few lists as fit into one command each. There is always a first one. */
export const batchSettings = <S extends PlanSetting>(
  settings: readonly S[],
  bytesMax = PART_BYTES_MAX,
): S[][] => {
  const batches: S[][] = [[]];
  let bytes = 0;
  for (const setting of settings) {
    const size = encoder.encode(JSON.stringify(setting)).length + 1;
    if (bytes > 0 && bytes + size > bytesMax) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(setting);
    bytes += size;
  }
  return batches;
};
