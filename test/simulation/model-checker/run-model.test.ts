/** Tests that the phase before the search reports its progress, and obeys the limit on states. */
import { expect, test } from 'vitest';
import type { Model } from '../../../simulation/model-checker/model.ts';
import { models } from '../../../simulation/model-checker/models/all-models.ts';
import { runModel, type SearchProgress } from '../../../simulation/model-checker/run-model.ts';

const election = models.find(({ name }) => name === 'election') as Model;

test('a capped check reports while it prepares, and takes no more steps than its limit needs', () => {
  let steps = 0;
  const countStep = () => {
    steps += 1;
    return undefined;
  };
  const model = { ...election, stepProperties: [countStep] };
  const reports: SearchProgress[] = [];
  // Each step of a machine takes a tenth of a second on this clock.
  const clock = { nowMs: () => 100 * steps, cpuSeconds: () => steps / 10 };
  const { verdict } = runModel(model, { statesMax: 100, clock }, (one) => reports.push(one));
  expect(verdict).toBe('capped');
  expect(steps).toBeLessThan(2000);
  expect(reports[0]?.states).toBe(0);
  expect(reports.length).toBeGreaterThanOrEqual(Math.floor(steps / 25));
});
