/**
 * Stores a district's messages in JetStream streams. Writes are idempotent: the event stream accepts
 * an event only if its subject is empty, and the server accepts only one of two log chunks that
 * follow the same chunk. A restarted or second gateway therefore creates no duplicates, and needs no
 * local file to track its progress. After any error or reconnection the streams are checked again,
 * because the server may have lost its store, or its latest messages (`sequence-gap.ts`).
 *
 * Each event is also written to the stream that holds the logs, which the hub copies at once.
 *
 * Rejected alternative: deduplicating events only with `Nats-Msg-Id`. The server's duplicate window
 * covers only the last few minutes, so a gateway that is disconnected for longer would store events
 * twice. `Nats-Msg-Id` is sufficient for logs, because each chunk is built from the last chunk on
 * the server.
 */
import { type JetStreamClient, jetstream } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { findUnendedAlarms } from '../alarm-reporter.ts';
import { onReconnect } from '../client/connection.ts';
import { publishIfAbsent, REQUEST_TIMEOUT_MS, readStored } from '../client/streams.ts';
import type { StorageEngine } from '../gateway.ts';
import {
  type CityEvent,
  type DistrictMap,
  decodeJson,
  encodeJson,
  messageChecks,
  type Summary,
} from '../messages.ts';
import { streamsOf, subjectsOf, toSubjectToken } from '../subjects.ts';
import { prepareStreams } from './district-streams.ts';

/** Maximum length of the error that a summary carries. */
const ERROR_CHARS_MAX = 300;

interface EngineOptions {
  readonly connection: NatsConnection;
  readonly district: string;
  /** Size limit of the stream that buffers events and logs for the control centre. */
  readonly retainedBytesMax: number;
  /** Called with an error message when the server fails, and with undefined when it recovers. */
  readonly onError: (errorMessage: string | undefined) => void;
  readonly onWarning?: (text: string) => void;
  /** Called after the event stream has disappeared and has been created again. */
  readonly onStoreLost?: () => void;
}

export class StreamEngine implements StorageEngine {
  readonly #options: EngineOptions;
  readonly #client: JetStreamClient;
  readonly #subjects: ReturnType<typeof subjectsOf>;
  readonly #streams: ReturnType<typeof streamsOf>;
  #domain: string | undefined;
  /** The running or successful check of the streams. */
  #preparation: Promise<void> | undefined;
  /** Settles after the latest check. Two checks at once would disturb each other's gaps. */
  #lastCheck: Promise<void> = Promise.resolve();
  /** The id of the server process whose streams were last prepared. */
  #serverId: string | undefined;
  #lastError: string | undefined;

  constructor(options: EngineOptions) {
    this.#options = options;
    this.#client = jetstream(options.connection, { timeout: REQUEST_TIMEOUT_MS });
    this.#subjects = subjectsOf(toSubjectToken(options.district));
    this.#streams = streamsOf(options.district);
    void onReconnect(options.connection, () => {
      this.#preparation = undefined;
    });
  }

  keep = (event: CityEvent, done: (isStored: boolean) => void): void => {
    const archived = this.#subjects.archived(event.id);
    const subject = this.#subjects.event(event.id);
    const data = encodeJson(event);
    void this.#attempt(async () => {
      if (await this.#fetchLast(this.#streams.events, archived)) return true;
      if (!(await this.#fetchLast(this.#streams.past, subject)))
        await this.#publish(subject, data, subject);
      await publishIfAbsent(this.#client, archived, data);
      return true;
    }).then((isStored) => done(isStored ?? false));
  };

  replace: StorageEngine['replace'] = (message) => void this.#replace(message);

  lastSummary: StorageEngine['lastSummary'] = (done) => {
    void this.#attempt(async () => {
      const bytes = (await this.#fetchLast(this.#streams.last, this.#subjects.summary))?.data;
      return (bytes && decodeJson(bytes, messageChecks.summary)) ?? null;
    }).then(done);
  };

  unendedAlarms: StorageEngine['unendedAlarms'] = (done) => {
    void this.#attempt(async () => {
      const events: CityEvent[] = [];
      for await (const { data } of readStored(this.#client, { stream: this.#streams.events })) {
        const event = decodeJson(data, messageChecks.event);
        if (event) events.push(event);
      }
      return findUnendedAlarms(events);
    }).then(done);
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
    const isStored = await this.#attempt(async () => {
      const last = await this.#fetchLast(this.#streams.past, subject);
      const message = await next(last?.data);
      if (message === undefined) return false;
      // If two gateways append a log chunk at the same position, both use the same message id, so
      // the server stores only one chunk. The id names the server process, because the hub would
      // otherwise drop the chunk as a duplicate of one that the server has lost in a power cut.
      const msgID = `${subject} after ${last?.seq ?? 0} on ${this.#serverId}`;
      await this.#publish(subject, encodeJson(message), msgID);
      return true;
    });
    return isStored ?? false;
  }

  async #replace(message: Summary | DistrictMap): Promise<void> {
    if (!('term' in message)) {
      await this.#attempt(() => this.#publish(this.#subjects.map, encodeJson(message)));
      return;
    }
    const { connection } = this.#options;
    const subject = this.#subjects.summary;
    const encode = () =>
      encodeJson({
        ...message,
        domain: this.#domain,
        storageError: this.#lastError?.slice(0, ERROR_CHARS_MAX),
      });
    let isSent = false;
    await this.#attempt(() => {
      isSent = true;
      return this.#publish(subject, encode());
    });
    // The control centre also subscribes to summaries, so it learns of the error without a stream.
    if (!isSent && !connection.isClosed()) connection.publish(subject, encode());
  }

  /** Writes to a stream that the hub copies, unless the server has restarted during the operation. */
  async #publish(subject: string, data: Uint8Array, msgID?: string) {
    if (this.#options.connection.info?.server_id !== this.#serverId)
      throw new Error('the server has restarted');
    return this.#client.publish(subject, data, { ...(msgID !== undefined && { msgID }) });
  }

  async #fetchLast(stream: string, subject: string) {
    const manager = await this.#client.jetstreamManager(false);
    return manager.streams.getMessage(stream, { last_by_subj: subject });
  }

  /** Runs an operation on the streams. If it fails, reports the error and returns undefined. */
  async #attempt<T>(operation: () => Promise<T>): Promise<T | undefined> {
    this.#preparation ??= this.#lastCheck.then(() => this.#prepare());
    const preparation = this.#preparation;
    this.#lastCheck = preparation.catch(() => {});
    try {
      await preparation;
      const result = await operation();
      this.#reportStatus(undefined);
      return result;
    } catch (error) {
      if (this.#preparation === preparation) this.#preparation = undefined;
      this.#reportStatus((error as Error).message);
      return undefined;
    }
  }

  async #prepare(): Promise<void> {
    const {
      connection,
      district,
      retainedBytesMax,
      onWarning = () => {},
      onStoreLost,
    } = this.#options;
    const manager = await this.#client.jetstreamManager(false);
    // The control centre locates the streams by this server's JetStream domain.
    this.#domain = (await manager.getAccountInfo()).domain;
    const serverId = connection.info?.server_id;
    const isNewServer = serverId !== this.#serverId;
    const isNew = await prepareStreams(manager, {
      connection,
      district,
      retainedBytesMax,
      isNewServer,
      onWarning,
    });
    if (isNew && this.#serverId !== undefined) onStoreLost?.();
    this.#serverId = serverId;
  }

  #reportStatus(errorMessage: string | undefined): void {
    if (errorMessage === this.#lastError) return;
    this.#lastError = errorMessage;
    this.#options.onError(errorMessage);
  }
}
