/** The timeline measure: the start and end of each interval, for troubleshooting. */
import { findIntervals, INTERVAL_CODES } from './intervals.ts';
import type { Measure } from './measure.ts';

/**
 * Intervals shorter than this are discarded, because detectors chatter and place spurious calls.
 */
export const DURATION_MS_MIN = 200;

export const timeline: Measure = {
  name: 'timeline',
  title: 'start and end times of greens, calls, preemptions, faults and other intervals',
  columns: ['DeviceId', 'StartTime', 'EndTime', 'Duration', 'IsValid', 'EventClass', 'EventValue'],
  codes: INTERVAL_CODES,
  isBinned: false,
  count: ({ device }, emit) => {
    const { add, interrupt, end } = findIntervals(({ name, value, from, to, isValid }) => {
      if (to - from < DURATION_MS_MIN) return;
      emit({
        DeviceId: device,
        StartTime: new Date(from),
        EndTime: new Date(to),
        Duration: (to - from) / 1000,
        IsValid: isValid,
        EventClass: name,
        EventValue: value,
      });
    });
    return { add, interrupt, end: () => end?.() };
  },
};
