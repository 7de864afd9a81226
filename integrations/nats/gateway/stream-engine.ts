/**
 * Stores a district's messages in JetStream streams. Writes are idempotent: the server accepts an
 * event only if its subject is empty, and accepts only one of two log chunks that follow the same
 * chunk. A restarted or second gateway therefore creates no duplicates, and needs no local file to
 * track its progress.
 *
 * Rejected alternative: deduplicating events with `Nats-Msg-Id`. The server's duplicate window
 * covers only the last few minutes, so a gateway that is disconnected for longer would store events
 * twice. `Nats-Msg-Id` is sufficient for logs, because each chunk is built from the last chunk on
 * the server.
 */
import {
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamPublishOptions,
  jetstream,
} from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import type { Engine } from '../gateway.ts';
import { bytesOf, type CityEvent, checks, read, type Summary } from '../messages.ts';
import { streamsOf, subjectsOf, tokenOf } from '../subjects.ts';

/** Timeout for JetStream requests. */
const ANSWER_MS_MAX = 5_000;
/** How long the district's server retains events for the control centre. */
const KEPT_NS = 14 * 24 * 3_600 * 1e9;
/** JetStream error code for "wrong last sequence": the subject already has a message. */
const WRITTEN = 10_071;

interface EngineOptions {
  readonly connection: NatsConnection;
  readonly district: string;
  /** Size limit of the stream that buffers events and logs for the control centre. */
  readonly keptBytesMax: number;
  /** Called with an error message when the server fails, and with undefined when it recovers. */
  readonly tell: (trouble: string | undefined) => void;
}

export class StreamEngine implements Engine {
  readonly #options: EngineOptions;
  readonly #client: JetStreamClient;
  readonly #subjects: ReturnType<typeof subjectsOf>;
  #domain: string | undefined;
  #isOpen = false;
  #trouble: string | undefined;

  constructor(options: EngineOptions) {
    this.#options = options;
    this.#client = jetstream(options.connection, { timeout: ANSWER_MS_MAX });
    this.#subjects = subjectsOf(tokenOf(options.district));
  }

  keep = (event: CityEvent, done: (isKept: boolean) => void): void => {
    const subject = this.#subjects.event(event.id);
    void this.#add(subject, event, { expect: { lastSubjectSequence: 0 } }).then(done);
  };

  replace: Engine['replace'] = (message) => {
    const isSummary = 'term' in message;
    const publish = async () => {
      await this.#open();
      const told =
        isSummary && this.#domain !== undefined ? { ...message, domain: this.#domain } : message;
      await this.#client.publish(this.#subjects[isSummary ? 'summary' : 'map'], bytesOf(told));
    };
    void publish().catch((error) => this.#tell(error));
  };

  lastSummary: Engine['lastSummary'] = (done) => {
    const find = async (): Promise<Summary | null> => {
      const { last } = streamsOf(this.#options.district);
      const bytes = (await this.#lastOn(last, this.#subjects.summary))?.data;
      return (bytes && read(bytes, checks.summary)) ?? null;
    };
    void find()
      .catch((error) => {
        this.#tell(error);
        return undefined;
      })
      .then(done);
  };

  /**
   * Appends a chunk to an intersection's log. `next` receives the last stored chunk and returns the
   * next chunk, or undefined if there is nothing new. Resolves to true if a chunk was stored.
   */
  async append(
    intersection: string,
    next: (last: Uint8Array | undefined) => Promise<object | undefined>,
  ): Promise<boolean> {
    const subject = this.#subjects.log(intersection);
    try {
      const last = await this.#lastOn(streamsOf(this.#options.district).past, subject);
      const message = await next(last?.data);
      // If two gateways append after the same chunk, the message id makes the server keep only one.
      // An expected-sequence header is not used, because it would be copied to the control centre's
      // stream, which has different sequence numbers.
      const msgID = `${subject} after ${last?.seq ?? 0}`;
      return message !== undefined && (await this.#add(subject, message, { msgID }));
    } catch (error) {
      this.#tell(error);
      return false;
    }
  }

  async #lastOn(stream: string, subject: string) {
    await this.#open();
    const manager = await this.#client.jetstreamManager(false);
    return manager.streams.getMessage(stream, { last_by_subj: subject });
  }

  /**
   * Publishes a message unless it is already stored. Resolves to true if the server has the
   * message.
   */
  async #add(
    subject: string,
    message: object,
    once: Partial<JetStreamPublishOptions>,
  ): Promise<boolean> {
    try {
      await this.#open();
      await this.#client.publish(subject, bytesOf(message), once);
    } catch (error) {
      const isWritten = error instanceof JetStreamApiError && error.code === WRITTEN;
      if (!isWritten) {
        this.#tell(error);
        return false;
      }
    }
    this.#tell();
    return true;
  }

  /** Creates the streams if they do not exist. */
  async #open(): Promise<void> {
    if (this.#isOpen) return;
    const { district, keptBytesMax } = this.#options;
    const manager = await this.#client.jetstreamManager(false);
    const { past, last } = streamsOf(district);
    const { events, logs, summary, map } = this.#subjects;
    await manager.streams.add({
      name: past,
      subjects: [events, logs],
      max_age: KEPT_NS,
      max_bytes: keptBytesMax,
    });
    await manager.streams.add({
      name: last,
      subjects: [summary, map],
      max_msgs_per_subject: 1,
    });
    // The control centre locates the streams by this server's JetStream domain.
    this.#domain = (await manager.getAccountInfo()).domain;
    this.#isOpen = true;
  }

  #tell(error?: unknown): void {
    const trouble = error === undefined ? undefined : (error as Error).message;
    if (trouble === this.#trouble) return;
    this.#trouble = trouble;
    this.#options.tell(trouble);
  }
}
