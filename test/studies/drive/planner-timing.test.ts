/** Tests the planner's timing statistics, using a fake clock. */
import { expect, test } from 'vitest';
import { createRoutingTable } from '../../../actors/bus/bus.ts';
import { nodeMachines } from '../../../machines/node.ts';
import { PlannerTimer } from '../../../studies/drive/planner-timing.ts';

/**
 * Feeds the timer with planner runs of the given durations. Each run is followed by an unrelated
 * event.
 */
const timeSteps = (tookMs: readonly number[]) => {
  let now = 5;
  const timer = new PlannerTimer(() => now);
  const handleEvent = (type: string, ms: number) => {
    timer.begin({ type, at: 0 });
    now += ms;
    timer.end({ type, at: 0 });
  };
  for (const ms of tookMs) {
    handleEvent('arrivals.expected', ms);
    handleEvent('sensors.read', 1000);
  }
  return timer;
};

test('the planner’s share is the total time of its steps divided by the run time', () => {
  expect(timeSteps([1, 2, 3, 4]).outcome(200)).toEqual({
    steps: 4,
    wallPercent: 5,
    medianMs: 2,
    p99Ms: 4,
    maxMs: 4,
  });
});

test('one slow step in a hundred sets the maximum but not the 99th percentile', () => {
  const steps = [...Array.from({ length: 99 }, () => 0.25), 40];
  expect(timeSteps(steps).outcome(1000)).toMatchObject({ medianMs: 0.25, p99Ms: 0.25, maxMs: 40 });
});

test('all statistics are zero for a run without sensor readings', () => {
  const none = { steps: 0, wallPercent: 0, medianMs: 0, p99Ms: 0, maxMs: 0 };
  expect(timeSteps([]).outcome(1000)).toEqual(none);
  expect(timeSteps([]).outcome(0)).toEqual(none);
});

test('only the stage controller handles the event that counts as planning', () => {
  expect(createRoutingTable(nodeMachines, {}).get('arrivals.expected')).toEqual(['phases']);
});
