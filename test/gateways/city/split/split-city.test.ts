/** Tests that a city is split into self-contained districts along its least important streets. */
import { describe, expect, test } from 'vitest';
import { splitCity } from '../../../../gateways/city/split/split-city.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../../../protocol/district/district.ts';
import { readDistrict } from '../../../../runtime/district/files/district-file.ts';
import { resolvePackagePath } from '../../../../runtime/files/installation.ts';
import { createDistrict } from '../../../../simulation/district/generated-district.ts';

const fileOf = (district: unknown): DistrictFile => JSON.parse(JSON.stringify(district));

const idsIn = ({ intersections }: Pick<DistrictFile, 'intersections'>) =>
  intersections.map(({ id }) => id);

const city = fileOf({
  ...createDistrict(150),
  plans: [
    {
      id: 'night',
      cycleS: 40,
      intersections: createDistrict(150).intersections.map(({ id }) => ({
        id,
        offsetS: 0,
        splits: [
          { stage: 'ns', splitS: 20 },
          { stage: 'ew', splitS: 20 },
        ],
      })),
    },
  ],
});
const { districts } = splitCity(city, 40);

describe('splitting 150 intersections into districts of at most 40', () => {
  test('assigns every intersection to exactly one district, and balances the district sizes', () => {
    expect(districts.flatMap(idsIn).sort()).toEqual(idsIn(city).sort());
    const sizes = districts.map(({ intersections }) => intersections.length);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(40);
    expect(Math.min(...sizes)).toBeGreaterThanOrEqual(25);
  });

  test('produces valid districts, each with its own part of the plan', () => {
    for (const district of districts) {
      expect(checkDistrict(district)).not.toHaveProperty('problems');
      expect(district.expect).toBe(district.intersections.length);
      expect(district.plans?.map((plan) => idsIn(plan as never))).toEqual([idsIn(district)]);
    }
  });

  test('produces unique district names, discovery addresses and intersection numbers', () => {
    const different = (values: readonly unknown[]) => new Set(values).size === values.length;
    expect(different(districts.map(({ name }) => name))).toBe(true);
    expect(different(districts.map(({ discovery }) => discovery?.address))).toBe(true);
    const numbers = districts.flatMap(({ intersections }) =>
      intersections.map((one) => one.number),
    );
    expect(numbers.sort((a = 0, b = 0) => a - b)).toEqual(idsIn(city).map((_, k) => k + 1));
  });

  test('lists each border street in both districts that it connects', () => {
    const owners = new Map(districts.flatMap((one) => idsIn(one).map((id) => [id, one.name])));
    const links = districts.flatMap((one) => one.links ?? []);
    const borders = districts.flatMap(({ name, borders = [] }) =>
      borders.map((border) => ({ ...border, here: name })),
    );
    expect(links.length + borders.length / 2).toBe(city.links?.length);
    expect(borders.length).toBeGreaterThan(0);
    for (const { from, to, here, district } of borders) {
      expect([owners.get(from), owners.get(to)].sort()).toEqual([here, district].sort());
    }
  });

  test('is deterministic', () => {
    expect(splitCity(fileOf(city), 40).districts).toEqual(districts);
  });
});

test('a city on both sides of a river is split at the bridge, even if the river is off-centre', () => {
  const whole = fileOf(createDistrict(100));
  // The grid has ten columns, and the river runs between the fourth and the fifth.
  const column = (id: string) => (Number(id.slice(1)) - 1) % 10;
  const isWest = (id: string) => column(id) < 4;
  const links = (whole.links ?? []).filter(
    ({ from, to }) => isWest(from) === isWest(to) || from === 'x034' || to === 'x034',
  );
  const halves = splitCity({ ...whole, links }, 65).districts;
  expect(halves).toHaveLength(2);
  for (const half of halves) expect(new Set(idsIn(half).map(isWest)).size).toBe(1);
  expect(halves.map(({ borders }) => borders?.length)).toEqual([2, 2]);
});

test('a corridor of wide streets is not split if narrow streets can be cut instead', () => {
  const whole = fileOf(createDistrict(40));
  // The grid has seven columns, and the wide streets run from west to east.
  const row = (id: string) => Math.floor((Number(id.slice(1)) - 1) / 7);
  const links = (whole.links ?? []).map((link) => ({
    ...link,
    lanes: row(link.from) === row(link.to) ? 4 : 1,
  }));
  for (const { borders = [] } of splitCity({ ...whole, links }, 25).districts) {
    expect(borders.length).toBeGreaterThan(0);
    expect(borders.filter(({ lanes }) => lanes === 4)).toEqual([]);
  }
});

test('a shared intersection is never split, and its district expects all of its nodes', () => {
  const shared = fileOf(readDistrict(resolvePackagePath('districts/shared.json')));
  const parts = splitCity(shared, 1).districts;
  expect(parts).toHaveLength(shared.intersections.length);
  for (const part of parts) {
    expect(checkDistrict(part)).not.toHaveProperty('problems');
    const [{ node, nodes = {} } = {}] = part.intersections;
    expect(part.expect).toBe(node ? 1 : new Set(Object.values(nodes)).size);
  }
});
