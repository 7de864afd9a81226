/**
 * Faults in the nodes that the paths of the district model must detect.
 */
import { expect, test } from 'vitest';
import type * as Simulations from '../../simulation/district/simulation.ts';
import { copyOf } from '../simulation/model-checker/sabotaged-copy.ts';
import { DistrictDriver } from './driver.ts';
import { model, testPath } from './model.ts';
import { simulateDistrict } from './simulated-system.ts';

test.each([
  {
    fault: 'an election needs every vote',
    file: 'machines/cluster/consensus/election-setup.ts',
    replace: 'hasWon(context)',
    by: 'context.granted.length >= context.voters.length',
    failure: /one running leader.*(stop|kill) → nodes.majority & signals.cycling$/s,
  },
  {
    fault: 'the end of an override is ignored',
    file: 'machines/district/orders/orders.ts',
    replace: " || kind === 'order.end'",
    by: '',
    failure: /waiting for green.*order {mode: normal} → [^\n]*$/s,
  },
  {
    fault: 'a preemption ends early',
    file: 'machines/district/orders/active-calls.ts',
    replace: 'ownMs + forS * 1000',
    by: 'ownMs + forS * 500',
    failure: /a held green.*signals.preempted$/s,
  },
])('a path fails if $fault', async ({ failure, ...sabotage }) => {
  const copy = copyOf(sabotage);
  const { createSimulation } = (await copy.load(
    'simulation/district/simulation.ts',
  )) as typeof Simulations;
  const testAllPaths = async () => {
    for (const [seed, path] of model.getShortestPaths().entries())
      await testPath(path, new DistrictDriver(simulateDistrict(seed, createSimulation)));
  };
  await expect(testAllPaths()).rejects.toThrow(failure);
});
