/** Tests the limit on the signature checks that one host can cause. */
import { expect, test } from 'vitest';
import {
  EXEMPTION_MS,
  SignatureBudget,
  UNPROVEN_HOST_RATE,
} from '../../../actors/wire/signature-budget.ts';

const countTaken = (budget: SignatureBudget, host: string, nowMs: number) =>
  Array.from({ length: 2_000 }, () => budget.take(host, nowMs)).filter(Boolean).length;

test('a flood uses up only the checks of its own host', () => {
  const budget = new SignatureBudget();
  expect(countTaken(budget, 'a', 0)).toBe(UNPROVEN_HOST_RATE.atOnce);
  expect(countTaken(budget, 'a', 1_000)).toBe(UNPROVEN_HOST_RATE.aSecond);
  expect(budget.take('b', 1_000)).toBe(true);
});

test("a flood from a peer's forged address drops nothing while that peer is alive", () => {
  const budget = new SignatureBudget();
  budget.recordValid('leader', 0);
  expect(countTaken(budget, 'leader', EXEMPTION_MS - 1)).toBe(2_000);
  expect(countTaken(budget, 'leader', EXEMPTION_MS)).toBe(UNPROVEN_HOST_RATE.atOnce);
});
