/**
 * The yellow and red actuations measure: vehicles that cross the stop line near the start of red,
 * in half-second steps. Cycles with a missing or duplicate signal change are excluded.
 */
import { GREEN, RED, YELLOW } from '../../formats/event-log/event-codes.ts';
import { Bins, getOrCreate } from './bins.ts';
import { ARRIVAL_CODES, trackArrivals } from './detected-arrivals.ts';
import type { Measure } from './measure.ts';

/**
 * Start of the measurement window, relative to the start of red. Earlier actuations occurred on
 * green and are ignored.
 */
const OFFSET_S_MIN = -8;

/** The signal changes and actuations of a phase, from one start of green to the next. */
interface Cycle {
  readonly greens: number[];
  readonly yellows: number[];
  readonly reds: number[];
  readonly arrivals: { readonly at: number; readonly state: number }[];
}
const newCycle = (): Cycle => ({ greens: [], yellows: [], reds: [], arrivals: [] });

export const yellowRed: Measure = {
  name: 'yellow_red',
  title: 'stop line actuations by offset from the start of red, in seconds',
  columns: ['TimeStamp', 'DeviceId', 'Phase', 'Signal_State', 'Red_Offset', 'Count'],
  purpose: 'Yellow_Red',
  codes: ARRIVAL_CODES,
  isBinned: true,
  count: (cabinet, emit) => {
    const { device: DeviceId, binMs, yellowRedLatencyMs: latencyMs = 0 } = cabinet;
    const cycles = new Map<number, Cycle>();
    const cycleOf = (phase: number) => getOrCreate(cycles, phase, newCycle);
    /**
     * Actuation counts by bin and phase, and then by signal state and offset from the start of red.
     */
    const counts = new Bins(
      binMs,
      () => new Map<string, { state: number; s: number; n: number }>(),
    );
    const close = (phase: number) => {
      const { greens, yellows, reds, arrivals } = cycleOf(phase);
      cycles.set(phase, newCycle());
      const [redAt] = reds;
      const isComplete = greens.length === 1 && yellows.length === 1 && reds.length === 1;
      if (!isComplete || redAt === undefined) return;
      for (const { at, state } of arrivals) {
        const s = roundToHalfSecond(at - redAt);
        if (s < OFFSET_S_MIN) continue;
        const phaseCounts = counts.at(redAt, phase);
        getOrCreate(phaseCounts, `${state} ${s}`, () => ({ state, s, n: 0 })).n += 1;
      }
    };
    const settings = { purpose: 'Yellow_Red', latencyMs } as const;
    const { add, interrupt, end } = trackArrivals(cabinet, settings, {
      onSignal: (phase, code, at) => {
        if (code === GREEN) close(phase);
        const { greens, yellows, reds } = cycleOf(phase);
        (code === GREEN ? greens : code === YELLOW ? yellows : reds).push(at);
      },
      onGap: close,
      onArrival: (phase, at) => {
        const { yellows, reds, arrivals } = cycleOf(phase);
        arrivals.push({ at, state: reds.length > 0 ? RED : yellows.length > 0 ? YELLOW : GREEN });
      },
    });
    return {
      add,
      interrupt,
      end: () => {
        end();
        for (const phase of [...cycles.keys()]) close(phase);
        for (const [TimeStamp, Phase, phaseCounts] of counts) {
          for (const { state, s, n } of [...phaseCounts.values()].sort(
            (one, other) => one.s - other.s,
          )) {
            emit({ TimeStamp, DeviceId, Phase, Signal_State: state, Red_Offset: s, Count: n });
          }
        }
      },
    };
  },
};

/**
 * Converts milliseconds to seconds, rounded to the nearest half second with ties away from zero.
 */
const roundToHalfSecond = (ms: number): number =>
  (Math.sign(ms) * Math.round((Math.abs(ms) * 2) / 1000)) / 2 + 0;
