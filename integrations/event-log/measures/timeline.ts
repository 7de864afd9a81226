/** When each interval began and ended: what happened, for those who look for a fault. */
import { findIntervals } from './intervals.ts';
import type { Measure } from './measure.ts';

/** Detectors flicker, and so do the calls that they make. */
export const DURATION_MS_MIN = 200;

export const timeline: Measure = {
  name: 'timeline',
  title: 'when greens, calls, preemptions, faults and others began and ended',
  columns: ['DeviceId', 'StartTime', 'EndTime', 'Duration', 'IsValid', 'EventClass', 'EventValue'],
  isBinned: false,
  count: ({ device }, give) => {
    const { add, end } = findIntervals(({ name, value, from, to, isValid }) => {
      if (to - from < DURATION_MS_MIN) return;
      give({
        DeviceId: device,
        StartTime: new Date(from),
        EndTime: new Date(to),
        Duration: (to - from) / 1000,
        IsValid: isValid,
        EventClass: name,
        EventValue: value,
      });
    });
    return { add, end: () => end?.() };
  },
};
