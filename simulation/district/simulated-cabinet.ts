/**
 * A simulated cabinet: the real lamp driver, running on the clock of the cabinet's host, and its
 * connections to nodes. Like a real driver, it keeps running when its node stalls or crashes.
 */
import type { LampHandlers, OpenLamps } from '../../actors/lamps.ts';
import { createDriver, type Driver } from '../../cabinet/driver.ts';
import { Inputs } from '../../cabinet/inputs.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { LampsInput } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { parseRefusalCode } from '../../protocol/cabinet/latch-refusal.ts';
import { isLater, type LastSequence } from '../../protocol/cluster/incarnation.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { HostClock } from './simulated-host.ts';

/** Latency between two processes on the same host. */
const LATENCY_MS = 0.2;
/** The time that the driver needs to accept a node's connection and synchronise clocks with it. */
const ENTER_MS = 5;

/** The cause of a lamp state that does not come from a node's sequence. */
export interface ShownBy {
  /** True if the lamp hardware set the state while the driver was suspended. */
  readonly byHardware: boolean;
  /** True if an operator override switched the lamps to flashing or dark. */
  readonly byOrder: boolean;
}

export interface CabinetOptions {
  readonly intersection: Intersection;
  readonly clock: HostClock;
  readonly shown: (lamps: Lamps, by: ShownBy) => void;
  readonly report: (message: string) => void;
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
  readonly #inputs: Inputs;
  readonly #shown: CabinetOptions['shown'];
  #isFlashed = false;
  /**
   * True while the driver resumes from a suspension. It may then flash immediately, as the hardware
   * would have done.
   */
  #isWaking = false;
  readonly #connections = new Set<Connection>();

  constructor({ intersection, clock, shown, report }: CabinetOptions) {
    this.#clock = clock;
    this.#intersection = intersection.id;
    this.#inputs = new Inputs({
      intersection,
      clock,
      tell: (input) => {
        for (const connection of this.#connections)
          this.#send(connection, () => connection.handlers.input(input));
      },
    });
    this.#shown = shown;
    this.#driver = createDriver({
      intersection,
      clock,
      latch: memoryLatch(),
      show: (lamps, _, byOrder) => {
        this.#showUnlessFlashed(lamps, byOrder);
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
   * Returns the lamp connection factory for a process. `enqueue` delivers the driver's messages to
   * that process's event loop.
   */
  openFor =
    (enqueue: (handle: () => void) => void): OpenLamps =>
    ({ node, incarnation }, handlers) => {
      const connection: Connection = { enqueue, handlers, isOpen: true };
      let counter = 0;
      const command = (obey: () => { refused?: string }, ticket: number | undefined) => {
        const word = { incarnation, counter };
        const send = () => {
          const { refused } = obey();
          const last = this.#driver.lastWordOf(node);
          if (last && isLater(last, word)) {
            this.#send(connection, () => handlers.outlived(last.incarnation));
          } else if (refused !== undefined) {
            this.#send(connection, () => handlers.refused(refused, parseRefusalCode(refused)));
          } else if (ticket !== undefined) this.#send(connection, () => handlers.accepted(ticket));
        };
        this.#clock.setTimeout(send, LATENCY_MS);
      };
      const enter = () => {
        if (!connection.isOpen) return;
        this.#connections.add(connection);
        const last = this.#driver.lastWordOf(node);
        if (last && isLater(last, { incarnation, counter })) {
          this.#send(connection, () => handlers.outlived(last.incarnation));
          return;
        }
        this.#send(connection, () => handlers.ready({ boundMs: 0 }));
        const lamps = this.#driver.lamps();
        this.#send(connection, () => handlers.shown(lamps));
        for (const input of this.#inputs.standing())
          this.#send(connection, () => handlers.input(input));
      };
      this.#clock.setTimeout(enter, ENTER_MS);
      return {
        show: ({ timelines, notAfterMs, ticket }) => {
          counter += 1;
          const sequence = { incarnation, counter, notAfterMs, timelines };
          command(() => this.#driver.accept(sequence), ticket);
        },
        flash: ({ lamps, untilMs, ticket }) => {
          counter += 1;
          const order = { incarnation, counter, lamps, untilMs };
          command(() => this.#driver.flash(node, order), ticket);
        },
        leave: () => {
          this.#clock.setTimeout(() => this.#driver.leave(node, incarnation), LATENCY_MS);
        },
        close: () => {
          connection.isOpen = false;
          this.#connections.delete(connection);
        },
      };
    };

  /** Returns the last command that the driver accepted from a node. */
  lastWordOf(node: string): LastSequence | undefined {
    return this.#driver.lastWordOf(node);
  }

  /**
   * Switches to flashing red, as the hardware watchdog does while the host and its driver are
   * suspended.
   */
  flash(): void {
    this.#isFlashed = true;
    const groups = Object.keys(this.#driver.lamps());
    const red = Object.fromEntries(groups.map((group) => [group, 'flashingRed' as const]));
    this.#shown(red, { byHardware: true, byOrder: false });
  }

  /**
   * Resumes the driver after a suspension of `byMs` milliseconds. The driver handles the suspension
   * before any other event.
   */
  wake(byMs: number): void {
    this.#isWaking = true;
    this.#driver.suspended(byMs);
    this.#isWaking = false;
  }

  /**
   * Applies the driver's output, unless the hardware is flashing. The hardware follows the driver
   * again once the driver shows only red or dark lamps.
   */
  #showUnlessFlashed(lamps: Lamps, byOrder: boolean): void {
    if (Object.values(lamps).every((lamp) => UNLIT.has(lamp))) this.#isFlashed = false;
    if (!this.#isFlashed) this.#shown(lamps, { byHardware: this.#isWaking, byOrder });
  }

  #send(connection: Connection, handle: () => void): void {
    this.#clock.setTimeout(() => {
      if (connection.isOpen) connection.enqueue(handle);
    }, LATENCY_MS);
  }
}
