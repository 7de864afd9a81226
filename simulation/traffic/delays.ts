/**
 * Computes the mean delay of the vehicles that left the district lately, for the figures of a live
 * district.
 */

/** The period of the recent mean. In milliseconds. */
const RECENT_MS = 300_000;

/** The figures of the traffic at an instant. */
export interface TrafficFigures {
  /** Vehicles on the roads, and how many of them stand. */
  readonly inside: number;
  readonly queue: number;
  /** Vehicles that wait for room to enter. */
  readonly outside: number;
  /** Totals since the model began. */
  readonly came: number;
  readonly left: number;
  /**
   * Mean delay of the vehicles that left in the last five minutes; undefined without any. In
   * seconds.
   */
  readonly delayS: number | undefined;
  /** The same since the model began. */
  readonly meanDelayS: number | undefined;
}

export class Delays {
  readonly #recent: { readonly atMs: number; readonly delayS: number }[] = [];
  #count = 0;
  #sumS = 0;

  left(atMs: number, delayS: number): void {
    this.#recent.push({ atMs, delayS });
    this.#count += 1;
    this.#sumS += delayS;
  }

  figures(nowMs: number): Pick<TrafficFigures, 'left' | 'delayS' | 'meanDelayS'> {
    while ((this.#recent[0]?.atMs ?? nowMs) < nowMs - RECENT_MS) this.#recent.shift();
    const recentS = this.#recent.reduce((sum, { delayS }) => sum + delayS, 0);
    return {
      left: this.#count,
      delayS: meanOf(recentS, this.#recent.length),
      meanDelayS: meanOf(this.#sumS, this.#count),
    };
  }
}

const meanOf = (sum: number, count: number) => (count > 0 ? sum / count : undefined);
