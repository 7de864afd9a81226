/**
 * Computes the mean delay of the vehicles that have left the district, for the live traffic
 * statistics.
 */

/** Length of the sliding window for the recent mean delay. */
export const RECENT_WINDOW_MS = 300_000;

/** Traffic statistics at one point in time. */
export interface TrafficStatistics {
  /**
   * Number of vehicles on the roads (`inside`), and the number of those that are stopped (`queue`).
   */
  readonly inside: number;
  readonly queue: number;
  /** Number of vehicles that are waiting for space to enter the district. */
  readonly outside: number;
  /**
   * Total numbers of vehicles that have arrived (`came`) and departed (`left`) since the simulation
   * started.
   */
  readonly came: number;
  readonly left: number;
  /**
   * Mean delay of the vehicles that left the district in the last five minutes, or undefined if
   * none did.
   */
  readonly delayS: number | undefined;
  /** Mean delay of all vehicles that have left the district since the simulation started. */
  readonly meanDelayS: number | undefined;
}

export class DelayTracker {
  readonly #recent: { readonly atMs: number; readonly delayS: number }[] = [];
  #count = 0;
  #sumS = 0;

  recordDeparture(atMs: number, delayS: number): void {
    this.#recent.push({ atMs, delayS });
    this.#count += 1;
    this.#sumS += delayS;
  }

  statistics(nowMs: number): Pick<TrafficStatistics, 'left' | 'delayS' | 'meanDelayS'> {
    while ((this.#recent[0]?.atMs ?? nowMs) < nowMs - RECENT_WINDOW_MS) this.#recent.shift();
    const recentS = this.#recent.reduce((sum, { delayS }) => sum + delayS, 0);
    return {
      left: this.#count,
      delayS: mean(recentS, this.#recent.length),
      meanDelayS: mean(this.#sumS, this.#count),
    };
  }
}

const mean = (sum: number, count: number) => (count > 0 ? sum / count : undefined);
