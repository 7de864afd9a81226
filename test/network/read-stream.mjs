// Prints every message of a JetStream stream as one line of JSON.
// Usage: read-stream.mjs URL STREAM
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

const [, , servers, stream] = process.argv;
const connection = await connect({ servers });
const manager = await jetstreamManager(connection);
const { state } = await manager.streams.info(stream);
if (state.messages > 0) {
  const consumer = await jetstream(connection).consumers.get(stream, {});
  for await (const message of await consumer.fetch({ max_messages: state.messages })) {
    console.log(JSON.stringify(message.json()));
  }
}
await connection.close();
