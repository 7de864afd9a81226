/**
 * Reads the messages of all districts for the control centre. They arrive on three paths:
 *
 * - Summaries arrive through a core NATS subscription, and identify the districts and the JetStream
 *   domains of their streams.
 * - Two streams on the hub use the districts' streams as JetStream sources, so the hub collects
 *   logs and events even while this process is not running.
 * - This process polls each district for events that the sources missed (`district-poller.ts`).
 *
 * The hub's streams are checked periodically, because the hub may lose its store at any time.
 */
import {
  DeliverPolicy,
  type JetStreamClient,
  type JetStreamManager,
  type JsMsg,
  jetstream,
  type StreamInfo,
} from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { onReconnect } from '../client/connection.ts';
import { fetchStreamInfo, readStored } from '../client/streams.ts';
import { type CityEvent, decodeJson, messageChecks } from '../messages.ts';
import { centreStreams, fromSubjectToken, subjectsOf } from '../subjects.ts';
import { CentreStreams, fetchSourceDistricts } from './centre-streams.ts';
import type { CityState, Delivery, DistrictUpdate } from './city-state.ts';
import type { DeliveryAlarms } from './delivery-alarms.ts';
import { DistrictPoller } from './district-poller.ts';
import { EventArchive } from './event-archive.ts';
import { validateDelivery } from './message-validation.ts';
import { PeriodicTask } from './periodic-task.ts';
import { StreamFollower } from './stream-follower.ts';

/** The intervals at which the hub's streams are checked and each district is polled. */
const CHECK_SCHEDULE = { intervalMs: 10_000, retryDelayMs: 2_000 };
const POLL_SCHEDULE = { intervalMs: 15_000, retryDelayMs: 5_000 };
/** Districts that are discovered within this time become sources in a single stream update. */
const SOURCE_UPDATE_DELAY_MS = 500;
const HUB_TIMEOUT_MS = 10_000;
/** Number of messages fetched per batch. Log batches are smaller because a chunk can be 300 kB. */
const BATCH_SIZE = 500;
const LOG_BATCH_SIZE = 50;
/** Matches JetStream domain names that are safe to use in a subject. */
const DOMAIN_PATTERN = /^[^\s.*>]+$/;

interface ReaderOptions {
  readonly connection: NatsConnection;
  readonly state: CityState;
  readonly alarms: DeliveryAlarms;
  /** Size limit of the server's stream of events and logs. */
  readonly retainedBytesMax: number;
  /** Called for each district update. `isPast` is true for an event of an earlier run. */
  readonly onUpdate: (update: DistrictUpdate, isPast: boolean) => void;
  readonly onRejected: (district: string, reason: string) => void;
  /** Called with an error message when the server fails, and with undefined when it recovers. */
  readonly onError: (errorMessage: string | undefined) => void;
  readonly onWarning: (text: string) => void;
}

type Kind = keyof typeof centreStreams;

