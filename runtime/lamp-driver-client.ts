/**
 * Connects a node to the lamp driver of its intersection, over the driver's socket.
 */
import type { LampHandlers, OpenLamps } from '../actors/lamps.ts';
import type { Door } from '../cabinet/address.ts';
import { connectLamps } from '../cabinet/client.ts';
import type { LampsShowing } from '../protocol/cabinet/lamp-driver-lines.ts';
import { parseRefusalCode } from '../protocol/cabinet/latch-refusal.ts';
import type { Show } from '../protocol/cluster/event.ts';
import { isLater, type LastSequence } from '../protocol/cluster/incarnation.ts';

/**
 * Margin added to the measured clock error bound before it is reported to the node. It absorbs slow
 * responses on a busy host. An improved bound is reported only if it is better by at least this
 * margin.
 */
const BOUND_ROOM_MS = 10;

/** Options for {@link lampsAt}: the lamp driver's address and optional hooks. */
export interface LampDoor {
  /** The socket address on which the lamp driver listens. */
  readonly door: Door;
  /** Called with each lamp state that the driver reports, including the driver's timestamp. */
  readonly shown?: (line: LampsShowing) => void;
  /** Returns the node's monotonic time in milliseconds. Defaults to `performance.now`. */
  readonly now?: () => number;
}

/**
 * Creates the `lamps` option for a node that uses a lamp driver in another process. The connection
 * is retried until the driver is available. Errors are never thrown; they are reported through the
 * `lost`, `refused` and `outlived` handlers.
 *
 * @param options The driver's socket address and optional hooks.
 * @returns A function that connects each incarnation of the node to the driver.
 * @example
 * ```ts
 * const lamps = lampsAt({ door: { path: '/run/greenwave/lamps.sock' } });
 * await runNode({ district, id: 'n1', lamps, ended: console.error });
 * ```
 */
export const lampsAt =
  ({ door, shown, now = () => performance.now() }: LampDoor): OpenLamps =>
  (who, handlers) => {
    const { node, intersection, incarnation, digest } = who;
    const readiness = new Readiness(handlers);
    let counter = 0;
    let hasLeft = false;
    /** The most recent command for which the node requested a confirmation. */
    let asked: { readonly counter: number; readonly ticket: number } | undefined;
    /**
     * Returns true, and notifies the node, if the driver has accepted a newer incarnation of this
     * node.
     */
    const isOutlived = (last: LastSequence | undefined): boolean => {
      if (!last || hasLeft || !isLater(last, { incarnation, counter })) return false;
      readiness.lose(
        `the lamp driver has accepted a newer incarnation of ${node} (${last.incarnation})`,
      );
      handlers.outlived(last.incarnation);
      return true;
    };
    const client = connectLamps({
      door,
      node,
      intersection,
      incarnation,
      now,
      heard: {
        entered: (line) => {
          if (isOutlived(line.last)) return;
          if (line.digest === digest) readiness.gain(client.synced()?.boundMs ?? 0);
          else
            readiness.mismatch('the lamp driver has a different description of the intersection');
        },
        compared: () => readiness.compared(client.synced()?.boundMs ?? Number.POSITIVE_INFINITY),
        answer: (line) => {
          if (isOutlived(line.last)) return;
          if (line.refused !== undefined)
            handlers.refused(line.refused, parseRefusalCode(line.refused));
          else if (asked && line.counter === asked.counter) handlers.accepted(asked.ticket);
        },
        showing: (line) => {
          shown?.(line);
          handlers.shown(line.lamps);
        },
        input: ({ input, group, active }) => handlers.input({ input, group, active }),
        refused: (reason) => handlers.refused(reason),
        lost: (reason) => readiness.lose(reason),
      },
    });
    const command = (
      { ticket, boundMs = Number.POSITIVE_INFINITY }: Pick<Show, 'ticket' | 'boundMs'>,
      send: () => boolean,
    ) => {
      counter += 1;
      if (ticket !== undefined) asked = { counter, ticket };
      const knownMs = client.synced()?.boundMs ?? 0;
      if (knownMs > boundMs) {
        // The command assumes a tighter clock error bound than the current one. Report the current
        // bound instead of sending it, so that the node plans again.
        readiness.changed(knownMs);
      } else if (!send()) handlers.refused('the lamp driver is not connected');
    };
    return {
      show: ({ timelines, notAfterMs, ...word }) =>
        command(word, () => client.send({ counter, timelines, notAfterMs })),
      flash: ({ lamps, untilMs, ...word }) =>
        command(word, () => client.flash({ counter, lamps, untilMs })),
      leave: () => {
        hasLeft = true;
        client.leave();
      },
      close: () => client.close(),
    };
  };

/** Notifies the node when the driver's availability or the clock error bound changes. */
class Readiness {
  readonly #handlers: LampHandlers;
  #told: 'nothing' | 'ready' | 'lost' | 'rejected' = 'nothing';
  /** The clock error bound that was last reported to the node. */
  #boundMs = 0;

  constructor(handlers: LampHandlers) {
    this.#handlers = handlers;
  }

  gain(measuredMs: number): void {
    if (this.#told === 'ready') return;
    this.#told = 'ready';
    this.#tell(measuredMs);
  }

  /**
   * Reports an improved clock error bound. Otherwise a node that started on a busy host would keep
   * its first, imprecise bound forever.
   */
  compared(measuredMs: number): void {
    const isBetter = roomy(measuredMs) + BOUND_ROOM_MS <= this.#boundMs;
    if (isBetter) this.changed(measuredMs);
  }

  changed(measuredMs: number): void {
    if (this.#told === 'ready') this.#tell(measuredMs);
  }

  lose(reason: string): void {
    if (this.#told === 'lost' || this.#told === 'rejected') return;
    this.#told = 'lost';
    this.#handlers.lost(reason);
  }

  /**
   * Reports that the driver has a different description of the intersection, even if the driver was
   * already reported as lost.
   */
  mismatch(reason: string): void {
    if (this.#told === 'rejected') return;
    this.#told = 'rejected';
    this.#handlers.lost(reason, 'descriptionMismatch');
  }

  #tell(measuredMs: number): void {
    this.#boundMs = roomy(measuredMs);
    this.#handlers.ready({ boundMs: this.#boundMs });
  }
}

const roomy = (measuredMs: number): number => Math.ceil(measuredMs) + BOUND_ROOM_MS;
