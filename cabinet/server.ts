/**
 * The server through which nodes and operators connect to the lamp drivers, over a Unix socket or
 * loopback TCP. Clients are untrusted: lines are length-limited and validated, a node may command
 * only the signal groups that the intersection description assigns to it, and a client that stops
 * reading is disconnected.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { issueSecret, type SocketAddress, type SocketSecret } from '../platform/local-socket.ts';
import { readProcessMetrics, type TimerLag } from '../platform/process-metrics.ts';
import {
  DRIVER_COMMANDS,
  DRIVER_FEATURES,
  HAS_RUN,
  REAL_LAMPS,
  STORE_VERSION,
  UNREAD,
} from '../protocol/cabinet/driver-features.ts';
import type { Lamps } from '../protocol/cabinet/lamp.ts';
import type { LampsClear } from '../protocol/cabinet/lamp-driver-lines.ts';
import {
  type LampsEnter,
  type LampsFallback,
  type LampsFlash,
  type LampsInput,
  type LampsKeys,
  type LampsLoad,
  type LampsSequence,
  type LampsShowing,
  type LampsStatus,
  type LineFromDriver,
  type LineFromNode,
  parseLineFromNode,
  serialiseLampLine,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import { digestOf } from '../protocol/digest.ts';
import type { Intersection } from '../protocol/district/district.ts';
import { nodesOf } from '../protocol/district/queries.ts';
import { buildRefusal } from './blocked-driver.ts';
import type { CommandRecordStore } from './command-record.ts';
import {
  authoriseClear,
  authoriseCommand,
  type ConnectedClient,
  type OperatorAuthenticator,
} from './connected-client.ts';
import { type DescriptionSource, loadDescription } from './description-loader.ts';
import { createDriver, type Driver } from './driver.ts';
import { describeFallbackStart } from './fallback-report.ts';
import { type AnyHardware, describeMissingBulbs } from './hardware/hardware.ts';
import { type HardwareLock, lockHardware } from './hardware/hardware-lock.ts';
import { LampOutput } from './hardware/lamp-output.ts';
import { isReal } from './hardware/simulated-hardware.ts';
import { CabinetError } from './host/address.ts';
import type { DriverClock } from './host/driver-timer.ts';
import { readSocketLines } from './host/lines.ts';
import { MonitoredSocket, waitForPreviousDriver } from './host/monitored-socket.ts';
import { CabinetInputs } from './inputs.ts';
import { type DriverKeys, splitRecords } from './key-transfer.ts';
import { type Latch, type MaybePromise, type StartUpRead, whenResolved } from './latch.ts';

/** Maximum number of concurrent connections. */
const CLIENTS_MAX = 256;
/** Maximum size of a client's send buffer. A client that exceeds it is disconnected. */
const UNREAD_BYTES_MAX = 262_144;
/** Number of malformed lines after which a client is disconnected. */
const MALFORMED_LINES_MAX = 100;
/** Time that a client has to present the secret, where one is required (`local-socket.ts`). */
const SECRET_TIMEOUT_MS = 10_000;
const NO_SECRET_REASON =
  'missing or wrong secret; run the client as the same user as the lamp driver';
const TECHNICIAN_REASON = 'a technician switched the signals to flash at the cabinet';

