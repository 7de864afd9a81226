/**
 * The gateway between a district and the city's control centre. The gateway publishes the
 * district's status and events to the district's NATS server. The storage engine and the clock are
 * injected, so that simulations run the same gateway code.
 */

import { createActor } from 'xstate';
import { isVacant } from '../../protocol/cluster/roster.ts';
import type { Emitted, InboundMessage } from '../../protocol/district/events/event.ts';
import type { State } from '../../protocol/district/log/log-commands.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { AlarmReporter } from './alarm-reporter.ts';
import {
  alarmToEvent,
  buildDistrictMap,
  buildSummary,
  entryToEvent,
  type ObservedDistrict,
  type ReportHeader,
  summaryChangeKey,
} from './district-report.ts';
import type { CityEvent, DistrictMap, Summary } from './messages.ts';
import { outboxMachine } from './outbox.ts';

/**
 * The intervals at which the gateway publishes the status summary, polls for changes and publishes
 * the street map.
 */
const SUMMARY_INTERVAL_MS = 10_000;
const POLL_INTERVAL_MS = 1_000;
const MAP_INTERVAL_MS = 60_000;
/**
 * If no gateway monitors the district for at least this long, the gap is reported, because an alarm
 * may have been missed.
 */
const MONITORING_GAP_MS = 3 * SUMMARY_INTERVAL_MS;
/** Delay before retrying after the server did not respond. */
const RETRY_DELAY_MS = 5_000;

/** Storage on the district's NATS server, or a simulation of it. Implementations must not throw. */
export interface StorageEngine {
  /**
   * Stores an event unless one with the same id exists. Calls `done` with true if the server has
   * the event.
   */
  readonly keep: (event: CityEvent, done: (isStored: boolean) => void) => void;
  /**
   * Replaces the stored status summary or street map of the district. A failed write is harmless,
   * because both are republished periodically.
   */
  readonly replace: (message: Summary | DistrictMap) => void;
  /**
   * Fetches the district's latest status summary, whichever gateway published it. Calls `done` with
   * null if there is none, and with undefined if the server did not respond.
   */
  readonly lastSummary: (done: (summary: Summary | null | undefined) => void) => void;
  /**
   * Fetches the stored events that raised an alarm which no stored event ends. Calls `done` with
   * undefined if the server did not respond.
   */
  readonly unendedAlarms: (done: (raised: readonly CityEvent[] | undefined) => void) => void;
}

/** An XState clock that also provides wall-clock time. */
export interface GatewayClock {
  readonly setTimeout: (callback: () => void, ms: number) => unknown;
  readonly clearTimeout: (timer: never) => void;
  /** Milliseconds since the Unix epoch. */
  readonly wall: () => number;
}

interface GatewayOptions {
  readonly district: District;
  readonly engine: StorageEngine;
  readonly clock: GatewayClock;
  /** The name of this gateway, which is unique to each start of the process. */
  readonly gateway: string;
  /** Called for each event when it is queued for publishing. */
  readonly onEvent?: (event: CityEvent) => void;
}

/** The copy of the district's replicated state that the gateway holds as a non-voting observer. */
export interface ReplicaStatus {
  readonly state: State;
  readonly leader?: string | null;
  readonly term: number;
  readonly commit: number;
}

/**
 * True if events that occurred after the given status summary and before this gateway started may
 * not have been published.
 */
const mayHaveMissedEvents = (
  { commit, atMs, toldMs: publishedUntilMs }: Summary,
  start: Pick<Summary, 'commit' | 'atMs'>,
): boolean =>
  start.commit > commit || publishedUntilMs < atMs || start.atMs - atMs >= MONITORING_GAP_MS;

