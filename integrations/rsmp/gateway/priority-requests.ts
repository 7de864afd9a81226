/**
 * Tracks signal priority requests (M0022) and their states (S0033). The district decides, within
 * the limits of its plan, whether to advance or extend a green. A request is completed when its
 * signal group shows green after the vehicle's arrival.
 */
import type { PriorityRequest } from '../exchange-list/controller.ts';

/** Maximum number of concurrent priority requests. Further requests are rejected. */
const REQUESTS_MAX = 50;
/**
 * Minimum duration of each state of a priority request, and the retention time of a finished
 * request. Both ensure that every state is reported to the supervisor.
 */
const MIN_STATE_DURATION_MS = 500;
const FINISHED_RETENTION_MS = 5_000;
/**
 * A priority request becomes stale if its signal group has not turned green within this time after
 * the vehicle's estimated arrival.
 */
const STALE_AFTER_MS = 120_000;

interface Request extends PriorityRequest {
  readonly group: string;
  readonly arrivesMs: number;
  readonly isAgreed: boolean;
}

const isFinished = ({ state }: Request): boolean => state !== 'received' && state !== 'activated';

export class PriorityRequests {
  #requests: readonly Request[] = [];

  get all(): readonly PriorityRequest[] {
    return this.#requests.map(({ id, changedMs, state }) => ({ id, changedMs, state }));
  }

  find(id: string): Request | undefined {
    return this.#requests.find((one) => one.id === id && !isFinished(one));
  }

  get isFull(): boolean {
    return this.#requests.length >= REQUESTS_MAX;
  }

  add(id: string, group: string, { nowMs, etaS }: { nowMs: number; etaS: number }): void {
    const arrivesMs = nowMs + etaS * 1000;
    const request = { id, group, arrivesMs, isAgreed: false, changedMs: nowMs } as const;
    this.#requests = [
      ...this.#requests.filter((one) => one.id !== id),
      { ...request, state: 'received' },
    ];
  }

  markCommitted(id: string): void {
    this.#requests = this.#requests.map((one) =>
      one.id === id ? { ...one, isAgreed: true } : one,
    );
  }

  end(id: string, state: 'completed' | 'rejected', nowMs: number): void {
    const ended = { state, changedMs: nowMs };
    this.#requests = this.#requests.map((one) => (one.id === id ? { ...one, ...ended } : one));
  }

  /**
   * Advances the request states based on the current lamp states. Call this several times a second.
   */
  poll(nowMs: number, isGreen: (group: string) => boolean): void {
    const next = (request: Request): Request => {
      const ageMs = nowMs - request.changedMs;
      if (ageMs < MIN_STATE_DURATION_MS || isFinished(request)) return request;
      if (request.state === 'received') {
        return request.isAgreed ? { ...request, state: 'activated', changedMs: nowMs } : request;
      }
      if (nowMs >= request.arrivesMs && isGreen(request.group)) {
        return { ...request, state: 'completed', changedMs: nowMs };
      }
      return nowMs > request.arrivesMs + STALE_AFTER_MS
        ? { ...request, state: 'stale', changedMs: nowMs }
        : request;
    };
    this.#requests = this.#requests
      .map(next)
      .filter(
        (request) => !isFinished(request) || nowMs - request.changedMs < FINISHED_RETENTION_MS,
      );
  }
}
