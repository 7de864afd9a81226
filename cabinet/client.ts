/**
 * The client through which a node talks to its lamp driver. It reconnects automatically and
 * estimates the driver's clock from the best recent round trip (Cristian 1989). Timestamps in
 * outgoing commands are converted from the node's clock to the driver's clock. A sequence that
 * cannot be sent immediately is dropped rather than queued, because a late sequence is useless.
 */
import type { Socket } from 'node:net';
import type { SocketAddress } from '../platform/local-socket.ts';
import { connectLocal } from '../platform/local-socket.ts';
import { STORE_VERSION } from '../protocol/cabinet/driver-features.ts';
import {
  type Bridge,
  type DriverSchedule,
  type FallbackCycle,
  LAMP_LINE_BYTES_MAX,
  type LampsAnswer,
  type LampsEntered,
  type LampsFlash,
  type LampsInput,
  type LampsSequence,
  type LampsShowing,
  type LineFromDriver,
  type LineFromNode,
  parseLineFromDriver,
  type StoreVersion,
  serialiseLampLine,
  type Timelines,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import { ClockComparison, type ClockOffset } from './clock-comparison.ts';
import { readSocketLines } from './host/lines.ts';
import { KeySender } from './key-transfer.ts';

const MIN_RETRY_DELAY_MS = 50;
const MAX_RETRY_DELAY_MS = 1_000;
/**
 * Clock synchronisation runs at a short interval at first, so that the node becomes ready quickly.
 */
const INITIAL_SYNC_INTERVAL_MS = 50;
const INITIAL_SYNC_COUNT = 4;
const SYNC_INTERVAL_MS = 1_000;
/**
 * Maximum number of unanswered time requests. At this limit the client assumes that the driver is
 * paused or hung, and reconnects.
 */
const UNANSWERED_MAX = 6;
const UNREAD_BYTES_MAX = 262_144;

/** The node's callbacks for driver events. They run in socket event handlers and must not throw. */
export interface LampsClientHandlers {
  /**
   * Called once the driver has accepted this node and the clock offset is known. `digest` is the
   * hash of the intersection configuration that the driver validates commands against.
   * `features` is empty if the driver announces none. `storeVersion` is the last one that it received.
   */
  readonly onRegistered: (
    line: LampsEntered,
    features: readonly string[],
    storeVersion?: StoreVersion,
  ) => void;
  /**
   * Called after each clock synchronisation except the first, because the clock offset estimate may
   * have become more accurate.
   */
  readonly onClockSync: () => void;
  /** Called when the driver accepts or rejects a sequence. */
  readonly onReply: (line: LampsAnswer) => void;
  /** Called when the driver answers a request to load a description. */
  readonly onLoading?: (refused: string | undefined) => void;
  /** Called when the driver accepts or rejects a fallback cycle. */
  readonly onArmed?: (refused: string | undefined) => void;
  /** Called with the answer to `requestSchedule`. Its times are on the node's clock. */
  readonly onSchedule?: (schedule: DriverSchedule | undefined) => void;
  /** Called with the digest of the driver's key records, or undefined if it runs without keys. */
  readonly onKeysStored?: (digest: string | undefined) => void;
  /** Called with the current lamp states after registration and on every change. */
  readonly onLampChange: (line: LampsShowing) => void;
  /**
   * Called when a cabinet input is set or cleared. Inputs that are already active are reported
   * after registration.
   */
  readonly onInput: (line: LampsInput) => void;
  /**
   * Called when the driver rejects a protocol message as malformed or not allowed, for example
   * because this node does not control the intersection.
   */
  readonly onRejected: (reason: string) => void;
  /**
   * Called when the connection is lost or cannot be established. The client retries until `close`
   * is called.
   */
  readonly onConnectionLost: (reason: string) => void;
}

export interface LampsClientOptions {
  readonly address: SocketAddress;
  readonly node: string;
  readonly intersection: string;
  readonly incarnation: number;
  /**
   * True if the node cannot run without an optional feature. Otherwise the client stops asking for
   * the features of a driver that closes the connection instead of answering.
   */
  readonly needsFeatures?: boolean;
  /** Returns the node's monotonic time in milliseconds. */
  readonly now: () => number;
  readonly handlers: LampsClientHandlers;
}

/** A lamp sequence whose times are on the node's clock. */
export interface NodeSequence {
  readonly counter: number;
  readonly notAfterMs: number;
  readonly timelines: Timelines;
  /** The following are not sent to a driver without the feature `handover`. */
  readonly bridge?: Bridge | undefined;
  readonly resumes?: boolean | undefined;
}

/**
 * An operator override that makes the lamps flash or go dark, with its end time on the node's
 * clock.
 */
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
   * Sends an operator override that makes the lamps flash or go dark. Returns false if the client
   * is disconnected or the clock offset is not known yet.
   */
  flash(override: NodeFlash): boolean;
  /**
   * Arms or withdraws the fallback cycle. Returns false if the client is disconnected or the driver
   * lacks the feature.
   */
  setFallback(counter: number, cycle: FallbackCycle | undefined): boolean;
  /** Asks for the driver's schedule. Returns false if it is disconnected or lacks the feature. */
  requestSchedule(): boolean;
  /** Asks the driver to change over to the description with this digest. */
  load(digest: string): void;
  /** Passes all key records to the driver, now and on every new connection, if it takes them. */
  setKeyRecords(records: readonly string[]): void;
  /** Passes the version of the node's store to the driver, if it is connected and keeps one. */
  setStoreVersion(version: StoreVersion): void;
  /** Notifies the lamp driver that this incarnation of the node will send no more commands. */
  leave(): void;
  /** Flushes pending lines and closes the connection permanently. */
  close(): void;
  /** Returns the estimated clock offset (driver minus node) and its error bound. */
  clockOffset(): ClockOffset | undefined;
}

