/**
 * Streams what the centre knows to its pages: everything when a page opens, and then what is new, a
 * few times a second. A page has nothing to say.
 */
import type { WebSocket } from 'ws';
import { BROKEN_RULE, ConnectedPages } from '../../../runtime/http/connected-pages.ts';
import type { CityState, DistrictNews } from './city-state.ts';
import type { Place } from './layout.ts';
import type { CentreMessage } from './page-messages.ts';

/** The shortest time between two messages. In milliseconds. */
const GATHER_MS = 300;

type Told = Omit<CentreMessage, 'nowMs' | 'districts'>;

export class CityStream {
  readonly #state: CityState;
  readonly #pages = new ConnectedPages();
  /** What every page has to know beside the districts. */
  #told: Told;
  #news: DistrictNews[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(state: CityState, places: Readonly<Record<string, Place>>) {
    this.#state = state;
    this.#told = { places };
  }

  /** A page gets all news since the last message at once. */
  news(news: DistrictNews): void {
    if (this.#pages.size === 0) return;
    this.#news.push(news);
    this.#timer ??= setTimeout(this.#flush, GATHER_MS);
  }

  /** Tells all pages, also those that open later. */
  tell(told: Told): void {
    this.#told = { ...this.#told, ...told };
    this.#timer ??= setTimeout(this.#flush, GATHER_MS);
  }

  join(page: WebSocket): void {
    if (!this.#pages.admits(page)) return;
    // What waits for the other pages is in the state already.
    this.#flush();
    this.#pages.add(page);
    page.on('message', () => page.close(BROKEN_RULE, 'a page has nothing to say'));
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
