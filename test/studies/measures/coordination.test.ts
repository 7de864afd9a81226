/** The measures that summarise coordination and communication by time bin. */
import { expect, test } from 'vitest';
import { communications } from '../../../studies/measures/communications.ts';
import { coordinationAgg } from '../../../studies/measures/coordination-agg.ts';
import { at, rowsOf } from './hand-written-log.ts';

test('coordination_agg shows the last value in each bin, and carries it forward', () => {
  const log = `
    8:01:00 131 1, 132 90
    8:14:00 131 2
    8:20:00 1 2
    8:31:00 316 88, 316 92, 318 7`;
  const plan = { Pattern: 2, CycleLength: 90 };
  expect(rowsOf(coordinationAgg, log)).toEqual([
    { TimeStamp: at('8:00'), ...plan, ActualCycleLength: null, ActualOffset: null },
    { TimeStamp: at('8:15'), ...plan, ActualCycleLength: null, ActualOffset: null },
    { TimeStamp: at('8:30'), ...plan, ActualCycleLength: 92, ActualOffset: 7 },
  ]);
});

test('coordination_agg follows a change in an incomplete bin', () => {
  const completeBins = () => [at('8:00').getTime(), at('8:30').getTime()];
  const rows = rowsOf(coordinationAgg, '8:01:00 131 1\n8:20:00 131 2', {}, { completeBins });
  expect(rows.at(-1)).toMatchObject({ TimeStamp: at('8:30'), Pattern: 2 });
});

test('communications is the mean parameter of each of its codes', () => {
  expect(rowsOf(communications, '8:01:00 400 0, 501 9, 502 10\n8:06:00 502 15')).toEqual([
    { TimeStamp: at('8:00'), EventId: 400, Average: 0 },
    { TimeStamp: at('8:00'), EventId: 502, Average: 12.5 },
  ]);
});
