/**
 * The streams of a district in a NATS server. Each thing is written once: the server accepts an
 * event only while its subject is empty, and of two parts of a log that follow the same part only
 * one. So a gateway that starts again, or a second one, adds nothing twice, and needs no file to
 * know what it has sent.
 *
 * Rejected: `Nats-Msg-Id` for events, by which a server drops what it has seen in the last minutes.
 * A gateway that is cut off for longer would send again what had arrived. For logs it is enough,
 * because each part is made from the last one that the server has.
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

/** How long the server may take to answer. In milliseconds. */
const ANSWER_MS_MAX = 5_000;
/** How long the district keeps its events for the centre. In nanoseconds. */
const KEPT_NS = 14 * 24 * 3_600 * 1e9;
/** The server's code for “somebody else has written there”. */
const WRITTEN = 10_071;

interface EngineOptions {
  readonly connection: NatsConnection;
  readonly district: string;
  /** How much the server may keep for the centre. In bytes. */
  readonly keptBytesMax: number;
  /** Is told of trouble, and with undefined of its end. */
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
   * Adds what follows the last message on the subject of a log: `next` gets that message, and gives
   * the next one, or undefined if there is nothing new. Resolves to whether something was written.
   */
  async append(
    intersection: string,
    next: (last: Uint8Array | undefined) => Promise<object | undefined>,
  ): Promise<boolean> {
    const subject = this.#subjects.log(intersection);
    try {
      const last = await this.#lastOn(streamsOf(this.#options.district).past, subject);
      const message = await next(last?.data);
      // Of two gateways that know the same last part, the server takes one. It is not told which part
      // to expect: that would go on to the centre's server, whose stream has other numbers.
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

  /** Writes unless somebody else has done so. Resolves to whether the server has it. */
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

  /** Makes the streams, unless they are there. */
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
    // The centre finds the streams through the domain of this server.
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
