/** Lists the old and new values of changed plans as an engineer reads them, with splits by phase. */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { SettingChange } from '../../../protocol/district/log/agreed-plans.ts';
import type {
  PlanSetting,
  Schedule,
  SignalTiming,
} from '../../../protocol/district/log/plan-settings.ts';
import { hasNumberedPhases, listPhaseSplits } from '../../../protocol/district/phase-splits.ts';
import type { Difference, PlanValue } from '../../../protocol/district/plan-review.ts';
import { listScheduleRows } from './timetable-rows.ts';

type Values = ReadonlyMap<string, PlanValue>;

export const listDifferences = (
  changes: readonly SettingChange[],
  descriptions: ReadonlyMap<string, Intersection>,
): Difference[] =>
  changes.flatMap(({ before, after }) => {
    const compare = (byId: typeof descriptions | undefined) =>
      compareValues(listValues(before, byId), listValues(after, byId));
    const byPhase = compare(descriptions);
    // Stages can change in such a way that every phase keeps its split.
    const found = byPhase.length > 0 ? byPhase : compare(undefined);
    const place = {
      ...(after.kind !== 'schedule' && { plan: after.plan }),
      ...(after.kind === 'timing' && { intersection: after.intersection }),
    };
    return found.map((one) => ({ ...place, ...one }));
  });

const compareValues = (before: Values, after: Values): Difference[] =>
  [...new Set([...before.keys(), ...after.keys()])].flatMap((field) => {
    const [from, to] = [before.get(field), after.get(field)];
    if (from === to) return [];
    return { field, ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
  });

const listValues = (
  setting: PlanSetting,
  descriptions: ReadonlyMap<string, Intersection> | undefined,
): Values => {
  if (setting.value === undefined) return new Map();
  if (setting.kind === 'cycle') return new Map([['cycle', setting.value]]);
  if (setting.kind === 'schedule') return listScheduleValues(setting.value);
  return listTimingValues(setting.value, descriptions?.get(setting.intersection));
};

const listTimingValues = (timing: SignalTiming, description: Intersection | undefined): Values => {
  const { cycleS, offsetS, splits, free, coordinated, fixedForceOffs } = timing;
  const values = new Map<string, PlanValue>([
    // A free timing stores the sum of its splits as a cycle, which no signal runs.
    ['cycle', free ? 'free' : cycleS],
    ['offset', offsetS],
  ]);
  if (description && hasNumberedPhases(description)) {
    for (const one of listPhaseSplits(description, timing))
      values.set(`phase ${one.phase}`, one.splitS);
  } else for (const one of splits) values.set(`stage ${one.stage}`, one.splitS);
  values.set('stage order', splits.map(({ stage }) => stage).join(', '));
  if (coordinated) values.set('coordinated', coordinated.join(', '));
  if (fixedForceOffs) values.set('fixed force-offs', fixedForceOffs.join(', '));
  return values;
};

const listScheduleValues = ({ plans, timetable, holidays }: Schedule): Values => {
  const named = plans.map(({ id, hours }) => ({
    id,
    cycleS: 0,
    intersections: [],
    ...(hours && { hours }),
  }));
  const rows = listScheduleRows({ plans: named, ...(timetable && { timetable }) });
  const values = new Map(rows.map(({ days, time, plan }) => [`schedule ${days} ${time}`, plan]));
  values.set('order of plans', plans.map(({ id }) => id).join(', '));
  if (holidays) values.set('holidays', holidays.join(', '));
  return values;
};