export class Gateway {
  readonly #options: GatewayOptions;
  readonly #outbox;
  readonly #alarms = new AlarmReporter({
    createHeader: () => this.#header(),
    onEvent: (event) => this.#enqueue(event),
  });
  /** When each queued event was observed. The event itself has the time at which it happened. */
  readonly #observedAtMs = new WeakMap<CityEvent, number>();
  readonly #view = new Set<string>();
  #getReplica: (() => ReplicaStatus | undefined) | undefined;
  #group = '';
  /** Index of the last log entry that the gateway has seen, and the time at which it was seen. */
  #lastEntry = { index: 0, atMs: 0 };
  #lastChangeKey = '';
  #summaryAtMs = Number.NEGATIVE_INFINITY;
  #mapAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(options: GatewayOptions) {
    this.#options = options;
    const { engine, clock } = options;
    this.#outbox = createActor(outboxMachine, { clock: clock as never });
    this.#outbox.on('engine.write', ({ event, number }) =>
      engine.keep(event, (isStored) => {
        // The response may arrive after the gateway has been closed.
        if (!this.#isClosed)
          this.#outbox.send({ type: isStored ? 'engine.kept' : 'engine.failed', number });
      }),
    );
    this.#outbox.on('outbox.lost', ({ events }) => {
      const { gateway, atMs } = this.#header();
      const id = `lost ${gateway} ${atMs}`;
      // Defer this call, because the outgoing queue is still processing the event that caused the
      // overflow.
      clock.setTimeout(
        () => this.#enqueue({ id, kind: 'unwatched', text: `${events} events were lost` }),
        0,
      );
    });
    this.#outbox.start();
  }

  /**
   * Handles each event that the gateway receives as an observer of the cluster. Events may arrive
   * before the district has been discovered.
   */
  record = (event: (Emitted | InboundMessage) & { at: number }): void => {
    switch (event.type) {
      case 'genesis.formed':
        this.#group = event.group;
        this.#lastEntry = { index: 0, atMs: 0 };
        return;
      case 'membership.joined':
        this.#view.add(event.peer);
        return;
      case 'membership.left':
        this.#view.delete(event.peer);
        this.#alarms.recordDeparture(event.peer);
        return;
      case 'node.alarms':
        this.#alarms.record(event);
        return;
      case 'replica.committed': {
        this.#reportSkippedEntries(event.index - 1);
        this.#lastEntry = { index: event.index, atMs: this.#header().atMs };
        const entry = entryToEvent(this.#header(), { ...event, group: this.#group });
        if (entry) this.#enqueue({ ...entry, ...(!this.#getReplica && { isEarlier: true }) });
      }
    }
  };

  /**
   * Starts the gateway once the district has been discovered. `getReplica` returns the current
   * state of the observer's replica.
   */
  open(getReplica: () => ReplicaStatus | undefined): void {
    this.#getReplica = getReplica;
    const { commit = 0 } = getReplica() ?? {};
    const start = { commit, atMs: this.#options.clock.wall() };
    this.#lastEntry = { index: commit, atMs: start.atMs };
    this.#startPublishing(start);
  }

  /**
   * Starts publishing. If no gateway has monitored the district since the last stored status
   * summary, that monitoring gap is reported first. No gap is reported if a second gateway has
   * published all events up to the start of this gateway.
   */
  #startPublishing(start: Pick<Summary, 'commit' | 'atMs'>, before?: Summary): void {
    if (this.#isClosed) return;
    const { engine, clock } = this.#options;
    engine.lastSummary((last) => {
      const isSummaryUnchanged = last?.atMs === before?.atMs;
      if (last === undefined)
        clock.setTimeout(() => this.#startPublishing(start, before), RETRY_DELAY_MS);
      else if (last === null || last.toldMs >= start.atMs) this.#startPolling(last, start.atMs);
      else if (!isSummaryUnchanged)
        clock.setTimeout(
          () => this.#startPublishing(start, last),
          SUMMARY_INTERVAL_MS + POLL_INTERVAL_MS,
        );
      else {
        if (mayHaveMissedEvents(last, start)) {
          const { toldMs: sinceMs } = last;
          const { atMs } = start;
          const id = `unwatched ${sinceMs} ${atMs}`;
          const text = 'no gateway was monitoring the district';
          this.#enqueue({ id, kind: 'unwatched', text, sinceMs, atMs });
        }
        this.#startPolling(last, start.atMs);
      }
    });
  }

  #startPolling(last: Summary | null, startMs: number): void {
    this.#alarms.start(last?.toldMs, startMs);
    this.#poll();
    // The summary covers alarms whose events have expired, or that a gateway of 0.1.0 stored only in `past`.
    this.#inheritAlarms(
      (last?.alarms ?? []).map((alarm) => alarmToEvent(this.#header(), alarm, 'raised')),
    );
  }

  #inheritAlarms(summarised: readonly CityEvent[]): void {
    if (this.#isClosed) return;
    const { engine, clock } = this.#options;
    engine.unendedAlarms((raised) => {
      if (!raised) clock.setTimeout(() => this.#inheritAlarms(summarised), RETRY_DELAY_MS);
      else this.#alarms.inherit([...summarised, ...raised]);
    });
  }

  /** Reports that the server has lost its streams, and publishes again what is still current. */
  reportStoreLoss(): void {
    const header = this.#header();
    const text = 'the NATS server lost its store, with any events that had not been fetched';
    this.#enqueue({ id: `store ${header.gateway} ${header.atMs}`, kind: 'unwatched', text });
    this.#alarms.repeatActive();
    this.#mapAtMs = Number.NEGATIVE_INFINITY;
  }

  close(): void {
    this.#isClosed = true;
    this.#outbox.stop();
  }

  /**
   * Reports a monitoring gap if the gateway missed log entries up to `index`. This happens when a
   * lagging observer catches up from a snapshot instead of the log.
   */
  #reportSkippedEntries(index: number): void {
    const { index: last, atMs: sinceMs } = this.#lastEntry;
    if (last === 0 || index <= last) return;
    const id = `entries ${this.#group} ${last + 1} ${index}`;
    const text = `the gateway missed log entries ${last + 1} to ${index}`;
    this.#enqueue({ id, kind: 'unwatched', text, sinceMs });
  }

  #header(): ReportHeader {
    const { district, gateway, clock } = this.#options;
    return { district: district.name, gateway, atMs: clock.wall() };
  }

  #enqueue(fields: Partial<CityEvent> & Pick<CityEvent, 'id' | 'kind' | 'text'>): void {
    if (this.#isClosed) return;
    const event = { ...this.#header(), ...fields };
    this.#observedAtMs.set(event, this.#options.clock.wall());
    this.#options.onEvent?.(event);
    this.#outbox.send({ type: 'outbox.add', event });
  }

  #poll(): void {
    if (this.#isClosed) return;
    const { engine, clock, district } = this.#options;
    clock.setTimeout(() => this.#poll(), POLL_INTERVAL_MS);
    const observed = this.#observe();
    if (!observed) return;
    const header = this.#header();
    if (observed.commit >= this.#lastEntry.index) {
      this.#reportSkippedEntries(observed.commit);
      this.#lastEntry = { index: observed.commit, atMs: header.atMs };
    }
    if (header.atMs - this.#mapAtMs >= MAP_INTERVAL_MS) {
      this.#mapAtMs = header.atMs;
      engine.replace(buildDistrictMap(header, district));
    }
    const [oldest] = this.#outbox.getSnapshot().context.waiting;
    const publishedUntilMs = Math.min(
      header.atMs,
      (oldest && this.#observedAtMs.get(oldest.event)) ?? header.atMs,
    );
    const summary = buildSummary(header, { ...observed, toldMs: publishedUntilMs });
    const changeKey = summaryChangeKey(summary);
    if (changeKey === this.#lastChangeKey && header.atMs - this.#summaryAtMs < SUMMARY_INTERVAL_MS)
      return;
    this.#lastChangeKey = changeKey;
    this.#summaryAtMs = header.atMs;
    engine.replace(summary);
  }

  #observe(): Omit<ObservedDistrict, 'toldMs'> | undefined {
    const replica = this.#getReplica?.();
    if (!replica) return undefined;
    this.#alarms.removeFormerMembers(
      replica.state.members.flatMap((member) => (isVacant(member) ? [] : member.node)),
    );
    const alarms = this.#alarms.active;
    return { ...replica, alarms, leader: replica.leader ?? null, view: [...this.#view] };
  }
}
