/**
 * Streams the control centre's state to web UI clients: the full state when a client connects, then
 * batched updates a few times per second. Clients must not send messages.
 */
import type { WebSocket } from 'ws';
import { BROKEN_RULE, ConnectedPages } from '../../../runtime/http/connected-pages.ts';
import type { CityState, DistrictNews } from './city-state.ts';
import type { Place } from './layout.ts';
import type { CentreMessage } from './page-messages.ts';

/** Minimum interval between two messages to the clients. */
const GATHER_MS = 300;

type Told = Omit<CentreMessage, 'nowMs' | 'districts'>;

export class CityStream {
  readonly #state: CityState;
  readonly #pages = new ConnectedPages();
  /** City-wide fields that every client needs in addition to the district updates. */
  #told: Told;
  #news: DistrictNews[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(state: CityState, places: Readonly<Record<string, Place>>) {
    this.#state = state;
    this.#told = { places };
  }

  /** Queues a district update. Queued updates are sent to the clients in one batch. */
  news(news: DistrictNews): void {
    if (this.#pages.size === 0) return;
    this.#news.push(news);
    this.#timer ??= setTimeout(this.#flush, GATHER_MS);
  }

  /** Updates the city-wide fields for all clients, including clients that connect later. */
  tell(told: Told): void {
    this.#told = { ...this.#told, ...told };
    this.#timer ??= setTimeout(this.#flush, GATHER_MS);
  }

  join(page: WebSocket): void {
    if (!this.#pages.admits(page)) return;
    // Flush first: the new client's snapshot already includes the queued updates.
    this.#flush();
    this.#pages.add(page);
    page.on('message', () => page.close(BROKEN_RULE, 'clients must not send messages'));
    this.#pages.send(page, textOf({ ...this.#told, districts: this.#state.districts }));
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#pages.close();
  }

  #flush = (): void => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const districts = this.#news;
    this.#news = [];
    const { places: _, ...told } = this.#told;
    if (this.#pages.size > 0) this.#pages.sendAll(textOf({ ...told, districts }));
  };
}

const textOf = (message: Omit<CentreMessage, 'nowMs'>): string =>
  JSON.stringify({ nowMs: Date.now(), ...message } satisfies CentreMessage);
