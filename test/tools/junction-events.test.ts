/** The benchmark's oracles: stranded turns, kinds of collision, and the errors of an estimate. */
import { expect, test } from 'vitest';
import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import type { LoopReading } from '../../protocol/cabinet/sensor-readings.ts';
import {
  addEstimateErrors,
  createQueueObserver,
  type EstimateErrors,
} from '../../tools/bench/control/estimate-errors.ts';
import { countJunctionEvents } from '../../tools/bench/control/junction-events.ts';
import { fromStages, vehicles } from '../machines/signals/signal-control/dual-ring.ts';

const connections = [
  { via: ':J_0_0', direction: 'l', signal: { light: 'J', link: 0 } },
  { via: ':J_1_0', direction: 's', signal: { light: 'J', link: 1 } },
] as unknown as SumoNetwork['connections'];

/** The turn has an arrow until 10 s, then a permissive green, amber from 30 s and red from 34 s. */
const lampsXml = `<tlsStates>${Object.entries({ 0: 'Gr', 10: 'gr', 30: 'yr', 34: 'rG' })
  .map(([time, state]) => `<tlsState id="J" time="${time}" state="${state}"/>`)
  .join('')}</tlsStates>`;

const count = (turnExitsS: string, collisionLane?: string) => {
  const routes = [
    ['turn', 'W :J_0 :J_2 N', turnExitsS],
    ['cross', 'S :J_1 N', '36 44 50'],
  ].map(([id, edges, exitTimes]) => {
    return `<vehicle id="${id}"><route edges="${edges}" exitTimes="${exitTimes}"/></vehicle>`;
  });
  const collision = `<collision time="41" lane="${collisionLane}" collider="cross" victim="turn"/>`;
  const collisionsXml = `<collisions>${collisionLane ? collision.repeat(2) : ''}</collisions>`;
  const routesXml = `<routes>${routes.join('')}</routes>`;
  return countJunctionEvents({ lampsXml, routesXml, collisionsXml }, { connections });
};

test.each([
  ['leaves its waiting place 5 s after red', '20 39 42 50', 1, 0],
  ['is still there then', '20 40 42 50', 1, 1],
  ['entered on its arrow', '5 40 42 50', 0, 0],
])('a turn that %s', (_, exitsS, permissiveTurns, strandedTurns) => {
  expect(count(exitsS)).toMatchObject({ permissiveTurns, strandedTurns });
});

test.each([
  [':J_2_0', { 'l on g, s on G': 1 }, 0],
  [':bay_0_0', {}, 1],
  ['N_0', {}, 1],
])('a collision on lane %s counts once', (lane, signalCollisions, otherCollisions) => {
  const events = count('20 40 42 50', lane);
  expect([events.signalCollisions, events.otherCollisions]).toEqual([
    signalCollisions,
    otherCollisions,
  ]);
});

test('a vehicle is queued from its first stop, also after it has moved up', () => {
  const movements = [{ link: 3, from: 'W_2', to: 'N_0', direction: 'l' }];
  const intersection = fromStages([vehicles('left', { movements })], { stages: ['(left)'] });
  const observe = createQueueObserver(intersection);
  const place = { intersection: 'x', group: 'left', link: 3, distanceM: 10 };
  const see = (timeS: number, speedsMps: readonly number[]) =>
    observe(
      speedsMps.map((speedMps, k) => ({ ...place, vehicle: `${k}`, speedMps })),
      timeS,
    );
  see(10, [0, 9, 9]);
  const queues = see(40, [3, 0, 9]);
  const lanes = [{ lane: 'W_2', vehicles: [{ groups: ['left'], etaS: 0, waitedS: 12 }] }];
  const errors: EstimateErrors = {};
  const sample = { lamps: { left: 'red' }, estimate: { lanes }, queues } as const;
  addEstimateErrors(errors, intersection, { ...sample, frame: { readings: [] } });
  const sums = {
    ...{ samples: 1, queue: 2, queueBias: -1, queueError: 1 },
    ...{ waitS: 30, waitBiasS: -18, waitErrorS: 18 },
  };
  expect(errors).toEqual({ 'Left turn that yields|Amber or red': sums, 'All turn bays|Any': sums });
});

test.each([
  [80, undefined],
  [100, { samples: 1, queue: 3, queueBias: -2 }],
])('with a loop at 90 m, a queue of %i m gives its approach the errors %o', (reachM, expected) => {
  const movements = [0, 1].map((link) => ({ link, from: `W_${link}`, to: 'E_0', direction: 's' }));
  const intersection = fromStages([vehicles('main', { movements })], { stages: ['main'] });
  const stopped = { intersection: 'x', group: 'main', speedMps: 0 };
  const queues = createQueueObserver(intersection)(
    [1, reachM, 1].map((distanceM, k) => ({
      ...stopped,
      vehicle: `${k}`,
      link: k >> 1,
      distanceM,
    })),
    0,
  );
  const loop: LoopReading = {
    kind: 'loop',
    loop: 'advance',
    place: 'advance',
    distanceM: 90,
    lanes: ['W_0'],
    groups: ['main'],
    passed: 0,
    occupancy: 0,
    gapS: 0,
  };
  const lanes = [{ lane: 'W_0', vehicles: [{ groups: ['main'], etaS: 0, waitedS: 1 }] }];
  const errors: EstimateErrors = {};
  const sample = { lamps: {}, frame: { readings: [loop] }, estimate: { lanes }, queues };
  addEstimateErrors(errors, intersection, sample);
  expect(errors['Whole approach, queue beyond its loop|Any']).toEqual(
    expected && expect.objectContaining(expected),
  );
  expect(errors).not.toHaveProperty(['All turn bays|Any']);
});
