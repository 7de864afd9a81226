/** Queues follow the same arrivals as the delay. */
import { expect, test } from 'vitest';
import { analyse, street } from './street-fixture.ts';

const PRETIMED = ['Control Type,1,0', 'Control Type,2,0'];
const SATURATION_VPH = (1900 * 2 * 0.95) / 1.02;
const throughOnly = (node: number, volumeVph: number) =>
  `Volume,${node},0,100,0,0,100,0,0,${volumeVph},0,0,600,0`;

test.each([92, 460, 920, 1196])(
  'with %i veh/h that arrive evenly, the median queue is that of Synchro’s formula',
  (volumeVph) => {
    // The effective green is 44 s of 120 s.
    const text = street(
      1,
      'Control Type,1,0',
      throughOnly(1, volumeVph),
      'Lost Time Adjust,1,,,,,,,,0.5',
    );
    const { flowVph, queueM, volumeToCapacity } = analyse(text)('EBT');
    const servedVph = flowVph / Math.max(1, volumeToCapacity);
    const vehicles =
      (servedVph * (76 - 6)) / 3600 / (1 - servedVph / SATURATION_VPH) + (flowVph - servedVph) / 8;
    expect(queueM).toBeCloseTo((vehicles * 7.62) / 1.9, 1);
  },
);

test('the queue is short if the platoon arrives on green, and long if it arrives on red', () => {
  const rows = [...PRETIMED, throughOnly(1, 800), throughOnly(2, 800)];
  const at = (offsetS: number) => analyse(street(2, ...rows, `Offset,2,${offsetS}`));
  const [even, onGreen, onRed] = [at(0)('EBT'), at(28)('EBT', '2'), at(88)('EBT', '2')];
  expect(onGreen.queueM).toBeLessThan(0.4 * even.queueM);
  expect(onGreen.queue95M).toBeLessThan(0.5 * onRed.queue95M);
  // No queue is longer than the traffic of one cycle.
  const cycleM = (((onRed.flowVph * 120) / 3600) * 7.62) / 1.9;
  expect(onRed.queueM).toBeGreaterThan(even.queueM);
  expect(onRed.queueM).toBeLessThanOrEqual(cycleM);
});