export interface CabinetOptions {
  readonly intersections: readonly Intersection[];
  /**
   * A monotonic clock shared by all drivers on the host, so that timestamps remain valid after a
   * restart.
   */
  readonly clock: DriverClock;
  /** Returns milliseconds since the Unix epoch. The value must never decrease. */
  readonly timestamp: () => number;
  /**
   * Authenticates operators who request to clear a latched fault. If this option is omitted or no
   * operator key is configured, any client other than a node may clear latched faults.
   */
  readonly operators?: OperatorAuthenticator | undefined;
  /** Receives the key records that nodes pass on. Omitted if the driver runs without keys. */
  readonly keys?: DriverKeys | undefined;
  /** A reason to refuse everything that could lead to a green, and to refuse clearing a latch. */
  readonly blocked?: string | undefined;
  /**
   * Loads the persisted fault latch of an intersection. Called only after the previous driver
   * process has stopped controlling the lamps.
   */
  readonly latchOf: (intersection: string) => MaybePromise<Latch>;
  /**
   * Opens the driver's own copies of an intersection's description. Called together with `latchOf`.
   * If this option is omitted, the description cannot change while the driver runs.
   */
  readonly descriptionsOf?: (intersection: Intersection) => MaybePromise<DescriptionSource>;
  /** Returns the record that outlasts this driver. If there is none, a restart forgets all commands. */
  readonly commandRecordOf?: (intersection: string) => CommandRecordStore | undefined;
  /** Tells whether the latch and the description are known yet. If omitted, they are. */
  readonly startUpReadOf?: (intersection: string) => StartUpRead;
  /** Called when a running driver has loaded another description. */
  readonly onLoaded?: (intersection: Intersection) => void;
  /**
   * Returns the hardware of an intersection, or undefined if the intersection has no hardware on
   * this host. Throws a `CabinetError` if some of its outputs are missing.
   */
  readonly hardwareOf?: (intersection: Intersection) => AnyHardware | undefined;
  /**
   * Called on every lamp change with the new lamp states and two timestamps: `t` (Unix time) and
   * `nowMs` (monotonic time).
   */
  readonly show: (
    intersection: string,
    line: Omit<LampsShowing, 'type' | 'intersection'> & { byFallback?: boolean },
  ) => void;
  readonly report: (report: Report) => void;
  /** The timer lag of this process, which is included in status replies. */
  readonly lateness?: TimerLag;
}

/**
 * A message from a lamp driver to the operator. `kind` is `refused` for a rejected command or
 * protocol message, and `error` for anything else, such as a latched fault or a host suspension.
 */
export interface Report {
  readonly kind: 'error' | 'refused';
  readonly intersection?: string;
  readonly message: string;
}

export interface Cabinet {
  readonly drivers: ReadonlyMap<string, Driver>;
  /** Returns the number of connected clients that are registered as nodes. */
  countRegisteredNodes(): number;
  /**
   * Discards all earlier commands after a host suspension, during which the monotonic clock did not
   * advance.
   */
  handleSuspension(byMs: number): void;
  /** Stops listening and leaves all signal heads red, or dark by order. The drivers must be stopped first. */
  close(): Promise<void>;
}

/**
 * Starts listening, then starts the drivers. If a previous driver is still shutting down, waits for
 * it first. Throws a `CabinetError` if another driver listens at the same address or controls the
 * same outputs.
 */
export const openCabinet = async (
  address: SocketAddress,
  options: CabinetOptions,
): Promise<Cabinet> => {
  const server = new CabinetServer(options);
  await server.open(address);
  return server;
};

class CabinetServer implements Cabinet {
  readonly drivers = new Map<string, Driver>();
  readonly #server: Server;
  #socket: MonitoredSocket | undefined;
  #secret: SocketSecret | undefined;
  #lock: HardwareLock | undefined;
  readonly #files: string[] = [];
  readonly #inputs = new Map<string, CabinetInputs>();
  readonly #options: CabinetOptions;
  readonly #clients = new Set<ConnectedClient>();
  readonly #outputs = new Map<string, LampOutput>();
  /** The intersections whose lamps are real. */
  readonly #real = new Set<string>();
  readonly #descriptions = new Map<string, DescriptionSource>();
  /** The intersections whose district file is being read. At most one read runs for each. */
  readonly #loading = new Set<string>();

