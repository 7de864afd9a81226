/**
 * Tests the numeric ids by which external systems refer to parts of a district. These ids must not
 * affect the intersection descriptions that nodes use.
 */
import { describe, expect, test } from 'vitest';
import { formatProblemPath } from '../../../protocol/assert.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';

const times = { minGreenS: 6, maxGreenS: 30, amberS: 3, redClearanceS: 1 };
const plain: DistrictFile = {
  name: 'town',
  intersections: ['x1', 'x2'].map((id, k) => ({
    id,
    node: `n${k}`,
    position: [k * 300, 0] as [number, number],
    groups: [
      { id: 'NS', kind: 'vehicle', ...times },
      { id: 'EW', kind: 'vehicle', ...times },
      { id: 'walk', kind: 'pedestrian', ...times },
    ],
    conflicts: [['NS', 'EW']],
    yields: [],
    lanes: [
      { id: 'north_0', speedMps: 14 },
      { id: 'west_0', speedMps: 14 },
    ],
    stages: [
      { id: 'ns', green: ['NS'] },
      { id: 'ew', green: ['EW'] },
    ],
  })),
  plans: ['day', 'night'].map((id) => ({
    id,
    cycleS: 40,
    intersections: ['x1', 'x2'].map((intersection) => ({
      id: intersection,
      offsetS: 0,
      splits: ['ns', 'ew'].map((stage) => ({ stage, splitS: 20 })),
    })),
  })),
};

type Change = (file: DistrictFile) => void;

const changed = (change: Change): DistrictFile => {
  const file = structuredClone(plain);
  change(file);
  return file;
};

const districtOf = (file: DistrictFile) => {
  const checked = checkDistrict(file);
  if ('problems' in checked) throw new Error(JSON.stringify(checked.problems));
  return checked.district;
};

const numbered = changed(({ intersections: [x1], plans: [day] = [] }) => {
  Object.assign(x1 ?? {}, { number: 2, name: 'Main St / 1st' });
  Object.assign(x1?.groups[0] ?? {}, { number: 2, callNumber: 9, preemptNumber: 1 });
  Object.assign(x1?.groups[2] ?? {}, { number: 2 });
  Object.assign(x1?.lanes?.[1] ?? {}, { number: 1, advanceNumber: 40 });
  Object.assign(day ?? {}, { number: 16 });
});

test('numbers and names do not change the description that nodes use', () => {
  const [one, other] = [districtOf(numbered), districtOf(plain)];
  expect(one.intersections).toEqual(other.intersections);
  expect(one.intersections.map(digestOf)).toEqual(other.intersections.map(digestOf));
  expect(one.plans).toEqual(other.plans);
});

test('default numbers follow the position of each item in its list', () => {
  const { intersections, plans } = numbersOf(districtOf(plain));
  expect([...plans]).toEqual([
    ['day', 1],
    ['night', 2],
  ]);
  expect(intersections.get('x2')).toEqual({
    device: 2,
    name: 'x2',
    groups: new Map([
      ['NS', 1],
      ['EW', 2],
      ['walk', 3],
    ]),
    calls: new Map([
      ['NS', 1],
      ['EW', 2],
      ['walk', 3],
    ]),
    preemptions: new Map([
      ['NS', 1],
      ['EW', 2],
      ['walk', 3],
    ]),
    stopLines: new Map([
      ['north_0', 1],
      ['west_0', 3],
    ]),
    advances: new Map([
      ['north_0', 2],
      ['west_0', 4],
    ]),
  });
});

test('explicit numbers are used, and default numbers skip them', () => {
  const { intersections, plans } = numbersOf(districtOf(numbered));
  const x1 = intersections.get('x1');
  expect([x1?.device, x1?.name, intersections.get('x2')?.device]).toEqual([2, 'Main St / 1st', 3]);
  expect(Object.fromEntries(x1?.groups ?? [])).toEqual({ NS: 2, EW: 3, walk: 2 });
  expect(Object.fromEntries(x1?.calls ?? [])).toEqual({ NS: 9, EW: 3, walk: 2 });
  expect(Object.fromEntries(x1?.preemptions ?? [])).toEqual({ NS: 1, EW: 3, walk: 2 });
  expect(Object.fromEntries(x1?.stopLines ?? [])).toEqual({ north_0: 3, west_0: 1 });
  expect(Object.fromEntries(x1?.advances ?? [])).toEqual({ north_0: 2, west_0: 40 });
  expect(Object.fromEntries(plans)).toEqual({ day: 16, night: 2 });
});

describe('validation reports the path of', () => {
  const problemsOf = (change: Change) => {
    const checked = checkDistrict(changed(change));
    return 'problems' in checked
      ? checked.problems.map(({ path, message }) => `${formatProblemPath(path)}: ${message}`)
      : [];
  };
  const remedy = 'choose another number or omit it';
  test.each<[string, Change, string]>([
    [
      'a duplicate intersection number',
      ({ intersections }) => {
        for (const one of intersections) one.number = 7;
      },
      `intersections[1].number: 7 is already used by x1; ${remedy}`,
    ],
    [
      'a duplicate signal group number',
      ({ intersections: [x1] }) => {
        for (const group of x1?.groups ?? []) group.number = 7;
      },
      `intersections[0].groups[1].number: 7 is already used by NS; ${remedy}`,
    ],
    [
      'a channel that two loops share',
      ({ intersections: [x1] }) => {
        Object.assign(x1?.lanes?.[0] ?? {}, { number: 7, advanceNumber: 7 });
      },
      `intersections[0].lanes[0].advanceNumber: 7 is already used by north_0; ${remedy}`,
    ],
    [
      'a duplicate plan number',
      ({ plans = [] }) => {
        for (const plan of plans) plan.number = 7;
      },
      `plans[1].number: 7 is already used by day; ${remedy}`,
    ],
    [
      'a number outside the range of field protocols',
      ({ intersections: [x1] }) => {
        Object.assign(x1?.groups[0] ?? {}, { number: 256 });
      },
      'intersections[0].groups[0].number: must be <= 255',
    ],
  ])('%s', (_, change, problem) => {
    expect(problemsOf(change)).toEqual([problem]);
  });
});