export class CityReader {
  readonly #options: ReaderOptions;
  readonly #client: JetStreamClient;
  readonly #streams: CentreStreams;
  readonly #archive: EventArchive;
  readonly #check = new PeriodicTask(() => this.#checkHub(), CHECK_SCHEDULE);
  readonly #domains = new Map<string, string | undefined>();
  readonly #polls = new Map<string, PeriodicTask>();
  /** The state of each of the hub's streams at the last check. */
  readonly #checked = new Map<Kind, StreamInfo>();
  readonly #errors = new Map<'check' | 'archive', string>();
  #followers: Record<'past' | 'last', StreamFollower[]> | undefined;
  #hasReconnected = false;
  #isClosed = false;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#client = jetstream(options.connection, { timeout: HUB_TIMEOUT_MS });
    this.#streams = new CentreStreams(options.retainedBytesMax, options.onWarning);
    this.#archive = new EventArchive(this.#client, (error) => this.#reportStatus('archive', error));
  }

  /** Starts reading, and retries indefinitely. */
  open(): void {
    const { connection } = this.#options;
    connection.subscribe(subjectsOf('*').summary, {
      callback: (error, { subject, data }) => {
        if (!error) this.#handleMessage({ subject, data });
      },
    });
    void onReconnect(connection, () => {
      this.#hasReconnected = true;
      this.#check.runIn(0);
    });
    this.#check.runIn(0);
  }

  close(): void {
    this.#isClosed = true;
    for (const task of [this.#check, ...this.#polls.values()]) task.stop();
    for (const follower of Object.values(this.#followers ?? {}).flat()) follower.pause();
    this.#archive.close();
  }

  /** Repairs the hub's streams and starts what is not running. Resolves to false on an error. */
  async #checkHub(): Promise<boolean> {
    try {
      const manager = await this.#client.jetstreamManager(false);
      this.#followers ??= await this.#loadHistory(manager);
      if (this.#hasReconnected) {
        // A consumer does not survive a restart of the server, and is slow to notice.
        this.#hasReconnected = false;
        for (const follower of Object.values(this.#followers).flat()) follower.pause();
      }
      if (this.#detectLoss('events', await this.#streams.prepareEvents(manager))) {
        this.#options.onWarning('the hub has lost its events; fetching them from the districts');
        this.#archive.markLost();
        for (const district of this.#domains.keys()) this.#cancelPolling(district);
      }
      for (const kind of this.#domains.size > 0 ? (['last', 'past'] as const) : []) {
        const info = await this.#streams.prepareSourced(manager, kind, this.#domains);
        if (this.#detectLoss(kind, info)) for (const one of this.#followers[kind]) one.rewind();
        for (const follower of this.#followers[kind]) await follower.resume();
      }
      this.#reportStatus('check', undefined);
      return true;
    } catch (error) {
      this.#reportStatus('check', error as Error);
      return false;
    } finally {
      // Polling needs none of the hub's streams.
      for (const district of this.#domains.keys()) this.#startPolling(district);
    }
  }

  /** True if the stream was created again or restored from a backup since the last check. */
  #detectLoss(kind: Kind, info: StreamInfo): boolean {
    const before = this.#checked.get(kind) ?? info;
    this.#checked.set(kind, info);
    const createdApartMs = Math.abs(Date.parse(info.created) - Date.parse(before.created));
    // A restarted server reports a slightly different creation time.
    return createdApartMs > 1_000 || info.state.last_seq < before.state.last_seq;
  }

  /** Loads the districts and events of earlier runs, and creates the followers. */
  async #loadHistory(manager: JetStreamManager) {
    for (const [district, domain] of await fetchSourceDistricts(manager)) {
      if (!this.#domains.has(district)) this.#addDistrict(district, domain);
    }
    const { events, logs } = subjectsOf('*');
    const { past, last } = centreStreams;
    const hasPast = ((await fetchStreamInfo(manager, past))?.state.messages ?? 0) > 0;
    if (await fetchStreamInfo(manager, centreStreams.events)) {
      for await (const { data } of readStored(this.#client, { stream: centreStreams.events })) {
        const event = decodeJson(data, messageChecks.event);
        if (event) this.#handleEvent(event, { isPast: true, isStored: true });
      }
    } else if (hasPast) {
      // A control centre of 0.1.0 has reported these events, and stored them only in `past`.
      await this.#streams.prepareEvents(manager);
      for await (const message of readStored(this.#client, { stream: past, subjects: events }))
        this.#handleCopy(message, { isPast: true });
    }
    const follow = (stream: string, subjects: string, batch: number, from: DeliverPolicy) =>
      new StreamFollower(this.#client, {
        stream,
        subjects,
        batch,
        from,
        onMessage: (message) => this.#handleCopy(message, { isPast: false }),
      });
    const all = DeliverPolicy.All;
    return {
      last: [follow(last, 'greenwave.>', BATCH_SIZE, all)],
      past: [
        // Of the logs of earlier runs, only the last chunks are needed to detect gaps. This
        // follower starts first, because it also skips the chunks that arrive until then.
        follow(past, logs, LOG_BATCH_SIZE, hasPast ? DeliverPolicy.LastPerSubject : all),
        follow(past, events, BATCH_SIZE, all),
      ],
    };
  }

  /** Handles a message that one of the hub's sources has copied. */
  #handleCopy({ subject, data, headers }: JsMsg, { isPast }: { isPast: boolean }): void {
    // The server records the source stream and the message's sequence number there in a header.
    const [source = '', sequence] = headers?.get('Nats-Stream-Source').split(' ') ?? [];
    const [origin = ''] = source.split(':');
    const [, token = '', kind] = subject.split('.', 3);
    const district = fromSubjectToken(token);
    if (district && this.#domains.has(district) && (kind === 'event' || kind === 'log'))
      this.#options.alarms
        .monitorOf(district)
        .recordCopy(kind, Number(sequence), performance.now());
    this.#handleMessage({ subject, data, origin }, isPast);
  }

  #handleMessage(message: Omit<Delivery, 'nowMs'>, isPast = false): void {
    const { state, alarms, onRejected, onUpdate } = this.#options;
    const received = validateDelivery(message);
    if (received.kind === 'event') {
      this.#handleEvent(received.message, { isPast, isStored: false });
      return;
    }
    const result = state.applyValidated(received, { ...message, nowMs: Date.now() });
    if (result?.kind === 'refused') onRejected(result.district, result.reason);
    if (result?.kind !== 'news') return;
    onUpdate(result.news, isPast);
    const { summary } = result.news;
    if (!summary) return;
    this.#addDistrict(summary.district, summary.domain);
    if (message.origin === undefined) alarms.recordSummary(summary);
  }

  #handleEvent(event: CityEvent, { isPast, isStored }: { isPast: boolean; isStored: boolean }) {
    if (!this.#archive.add(event, { isStored })) return;
    const update = this.#options.state.addEvent(event);
    if (update) this.#options.onUpdate(update, isPast);
  }

  /** Registers a district or its new domain. The next check makes it a source and polls it. */
  #addDistrict(district: string, reportedDomain: string | undefined): void {
    const domain = DOMAIN_PATTERN.test(reportedDomain ?? '') ? reportedDomain : undefined;
    if (this.#domains.has(district) && this.#domains.get(district) === domain) return;
    this.#domains.set(district, domain);
    this.#options.alarms.recordDiscovery(district);
    this.#cancelPolling(district);
    this.#check.runIn(SOURCE_UPDATE_DELAY_MS);
  }

  #cancelPolling(district: string): void {
    this.#polls.get(district)?.stop();
    this.#polls.delete(district);
  }

  /** Starts polling a district from its oldest event, unless it is being polled. */
  #startPolling(district: string): void {
    if (this.#polls.has(district) || this.#isClosed) return;
    const { connection, alarms } = this.#options;
    const poller = new DistrictPoller({
      connection,
      district,
      domain: this.#domains.get(district),
      onMessage: ({ subject, data }, origin) => this.#handleMessage({ subject, data, origin }),
    });
    const monitor = alarms.monitorOf(district);
    const task = new PeriodicTask(async () => {
      monitor.recordPollStart(performance.now());
      const result = await poller.poll();
      monitor.recordPoll(result, performance.now());
      return !('error' in result);
    }, POLL_SCHEDULE);
    this.#polls.set(district, task);
    task.runIn(0);
  }

  #reportStatus(part: 'check' | 'archive', error: Error | undefined): void {
    const [before] = this.#errors.values();
    if (error) this.#errors.set(part, error.message);
    else this.#errors.delete(part);
    const [current] = this.#errors.values();
    if (current !== before && !this.#isClosed) this.#options.onError(current);
  }
}
