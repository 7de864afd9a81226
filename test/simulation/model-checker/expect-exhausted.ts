/** Searches a model exhaustively and checks the result. */
import { expect } from 'vitest';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import { models } from '../../../simulation/model-checker/models/all-models.ts';

/**
 * Minimum model-checking speed, in states per second of CPU time. It is half the speed of the
 * slowest model (right of way), measured while a second core is busy. `npx greenwave check
 * rights-called` prints the speed for that model.
 */
const RATE_MIN = 10_000;

/** The same for the model `incidents`, each of whose states holds three replicated states. */
export const INCIDENTS_RATE_MIN = 400;

/** A shorter search has no meaningful speed, because its caches of transitions are still filling. */
const WARM_UP_S = 10;

export const modelOf = (name: string): Model => {
  const model = models.find((one) => one.name === name);
  if (!model) throw new Error(`unknown model ${name}`);
  return model;
};

/**
 * Asserts that the search visits every state without a violation, has the expected size, and
 * satisfies every reachability property.
 */
export const expectExhausted = (model: Model, rateMin = RATE_MIN): void => {
  const began = process.cpuUsage();
  const space = new StateSpace(model);
  const { wrong, verdict, states, transitions, depth } = explore(space);
  const { user, system } = process.cpuUsage(began);
  expect(wrong).toBeUndefined();
  expect({ verdict, states, transitions, depth }).toEqual({
    verdict: 'exhausted',
    ...model.counts,
  });
  expect([...space.reached].sort()).toEqual(Object.keys(model.sometimes).sort());
  expect((user + system) / 1e6).toBeLessThan(Math.max(WARM_UP_S, states / rateMin));
};
