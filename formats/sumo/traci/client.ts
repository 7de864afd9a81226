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
  type Command,
  closeSimulation,
  getVersion,
  type OutcomesOf,
  parseResponses,
  setOrder,
  type Version,
} from './commands.ts';
import { TraciError } from './error.ts';
import { encodeMessage, MessageReader } from './frames.ts';
import { type Observations, stepTo } from './observations.ts';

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
  ended(reason: string): void;
}

export type OpenPipe = (listener: PipeListener) => Pipe;

/**
 * The oldest supported TraCI API version, which SUMO 1.15 (2022) implements. This version expresses
 * times in seconds and uses the signal program format that this client parses.
 */
export const API_VERSION_MIN = 20;
/** Default response timeout. A large network takes seconds per step and minutes to load. */
export const RESPONSE_TIMEOUT_MS = 120_000;
/** Maximum number of messages that are awaiting a response. */
const PENDING_MAX = 1000;

interface PendingRequest {
  readonly commands: readonly Command<unknown>[];
  onResponse(outcomes: readonly unknown[]): void;
  onError(error: TraciError): void;
}

/**
 * The result of a simulation step, with the errors for any commands that were sent with the step
 * and rejected by SUMO.
 */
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
  readonly #pending: PendingRequest[] = [];
  readonly #responseTimeoutMs: number;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #closeError: TraciError | undefined;

  constructor({ open, answerMsMax = RESPONSE_TIMEOUT_MS }: ClientOptions) {
    this.#responseTimeoutMs = answerMsMax;
    this.#pipe = open({
      received: (bytes) => this.#onData(bytes),
      ended: (reason) => this.#fail(new TraciError('closed', reason), false),
    });
  }

  /**
   * Performs the handshake. Rejects and closes the connection if SUMO's TraCI version is too old.
   */
  async handshake(order = 1): Promise<Version> {
    const version = await this.request(getVersion);
    if (version.api < API_VERSION_MIN) {
      const { api, software } = version;
      const error = new TraciError(
        'version',
        `${software} uses TraCI version ${api}, but at least ${API_VERSION_MIN} (SUMO 1.15) is required`,
      );
      this.#fail(error, true);
      throw error;
    }
    await this.request(setOrder(order));
    return version;
  }

  /**
   * Sends one command. Rejects with `TraciError` if SUMO rejects the command or the connection
   * fails.
   */
  async request<T>(command: Command<T>): Promise<T> {
    const [outcome] = await this.requestAll([command] as const);
    if ('refused' in outcome) throw outcome.refused;
    return outcome.value;
  }

  /**
   * Sends several commands in one message. If SUMO rejects a command, its error is returned in the
   * results and the promise still resolves.
   */
  requestAll<const C extends readonly Command<unknown>[]>(commands: C): Promise<OutcomesOf<C>> {
    return new Promise((resolve, reject) => {
      if (this.#closeError) return reject(this.#closeError);
      if (this.#pending.length >= PENDING_MAX) {
        return reject(
          new TraciError('tooLong', `${PENDING_MAX} messages are already awaiting a response`),
        );
      }
      const message = encodeMessage(commands.map(({ bytes }) => bytes));
      this.#pending.push({
        commands,
        onResponse: (outcomes) => resolve(outcomes as unknown as OutcomesOf<C>),
        onError: reject,
      });
      if (this.#pending.length === 1) this.#restartTimer();
      this.#pipe.write(message);
    });
  }

  /**
   * Sends these commands in one message with a step command, which runs one step or all steps up to
   * `timeS`.
   */
  async step(before: readonly Command<unknown>[] = [], timeS = 0): Promise<Step> {
    const outcomes = await this.requestAll([...before, stepTo(timeS)]);
    const refused = outcomes.flatMap((outcome) => ('refused' in outcome ? [outcome.refused] : []));
    const last = outcomes.at(-1);
    if (!last || 'refused' in last)
      throw last?.refused ?? new TraciError('refused', 'no response to the step command');
    const { observed, surroundings, errors } = last.value as Observations;
    return { observed, surroundings, errors, refused };
  }

  /** Closes the simulation. Resolves with true if SUMO acknowledged the command. */
  async close(): Promise<boolean> {
    const isAcknowledged = await this.request(closeSimulation).then(
      () => true,
      () => false,
    );
    this.#fail(new TraciError('closed', 'the client has closed the simulation'), true);
    return isAcknowledged;
  }

  #onData(bytes: Uint8Array): void {
    try {
      this.#reader.read(bytes, (message) => this.#onResponse(message));
    } catch (error) {
      if (!(error instanceof TraciError)) throw error;
      this.#fail(error, true);
    }
  }

  #onResponse(message: Uint8Array): void {
    const pending = this.#pending[0];
    if (!pending) throw new TraciError('malformed', 'received an unsolicited response from SUMO');
    const outcomes = parseResponses(message, pending.commands);
    this.#pending.shift();
    this.#restartTimer();
    pending.onResponse(outcomes);
  }

  /** Restarts the response timeout for the oldest pending request. */
  #restartTimer(): void {
    clearTimeout(this.#timer);
    const command = this.#pending[0]?.commands.at(-1)?.name;
    if (command === undefined) return;
    this.#timer = setTimeout(() => {
      this.#fail(
        new TraciError('late', `no response within ${this.#responseTimeoutMs} ms`, { command }),
        true,
      );
    }, this.#responseTimeoutMs);
  }

  #fail(error: TraciError, shouldClosePipe: boolean): void {
    if (this.#closeError) return;
    this.#closeError = error;
    clearTimeout(this.#timer);
    if (shouldClosePipe) this.#pipe.end();
    for (const { onError } of this.#pending.splice(0)) onError(error);
  }
}
