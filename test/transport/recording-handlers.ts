/**
 * Records the events that a port reports to its node, and lets a test wait for them. Waits are
 * event-driven instead of using fixed delays.
 */
import type { Address, Handlers, Loss, Origin } from '../../transport/transport.ts';

/** Timeout that is long enough for a busy machine. Only a broken transport reaches it. */
const WAIT_MS_MAX = 8000;

export interface Heard extends Origin {
  readonly text: string;
}

export class Ear implements Handlers {
  readonly all: Heard[] = [];
  readonly losses: { to: Address; why: Loss }[] = [];
  readonly troubles: string[] = [];
  #told = () => {};

  heard(bytes: Uint8Array, origin: Origin) {
    this.all.push({ ...origin, text: textOf(bytes) });
    this.#told();
  }

  lost(to: Address, why: Loss) {
    this.losses.push({ to, why });
    this.#told();
  }

  troubled(message: string) {
    this.troubles.push(message);
    this.#told();
  }

  /** The received messages, in order. */
  get texts(): string[] {
    return this.all.map(({ text }) => text);
  }

  /**
   * Resolves as soon as `holds` returns true. The predicate is evaluated again after every event
   * from the port.
   */
  until(what: string, holds: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const giveUp = () =>
        reject(new Error(`timed out waiting for ${what}. Recorded: ${this.#summary()}`));
      const timer = setTimeout(giveUp, WAIT_MS_MAX);
      this.#told = () => {
        if (!holds()) return;
        clearTimeout(timer);
        this.#told = () => {};
        resolve();
      };
      this.#told();
    });
  }

  async untilHeard(text: string): Promise<void> {
    await this.until(`the message ${text.slice(0, 40)}`, () =>
      this.all.some((heard) => heard.text === text),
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
    const { losses, troubles } = this;
    const texts = this.texts.map((text) => text.slice(0, 40));
    return JSON.stringify({ texts: texts.slice(-5), count: texts.length, losses, troubles });
  }
}

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
