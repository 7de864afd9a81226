/**
 * Publishes a node's signal forecasts to subscribers. A forecast is sent immediately on
 * subscription, and then whenever the lamps change or a new lamp sequence starts. Forecasts are
 * computed on demand, so without subscribers the only cost is one check per event.
 * The publisher is not a state machine, because it makes no decisions and does not affect the
 * lamps.
 */
import {
  type Subscriber,
  withSubscriber,
} from '../../../machines/district/operator/status-subscribers.ts';
import type { Clock } from '../../bus/clock.ts';

/** Event types that invalidate the previous forecast. */
const INVALIDATING_EVENTS: ReadonlySet<string> = new Set([
  'lamps.show',
  'lamps.shown',
  'phases.changed',
]);
/** Debounce interval: all lamp changes within this interval produce a single forecast update. */
const BATCH_INTERVAL_MS = 50;

export interface ForecastPublisherOptions {
  readonly clock: Clock;
  /** Sends the current forecast to a subscriber. */
  readonly send: (to: Pick<Subscriber, 'host' | 'port'>) => void;
}

export class ForecastPublisher {
  readonly #options: ForecastPublisherOptions;
  #subscribers: readonly Subscriber[] = [];
  #isScheduled = false;

  constructor(options: ForecastPublisherOptions) {
    this.#options = options;
  }

  /** Sends the current forecast immediately, and then sends updates for `forMs` milliseconds. */
  subscribe({ host, port }: Pick<Subscriber, 'host' | 'port'>, forMs: number): void {
    const { clock, send } = this.#options;
    const nowMs = clock.now();
    const subscriber = { host, port, untilMs: nowMs + forMs };
    this.#subscribers = withSubscriber(this.#subscribers, subscriber, nowMs);
    send(subscriber);
  }

  /** Schedules an update for all subscribers if a bus event invalidates the forecast. */
  onEvent({ type }: { readonly type: string }): void {
    if (this.#subscribers.length === 0 || this.#isScheduled || !INVALIDATING_EVENTS.has(type))
      return;
    this.#isScheduled = true;
    this.#options.clock.setTimeout(this.#publish, BATCH_INTERVAL_MS);
  }

  #publish = (): void => {
    const nowMs = this.#options.clock.now();
    this.#isScheduled = false;
    this.#subscribers = this.#subscribers.filter(({ untilMs }) => untilMs > nowMs);
    for (const subscriber of this.#subscribers) this.#options.send(subscriber);
  };
}
