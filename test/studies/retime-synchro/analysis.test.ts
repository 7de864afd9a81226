/** The capacity analysis of an existing timing, against closed formulas. */
import { expect, test } from 'vitest';
import { analyse, street } from './street-fixture.ts';

const THROUGH_ONLY = 'Volume,1,0,100,0,0,100,0,0,920,0,0,600,0';
const PRETIMED = 'Control Type,1,0';
const SATURATION_VPH = (1900 * 2 * 0.95) / 1.02;

test('with even arrivals, v/c and delay are those of the closed formulas', () => {
  const ours = analyse(street(1, PRETIMED, THROUGH_ONLY))('EBT');
  const share = (50 - 5.5) / 120;
  const degree = 1000 / (SATURATION_VPH * share);
  const d1 = (0.5 * 120 * (1 - share) ** 2) / (1 - degree * share);
  const d2 =
    225 * (degree - 1 + Math.sqrt((degree - 1) ** 2 + (16 * degree) / (SATURATION_VPH * share)));
  expect(ours).toMatchObject({ flowVph: 1000, levelOfService: 'D' });
  expect(ours.volumeToCapacity).toBeCloseTo(degree, 5);
  expect(ours.delayS).toBeCloseTo(d1 + d2, 0);
});

test.each([
  ['Width,1,,,,,,,,9', 0.9],
  ['Grade,1,,,,,,,,4', 0.98],
  ['CBD,1,,1', 0.9],
  ['BusStops,1,,,,,,,,50', 0.9],
  ['SatFlow,1,,,,,,,,3000', 1],
  ['SatFlow,1,,,,,,,,*3000', 3000 / SATURATION_VPH],
])('%s multiplies the saturation flow by %f', (row, factor) => {
  expect(analyse(street(1, THROUGH_ONLY, row))('EBT').saturationFlowVph).toBe(
    Math.round(SATURATION_VPH * factor),
  );
});

test('a lane group above capacity has level of service F, even if its delay is below 80 s', () => {
  const ours = analyse(street(1, PRETIMED, THROUGH_ONLY.replace('920', '1220')))('EBT');
  expect(ours.delayS).toBeLessThan(80);
  expect(ours.levelOfService).toBe('F');
});

test('a platoon waits less than even arrivals if it arrives on green, and more if on red', () => {
  const delayS = (offsetS: number) =>
    analyse(street(2, PRETIMED, 'Control Type,2,0', `Offset,2,${offsetS}`))('EBT', '2').delayS;
  const evenS = analyse(street(2, PRETIMED))('EBT', '1').delayS;
  expect(delayS(30)).toBeLessThan(evenS / 2);
  expect(delayS(85)).toBeGreaterThan(evenS + 5);
});

test('a permitted left turn without gaps keeps two vehicles a cycle', () => {
  const capacityVph = (opposingVph: number) =>
    analyse(
      street(
        1,
        PRETIMED,
        'Phase1,1,3,8,,7,4,,,2,,,6,',
        `Volume,1,0,100,0,0,100,0,30,500,0,0,${opposingVph},0`,
      ),
    )('EBL').capacityVph;
  expect(capacityVph(100)).toBeGreaterThan(400);
  expect(capacityVph(1400)).toBeCloseTo(60, -1);
});
