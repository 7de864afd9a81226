/**
 * Tells the clearances of a program from the gaps that only result from its greens. The import
 * keeps such a gap as an intergreen if it could be a travel time, which would freeze every green
 * within it. A retiming may shorten it to the time that traffic needs to clear the distance.
 */
import type { ConvertedLight } from '../../integrations/sumo/import/convert-light.ts';
import { findStatedIntergreenS } from '../../integrations/sumo/import/intergreens.ts';
import { modToMs } from '../../integrations/sumo/import/program-greens.ts';
import type { SumoProgram } from '../../integrations/sumo/signal-programs.ts';
import { roundToMs, sumOf } from '../../protocol/arithmetic.ts';
import type { Group } from '../../protocol/district/district.ts';
import { intergreenS } from '../../protocol/district/signal-rules.ts';
import type { ClearingTime } from './clearing-time.ts';
import { classifyPhases, WALK_MPS } from './phase-limits.ts';

const listGaps = ({ course, description }: ConvertedLight, ending: Group) =>
  course.shown
    .filter(({ group }) => group === ending.id)
    .flatMap(({ gaps, parts, yellowS }) =>
      gaps.map((gap) => ({
        ...gap,
        fromS: parts.at(-1)?.untilS ?? 0,
        amberS: Math.max(yellowS, ending.amberS),
        starting: description.groups.find(({ id }) => id === gap.to) as Group,
      })),
    );

/**
 * Returns the shortest time from the end of a group's amber until a conflicting group leaves red.
 * Across another stage, the intergreen counts. Returns undefined if no conflicting green follows.
 */
export const measureRedClearanceS = (light: ConvertedLight, ending: Group): number | undefined => {
  const gaps = listGaps(light, ending).filter((gap) => !(gap.isAssumed && gap.hasStage));
  const direct = gaps.filter(({ hasStage }) => !hasStage);
  const proven = direct.filter(({ isAssumed }) => !isAssumed);
  const redsS = ([proven, direct].find(({ length }) => length > 0) ?? gaps).map(
    ({ gapS, amberS, starting }) =>
      Math.min(gapS - amberS, intergreenS(light.description, ending, starting) - ending.amberS) -
      (starting.redAmberS ?? 0),
  );
  return redsS.length > 0 ? Math.max(0, roundToMs(Math.min(...redsS))) : undefined;
};

/** Shortens the intergreens that were only inferred across a green that a retiming may shorten. */
export const relaxIntergreens = (
  light: ConvertedLight,
  program: SumoProgram,
  clearingTimeS: ClearingTime,
): ConvertedLight['description'] => {
  const { description, course } = light;
  const { groups } = description;
  const durationsS = program.phases.map(({ durationS }) => durationS);
  const stageStartsS = classifyPhases(program, groups).flatMap(({ minS }, k) =>
    minS < (durationsS[k] ?? 0) ? [sumOf(durationsS.slice(0, k))] : [],
  );
  const spansStage = ({ fromS, gapS }: { fromS: number; gapS: number }) =>
    stageStartsS.some((atS) => modToMs(atS - fromS, course.cycleS) < gapS);
  const findNeededS = (ending: Group, to: string): number => {
    const all = listGaps(light, ending);
    const gaps = all.filter((gap) => gap.to === to);
    const [first, second] = [ending.id, to].map((id) => light.groups.find((one) => one.id === id));
    const isCrossing = ending.kind === 'pedestrian';
    // For other conflicts across a whole stage, the import has already chosen a clearance.
    const isInferred =
      gaps.every((gap) => spansStage(gap) && (gap.isAssumed || !isCrossing)) &&
      gaps.some((gap) => gap.isAssumed || !gap.hasStage);
    const starting = gaps[0]?.starting;
    if (!starting || !first || !second || !isInferred) return Number.POSITIVE_INFINITY;
    const clearS = isCrossing
      ? (ending.crossingLengthM ?? 0) / WALK_MPS + ending.redClearanceS
      : ending.amberS + clearingTimeS(first, second) + (starting.redAmberS ?? 0);
    return Math.max(
      Math.ceil(clearS),
      intergreenS({}, ending, starting),
      findStatedIntergreenS(program.stated, ending, starting),
      ...all.filter((gap) => !gap.hasStage && !spansStage(gap)).map(({ gapS }) => gapS),
    );
  };
  const rows = groups.flatMap((ending) => {
    const row = Object.entries(description.intergreensS?.[ending.id] ?? {}).map(
      ([to, valueS]) => [to, Math.min(valueS, findNeededS(ending, to))] as const,
    );
    return row.length > 0 ? [[ending.id, Object.fromEntries(row)] as const] : [];
  });
  return { ...description, intergreensS: Object.fromEntries(rows) };
};
