/**
 * The node's client for its lamp driver. It reconnects automatically, estimates the driver's clock
 * from the best recent round trip (Cristian 1989), and converts times from the node's clock to the
 * driver's clock when it sends. A sequence that cannot be sent immediately is dropped rather than
 * queued, because a late sequence is useless.
 */
import { connect, type Socket } from 'node:net';
import {
  type LampsAnswer,
  type LampsEntered,
  type LampsFlash,
  type LampsInput,
  type LampsSequence,
  type LampsShowing,
  type LineFromDriver,
  type LineFromNode,
  lineOf,
  readLineFromDriver,
  type Timelines,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Door } from './address.ts';
import { ClockComparison, type Synced } from './clock-comparison.ts';
import { hearLines } from './lines.ts';

const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 1_000;
/**
 * Clock synchronisation runs at a short interval at first, so that the node becomes ready quickly.
 */
const SYNC_FIRST_MS = 50;
const SYNC_FIRST_TIMES = 4;
const SYNC_MS = 1_000;
/**
 * Maximum number of unanswered time requests. At this limit the client assumes that the driver is
 * paused or hung, and reconnects.
 */
const UNANSWERED_MAX = 6;
const UNREAD_BYTES_MAX = 262_144;

/** The node's callbacks for driver events. They run in socket event handlers and must not throw. */
export interface LampsHeard {
  /**
   * Called once the driver has accepted this node and the clock offset is known. `digest`
   * identifies the intersection description that the driver validates commands against.
   */
  readonly entered: (line: LampsEntered) => void;
  /**
   * Called after each further clock synchronisation, which may have improved the estimate from
   * `clockOffset`.
   */
  readonly compared: () => void;
  /** Called when the driver accepts or rejects a sequence. */
  readonly answer: (line: LampsAnswer) => void;
  /** Called with the current lamp states after registration and on every change. */
  readonly showing: (line: LampsShowing) => void;
  /**
   * Called when a cabinet input is set or cleared. Inputs that are already active are reported
   * after registration.
   */
  readonly input: (line: LampsInput) => void;
  /**
   * Called when the driver rejects a line as malformed or not allowed, for example because this
   * node does not serve the intersection.
   */
  readonly refused: (reason: string) => void;
  /**
   * Called when the connection is lost or cannot be established. The client retries until `close`
   * is called.
   */
  readonly lost: (reason: string) => void;
}

export interface LampsClientOptions {
  readonly door: Door;
  readonly node: string;
  readonly intersection: string;
  readonly incarnation: number;
  /** Returns the node's monotonic time in milliseconds. */
  readonly now: () => number;
  readonly heard: LampsHeard;
}

/** A lamp sequence whose times are on the node's clock. */
export interface NodeSequence {
  readonly counter: number;
  readonly notAfterMs: number;
  readonly timelines: Timelines;
}

/** An operator override to flashing or dark lamps, with its end time on the node's clock. */
export interface NodeFlash {
  readonly counter: number;
  readonly lamps: LampsFlash['lamps'];
  readonly untilMs: number;
}

export interface LampsClient {
  /**
   * Sends a sequence immediately, without queueing. Returns false if the client is disconnected or
   * the clock offset is not known yet.
   */
  send(sequence: NodeSequence): boolean;
  /**
   * Sends an override to flashing or dark lamps. Returns false under the same conditions as `send`.
   */
  flash(order: NodeFlash): boolean;
  /** Announces that this incarnation will send no more commands. */
  leave(): void;
  /** Flushes pending lines and closes the connection permanently. */
  close(): void;
  /** Returns the estimated clock offset (driver minus node) and its error bound. */
  synced(): Synced | undefined;
}

/** Connects to a lamp driver, and reconnects until the client is closed. */
export const connectLamps = (options: LampsClientOptions): LampsClient => new Line(options);

class Line implements LampsClient {
  readonly #options: LampsClientOptions;
  #clocks = new ClockComparison();
  #socket: Socket | undefined;
  #isIn = false;
  /** The driver's `lamps.entered` reply, buffered until the clock offset is known. */
  #entered: LampsEntered | undefined;
  #isClosed = false;
  #failures = 0;
  #retry: NodeJS.Timeout | undefined;
  #sync: NodeJS.Timeout | undefined;

  constructor(options: LampsClientOptions) {
    this.#options = options;
    this.#connect();
  }

