/**
 * A simulated cabinet: the real lamp driver, running on the clock of the cabinet's host, and its
 * connections to nodes. Like a real driver, it keeps running when its node stalls or crashes.
 */
import type { LampHandlers, OpenLamps } from '../../actors/district/io/lamps.ts';
import { createDriver, type Driver } from '../../cabinet/driver.ts';
import { CabinetInputs } from '../../cabinet/inputs.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { DRIVER_FEATURES } from '../../protocol/cabinet/driver-features.ts';
import { isGreen, isOutOfService, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { LampsInput } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { parseRefusalCode } from '../../protocol/cabinet/latch-refusal.ts';
import { isNewerSequence, type LastSequence } from '../../protocol/cluster/incarnation.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';
import { LampCommandChecker } from '../checks/lamp-command-checker.ts';
import type { HostClock } from './simulated-host.ts';

/** Latency between two processes on the same host. */
const LATENCY_MS = 0.2;
/** The time that the driver needs to accept a node's connection and synchronise clocks with it. */
const HANDSHAKE_MS = 5;
/** The time by which a lamp change may miss its sequence, because a node corrects its clock. */
const TOLERANCE_MS = 300;

/**
 * The cause of a lamp change outside normal operation: the hardware watchdog or an operator
 * override.
 */
export interface LampChangeCause {
  /** True if the lamp hardware set the state while the driver was suspended. */
  readonly byHardware: boolean;
  /** True if an operator override switched the lamps to flashing or dark. */
  readonly byOrder: boolean;
  /** True if the driver is playing its fallback cycle. */
  readonly byFallback?: boolean;
}

export interface CabinetOptions {
  readonly intersection: Intersection;
  readonly clock: HostClock;
  readonly onLampsChanged: (lamps: Lamps, by: LampChangeCause) => void;
  readonly report: (message: string) => void;
  /** Called if the driver refuses or alters a sequence that no fault has delayed. */
  readonly onDisobeyed: (message: string) => void;
}

const UNLIT: ReadonlySet<Lamp> = new Set(['red', 'dark', 'flashingRed']);

interface Connection {
  readonly enqueue: (handle: () => void) => void;
  readonly handlers: LampHandlers;
  isOpen: boolean;
}

export class Cabinet {
  readonly #clock: HostClock;
  readonly #driver: Driver;
  readonly #intersection: string;
  readonly #isShared: boolean;
  readonly #inputs: CabinetInputs;
  readonly #onLampsChanged: CabinetOptions['onLampsChanged'];
  readonly #onDisobeyed: CabinetOptions['onDisobeyed'];
  readonly #commands = new LampCommandChecker();
  /**
   * A late command, a suspension or a restart leaves the node with an outdated view of the lamps.
   * It has caught up once the driver has accepted a sequence, and has then started a green.
   */
  #view: 'current' | 'outdated' | 'accepted' = 'current';
  #shown: Lamps = {};
  #isHardwareFlashing = false;
  /**
   * True while the lamp driver is resuming after a host suspension. During this time the driver may
   * switch to flashing immediately, as the hardware watchdog would have done.
   */
  #isResuming = false;
  readonly #connections = new Set<Connection>();

  constructor({ intersection, clock, onLampsChanged, report, onDisobeyed }: CabinetOptions) {
    this.#onDisobeyed = onDisobeyed;
    this.#clock = clock;
    this.#intersection = intersection.id;
    this.#isShared = isShared(intersection);
    this.#inputs = new CabinetInputs({
      intersection,
      clock,
      onChange: (input) => {
        for (const connection of this.#connections)
          this.#send(connection, () => connection.handlers.input(input));
      },
    });
    this.#onLampsChanged = onLampsChanged;
    this.#driver = createDriver({
      intersection,
      clock,
      latch: memoryLatch(),
      show: (lamps, nowMs, byOrder, byFallback) => {
        this.#checkLamps(lamps, nowMs, byFallback);
        this.#applyUnlessFlashing(lamps, { byOrder, byFallback });
        for (const connection of this.#connections)
          this.#send(connection, () => connection.handlers.shown(lamps));
      },
      report,
    });
  }

  /** Activates or deactivates a cabinet input. */
  input(input: Omit<LampsInput, 'type' | 'intersection'>): void {
    this.#inputs.set({ type: 'lamps.input', intersection: this.#intersection, ...input });
  }

  /**
   * Returns a function that connects a node process to the lamp driver. `enqueue` delivers the
   * driver's messages to that process's event loop.
   */
  openFor =
    (enqueue: (handle: () => void) => void): OpenLamps =>
    ({ node, incarnation }, handlers) => {
      const connection: Connection = { enqueue, handlers, isOpen: true };
      let counter = 0;
      const sendCommand = (execute: () => { refused?: string }, ticket: number | undefined) => {
        const commandId = { incarnation, counter };
        const send = () => {
          const { refused } = execute();
          const last = this.#driver.lastAcceptedFrom(node);
          if (last && isNewerSequence(last, commandId)) {
            this.#send(connection, () => handlers.outlived(last.incarnation));
          } else if (refused !== undefined) {
            this.#send(connection, () => handlers.refused(refused, parseRefusalCode(refused)));
          } else if (ticket !== undefined) this.#send(connection, () => handlers.accepted(ticket));
        };
        this.#clock.setTimeout(send, LATENCY_MS);
      };
      const completeHandshake = () => {
        if (!connection.isOpen) return;
        this.#connections.add(connection);
        const last = this.#driver.lastAcceptedFrom(node);
        if (last && isNewerSequence(last, { incarnation, counter })) {
          this.#send(connection, () => handlers.outlived(last.incarnation));
          return;
        }
        this.#send(connection, () =>
          handlers.ready({ boundMs: 0, features: [...DRIVER_FEATURES, 'fallback', 'handover'] }),
        );
        const lamps = this.#driver.lamps();
        this.#send(connection, () => handlers.shown(lamps));
        for (const input of this.#inputs.listActive())
          this.#send(connection, () => handlers.input(input));
      };
      this.#clock.setTimeout(completeHandshake, HANDSHAKE_MS);
      return {
        show: ({ timelines, notAfterMs, ticket, bridge, resumes }) => {
          counter += 1;
          const handover = { ...(bridge && { bridge }), ...(resumes && { resumes }) };
          const sequence = { incarnation, counter, notAfterMs, timelines, ...handover };
          sendCommand(() => this.#accept(node, sequence), ticket);
        },
        flash: ({ lamps, untilMs, ticket }) => {
          counter += 1;
          const order = { incarnation, counter, lamps, untilMs };
          sendCommand(() => {
            this.#commands.release();
            return this.#driver.flash(node, order);
          }, ticket);
        },
        setFallback: (cycle) => {
          counter += 1;
          const command = { incarnation, counter, ...(cycle && { cycle, continues: true }) };
          this.#clock.setTimeout(() => {
            const { refused } = this.#driver.setFallback(node, command);
            if (cycle) this.#send(connection, () => handlers.armed?.(refused));
          }, LATENCY_MS);
        },
        requestSchedule: () => {
          this.#clock.setTimeout(() => {
            const schedule = this.#driver.readSchedule();
            this.#send(connection, () => handlers.scheduled?.(schedule));
          }, LATENCY_MS);
          return true;
        },
        leave: () => {
          this.#clock.setTimeout(() => this.#driver.leave(node, incarnation), LATENCY_MS);
        },
        close: () => {
          connection.isOpen = false;
          this.#connections.delete(connection);
          this.#clock.setTimeout(() => this.#driver.handleDisconnect(incarnation), LATENCY_MS);
        },
      };
    };

  #accept(node: string, sequence: Parameters<Driver['accept']>[0]): { refused?: string } {
    const nowMs = this.#clock.now();
    const { incarnation = sequence.incarnation } = this.#driver.lastAcceptedFrom(node) ?? {};
    if (nowMs > sequence.notAfterMs || incarnation !== sequence.incarnation)
      this.#view = 'outdated';
    const answer = this.#commands.offer(sequence.timelines, nowMs, () =>
      this.#driver.accept(sequence),
    );
    if (answer.refused === undefined) {
      if (this.#view === 'outdated') this.#view = 'accepted';
    } else if (this.#view === 'current') this.#onDisobeyed(`refused: ${answer.refused}`);
    return answer;
  }

  #checkLamps(lamps: Lamps, nowMs: number, byFallback = false): void {
    if (byFallback) this.#commands.release();
    const altered = this.#commands.check(lamps, nowMs, TOLERANCE_MS);
    if (altered && this.#view === 'current') this.#onDisobeyed(altered);
    const hasStarted = Object.keys(lamps).some(
      (id) => isGreen(lamps[id]) && !isGreen(this.#shown[id]),
    );
    if (hasStarted && !altered && this.#view === 'accepted') this.#view = 'current';
    // The nodes of a shared intersection leave it to each driver to time its exit from flash.
    if (this.#isShared && Object.values(lamps).some(isOutOfService)) this.#view = 'outdated';
    this.#shown = lamps;
  }

  /** Returns the last command that the driver accepted from a node. */
  lastWordOf(node: string): LastSequence | undefined {
    return this.#driver.lastAcceptedFrom(node);
  }

  /**
   * Switches to flashing red, as the hardware watchdog does while the host and its driver are
   * suspended.
   */
  flash(): void {
    this.#isHardwareFlashing = true;
    const groups = Object.keys(this.#driver.lamps());
    const red = Object.fromEntries(groups.map((group) => [group, 'flashingRed' as const]));
    this.#onLampsChanged(red, { byHardware: true, byOrder: false });
  }

  /**
   * Resumes the driver after a suspension of `byMs` milliseconds. The driver handles the suspension
   * before any other event.
   */
  wake(byMs: number): void {
    this.#isResuming = true;
    this.#view = 'outdated';
    this.#commands.release();
    this.#driver.handleSuspension(byMs);
    this.#isResuming = false;
  }

  /**
   * Applies the driver's output, unless the hardware watchdog has switched the lamps to flashing.
   * The hardware returns control to the driver once the driver outputs only red or dark lamps.
   */
  #applyUnlessFlashing(lamps: Lamps, cause: Omit<LampChangeCause, 'byHardware'>): void {
    if (Object.values(lamps).every((lamp) => UNLIT.has(lamp))) this.#isHardwareFlashing = false;
    if (!this.#isHardwareFlashing)
      this.#onLampsChanged(lamps, { byHardware: this.#isResuming, ...cause });
  }

  #send(connection: Connection, handle: () => void): void {
    this.#clock.setTimeout(() => {
      if (connection.isOpen) connection.enqueue(handle);
    }, LATENCY_MS);
  }
}
