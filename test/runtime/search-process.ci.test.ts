/** A node's search runs in another process, with the result that it has in a simulation. */
import { expect, test } from 'vitest';
import { findAdjustments } from '../../machines/signals/retiming/adjustment-search.ts';
import type { RetimingJob } from '../../protocol/district/events/retiming-job.ts';
import { startSearchProcess } from '../../runtime/district/io/search-process.ts';
import { x1 } from '../machines/district/merge/clusters.ts';
import { createPlan } from '../machines/district/plan-fixtures.ts';

const flows = [
  { group: 'NS', perHour: 900, used: 0.5 },
  { group: 'EW', perHour: 50, used: 0.03 },
];
const job: RetimingJob = {
  plan: createPlan('AM.t1.1', 20, ['x1']),
  isScheduled: false,
  intersections: [{ ...x1, control: 'coordinated' }],
  links: [],
  reports: [['x1', { flows }]],
  edited: [],
  adjusted: [],
  skipped: [],
};

const search = (given: RetimingJob) => new Promise((resolve) => startSearchProcess(given, resolve));

test('the process returns the adjustments, and a cancelled one returns nothing', async () => {
  const results: unknown[] = [];
  startSearchProcess(job, (result) => results.push(result))();
  const expected = findAdjustments(job);
  expect(expected).toHaveLength(1);
  expect(await search(job)).toEqual(expected);
  expect(results).toEqual([]);
});

test('a search that fails returns its error', async () => {
  expect(await search({ ...job, plan: JSON.parse('null') })).toBeInstanceOf(Error);
});
