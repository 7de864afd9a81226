/**
 * A client for SUMO's Traffic Control Interface (TraCI), which sends commands and returns their
 * responses. It works on bytes rather than sockets, so it runs over any transport. It closes the
 * connection after a malformed response or a timeout, because the stream position is then unknown.
 * A rejected command does not close the connection.
 *
 * No maintained npm package implements TraCI. Rejected alternatives: SUMO's Python client in an
 * intermediate process, which would make each step wait for two processes; and its C++ library as a
 * native module, which every host would have to build.
 */
import {
  askVersion,
  type Command,
  closeSimulation,
  type OutcomesOf,
  readAnswers,
  setOrder,
  stepTo,
  type Version,
} from './commands.ts';
import { TraciError } from './error.ts';
import { MessageReader, messageOf } from './frames.ts';
import type { Observations } from './observations.ts';

/** A byte stream connection to SUMO. */
export interface Pipe {
  write(bytes: Uint8Array): void;
  /** Closes the connection immediately. The listener is not called afterwards. */
  end(): void;
}

/** Receives the data and the close event of a connection. */
export interface PipeListener {
  received(bytes: Uint8Array): void;
  /** Called once when the connection closes, with a description of the reason. */
  ended(why: string): void;
}

export type OpenPipe = (listener: PipeListener) => Pipe;

/**
 * The oldest supported TraCI API version, that of SUMO 1.15 (2022). It uses seconds for times, and
 * the program format that this client parses.
 */
export const API_MIN = 20;
/** Default response timeout. A large network takes seconds per step and minutes to load. */
export const ANSWER_MS_MAX = 120_000;
/** Maximum number of messages that are awaiting a response. */
const WAITING_MAX = 1000;

interface Waiting {
  readonly commands: readonly Command<unknown>[];
  answered(outcomes: readonly unknown[]): void;
  failed(error: TraciError): void;
}

/** The result of a step, and the errors of the commands in the same message that SUMO rejected. */
export interface Step extends Observations {
  readonly refused: readonly TraciError[];
}

export interface ClientOptions {
  readonly open: OpenPipe;
  readonly answerMsMax?: number;
}

export class TraciClient {
  readonly #pipe: Pipe;
  readonly #reader = new MessageReader();
  readonly #waiting: Waiting[] = [];
  readonly #answerMsMax: number;
  #patience: ReturnType<typeof setTimeout> | undefined;
  #end: TraciError | undefined;

  constructor({ open, answerMsMax = ANSWER_MS_MAX }: ClientOptions) {
    this.#answerMsMax = answerMsMax;
    this.#pipe = open({
      received: (bytes) => this.#heard(bytes),
      ended: (why) => this.#fail(new TraciError('closed', why), false),
    });
  }

  /**
   * Performs the handshake. Rejects and closes the connection if SUMO's TraCI version is too old.
   */
  async greet(place = 1): Promise<Version> {
    const version = await this.ask(askVersion);
    if (version.api < API_MIN) {
      const { api, software } = version;
      const error = new TraciError(
        'version',
        `${software} uses TraCI version ${api}, but at least ${API_MIN} (SUMO 1.15) is required`,
      );
      this.#fail(error, true);
      throw error;
    }
    await this.ask(setOrder(place));
    return version;
  }

  /**
   * Sends one command. Rejects with `TraciError` if SUMO rejects the command or the connection
   * fails.
   */
  async ask<T>(command: Command<T>): Promise<T> {
    const [outcome] = await this.askAll([command] as const);
    if ('refused' in outcome) throw outcome.refused;
    return outcome.value;
  }

  /**
   * Sends several commands in one message. A command that SUMO rejects is returned as an outcome
   * and does not reject the promise.
   */
  askAll<const C extends readonly Command<unknown>[]>(commands: C): Promise<OutcomesOf<C>> {
    return new Promise((resolve, reject) => {
      if (this.#end) return reject(this.#end);
      if (this.#waiting.length >= WAITING_MAX) {
        return reject(
          new TraciError('tooLong', `${WAITING_MAX} messages are already awaiting a response`),
        );
      }
      const message = messageOf(commands.map(({ bytes }) => bytes));
      this.#waiting.push({
        commands,
        answered: (outcomes) => resolve(outcomes as unknown as OutcomesOf<C>),
        failed: reject,
      });
      if (this.#waiting.length === 1) this.#wait();
      this.#pipe.write(message);
    });
  }

  /**
   * Sends these commands in one message with a step command, which runs one step or all steps up to
   * `timeS`.
   */
  async step(before: readonly Command<unknown>[] = [], timeS = 0): Promise<Step> {
    const outcomes = await this.askAll([...before, stepTo(timeS)]);
    const refused = outcomes.flatMap((outcome) => ('refused' in outcome ? [outcome.refused] : []));
    const last = outcomes.at(-1);
    if (!last || 'refused' in last)
      throw last?.refused ?? new TraciError('refused', 'no response to the step command');
    return { ...(last.value as Observations), refused };
  }

  /** Closes the simulation. Resolves with true if SUMO acknowledged the command. */
  async close(): Promise<boolean> {
    const isTaken = await this.ask(closeSimulation).then(
      () => true,
      () => false,
    );
    this.#fail(new TraciError('closed', 'the client has closed the simulation'), true);
    return isTaken;
  }

  #heard(bytes: Uint8Array): void {
    try {
      this.#reader.read(bytes, (message) => this.#answer(message));
    } catch (error) {
      if (!(error instanceof TraciError)) throw error;
      this.#fail(error, true);
    }
  }

  #answer(message: Uint8Array): void {
    const waiting = this.#waiting[0];
    if (!waiting) throw new TraciError('malformed', 'received an unsolicited response from SUMO');
    const outcomes = readAnswers(message, waiting.commands);
    this.#waiting.shift();
    this.#wait();
    waiting.answered(outcomes);
  }

  /** Restarts the response timeout for the oldest pending request. */
  #wait(): void {
    clearTimeout(this.#patience);
    const command = this.#waiting[0]?.commands.at(-1)?.name;
    if (command === undefined) return;
    this.#patience = setTimeout(() => {
      this.#fail(
        new TraciError('late', `no response within ${this.#answerMsMax} ms`, { command }),
        true,
      );
    }, this.#answerMsMax);
  }

  #fail(error: TraciError, isOurs: boolean): void {
    if (this.#end) return;
    this.#end = error;
    clearTimeout(this.#patience);
    if (isOurs) this.#pipe.end();
    for (const { failed } of this.#waiting.splice(0)) failed(error);
  }
}
