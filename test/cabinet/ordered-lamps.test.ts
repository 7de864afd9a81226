/** Tests how the driver enters and leaves operator overrides for flashing and dark lamps. */
import { describe, expect, test } from 'vitest';
import type { Intersection } from '../../protocol/district/district.ts';
import { type CompactTimeline, crossing, setUpDriver, sharedCrossing } from './crossing.ts';

const green: CompactTimeline = ['red', 6, 'green', 16, 'amber', 19, 'red', 21];

const withoutFlashSettings = (intersection = crossing()): Intersection => ({
  ...intersection,
  groups: intersection.groups.map(({ flash: _, ...group }) =>
    group.id === 'left' ? { ...group, kind: 'pedestrian' } : group,
  ),
});

/** Tells the display of an override from that of a fault. */
const withRedFaults = (): Intersection => ({
  ...crossing(),
  groups: crossing().groups.map((group) => ({ ...group, faultDisplay: 'red' })),
});

describe('a flash override', () => {
  test('a flash override starts after the current green has completed its minimum time, amber and red clearance', () => {
    const { clock, send, order, history, checker } = setUpDriver();
    send({ north: green });
    clock.run(7_000);
    expect(order('amber', 100)).toBeUndefined();
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 11, red 14, flashingAmber 16');
    expect(history('east')).toBe('red 0, flashingRed 16');
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('without a stated display, a flash override flashes every group red', () => {
    const { clock, order, driver } = setUpDriver({ intersection: withoutFlashSettings() });
    order('amber', 100);
    clock.run(60_000);
    expect(new Set(Object.values(driver.lamps()))).toEqual(new Set(['flashingRed']));
  });

  test('shows the `flash` setting of each group', () => {
    const { clock, order, history } = setUpDriver();
    order('amber', 100);
    clock.run(60_000);
    expect(history('north')).toBe('red 0, flashingAmber 5');
    expect(history('east')).toBe('red 0, flashingRed 5');
  });

  test('the next lamp sequence ends a flash override, and begins after the start-up all-red interval', () => {
    const { clock, send, order, history, checker } = setUpDriver({
      intersection: withRedFaults(),
    });
    order('amber', 100);
    clock.run(50_000);
    send({ north: ['green', 70, 'amber', 73, 'red', 75] });
    clock.run(60_000);
    expect(history('north')).toBe('red 0, flashingAmber 5, red 50, green 55');
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('lasts until its expiry time without the node, and is extended by the next command', () => {
    const { clock, order, history } = setUpDriver({ intersection: withRedFaults() });
    order('dark', 60);
    clock.run(50_000);
    order('dark', 90);
    clock.run(200_000);
    expect(history('north')).toBe('red 0, dark 5, flashingRed 90');
  });

  test('is superseded by a latch', () => {
    const { driver, clock, order, history } = setUpDriver({ intersection: withRedFaults() });
    order('amber', 100);
    clock.run(20_000);
    driver.fail('a bulb is stuck');
    expect(history('north')).toBe('red 0, flashingAmber 5, flashingRed 20');
    expect(order('amber', 100)).toBe('latched to flashing: a bulb is stuck');
  });

  test('is discarded after a host suspension, because it may have expired', () => {
    const { driver, clock, order, history } = setUpDriver({ intersection: withRedFaults() });
    order('amber', 100);
    clock.run(20_000);
    driver.handleSuspension(600_000);
    expect(history('north')).toBe('red 0, flashingAmber 5, flashingRed 20');
  });

  test.each([
    ['that has expired', 1, 'the whole override is in the past (now 2000 ms)'],
    [
      'that ends too far in the future',
      400,
      'ends at 400000 ms, more than 300000 ms after the current time (2000 ms)',
    ],
  ])('%s is rejected', (_, untilS, refusal) => {
    const { clock, order } = setUpDriver();
    clock.run(2_000);
    expect(order('amber', untilS)).toBe(refusal);
  });

  test('a flash override from one node does not end the green of another node', () => {
    const { clock, send, order, history } = setUpDriver({ intersection: sharedCrossing() });
    send({ east: green }, ['east']);
    clock.run(7_000);
    expect(order('amber', 100, 'n1')).toBeUndefined();
    clock.run(30_000);
    expect(history('east')).toBe('red 0, green 6, amber 16, red 19, flashingRed 21');
    expect(history('north')).toBe('red 0, flashingAmber 21');
  });
});

test('even under an override, flashing amber on conflicting groups is a violation', () => {
  const { driver, checker } = setUpDriver({ intersection: withoutFlashSettings() });
  const lamps = { ...driver.lamps(), north: 'flashingAmber', east: 'flashingAmber' } as const;
  checker.see({ t: 9_000, intersection: 'crossing', lamps, byOrder: true });
  expect(checker.verdict().unsafe).toHaveLength(1);
});
