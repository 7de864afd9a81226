/** The average greens of an actuated controller, and the delay that follows from them. */
import { expect, test } from 'vitest';
import { analyse, lock, retime, street } from './street-fixture.ts';

/** Long greens for through traffic, which is light on the cross street. */
const QUIET = 'Volume,1,0,100,0,0,100,0,0,900,0,0,600,0';
const estimate = (...rows: string[]) => {
  const [signal] = retime(lock(street(1, QUIET, ...rows))).signals;
  const greensS = signal?.phases.map(({ averageGreenS }) => averageGreenS.before) ?? [];
  return {
    cycleS: signal?.averageCycleS.before ?? 0,
    greenOf: (phase: number) => greensS[phase - 1] ?? 0,
  };
};
const withPhaseRow = (row: string) => street(1, QUIET).replace(/^BRP/m, `${row}\nBRP`);

test('phases without traffic are skipped, and the coordinated phases get the spare time', () => {
  const { greenOf } = estimate();
  expect([1, 3, 5, 7].map(greenOf)).toEqual([0, 0, 0, 0]);
  expect(greenOf(4)).toBeGreaterThan(8);
  expect(greenOf(4)).toBeLessThan(14);
  expect(greenOf(2)).toBeCloseTo(120 - 11 - greenOf(4), 5);
});

test.each([
  ['pretimed control', 'Control Type,1,0', 3, 11],
  ['maximum recall', 'Recall,1,0,3,3,0,0,3,0,0', 3, 11],
  ['minimum recall', 'Recall,1,0,3,1,0,0,3,0,0', 3, 5],
  ['pedestrian recall', 'Recall,1,0,3,0,2,0,3,0,0', 4, 22],
])('%s sets the green', (_, row, phase, greenS) => {
  expect(estimate(row).greenOf(phase)).toBeCloseTo(greenS, 5);
});

test('push button calls lengthen a green towards its crossing', () => {
  const [none = 0, some = 0, many = 0] = [0, 20, 200].map(
    (calls) =>
      retime(lock(withPhaseRow(`PedCalls,1,,,,${calls}`))).signals[0]?.phases[3]?.averageGreenS
        .before,
  );
  expect(some).toBeGreaterThan(none + 2);
  expect(some).toBeLessThan(20);
  expect(many).toBeCloseTo(22, 5);
});

test.each([
  [0, 29.5],
  [1, 44.5],
])('with InhibitMax %i, a busy phase after a skipped one gets %f s', (value, greenS) => {
  const text = withPhaseRow(`InhibitMax,1,${Array(8).fill(value)}`).replace(
    'Volume,1,0,100,0,0,100',
    'Volume,1,0,900,0,0,900',
  );
  expect(retime(lock(text)).signals[0]?.phases[3]?.averageGreenS.before).toBeCloseTo(greenS, 5);
});

test('a free-running signal has the cycle that its phases take', () => {
  const { cycleS, greenOf } = estimate('Control Type,1,2', 'Recall,1,0,1,0,0,0,1,0,0');
  expect(cycleS).toBeLessThan(50);
  expect(greenOf(2) + greenOf(4)).toBeGreaterThan(cycleS - 11.01);
  expect(estimate('Control Type,1,1', 'Recall,1,0,1,0,0,0,1,0,0').greenOf(2)).toBeGreaterThan(44);
});

test('a quiet cross street waits long, the main street hardly, and shorter maximums gain nothing', () => {
  const text = street(1, 'Volume,1,0,50,0,0,50,0,0,500,0,0,500,0');
  expect(analyse(text)('EBT').delayS).toBeLessThan(4);
  expect(analyse(text)('NBT').delayS).toBeGreaterThan(48);
  expect(retime(text, { minS: 120 }).delayS?.changePercent).toBeGreaterThan(-5);
});
