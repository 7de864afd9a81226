/** The search ends in time for the judging, and nothing runs after the deadline. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  BudgetExhausted,
  type BudgetLimits,
  type Run,
  RunBudget,
} from '../../../studies/retime-sumo/run-budget.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

const lasting =
  (ms: number): Run<number> =>
  (signal) =>
    new Promise((resolve, reject) => {
      setTimeout(() => resolve(performance.now()), ms);
      signal.addEventListener('abort', () => reject(signal.reason));
    });

const create = (limits: Partial<BudgetLimits>) =>
  new RunBudget({
    jobs: 2,
    judgingRuns: 5,
    deadlineMs: undefined,
    searchRunsMax: undefined,
    signal: undefined,
    ...limits,
  });

const inVirtualTime = async <T>(work: () => Promise<T>): Promise<T> =>
  (await Promise.all([work(), vi.advanceTimersByTimeAsync(1_000_000)]))[0];

test.each([
  ['as long as the first', 10_000],
  ['far longer than the first', 500_000],
])('judging ends before the deadline if the runs of the search take %s', async (_, runMs) => {
  const budget = create({ deadlineMs: 200_000 });
  const endsMs = await inVirtualTime(async () => {
    await budget.run(lasting(10_000));
    while (!budget.hasSearchEnded) await budget.runBatch([lasting(runMs), lasting(runMs)]);
    return Promise.all(Array.from({ length: 5 }, () => budget.run(lasting(10_000))));
  });
  expect(Math.max(...endsMs)).toBeGreaterThan(170_000);
  expect(Math.max(...endsMs)).toBeLessThan(200_000);
});

test('a limit on the runs cuts a batch short and ends the search', async () => {
  const budget = create({ searchRunsMax: 3 });
  const batch = async () => (await budget.runBatch([lasting(1), lasting(1)])).length;
  const counts = await inVirtualTime(async () => [await batch(), await batch(), await batch()]);
  expect(counts).toEqual([2, 1, 0]);
  await expect(budget.checkpoint()).rejects.toThrow(BudgetExhausted);
});

test('the deadline stops running and waiting runs', async () => {
  const budget = create({ jobs: 1, deadlineMs: 15_000 });
  const outcomes = await inVirtualTime(() =>
    Promise.allSettled([1, 2, 3].map(() => budget.run(lasting(10_000)))),
  );
  expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected']);
});
