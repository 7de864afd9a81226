/**
 * Limits the outstanding reads to what an agent can handle. A long link needs many at once, whereas
 * a slow agent would only queue them until they time out. As in TCP Vegas, the two are told apart by
 * delay: the window grows while answers are as fast as they have been, and shrinks when they wait.
 */
import type { Clock } from '../../../actors/bus/clock.ts';
import type { Session } from './session.ts';

const WINDOW_MAX = 32;
/** An answer has been queued if it is late by this time, and by half of the shortest round trip. */
const QUEUE_DELAY_MS = 50;
/** For this long after a queued answer, the agent counts as working at its limit. */
const CONGESTION_MS = 5_000;
/** Such an agent is left idle for this share of the time that it was busy, for its other clients. */
const REST_SHARE = 0.2;
const REST_MS_MAX = 200;
/** After it has shrunk for a queue, the window does not grow for this many round trips. */
const HOLD_ROUND_TRIPS = 20;
/** After this many timeouts in a row, the waiting requests fail without being sent. */
const TIMEOUTS_MAX = 3;

type Response = Awaited<ReturnType<Session['get']>>;

interface Request {
  readonly oids: readonly string[];
  readonly resolve: (response: Response) => void;
}

interface Exchange {
  readonly objects: number;
  readonly sentMs: number;
  readonly durationMs: number;
  /** True if no other request was outstanding when this one was sent. */
  readonly isAlone: boolean;
}

export class RequestWindow implements Pick<Session, 'get'> {
  readonly #session: Pick<Session, 'get'>;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #sizeMax: number;
  readonly #waiting: Request[] = [];
  /** The round trip without queueing, by the number of objects in the request. */
  readonly #baseMs = new Map<number, number>();
  #size = 1;
  #outstanding = 0;
  #timeouts = 0;
  #busySinceMs = 0;
  #restUntilMs = 0;
  #shrunk = { atMs: Number.NEGATIVE_INFINITY, holdMs: 0 };

  constructor(
    session: Pick<Session, 'get'>,
    clock: Pick<Clock, 'now'>,
    { sizeMax = WINDOW_MAX } = {},
  ) {
    this.#session = session;
    this.#clock = clock;
    this.#sizeMax = sizeMax;
  }

  /** True if a new poll would have to wait, or would leave a slow agent no rest. */
  get isBusy(): boolean {
    const nowMs = this.#clock.now();
    if (nowMs >= this.#shrunk.atMs + CONGESTION_MS) return this.#outstanding + 1 > this.#size;
    return this.#outstanding > 0 || nowMs < this.#restUntilMs;
  }

  get(oids: readonly string[]): Promise<Response> {
    if (this.#outstanding === 0) this.#busySinceMs = this.#clock.now();
    return new Promise((resolve) => {
      this.#waiting.push({ oids, resolve });
      this.#sendWaiting();
    });
  }

  #sendWaiting(): void {
    const room = Math.max(0, Math.floor(this.#size) - this.#outstanding);
    for (const request of this.#waiting.splice(0, room)) void this.#send(request);
  }

  async #send({ oids, resolve }: Request): Promise<void> {
    const sentMs = this.#clock.now();
    const isAlone = this.#outstanding === 0;
    this.#outstanding += 1;
    const response = await this.#session.get(oids);
    this.#outstanding -= 1;
    const nowMs = this.#clock.now();
    this.#restUntilMs = nowMs + Math.min(REST_MS_MAX, REST_SHARE * (nowMs - this.#busySinceMs));
    const exchange = { objects: oids.length, sentMs, durationMs: nowMs - sentMs, isAlone };
    if ('error' in response && response.error === 'timeout')
      this.#recordTimeout(exchange, response);
    else this.#recordAnswer(exchange);
    resolve(response);
    this.#sendWaiting();
  }

  /** A single timeout is a lost datagram, unless the agent is too slow for even two requests. */
  #recordTimeout(exchange: Exchange, response: Response): void {
    const baseMs = this.#baseMs.get(exchange.objects) ?? 0;
    this.#timeouts += 1;
    if (this.#timeouts >= TIMEOUTS_MAX) {
      this.#resize(this.#size / 2);
      for (const { resolve } of this.#waiting.splice(0)) resolve(response);
    } else if (this.#size < 3 && 2 * baseMs >= exchange.durationMs) this.#recordQueue(exchange);
    else this.#resize(this.#size - 0.5);
  }

  #recordAnswer(exchange: Exchange): void {
    const { objects, sentMs, durationMs, isAlone } = exchange;
    this.#timeouts = 0;
    const baseMs = isAlone
      ? durationMs
      : Math.min(durationMs, this.#baseMs.get(objects) ?? durationMs);
    this.#baseMs.set(objects, baseMs);
    if (durationMs - baseMs > Math.max(QUEUE_DELAY_MS, baseMs / 2)) this.#recordQueue(exchange);
    else if (sentMs >= this.#shrunk.atMs + this.#shrunk.holdMs)
      this.#resize(this.#size + 1 / this.#size);
  }

  /** Requests that were outstanding together shrink the window only once. */
  #recordQueue({ sentMs, durationMs }: Exchange): void {
    if (sentMs < this.#shrunk.atMs) return;
    this.#shrunk = {
      atMs: sentMs + durationMs,
      holdMs: Math.min(CONGESTION_MS, HOLD_ROUND_TRIPS * durationMs),
    };
    this.#resize(this.#size * 0.6);
  }

  #resize(size: number): void {
    this.#size = Math.max(1, Math.min(this.#sizeMax, size));
  }
}
