/**
 * Tests the lamp driver's optional timing rules: intergreens, minimum red, flashing green, yellow
 * traps and leading pedestrian intervals.
 */
import { describe, expect, test } from 'vitest';
import { computeMaxShutdownMs } from '../../cabinet/rules/timing-rules.ts';
import { setUpDriver } from './crossing.ts';
import { findDeviations, TIMING_CASES, timedCrossing } from './timing-cases.ts';

describe('the lamp driver', () => {
  test.each(Object.entries(TIMING_CASES))('%s', (_, timingCase) => {
    expect(findDeviations(timingCase)).toEqual([]);
  });

  test('enforces the defaults of opposing and leadingIntervalS', () => {
    const send = (other: string, fromS: number) =>
      setUpDriver({ intersection: timedCrossing({}) }).send({
        left: ['red', 10, 'greenPermissive', 20, 'amber', 23, 'red', 60],
        [other]: ['red', fromS, 'green', 40, 'amber', 43, 'red', 60],
      });
    expect(send('south', 10)).toMatch(/^left: yellow trap/);
    expect(send('walk', 12)).toMatch(/violates the leading interval of 0 ms of walk/);
    expect(send('walk', 10)).toBeUndefined();
  });
});

test('the shutdown time covers a turn that waits for oncoming traffic, and its intergreen', () => {
  const intersection = timedCrossing(
    { opposing: [['left', 'south']], intergreensS: { left: { east: 8 } } },
    { south: { minGreenS: 12 } },
  );
  const { clock, driver, send } = setUpDriver({ intersection });
  send({
    left: ['red', 10, 'greenPermissive', 40, 'amber', 43, 'red', 60],
    south: ['red', 20, 'green', 40, 'amber', 43, 'red', 60],
  });
  clock.run(20_000);
  let endedMs = 0;
  driver.stop(() => {
    endedMs = clock.now();
  });
  clock.run(60_000);
  expect([endedMs, computeMaxShutdownMs(intersection)]).toEqual([40_000, 20_000]);
});
