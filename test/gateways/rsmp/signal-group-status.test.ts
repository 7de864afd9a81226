/** Tests the S0001 characters of the green lamp states. */
import { expect, test } from 'vitest';
import { encodeSignalGroupStatus } from '../../../gateways/rsmp/exchange-list/signal-group-status.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';

test.each<[Lamp, string]>([
  ['green', '1'],
  ['greenPermissive', '1'],
  ['flashingGreen', '9'],
])('%s within the minimum green is reported as %s', (lamp, expected) => {
  const group = { number: 1, lamp, sinceS: 2, minGreenS: 5, hasDemand: true };
  expect(encodeSignalGroupStatus(group, 'control')).toBe(expected);
});
