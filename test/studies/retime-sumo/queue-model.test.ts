/** The queue model agrees with queueing theory, and the search on it finds known optima. */
import { expect, test } from 'vitest';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { alignOffsets, findLightPairs } from '../../../studies/retime-sumo/band-offsets.ts';
import { calibrate } from '../../../studies/retime-sumo/calibration.ts';
import { listExistingLights } from '../../../studies/retime-sumo/existing-lights.ts';
import { ModelSearch } from '../../../studies/retime-sumo/model-search.ts';
import { OverloadGuard } from '../../../studies/retime-sumo/overload-guard.ts';
import { estimatePedestrianDelays } from '../../../studies/retime-sumo/pedestrian-delay.ts';
import { QueueModel } from '../../../studies/retime-sumo/queue-model.ts';
import { buildQueueNetwork } from '../../../studies/retime-sumo/queue-network.ts';
import { cycleOf, type Timing } from '../../../studies/retime-sumo/timing.ts';
import { buildNetwork } from '../../formats/sumo/import/network-sketch.ts';
import { twoLights } from '../../formats/sumo/read-fixture.ts';

const END_S = 1200;
const checkpoint = async () => {};

/** `flows` maps each route to the time between its vehicles. */
const build = async (xml: string, flows: Record<string, number>) => {
  const roads = await readSumoNetwork([xml]);
  const lights = listExistingLights(roads);
  const trips = Object.entries(flows).flatMap(([route, periodS]) =>
    Array.from({ length: END_S / periodS }, (_, k) => ({
      departS: k * periodS,
      edges: route.split(' '),
      exitsS: [],
      type: '',
      departLane: undefined,
      vehicleClass: 'passenger',
    })),
  );
  const network = buildQueueNetwork(
    roads,
    lights.map(({ id }) => id),
    trips,
  );
  const model = new QueueModel(network, lights, { beginS: 0, endS: END_S });
  const delayOf = (timing: Timing) => model.estimate(timing).totalS / trips.length;
  return { model, lights, delayOf, existing: lights.map(({ existing }) => existing) };
};

const CROSSROADS = buildNetwork({
  links: ['W>E s', 'N>S s'],
  foes: ['0-1'],
  program: '30 Gr, 3 yr, 30 rG, 3 ry',
});
const [MAIN, SIDE] = ['W-in-C E-out-0', 'N-in-C S-out-1'];

test('the delay of regular arrivals is Webster’s uniform delay, plus the loss of stopping', async () => {
  const { delayOf, existing } = await build(CROSSROADS, { [MAIN]: 7 });
  const uniformS = 36 ** 2 / (2 * 66 * (1 - 1.9 / 7));
  expect(delayOf(existing)).toBeGreaterThan(uniformS);
  expect(delayOf(existing)).toBeLessThan(uniformS + 6);
});

test('vehicles that a full lane keeps out of the network count as delayed', async () => {
  const { delayOf, existing } = await build(CROSSROADS, { [MAIN]: 2 });
  // Half of the demand is served, so the mean vehicle waits for a quarter of the period.
  expect(delayOf(existing) / (END_S / 4)).toBeCloseTo(1, 0);
});

test('calibration lengthens the headway of a movement that has more delay in SUMO', async () => {
  const { model, existing } = await build(CROSSROADS, { [MAIN]: 5, [SIDE]: 5 });
  await calibrate(model, [{ timing: existing, delaysS: [90, undefined] }], checkpoint);
  expect(model.headwayFactors[0]).toBeGreaterThan(1.1);
  expect(model.headwayFactors[1]).toBe(1);
});

