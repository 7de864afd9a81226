/**
 * Connects a node to the lamp driver of its intersection. The driver is a process of its own, and
 * the caller provides the connection.
 *
 * The node learns that the driver is ready only after `membership.settled`, when no other node
 * answers to the same id; until then it sends no commands. Otherwise a copy of a running node, with
 * a later incarnation, would take the lamps from the running node and only then notice that it is
 * the copy. The price is half a second at every start.
 *
 * Rejected: a driver inside the node's program as the normal case, because it would end with the
 * node. Benches, and controllers with a safety check of their own, may still provide one.
 */
import { fromCallback } from 'xstate';
import type { NodeInput } from '../machines/node.ts';
import type { Lamps } from '../protocol/cabinet/lamp.ts';
import type { BusEvent, Fact, Flash, Only, Show } from '../protocol/cluster/event.ts';
import type { Deliver } from './bus/bus.ts';
import { CabinetInputs } from './cabinet-inputs.ts';

/** The callbacks of a lamp driver. */
export interface LampHandlers {
  /**
   * The driver is connected, and its clock is known to within `boundMs`. Called again when that
   * bound changes.
   */
  ready(known: { boundMs: number }): void;
  /**
   * The connection to the driver is lost. Nothing is commanded until `ready`. Pass `code` if the
   * driver has a different description of the intersection.
   */
  lost(reason: string, code?: 'descriptionMismatch'): void;
  /**
   * What all groups show: once when the driver is ready, and at every change. A node starts no
   * sequence before it knows this.
   */
  shown(lamps: Lamps): void;
  /**
   * An input of the cabinet was set or cleared. Inputs that are set are reported again after each
   * connection.
   */
  input(input: Omit<Only<Fact, 'lamps.input'>, 'type'>): void;
  /** The driver rejected a command. Pass `code` if it is latched, so that the node raises an alarm. */
  refused(reason: string, code?: 'latched'): void;
  /** The driver follows the sequence with this ticket from now on. */
  accepted(ticket: number): void;
  /** The driver knows a later incarnation of this node, `by`, and rejects this one. */
  outlived(by: number): void;
}

/** A node's connection to its lamp driver. */
export interface LampPort {
  /**
   * Sends a sequence. Instants are on the node's clock. If the driver's clock is known less exactly
   * than `boundMs`, nothing is sent and `ready` is called with the present bound.
   */
  show(sequence: Omit<Show, 'type'>): void;
  /**
   * Ends every green, then flashes or turns dark, because people ordered it. A port without it stays
   * at red or flashes as it does without commands.
   */
  flash?(order: Flash & Pick<Show, 'ticket' | 'boundMs'>): void;
  /** A clean stop: the driver continues the accepted sequence to its end. */
  leave(): void;
  close(): void;
}

/**
 * Connects to the lamp driver of an intersection, for this incarnation of the node. Calls no
 * handler before it has returned.
 */
export type OpenLamps = (
  who: { node: string; intersection: string; incarnation: number; digest: string },
  handlers: LampHandlers,
) => LampPort;

export const lampsEvents = [
  'lamps.show',
  'lamps.leave',
  'membership.settled',
  'orders.changed',
] as const;

export const lampsActor = (
  open: OpenLamps,
  digestOf: (value: unknown) => string,
  deliver: Deliver,
) =>
  fromCallback<BusEvent, NodeInput>(({ input, receive }) => {
    const { id: node, incarnation, intersection } = input;
    if (!intersection) return () => {};
    const who = {
      node,
      incarnation,
      intersection: intersection.id,
      digest: digestOf(intersection),
    };
    /**
     * Connecting earlier would let a copy of a node fence off the running one, whose incarnation is
     * earlier.
     */
    let isSure = false;
    let ready: { boundMs: number } | undefined;
    const inputs = new CabinetInputs((input) => deliver({ type: 'lamps.input', ...input }));
    const tellReady = () => {
      if (!isSure || !ready) return;
      deliver({ type: 'lamps.ready', boundMs: ready.boundMs });
      inputs.repeat();
    };
    const port = open(who, {
      ready: (known) => {
        ready = known;
        tellReady();
      },
      lost: (reason, code) => {
        ready = undefined;
        inputs.forget();
        deliver({ type: 'lamps.lost', reason, ...(code && { code }) });
      },
      shown: (lamps) => {
        deliver({ type: 'lamps.shown', lamps });
        inputs.shown(lamps);
      },
      input: (input) => inputs.set(input),
      refused: (reason, code) => deliver({ type: 'lamps.refused', reason, ...(code && { code }) }),
      accepted: (ticket) => deliver({ type: 'lamps.accepted', ticket }),
      outlived: (by) => deliver({ type: 'lamps.outlived', by }),
    });
    receive((event) => {
      try {
        if (event.type === 'membership.settled') {
          isSure = true;
          tellReady();
        }
        if (event.type === 'orders.changed') inputs.order(event.orders);
        // A node that has commanded nothing has nothing to leave; and a copy would end the control
        // of the running node.
        if (event.type === 'lamps.leave' && isSure) port.leave();
        if (event.type !== 'lamps.show') return;
        const { flash, ticket, boundMs } = event;
        const word = {
          ...(ticket !== undefined && { ticket }),
          ...(boundMs !== undefined && { boundMs }),
        };
        if (flash) port.flash?.({ ...flash, ...word });
        else port.show(event);
      } catch (error) {
        // XState cleans up after actors that stop, but not after those that fail.
        port.close();
        throw error;
      }
    });
    return () => port.close();
  });
