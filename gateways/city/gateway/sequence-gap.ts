/**
 * Keeps the sequence numbers of a district's stream above all that the hub has seen.
 *
 * The hub copies only messages above the last number that it has. JetStream delivers a message
 * before it is on disk, so after a power cut or the loss of its store, a server would use numbers
 * again, and the hub would skip those messages. The gateway can tell neither whether that has
 * happened nor what the hub has. It therefore leaves a gap whenever it finds a server for the first
 * time. JetStream can set a sequence number only by purging all earlier messages, so in a stream
 * that has messages, the gap is made of empty messages that are stored and purged.
 *
 * Rejected alternative: `sync_interval: always`, which nats-server 2.9 lacks and which existing
 * configurations do not have.
 */
import type { JetStreamManager } from '@nats-io/jetstream';
import { type NatsConnection, PermissionViolationError } from '@nats-io/transport-node';

/**
 * Exceeds the number of messages that a power cut can undo. A server syncs every two minutes, in
 * which a gateway stores its queue of 2,000 events and two chunks for each intersection.
 */
const GAP_LENGTH = 10_000;
/** Limits how much the empty messages evict from a full stream: about 60 kB. */
const BATCH_SIZE = 1_000;

interface GapOptions {
  readonly connection: NatsConnection;
  readonly manager: JetStreamManager;
  readonly stream: string;
  /** The stream's usual subjects. */
  readonly subjects: string[];
  readonly onWarning: (text: string) => void;
}

export const leaveSequenceGap = async (options: GapOptions): Promise<void> => {
  const { manager, stream, subjects, onWarning } = options;
  const { state } = await manager.streams.info(stream);
  if (state.messages === 0) {
    // The Unix time in milliseconds also exceeds the numbers of a stream that was lost.
    await manager.streams.purge(stream, { seq: Math.max(state.last_seq + GAP_LENGTH, Date.now()) });
    return;
  }
  // The hub does not copy this subject.
  const filler = `greenwave_gap.${stream}`;
  await manager.streams.update(stream, { subjects: [...subjects, filler] });
  try {
    await fill(options, filler);
  } catch (error) {
    if (!((error as Error).cause instanceof PermissionViolationError)) throw error;
    onWarning(
      `the hub may skip messages after a power cut; allow the gateway to publish to ${filler}`,
    );
  }
};

const fill = async ({ connection, manager, stream }: GapOptions, filler: string): Promise<void> => {
  const client = manager.jetstream();
  let { seq } = await client.publish(filler);
  const target = seq + GAP_LENGTH;
  for (let batch = 0; batch < GAP_LENGTH / BATCH_SIZE; batch += 1) {
    await manager.streams.purge(stream, { filter: filler });
    for (let k = 1; k < BATCH_SIZE; k += 1) connection.publish(filler);
    ({ seq } = await client.publish(filler));
  }
  if (seq < target) throw new Error(`stream ${stream} has dropped messages`);
  // Erasing a message makes the server sync its file, so that a second power cut keeps the gap.
  await manager.streams.deleteMessage(stream, seq, true);
  await manager.streams.purge(stream, { filter: filler });
};
