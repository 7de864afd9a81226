/** Tests how two copies of one value in a register are merged. */
import { expect, test } from 'vitest';
import {
  mergeValues,
  type Value,
} from '../../../../machines/district/registers/register-values.ts';

const copyWith = (leftMs: number): Value => ({
  id: 'order',
  // A merge reads the command only to recognise a district file.
  command: { kind: 'term.open', leader: 'a' },
  target: ['order', 'x1', 'lamps'],
  version: [{ cluster: 'town', term: 1, count: 1 }],
  leftMs,
});

test.each([
  [60_000, 5000, 5000],
  [5000, 60_000, 5000],
  [60_000, 0, 0],
  [0, 60_000, 0],
])('copies of a timed order with %d and %d ms left merge to %d ms', (ours, theirs, leftMs) => {
  expect(mergeValues([copyWith(ours)], [copyWith(theirs)])).toMatchObject([{ leftMs }]);
});
