/**
 * Tests that compiled machines behave like XState, even for unusual, randomly generated
 * statecharts.
 */
import { expect, test } from 'vitest';
import { createActor, SimulatedClock } from 'xstate';
import { createRandom } from '../../../simulation/district/random.ts';
import { EVENTS, generateMachine } from './random-machines.ts';
import { type Comparison, compareSteps } from './step-comparison.ts';

const MACHINES = 150;
const EVENTS_EACH = 30;

test(`${MACHINES} random machines each handle ${EVENTS_EACH} events exactly as XState does`, () => {
  const comparison: Comparison = { steps: 0, differences: [] };
  const states = new Set<string>();
  for (let seed = 1; seed <= MACHINES; seed += 1) {
    const draw = createRandom(seed, 'machine');
    const clock = new SimulatedClock();
    const actor = createActor(compareSteps(generateMachine(draw), comparison), { clock });
    actor.subscribe({ error: () => {} });
    actor.start();
    for (let k = 0; k < EVENTS_EACH && actor.getSnapshot().status === 'active'; k += 1) {
      actor.send({ type: draw.pick(EVENTS) });
      if (draw.chance(0.2)) clock.increment(60);
      states.add(`${seed} ${JSON.stringify(actor.getSnapshot().value)}`);
    }
    expect(comparison.differences, `seed ${seed}`).toEqual([]);
  }
  expect(comparison.steps).toBeGreaterThan(2_000);
  expect(states.size).toBeGreaterThan(MACHINES);
});
