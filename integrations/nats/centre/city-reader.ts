/**
 * Reads what all districts tell. Summaries come directly, and say which districts there are and where
 * their streams are. Two streams of the centre's own server fetch from those, so that nothing is
 * lost while a link is cut, and while this program does not run.
 *
 * This program fetches from its server in turn: a server sends whole streams to nobody who is slow,
 * but cuts them off.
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

/** The pause after a failure. In milliseconds. */
const AGAIN_MS = 2_000;
/** Districts that appear together are added together. In milliseconds. */
const GATHER_MS = 500;
const REQUEST_MS_MAX = 10_000;
/** How long events and logs are kept. In nanoseconds. */
const KEPT_NS = 14 * 24 * 3_600 * 1e9;
/** How many messages are fetched at once. A part of a log may have 300 kB. */
const BATCH = 500;
const LOGS_BATCH = 50;
/** The server's code for a stream that is not there. */
const UNKNOWN = 10_059;
/** A domain that can stand in a subject. */
const DOMAIN = /^[\w-]+$/;

interface ReaderOptions {
  readonly connection: NatsConnection;
  readonly state: CityState;
  /** How much the server may keep of events and logs. In bytes. */
  readonly keptBytesMax: number;
  /** `isPast`: the streams had it before this program started. */
  readonly onNews: (news: DistrictNews, isPast: boolean) => void;
  readonly onRefused: (district: string, reason: string) => void;
  /** Is told of trouble, and with undefined of its end. */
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
  /** The domains of the districts by their tokens; undefined where it is that of the centre. */
  readonly #domains = new Map<string, string | undefined>();
  #ownDomain: string | undefined;
  /** The last message that the stream of events had when this program started. */
  #pastSeq = 0;
  #gathering: NodeJS.Timeout | undefined;
  #trouble: string | undefined;
  #isFetching = false;
  #isClosed = false;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#client = jetstream(options.connection, { timeout: REQUEST_MS_MAX });
  }

  /** Resolves when the server has answered, however long that takes. */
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

  /** Called when the streams are there: a stream that fetches from nowhere cannot be. */
  #fetchAll(): void {
    if (this.#isFetching) return;
    this.#isFetching = true;
    const { events, logs } = subjectsOf('*');
    const { past, last } = centreStreams;
    const all = DeliverPolicy.All;
    // Of what an earlier run has left, the ends of the logs are enough.
    const latest = this.#pastSeq === 0 ? all : DeliverPolicy.LastPerSubject;
    void this.#fetch({ stream: last, subjects: 'greenwave.>', from: all, batch: BATCH });
    void this.#fetch({ stream: past, subjects: events, from: all, batch: BATCH });
    void this.#fetch({ stream: past, subjects: logs, from: latest, batch: LOGS_BATCH });
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#gathering);
  }

  /** Learns what an earlier run has left: from which districts the streams fetch. */
  async #readSources(manager: JetStreamManager): Promise<void> {
    this.#pastSeq = (await infoOf(manager, centreStreams.past))?.state.last_seq ?? 0;
    const info = await infoOf(manager, centreStreams.last);
    for (const { name, external } of info?.config.sources ?? []) {
      const token = name.slice(streamsOf('').last.length);
      const [, domain] = /^\$JS\.(.+)\.API$/.exec(external?.api ?? '') ?? [];
      this.#domains.set(token, domain);
    }
  }

  /** Passes on everything in a stream, and what comes later. */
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
        if (!this.#isClosed) throw new Error(`nothing more comes from the stream ${stream}`);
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

  /** Lets the streams of the centre fetch from those of a district, too. */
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
      if (type === 'disconnect') this.#tell(new Error('it is not reached'));
      if (type === 'reconnect') this.#tell();
    }
  }

  /** Repeats what fails, as long as this is open. */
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

/** Undefined if the server has no such stream. */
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
 * A district may write to its streams what it likes, but only what is on its own subjects is fetched.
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

/** The server writes from which stream it has fetched a message. */
const contentOf = ({ subject, data, headers }: JsMsg) => ({
  subject,
  data,
  origin: headers?.get('Nats-Stream-Source').split(/[: ]/, 1)[0] ?? '',
});
