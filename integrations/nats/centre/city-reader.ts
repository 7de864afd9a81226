/**
 * Reads the messages of all districts for the control centre. Summaries arrive through a core NATS
 * subscription, and identify the districts and the JetStream domains of their streams. Two streams
 * on the centre's own server use the districts' streams as JetStream sources, so no message is lost
 * while a link is down or this process is not running.
 * This process reads the centre's streams with pull consumers, because a NATS server disconnects a
 * slow consumer instead of pushing a whole stream to it.
 */
import {
  DeliverPolicy,
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamManager,
  type JsMsg,
  jetstream,
  type StreamInfo,
  type StreamSource,
} from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { centreStreams, streamsOf, subjectsOf, toSubjectToken } from '../subjects.ts';
import type { CityState, DistrictUpdate } from './city-state.ts';

const RETRY_DELAY_MS = 2_000;
/**
 * Batching delay: districts that are discovered within this time are added as JetStream sources in
 * a single stream update.
 */
const SOURCE_UPDATE_DELAY_MS = 500;
const REQUEST_TIMEOUT_MS = 10_000;
/** Retention period of events and logs. */
const RETENTION_NS = 14 * 24 * 3_600 * 1e9;
/** Number of messages fetched per batch. Log batches are smaller because a chunk can be 300 kB. */
const BATCH_SIZE = 500;
const LOG_BATCH_SIZE = 50;
/** JetStream error code for "stream not found". */
const STREAM_NOT_FOUND = 10_059;
/** Matches JetStream domain names that are safe to use in a subject. */
const DOMAIN_PATTERN = /^[\w-]+$/;

interface ReaderOptions {
  readonly connection: NatsConnection;
  readonly state: CityState;
  /** Size limit of the server's stream of events and logs. */
  readonly retainedBytesMax: number;
  /**
   * Called for each district update. `isPast` is true if the message was stored before this process
   * started.
   */
  readonly onUpdate: (update: DistrictUpdate, isPast: boolean) => void;
  readonly onRejected: (district: string, reason: string) => void;
  /** Called with an error message when the server fails, and with undefined when it recovers. */
  readonly onError: (errorMessage: string | undefined) => void;
}

interface ConsumeOptions {
  readonly stream: string;
  readonly subjects: string;
  readonly from: DeliverPolicy;
  readonly batch: number;
}

