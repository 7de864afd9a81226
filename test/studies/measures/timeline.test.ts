/**
 * Tests the performance measure named `timeline`, which builds intervals from pairs of start and
 * end events in a controller's event log.
 */
import { expect, test } from 'vitest';
import { timeline } from '../../../studies/measures/timeline.ts';
import { rowsOf } from './hand-written-log.ts';

/**
 * Formats each interval as its name, value and duration in seconds, followed by `?` if its end
 * event is missing.
 */
const intervalsIn = (log: string): string[] =>
  rowsOf(timeline, log).map(({ EventClass, EventValue, Duration, IsValid }) =>
    [EventClass, EventValue, `${Duration} s`, IsValid ? '' : '?'].join(' ').trim(),
  );

test.each<[string, string, string[]]>([
  ['a green', '8:00:00 1 2\n8:00:20.5 7 2', ['Green 2 20.5 s']],
  [
    'greens of two phases',
    '8:00:00 1 2, 1 6\n8:00:20 7 6\n8:00:30 7 2',
    ['Green 6 20 s', 'Green 2 30 s'],
  ],
  ['a green without an end event', '8:00:00 1 2\n8:01:00 1 2', ['Green 2 60 s ?']],
  ['end events without a start event', '8:00:00 7 2\n8:01:00 7 2', []],
  ['an interval shorter than 0.2 s', '8:00:00 43 2\n8:00:00.1 44 2', []],
  [
    'a call that is repeated before its green',
    '8:00:00 43 4\n8:00:05 43 4\n8:00:15 1 4',
    ['Phase Call 4 5 s ?', 'Phase Wait 4 10 s'],
  ],
  [
    'an overlap',
    '8:00:00 61 1\n8:00:20 63 1\n8:00:24 64 1\n8:00:26 61 1',
    ['Overlap Green 1 20 s', 'Overlap Yellow 1 4 s', 'Overlap Red 1 2 s'],
  ],
  [
    'a detector that is stuck on, becomes erratic and recovers',
    '8:00:00 87 5\n8:10:00 88 5\n8:11:00 83 5',
    ['Stuck On 5 600 s ?', 'Erratic 5 60 s'],
  ],
  ['a pattern change', '8:00:00 131 3', ['Pattern Change 3 60 s']],
  ['a power failure', '8:00:00 182 1', ['Power Failure  60 s']],
  ['stop time', '8:00:00 180 1\n8:00:30 180 0', ['Stop Time Input 1 30 s']],
  ['a coordination transition', '8:00:00 150 3\n8:01:40 150 1', ['Transition Shortway  100 s']],
  [
    'alarms: one interval per bit, and the last one lasts a minute',
    '8:00:00 174 36\n8:00:10 174 1',
    ['Coord Fail  10 s', 'Local Flash  10 s', 'Cycle Fault  60 s'],
  ],
  ['flashing', '8:00:00 173 6\n8:00:10 173 2', ['Flash - MMU  10 s', 'Flash - Not Flash  60 s']],
  [
    'transit priority',
    '8:00:00 112 1\n8:00:05 113 1\n8:00:20 115 1',
    ['TSP Call 1 20 s', 'TSP Adjustment 1 15 s'],
  ],
])('%s', (_, log, expected) => {
  expect(intervalsIn(log)).toEqual(expected);
});
