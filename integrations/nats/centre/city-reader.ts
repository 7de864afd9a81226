/**
 * Reads the messages of all districts for the control centre. Summaries arrive through a core NATS
 * subscription, and identify the districts and the JetStream domains of their streams. Two streams
 * on the centre's own server source from the districts' streams, so no message is lost while a link
 * is down or this process is not running.
 *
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
import { centreStreams, streamsOf, subjectsOf, tokenOf } from '../subjects.ts';
import type { CityState, DistrictNews } from './city-state.ts';

const AGAIN_MS = 2_000;
/** Districts discovered within this interval are added to the stream sources in one update. */
const GATHER_MS = 500;
const REQUEST_MS_MAX = 10_000;
/** Retention period of events and logs. */
const KEPT_NS = 14 * 24 * 3_600 * 1e9;
/** Number of messages fetched per batch. Log batches are smaller because a chunk can be 300 kB. */
const BATCH = 500;
const LOGS_BATCH = 50;
/** JetStream error code for "stream not found". */
const UNKNOWN = 10_059;
/** Matches JetStream domain names that are safe to use in a subject. */
const DOMAIN = /^[\w-]+$/;

interface ReaderOptions {
  readonly connection: NatsConnection;
  readonly state: CityState;
  /** Size limit of the server's stream of events and logs. */
  readonly keptBytesMax: number;
  /**
   * Called for each district update. `isPast` is true if the message was stored before this process
   * started.
   */
  readonly onNews: (news: DistrictNews, isPast: boolean) => void;
  readonly onRefused: (district: string, reason: string) => void;
  /** Called with an error message when the server fails, and with undefined when it recovers. */
  readonly tell: (trouble: string | undefined) => void;
}

