/**
 * Tests the free-flow arrival time: the time at which a vehicle would reach its stop line if it
 * were not delayed.
 */
import { expect, test } from 'vitest';
import { ArrivalRecorder } from '../../../simulation/traffic/arrivals-on-green.ts';

const at = (vehicle: string, intersection: string, distanceM: number) => ({
  vehicle,
  intersection,
  group: 'W-s',
  distanceM,
  speedMps: 10,
});
const arrivals = () => new ArrivalRecorder((_, group) => (group === 'W-s' ? 10 : 1));
const observeArrivals = (...steps: readonly (readonly ReturnType<typeof at>[])[]) => {
  const watch = arrivals();
  steps.forEach((step, k) => void watch.observe(k + 1, step));
  return watch.all.map(({ intersection, atS }) => `${intersection} ${atS}`);
};

test('the arrival time follows from the detection point and the speed limit, regardless of later delays', () => {
  const queued = [at('a', 'x1', 180), at('a', 'x1', 110), at('a', 'x1', 108), at('a', 'x1', 2)];
  expect(observeArrivals(...queued.map((one) => [one]))).toEqual(['x1 13']);
});

test('a vehicle that starts near the stop line is detected there', () => {
  expect(observeArrivals([at('a', 'x1', 30)])).toEqual(['x1 4']);
});

test('a vehicle arrives once per intersection, and again if it returns from another intersection', () => {
  const way = [at('a', 'x1', 50), at('a', 'x2', 300), at('a', 'x2', 100), at('a', 'x1', 100)];
  expect(observeArrivals(...way.map((one) => [one]))).toEqual(['x1 6', 'x2 13', 'x1 14']);
});
