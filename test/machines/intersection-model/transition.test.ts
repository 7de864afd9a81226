/** Tests single cases of the function that times a stage change. */
import { expect, test } from 'vitest';
import type { GreenTime } from '../../../machines/intersection-model/green-times.ts';
import { transition } from '../../../machines/intersection-model/transition.ts';
import { crossroad } from '../../e2e/crossroads.ts';

test.each([
  ['its usual amber of 1 s', {}, 11_500],
  ['an amber that a timetable lengthens to 4 s', { amberMs: 4000 }, 14_500],
])('a green waits for the red clearance of a conflicting group after %s', (_, amber, startMs) => {
  const ended: GreenTime = { lamp: 'green', fromMs: 0, sinceMs: 0, untilMs: 10_000, ...amber };
  const wanted = { id: 'ew', green: ['EW'] };
  const { times } = transition(crossroad(1), { NS: [ended], EW: [] }, wanted, { atMs: 10_200 });
  expect(times['EW']).toMatchObject([{ fromMs: startMs }]);
});
