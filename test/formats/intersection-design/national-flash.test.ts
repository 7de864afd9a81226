/** Tests the displays for flash, faults and a latch that `greenwave new` writes. */
import { expect, test } from 'vitest';
import type { Description } from '../../../formats/intersection-design/description.ts';
import { designIntersection } from '../../../formats/intersection-design/design.ts';
import type { DisplayField } from '../../../protocol/district/flash-displays.ts';
import { findTimingWarnings } from '../../../protocol/district/timing-warnings.ts';

const crossroads = { layout: 'crossroads', crossings: 'W' };
const shuttle = { layout: 'shuttle', length: '100m' };

// The initial of each group's display: main road, side road, then crossings.
test.each<[Description, string, string]>([
  [{ ...crossroads, country: 'US', permissive: 'oncoming' }, 'aarrd', 'rrrrd'],
  [{ ...crossroads, country: 'US', lanes: 'l/sr' }, 'ararrrrrd', 'rrrrrrrrd'],
  [{ ...crossroads, country: 'US' }, 'rrrrd', 'rrrrd'],
  [{ ...crossroads, country: 'GB' }, 'ddddd', 'ddddd'],
  [{ ...crossroads, country: 'DE' }, 'ddaad', 'ddaad'],
  [{ ...shuttle, country: 'US' }, 'rr', 'rr'],
  [{ ...shuttle, country: 'DE' }, 'dd', 'dd'],
  [{ layout: 'crossing', country: 'US' }, 'ad', 'rd'],
])('%j shows %s on an order and %s on a fault', (description, ordered, fault) => {
  const groups = designIntersection(description).district.intersections[0]?.groups ?? [];
  const initials = (field: DisplayField) => groups.map((group) => group[field]?.[0]).join('');
  expect(initials('flash')).toBe(ordered);
  expect([initials('faultDisplay'), initials('latchDisplay')]).toEqual([fault, fault]);
});

test.each([
  ['S-srl', []],
  ['W-srl', ['conflictingFlash']],
])('flashYields between N-srl and %s causes the warnings %j', (other, codes) => {
  const { intersections } = designIntersection({ layout: 'crossroads', country: 'DE' }).district;
  const warnings = intersections.flatMap((one) =>
    findTimingWarnings({ ...one, flashYields: [...(one.flashYields ?? []), ['N-srl', other]] }),
  );
  expect(warnings.map(({ code }) => code)).toEqual(codes);
});
