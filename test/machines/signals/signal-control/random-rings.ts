/** Generates intersections that actuated control takes for rings. */
import type { Intersection } from '../../../../protocol/district/district.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { randomIntersection } from './random-intersection.ts';
import { drawRingPlan } from './random-ring-plan.ts';

/** Even seeds have two rings. Odd seeds have any stages, because a user may claim rings for them. */
export const drawRingLayout = (seed: number): Intersection => {
  const random = seeded(seed);
  const { maxWaitS: _, ...rest } =
    seed % 2 === 0 ? drawRingPlan(random, 'phased').intersection : randomIntersection(random);
  return { ...rest, hasRings: true };
};
