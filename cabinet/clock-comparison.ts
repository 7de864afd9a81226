/**
 * Estimates the offset between two clocks from round trips (Cristian 1989). The error of a sample
 * is bounded by half its round-trip time, and the bound grows with the sample's age because of
 * clock drift. The sample with the smallest bound is used.
 */

/** A clock offset (remote minus local) and its error bound. */
export interface Synced {
  readonly offsetMs: number;
  readonly boundMs: number;
}

interface Sample extends Synced {
  readonly atMs: number;
}

/** Maximum relative drift between two clocks on the same host or in the same street: 100 ppm. */
const DRIFT_MAX = 1e-4;
const SAMPLES_MAX = 8;
const QUESTIONS_MAX = 16;

export class ClockComparison {
  #nextId = 0;
  /** The send time of each pending request, keyed by request id. */
  readonly #asked = new Map<number, number>();
  #samples: readonly Sample[] = [];

  /** Records a request sent at `nowMs` and returns its id. */
  asked(nowMs: number): number {
    const id = this.#nextId++;
    this.#asked.set(id, nowMs);
    if (this.#asked.size > QUESTIONS_MAX) this.#asked.delete(id - QUESTIONS_MAX);
    return id;
  }

  /** Number of requests that have no response yet. */
  get unanswered(): number {
    return this.#asked.size;
  }

  /** Records the response to a request. Responses with an unknown id are ignored. */
  answered({ id, nowMs: theirs }: { id: number; nowMs: number }, nowMs: number): void {
    const askedMs = this.#asked.get(id);
    if (askedMs === undefined) return;
    this.#asked.delete(id);
    const boundMs = (nowMs - askedMs) / 2;
    const sample = { offsetMs: theirs - (askedMs + boundMs), boundMs, atMs: nowMs };
    this.#samples = [...this.#samples, sample].slice(-SAMPLES_MAX);
  }

  /**
   * Returns the offset estimate with the smallest error bound at `nowMs`, or undefined before the
   * first response.
   */
  synced(nowMs: number): Synced | undefined {
    return this.#samples
      .map(({ offsetMs, boundMs, atMs }) => ({
        offsetMs,
        boundMs: boundMs + (nowMs - atMs) * DRIFT_MAX,
      }))
      .reduce<Synced | undefined>(
        (best, one) => (!best || one.boundMs < best.boundMs ? one : best),
        undefined,
      );
  }
}
