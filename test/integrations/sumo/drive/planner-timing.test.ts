/** Proves how the planner's part of a run is computed, on a clock that the test controls. */
import { expect, test } from 'vitest';
import { routingTableOf } from '../../../../actors/bus/bus.ts';
import { PlannerTimer } from '../../../../integrations/sumo/drive/planner-timing.ts';
import { concerns } from '../../../../machines/node.ts';

/** Steps of these durations, each followed by an event that is no planning. */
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

test('the planner’s part is the time of its steps within the whole run', () => {
  expect(watched([1, 2, 3, 4]).outcome(200)).toEqual({
    steps: 4,
    wallPercent: 5,
    medianMs: 2,
    p99Ms: 4,
    maxMs: 4,
  });
});

test('one slow step in a hundred is the maximum, and not the 99th percentile', () => {
  const steps = [...Array.from({ length: 99 }, () => 0.25), 40];
  expect(watched(steps).outcome(1000)).toMatchObject({ medianMs: 0.25, p99Ms: 0.25, maxMs: 40 });
});

test('a run without sensor readings has a part of zero', () => {
  const none = { steps: 0, wallPercent: 0, medianMs: 0, p99Ms: 0, maxMs: 0 };
  expect(watched([]).outcome(1000)).toEqual(none);
  expect(watched([]).outcome(0)).toEqual(none);
});

test('only the stage controller handles the event that counts as planning', () => {
  expect(routingTableOf(concerns, {}).get('arrivals.expected')).toEqual(['phases']);
});
