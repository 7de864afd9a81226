/**
 * Tests when spillback is reported for a street, and which signal groups are then treated as
 * blocked.
 */
import { describe, expect, test } from 'vitest';
import type { TrafficEstimate } from '../../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import {
  applyFullStreets,
  findBlockedGroups,
  findFullStreets,
} from '../../../../../machines/signals/vehicle-detection/links/spillback.ts';
import type { Group, Intersection, Link } from '../../../../../protocol/district/district.ts';
import { junction } from '../../signal-control/traffic-estimates.ts';

const group = (id: string, from: readonly string[]): Group => ({
  ...(junction.groups[0] as Group),
  id,
  movements: from.map((lane) => ({ from: lane, to: 'out', link: 0 })),
});
/**
 * An intersection with two 95 m lanes from `y`. Signal group `a` leads to `y`, and `b` leads to `y`
 * and `z`.
 */
const here: Intersection = {
  ...junction,
  id: 'x',
  groups: [group('a', ['W_0', 'W_1']), group('b', ['W_1'])],
};
const links: readonly Link[] = [
  { from: 'y', to: 'x', lengthM: 95, speedMps: 14, toGroups: ['a', 'b'] },
  { from: 'x', to: 'y', lengthM: 95, speedMps: 14, fromGroups: ['a', 'b'] },
  { from: 'x', to: 'z', lengthM: 95, speedMps: 14, fromGroups: ['b'] },
];
const street = { intersection: here, links };
const lane = (name: string, count: number, waitedS: number): TrafficEstimate['lanes'][number] => ({
  lane: name,
  vehicles: Array.from({ length: count }, () => ({ groups: ['a'], etaS: 0, waitedS })),
});

describe('a street', () => {
  test.each([
    ['full when stopped vehicles occupy nine tenths of all its lanes', 9, 9, 1, ['y']],
    ['not full at a lower occupancy', 9, 8, 1, []],
    ['not full if its vehicles are moving', 10, 10, 0, []],
    ['not full if only one lane is full', 10, 0, 1, []],
  ] as const)('is %s', (_, first, second, waitedS, full) => {
    const lanes = [lane('W_0', first, waitedS), lane('W_1', second, waitedS)];
    expect(findFullStreets(street, { lanes })).toEqual(full);
  });

  test('is never full if it is too short for a single vehicle', () => {
    const short = links.map((link) => ({ ...link, lengthM: 15 }));
    const lanes = [lane('W_0', 3, 9), lane('W_1', 3, 9)];
    expect(findFullStreets({ intersection: here, links: short }, { lanes })).toEqual([]);
  });
});

describe('a signal group', () => {
  const reportedFull = (from: string, at = 0) =>
    applyFullStreets([], street, { from, full: ['x'], at });

  test('is blocked while all streets that it leads to are full', () => {
    expect(findBlockedGroups(reportedFull('y'), street, 1000)).toEqual(['a']);
    const both = applyFullStreets(reportedFull('y'), street, { from: 'z', full: ['x'], at: 0 });
    expect(findBlockedGroups(both, street, 1000)).toEqual(['a', 'b']);
  });

  test('is unblocked when the report is withdrawn or not repeated for five seconds', () => {
    const over = applyFullStreets(reportedFull('y'), street, { from: 'y', full: [], at: 2000 });
    expect(findBlockedGroups(over, street, 2000)).toEqual([]);
    expect(findBlockedGroups(reportedFull('y'), street, 4999)).toEqual(['a']);
    expect(findBlockedGroups(reportedFull('y'), street, 5000)).toEqual([]);
  });

  test('is not blocked by reports from unlinked intersections or about other streets', () => {
    expect(reportedFull('liar')).toEqual([]);
    expect(applyFullStreets([], street, { from: 'y', full: ['elsewhere'], at: 0 })).toEqual([]);
  });
});
