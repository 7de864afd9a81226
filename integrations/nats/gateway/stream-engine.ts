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
import type { StorageEngine } from '../gateway.ts';
import {
  type CityEvent,
  decodeJson,
  encodeJson,
  messageChecks,
  type Summary,
} from '../messages.ts';
import { streamsOf, subjectsOf, toSubjectToken } from '../subjects.ts';

/** Timeout for JetStream requests. */
const REQUEST_TIMEOUT_MS = 5_000;
/** How long the district's server retains events for the control centre. */
const RETENTION_NS = 14 * 24 * 3_600 * 1e9;
/** JetStream error code for "wrong last sequence": the subject already has a message. */
const WRONG_LAST_SEQUENCE = 10_071;

interface EngineOptions {
  readonly connection: NatsConnection;
  readonly district: string;
  /** Size limit of the stream that buffers events and logs for the control centre. */
  readonly retainedBytesMax: number;
  /** Called with an error message when the server fails, and with undefined when it recovers. */
  readonly onError: (errorMessage: string | undefined) => void;
}

export class StreamEngine implements StorageEngine {
  readonly #options: EngineOptions;
  readonly #client: JetStreamClient;
  readonly #subjects: ReturnType<typeof subjectsOf>;
  #domain: string | undefined;
  #hasStreams = false;
  #lastError: string | undefined;

  constructor(options: EngineOptions) {
    this.#options = options;
    this.#client = jetstream(options.connection, { timeout: REQUEST_TIMEOUT_MS });
    this.#subjects = subjectsOf(toSubjectToken(options.district));
  }

  keep = (event: CityEvent, done: (isStored: boolean) => void): void => {
    const subject = this.#subjects.event(event.id);
    void this.#publishOnce(subject, event, { expect: { lastSubjectSequence: 0 } }).then(done);
  };

  replace: StorageEngine['replace'] = (message) => {
    const isSummary = 'term' in message;
    const publish = async () => {
      await this.#ensureStreams();
      const payload =
        isSummary && this.#domain !== undefined ? { ...message, domain: this.#domain } : message;
      await this.#client.publish(
        this.#subjects[isSummary ? 'summary' : 'map'],
        encodeJson(payload),
      );
    };
    void publish().catch((error) => this.#reportStatus(error));
  };

  lastSummary: StorageEngine['lastSummary'] = (done) => {
    const find = async (): Promise<Summary | null> => {
      const { last } = streamsOf(this.#options.district);
      const bytes = (await this.#getLastMessage(last, this.#subjects.summary))?.data;
      return (bytes && decodeJson(bytes, messageChecks.summary)) ?? null;
    };
    void find()
      .catch((error) => {
        this.#reportStatus(error);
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
      const last = await this.#getLastMessage(streamsOf(this.#options.district).past, subject);
      const message = await next(last?.data);
      // If two gateways append a log chunk at the same position, both use the same message id, so
      // the server stores only one chunk. JetStream's expected-sequence header is not used, because
      // the header would be copied to the control centre's stream, which has different sequence
      // numbers.
      const msgID = `${subject} after ${last?.seq ?? 0}`;
      return message !== undefined && (await this.#publishOnce(subject, message, { msgID }));
    } catch (error) {
      this.#reportStatus(error);
      return false;
    }
  }

  async #getLastMessage(stream: string, subject: string) {
    await this.#ensureStreams();
    const manager = await this.#client.jetstreamManager(false);
    return manager.streams.getMessage(stream, { last_by_subj: subject });
  }

  /**
   * Publishes a message unless it is already stored. Resolves to true if the server has the
   * message.
   */
  async #publishOnce(
    subject: string,
    message: object,
    deduplication: Partial<JetStreamPublishOptions>,
  ): Promise<boolean> {
    try {
      await this.#ensureStreams();
      await this.#client.publish(subject, encodeJson(message), deduplication);
    } catch (error) {
      const isDuplicate = error instanceof JetStreamApiError && error.code === WRONG_LAST_SEQUENCE;
      if (!isDuplicate) {
        this.#reportStatus(error);
        return false;
      }
    }
    this.#reportStatus();
    return true;
  }

  /** Creates the streams if they do not exist. */
  async #ensureStreams(): Promise<void> {
    if (this.#hasStreams) return;
    const { district, retainedBytesMax } = this.#options;
    const manager = await this.#client.jetstreamManager(false);
    const { past, last } = streamsOf(district);
    const { events, logs, summary, map } = this.#subjects;
    await manager.streams.add({
      name: past,
      subjects: [events, logs],
      max_age: RETENTION_NS,
      max_bytes: retainedBytesMax,
    });
    await manager.streams.add({
      name: last,
      subjects: [summary, map],
      max_msgs_per_subject: 1,
    });
    // The control centre locates the streams by this server's JetStream domain.
    this.#domain = (await manager.getAccountInfo()).domain;
    this.#hasStreams = true;
  }

  #reportStatus(error?: unknown): void {
    const errorMessage = error === undefined ? undefined : (error as Error).message;
    if (errorMessage === this.#lastError) return;
    this.#lastError = errorMessage;
    this.#options.onError(errorMessage);
  }
}
