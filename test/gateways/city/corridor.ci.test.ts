/**
 * Tests green waves across district borders, with real nodes and lamp drivers in virtual time.
 */
import { expect, test } from 'vitest';
import { measureBands as measured } from '../../machines/signals/coordination/exhaustive-bandwidth.ts';
import { INTERSECTIONS, SimulatedStreet } from './simulated-corridor.ts';

/** Minimum acceptable width of the green band, as a fraction of the reference width. */
const BAND_RATIO_MIN = 0.95;

/**
 * Measures the widths of the green bands from the actual lamp states, along the whole street or
 * only in the given districts.
 */
const bandsOf = (street: SimulatedStreet, districts?: readonly string[]) => {
  const seen = street.seen(districts);
  const { out, back } = measured(
    seen,
    seen.lights.map(() => 0),
  );
  return { out, back, bothS: out + back, count: seen.lights.length };
};

test('twelve intersections in three districts achieve at least 95 % of the two-way band of a single district', async () => {
  const whole = new SimulatedStreet(['whole']);
  await whole.run(3);
  const best = bandsOf(whole);
  const cut = new SimulatedStreet(['east', 'middle', 'west']);
  // Each district starts with its own plan.
  await cut.run(1);
  const before = bandsOf(cut);
  await cut.run(4);
  const after = bandsOf(cut);
  expect([best.count, after.count]).toEqual([INTERSECTIONS.length, INTERSECTIONS.length]);
  expect(Math.min(best.out, best.back)).toBeGreaterThan(15);
  expect(before.bothS).toBeLessThan(BAND_RATIO_MIN * best.bothS);
  expect(after.bothS).toBeGreaterThanOrEqual(BAND_RATIO_MIN * best.bothS);
  expect(Math.min(after.out, after.back)).toBeGreaterThanOrEqual(BAND_RATIO_MIN * best.out);
  expect(cut.refused).toEqual([]);
});

test('when the proposing district is killed, the others keep their band and the next district renews the plan', async () => {
  const others = ['middle', 'west'];
  const street = new SimulatedStreet(['east', ...others]);
  await street.run(5);
  const before = bandsOf(street, others);
  const first = street.planOf('west')?.id;
  expect(street.adopted).toHaveLength(3);
  street.kill('east');
  await street.run(8);
  const after = bandsOf(street, others);
  expect(before.count).toBe(8);
  expect(Math.min(after.out, after.back)).toBeGreaterThanOrEqual(
    BAND_RATIO_MIN * Math.min(before.out, before.back),
  );
  expect(street.adopted.slice(3).map((one) => one.split(' ')[0])).toEqual(others);
  expect(street.planOf('west')?.id).not.toBe(first);
  expect(street.planOf('west')?.id).toBe(street.planOf('middle')?.id);
  street.restart('east');
  await street.run(2);
  expect(bandsOf(street).count).toBe(INTERSECTIONS.length);
  expect(Math.min(bandsOf(street).out, bandsOf(street).back)).toBeGreaterThan(15);
});

test('each district keeps its own plan if the clock error bound is too large', async () => {
  const street = new SimulatedStreet(['east', 'middle', 'west'], { boundMs: 300 });
  await street.run(4);
  expect(street.adopted).toEqual([]);
  expect(street.planOf('west')?.id).toMatch(/^t1\.1$/);
});
