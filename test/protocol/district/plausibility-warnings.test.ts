/** Tests the warnings about probable typing errors. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { findTimingWarnings } from '../../../protocol/district/timing-warnings.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { ROOT } from '../../source-text.ts';

const example = readDistrict(join(ROOT, 'examples/project/district.json'))
  .intersections[0] as Intersection;
const listCodes = (edit: Partial<Intersection>) =>
  findTimingWarnings({ ...example, ...edit }).map(({ code }) => code);

test.each<[string, Partial<Group>]>([
  ['NS', { amberS: 0.4 }],
  ['NS', { amberS: 40 }],
  ['NS', { minGreenS: 0.5 }],
  ['walk', { minGreenS: 0.7 }],
  ['walk', { amberS: 0.9 }],
])('%s with %j is implausible', (id, edit) => {
  const groups = example.groups.map((one) => (one.id === id ? { ...one, ...edit } : one));
  expect(listCodes({ groups })).toEqual(['implausibleValue']);
});

test.each(['walk', 'NS'])('%s without conflicts causes a warning', (id) => {
  expect(listCodes({ conflicts: example.conflicts.filter((pair) => !pair.includes(id)) })).toEqual([
    'noConflict',
  ]);
});
