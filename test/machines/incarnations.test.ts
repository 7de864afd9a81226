/** Tests what the generated tests of `incarnations` cannot: the passing of time between repairs. */
import { expect, test } from 'vitest';
import { createActor, SimulatedClock } from 'xstate';
import { incarnationsMachine } from '../../machines/incarnations.ts';

test('the wait before a repair doubles at each relapse, until a repair has lasted five minutes', () => {
  const clock = new SimulatedClock();
  const actor = createActor(incarnationsMachine, { clock }).start();
  const measureWaitS = (failureAfterS: number) => {
    clock.increment(failureAfterS * 1000);
    actor.send({ type: 'store.failed', at: clock.now() });
    let waitS = 0;
    for (; waitS < 1000 && !actor.getSnapshot().matches('repairing'); waitS += 1)
      clock.increment(1000);
    actor.send({ type: 'repair.succeeded', at: clock.now() });
    actor.send({ type: 'restart.succeeded' });
    return waitS;
  };
  expect([0, 10, 299, 300, 10].map(measureWaitS)).toEqual([2, 4, 8, 2, 4]);
});
