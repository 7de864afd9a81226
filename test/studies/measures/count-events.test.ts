/**
 * Events are aggregated for several controllers and measures in one pass, and time bins with
 * missing data are omitted.
 */
import { expect, test } from 'vitest';
import { compareEvents, type LogEvent } from '../../../formats/event-log/log-event.ts';
import { actuations } from '../../../studies/measures/actuations.ts';
import { createEventAggregator } from '../../../studies/measures/count-events.ts';
import { hasData } from '../../../studies/measures/has-data.ts';
import type { Measure } from '../../../studies/measures/measure.ts';
import { timeline } from '../../../studies/measures/timeline.ts';
import { at, eventsIn } from './hand-written-log.ts';

const aggregate = (
  events: readonly LogEvent[],
  measures: readonly Measure[],
  fillInMissing = false,
) => {
  const rows: string[] = [];
  const gaps: string[] = [];
  const { add, end } = createEventAggregator({
    measures,
    detectors: [],
    fillInMissing,
    to: at('8:59:59').getTime(),
    binMs: 15 * 60_000,
    onRow: ({ name }, { DeviceId, TimeStamp, StartTime, Total = '' }) => {
      const time = (TimeStamp ?? StartTime) as Date;
      rows.push(`${name} ${DeviceId} ${time.toISOString().slice(11, 16)} ${Total}`.trim());
    },
    onGaps: (device, { incomplete, complete }) =>
      void gaps.push(`${device}: ${incomplete} incomplete, ${complete} complete`),
  });
  events.forEach(add);
  end();
  return { rows, gaps };
};

/** Generates three events every five minutes, except at the minutes listed in `without`. */
const regularEvents = (device: string, ...without: readonly number[]): LogEvent[] =>
  Array.from({ length: 6 }, (_, k) => k * 5)
    .filter((minute) => !without.includes(minute))
    .flatMap((minute) => eventsIn(`8:${`${minute}`.padStart(2, '0')}:01 82 1, 81 1, 82 2`, device));

test('rows of bins with gaps are omitted, and the number of such bins is reported', () => {
  const greens = eventsIn('8:14:00 1 2\n8:22:00 7 2', '9');
  const { rows, gaps } = aggregate(
    [...regularEvents('10'), ...regularEvents('9', 20), ...greens].sort(compareEvents),
    [timeline, actuations],
  );
  // Devices are sorted numerically by id.
  expect(rows).toEqual([
    'timeline 9 08:14',
    'actuations 9 08:00 3',
    'actuations 9 08:00 3',
    'actuations 10 08:00 3',
    'actuations 10 08:00 3',
    'actuations 10 08:15 3',
    'actuations 10 08:15 3',
  ]);
  expect(gaps).toEqual(['9: 1 incomplete, 1 complete']);
});

test('a bin is complete if every five minutes contain three events with non-vendor codes', () => {
  expect(aggregate(regularEvents('1'), [hasData]).rows).toEqual([
    'has_data 1 08:00',
    'has_data 1 08:15',
  ]);
  const withVendorCode = eventsIn('8:05:01 82 1, 81 1, 400 2', '1');
  expect(aggregate([...regularEvents('1', 5), ...withVendorCode], [hasData]).rows).toEqual([
    'has_data 1 08:15',
  ]);
});

test('with fillInMissing, an idle detector has a count of zero in each bin without gaps', () => {
  const events = [...eventsIn('8:00:00 82 3\n8:31:00 82 3', '1'), ...regularEvents('1')];
  const { rows } = aggregate(events, [actuations], true);
  expect(rows.map((row) => row.replace('actuations 1 ', ''))).toEqual([
    '08:00 3',
    '08:00 3',
    '08:00 1',
    '08:15 3',
    '08:15 3',
    '08:15 0',
  ]);
});

test('the detectors are read once, and not once for each controller', () => {
  const devices = Array.from({ length: 100 }, (_, k) => `${k}`);
  let reads = 0;
  const detectors = devices.map((device) => ({
    get device() {
      reads += 1;
      return device;
    },
    phase: 2,
    purpose: 'Advance',
    channel: 1,
  }));
  const settings = { measures: [hasData], detectors, to: 0, binMs: 15 * 60_000 };
  const { add } = createEventAggregator({ ...settings, onRow: () => {} });
  for (const device of devices) add({ at: 0, device, code: 82, parameter: 1 });
  expect(reads).toBe(detectors.length);
});
