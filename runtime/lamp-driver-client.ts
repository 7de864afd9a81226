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
 * By how many milliseconds the clock comparison may become less precise than the node was told,
 * because a busy host answers slowly, or more precise, before the node is told again.
 */
const BOUND_ROOM_MS = 10;

/** Where a lamp driver listens, and who else receives what it shows. */
export interface LampDoor {
  readonly door: Door;
  /** Receives what the driver shows, with its own time stamp. */
  readonly shown?: (line: LampsShowing) => void;
  /** The node's monotonic clock; the process's own by default. In milliseconds. */
  readonly now?: () => number;
}

/**
 * Connects to a lamp driver, and retries until it is there. Never throws: problems are reported as
 * `lost`, `refused` or `outlived`.
 */
export const lampsAt =
  ({ door, shown, now = () => performance.now() }: LampDoor): OpenLamps =>
  (who, handlers) => {
    const { node, intersection, incarnation, digest } = who;
    const readiness = new Readiness(handlers);
    let counter = 0;
    let hasLeft = false;
    /** The last sequence whose result the node wants to know. */
    let asked: { readonly counter: number; readonly ticket: number } | undefined;
    /**
     * Whether the driver follows a later incarnation of this node than the present one; if so,
     * reports it.
     */
    const isOutlived = (last: LastSequence | undefined): boolean => {
      if (!last || hasLeft || !isLater(last, { incarnation, counter })) return false;
      readiness.lose(`the lamp driver heeds a later life of ${node} (${last.incarnation})`);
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
          else readiness.mismatch('the lamp driver guards another description of the intersection');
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
        // The node planned for a more precise clock. It receives the present precision and plans
        // again.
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

/**
 * Reports whether the driver is there and how precisely its clock is known, whenever that changes.
 */
class Readiness {
  readonly #handlers: LampHandlers;
  #told: 'nothing' | 'ready' | 'lost' | 'rejected' = 'nothing';
  /** The precision that the node was last told. */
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
   * Without this, a node that started on a busy host would keep its first, imprecise comparison for
   * ever.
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

  /** Reports a driver with a different description, even if it was already reported as lost. */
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