  send({ counter, notAfterMs, timelines }: NodeSequence): boolean {
    const synced = this.synced();
    if (!this.#isIn || !synced) return false;
    const { intersection, incarnation } = this.#options;
    const sequence: LampsSequence = {
      type: 'lamps.sequence',
      intersection,
      incarnation,
      counter,
      notAfterMs: shift(notAfterMs, synced),
      timelines: Object.fromEntries(
        Object.entries(timelines).map(([group, steps]) => [
          group,
          steps.map(({ lamp, untilMs }) => ({ lamp, untilMs: shift(untilMs, synced) })),
        ]),
      ),
    };
    return this.#write(sequence);
  }

  flash({ counter, lamps, untilMs }: NodeFlash): boolean {
    const synced = this.synced();
    if (!this.#isIn || !synced) return false;
    const { intersection, incarnation } = this.#options;
    const end = { untilMs: shift(untilMs, synced) };
    return this.#write({ type: 'lamps.flash', intersection, incarnation, counter, lamps, ...end });
  }

  leave(): void {
    const { intersection, incarnation } = this.#options;
    if (this.#isIn) this.#write({ type: 'lamps.leave', intersection, incarnation });
    this.#isIn = false;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retry);
    clearTimeout(this.#sync);
    // `end` flushes pending lines. `unref` lets the process exit even if the driver never closes
    // its side.
    this.#socket?.end();
    this.#socket?.unref();
    this.#isIn = false;
  }

  synced(): Synced | undefined {
    return this.#clocks.synced(this.#options.now());
  }

  #connect(): void {
    const { door, node, intersection, incarnation } = this.#options;
    const socket = connect(door);
    this.#socket = socket;
    this.#clocks = new ClockComparison();
    let reason = 'the driver closed the connection';
    socket.on('error', ({ message }) => {
      reason = message;
    });
    socket.on('connect', () => {
      this.#write({ type: 'lamps.enter', node, intersection, incarnation });
      this.#exchange(SYNC_FIRST_TIMES);
    });
    socket.on('close', () => this.#lose(reason));
    hearLines(socket, (text) => {
      const line = readLineFromDriver(text);
      if (line && !this.#isClosed) this.#receive(line);
    });
  }

  #lose(reason: string): void {
    clearTimeout(this.#sync);
    this.#isIn = false;
    this.#entered = undefined;
    this.#clocks = new ClockComparison();
    if (this.#isClosed) return;
    const delayMs = Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** this.#failures);
    this.#failures += 1;
    this.#retry = setTimeout(() => this.#connect(), delayMs);
    this.#options.heard.lost(reason);
  }

  #receive(line: LineFromDriver): void {
    const { heard, now } = this.#options;
    if (line.type === 'lamps.time') {
      this.#clocks.answered(line, now());
      if (this.#isIn) heard.compared();
      else this.#enter();
    } else if (line.type === 'lamps.entered') {
      this.#entered = line;
      this.#enter();
    } else if (line.type === 'lamps.answer') heard.answer(line);
    else if (line.type === 'lamps.showing') heard.showing(line);
    else if (line.type === 'lamps.input') heard.input(line);
    else if (line.type === 'lamps.refused') heard.refused(line.reason);
  }

  #enter(): void {
    const entered = this.#entered;
    if (!entered || !this.synced()) return;
    this.#entered = undefined;
    this.#isIn = true;
    this.#failures = 0;
    this.#options.heard.entered(entered);
  }

  #exchange(firstTimes: number): void {
    if (this.#clocks.unanswered >= UNANSWERED_MAX) {
      this.#socket?.destroy(new Error('the driver is not responding'));
      return;
    }
    this.#write({ type: 'lamps.time', id: this.#clocks.asked(this.#options.now()) });
    const delayMs = firstTimes > 0 ? SYNC_FIRST_MS : SYNC_MS;
    this.#sync = setTimeout(() => this.#exchange(firstTimes - 1), delayMs);
  }

  #write(line: LineFromNode): boolean {
    const socket = this.#socket;
    if (!socket || socket.destroyed || socket.writableLength > UNREAD_BYTES_MAX) return false;
    socket.write(lineOf(line));
    return true;
  }
}

/** Converts a time from the node's clock to the driver's clock, rounded to the microsecond. */
const shift = (instantMs: number, { offsetMs }: Synced): number =>
  Math.round((instantMs + offsetMs) * 1000) / 1000;
