/** Tests that every part of a valid district file fits into the log command that replicates it. */
import { expect, test } from 'vitest';
import { isCity } from '../../formats/import/import-result.ts';
import { createDistrict } from '../../library/greenwave.ts';
import { checkCommandFormat } from '../../protocol/cluster/command-format.ts';
import { checkCity } from '../../protocol/district/check-city.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { commandSchemas } from '../../protocol/district/log/log-commands.ts';

const listProblems = (file: DistrictFile): string[] => {
  const result = checkDistrict(file);
  return 'problems' in result ? result.problems.map((one) => `${one.path} ${one.message}`) : [];
};

const [base] = createDistrict(1).intersections as [Intersection];

/** Each group adds about 9.5 kB. */
const withGroups = (count: number): Intersection => {
  const groups = Array.from({ length: count }, (_, g) => ({
    ...(base.groups[0] as Intersection['groups'][number]),
    id: `g${g}`,
    movements: Array.from({ length: 100 }, (_, m) => ({
      link: 100 * g + m,
      from: `approach-from-the-north-${g}`,
      to: `exit-to-the-south-${m}`,
      direction: 's' as const,
    })),
  }));
  const stages = base.stages.map((stage, k) =>
    k === 0 ? { ...stage, green: [...stage.green, ...groups.map(({ id }) => id)] } : stage,
  );
  return { ...base, groups: [...base.groups, ...groups], stages };
};

test('the largest valid intersection can be admitted, and a larger one is refused', () => {
  const intersection = withGroups(26);
  expect(listProblems({ name: 'town', intersections: [intersection] })).toEqual([]);
  expect(
    checkCommandFormat(commandSchemas, {
      kind: 'district.admit',
      node: 'n1',
      store: 's',
      intersection,
      links: [],
    }),
  ).toEqual([]);
  expect(listProblems({ name: 'town', intersections: [withGroups(27)] })).toEqual([
    expect.stringMatching(/^intersections,0 has \d+ bytes .* at most 250000/),
  ]);
});

test('an intersection with more links than its admission can carry is refused', () => {
  const links = Array.from({ length: 65 }, (_, k) => ({
    from: base.id,
    to: `other${k}`,
    lengthM: 100,
    speedMps: 10,
  }));
  const file = { name: 'town', intersections: [base] };
  expect(listProblems({ ...file, links: links.slice(1) })).toEqual([]);
  expect(listProblems({ ...file, links })).toEqual([expect.stringContaining('has 65 links')]);
});

test('a file whose plan is too large to adopt is a city, which must be split', () => {
  const intersections = Array.from({ length: 1000 }, (_, k) => ({
    ...base,
    id: `${'a'.repeat(190)}${k}`,
    node: `n${k}`,
  }));
  const splits = base.stages.map(({ id }) => ({
    stage: id,
    splitS: 30,
  }));
  const timings = intersections.map(({ id }) => ({ id, offsetS: 0, splits }));
  const plans = [{ id: 'day', cycleS: 30 * splits.length, intersections: timings }];
  const file = { name: 'town', intersections, plans };
  expect(listProblems(file)).toEqual([expect.stringMatching(/^plans,0 has .* split the district/)]);
  expect(isCity(file)).toBe(true);
  expect(checkCity(file)).toHaveProperty('city');
});
