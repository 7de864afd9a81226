/**
 * Tests how waiting times at red are measured, and which road users count as having waited through
 * more than one red interval.
 */
import { expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { RedWaitTracker, type RoadUser } from '../../../simulation/traffic/longest-red.ts';
import { PedestrianWaits } from '../../../simulation/traffic/pedestrian-waits.ts';

const at = (who: string, isStopped = true, group = 'a'): RoadUser => ({
  id: who,
  intersection: 'x',
  group,
  isStopped,
});

/** Observes the road users for `seconds` while signal group `a` shows `lamp`. */
const pass = (reds: RedWaitTracker, seconds: number, lamp: Lamp, ...present: RoadUser[]) => {
  for (let second = 0; second < seconds; second += 1) {
    reds.observe(present, () => ({ a: lamp, b: 'red' }), 1);
  }
};

test('the longest red is the longest time without green while a road user is waiting', () => {
  const reds = new RedWaitTracker();
  pass(reds, 30, 'red');
  pass(reds, 10, 'red', at('one'));
  pass(reds, 5, 'amber', at('other'));
  expect(reds).toMatchObject({ longestS: 15, place: 'x a' });
  pass(reds, 40, 'green', at('one'));
  pass(reds, 40, 'red', at('one', false));
  expect(reds).toMatchObject({ longestS: 15, inLine: 0 });
  pass(reds, 16, 'green', at('walker', true, 'b'));
  expect(reds).toMatchObject({ longestS: 16, place: 'x b' });
});

test('a road user who stops at a second red of the same signal counts as waiting in line, once', () => {
  const reds = new RedWaitTracker();
  const queue = [at('first'), at('last')] as const;
  pass(reds, 20, 'red', ...queue);
  pass(reds, 10, 'green', at('last', false));
  expect(reds.inLine).toBe(0);
  pass(reds, 20, 'red', at('last'), at('new'));
  expect(reds).toMatchObject({ inLine: 1, longestInLineS: 50, longestInLineAt: 'x a' });
  pass(reds, 10, 'green', at('last', false));
  pass(reds, 20, 'red', at('last'));
  expect(reds).toMatchObject({ inLine: 1, longestInLineS: 80, longestS: 20 });
});

test('a later trip past the same signal counts as a separate wait', () => {
  const reds = new RedWaitTracker();
  pass(reds, 20, 'red', at('bus'));
  pass(reds, 20, 'green');
  pass(reds, 20, 'red', at('bus'));
  expect(reds).toMatchObject({ inLine: 0, longestInLineS: 0 });
});

test('a pedestrian’s wait restarts at each crossing, and all waits add up to the total', () => {
  const waits = new PedestrianWaits();
  const person = { person: 'p', intersection: 'x' };
  for (let second = 0; second < 30; second += 1) {
    waits.observe([{ ...person, group: second < 20 ? 'a' : 'b' }], 1);
  }
  waits.observe([], 1);
  expect(waits).toMatchObject({ totalS: 30, longestS: 20 });
});

test('a pedestrian who began to wait during the warm-up adds no wait', () => {
  const waits = new PedestrianWaits();
  const early = { person: 'p', intersection: 'x', group: 'a' };
  const late = { ...early, person: 'q' };
  waits.ignore([early]);
  for (let second = 0; second < 8; second += 1) waits.observe([early, late], 1);
  expect(waits).toMatchObject({ totalS: 8, longestS: 8 });
});
