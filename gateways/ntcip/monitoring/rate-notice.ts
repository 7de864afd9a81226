/** Tells the operator the poll rate: soon after the start, and when it has changed markedly. */
import { GAP_MS_MAX } from './status-events.ts';

const FIRST_NOTICE_MS = 5_000;
const NOTICE_INTERVAL_MS = 60_000;
const CHANGE_FACTOR = 1.3;

const describeRate = (rate: number): string => {
  const effect =
    1000 / rate > GAP_MS_MAX
      ? 'that is too slow for an event log'
      : `pulses shorter than ${Math.ceil(100 / rate) / 100} s can be missed`;
  return `the controller answers ${rate} polls a second; ${effect}`;
};

export const createRateNotice = (notify: (message: string) => void, now: () => number) => {
  let dueMs = now() + FIRST_NOTICE_MS;
  let reported = 0;
  return (rate: number | undefined): void => {
    if (!rate || now() < dueMs || Math.max(rate / reported, reported / rate) < CHANGE_FACTOR)
      return;
    [reported, dueMs] = [rate, now() + NOTICE_INTERVAL_MS];
    notify(describeRate(rate));
  };
};
