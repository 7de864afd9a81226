/**
 * Runs seeded simulations of a shared intersection that states an intergreen matrix and all other
 * timing rules, with preemptions, clock drift, crashes and partitions.
 */
import { expect, test } from 'vitest';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';
import { timed } from '../../machines/signals/shared-intersection/timed-intersection.ts';
import { sized } from '../../size.ts';

const district = { ...createSharedDistrict([3]), intersections: [timed] };

test.each(
  (
    [
      [3, 'heavy'],
      [1, 'none'],
      [2, 'light'],
    ] as const
  ).slice(0, sized(1, 3)),
)(
  'a shared intersection with a matrix violates no invariant (seed %i, faults: %s)',
  async (seed, faults) => {
    const outcome = await simulate({
      seed,
      nodes: 3,
      district,
      faults,
      shared: true,
      durationMs: 6 * 60_000,
    });
    expect(outcome.violations).toEqual([]);
    expect(outcome.greens).toBeGreaterThan(5);
  },
);