  constructor(options: CabinetOptions) {
    this.#options = options;
    this.#server = createServer((socket) => this.#accept(socket));
    this.#server.maxConnections = CLIENTS_MAX;
    options.keys?.onStored(() => {
      for (const client of this.#clients) this.#reportKeys(client);
    });
  }

  async open(address: SocketAddress): Promise<void> {
    const served = this.#options.intersections.map(({ id }) => id).join(', ');
    const report = (message: string) => this.#options.report({ kind: 'error', message });
    this.#openHardware();
    if ('path' in address) await waitForPreviousDriver(address.path, served, report);
    this.#lock = await lockHardware(this.#files, { served, report });
    const { intersections, latchOf, descriptionsOf } = this.#options;
    try {
      for (const intersection of intersections) {
        const source = await descriptionsOf?.(intersection);
        if (source) this.#descriptions.set(intersection.id, source);
      }
      const latches = await Promise.all(
        intersections.map(
          async (intersection) => [intersection, await latchOf(intersection.id)] as const,
        ),
      );
      this.#socket = await MonitoredSocket.open({ server: this.#server, address, served, report });
      this.#secret = issueSecret(address);
      this.#start(latches);
    } catch (error) {
      void this.#socket?.close();
      this.#lock.release();
      throw error;
    }
  }

  #openHardware(): void {
    const { intersections, clock, hardwareOf } = this.#options;
    for (const intersection of intersections) {
      const { id } = intersection;
      const hardware = hardwareOf?.(intersection);
      if (!hardware) continue;
      const missing = describeMissingBulbs(intersection.groups, hardware);
      if (missing !== undefined) throw new CabinetError(`${id}: ${missing}`);
      if (isReal(hardware)) this.#real.add(id);
      this.#files.push(...(hardware.files ?? []));
      const onFault = (reason: string, lamps: Lamps = {}) => {
        // Check for conflicting lamps first, so that a conflict is recorded as the cause of the
        // latched fault in preference to other faults.
        this.drivers.get(id)?.checkSensedLamps(lamps);
        this.drivers.get(id)?.fail(reason);
      };
      this.#outputs.set(id, new LampOutput({ intersection, clock, hardware, onFault }));
    }
  }

  #start(latches: readonly (readonly [Intersection, Latch])[]): void {
    const { clock, report } = this.#options;
    for (const [intersection, latch] of latches) {
      const { id } = intersection;
      const read = this.#options.startUpReadOf?.(id);
      const getStoredState = () => ({
        previous: this.#descriptions.get(id)?.last(),
        unread: read?.unread,
      });
      const driver = createDriver({
        intersection,
        clock,
        latch,
        commands: this.#options.commandRecordOf?.(id),
        show: (...shown) => this.#show(id, ...shown),
        report: (message) => report({ kind: 'error', intersection: id, message }),
        fault: () => this.#outputs.get(id)?.fault(),
        ...getStoredState(),
        onFirstGreen: (shown) => this.#descriptions.get(id)?.remember(shown),
        onFallback: () =>
          report({ kind: 'error', intersection: id, message: describeFallbackStart(id) }),
        onLoaded: () => {
          this.#outputs.get(id)?.redescribe(driver.intersection);
          this.#disconnectNodes(id);
          this.#options.onLoaded?.(driver.intersection);
        },
      });
      this.drivers.set(id, driver);
      read?.onChange(() => {
        driver.updateStoredState(getStoredState());
        // The features of real lamps depend on the stored state, so the nodes must ask again.
        if (read.unread === undefined && this.#real.has(id)) this.#disconnectNodes(id);
      });
      this.#outputs.get(id)?.start();
      const onChange = (input: LampsInput) => this.#broadcastInput(id, input);
      this.#inputs.set(id, new CabinetInputs({ intersection, clock, onChange }));
    }
  }

