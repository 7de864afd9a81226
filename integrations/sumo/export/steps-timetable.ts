/** Makes a timetable of a program that has none: of its stages, one after the other. */
import type { Intersection, Program, Timetable } from '../../../protocol/district/district.ts';

type Greens = Timetable['greens'];

/**
 * A group that the next stage lights as well stays green in between. Without a split, a stage ends
 * when the longest amber and clearance of its groups are over.
 */
export const timetableOfSteps = (
  { groups, stages }: Pick<Intersection, 'groups' | 'stages'>,
  { steps }: Program,
): Timetable => {
  const lit = steps.map(({ stage: wanted }) => {
    const stage = stages.find(({ id }) => id === wanted);
    return new Map([
      ...(stage?.green ?? []).map((id) => [id, false] as const),
      ...(stage?.permissive ?? []).map((id) => [id, true] as const),
    ]);
  });
  const greens: Greens = {};
  let atS = 0;
  steps.forEach(({ greenS, splitS }, k) => {
    const own = lit[k] ?? new Map<string, boolean>();
    const next = lit[(k + 1) % steps.length];
    const ending = groups.filter(({ id }) => own.has(id) && !next?.has(id));
    const changeS = Math.max(0, ...ending.map((one) => one.amberS + one.redClearanceS));
    const untilS = atS + (splitS ?? greenS + changeS);
    for (const [id, permissive] of own) {
      const end = next?.has(id) ? untilS : atS + greenS;
      const green = { fromS: atS, untilS: end, ...(permissive && { permissive }) };
      greens[id] = [...(greens[id] ?? []), green];
    }
    atS = untilS;
  });
  return { cycleS: atS, greens };
};
