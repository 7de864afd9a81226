/**
 * Judges the lamps of an intersection across a change, with the independent lamp safety checker. It
 * knows nothing about when the change took effect: it searches for an all-red interval that divides
 * the lamps into a part that is safe under the old description and a part safe under the new one.
 */
import { createSafetyChecker } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Observation } from './changing-district.ts';

/** The cabinets of a shared intersection receive the first lease at slightly different times. */
const TOLERANCE_MS = 50;

/** Returns the violations, except the interruptions that the power cuts themselves cause. */
export const findViolations = (lamps: readonly Observation[], description: Intersection) => {
  const checker = createSafetyChecker([description]);
  return lamps.flatMap((observation) => {
    const count = checker.verdict().unsafe.length;
    checker.see(observation);
    return observation.isCut ? [] : checker.verdict().unsafe.slice(count);
  });
};

export const countGreens = (lamps: readonly Observation[]): number =>
  lamps.filter((one) => Object.values(one.lamps).includes('green')).length;

/** A cabinet without power cannot show red, and the others cannot know that at once. */
const isAllRed = ({ lamps, unpowered = [] }: Observation): boolean => {
  const powered = Object.entries(lamps).filter(([group]) => !unpowered.includes(group));
  return powered.length > 0 && powered.every(([, lamp]) => lamp === 'red');
};

interface Change {
  readonly before: Intersection;
  readonly after: Intersection;
  /** The longer of the old and the new clearance. */
  readonly redMs: number;
}

/** Returns `old`, `new` or a description of why the lamps are a mixture. */
export const judgeChangeover = (lamps: readonly Observation[], change: Change): string => {
  const { before, after, redMs } = change;
  const [violation] = findViolations(lamps, before);
  if (!violation) return 'old';
  const isChangeover = (start: Observation, index: number) => {
    const end = isAllRed(start) ? lamps.slice(index).find((one) => !isAllRed(one)) : undefined;
    return (
      end !== undefined &&
      countGreens([end]) === 1 &&
      end.t - start.t >= redMs - TOLERANCE_MS &&
      findViolations(lamps.slice(0, index + 1), before).length === 0 &&
      findViolations(lamps.slice(index), after).length === 0
    );
  };
  return lamps.some(isChangeover) ? 'new' : `mixture: ${violation.message} at ${violation.t} ms`;
};
