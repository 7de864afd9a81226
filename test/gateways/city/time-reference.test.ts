/**
 * Tests how the clock error bound for corridors is derived from the output of `chronyc -c
 * tracking`.
 */
import { describe, expect, test } from 'vitest';
import {
  isAccurateEnough,
  parseChronyBound,
} from '../../../gateways/city/corridor/time-reference.ts';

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
    .map((field, index) => fields[index] ?? field)
    .join(',');

test('the error bound is the sum of the offset, the root dispersion and half the root delay', () => {
  expect(parseChronyBound(`${line()}\n`)).toBeCloseTo(20, 6);
});

describe('the error bound is unknown', () => {
  test.each([
    ['an unsynchronised clock', line({ 13: 'Not synchronised' })],
    ['a clock that uses its local reference', line({ 0: '7F7F0101', 1: '' })],
    ['a truncated line', line().slice(0, 60)],
    ['a line with a non-numeric field', line({ 10: 'unknown' })],
    ['an error message', '506 Cannot talk to daemon'],
    ['empty output', ''],
  ])('for %s', (_, output) => {
    expect(parseChronyBound(output)).toBeNull();
  });
});

test.each([
  [0, true],
  [250, true],
  [251, false],
  [null, false],
])('a clock with an error bound of %s ms is accurate enough: %s', (boundMs, isGood) => {
  expect(isAccurateEnough(boundMs)).toBe(isGood);
});
