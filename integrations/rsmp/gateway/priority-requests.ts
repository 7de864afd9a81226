/**
 * Tracks signal priority requests (M0022) and their states (S0033). The district decides, within
 * the limits of its plan, whether to advance or extend a green. A request is completed when its
 * signal group shows green after the vehicle's arrival.
 */
import type { PriorityRequest } from '../exchange-list/controller.ts';

/** Maximum number of concurrent priority requests. Further requests are rejected. */
const REQUESTS_MAX = 50;
/**
 * Minimum duration of each request state, and retention of a finished request, so that every state
 * is reported.
 */
const STATE_MS_MIN = 500;
const OVER_MS = 5_000;
/**
 * How long after its estimated arrival a vehicle may wait for green before its request becomes
 * stale.
 */
const WAIT_MS = 120_000;

interface Request extends PriorityRequest {
  readonly group: string;
  readonly arrivesMs: number;
  readonly isAgreed: boolean;
}

const isOver = ({ state }: Request): boolean => state !== 'received' && state !== 'activated';

export class PriorityRequests {
  #all: readonly Request[] = [];

  get all(): readonly PriorityRequest[] {
    return this.#all.map(({ id, changedMs, state }) => ({ id, changedMs, state }));
  }

  find(id: string): Request | undefined {
    return this.#all.find((one) => one.id === id && !isOver(one));
  }

  get isFull(): boolean {
    return this.#all.length >= REQUESTS_MAX;
  }

  add(id: string, group: string, { nowMs, etaS }: { nowMs: number; etaS: number }): void {
    const arrivesMs = nowMs + etaS * 1000;
    const request = { id, group, arrivesMs, isAgreed: false, changedMs: nowMs } as const;
    this.#all = [...this.#all.filter((one) => one.id !== id), { ...request, state: 'received' }];
  }

  agreed(id: string): void {
    this.#all = this.#all.map((one) => (one.id === id ? { ...one, isAgreed: true } : one));
  }

  end(id: string, state: 'completed' | 'rejected', nowMs: number): void {
    const ended = { state, changedMs: nowMs };
    this.#all = this.#all.map((one) => (one.id === id ? { ...one, ...ended } : one));
  }

  /**
   * Advances the request states based on the current lamp states. Call this several times a second.
   */
  look(nowMs: number, isGreen: (group: string) => boolean): void {
    const next = (one: Request): Request => {
      const ageMs = nowMs - one.changedMs;
      if (ageMs < STATE_MS_MIN || isOver(one)) return one;
      if (one.state === 'received') {
        return one.isAgreed ? { ...one, state: 'activated', changedMs: nowMs } : one;
      }
      if (nowMs >= one.arrivesMs && isGreen(one.group)) {
        return { ...one, state: 'completed', changedMs: nowMs };
      }
      return nowMs > one.arrivesMs + WAIT_MS ? { ...one, state: 'stale', changedMs: nowMs } : one;
    };
    this.#all = this.#all
      .map(next)
      .filter((one) => !isOver(one) || nowMs - one.changedMs < OVER_MS);
  }
}
