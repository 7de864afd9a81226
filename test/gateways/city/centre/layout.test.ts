/** Tests the placement of districts on the city map. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { computeFrame, layOutDistricts } from '../../../../gateways/city/centre/layout.ts';
import type { DistrictMap } from '../../../../gateways/city/messages.ts';
import { map } from './district-messages.ts';

const square = (name: string, x: number, y: number) =>
  map(name, [
    [x, y],
    [x + 1000, y + 1000],
  ]);

test('districts with adjacent coordinates keep their positions', () => {
  const maps = [square('north', 0, 1100), square('south', 0, 0)];
  expect([...layOutDistricts(maps)]).toEqual([
    ['north', [0, 0]],
    ['south', [0, 0]],
  ]);
});

test('districts that all start at the origin are laid out in rows, sorted by name', () => {
  const maps = ['d10', 'd2', 'd1'].map((name) => square(name, 0, 0));
  const offsets = layOutDistricts(maps);
  const [one, two] = [offsets.get('d1') ?? [0, 0], offsets.get('d2') ?? [0, 0]];
  expect(two[0]).toBeGreaterThan(one[0] + 1000);
  expect(two[1]).toBe(one[1]);
  expect(offsets.get('d10')?.[1]).toBeLessThan(one[1] - 1000);
});

test('districts that are very far apart are not treated as sharing a coordinate system', () => {
  const offsets = layOutDistricts([square('north', 0, 0), square('far', 5_000_000, 0)]);
  expect(Math.abs(5_000_000 + (offsets.get('far')?.[0] ?? 0))).toBeLessThan(5_000);
});

test('a configured offset is preserved, and other districts do not overlap that district', () => {
  const maps = ['a', 'b', 'c'].map((name) => square(name, 0, 0));
  const offsets = layOutDistricts(maps, new Map([['b', [7, 9] as const]]));
  expect(offsets.get('b')).toEqual([7, 9]);
  expect(findOverlaps(maps, offsets)).toEqual([]);
});

/** Returns the pairs of districts whose bounding boxes overlap. */
const findOverlaps = (
  maps: readonly DistrictMap[],
  offsets: ReturnType<typeof layOutDistricts>,
): string[] => {
  const frames = maps.map((one) => {
    const [x, y] = offsets.get(one.district) ?? [0, 0];
    const { left, low, right, high } = computeFrame(one);
    return { left: left + x, right: right + x, low: low + y, high: high + y, of: one.district };
  });
  const EDGE_M = 0.01;
  return frames.flatMap((one, k) =>
    frames
      .slice(k + 1)
      .filter(
        (other) =>
          one.left + EDGE_M < other.right &&
          other.left + EDGE_M < one.right &&
          one.low + EDGE_M < other.high &&
          other.low + EDGE_M < one.high,
      )
      .map((other) => `${one.of} ${other.of}`),
  );
};

test('districts of any size do not overlap when laid out in rows', () => {
  const metres = fc.integer({ min: 0, max: 20_000 });
  const sizes = fc.array(fc.tuple(metres, metres), { minLength: 2, maxLength: 40 });
  fc.assert(
    fc.property(sizes, (all) => {
      // The coordinates of all districts overlap at the origin, so the layout must move every
      // district.
      const maps = all.map(([width, height], k) =>
        map(`d${k}`, [
          [-10, -10],
          [10 + width, 10 + height],
        ]),
      );
      expect(findOverlaps(maps, layOutDistricts(maps))).toEqual([]);
    }),
    { seed: 1, numRuns: 200 },
  );
});
