/** The JetStream operations and retention limits that gateways and the control centre share. */
import {
  AckPolicy,
  type ConsumerConfig,
  DeliverPolicy,
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamManager,
  type JsMsg,
  type StreamInfo,
} from '@nats-io/jetstream';

/** Timeout for JetStream requests. */
export const REQUEST_TIMEOUT_MS = 5_000;
/** Retention period of events and logs. */
const RETENTION_NS = 14 * 24 * 3_600 * 1e9;
/** An event stream gets this fraction of `--keep` in addition, and at least the minimum. */
const EVENT_SHARE = 0.1;
const EVENT_BYTES_MIN = 10_000_000;
/** Number of events per fetch, about 80 kB. */
const BATCH_SIZE = 200;
/** The server deletes a temporary consumer after it has been idle for this long. */
const CONSUMER_IDLE_NS = 2 * REQUEST_TIMEOUT_MS * 1e6;
/** JetStream error codes. */
const STREAM_NOT_FOUND = 10_059;
const WRONG_LAST_SEQUENCE = 10_071;

/** The retention limits of the three streams of a district or of the control centre. */
export const computeLimits = (retainedBytesMax: number) => ({
  past: { max_age: RETENTION_NS, max_bytes: retainedBytesMax },
  last: { max_msgs_per_subject: 1 },
  events: {
    max_age: RETENTION_NS,
    max_bytes: Math.max(EVENT_BYTES_MIN, Math.round(retainedBytesMax * EVENT_SHARE)),
  },
});

export const isStreamMissing = (error: unknown): boolean =>
  error instanceof JetStreamApiError && error.code === STREAM_NOT_FOUND;

/** Returns information about a stream, or undefined if the stream does not exist. */
export const fetchStreamInfo = async (
  manager: JetStreamManager,
  stream: string,
): Promise<StreamInfo | undefined> => {
  try {
    return await manager.streams.info(stream);
  } catch (error) {
    if (isStreamMissing(error)) return undefined;
    throw error;
  }
};

/**
 * Stores a message unless its subject already has one. Never use this on a stream that is a source
 * of another stream: the condition travels with the message, and servers before 2.10.14 check it
 * again there, and stop copying for good if it fails.
 */
export const publishIfAbsent = async (
  client: JetStreamClient,
  subject: string,
  data: Uint8Array,
): Promise<void> => {
  try {
    await client.publish(subject, data, { expect: { lastSubjectSequence: 0 } });
  } catch (error) {
    if (!(error instanceof JetStreamApiError && error.code === WRONG_LAST_SEQUENCE)) throw error;
  }
};

/** The hub permits only the consumer API of a district's server, so all reads use a consumer. */
const addTemporaryConsumer = async (
  client: JetStreamClient,
  stream: string,
  config: Partial<ConsumerConfig>,
) => {
  const manager = await client.jetstreamManager(false);
  return manager.consumers.add(stream, {
    ack_policy: AckPolicy.None,
    mem_storage: true,
    inactive_threshold: CONSUMER_IDLE_NS,
    ...config,
  });
};

/** Returns the sequence number of a stream's last message, or 0 if the stream is empty. */
export const fetchLastSequence = async (
  client: JetStreamClient,
  stream: string,
): Promise<number> => {
  const { delivered, num_pending } = await addTemporaryConsumer(client, stream, {
    deliver_policy: DeliverPolicy.Last,
  });
  return num_pending === 0 ? 0 : delivered.stream_seq + 1;
};

export interface StreamRange {
  readonly stream: string;
  /** A subject filter. By default, all messages are read. */
  readonly subjects?: string;
  readonly fromSequence?: number;
}

/** Yields the messages that a stream holds now, in order. Throws if one is lost in transit. */
export async function* readStored(
  client: JetStreamClient,
  { stream, subjects, fromSequence = 1 }: StreamRange,
): AsyncGenerator<JsMsg> {
  const info = await addTemporaryConsumer(client, stream, {
    deliver_policy: DeliverPolicy.StartSequence,
    opt_start_seq: fromSequence,
    ...(subjects !== undefined && { filter_subject: subjects }),
  });
  const consumer = client.consumers.getConsumerFromInfo(info);
  let remaining = info.num_pending;
  let received = 0;
  while (remaining > 0) {
    const before = received;
    const batch = { max_messages: Math.min(remaining, BATCH_SIZE), expires: REQUEST_TIMEOUT_MS };
    for await (const message of await consumer.fetch(batch)) {
      received += 1;
      if (message.info.deliverySequence !== received)
        throw new Error(`a message of stream ${stream} was lost in transit`);
      remaining = Math.min(remaining - 1, message.info.pending);
      yield message;
    }
    if (received === before) throw new Error(`stream ${stream} delivers no messages`);
  }
}
