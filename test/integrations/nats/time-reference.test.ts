/** What `chronyc -c tracking` prints, and what it is worth for a corridor. */
import { describe, expect, test } from 'vitest';
import {
  boundOfChrony,
  isGoodReference,
} from '../../../integrations/nats/corridor/time-reference.ts';

const line = (fields: Readonly<Record<number, string>> = {}) =>
  [
    '0A000001',
    '10.0.0.1',
    '3',
    '1798131836.486457926',
    '-0.000120000',
    '0.000004000',
    '0.000050000',
    '-4.567',
    '0.001',
    '0.023',
    '0.030000000',
    '0.004880000',
    '64.2',
    'Normal',
  ]
    .map((field, place) => fields[place] ?? field)
    .join(',');

test('the bound is the offset, the root dispersion and half the root delay', () => {
  expect(boundOfChrony(`${line()}\n`)).toBeCloseTo(20, 6);
});

describe('there is no bound', () => {
  test.each([
    ['a clock that is not synchronised', line({ 13: 'Not synchronised' })],
    ['a clock that follows itself', line({ 0: '7F7F0101', 1: '' })],
    ['a line that is cut off', line().slice(0, 60)],
    ['a line without numbers', line({ 10: 'unknown' })],
    ['an error message', '506 Cannot talk to daemon'],
    ['nothing', ''],
  ])('for %s', (_, output) => {
    expect(boundOfChrony(output)).toBeNull();
  });
});

test.each([
  [0, true],
  [250, true],
  [251, false],
  [null, false],
])('a time of day with a bound of %s ms is good enough: %s', (boundMs, isGood) => {
  expect(isGoodReference(boundMs)).toBe(isGood);
});