interface Fetching {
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
  #gathering: NodeJS.Timeout | undefined;
  #trouble: string | undefined;
  #isFetching = false;
  #isClosed = false;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#client = jetstream(options.connection, { timeout: REQUEST_MS_MAX });
  }

  /** Starts reading. Retries without a timeout, and resolves once the server has responded. */
  async open(): Promise<void> {
    void this.#watchLink();
    await this.#untilDone(async () => {
      const manager = await this.#client.jetstreamManager(false);
      this.#ownDomain = (await manager.getAccountInfo()).domain;
      await this.#readSources(manager);
    });
    if (this.#domains.size > 0) await this.#untilDone(() => this.#writeSources());
    this.#options.connection.subscribe(subjectsOf('*').summary, {
      callback: (error, { subject, data }) => {
        if (!error) this.#hear({ subject, data }, false);
      },
    });
  }

  /**
   * Starts the consumers. Called only after the centre's streams have been created, which requires
   * at least one source district.
   */
  #fetchAll(): void {
    if (this.#isFetching) return;
    this.#isFetching = true;
    const { events, logs } = subjectsOf('*');
    const { past, last } = centreStreams;
    const all = DeliverPolicy.All;
    // If the stream has data from a previous run, only the last chunk of each log is needed.
    const latest = this.#pastSeq === 0 ? all : DeliverPolicy.LastPerSubject;
    void this.#fetch({ stream: last, subjects: 'greenwave.>', from: all, batch: BATCH });
    void this.#fetch({ stream: past, subjects: events, from: all, batch: BATCH });
    void this.#fetch({ stream: past, subjects: logs, from: latest, batch: LOGS_BATCH });
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#gathering);
  }

  /** Loads the source districts that a previous run configured on the centre's streams. */
  async #readSources(manager: JetStreamManager): Promise<void> {
    this.#pastSeq = (await infoOf(manager, centreStreams.past))?.state.last_seq ?? 0;
    const info = await infoOf(manager, centreStreams.last);
    for (const { name, external } of info?.config.sources ?? []) {
      const token = name.slice(streamsOf('').last.length);
      const [, domain] = /^\$JS\.(.+)\.API$/.exec(external?.api ?? '') ?? [];
      this.#domains.set(token, domain);
    }
  }

  /** Consumes a stream: first the stored messages, then new messages as they arrive. */
  async #fetch({ stream, subjects, from, batch }: Fetching): Promise<void> {
    let next: { deliver_policy: DeliverPolicy; opt_start_seq?: number } = { deliver_policy: from };
    while (!this.#isClosed) {
      await this.#untilDone(async () => {
        const options = { ...next, filter_subjects: subjects };
        const consumer = await this.#client.consumers.get(stream, options);
        for await (const message of await consumer.consume({ max_messages: batch })) {
          this.#hear(contentOf(message), message.seq <= this.#pastSeq);
          const opt_start_seq = message.seq + 1;
          next = { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq };
        }
        if (!this.#isClosed)
          throw new Error(`the consumer of stream ${stream} stopped unexpectedly`);
      });
    }
  }

  #hear(message: { subject: string; data: Uint8Array; origin?: string }, isPast: boolean): void {
    const heard = this.#options.state.hear({ ...message, nowMs: Date.now() });
    if (heard?.kind === 'refused') this.#options.onRefused(heard.district, heard.reason);
    if (heard?.kind !== 'news') return;
    this.#options.onNews(heard.news, isPast);
    const { summary } = heard.news;
    if (summary) this.#fetchFrom(tokenOf(summary.district), summary.domain);
  }

  /** Adds a district's streams as sources of the centre's streams. */
  #fetchFrom(token: string, domain = this.#ownDomain): void {
    const isKnown = domain === undefined || DOMAIN.test(domain);
    const other = domain === this.#ownDomain ? undefined : domain;
    if (!isKnown || (this.#domains.has(token) && this.#domains.get(token) === other)) return;
    this.#domains.set(token, other);
    this.#gathering ??= setTimeout(() => {
      this.#gathering = undefined;
      void this.#untilDone(() => this.#writeSources());
    }, GATHER_MS);
  }

  async #writeSources(): Promise<void> {
    const manager = await this.#client.jetstreamManager(false);
    const limits = {
      past: { max_age: KEPT_NS, max_bytes: this.#options.keptBytesMax },
      last: { max_msgs_per_subject: 1 },
    };
    for (const kind of ['past', 'last'] as const) {
      const name = centreStreams[kind];
      const sources = [...this.#domains].map(([token, domain]) => sourceOf(kind, token, domain));
      const config = { ...limits[kind], sources };
      if (await infoOf(manager, name)) await manager.streams.update(name, config);
      else await manager.streams.add({ name, ...config });
    }
    this.#fetchAll();
  }

  async #watchLink(): Promise<void> {
    for await (const { type } of this.#options.connection.status()) {
      if (type === 'disconnect') this.#tell(new Error('connection lost'));
      if (type === 'reconnect') this.#tell();
    }
  }

  /** Retries an operation until it succeeds or the reader is closed. */
  async #untilDone(act: () => Promise<void>): Promise<void> {
    while (!this.#isClosed) {
      try {
        await act();
        this.#tell();
        return;
      } catch (error) {
        this.#tell(error);
        await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
      }
    }
  }

  #tell(error?: unknown): void {
    const trouble = error === undefined ? undefined : (error as Error).message;
    if (trouble === this.#trouble) return;
    this.#trouble = trouble;
    this.#options.tell(trouble);
  }
}

/** Returns information about a stream, or undefined if the stream does not exist. */
const infoOf = async (
  manager: JetStreamManager,
  stream: string,
): Promise<StreamInfo | undefined> => {
  try {
    return await manager.streams.info(stream);
  } catch (error) {
    if (error instanceof JetStreamApiError && error.code === UNKNOWN) return undefined;
    throw error;
  }
};

/**
 * Builds the source configuration for a district's stream. A district can write anything to its own
 * streams, so the filter accepts only that district's subjects.
 */
const sourceOf = (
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
const contentOf = ({ subject, data, headers }: JsMsg) => ({
  subject,
  data,
  origin: headers?.get('Nats-Stream-Source').split(/[: ]/, 1)[0] ?? '',
});