export class CityReader {
  readonly #options: ReaderOptions;
  readonly #client: JetStreamClient;
  /**
   * JetStream domain of each district, by subject token. Undefined means the centre's own domain.
   */
  readonly #domains = new Map<string, string | undefined>();
  #ownDomain: string | undefined;
  /** Sequence number of the last message in the event stream when this process started. */
  #pastSeq = 0;
  #sourceUpdateTimer: NodeJS.Timeout | undefined;
  #lastError: string | undefined;
  #isConsuming = false;
  #isClosed = false;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#client = jetstream(options.connection, { timeout: REQUEST_TIMEOUT_MS });
  }

  /** Starts reading. Retries indefinitely, and resolves once the NATS server has responded. */
  async open(): Promise<void> {
    void this.#monitorConnection();
    await this.#retry(async () => {
      const manager = await this.#client.jetstreamManager(false);
      this.#ownDomain = (await manager.getAccountInfo()).domain;
      await this.#readSources(manager);
    });
    if (this.#domains.size > 0) await this.#retry(() => this.#writeSources());
    this.#options.connection.subscribe(subjectsOf('*').summary, {
      callback: (error, { subject, data }) => {
        if (!error) this.#handleMessage({ subject, data }, false);
      },
    });
  }

  /**
   * Starts the consumers. Called only after the centre's streams have been created, which requires
   * at least one source district.
   */
  #startConsumers(): void {
    if (this.#isConsuming) return;
    this.#isConsuming = true;
    const { events, logs } = subjectsOf('*');
    const { past, last } = centreStreams;
    const all = DeliverPolicy.All;
    // If the stream already held data when this process started, read only the last chunk of each
    // event log.
    const latest = this.#pastSeq === 0 ? all : DeliverPolicy.LastPerSubject;
    void this.#consume({ stream: last, subjects: 'greenwave.>', from: all, batch: BATCH_SIZE });
    void this.#consume({ stream: past, subjects: events, from: all, batch: BATCH_SIZE });
    void this.#consume({ stream: past, subjects: logs, from: latest, batch: LOG_BATCH_SIZE });
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#sourceUpdateTimer);
  }

  /**
   * Loads the list of districts that were already configured as JetStream sources before this
   * process started.
   */
  async #readSources(manager: JetStreamManager): Promise<void> {
    this.#pastSeq = (await getStreamInfo(manager, centreStreams.past))?.state.last_seq ?? 0;
    const info = await getStreamInfo(manager, centreStreams.last);
    for (const { name, external } of info?.config.sources ?? []) {
      const token = name.slice(streamsOf('').last.length);
      const [, domain] = /^\$JS\.(.+)\.API$/.exec(external?.api ?? '') ?? [];
      this.#domains.set(token, domain);
    }
  }

  /** Consumes a stream: first the stored messages, then new messages as they arrive. */
  async #consume({ stream, subjects, from, batch }: ConsumeOptions): Promise<void> {
    let next: { deliver_policy: DeliverPolicy; opt_start_seq?: number } = { deliver_policy: from };
    while (!this.#isClosed) {
      await this.#retry(async () => {
        const options = { ...next, filter_subjects: subjects };
        const consumer = await this.#client.consumers.get(stream, options);
        for await (const message of await consumer.consume({ max_messages: batch })) {
          this.#handleMessage(toDelivery(message), message.seq <= this.#pastSeq);
          const opt_start_seq = message.seq + 1;
          next = { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq };
        }
        if (!this.#isClosed)
          throw new Error(`the consumer of stream ${stream} stopped unexpectedly`);
      });
    }
  }

  #handleMessage(
    message: { subject: string; data: Uint8Array; origin?: string },
    isPast: boolean,
  ): void {
    const result = this.#options.state.apply({ ...message, nowMs: Date.now() });
    if (result?.kind === 'refused') this.#options.onRejected(result.district, result.reason);
    if (result?.kind !== 'news') return;
    this.#options.onUpdate(result.news, isPast);
    const { summary } = result.news;
    if (summary) this.#addSource(toSubjectToken(summary.district), summary.domain);
  }

  /** Adds a district's streams as sources of the centre's streams. */
  #addSource(token: string, domain = this.#ownDomain): void {
    const isValidDomain = domain === undefined || DOMAIN_PATTERN.test(domain);
    const externalDomain = domain === this.#ownDomain ? undefined : domain;
    if (!isValidDomain || (this.#domains.has(token) && this.#domains.get(token) === externalDomain))
      return;
    this.#domains.set(token, externalDomain);
    this.#sourceUpdateTimer ??= setTimeout(() => {
      this.#sourceUpdateTimer = undefined;
      void this.#retry(() => this.#writeSources());
    }, SOURCE_UPDATE_DELAY_MS);
  }

  async #writeSources(): Promise<void> {
    const manager = await this.#client.jetstreamManager(false);
    const limits = {
      past: { max_age: RETENTION_NS, max_bytes: this.#options.retainedBytesMax },
      last: { max_msgs_per_subject: 1 },
    };
    for (const kind of ['past', 'last'] as const) {
      const name = centreStreams[kind];
      const sources = [...this.#domains].map(([token, domain]) => buildSource(kind, token, domain));
      const config = { ...limits[kind], sources };
      if (await getStreamInfo(manager, name)) await manager.streams.update(name, config);
      else await manager.streams.add({ name, ...config });
    }
    this.#startConsumers();
  }

  async #monitorConnection(): Promise<void> {
    for await (const { type } of this.#options.connection.status()) {
      if (type === 'disconnect') this.#reportStatus(new Error('connection lost'));
      if (type === 'reconnect') this.#reportStatus();
    }
  }

  /** Retries an operation until it succeeds or the reader is closed. */
  async #retry(operation: () => Promise<void>): Promise<void> {
    while (!this.#isClosed) {
      try {
        await operation();
        this.#reportStatus();
        return;
      } catch (error) {
        this.#reportStatus(error);
        await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
      }
    }
  }

  #reportStatus(error?: unknown): void {
    const errorMessage = error === undefined ? undefined : (error as Error).message;
    if (errorMessage === this.#lastError) return;
    this.#lastError = errorMessage;
    this.#options.onError(errorMessage);
  }
}

/** Returns information about a stream, or undefined if the stream does not exist. */
const getStreamInfo = async (
  manager: JetStreamManager,
  stream: string,
): Promise<StreamInfo | undefined> => {
  try {
    return await manager.streams.info(stream);
  } catch (error) {
    if (error instanceof JetStreamApiError && error.code === STREAM_NOT_FOUND) return undefined;
    throw error;
  }
};

/**
 * Builds the source configuration for a district's stream. A district can write anything to its own
 * streams, so the filter accepts only that district's subjects.
 */
const buildSource = (
  kind: 'past' | 'last',
  token: string,
  domain: string | undefined,
): StreamSource => {
  const { all, fetched } = subjectsOf(token);
  return {
    name: `${streamsOf('')[kind]}${token}`,
    filter_subject: all,
    ...(domain !== undefined && { external: { api: `$JS.${domain}.API`, deliver: fetched } }),
  };
};

/**
 * Extracts a message's subject, data and source stream. The server records the source stream in the
 * `Nats-Stream-Source` header.
 */
const toDelivery = ({ subject, data, headers }: JsMsg) => ({
  subject,
  data,
  origin: headers?.get('Nats-Stream-Source').split(/[: ]/, 1)[0] ?? '',
});
