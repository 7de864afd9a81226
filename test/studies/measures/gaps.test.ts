/** No measure counts across a gap in the log. */
import { describe, expect, test } from 'vitest';
import { MEASURES } from '../../../studies/measures/all-measures.ts';
import { createEventAggregator } from '../../../studies/measures/count-events.ts';
import type { Row } from '../../../studies/measures/measure.ts';
import { at, detectorsIn, eventsIn } from './hand-written-log.ts';

/** A green, a call and a press begin before 8:05, and end in the complete bin of 8:10. */
const measure = (between: string) => {
  const rows: Record<string, Row[]> = {};
  const { add, end } = createEventAggregator({
    measures: MEASURES,
    detectors: detectorsIn({ 1: ['Advance', 2], 2: ['Presence', 2], 3: ['Yellow_Red', 2] }),
    to: at('8:14:00').getTime(),
    binMs: 5 * 60_000,
    onRow: ({ name }, row) => {
      rows[name] = [...(rows[name] ?? []), row];
    },
  });
  eventsIn(`
    8:04:00 82 2
    8:04:10 1 2, 43 4, 90 4
    8:04:20 82 9
    8:10:10 82 1
    8:10:20 7 2, 8 2
    8:10:24 10 2, 82 3
    8:10:30 1 4, 21 4, 81 2
    ${between}`).forEach(add);
  end();
  return rows;
};

const TIMED = ['arrival_on_green', 'split_failures', 'yellow_red', 'phase_wait', 'ped_delay'];
const BUSY = '8:05:00 82 7, 82 8, 82 9';

test('other alarms are no gap', () => {
  const rows = measure(`${BUSY}\n8:06:00 200 1\n8:07:00 201 1`);
  expect(TIMED.filter((name) => rows[name])).toEqual(TIMED);
  expect(rows['has_data']).toHaveLength(3);
});

describe.each([
  ['missing signal changes', `${BUSY}\n8:06:00 200 255\n8:07:00 201 255`, '8:06:00'],
  ['missing node events', `${BUSY}\n8:06:00 200 254\n8:07:00 201 254`, '8:06:00'],
  ['the fallback cycle', `${BUSY}\n8:06:00 200 253\n8:07:00 201 253`, '8:06:00'],
  ['a driver killed in fallback', `${BUSY}\n8:06:00 200 253\n8:07:00 201 255`, '8:06:00'],
  ['a gap whose start was not collected', `${BUSY}\n8:07:00 201 255`, '8:05:00'],
  ['a power failure', `${BUSY}\n8:06:00 182 0\n8:07:00 184 0`, '8:06:00'],
  ['a period without events', '', '8:04:20'],
])('with %s', (_, between, start) => {
  test('the bin is omitted, and nothing is timed into the next one', () => {
    const rows = measure(between);
    expect(rows['has_data']).toMatchObject([
      { TimeStamp: at('8:00:00') },
      { TimeStamp: at('8:10:00') },
    ]);
    expect(TIMED.filter((name) => rows[name])).toEqual([]);
  });

  test('the green ends at the gap, and is invalid', () => {
    const greens = measure(between)['timeline']?.filter((row) => row['EventClass'] === 'Green');
    expect(greens).toMatchObject([{ EndTime: at(start), IsValid: false }]);
  });
});
