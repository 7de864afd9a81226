/**
 * Follows one of the hub's streams with a pull consumer, because a NATS server disconnects a slow
 * consumer instead of pushing a whole stream to it.
 */
import {
  type ConsumerMessages,
  DeliverPolicy,
  type JetStreamClient,
  type JsMsg,
} from '@nats-io/jetstream';

interface FollowerOptions {
  readonly stream: string;
  readonly subjects: string;
  readonly batch: number;
  /** The messages to start with. */
  readonly from: DeliverPolicy;
  readonly onMessage: (message: JsMsg) => void;
}

export class StreamFollower {
  readonly #client: JetStreamClient;
  readonly #options: FollowerOptions;
  #next: { deliver_policy: DeliverPolicy; opt_start_seq?: number };
  #messages: ConsumerMessages | undefined;

  constructor(client: JetStreamClient, options: FollowerOptions) {
    this.#client = client;
    this.#options = options;
    this.#next = { deliver_policy: options.from };
  }

  /** Starts a consumer after the last received message, unless one is running. */
  async resume(): Promise<void> {
    if (this.#messages) return;
    const { stream, subjects, batch, onMessage } = this.#options;
    const config = { ...this.#next, filter_subjects: subjects };
    const consumer = await this.#client.consumers.get(stream, config);
    const messages = await consumer.consume({
      max_messages: batch,
      callback: (message) => {
        if (this.#messages !== messages) return;
        const opt_start_seq = message.seq + 1;
        this.#next = { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq };
        onMessage(message);
      },
    });
    this.#messages = messages;
    void messages.closed().then(() => {
      if (this.#messages === messages) this.#messages = undefined;
    });
  }

  pause(): void {
    this.#messages?.stop();
    this.#messages = undefined;
  }

  /** Pauses, and makes `resume` start from the beginning of the stream. */
  rewind(): void {
    this.pause();
    this.#next = { deliver_policy: DeliverPolicy.All };
  }
}
