/**
 * Publishes a node's signal forecasts to subscribers: immediately on subscription, and then
 * whenever the lamps change or receive a new sequence. Forecasts are computed on demand, so a node
 * without subscribers pays for only one check per event.
 *
 * The publisher is not a machine, because it makes no decisions and no lamp depends on it.
 */
import {
  type Subscriber,
  withSubscriber,
} from '../../machines/signal-control/status-subscribers.ts';
import type { Clock } from '../bus/clock.ts';

/** Event types that invalidate the previous forecast. */
const CHANGES: ReadonlySet<string> = new Set(['lamps.show', 'lamps.shown', 'phases.changed']);
/** Changes within this interval are combined into one forecast. */
const TOGETHER_MS = 50;

export interface ForecastTellerOptions {
  readonly clock: Clock;
  /** Sends the current forecast to a subscriber. */
  readonly tell: (to: Pick<Subscriber, 'host' | 'port'>) => void;
}

export class ForecastTeller {
  readonly #options: ForecastTellerOptions;
  #subscribers: readonly Subscriber[] = [];
  #isDue = false;

  constructor(options: ForecastTellerOptions) {
    this.#options = options;
  }

  /** Sends the current forecast immediately, and then sends updates for `forMs` milliseconds. */
  subscribe({ host, port }: Pick<Subscriber, 'host' | 'port'>, forMs: number): void {
    const { clock, tell } = this.#options;
    const nowMs = clock.now();
    const subscriber = { host, port, untilMs: nowMs + forMs };
    this.#subscribers = withSubscriber(this.#subscribers, subscriber, nowMs);
    tell(subscriber);
  }

  /** Schedules an update for all subscribers if a bus event invalidates the forecast. */
  see({ type }: { readonly type: string }): void {
    if (this.#subscribers.length === 0 || this.#isDue || !CHANGES.has(type)) return;
    this.#isDue = true;
    this.#options.clock.setTimeout(this.#tellAll, TOGETHER_MS);
  }

  #tellAll = (): void => {
    const nowMs = this.#options.clock.now();
    this.#isDue = false;
    this.#subscribers = this.#subscribers.filter(({ untilMs }) => untilMs > nowMs);
    for (const subscriber of this.#subscribers) this.#options.tell(subscriber);
  };
}
