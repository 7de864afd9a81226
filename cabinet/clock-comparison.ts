/**
 * Estimates the offset between two clocks from round trips (Cristian 1989). The error of a sample
 * is bounded by half its round-trip time, and the bound grows with the sample's age because of
 * clock drift. The sample with the smallest bound is used.
 */

/** A clock offset (remote minus local) and its error bound. */
export interface ClockOffset {
  readonly offsetMs: number;
  readonly boundMs: number;
}

interface Sample extends ClockOffset {
  readonly atMs: number;
}

/**
 * Maximum relative drift between two clocks, whether on the same host or on nearby hosts: 100 ppm.
 */
const DRIFT_MAX = 1e-4;
const SAMPLES_MAX = 8;
const PENDING_REQUESTS_MAX = 16;

export class ClockComparison {
  #nextId = 0;
  /** The send time of each pending request, keyed by request id. */
  readonly #pending = new Map<number, number>();
  #samples: readonly Sample[] = [];

  /** Records a request sent at `nowMs` and returns its id. */
  recordRequest(nowMs: number): number {
    const id = this.#nextId++;
    this.#pending.set(id, nowMs);
    if (this.#pending.size > PENDING_REQUESTS_MAX) this.#pending.delete(id - PENDING_REQUESTS_MAX);
    return id;
  }

  /** Number of requests that have no response yet. */
  get unanswered(): number {
    return this.#pending.size;
  }

  /** Records the response to a request. Responses with an unknown id are ignored. */
  recordResponse({ id, nowMs: remoteMs }: { id: number; nowMs: number }, nowMs: number): void {
    const sentMs = this.#pending.get(id);
    if (sentMs === undefined) return;
    this.#pending.delete(id);
    const boundMs = (nowMs - sentMs) / 2;
    const sample = { offsetMs: remoteMs - (sentMs + boundMs), boundMs, atMs: nowMs };
    this.#samples = [...this.#samples, sample].slice(-SAMPLES_MAX);
  }

  /**
   * Returns the offset estimate with the smallest error bound at `nowMs`, or undefined before the
   * first response.
   */
  estimate(nowMs: number): ClockOffset | undefined {
    return this.#samples
      .map(({ offsetMs, boundMs, atMs }) => ({
        offsetMs,
        boundMs: boundMs + (nowMs - atMs) * DRIFT_MAX,
      }))
      .reduce<ClockOffset | undefined>(
        (best, candidate) => (!best || candidate.boundMs < best.boundMs ? candidate : best),
        undefined,
      );
  }
}