test('the search favours the busy street, within the limits of the cycle', async () => {
  const { model, lights, delayOf, existing } = await build(CROSSROADS, { [MAIN]: 4, [SIDE]: 30 });
  const options = { cycles: { minS: 40, maxS: 60 }, random: createRandom(1, 'test'), checkpoint };
  const [best = existing] = await new ModelSearch({
    model,
    lights,
    guard: new OverloadGuard(model, lights, model.period, []),
    people: 0,
    ...options,
  }).findStarts();
  const { durationsS = [] } = best[0] ?? {};
  expect(durationsS[0]).toBeGreaterThan(3 * (durationsS[2] ?? 0));
  expect(cycleOf({ durationsS })).toSatisfy((cycleS: number) => cycleS >= 40 && cycleS <= 60);
  expect(delayOf(best)).toBeLessThan(delayOf(existing) / 3);
});

test('pedestrians wait for half of the red that they meet', async () => {
  const { lights, existing } = await build(twoLights, { 'in we1 we2 out': 60 });
  // The only crossing has 10 s of walk in a cycle of 46 s.
  expect(estimatePedestrianDelays(lights, existing, 10)).toEqual([0, 10 * (36 ** 2 / 92)]);
});

test('the bandwidth search gives a one-way platoon the best offset', async () => {
  const { model, lights, delayOf } = await build(twoLights, { 'in we1 we2 out': 6 });
  const timing = [
    { durationsS: [25, 3, 29, 3], offsetS: 11 },
    { durationsS: [25, 3, 24, 8], offsetS: 0 },
  ];
  const pairs = findLightPairs(model.network);
  const aligned = alignOffsets(timing, { lights, movable: [0, 1], pairs });
  const delaysS = Array.from({ length: 60 }, (_, offsetS) =>
    delayOf(timing.map((one, k) => (k === 1 ? { ...one, offsetS } : one))),
  );
  const [bestS, worstS] = [Math.min(...delaysS), Math.max(...delaysS)];
  expect(delayOf(aligned) - bestS).toBeLessThan((worstS - bestS) / 4);
});

test('a timing is penalised if it overloads a movement that the existing timing serves', async () => {
  const { model, lights, existing } = await build(CROSSROADS, { [MAIN]: 6, [SIDE]: 12 });
  const guard = new OverloadGuard(model, lights, model.period, []);
  expect(guard.listLoads(existing)[0]).toBeCloseTo(600 / ((1900 * 30) / 66), 1);
  const penaltyOf = (sideS: number) =>
    guard.computePenaltiesS([{ durationsS: [60 - sideS, 3, sideS, 3], offsetS: 0 }])[0];
  expect(penaltyOf(14)).toBe(0);
  expect(penaltyOf(10)).toBeGreaterThan(0);
});

const serveEvery = (headwayS: number) =>
  Array.from({ length: END_S / 6 }, (_, k) => ({
    departS: 6 * k,
    exitsS: [10 + headwayS * k],
    edges: MAIN.split(' '),
    type: '',
    departLane: undefined,
  }));

test('a run is rejected if a queue no longer clears, unless it did not clear before', async () => {
  const { model, lights, existing } = await build(CROSSROADS, { [MAIN]: 6 });
  const isRejected = (beforeS: number, afterS: number) =>
    new OverloadGuard(model, lights, model.period, serveEvery(beforeS)).checkRun(
      existing,
      serveEvery(afterS),
    );
  expect([isRejected(6, 6), isRejected(6, 7), isRejected(7, 8)]).toEqual([false, true, false]);
});

test('after an overload, the search aims below the existing ratio, which stays acceptable', async () => {
  const { model, lights, existing } = await build(CROSSROADS, { [MAIN]: 6 });
  const guard = new OverloadGuard(model, lights, model.period, serveEvery(6));
  expect(guard.checkRun(existing, serveEvery(7))).toBe(true);
  expect(guard.computePenaltiesS(existing)[0]).toBeGreaterThan(0);
  expect(guard.computePenaltiesS([{ durationsS: [40, 3, 20, 3], offsetS: 0 }])).toEqual([0]);
  expect(guard.checkRun(existing, serveEvery(6))).toBe(false);
});
