/**
 * Reads the events of one district directly from the district's server. The hub's sources deliver
 * events sooner, but they skip messages or stop without an error after a store was lost or an event
 * was repeated. Polling finds every event that still exists, and shows whether the district's
 * streams can be reached at all.
 *
 * A sequence number alone does not identify a position, because a stream may have been created
 * again or restored from a backup. Each poll therefore reads the last known message again, and
 * starts from the beginning if that message has changed or expired.
 */
import { type JetStreamClient, type JsMsg, jetstream } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import {
  fetchLastSequence,
  isStreamMissing,
  REQUEST_TIMEOUT_MS,
  readStored,
  type StreamRange,
} from '../client/streams.ts';
import { streamsOf, subjectsOf, toSubjectToken } from '../subjects.ts';
import type { PollResult } from './delivery-monitor.ts';

interface PollerOptions {
  readonly connection: NatsConnection;
  readonly district: string;
  /** The district's JetStream domain, if it has one. */
  readonly domain: string | undefined;
  readonly onMessage: (message: JsMsg, stream: string) => void;
}

export class DistrictPoller {
  readonly #options: PollerOptions;
  readonly #client: JetStreamClient;
  /** The last message that was read from each stream. */
  readonly #positions = new Map<string, { sequence: number; timeNs: number }>();
  /** The last sequence number of the stream of logs and events when it was last read. */
  #pastSequence = 0;

  constructor(options: PollerOptions) {
    this.#options = options;
    const { connection, domain } = options;
    this.#client = jetstream(connection, {
      timeout: REQUEST_TIMEOUT_MS,
      ...(domain !== undefined && { domain }),
    });
  }

  /** Reads all new events. Never throws. */
  async poll(): Promise<PollResult> {
    const { district } = this.#options;
    const { past, events } = streamsOf(district);
    try {
      const lastSequence = await fetchLastSequence(this.#client, past);
      if (lastSequence !== this.#pastSequence)
        await this.#read({ stream: past, subjects: subjectsOf(toSubjectToken(district)).events });
      this.#pastSequence = lastSequence;
      await this.#read({ stream: events }).catch((error) => {
        // A gateway creates the event stream last.
        if (!isStreamMissing(error)) throw error;
      });
      return { lastSequence };
    } catch (error) {
      return { error: this.#describeFailure(error as Error) };
    }
  }

  async #read(range: StreamRange): Promise<void> {
    const { stream } = range;
    const position = this.#positions.get(stream);
    let isVerified = position === undefined;
    const fromSequence = position?.sequence ?? 1;
    for await (const message of readStored(this.#client, { ...range, fromSequence })) {
      const [sequence, timeNs] = [message.seq, message.info.timestampNanos];
      if (isVerified) {
        this.#options.onMessage(message, stream);
        this.#positions.set(stream, { sequence, timeNs });
      } else if (sequence === position?.sequence && timeNs === position.timeNs) isVerified = true;
      else break;
    }
    if (isVerified) return;
    this.#positions.delete(stream);
    await this.#read(range);
  }

  #describeFailure(error: Error): string {
    const { district, domain } = this.#options;
    const place = domain === undefined ? 'on the hub' : `in JetStream domain ${domain}`;
    return isStreamMissing(error)
      ? `there is no stream ${streamsOf(district).past} ${place}; check that the district’s ` +
          'server has a JetStream domain of its own, then restart its gateway'
      : `its streams ${place} cannot be read (${error.message}); check that the JetStream ` +
          'domain of the district’s server is the one in the hub’s permissions for the district';
  }
}
