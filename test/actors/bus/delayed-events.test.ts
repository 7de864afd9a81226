/** Delayed events come at the same times as by XState's own scheduler. */
import { expect, test } from 'vitest';
import { createActor, createMachine, raise } from 'xstate';
import { schedulerOn } from '../../../actors/bus/delayed-events.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';

const machine = createMachine({
  initial: 'waiting',
  on: { remind: { actions: raise({ type: 'reminded' }, { delay: 30 }) } },
  states: {
    waiting: { after: { 100: 'late' }, on: { heard: { target: 'waiting', reenter: true } } },
    late: { after: { 100: 'waiting' } },
  },
});

test.each(['XState', 'a node'])('%s sets timers anew, and ends them with their actor', (by) => {
  const clock = new VirtualClock();
  const rung: number[] = [];
  const actor = createActor(machine, {
    clock,
    inspect: (seen) => {
      if (seen.type === '@xstate.event' && seen.sourceRef) rung.push(clock.now());
    },
  });
  if (by === 'a node') actor.system.scheduler = schedulerOn(clock);
  actor.start();
  clock.run(60);
  for (const type of ['heard', 'remind', 'remind']) actor.send({ type });
  clock.run(270);
  expect(rung).toEqual([90, 90, 160, 260]);
  for (const type of ['remind', 'remind']) actor.send({ type });
  actor.stop();
  expect(clock.nextMs()).toBeUndefined();
});
