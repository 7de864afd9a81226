/** Checks a timetable twice: as a district file is validated, and with the lamp safety checker. */
import { computeLampSpans } from '../../integrations/sumo/export/lamp-spans.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection, Timetable } from '../../protocol/district/district.ts';
import { checkTimetable } from '../../protocol/district/timetable.ts';

export type TimingRules = Omit<Intersection, 'id' | 'node' | 'nodes'>;

/** The replay starts in the middle of greens and ambers, so its first cycles are not judged. */
const SETTLING_CYCLES = 2;

/** Returns the first broken rule, if any. */
export const findBrokenRule = (rules: TimingRules, timetable: Timetable): string | undefined => {
  const [problem] = checkTimetable(rules, timetable);
  if (problem) return problem.message;
  const id = 'retimed';
  const checker = createSafetyChecker([{ ...rules, id }]);
  const red = Object.fromEntries(rules.groups.map((group) => [group.id, 'red' as const]));
  const spans = computeLampSpans(rules.groups, timetable);
  let [t, judgedFromMs] = [0, 0];
  for (let cycle = 0; cycle <= SETTLING_CYCLES; cycle += 1) {
    judgedFromMs = t;
    for (const { durationS, lamps } of spans) {
      checker.see({ t, intersection: id, lamps: { ...red, ...lamps } });
      t += Math.round(durationS * 1000);
    }
  }
  return checker.verdict().unsafe.find((violation) => violation.t >= judgedFromMs)?.message;
};
