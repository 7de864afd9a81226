/** Tests the validation of flash displays, and the features that they need. */
import { expect, test } from 'vitest';
import { formatProblemPath } from '../../../protocol/assert.ts';
import { findNeededFeatures } from '../../../protocol/cabinet/driver-features.ts';
import { checkFlash, findFlashWarnings } from '../../../protocol/district/check-flash.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { junction } from './junction.ts';

const amber = { flash: 'amber' } as const;
const flashSequence = { entryRedS: 2, exitAmberS: 3, exitRedS: 6 };

test.each<[string, Intersection]>([
  ['groups[2].flash', junction({}, { main: amber, side: amber })],
  ['groups[0].faultDisplay', junction({}, { main: { faultDisplay: 'amber' }, side: amber })],
  [
    'groups[2].latchDisplay',
    junction({}, { main: { latchDisplay: 'amber' }, side: { latchDisplay: 'amber' } }),
  ],
  ['flashYields[0]', junction({ flashYields: [['main', 'typo']] })],
])('validation refuses %s', (path, intersection) => {
  expect(checkFlash(intersection).map((problem) => formatProblemPath(problem.path))).toEqual([
    path,
  ]);
});

test.each<[string[], Intersection]>([
  [[], junction({}, { main: amber })],
  [['yieldingFlash'], junction({}, { main: amber, left: amber })],
  [['yieldingFlash'], junction({ flashYields: [['side', 'main']] }, { main: amber, side: amber })],
  [['faultDisplay'], junction({}, { main: { ...amber, faultDisplay: 'red' } })],
  [['latchDisplay'], junction({}, { main: { ...amber, latchDisplay: 'dark' } })],
  [['flashSequence'], junction({ flashSequence }, { main: amber })],
])('a valid display needs the driver features %j', (features, intersection) => {
  expect([...checkFlash(intersection), ...findFlashWarnings(intersection)]).toEqual([]);
  expect(findNeededFeatures(intersection)).toEqual(features);
});

test('a shared intersection is warned that its fault display is ignored', () => {
  const { node: _, ...site } = junction({}, { main: { ...amber, latchDisplay: 'dark' } });
  const nodes = { main: 'n1', left: 'n1', walk: 'n1', side: 'n2' };
  expect(findFlashWarnings({ ...site, nodes })).toMatchObject([{ code: 'ignoredFaultDisplay' }]);
});
