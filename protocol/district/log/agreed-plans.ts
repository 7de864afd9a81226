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

/** Lists the settings of a district or its file. One without plans or a schedule has none. */
export const toSettings = memoise(
  ({ plans = [], timetable, holidays = [] }: PlanFields): readonly PlanSetting[] => {
    if (plans.length + holidays.length === 0 && !timetable) return [];
    const schedule = {
      plans: plans.map(({ id, hours }) => ({ id, ...(hours && { hours }) })),
      ...(timetable && { timetable }),
      ...(holidays.length > 0 && { holidays: [...holidays] }),
    };
    return [
      ...plans.flatMap(({ id: plan, cycleS, intersections }): PlanSetting[] => [
        { kind: 'cycle', plan, value: cycleS },
        ...intersections.map((one) => ({
          kind: 'timing' as const,
          plan,
          intersection: one.id,
          value: toSignalTiming(one, cycleS),
        })),
      ]),
      { kind: 'schedule', value: schedule },
    ];
  },
);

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
  const listed = new Map(schedule?.plans.map(({ id, hours }) => [id, hours]));
  const ids = new Set([...listed.keys(), ...[...cycles.keys()].sort()]);
  const plans = [...ids].flatMap((id): ConfiguredPlan[] => {
    const [cycleS, hours] = [cycles.get(id), listed.get(id)];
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
