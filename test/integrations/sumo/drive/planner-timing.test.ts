/** Tests the planner's timing statistics, using a fake clock. */
import { expect, test } from 'vitest';
import { routingTableOf } from '../../../../actors/bus/bus.ts';
import { PlannerTimer } from '../../../../integrations/sumo/drive/planner-timing.ts';
import { concerns } from '../../../../machines/node.ts';

/**
 * Times planning steps of the given durations, each followed by an event that is not a planning
 * step.
 */
const watched = (tookMs: readonly number[]) => {
  let now = 5;
  const watch = new PlannerTimer(() => now);
  const hear = (type: string, ms: number) => {
    watch.begin({ type, at: 0 });
    now += ms;
    watch.end({ type, at: 0 });
  };
  for (const ms of tookMs) {
    hear('arrivals.expected', ms);
    hear('sensors.read', 1000);
  }
  return watch;
};

test('the planner’s share is the total time of its steps divided by the run time', () => {
  expect(watched([1, 2, 3, 4]).outcome(200)).toEqual({
    steps: 4,
    wallPercent: 5,
    medianMs: 2,
    p99Ms: 4,
    maxMs: 4,
  });
});

test('one slow step in a hundred sets the maximum but not the 99th percentile', () => {
  const steps = [...Array.from({ length: 99 }, () => 0.25), 40];
  expect(watched(steps).outcome(1000)).toMatchObject({ medianMs: 0.25, p99Ms: 0.25, maxMs: 40 });
});

test('all statistics are zero for a run without sensor readings', () => {
  const none = { steps: 0, wallPercent: 0, medianMs: 0, p99Ms: 0, maxMs: 0 };
  expect(watched([]).outcome(1000)).toEqual(none);
  expect(watched([]).outcome(0)).toEqual(none);
});

test('only the stage controller handles the event that counts as planning', () => {
  expect(routingTableOf(concerns, {}).get('arrivals.expected')).toEqual(['phases']);
});
