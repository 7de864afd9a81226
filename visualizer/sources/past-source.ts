/**
 * A period in the past of a live district, from the event logs of its cabinets. The source behaves
 * like a file, so it offers no action. It fetches the log of an intersection when a view needs it.
 */
import { type Signal, signal } from '@preact/signals';
import type { Intersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { type PastChoice, type Period, resolvePeriod } from '../model/event-log/local-period.ts';
import { type ConvertedLogs, mergeLines } from '../model/event-log/logged-journal.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import { CabinetLogs, listLogs } from './cabinet-logs.ts';
import type { LiveSource } from './live-source.ts';
import type { ServiceClient, Source, SourceListener } from './source.ts';

/** The lengths that a period can have, in minutes. The chosen time is in its middle. */
export const PERIOD_MINUTES = [60, 240, 1440] as const;

export class PastSource implements Source {
  readonly kind = 'file';
  readonly title = 'the past';
  readonly readOnly = 'the page shows the past';
  readonly choice: PastChoice;
  /** The period, or why there is none. Undefined until the server has named the time zone. */
  readonly period: Signal<Period | string | undefined> = signal(undefined);
  readonly logs: CabinetLogs;
  /** Only queries are passed on, so that nothing can be operated from the past. */
  readonly service: ServiceClient;
  logged: ConvertedLogs = new Map();
  readonly #live: LiveSource;
  readonly #requested = new Set<string>();
  readonly #cancellation = new AbortController();
  #opening: JournalSnapshot | undefined;
  #listener: SourceListener | undefined;

  constructor(live: LiveSource, choice: PastChoice) {
    this.#live = live;
    this.choice = choice;
    this.logs = new CabinetLogs(live);
    this.service = {
      get isAvailable() {
        return live.isAvailable;
      },
      operator: undefined,
      query: (query, signal) => live.query(query, signal),
      operate: async () => ({ status: 'refused', text: this.readOnly, obstacles: [] }),
    };
  }

  get startMs(): number | undefined {
    const period = this.period.peek();
    return typeof period === 'object' ? period.atMs : undefined;
  }

  open(listener: SourceListener): void {
    this.#listener = listener;
    this.#live.open({
      onSnapshot: ({ lines: _, picture: __, ...opening }) => {
        if (this.#opening) return;
        this.#opening = opening;
        this.period.value = resolvePeriod(this.choice, opening.streets.timeZone, Date.now());
        this.#publish();
      },
      onLines: () => {},
      onTimeAdvanced: () => {},
      onConnectionState: (connection) =>
        listener.onConnectionState(connection.state === 'open' ? { state: 'ended' } : connection),
    });
  }

  /** Fetches the logs that have not been requested yet. A request that has failed may be repeated. */
  async load(intersections: readonly Intersection[]): Promise<void> {
    const period = this.period.peek();
    if (typeof period !== 'object') return;
    const missing = intersections.filter(({ id }) => !this.#requested.has(id));
    for (const { id } of missing) this.#requested.add(id);
    const loads = missing.map(async (intersection) => {
      await this.logs.load(intersection, period, this.#cancellation.signal);
      const status = this.logs.statuses.peek().get(intersection.id);
      if (status?.log) this.#publish();
      else this.#requested.delete(intersection.id);
    });
    await Promise.all(loads);
  }

  close(): void {
    this.#cancellation.abort();
    this.#live.close();
  }

  can(): boolean {
    return false;
  }

  async act(): Promise<void> {
    throw new Error(this.readOnly);
  }

  #publish(): void {
    const [opening, period] = [this.#opening, this.period.peek()];
    if (!opening || typeof period !== 'object') return;
    this.logged = listLogs(this.logs.statuses.peek());
    const unknown = (intersection: string, t: number): JournalLine => {
      return { t, node: '', kind: 'lamps', intersection, lamps: {} };
    };
    // A line at each end gives the journal the length of the period, also before any log has arrived.
    const bounds = [period.fromMs, period.toMs].map(
      (t): JournalLine => ({ t, node: '', kind: 'activity', intersection: '' }),
    );
    const ends = [...this.logged].flatMap(([id, { signal: one }]) =>
      one.range && one.range.toMs < period.toMs ? unknown(id, one.range.toMs) : [],
    );
    const lines = mergeLines([{ lines: bounds }, ...this.logged.values(), { lines: ends }]);
    this.#listener?.onSnapshot({ ...opening, lines });
  }
}
