/** A lamp that changes at another time than its sequence says is reported. */
import { expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { LampCommandChecker } from '../../../simulation/checks/lamp-command-checker.ts';

const STEPS = [
  { lamp: 'red', untilMs: 1000 },
  { lamp: 'green', untilMs: 9000 },
  { lamp: 'amber', untilMs: 12_000 },
  { lamp: 'red', untilMs: 15_000 },
] as const;

const listAltered = (changes: Record<number, Lamp>) => {
  const checker = new LampCommandChecker();
  checker.check({ N: 'red' }, 0, 50);
  checker.offer({ N: [...STEPS] }, 0, () => ({}));
  checker.offer({ N: [{ lamp: 'red', untilMs: 15_000 }] }, 0, () => ({ refused: 'late' }));
  return Object.entries(changes).flatMap(([ms, N]) => checker.check({ N }, Number(ms), 50) ?? []);
};

test('lamps that follow the accepted sequence, and then flash, are not reported', () => {
  expect(listAltered({ 1000: 'green', 9040: 'amber', 12040: 'red', 15000: 'flashingRed' })).toEqual(
    [],
  );
});

test.each<[string, Record<number, Lamp>]>([
  ['a held green', { 1000: 'green', 10000: 'amber' }],
  ['a shortened green', { 1000: 'green', 8000: 'amber' }],
  ['a delayed start', { 2000: 'green' }],
])('%s is reported', (_, changes) => {
  expect(listAltered(changes)).toEqual([expect.stringContaining('altered: N turned')]);
});
