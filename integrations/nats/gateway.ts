/**
 * The gateway between a district and its city. It publishes the district's status and events to the
 * district's NATS server. The storage engine and the clock are injected, so that simulations run
 * the same gateway code.
 */
import { createActor } from 'xstate';
import type { Alarm, DistrictAlarm } from '../../protocol/alarms.ts';
import type { Emitted, Heard } from '../../protocol/cluster/event.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import {
  eventOfEntry,
  eventsOfAlarms,
  type Known,
  mapOf,
  newsOf,
  summaryOf,
  type Teller,
} from './district-report.ts';
import type { CityEvent, DistrictMap, Summary } from './messages.ts';
import { outboxMachine } from './outbox.ts';

/** Intervals for publishing the summary, polling for changes and publishing the map. */
const SUMMARY_MS = 10_000;
const LOOK_MS = 1_000;
const MAP_MS = 60_000;
/**
 * A pause in monitoring of at least this length is reported, because an alarm may have been missed.
 */
const UNWATCHED_MS = 3 * SUMMARY_MS;
/** Delay before retrying after the server did not respond. */
const AGAIN_MS = 5_000;

/** Storage on the district's NATS server, or a simulation of it. Implementations must not throw. */
export interface Engine {
  /**
   * Stores an event unless one with the same id exists. Calls `done` with true if the server has
   * the event.
   */
  readonly keep: (event: CityEvent, done: (isKept: boolean) => void) => void;
  /**
   * Replaces the stored summary or map. Failures are harmless, because both are republished
   * periodically.
   */
  readonly replace: (message: Summary | DistrictMap) => void;
  /**
   * Fetches the latest summary from any gateway. Calls `done` with null if there is none, and with
   * undefined if the server did not respond.
   */
  readonly lastSummary: (done: (summary: Summary | null | undefined) => void) => void;
}

/** An XState clock that also provides wall-clock time. */
export interface GatewayClock {
  readonly setTimeout: (act: () => void, ms: number) => unknown;
  readonly clearTimeout: (timer: never) => void;
  /** Milliseconds since the Unix epoch. */
  readonly wall: () => number;
}

interface GatewayOptions {
  readonly district: District;
  readonly engine: Engine;
  readonly clock: GatewayClock;
  /** The name of this gateway, unique for each run. */
  readonly gateway: string;
  /** Called for each event when it is queued for publishing. */
  readonly tell?: (event: CityEvent) => void;
}

/** The state of an observer's replica. */
export interface Followed {
  readonly state: State;
  readonly leader?: string | null;
  readonly term: number;
  readonly commit: number;
}

/** True if events may have gone unpublished between this summary and the start of the gateway. */
const hasMissed = (
  { commit, atMs, toldMs }: Summary,
  begin: Pick<Summary, 'commit' | 'atMs'>,
): boolean => begin.commit > commit || toldMs < atMs || begin.atMs - atMs >= UNWATCHED_MS;