/** Connects to a lamp driver, and reconnects until the client is closed. */
export const connectLamps = (options: LampsClientOptions): LampsClient =>
  new LampsConnection(options);

class LampsConnection implements LampsClient {
  readonly #options: LampsClientOptions;
  readonly #keys = new KeySender((text) => {
    const { intersection } = this.#options;
    return this.#isRegistered && this.#write({ type: 'lamps.keys', intersection, text });
  });
  #clocks = new ClockComparison();
  #socket: Socket | undefined;
  #isRegistered = false;
  /**
   * The lamp driver's reply to the node's registration. It is buffered until the clock offset is
   * known.
   */
  #pendingRegistration: LampsEntered | undefined;
  #features: readonly string[] = [];
  #storeVersion: StoreVersion | undefined;
  /** True while the request for the driver's features is unanswered. */
  #isProbing = false;
  #hasClosedOnProbe = false;
  #isClosed = false;
  #failures = 0;
  #retryTimer: NodeJS.Timeout | undefined;
  #syncTimer: NodeJS.Timeout | undefined;

  constructor(options: LampsClientOptions) {
    this.#options = options;
    this.#connect();
  }

  send({ counter, notAfterMs, timelines, bridge, resumes }: NodeSequence): boolean {
    const offset = this.clockOffset();
    if (!this.#isRegistered || !offset) return false;
    const { intersection, incarnation } = this.#options;
    const sequence: LampsSequence = {
      type: 'lamps.sequence',
      intersection,
      incarnation,
      counter,
      notAfterMs: shiftTime(notAfterMs, offset),
      timelines: shiftTimelines(timelines, offset),
      ...(resumes && this.#hasHandover && { resumes }),
    };
    if (!bridge || !this.#hasHandover) return this.#write(sequence);
    const bridged = { ...sequence, bridge: shiftBridge(bridge, offset) };
    const fits = Buffer.byteLength(serialiseLampLine(bridged)) <= LAMP_LINE_BYTES_MAX;
    return this.#write(fits ? bridged : sequence);
  }

  get #hasHandover(): boolean {
    return this.#features.includes('handover');
  }

  requestSchedule(): boolean {
    const { intersection } = this.#options;
    if (!this.#isRegistered || !this.#hasHandover) return false;
    return this.#write({ type: 'lamps.schedule', intersection });
  }

  #receiveSchedule(schedule: DriverSchedule | undefined): void {
    const offset = this.clockOffset();
    const reverse = offset && { offsetMs: -offset.offsetMs };
    this.#options.handlers.onSchedule?.(
      schedule &&
        reverse && {
          ...schedule,
          nowMs: shiftTime(schedule.nowMs, reverse),
          timelines: shiftTimelines(schedule.timelines, reverse),
        },
    );
  }

  flash({ counter, lamps, untilMs }: NodeFlash): boolean {
    const offset = this.clockOffset();
    if (!this.#isRegistered || !offset) return false;
    const { intersection, incarnation } = this.#options;
    const end = { untilMs: shiftTime(untilMs, offset) };
    return this.#write({ type: 'lamps.flash', intersection, incarnation, counter, lamps, ...end });
  }

  setFallback(counter: number, cycle: FallbackCycle | undefined): boolean {
    if (!this.#isRegistered || !this.#features.includes('fallback')) return false;
    const { intersection, incarnation } = this.#options;
    const line = { type: 'lamps.fallback' as const, intersection, incarnation, counter };
    if (!cycle) return this.#write(line);
    const offset = this.clockOffset();
    if (!offset) return false;
    const origin = cycle.originMs !== undefined && {
      originMs: shiftTime(cycle.originMs, offset),
    };
    const continues = this.#hasHandover && this.#options.handlers.onSchedule && { continues: true };
    return this.#write({ ...line, cycle: { ...cycle, ...origin }, ...continues });
  }

  load(digest: string): void {
    const { intersection } = this.#options;
    if (this.#isRegistered) this.#write({ type: 'lamps.load', intersection, digest });
  }

  setKeyRecords(records: readonly string[]): void {
    this.#keys.setRecords(records);
  }

  setStoreVersion(version: StoreVersion): void {
    const { intersection } = this.#options;
    if (this.#isRegistered && this.#features.includes(STORE_VERSION))
      this.#write({ type: 'lamps.storeVersion', intersection, version });
  }

  leave(): void {
    const { intersection, incarnation } = this.#options;
    if (this.#isRegistered) this.#write({ type: 'lamps.leave', intersection, incarnation });
    this.#isRegistered = false;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retryTimer);
    clearTimeout(this.#syncTimer);
    // `end` flushes pending lines. `unref` lets the process exit even if the driver never closes
    // its side.
    this.#socket?.end();
    this.#socket?.unref();
    this.#isRegistered = false;
  }

  clockOffset(): ClockOffset | undefined {
    return this.#clocks.estimate(this.#options.now());
  }

  #connect(): void {
    const { address, node, intersection, incarnation, needsFeatures = false } = this.#options;
    const socket = connectLocal(address);
    this.#socket = socket;
    this.#clocks = new ClockComparison();
    let reason = 'the driver closed the connection';
    socket.on('error', ({ message }) => {
      reason = message;
    });
    socket.on('connect', () => {
      this.#features = [];
      this.#storeVersion = undefined;
      this.#isProbing = needsFeatures || !this.#hasClosedOnProbe;
      if (this.#isProbing) this.#write({ type: 'lamps.features', intersection });
      this.#write({ type: 'lamps.enter', node, intersection, incarnation });
      this.#syncClock(INITIAL_SYNC_COUNT);
    });
    socket.on('close', () => this.#handleDisconnect(reason));
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      if (line && !this.#isClosed) this.#receive(line);
    });
  }

  #handleDisconnect(reason: string): void {
    this.#hasClosedOnProbe = this.#isProbing;
    this.#isProbing = false;
    clearTimeout(this.#syncTimer);
    this.#isRegistered = false;
    this.#keys.close();
    this.#pendingRegistration = undefined;
    this.#clocks = new ClockComparison();
    if (this.#isClosed) return;
    const delayMs = Math.min(MAX_RETRY_DELAY_MS, MIN_RETRY_DELAY_MS * 2 ** this.#failures);
    this.#failures += 1;
    this.#retryTimer = setTimeout(() => this.#connect(), delayMs);
    this.#options.handlers.onConnectionLost(reason);
  }

  #receive(line: LineFromDriver): void {
    const { handlers, now } = this.#options;
    // The first reply on a connection answers the probe, unless the driver ignores unknown lines.
    const isProbeReply = this.#isProbing;
    this.#isProbing = false;
    if (isProbeReply && line.type === 'lamps.refused') return;
    if (line.type === 'lamps.features') {
      this.#features = line.features;
      this.#storeVersion = line.storeVersion;
    } else if (line.type === 'lamps.armed') handlers.onArmed?.(line.refused);
    else if (line.type === 'lamps.schedule') this.#receiveSchedule(line.schedule);
    else if (line.type === 'lamps.loading') handlers.onLoading?.(line.refused);
    else if (line.type === 'lamps.keysReceived') this.#keys.acknowledge();
    else if (line.type === 'lamps.keysStored') handlers.onKeysStored?.(line.digest);
    else if (line.type === 'lamps.time') {
      // Retries a part that a full send buffer has held back.
      this.#keys.flush();
      this.#clocks.recordResponse(line, now());
      if (this.#isRegistered) handlers.onClockSync();
      else this.#completeRegistration();
    } else if (line.type === 'lamps.entered') {
      this.#pendingRegistration = line;
      this.#completeRegistration();
    } else if (line.type === 'lamps.answer') handlers.onReply(line);
    else if (line.type === 'lamps.showing') handlers.onLampChange(line);
    else if (line.type === 'lamps.input') handlers.onInput(line);
    else if (line.type === 'lamps.refused') handlers.onRejected(line.reason);
  }

  #completeRegistration(): void {
    const registration = this.#pendingRegistration;
    if (!registration || !this.clockOffset()) return;
    this.#pendingRegistration = undefined;
    this.#isRegistered = true;
    this.#failures = 0;
    this.#options.handlers.onRegistered(registration, this.#features, this.#storeVersion);
    if (this.#features.includes('keys')) this.#keys.open();
  }

  #syncClock(initialSyncsLeft: number): void {
    if (this.#clocks.unanswered >= UNANSWERED_MAX) {
      this.#socket?.destroy(new Error('the driver is not responding'));
      return;
    }
    this.#write({ type: 'lamps.time', id: this.#clocks.recordRequest(this.#options.now()) });
    const delayMs = initialSyncsLeft > 0 ? INITIAL_SYNC_INTERVAL_MS : SYNC_INTERVAL_MS;
    this.#syncTimer = setTimeout(() => this.#syncClock(initialSyncsLeft - 1), delayMs);
  }

  #write(line: LineFromNode): boolean {
    const socket = this.#socket;
    if (!socket || socket.destroyed || socket.writableLength > UNREAD_BYTES_MAX) return false;
    socket.write(serialiseLampLine(line));
    return true;
  }
}

type Offset = Pick<ClockOffset, 'offsetMs'>;

/** Converts a time from one clock to the other, rounded to the microsecond. */
const shiftTime = (instantMs: number, { offsetMs }: Offset): number =>
  Math.round((instantMs + offsetMs) * 1000) / 1000;

const shiftTimelines = (timelines: Timelines, offset: Offset): Timelines =>
  Object.fromEntries(
    Object.entries(timelines).map(([group, steps]) => [
      group,
      steps.map(({ lamp, untilMs }) => ({ lamp, untilMs: shiftTime(untilMs, offset) })),
    ]),
  );

const shiftBridge = ({ timelines, originMs }: Bridge, offset: Offset): Bridge => ({
  ...(timelines && { timelines: shiftTimelines(timelines, offset) }),
  ...(originMs !== undefined && { originMs: shiftTime(originMs, offset) }),
});
