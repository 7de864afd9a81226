/** Tests the traffic data of S0201 to S0208 against the SXL's section "Traffic data". */
import { expect, test } from 'vitest';
import { deriveDetectorLogics } from '../../../../gateways/rsmp/gateway/detectors.ts';
import { TrafficCounts } from '../../../../gateways/rsmp/gateway/traffic-counts.ts';
import type { Reading, Sensing } from '../../../../protocol/cabinet/sensor-readings.ts';
import { crossroads } from '../../../e2e/crossroads.ts';

const group = (id: string, from: string) => ({
  id,
  kind: 'vehicle' as const,
  minGreenS: 5,
  maxGreenS: 9,
  amberS: 3,
  redClearanceS: 1,
  movements: [{ link: 0, from, to: 'out' }],
});
const [intersection] = crossroads(1, 1).intersections;
const groups = [group('NS', 'north'), group('EW', 'east')];
const logics = deriveDetectorLogics({ ...intersection!, groups }, { stopLines: new Map() });

const vehicle = (name: string, distanceM: number): Reading => ({
  kind: 'vehicle',
  vehicle: name,
  place: 'approach',
  lane: 'x_0',
  group: 'EW',
  distanceM,
  speedMps: 10,
});
const loop = (passed: number): Reading => ({
  kind: 'loop',
  loop: 'l',
  place: 'stopLine',
  distanceM: 0,
  lanes: ['east'],
  groups: ['EW'],
  passed,
  occupancy: passed / 4,
  gapS: 0,
});

/** Records a frame in the middle of each second, starting just before time 0. */
const record = (
  seconds: number,
  sensing: Sensing,
  readingsAt: (second: number) => Reading[] | undefined,
) => {
  const counts = new TrafficCounts(logics, -600);
  for (let second = -1; second < seconds; second += 1) {
    const readings = second < 0 ? [] : readingsAt(second);
    const nowMs = second * 1000 + 500;
    if (readings) counts.record({ sensing, stepS: 1, readings }, nowMs);
    else counts.advance(nowMs);
  }
  return (startS: number, endS: number) =>
    counts.count(seconds * 1000, { startMs: startS * 1000, endMs: endS * 1000 })?.byDetector;
};

test('vehicles are counted as they leave the lane, over complete intervals', () => {
  expect(logics).toMatchObject([
    { number: 1, of: 'north' },
    { number: 2, of: 'east' },
  ]);
  const count = record(60, 'vehicles', (k) =>
    k % 10 < 5 ? [vehicle(`v${Math.floor(k / 10)}`, 20 - 4 * (k % 10))] : [],
  );
  expect(count(0, 60)?.get(1)).toEqual({ vehicles: 0, occupancy: 0 });
  // Each vehicle occupies the stop line detector for two readings, at 8 m and 4 m from the line.
  expect(count(0, 60)?.get(2)).toEqual({ vehicles: 6, speedKmh: 36, occupancy: 20 });
});

test('a vehicle that the sensors miss for a moment is counted once', () => {
  const distancesM = [150, undefined, 100, 20, undefined, 5];
  const count = record(10, 'vehicles', (k) => (distancesM[k] ? [vehicle('v', distancesM[k])] : []));
  expect(count(0, 10)?.get(2)?.vehicles).toBe(1);
});

test.each([1, 7, 60, 420])('consecutive intervals of %i s count each vehicle once', (lengthS) => {
  const count = record(420, 'loops', (k) => [loop(k % 3 === 0 ? 1 : 0)]);
  const counts = Array.from(
    { length: 420 / lengthS },
    (_, k) => count(k * lengthS, (k + 1) * lengthS)?.get(2)?.vehicles,
  );
  expect(counts.reduce((sum = 0, one = Number.NaN) => sum + one)).toBe(140);
});

test('an interval of two hours is complete, and occupancy is the fraction that the loop reports', () => {
  expect(record(7_200, 'loops', () => [loop(1)])(0, 7_200)?.get(2)).toEqual({
    vehicles: 7_200,
    occupancy: 25,
  });
});

test('an interval that started before the gateway is not reported', () => {
  expect(record(50, 'loops', () => [loop(1)])(-10, 50)).toBeUndefined();
});

test('an interval in which the sensors were silent has no data, instead of too few vehicles', () => {
  const count = record(120, 'loops', (k) => (k > 20 && k < 40 ? undefined : [loop(1)]));
  expect(count(0, 60)).toEqual(new Map());
  expect(count(60, 120)?.get(2)?.vehicles).toBe(60);
});

test('sensors that cannot count vehicles do not report zero vehicles', () => {
  expect(record(60, 'lanes', () => [])(0, 60)?.get(2)).toEqual({ occupancy: 0 });
});
