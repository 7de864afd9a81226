/**
 * Checks green intervals twice: as a district file is validated, and with the lamp safety checker.
 */
import { computeLampSpans } from '../../formats/sumo/export/lamp-spans.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { checkCycleGreens } from '../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Group, Intersection } from '../../protocol/district/district.ts';

export type TimingRules = Omit<Intersection, 'id' | 'node' | 'nodes'>;

/** The replay starts in the middle of greens and ambers, so its first cycles are not judged. */
const SETTLING_CYCLES = 2;

/** Returns the first broken rule, if any. */
export const findBrokenRule = (rules: TimingRules, timetable: CycleGreens): string | undefined => {
  const [problem] = checkCycleGreens(rules, timetable);
  if (problem) return problem.message;
  const id = 'retimed';
  const checker = createSafetyChecker([{ ...rules, id }]);
  for (const { atMs, lamps } of listLampChanges(rules.groups, timetable, SETTLING_CYCLES + 1))
    checker.see({ t: atMs, intersection: id, lamps });
  const judgedFromMs = SETTLING_CYCLES * Math.round(timetable.cycleS * 1000);
  return checker.verdict().unsafe.find((violation) => violation.t >= judgedFromMs)?.message;
};

/** Lists the lamps of all signal groups at each change. Time 0 starts the first cycle. */
export const listLampChanges = (
  groups: readonly Group[],
  timetable: CycleGreens,
  cycles: number,
) => {
  const red = Object.fromEntries(groups.map(({ id }) => [id, 'red' as const]));
  const spans = computeLampSpans(groups, timetable);
  let endMs = 0;
  return Array.from({ length: cycles }, () => spans)
    .flat()
    .map(({ durationS, lamps }) => {
      const atMs = endMs;
      endMs += Math.round(durationS * 1000);
      return { atMs, lamps: { ...red, ...lamps } };
    });
};