  /** Makes the nodes compare digests again, and drops the commands that are still in flight. */
  #disconnectNodes(intersection: string): void {
    for (const { socket, registrations } of this.#clients) {
      if (registrations.has(intersection)) socket.destroy();
    }
  }

  countRegisteredNodes(): number {
    return [...this.#clients].filter(({ registrations }) => registrations.size > 0).length;
  }

  handleSuspension(byMs: number): void {
    // Drop all connections, because any buffered commands were sent before the host was suspended.
    // Nodes that were also suspended must reconnect.
    for (const { socket } of this.#clients) socket.destroy();
    for (const output of this.#outputs.values()) output.handleSuspension(byMs);
    for (const driver of this.drivers.values()) driver.handleSuspension(byMs);
  }

  async close(): Promise<void> {
    for (const [id, output] of this.#outputs)
      output.close({ staysDark: this.drivers.get(id)?.staysDark() === true });
    this.#lock?.release();
    for (const { socket } of this.#clients) socket.destroy();
    this.#secret?.remove();
    await this.#socket?.close();
  }

  #show(
    intersection: string,
    lamps: Lamps,
    nowMs: number,
    byOrder: boolean,
    byFallback: boolean,
  ): void {
    const t = this.#options.timestamp();
    const line = { t, nowMs, lamps, ...(byOrder && { byOrder }) };
    this.#options.show(intersection, { ...line, ...(byFallback && { byFallback }) });
    for (const client of this.#clients) {
      if (client.registrations.has(intersection) || client.subscriptions.has(intersection)) {
        this.#send(client, { type: 'lamps.showing', intersection, ...line });
      }
    }
    // Notify the clients before switching the hardware. A hardware fault synchronously triggers a
    // second lamp change, and clients must receive the two changes in order.
    const isLatched = this.drivers.get(intersection)?.status().mode === 'latched';
    this.#outputs.get(intersection)?.show(lamps, nowMs, { isLatched });
  }

  #accept(socket: Socket): void {
    const client: ConnectedClient = {
      socket,
      registrations: new Map(),
      subscriptions: new Set(),
      malformedCount: 0,
    };
    this.#clients.add(client);
    socket.on('error', (error) => {
      // A failed system call means that the client has gone, not that it has sent something invalid.
      if (!('syscall' in error)) this.#reject(client, error.message);
    });
    socket.on('close', () => {
      this.#clients.delete(client);
      for (const [id, { incarnation }] of client.registrations)
        this.drivers.get(id)?.handleDisconnect(incarnation);
    });
    let awaitedSecret = this.#secret;
    if (awaitedSecret) socket.setTimeout(SECRET_TIMEOUT_MS, () => socket.destroy());
    readSocketLines(socket, (text) => {
      if (awaitedSecret) {
        if (awaitedSecret.matches(text)) {
          awaitedSecret = undefined;
          socket.setTimeout(0);
        } else {
          this.#reject(client, NO_SECRET_REASON);
          socket.destroy();
        }
        return;
      }
      const line = parseLineFromNode(text);
      if (line) this.#receive(client, line);
      else this.#rejectMalformed(client);
    });
  }

  #receive(client: ConnectedClient, line: LineFromNode): void {
    const nowMs = this.#options.clock.now();
    // `clock.now()` also checks for a host suspension, which closes all connections.
    if (client.socket.destroyed) return;
    if (line.type === 'lamps.time') {
      this.#send(client, { type: 'lamps.time', id: line.id, nowMs });
      return;
    }
    if (line.type === 'lamps.process') {
      const isEnding = [...this.drivers.values()].some((driver) => driver.isStopping());
      this.#send(client, { type: 'lamps.process', pid: process.pid, isEnding });
      return;
    }
    if (line.type === 'lamps.status') {
      this.#send(client, this.#buildStatus(nowMs));
      return;
    }
    const driver = this.drivers.get(line.intersection);
    if (!driver)
      this.#reject(client, `this driver does not serve intersection ${line.intersection}`);
    else if (this.#refuseIfBlocked(client, line)) return;
    else if (line.type === 'lamps.features') this.#sendFeatures(client, line.intersection);
    else if (line.type === 'lamps.storeVersion') {
      if (client.registrations.has(line.intersection))
        this.#options.commandRecordOf?.(line.intersection)?.update({ storeVersion: line.version });
    } else if (line.type === 'lamps.load') void this.#handleLoad(client, line, driver);
    else if (line.type === 'lamps.enter') this.#register(client, line, driver);
    else if (line.type === 'lamps.fallback') this.#handleFallback(client, line, driver);
    else if (line.type === 'lamps.schedule') this.#sendSchedule(client, driver);
    else if (line.type === 'lamps.latch') {
      driver.latchAfterGreens(TECHNICIAN_REASON);
      this.#send(client, this.#buildStatus(nowMs));
    } else if (line.type === 'lamps.sequence' || line.type === 'lamps.flash') {
      this.#handleCommand(client, line, driver);
    } else if (line.type === 'lamps.clear') this.#handleClear(client, line, driver);
    else if (line.type === 'lamps.keys') this.#handleKeys(client, line);
    else if (line.type === 'lamps.input') this.#handleInput(client, line);
    else if (line.type === 'lamps.watch') this.#subscribe(client, line.intersection, driver);
    else {
      const registration = client.registrations.get(line.intersection);
      if (registration) driver.leave(registration.node, line.incarnation);
      client.registrations.delete(line.intersection);
    }
  }

  #refuseIfBlocked(client: ConnectedClient, line: LineFromNode): boolean {
    const refusal = buildRefusal(line, this.#options.blocked);
    if (refusal) this.#send(client, refusal);
    return refusal !== undefined;
  }

  #sendFeatures(client: ConnectedClient, intersection: string): void {
    const { storeVersion } = this.#options.commandRecordOf?.(intersection)?.read() ?? {};
    const line = { intersection, features: this.#listFeatures(intersection) };
    this.#send(client, { type: 'lamps.features', ...line, ...(storeVersion && { storeVersion }) });
  }

  #listFeatures(intersection: string): string[] {
    const hasFile = this.#descriptions.get(intersection)?.readFile !== undefined;
    return [
      ...DRIVER_FEATURES,
      ...DRIVER_COMMANDS.filter((name) => name !== 'reload' || hasFile),
      ...(this.#real.has(intersection) ? [REAL_LAMPS, ...this.#describePast(intersection)] : []),
    ];
  }

  #describePast(intersection: string): string[] {
    const { startUpReadOf, commandRecordOf } = this.#options;
    if (startUpReadOf?.(intersection).unread !== undefined) return [UNREAD];
    const record = commandRecordOf?.(intersection)?.read();
    return record ? [STORE_VERSION, ...(record.hasRun ? [HAS_RUN] : [])] : [];
  }

  async #handleLoad(client: ConnectedClient, line: LampsLoad, driver: Driver): Promise<void> {
    const { intersection, digest } = line;
    const answer = (refused: string | undefined) =>
      this.#send(client, { type: 'lamps.loading', intersection, ...(refused && { refused }) });
    if (!client.registrations.has(intersection))
      return answer('not registered: send lamps.enter first');
    // Even if the load fails, the cycle belongs to a description that the node no longer runs.
    driver.dropFallback();
    if (this.#loading.has(intersection)) return answer(undefined);
    this.#loading.add(intersection);
    const refused = await loadDescription(driver, this.#descriptions.get(intersection), digest);
    this.#loading.delete(intersection);
    answer(refused);
  }

  #buildStatus(nowMs: number): LampsStatus {
    const lateMs = this.#options.lateness?.maxMs(nowMs) ?? 0;
    const intersections = [...this.drivers].map(([intersection, driver]) => ({
      intersection,
      ...driver.status(),
      hasNode: [...this.#clients].some(({ registrations }) => registrations.has(intersection)),
    }));
    return { type: 'lamps.status', process: readProcessMetrics(lateMs), intersections };
  }

  #register(client: ConnectedClient, line: LampsEnter, driver: Driver): void {
    const { node, intersection } = line;
    if (!nodesOf(driver.intersection).includes(node)) {
      this.#reject(client, `${node} does not serve ${intersection}`);
      return;
    }
    client.registrations.set(intersection, line);
    const nowMs = this.#options.clock.now();
    const digest = digestOf(driver.intersection);
    const last = driver.lastAcceptedFrom(node);
    this.#send(client, {
      type: 'lamps.entered',
      intersection,
      digest,
      nowMs,
      ...(last && { last }),
    });
    this.#sendLamps(client, intersection, driver);
    for (const input of this.#inputs.get(intersection)?.listActive() ?? [])
      this.#send(client, input);
  }

  #sendLamps(client: ConnectedClient, intersection: string, driver: Driver): void {
    const nowMs = this.#options.clock.now();
    const lamps = driver.lamps();
    const t = this.#options.timestamp();
    const byOrder = driver.status().ordered !== undefined && { byOrder: true };
    this.#send(client, { type: 'lamps.showing', intersection, t, nowMs, lamps, ...byOrder });
  }

  /**
   * Sets a cabinet input (a preemption or a pedestrian call) and subscribes the client to the
   * intersection's lamp changes.
   */
  #handleInput(client: ConnectedClient, line: LampsInput): void {
    const { intersection } = line;
    const refused = this.#inputs.get(intersection)?.set(line);
    const driver = this.drivers.get(intersection);
    if (refused !== undefined || !driver) {
      this.#reject(client, refused ?? `this driver does not serve intersection ${intersection}`);
      return;
    }
    this.#subscribe(client, intersection, driver);
  }

  #subscribe(client: ConnectedClient, intersection: string, driver: Driver): void {
    client.subscriptions.add(intersection);
    this.#sendLamps(client, intersection, driver);
  }

  #broadcastInput(intersection: string, input: LampsInput): void {
    for (const client of this.#clients) {
      if (client.registrations.has(intersection)) this.#send(client, input);
    }
  }

  #handleCommand(client: ConnectedClient, line: LampsSequence | LampsFlash, driver: Driver): void {
    const { intersection, incarnation, counter } = line;
    const registration = client.registrations.get(intersection);
    const execute = () =>
      line.type === 'lamps.flash'
        ? driver.flash(registration?.node ?? '', line)
        : driver.accept(line);
    const refused = authoriseCommand(client, line, driver) ?? execute().refused;
    const last =
      refused !== undefined && registration && driver.lastAcceptedFrom(registration.node);
    this.#send(client, {
      type: 'lamps.answer',
      intersection,
      incarnation,
      counter,
      ...(refused !== undefined && { refused }),
      ...(last && { last }),
    });
    if (refused !== undefined) {
      const sender = registration?.node ?? 'an unregistered client';
      const message = `command ${incarnation}.${counter} from ${sender}: ${refused}`;
      this.#options.report({ kind: 'refused', intersection, message });
    }
  }

  #handleFallback(client: ConnectedClient, line: LampsFallback, driver: Driver): void {
    const { intersection } = line;
    const node = client.registrations.get(intersection)?.node ?? '';
    const refused =
      authoriseCommand(client, line, driver) ?? driver.setFallback(node, line).refused;
    if (line.cycle)
      this.#send(client, { type: 'lamps.armed', intersection, ...(refused && { refused }) });
  }

  #sendSchedule(client: ConnectedClient, driver: Driver): void {
    const line = { type: 'lamps.schedule' as const, intersection: driver.intersection.id };
    const schedule = driver.readSchedule();
    this.#send(client, { ...line, ...(schedule && { schedule }) });
  }

  #handleClear(client: ConnectedClient, line: LampsClear, driver: Driver): void {
    const { intersection } = line;
    const { refused, nonce } = authoriseClear(client, line, this.#options.operators);
    if (nonce !== undefined) {
      this.#send(client, { type: 'lamps.prove', intersection, nonce });
      return;
    }
    void whenResolved(refused === undefined ? driver.clear() : { refused }, (cleared) =>
      this.#send(client, { type: 'lamps.cleared', intersection, ...cleared }),
    );
  }

  #handleKeys(client: ConnectedClient, { intersection, text }: LampsKeys): void {
    if (!client.registrations.has(intersection)) {
      this.#reject(client, 'not registered: send lamps.enter first');
      return;
    }
    const isFirst = client.begunRecord === undefined;
    const { records, begun } = splitRecords(client.begunRecord ?? '', text);
    client.begunRecord = begun;
    if (records.length > 0) this.#options.keys?.add(records);
    this.#send(client, { type: 'lamps.keysReceived', intersection });
    if (isFirst) this.#reportKeys(client);
  }

  #reportKeys(client: ConnectedClient): void {
    const { keys, blocked } = this.#options;
    const digest = keys?.storedDigest;
    // A blocked driver may get keys when its files are corrected, so it confirms nothing.
    const isUnknown = blocked !== undefined || (keys !== undefined && digest === undefined);
    if (isUnknown || client.begunRecord === undefined) return;
    for (const intersection of client.registrations.keys())
      this.#send(client, { type: 'lamps.keysStored', intersection, ...(digest && { digest }) });
  }

  #rejectMalformed(client: ConnectedClient): void {
    client.malformedCount += 1;
    this.#reject(client, `malformed line (${client.malformedCount} on this connection)`);
    if (client.malformedCount >= MALFORMED_LINES_MAX) client.socket.destroy();
  }

  #reject(client: ConnectedClient, reason: string): void {
    this.#send(client, { type: 'lamps.refused', reason });
    this.#options.report({ kind: 'refused', message: reason });
  }

  #send({ socket }: ConnectedClient, line: LineFromDriver): void {
    if (socket.destroyed) return;
    socket.write(serialiseLampLine(line));
    if (socket.writableLength > UNREAD_BYTES_MAX) socket.destroy();
  }
}
