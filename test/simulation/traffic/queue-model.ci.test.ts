/**
 * Tests that the queue model loses no vehicles, that no vehicle runs a red light, and that queues
 * have the correct length.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import {
  CRITICAL_GAP_S,
  JAM_SPACING_M,
  type StopLineCrossing,
  type Vehicle,
} from '../../../simulation/traffic/vehicle.ts';
import { createTrafficRun, modelOf, readBundledDistrict, street } from './driven-districts.ts';

const RUNS = { seed: 20_260_501, numRuns: 10 };
const DISTRICTS = [
  readBundledDistrict('arterial'),
  readBundledDistrict('shared'),
  createDistrict(4),
  createDistrict(9),
  street(3),
];
const anyDrive = fc.record({
  district: fc.constantFrom(...DISTRICTS),
  seed: fc.nat(1000),
  perHour: fc.integer({ min: 0, max: 12_000 }),
  greenMs: fc.integer({ min: 4000, max: 30_000 }),
});

test('no vehicle is lost or duplicated at any traffic volume', () => {
  fc.assert(
    fc.property(anyDrive, (drive) => {
      const { model, run } = createTrafficRun(drive);
      run(240, () => {
        const { came, left, inside, outside } = model.statistics();
        expect(came).toBe(left + inside + outside);
        const ids = [...model.vehicles()].map(({ id }) => id);
        expect(new Set(ids).size).toBe(inside);
        for (const lane of model.roads.lanes) {
          expect(model.queueOf(lane).vehicles.every((one) => one.lane === lane)).toBe(true);
        }
      });
    }),
    RUNS,
  );
});

test('no vehicle passes a red, or a permissive green while priority traffic approaches', () => {
  fc.assert(
    fc.property(anyDrive, (drive) => {
      const { model, lamps, run } = createTrafficRun(drive);
      const all: StopLineCrossing[] = [];
      run(240, (passings) => all.push(...passings));
      for (const { turn, atMs } of all) {
        const lamp = lamps.get(turn.lane.road.to ?? '')?.at(atMs)[turn.group];
        expect(lamp).toMatch(/^(green|greenPermissive|amber)$/);
      }
      expect(all.length > 0 || model.statistics().came < 20).toBe(true);
    }),
    RUNS,
  );
});

test('vehicles keep their distance, and drive forwards within the speed limit', () => {
  fc.assert(
    fc.property(anyDrive, (drive) => {
      const { model, run } = createTrafficRun(drive);
      const before = new Map<number, { lane: Vehicle['lane']; m: number }>();
      run(200, () => {
        for (const lane of model.roads.lanes) {
          const { vehicles } = model.queueOf(lane);
          vehicles.forEach(({ id, m }, k) => {
            const ahead = vehicles[k - 1];
            if (ahead) expect(ahead.m - m).toBeGreaterThan(JAM_SPACING_M - 1e-6);
            const was = before.get(id);
            if (was?.lane === lane) {
              expect(m).toBeGreaterThanOrEqual(was.m);
              expect(m - was.m).toBeLessThan(lane.road.speedMps + 1e-6);
            }
            before.set(id, { lane, m });
          });
        }
      });
    }),
    RUNS,
  );
});

test('the same seed, demand and lamps produce the same traffic, and another seed produces different traffic', () => {
  const positions = (seed: number) => {
    const { model, run } = createTrafficRun({ district: readBundledDistrict('arterial'), seed });
    run(300);
    return JSON.stringify([...model.vehicles()].map(({ id, lane, m }) => [id, lane.index, m]));
  };
  expect(positions(5)).toBe(positions(5));
  expect(positions(5)).not.toBe(positions(6));
});

test('vehicles arrive at the requested rate as soon as the demand is set', () => {
  const model = modelOf({ district: readBundledDistrict('arterial'), perHour: 0 });
  for (let second = 0; second < 600; second += 1) model.step();
  expect(model.statistics().came).toBe(0);
  model.setDemand(3600);
  for (let second = 0; second < 3600; second += 1) model.step();
  // The tolerance is four standard deviations of a Poisson process.
  expect(Math.abs(model.statistics().came - 3600)).toBeLessThan(4 * Math.sqrt(3600));
});

test('a queue discharges one vehicle every two seconds, starting two seconds after the green', () => {
  const model = modelOf({ district: street(1), perHour: 20_000 });
  for (let second = 0; second < 120; second += 1) model.step();
  const startMs = model.nowMs;
  model.setLamps('x0', { 'W-s': 'green' }, startMs);
  const passings: StopLineCrossing[] = [];
  for (let second = 0; second < 40; second += 1) passings.push(...model.step());
  expect(passings.slice(0, 3).map(({ atMs }) => atMs - startMs)).toEqual([2000, 4000, 6000]);
  expect(passings.length).toBe(19);
});

test('a queue spills back across intersections, and discharges when there is room again', () => {
  const model = modelOf({ district: street(2), perHour: 20_000 });
  const link = model.roads.all.find(({ from, to }) => from === 'x0' && to === 'x1');
  const lane = link?.lanes[0];
  if (!link || !lane) throw new Error('no link');
  model.setLamps('x0', { 'W-s': 'green' }, 0);
  for (let second = 0; second < 300; second += 1) model.step();
  const queue = model.queueOf(lane).vehicles.length;
  expect(queue).toBe(Math.floor(link.lengthM / JAM_SPACING_M) + 1);
  expect(model.step()).toEqual([]);
  expect(model.statistics().outside).toBeGreaterThan(100);
  model.setLamps('x1', { 'W-s': 'green' }, model.nowMs);
  const groups: string[] = [];
  for (let second = 0; second < 120; second += 1) {
    for (const { turn } of model.step()) groups.push(turn.lane.road.to ?? '');
  }
  expect(groups.filter((id) => id === 'x1').length).toBe(59);
  expect(groups.filter((id) => id === 'x0').length).toBeGreaterThan(35);
});

test('yielding vehicles wait for a gap in the priority traffic', () => {
  const { model, lamps, run } = createTrafficRun({
    district: readBundledDistrict('arterial'),
    seed: 3,
  });
  const passings: StopLineCrossing[] = [];
  run(3600, (some) => passings.push(...some));
  const at = (passing: StopLineCrossing) => lamps.get('a3')?.at(passing.atMs)[passing.turn.group];
  const here = passings.filter(({ turn }) => turn.lane.road.to === 'a3');
  const yielding = here.filter((one) => one.turn.group === 'N-l' && at(one) === 'greenPermissive');
  expect(yielding.length).toBeGreaterThan(5);
  for (const { atMs } of yielding) {
    const next = here.find(({ turn, atMs: ms }) => turn.group === 'S-sr' && ms > atMs);
    if (next) expect(next.atMs - atMs).toBeGreaterThan((CRITICAL_GAP_S - 1) * 1000);
  }
  expect(model.statistics().left).toBeGreaterThan(1000);
});

test('vehicles treat a flashing green like the protected or permissive green before it', () => {
  const district = readBundledDistrict('arterial');
  const crossingsWith = (isFlashing: boolean) => {
    const model = modelOf({ district, perHour: 3000 });
    const show = (lamps: Lamps) => model.setLamps('a3', lamps, 0);
    show({ 'E-sr': 'green', 'W-l': 'greenPermissive' });
    if (isFlashing) show({ 'E-sr': 'flashingGreen', 'W-l': 'flashingGreen' });
    for (const { id, groups } of district.intersections.filter((one) => one.id !== 'a3')) {
      model.setLamps(id, Object.fromEntries(groups.map((one) => [one.id, 'green'])), 0);
    }
    return Array.from({ length: 600 }, () => model.step())
      .flat()
      .filter(({ turn }) => turn.lane.road.to === 'a3')
      .map(({ turn, atMs }) => `${turn.group} ${atMs}`);
  };
  const steady = crossingsWith(false);
  expect(steady.some((crossing) => crossing.startsWith('W-l'))).toBe(true);
  expect(crossingsWith(true)).toEqual(steady);
});

test('vehicles pass one at a time where the lamps flash red or are dark', () => {
  const district = readBundledDistrict('shared');
  const model = modelOf({ district, perHour: 4000 });
  const [market] = district.intersections;
  const flashing = Object.fromEntries(
    (market?.groups ?? []).map(({ id }) => [id, 'flashingRed' as const]),
  );
  model.setLamps('market', flashing, 0);
  const times: number[] = [];
  for (let second = 0; second < 600; second += 1) {
    times.push(...model.step().map(({ atMs }) => atMs));
  }
  times.sort((a, b) => a - b);
  const gaps = times.slice(1).map((ms, k) => ms - (times[k] as number));
  expect(times.length).toBeGreaterThan(200);
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(2500);
});

test('no vehicle passes a stop line before the first lamp report', () => {
  const model = modelOf({ district: readBundledDistrict('arterial') });
  for (let second = 0; second < 200; second += 1) expect(model.step()).toEqual([]);
});

test.each([
  ['the bundled arterial', readBundledDistrict('arterial')],
  ['the shared intersection', readBundledDistrict('shared')],
  ['a generated district', createDistrict(16)],
])('normal traffic flows through %s without gridlock', (_, district) => {
  const { model, run } = createTrafficRun({ district });
  expect(model.perHour).toBeGreaterThan(500);
  run(3600);
  const { outside, came, left, delayS = Number.NaN } = model.statistics();
  expect(outside).toBeLessThan(20);
  expect(left / came).toBeGreaterThan(0.85);
  expect(delayS).toBeLessThan(150);
});
