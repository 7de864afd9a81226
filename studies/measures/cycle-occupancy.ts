/**
 * Computes the stop line occupancy of each cycle of a phase, during green and during the first five
 * seconds of red. Logs may lack detector on or off events, and a missing event is only noticed when
 * the next one arrives. Changes are therefore buffered until every detector has logged a later
 * event.
 */
import {
  DETECTOR_OFF,
  DETECTOR_ON,
  GREEN,
  RED,
  YELLOW,
} from '../../formats/event-log/event-codes.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import { binOf } from './bins.ts';
import { type Edge, imputeEdges, toEdge } from './detector-edges.ts';
import type { Aggregator, Cabinet } from './measure.ts';

export const OCCUPANCY_CODES: readonly number[] = [GREEN, YELLOW, RED, DETECTOR_OFF, DETECTOR_ON];

const RED_WINDOW_MS = 5_000;
/**
 * Synthetic event code that marks the end of the first five seconds of red. It sorts after the
 * codes for green, yellow and red.
 */
const RED_WINDOW_END = 11;

export interface CycleOccupancy {
  readonly phase: number;
  /** The end of the red occupancy window (the first five seconds of red). */
  readonly at: number;
  readonly greenS: number;
  /** The green occupancy ratio. `onRed` is the occupancy ratio of the first five seconds of red. */
  readonly onGreen: number;
  readonly onRed: number;
}

/**
 * Emits the occupancy of each cycle. Cycles with a missing or duplicate signal change are omitted.
 */
export const trackCycleOccupancy = (
  { detectors, lastAt, binMs }: Cabinet,
  emit: (cycle: CycleOccupancy) => void,
): Required<Aggregator> => {
  const used = detectors.filter(({ purpose }) => purpose === 'Presence');
  const channels = new Map(used.map(({ channel }) => [channel, new Channel()]));
  const phases = new Map<number, PhaseCycles>();
  for (const { phase, channel } of used) {
    const cycles = phases.getOrInsertComputed(phase, () => new PhaseCycles(phase, emit));
    const detector = channels.get(channel);
    if (detector) cycles.addChannel(detector);
  }
  /**
   * The end of the last time bin. A cycle is discarded if its first five seconds of red extend
   * beyond this time.
   */
  const endAt = () => binOf(lastAt(), binMs) + binMs;
  return {
    add: ({ at, code, parameter }: LogEvent) => {
      const edge = toEdge(at, code);
      if (edge) channels.get(parameter)?.add(edge);
      if (code !== GREEN && code !== YELLOW && code !== RED) return;
      const phase = phases.get(parameter);
      phase?.change(at, code);
      if (code === RED && at + RED_WINDOW_MS < endAt())
        phase?.change(at + RED_WINDOW_MS, RED_WINDOW_END);
      if (code === GREEN) phase?.countUntilSettled(at);
    },
    interrupt: (at) => {
      for (const phase of phases.values()) phase.endAt(at);
      for (const channel of channels.values()) channel.last = undefined;
    },
    end: () => {
      for (const phase of phases.values()) phase.endAt(Infinity);
    },
  };
};

/** A stop line presence detector, which may serve several phases. */
class Channel {
  last: Edge | undefined;
  readonly phases: PhaseCycles[] = [];

  add(edge: Edge): void {
    for (const { at, isOn } of imputeEdges(edge, this.last)) {
      for (const phase of this.phases) phase.occupy(at, isOn ? 1 : -1);
    }
    this.last = edge;
  }
}

/** A change of the signal state, or of the number of occupied detectors. */
interface Change {
  readonly at: number;
  /** The event code of the new signal state, or 0 for a detector change. */
  readonly lamps: number;
  readonly occupied: number;
}

/** Orders changes by time. At equal times, signal changes precede detector changes. */
const byTime = (one: Change, other: Change): number =>
  one.at - other.at || Math.abs(one.occupied) - Math.abs(other.occupied) || one.lamps - other.lamps;

/** Divides the signal and detector changes of one phase into cycles. */
class PhaseCycles {
  readonly #phase: number;
  readonly #emit: (cycle: CycleOccupancy) => void;
  readonly #channels: Channel[] = [];
  #pending: Change[] = [];
  #last = 0;
  /** The number of occupied detectors. Undefined until the first detector event. */
  #occupied: number | undefined;
  #cycle: Cycle | undefined;

  constructor(phase: number, emit: (cycle: CycleOccupancy) => void) {
    this.#phase = phase;
    this.#emit = emit;
  }

  addChannel(channel: Channel): void {
    this.#channels.push(channel);
    channel.phases.push(this);
  }

  change(at: number, lamps: number): void {
    this.#pending.push({ at, lamps, occupied: 0 });
  }

  occupy(at: number, occupied: number): void {
    this.#pending.push({ at, lamps: 0, occupied });
  }

  countUntilSettled(now: number): void {
    // A detector that has logged no events yet may later log an off event, in which case an on
    // event is inserted 1 ms earlier. The state of such a detector is therefore known only up to 1
    // ms before the current time.
    const settled = this.#channels.map(({ last }) => last?.at ?? now - 1);
    this.#countUntil(Math.min(now - 1, ...settled));
  }

  /** Emits the cycles that are complete by `at`, and forgets everything else. */
  endAt(at: number): void {
    this.#countUntil(at);
    this.#close();
    this.#pending = [];
    this.#occupied = undefined;
    this.#cycle = undefined;
  }

  #countUntil(end: number): void {
    const due = this.#pending.filter(({ at }) => at < end).sort(byTime);
    if (due.length === 0) return;
    this.#pending = this.#pending.filter(({ at }) => at >= end);
    for (const change of due) this.#count(change);
  }

  #count({ at, lamps, occupied }: Change): void {
    this.#cycle?.advance(at - this.#last, (this.#occupied ?? 0) > 0);
    this.#last = at;
    if (lamps === 0) {
      this.#occupied = (this.#occupied ?? 0) + occupied;
    } else if (lamps === GREEN) {
      this.#close();
      this.#cycle = this.#occupied === undefined ? undefined : new Cycle();
    } else {
      this.#cycle?.change(at, lamps);
    }
  }

  #close(): void {
    const result = this.#cycle?.result();
    if (result) this.#emit({ phase: this.#phase, ...result });
  }
}

/** Accumulates the occupancy of one cycle, from one start of green to the next. */
class Cycle {
  #signalState = GREEN;
  #yellows = 0;
  readonly #ends: number[] = [];
  #greenMs = 0;
  #onGreenMs = 0;
  #onRedMs = 0;

  advance(ms: number, isOccupied: boolean): void {
    if (this.#signalState === GREEN) this.#greenMs += ms;
    if (this.#signalState === GREEN && isOccupied) this.#onGreenMs += ms;
    if (this.#signalState === RED && isOccupied) this.#onRedMs += ms;
  }

  change(at: number, lamps: number): void {
    this.#signalState = Math.max(this.#signalState, lamps);
    if (lamps === YELLOW) this.#yellows += 1;
    if (lamps === RED_WINDOW_END) this.#ends.push(at);
  }

  /**
   * Returns the occupancy of the cycle, or undefined if a signal change is missing or duplicated.
   */
  result(): Omit<CycleOccupancy, 'phase'> | undefined {
    const [at, ...others] = this.#ends;
    if (this.#yellows !== 1 || at === undefined || others.length > 0) return undefined;
    return {
      at,
      greenS: this.#greenMs / 1000,
      onGreen: this.#onGreenMs / (this.#greenMs || 1),
      onRed: this.#onRedMs / RED_WINDOW_MS,
    };
  }
}
