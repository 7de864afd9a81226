/** Tests the limit on signature verifications for unproven senders. */
import { expect, test } from 'vitest';
import {
  VERIFICATIONS_MAX,
  VERIFICATIONS_PER_HOST_MAX,
  VerificationBudget,
} from '../../transport/seed-peers/verification-budget.ts';

const countTaken = (budget: VerificationBudget, hostOf: (k: number) => string) =>
  Array.from({ length: 1_000 }, (_, k) => budget.take(hostOf(k))).filter(Boolean).length;

test('one host cannot use up the verifications of the others', () => {
  const budget = new VerificationBudget();
  expect(countTaken(budget, () => 'a')).toBe(VERIFICATIONS_PER_HOST_MAX);
  expect(budget.take('b')).toBe(true);
});

test('forged addresses share one limit until the next tick', () => {
  const budget = new VerificationBudget();
  expect(countTaken(budget, String)).toBe(VERIFICATIONS_MAX);
  budget.reset();
  expect(budget.take('a')).toBe(true);
});
