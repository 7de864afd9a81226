/**
 * Measures for each cycle of a phase how long vehicles stood at the stop line on green, and in the
 * first seconds of red.
 *
 * What a detector showed is known only when its next event comes, because a missing one lies between
 * them. So the past is counted up to the detector that has been silent for longest; what came later
 * waits.
 */
import { GREEN, RED, YELLOW } from '../event-codes.ts';
import type { LogEvent } from '../log-event.ts';
import { binOf } from './bins.ts';
import { type Edge, edgeIn, edgesOf } from './detector-edges.ts';
import type { Cabinet, Count } from './measure.ts';

const RED_MS = 5_000;
/** Stands for the end of these seconds, after green, yellow and red. */
const RED_COUNTED = 11;

export interface OccupiedCycle {
  readonly phase: number;
  /** The end of the first seconds of red. */
  readonly at: number;
  readonly greenS: number;
  /** The shares of green, and of the first seconds of red, in which somebody stood there. */
  readonly onGreen: number;
  readonly onRed: number;
}

/** Cycles with a change of the lamps missing or doubled are left out. */
export const occupiedCycles = (
  { detectors, to, binMs }: Cabinet,
  give: (cycle: OccupiedCycle) => void,
): Count => {
  const used = detectors.filter(({ purpose }) => purpose === 'Presence');
  const channels = new Map(used.map(({ channel }) => [channel, new Channel()]));
  const phases = new Map<number, PhaseCycles>();
  for (const { phase, channel } of used) {
    const cycles = phases.get(phase) ?? new PhaseCycles(phase, give);
    phases.set(phase, cycles);
    const detector = channels.get(channel);
    if (detector) cycles.join(detector);
  }
  /** Whether the red goes on after the last interval is not known. */
  const end = binOf(to, binMs) + binMs;
  return {
    add: ({ at, code, parameter }: LogEvent) => {
      const edge = edgeIn(at, code);
      if (edge) channels.get(parameter)?.add(edge);
      if (code !== GREEN && code !== YELLOW && code !== RED) return;
      const phase = phases.get(parameter);
      phase?.change(at, code);
      if (code === RED && at + RED_MS < end) phase?.change(at + RED_MS, RED_COUNTED);
      if (code === GREEN) phase?.countUntilSettled(at);
    },
    end: () => {
      for (const phase of phases.values()) phase.end();
    },
  };
};

/** A detector at the stop line. It may serve several phases. */
class Channel {
  last: Edge | undefined;
  readonly phases: PhaseCycles[] = [];

  add(edge: Edge): void {
    for (const { at, isOn } of edgesOf(edge, this.last)) {
      for (const phase of this.phases) phase.occupy(at, isOn ? 1 : -1);
    }
    this.last = edge;
  }
}

/** A change of the lamps, or of the number of detectors that are on. */
interface Change {
  readonly at: number;
  /** 0 if it is of a detector. */
  readonly lamps: number;
  readonly occupied: number;
}

/** Of one moment, the lamps come first. */
const byTime = (one: Change, other: Change): number =>
  one.at - other.at || Math.abs(one.occupied) - Math.abs(other.occupied) || one.lamps - other.lamps;

/** Divides what happened at the stop line of a phase into its cycles. */
class PhaseCycles {
  readonly #phase: number;
  readonly #give: (cycle: OccupiedCycle) => void;
  readonly #channels: Channel[] = [];
  #waiting: Change[] = [];
  #last = 0;
  /** The number of detectors that are on; unknown before the first event of any. */
  #occupied: number | undefined;
  #cycle: Cycle | undefined;

  constructor(phase: number, give: (cycle: OccupiedCycle) => void) {
    this.#phase = phase;
    this.#give = give;
  }

  join(channel: Channel): void {
    this.#channels.push(channel);
    channel.phases.push(this);
  }

  change(at: number, lamps: number): void {
    this.#waiting.push({ at, lamps, occupied: 0 });
  }

  occupy(at: number, occupied: number): void {
    this.#waiting.push({ at, lamps: 0, occupied });
  }

  countUntilSettled(now: number): void {
    // A detector without events may still begin with one that is a millisecond earlier.
    const settled = this.#channels.map(({ last }) => last?.at ?? now - 1);
    this.#countUntil(Math.min(now - 1, ...settled));
  }

  end(): void {
    this.#countUntil(Infinity);
    this.#close();
  }

  #countUntil(end: number): void {
    const due = this.#waiting.filter(({ at }) => at < end).sort(byTime);
    if (due.length === 0) return;
    this.#waiting = this.#waiting.filter(({ at }) => at >= end);
    for (const change of due) this.#count(change);
  }

  #count({ at, lamps, occupied }: Change): void {
    this.#cycle?.pass(at - this.#last, (this.#occupied ?? 0) > 0);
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
    if (result) this.#give({ phase: this.#phase, ...result });
  }
}

/** From one green to the next. */
class Cycle {
  #shown = GREEN;
  #yellows = 0;
  readonly #ends: number[] = [];
  #greenMs = 0;
  #onGreenMs = 0;
  #onRedMs = 0;

  pass(ms: number, isOccupied: boolean): void {
    if (this.#shown === GREEN) this.#greenMs += ms;
    if (this.#shown === GREEN && isOccupied) this.#onGreenMs += ms;
    if (this.#shown === RED && isOccupied) this.#onRedMs += ms;
  }

  change(at: number, lamps: number): void {
    this.#shown = Math.max(this.#shown, lamps);
    if (lamps === YELLOW) this.#yellows += 1;
    if (lamps === RED_COUNTED) this.#ends.push(at);
  }

  /** Undefined if the log lacks a part of the cycle. */
  result(): Omit<OccupiedCycle, 'phase'> | undefined {
    const [at, ...others] = this.#ends;
    if (this.#yellows !== 1 || at === undefined || others.length > 0) return undefined;
    return {
      at,
      greenS: this.#greenMs / 1000,
      onGreen: this.#onGreenMs / (this.#greenMs || 1),
      onRed: this.#onRedMs / RED_MS,
    };
  }
}
