/**
 * The phase wait measure: the time from a phase's last call to its green, and the number of times
 * that the wait was so long that the phase must have been skipped. Wait times during or shortly
 * after a preemption are excluded, because they do not reflect the signal timing.
 */
import {
  CYCLE_LENGTH_CHANGE,
  GREEN,
  PHASE_CALL,
  PREEMPT_CALL,
  PREEMPT_END,
} from '../../formats/event-log/event-codes.ts';
import { Bins } from './bins.ts';
import { findPairs, type Interval } from './intervals.ts';
import type { Measure } from './measure.ts';
import { DURATION_MS_MIN } from './timeline.ts';

/** The time that a signal needs to return to coordinated operation after a preemption. */
const RECOVERY_MS = 120_000;
/** The cycle length assumed for a signal in free operation, which has no fixed cycle. */
const FREE_CYCLE_S = 140;
const SKIP_THRESHOLD_CYCLES = 1.5;

export const phaseWait: Measure = {
  name: 'phase_wait',
  title:
    'mean and longest wait from the last call to green in seconds, and skips (waits over 1.5 cycles)',
  columns: ['TimeStamp', 'DeviceId', 'Phase', 'AvgPhaseWait', 'TotalSkips', 'MaxPhaseWait'],
  codes: [GREEN, PHASE_CALL, PREEMPT_CALL, PREEMPT_END, CYCLE_LENGTH_CHANGE],
  isBinned: true,
  count: ({ device: DeviceId, binMs }, emit) => {
    const sums = new Bins(binMs, () => ({ ms: 0, longestMs: 0, count: 0, skips: 0 }));
    const cycles: { readonly at: number; readonly lengthS: number }[] = [];
    const preemptions: Interval[] = [];
    const openPreemptions = new Set<number>();
    /**
     * Measured wait times, which are buffered until all active preemptions have ended. Any wait
     * time that was affected by a preemption is then discarded.
     */
    let pendingWaits: Interval[] = [];

    const cycleAt = (time: number): number => {
      const cycle = cycles.findLast(({ at }) => at <= time);
      return cycle?.lengthS || FREE_CYCLE_S;
    };
    const count = ({ value, from, to }: Interval) => {
      const isPreempted = preemptions.some(
        (preemption) => preemption.from <= from && from < preemption.to + RECOVERY_MS,
      );
      if (value === null || isPreempted) return;
      const sum = sums.at(to, value);
      sum.ms += to - from;
      sum.longestMs = Math.max(sum.longestMs, to - from);
      sum.count += 1;
      if (to - from > cycleAt(from) * SKIP_THRESHOLD_CYCLES * 1000) sum.skips += 1;
    };
    const flushWaits = () => {
      pendingWaits.forEach(count);
      pendingWaits = [];
    };

    const { add, interrupt } = findPairs((interval) => {
      if (!interval.isValid || interval.to - interval.from < DURATION_MS_MIN) return;
      if (interval.name === 'Phase Wait') pendingWaits.push(interval);
      if (interval.name === 'Preempt') preemptions.push(interval);
    });
    return {
      add: (event) => {
        const { at, code, parameter } = event;
        if (code === CYCLE_LENGTH_CHANGE) cycles.push({ at, lengthS: parameter });
        if (code === PREEMPT_CALL) openPreemptions.add(parameter);
        if (code === PREEMPT_END) openPreemptions.delete(parameter);
        add(event);
        if (pendingWaits.length > 0 && openPreemptions.size === 0) flushWaits();
      },
      interrupt: (at) => {
        interrupt(at);
        // These waits ended during a preemption whose end may be missing.
        pendingWaits = [];
        openPreemptions.clear();
      },
      end: () => {
        flushWaits();
        for (const [TimeStamp, Phase, { ms, longestMs, count: waits, skips }] of sums) {
          const AvgPhaseWait = ms / waits / 1000;
          const MaxPhaseWait = longestMs / 1000;
          emit({ TimeStamp, DeviceId, Phase, AvgPhaseWait, TotalSkips: skips, MaxPhaseWait });
        }
      },
    };
  },
};
