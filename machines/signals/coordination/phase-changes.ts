/**
 * Converts splits that an operator gives by phase into those of a plan's stages. Phases that run in
 * the same stages change together. `plan-changes.ts` then fits the other stages into the cycle.
 */
import { roundToMs, sumOf } from '../../../protocol/arithmetic.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { createPhaseLookup, listPhaseSplits } from '../../../protocol/district/phase-splits.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { type GreenWindow, listGreenWindows } from '../../../protocol/district/plan-windows.ts';

type Splits = IntersectionPlan['splits'];

/** Returns the windows that a change has made too short for their signal group. */
export const findShortenedWindows = (
  intersection: Intersection,
  before: IntersectionPlan,
  after: IntersectionPlan,
): GreenWindow[] => {
  const former = listGreenWindows(intersection, before);
  return listGreenWindows(intersection, after).filter(
    ({ lengthS, requiredS }, k) => lengthS < Math.min(requiredS, former[k]?.lengthS ?? 0) - 1e-6,
  );
};

/**
 * Returns the stage splits that give each requested stage or phase its time, or the reason why there
 * are none. A stage takes precedence over a phase of the same name.
 */
export const resolveSplits = (
  intersection: Intersection,
  planned: IntersectionPlan,
  requested: Splits,
): { splits: Splits } | { problem: string } => {
  const phases = listPhaseSplits(intersection, planned);
  const stages = planned.splits.map(({ stage }) => stage);
  const open = [...new Map(requested.map(({ stage, splitS }) => [stage, splitS]))].map(
    ([name, splitS]) => ({
      name,
      splitS,
      own: stages.includes(name)
        ? [name]
        : (phases.find((one) => one.phase === name)?.stages ?? []),
    }),
  );
  const unknown = open.find(({ own }) => own.length === 0);
  if (unknown) {
    const numbers = phases.flatMap(({ phase }) => (stages.includes(phase) ? [] : phase));
    const choices = numbers.length > 0 ? `, and the phases ${numbers.join(', ')}` : '';
    const kind = numbers.length > 0 ? 'stage or phase' : 'stage';
    return {
      problem: `has no ${kind} ${unknown.name} at ${planned.id}; it has ${stages.join(', ')}${choices}`,
    };
  }
  const [only] = open.length === 1 && !planned.free ? open : [];
  const moved = only && !stages.includes(only.name) && moveWithinRing(intersection, planned, only);
  if (moved) return { splits: moved };

  const fixed = new Map<string, number>();
  const listFree = (own: readonly string[]) =>
    planned.splits.filter(({ stage }) => own.includes(stage) && !fixed.has(stage));
  while (open.length > 0) {
    // The request with the fewest choices goes first, so that 2 and 6 can share the stage `2+6`.
    open.sort((a, b) => listFree(b.own).length - listFree(a.own).length);
    const { name, splitS, own } = open.pop() as (typeof open)[number];
    const free = listFree(own).sort((a, b) => b.splitS - a.splitS);
    for (const one of free) fixed.set(one.stage, one.splitS);
    const missingS = roundToMs(splitS - sumOf(own.map((stage) => fixed.get(stage) ?? 0)));
    if (missingS === 0) continue;
    const [longest] = free;
    if (!longest || longest.splitS + missingS <= 0) {
      const remedy = `it runs in ${own.join(' and ')}, so give the splits of those stages`;
      return { problem: `cannot give ${splitS} s to phase ${name} at ${planned.id}; ${remedy}` };
    }
    fixed.set(longest.stage, roundToMs(longest.splitS + missingS));
  }
  return { splits: [...fixed].map(([stage, splitS]) => ({ stage, splitS })) };
};

/**
 * Moves the time between a phase and its neighbour in the same ring, as from `2+6` to `2+5`, so that
 * no other phase changes. Returns undefined if the plan has no such stages with enough time.
 */
const moveWithinRing = (
  intersection: Intersection,
  planned: IntersectionPlan,
  { name, splitS, own }: { name: string; splitS: number; own: readonly string[] },
): Splits | undefined => {
  const phasesOf = createPhaseLookup(intersection);
  const serving = planned.splits.filter(({ stage }) => own.includes(stage));
  const gainS = splitS - sumOf(serving.map((one) => one.splitS));
  const candidates = serving.flatMap((gaining) => {
    const beside = phasesOf(gaining.stage).filter((phase) => phase !== name);
    const isNeighbour = (stage: string) =>
      !own.includes(stage) &&
      beside.length > 0 &&
      phasesOf(stage).length === beside.length + 1 &&
      beside.every((phase) => phasesOf(stage).includes(phase));
    return planned.splits
      .filter(({ stage }) => isNeighbour(stage))
      .map((losing) =>
        planned.splits.map((one) => {
          const changeS = one === gaining ? gainS : one === losing ? -gainS : 0;
          return { ...one, splitS: roundToMs(one.splitS + changeS) };
        }),
      );
  });
  return candidates.find(
    (splits) =>
      splits.every((one) => one.splitS > 0) &&
      findShortenedWindows(intersection, planned, { ...planned, splits }).length === 0,
  );
};
