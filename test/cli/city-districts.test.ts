/** Tests how `greenwave up --city` splits a city. */
import { expect, test } from 'vitest';
import { chooseDistricts } from '../../cli/up/city/city-districts.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { readCity } from '../../runtime/district/files/city-file.ts';
import { shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { crossroads } from '../e2e/crossroads.ts';

const listSizes = (city: DistrictFile) =>
  chooseDistricts(city).map(({ intersections }) => intersections.length);

test('each district of the bundled city has three nodes, and so survives its leader', () => {
  expect(listSizes(readCity(shippedDistrict))).toEqual([3, 3]);
});

test.each([
  [2, [1, 1]],
  [7, [3, 4]],
  [9, [3, 3, 3]],
])('a city of %i intersections has districts of %j', (count, sizes) => {
  expect(listSizes(crossroads(count, 5007) as DistrictFile).sort()).toEqual(sizes);
});
