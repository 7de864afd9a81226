/** Tests the measurement of the time in fallback on a simulated district without traffic. */
import { expect, test } from 'vitest';
import type { Control } from '../../../protocol/district/district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { Simulation } from '../../../simulation/district/simulation.ts';
import { describeFallbackReasons, FallbackTime } from '../../../studies/drive/fallback-time.ts';

const startIntersection = async (control: Control) => {
  const generated = createDistrict(1);
  const intersections = generated.intersections.map((one) => ({ ...one, control }));
  const simulation = new Simulation({ seed: 1, district: { ...generated, intersections } });
  simulation.start();
  await simulation.run(15_000);
  return { simulation, id: intersections[0]?.id ?? '', fallback: new FallbackTime() };
};

test('an adaptive intersection is in fallback only while it has no sensors', async () => {
  const { simulation, id, fallback } = await startIntersection('adaptive');
  fallback.sample([simulation]);
  simulation.sense(id, { sensing: 'vehicles', stepS: 1, readings: [] });
  await simulation.run(15_500);
  fallback.sample([simulation]);
  expect(fallback.percent).toBe(50);
  const run = { fallbackReasons: fallback.reasons };
  expect(describeFallbackReasons([run, {}, run])).toEqual([`at ${id}: no working vehicle sensors`]);
});

test('a fixed-time intersection is in fallback only while its node is down', async () => {
  const { simulation, id, fallback } = await startIntersection('fixed');
  fallback.sample([simulation]);
  simulation.kill('n1');
  fallback.sample([simulation]);
  expect(fallback.percent).toBe(50);
  expect(fallback.reasons).toEqual([{ reason: 'notCycling', intersections: [id] }]);
});
