/** Tests that a run records the periods in which an intersection flashes. */
import { expect, test } from 'vitest';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { FaultEffects } from '../../../studies/drive/fault-effects.ts';

test('without a fallback cycle, a killed node’s signals flash until soon after its restart', async () => {
  const effects = new FaultEffects();
  const simulation = createSimulation({
    seed: 1,
    district: 1,
    shown: ({ intersection, lamps }) => effects.show(intersection, lamps),
  });
  simulation.start();
  await simulation.run(20_000);
  effects.begin([simulation], new Map());
  simulation.kill('n1');
  simulation.at(120_000, () => simulation.restart('n1'));
  await simulation.run(160_000);
  const [endS, ...others] = effects.end().flashing.map(({ atS, forS }) => atS + forS);
  expect(others).toEqual([]);
  expect(endS).toBeGreaterThan(100);
  expect(endS).toBeLessThan(130);
});
