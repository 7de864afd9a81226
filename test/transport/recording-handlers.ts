/**
 * Records the events that a transport reports to its node, and lets a test wait for them. Waits are
 * event-driven instead of using fixed delays.
 */
import type { Address, Handlers, Loss, Origin } from '../../transport/transport.ts';

/** Timeout that is long enough for a busy machine. Only a broken transport reaches it. */
const WAIT_MS_MAX = 8000;

export interface ReceivedMessage extends Origin {
  readonly text: string;
}

export class RecordingHandlers implements Handlers {
  readonly all: ReceivedMessage[] = [];
  readonly losses: { to: Address; why: Loss }[] = [];
  readonly errors: string[] = [];
  #onEvent = () => {};

  heard(bytes: Uint8Array, origin: Origin) {
    this.all.push({ ...origin, text: textOf(bytes) });
    this.#onEvent();
  }

  lost(to: Address, why: Loss) {
    this.losses.push({ to, why });
    this.#onEvent();
  }

  troubled(message: string) {
    this.errors.push(message);
    this.#onEvent();
  }

  /** The received messages, in order. */
  get texts(): string[] {
    return this.all.map(({ text }) => text);
  }

  /**
   * Resolves as soon as `holds` returns true. The predicate is evaluated again after every event
   * from the port.
   */
  until(description: string, holds: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const onTimeout = () =>
        reject(new Error(`timed out waiting for ${description}. Recorded: ${this.#summary()}`));
      const timer = setTimeout(onTimeout, WAIT_MS_MAX);
      this.#onEvent = () => {
        if (!holds()) return;
        clearTimeout(timer);
        this.#onEvent = () => {};
        resolve();
      };
      this.#onEvent();
    });
  }

  async untilReceived(text: string): Promise<void> {
    await this.until(`the message ${text.slice(0, 40)}`, () =>
      this.all.some((message) => message.text === text),
    );
  }

  /** Resolves when the connection to `to` is reported lost. Rejects if the reason is not `why`. */
  async untilLost(to: Address, why: Loss): Promise<void> {
    const loss = () =>
      this.losses.find((each) => each.to.port === to.port && each.to.host === to.host);
    await this.until(`the loss of ${to.host}:${to.port} (${why})`, () => loss() !== undefined);
    if (loss()?.why !== why)
      throw new Error(`connection lost with reason ${loss()?.why}, expected ${why}`);
  }

  #summary(): string {
    const { losses, errors } = this;
    const texts = this.texts.map((text) => text.slice(0, 40));
    return JSON.stringify({
      texts: texts.slice(-5),
      count: texts.length,
      losses,
      troubles: errors,
    });
  }
}

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
