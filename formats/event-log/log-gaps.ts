/**
 * Marks and finds the gaps of an event log. The Indiana enumerations have no code for a gap, so
 * Greenwave logs one as a numbered alarm, which every log format and every other tool accepts.
 */
import {
  ALARM_OFF,
  ALARM_ON,
  POWER_FAILURE,
  POWER_RESTORED,
  STANDARD_CODE_MAX,
} from './event-codes.ts';
import type { LogEvent } from './log-event.ts';

type CabinetEvent = Omit<LogEvent, 'device'>;

/**
 * The alarm numbers for missing signal changes, for missing events of a node or its sensors, and for
 * the fallback cycle, which is marked even if the node never returns.
 */
export const GAP_ALARMS = { signals: 255, node: 254, fallback: 253 } as const;
const GAP_PARAMETERS: readonly number[] = Object.values(GAP_ALARMS);
export type GapKind = keyof typeof GAP_ALARMS;

/** The periods of the clock in which even a quiet intersection logs a few events. */
export const GAP_PERIOD_MS = 5 * 60_000;

export interface GapMarker {
  /** Each returns its event, or nothing if the log is already in that state. */
  readonly start: (at: number) => CabinetEvent[];
  readonly end: (at: number) => CabinetEvent[];
}

export const createGapMarker = (kind: GapKind): GapMarker => {
  let lastCode = ALARM_OFF;
  const mark = (code: number) => (at: number) => {
    if (code === lastCode) return [];
    lastCode = code;
    return [{ at, code, parameter: GAP_ALARMS[kind] }];
  };
  return { start: mark(ALARM_ON), end: mark(ALARM_OFF) };
};

export interface LogGap {
  readonly from: number;
  readonly to: number;
}

/** Finds gap markers, power failures and periods without any event in the log of one controller. */
export class GapTracker {
  readonly #onBoundary: (at: number) => void;
  readonly #gaps: LogGap[] = [];
  /** The start of each marked gap that has not ended, by alarm number. */
  readonly #open = new Map<number, number>();
  #lastAt: number | undefined;

  /** @param onBoundary Called with each time across which nothing may be measured. */
  constructor(onBoundary: (at: number) => void) {
    this.#onBoundary = onBoundary;
  }

  add({ at, code, parameter }: CabinetEvent): void {
    if (code > STANDARD_CODE_MAX) return;
    const lastAt = this.#lastAt ?? at;
    this.#lastAt = at;
    // The bins of such a period already count as incomplete, for lack of events.
    if (Math.floor(at / GAP_PERIOD_MS) - Math.floor(lastAt / GAP_PERIOD_MS) > 1)
      this.#onBoundary(lastAt);
    const isMarker = GAP_PARAMETERS.includes(parameter);
    if (code === POWER_FAILURE) this.#addGap(at, at, at);
    else if (code === POWER_RESTORED) this.#addGap(lastAt, at, lastAt);
    else if (isMarker && code === ALARM_ON) {
      this.#open.set(parameter, this.#open.get(parameter) ?? at);
      this.#onBoundary(at);
    } else if (isMarker && code === ALARM_OFF) {
      // A start is backdated, so a system that collects only new events may have missed it.
      this.#addGap(this.#open.get(parameter) ?? lastAt, at, lastAt);
      this.#open.delete(parameter);
      // A restarted driver has no fallback cycle, and its predecessor may have been killed in one.
      if (parameter === GAP_ALARMS.signals && this.#open.has(GAP_ALARMS.fallback))
        this.add({ at, code, parameter: GAP_ALARMS.fallback });
    }
  }

  /** Lists the marked gaps and the power failures. */
  list(): LogGap[] {
    const open = [...this.#open.values()].map((from) => ({ from, to: this.#lastAt ?? from }));
    return [...this.#gaps, ...open];
  }

  #addGap(from: number, to: number, boundary: number): void {
    this.#gaps.push({ from, to });
    this.#onBoundary(boundary);
  }
}
