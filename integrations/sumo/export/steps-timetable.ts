/**
 * Builds a timetable (the green intervals of each signal group within the cycle) for a program that
 * has none, by running its stages in sequence.
 */
import type { Intersection, Program, Timetable } from '../../../protocol/district/district.ts';

type Greens = Timetable['greens'];

/**
 * Builds the green intervals of each signal group within the cycle. A signal group that is green in
 * two consecutive stages stays green during the transition. If a stage has no split, the transition
 * time is the longest sum of amber and red clearance among the signal groups that turn red.
 */
export const buildTimetableFromSteps = (
  { groups, stages }: Pick<Intersection, 'groups' | 'stages'>,
  { steps }: Program,
): Timetable => {
  const greensByStep = steps.map(({ stage: stageId }) => {
    const stage = stages.find(({ id }) => id === stageId);
    return new Map([
      ...(stage?.green ?? []).map((id) => [id, false] as const),
      ...(stage?.permissive ?? []).map((id) => [id, true] as const),
    ]);
  });
  const greens: Greens = {};
  let atS = 0;
  steps.forEach(({ greenS, splitS }, k) => {
    const current = greensByStep[k] ?? new Map<string, boolean>();
    const next = greensByStep[(k + 1) % steps.length];
    const ending = groups.filter(({ id }) => current.has(id) && !next?.has(id));
    const changeS = Math.max(0, ...ending.map((one) => one.amberS + one.redClearanceS));
    const untilS = atS + (splitS ?? greenS + changeS);
    for (const [id, permissive] of current) {
      const end = next?.has(id) ? untilS : atS + greenS;
      const green = { fromS: atS, untilS: end, ...(permissive && { permissive }) };
      greens[id] = [...(greens[id] ?? []), green];
    }
    atS = untilS;
  });
  return { cycleS: atS, greens };
};
