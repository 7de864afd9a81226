/**
 * Model-checks the lease with a timed model: maximum clock drift, late timers, stalls, and every
 * interleaving of the other events. Also tests how the models represent time.
 */
import { expect, test } from 'vitest';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import { renderTrace } from '../../../simulation/model-checker/counterexample-diagram.ts';
import {
  advanceDeadlines,
  isLate,
  isTimed,
  shifts,
  type TimeModel,
} from '../../../simulation/model-checker/discrete-time.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import { lease } from '../../../simulation/model-checker/models/lease.ts';

test('no two nodes serve reads at the same time, and no read is stale', () => {
  const space = new StateSpace(lease);
  const { verdict, states, transitions, depth } = explore(space);
  expect({ verdict, states, transitions, depth }).toEqual({
    verdict: 'exhausted',
    ...lease.counts,
  });
  expect([...space.reached].sort()).toEqual(Object.keys(lease.sometimes).sort());
});

test('a diagram shows how far each clock advances', async () => {
  const small: Model = {
    ...lease,
    reachabilityStepsMax: 0,
    bounds: { ...lease.bounds, crashes: 0, drops: 0, duplicates: 0 },
    stepProperties: [
      ({ stimulus, envelopes }) =>
        stimulus.kind === 'ring' && envelopes.length > 0 ? 'a renewal round is retried' : undefined,
    ],
  };
  const space = new StateSpace(small);
  const { moves, wrong } = explore(space);
  await expect(renderTrace(space, moves, wrong)).toMatchFileSnapshot(
    '../../golden/diagram-time.txt',
  );
});

const time: TimeModel = { timedMachines: ['lease'], advances: [1, 2], latenessMax: 1 };

test('a timer’s remaining time decreases as the clock advances, and its lateness is bounded', () => {
  expect(advanceDeadlines({ 'lease:round': 3 }, 2, time)).toEqual({ 'lease:round': 1 });
  expect(advanceDeadlines({ 'lease:round': 1 }, 2, time)).toEqual({ 'lease:round': -1 });
  expect(advanceDeadlines({ 'lease:round': -1 }, 2, time)).toEqual({ 'lease:round': -1 });
  expect(isLate({ 'lease:round': 1 }, 2, time)).toBe(false);
  expect(isLate({ 'lease:round': 0 }, 2, time)).toBe(true);
});

test('timers of untimed machines have no deadline', () => {
  expect(isTimed(time, 'lease:round')).toBe(true);
  expect(isTimed(time, 'election:quorum')).toBe(false);
  expect(isTimed(undefined, 'lease:round')).toBe(false);
});

test('timestamps shift back as the clock advances, and expired ones stay at zero', () => {
  const timing = { leaseMs: 2 };
  const moved = (context: object) => shifts['lease']?.({ timing, ...context }, 2);
  expect(moved({ blockedUntilMs: 3, untilMs: 1, sentAt: -1 })).toMatchObject({
    blockedUntilMs: 1,
    untilMs: 0,
    sentAt: -2,
  });
  expect(moved({ blockedUntilMs: 0, untilMs: null, sentAt: 0 })).toMatchObject({
    blockedUntilMs: 0,
    untilMs: null,
    sentAt: -2,
  });
});