export class Gateway {
  readonly #options: GatewayOptions;
  readonly #outbox;
  readonly #alarms = new Map<string, readonly Alarm[]>();
  readonly #view = new Set<string>();
  #follow: (() => Followed | undefined) | undefined;
  #told: readonly DistrictAlarm[] = [];
  #group = '';
  /** Index of the last log entry that the gateway has seen, and the time at which it was seen. */
  #last = { index: 0, atMs: 0 };
  #news = '';
  #summaryAtMs = Number.NEGATIVE_INFINITY;
  #mapAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(options: GatewayOptions) {
    this.#options = options;
    const { engine, clock } = options;
    this.#outbox = createActor(outboxMachine, { clock: clock as never });
    this.#outbox.on('engine.write', ({ event, number }) =>
      engine.keep(event, (isKept) => {
        // The response may arrive after the gateway has been closed.
        if (!this.#isClosed)
          this.#outbox.send({ type: isKept ? 'engine.kept' : 'engine.failed', number });
      }),
    );
    this.#outbox.on('outbox.lost', ({ events }) => {
      const { gateway, atMs } = this.#teller();
      const id = `lost ${gateway} ${atMs}`;
      // Defer the write: the outbox is still processing the event that caused the overflow.
      clock.setTimeout(
        () => this.#write({ id, kind: 'unwatched', text: `${events} events were lost` }),
        0,
      );
    });
    this.#outbox.start();
  }

  /** Receives every event on the observer's bus, starting before the district is discovered. */
  record = (event: (Emitted | Heard) & { at: number }): void => {
    switch (event.type) {
      case 'genesis.formed':
        this.#group = event.group;
        this.#last = { index: 0, atMs: 0 };
        return;
      case 'membership.joined':
        this.#view.add(event.peer);
        return;
      case 'membership.left':
        this.#view.delete(event.peer);
        this.#alarms.delete(event.peer);
        return;
      case 'node.alarms':
        this.#alarms.set(event.from, event.alarms);
        return;
      case 'replica.committed': {
        this.#skipTo(event.index - 1);
        this.#last = { index: event.index, atMs: this.#teller().atMs };
        const entry = eventOfEntry(this.#teller(), { ...event, group: this.#group });
        if (entry) this.#write({ ...entry, ...(!this.#follow && { isEarlier: true }) });
      }
    }
  };

  /**
   * Starts the gateway once the district has been discovered. `getReplica` returns the current
   * state of the observer's replica.
   */
  open(follow: () => Followed | undefined): void {
    this.#follow = follow;
    const { commit = 0 } = follow() ?? {};
    const begin = { commit, atMs: this.#options.clock.wall() };
    this.#last = { index: commit, atMs: begin.atMs };
    this.#watchFrom(begin);
  }

  /**
   * Starts publishing. First reports any monitoring gap since the last stored summary, unless
   * another gateway is still running and publishes everything up to the start of this gateway.
   */
  #watchFrom(begin: Pick<Summary, 'commit' | 'atMs'>, before?: Summary): void {
    if (this.#isClosed) return;
    const { engine, clock } = this.#options;
    engine.lastSummary((last) => {
      const isOver = last?.atMs === before?.atMs;
      if (last === undefined) clock.setTimeout(() => this.#watchFrom(begin, before), AGAIN_MS);
      else if (last === null || last.toldMs >= begin.atMs) this.#look();
      else if (!isOver) clock.setTimeout(() => this.#watchFrom(begin, last), SUMMARY_MS + LOOK_MS);
      else {
        if (hasMissed(last, begin)) {
          const { toldMs: sinceMs } = last;
          const { atMs } = begin;
          const id = `unwatched ${sinceMs} ${atMs}`;
          const text = 'no gateway was monitoring the district';
          this.#write({ id, kind: 'unwatched', text, sinceMs, atMs });
        }
        this.#look();
      }
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#outbox.stop();
  }

  /**
   * Reports a gap if entries up to `index` were skipped. An observer that has fallen behind may
   * receive a snapshot and never see the entries before it.
   */
  #skipTo(index: number): void {
    const { index: last, atMs: sinceMs } = this.#last;
    if (last === 0 || index <= last) return;
    const id = `entries ${this.#group} ${last + 1} ${index}`;
    const text = `the gateway missed log entries ${last + 1} to ${index}`;
    this.#write({ id, kind: 'unwatched', text, sinceMs });
  }

  #teller(): Teller {
    const { district, gateway, clock } = this.#options;
    return { district: district.name, gateway, atMs: clock.wall() };
  }

  #write(told: Partial<CityEvent> & Pick<CityEvent, 'id' | 'kind' | 'text'>): void {
    if (this.#isClosed) return;
    const event = { ...this.#teller(), ...told };
    this.#options.tell?.(event);
    this.#outbox.send({ type: 'outbox.add', event });
  }

  #look(): void {
    if (this.#isClosed) return;
    const { engine, clock, district } = this.#options;
    clock.setTimeout(() => this.#look(), LOOK_MS);
    const known = this.#known();
    if (!known) return;
    const teller = this.#teller();
    if (known.commit >= this.#last.index) {
      this.#skipTo(known.commit);
      this.#last = { index: known.commit, atMs: teller.atMs };
    }
    for (const event of eventsOfAlarms(teller, this.#told, known.alarms)) this.#write(event);
    this.#told = known.alarms;
    if (teller.atMs - this.#mapAtMs >= MAP_MS) {
      this.#mapAtMs = teller.atMs;
      engine.replace(mapOf(teller, district));
    }
    const [oldest] = this.#outbox.getSnapshot().context.waiting;
    const toldMs = Math.min(teller.atMs, oldest?.event.atMs ?? teller.atMs);
    const summary = summaryOf(teller, { ...known, toldMs });
    const news = newsOf(summary);
    if (news === this.#news && teller.atMs - this.#summaryAtMs < SUMMARY_MS) return;
    this.#news = news;
    this.#summaryAtMs = teller.atMs;
    engine.replace(summary);
  }

  #known(): Omit<Known, 'toldMs'> | undefined {
    const followed = this.#follow?.();
    if (!followed) return undefined;
    const alarms = [...this.#alarms].flatMap(([node, list]) =>
      list.map((alarm) => ({ ...alarm, node })),
    );
    return { ...followed, alarms, leader: followed.leader ?? null, view: [...this.#view] };
  }
}
