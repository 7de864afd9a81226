/** Tests that two approaches take turns at a congested exit. */

import { describe, expect, test } from 'vitest';
import { listBlockedGroups } from '../../../machines/signal-control/congestion-policy.ts';
import { arrivalsMachine } from '../../../machines/vehicle-detection/arrivals.ts';
import type { Reading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { MachineRunner, only } from '../machine-runner.ts';
import { junction } from '../signal-control/traffic-estimates.ts';

const withExits = (exits: Record<string, string>): Intersection => ({
  ...junction,
  groups: junction.groups.map((group) => ({
    ...group,
    movements: [{ link: 0, from: `${group.id}_0`, to: exits[group.id] ?? '' }],
  })),
});
const merge = withExits({ a: 'exit_0', b: 'exit_1' });

const READINGS = {
  loops: (group: string, isMoving: boolean): Reading => ({
    kind: 'loop',
    place: 'stopLine',
    loop: group,
    distanceM: 2,
    lanes: [`${group}_0`],
    groups: [group],
    ...(isMoving ? { passed: 1, occupancy: 0.5, gapS: 0.5 } : { passed: 0, occupancy: 1, gapS: 0 }),
  }),
  vehicles: (group: string, isMoving: boolean): Reading => ({
    kind: 'vehicle',
    place: 'approach',
    vehicle: group,
    distanceM: 1,
    lane: `${group}_0`,
    group,
    speedMps: isMoving ? 5 : 0,
  }),
};

/** A period with one green, in which the served lane moves or is blocked. The other lane stands. */
type Period = readonly [seconds: number, green: 'a' | 'b', traffic: 'moves' | 'blocked'];

describe.each(['loops', 'vehicles'] as const)('with %s, an approach that moves', (sensing) => {
  const isHeldBack = (periods: readonly Period[], intersection = merge) => {
    const runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
    for (const [seconds, green, traffic] of periods) {
      runner.send({ type: 'lamps.shown', lamps: { a: 'red', b: 'red', [green]: 'green' } });
      const readings = ['a', 'b'].map((group) =>
        READINGS[sensing](group, group === green && traffic === 'moves'),
      );
      for (let second = 0; second < seconds; second += 1) {
        runner.pass(1000);
        runner.send({ type: 'sensors.read', sensing, stepS: 1, readings });
      }
    }
    const events = runner.emitted.map(({ event }) => event);
    return only(events, 'arrivals.expected').map(listBlockedGroups).at(-1)?.includes('b');
  };
  /** Both approaches are blocked at first, and then only `b` moves. */
  const starveFor = (seconds: number): Period[] => [
    [10, 'a', 'blocked'],
    [10, 'b', 'blocked'],
    [seconds - 20, 'b', 'moves'],
  ];

  test('is held back once another has stood at the same exit for 120 s', () => {
    expect(isHeldBack(starveFor(120))).toBe(false);
    expect(isHeldBack(starveFor(121))).toBe(true);
  });

  test('is released as soon as the other has moved', () => {
    expect(isHeldBack([...starveFor(130), [1, 'a', 'moves']])).toBe(false);
  });

  test('is released after 300 s', () => {
    expect(isHeldBack(starveFor(299))).toBe(true);
    expect(isHeldBack(starveFor(300))).toBe(false);
  });

  test('is not held back for a vehicle that has broken down', () => {
    expect(
      isHeldBack([
        [10, 'a', 'blocked'],
        [120, 'b', 'moves'],
      ]),
    ).toBe(false);
  });

  test('is not held back for a vehicle that has had no green', () => {
    expect(isHeldBack(starveFor(140).slice(1))).toBe(false);
  });

  test('is not held back if it has a different exit', () => {
    expect(isHeldBack(starveFor(130), withExits({ a: 'exit_0', b: 'other_0' }))).toBe(false);
  });

  test('is not held back under actuated control', () => {
    expect(isHeldBack(starveFor(130), { ...merge, control: 'actuated' })).toBe(false);
  });
});
