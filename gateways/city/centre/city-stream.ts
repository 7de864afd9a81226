/**
 * Streams the control centre's state to web UI clients: the full state when a client connects, then
 * batched updates a few times per second. Clients must not send messages.
 */
import type { WebSocket } from 'ws';
import {
  CLOSE_POLICY_VIOLATION,
  WebSocketClients,
} from '../../../runtime/http/websocket-clients.ts';
import type { CityState, DistrictUpdate } from './city-state.ts';
import type { DistrictOffset } from './layout.ts';
import type { CentreMessage } from './page-messages.ts';

/** Minimum interval between two messages to the clients. */
const BATCH_INTERVAL_MS = 300;

type CentreStatus = Omit<CentreMessage, 'nowMs' | 'districts'>;

export class CityStream {
  readonly #state: CityState;
  readonly #pages = new WebSocketClients();
  /** City-wide fields that every client needs in addition to the district updates. */
  #status: CentreStatus;
  #pendingUpdates: DistrictUpdate[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(state: CityState, places: Readonly<Record<string, DistrictOffset>>) {
    this.#state = state;
    this.#status = { places };
  }

  /** Queues a district update. Queued updates are sent to the clients in one batch. */
  pushUpdate(update: DistrictUpdate): void {
    if (this.#pages.size === 0) return;
    this.#pendingUpdates.push(update);
    this.#timer ??= setTimeout(this.#flush, BATCH_INTERVAL_MS);
  }

  /** Updates the city-wide fields for all clients, including clients that connect later. */
  setStatus(status: CentreStatus): void {
    this.#status = { ...this.#status, ...status };
    this.#timer ??= setTimeout(this.#flush, BATCH_INTERVAL_MS);
  }

  join(page: WebSocket): void {
    if (!this.#pages.admit(page)) return;
    // Flush first: the new client's snapshot already includes the queued updates.
    this.#flush();
    this.#pages.add(page);
    page.on('message', () => page.close(CLOSE_POLICY_VIOLATION, 'clients must not send messages'));
    this.#pages.send(page, serialise({ ...this.#status, districts: this.#state.districts }));
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#pages.close();
  }

  #flush = (): void => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const districts = this.#pendingUpdates;
    this.#pendingUpdates = [];
    const { places: _, ...status } = this.#status;
    if (this.#pages.size > 0) this.#pages.sendAll(serialise({ ...status, districts }));
  };
}

const serialise = (message: Omit<CentreMessage, 'nowMs'>): string =>
  JSON.stringify({ nowMs: Date.now(), ...message } satisfies CentreMessage);
