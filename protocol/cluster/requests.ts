/** Defines the requests, with which a machine invokes a side effect. */
import type { lampSchema } from '../cabinet/lamp.ts';
import type { Bridge } from '../cabinet/lamp-driver-lines.ts';
import type { Command } from '../district/log/log-commands.ts';
import type { Static } from '../schema.ts';
import type { Message } from './messages.ts';
import type { VoteRefusalCode } from './reason-codes.ts';

/** A peer's id, or the address of a process that may not be known by its id. */
export type Recipient = string | { host: string; port: number };

/** A recipient, or every process on a host. */
type Listener = Recipient | { host: string };

/** Limits the copies of a routine broadcast with seed peers. On multicast, everybody receives it. */
export interface Audience {
  /** The only processes that need the message. */
  neededBy?: readonly Listener[];
  /** The processes that would learn nothing from the message. */
  knownTo?: readonly Listener[];
}

/**
 * Request to send a message to all nodes, to a peer by id, or to the address of a node that is not
 * yet known.
 */
export type Send<M extends Message = Message> = Audience & {
  type: 'wire.send';
  to: Recipient;
  message: M;
  /** Why the message refuses a vote or pre-vote. It is journaled, but not sent. */
  refusal?: VoteRefusalCode;
};
/** The broadcast recipient id, which addresses all nodes. A node must not use it as its own id. */
export const ALL = '*';

/**
 * Request for a durable write. The response is `storage.written` with the same `owner` and request
 * id (`ticket`).
 */
export type Write = {
  type: 'storage.write';
  owner: string;
  ticket: number;
  puts: { key: string; value: unknown }[];
  /**
   * A range of keys to delete before the batch's new values (`puts`) are written. The range
   * includes `from` and excludes `until`.
   */
  removes: { from: string; until: string }[];
};
/**
 * Request to clear the store, assign it a new id and write the given key-value pairs (`puts`), as
 * one atomic and durable operation. The response is `storage.written`. Afterwards, the node
 * performs no more writes and sends no more messages until it restarts.
 */
export type Reset = {
  type: 'storage.reset';
  owner: string;
  ticket: number;
  puts: { key: string; value: unknown }[];
};
/**
 * Sets a timer that emits `clock.due` when the node's clock reaches `atMs`. A later request with
 * the same id replaces the timer.
 */
export type WakeRequest = { type: 'clock.wake'; id: string; atMs: number };
/** Request for the time of day. The response is `clock.told`. */
export type TimeOfDayRequest = { type: 'clock.ask' };
/**
 * Request to the lamp driver to execute a schedule of lamp states for each signal group. Timestamps
 * refer to the node's clock.
 */
export type ShowLampsRequest = {
  type: 'lamps.show';
  /** Request id, which `lamps.accepted` echoes. */
  ticket?: number;
  /**
   * Maximum permitted error of the node's estimate of the lamp driver's clock. If the estimate is
   * less accurate than this, the lamp sequence is not sent, and a `lamps.ready` event reports the
   * current error bound.
   */
  boundMs?: number;
  notAfterMs: number;
  timelines: Record<string, { lamp: Static<typeof lampSchema>; untilMs: number }[]>;
  /**
   * An operator override that replaces the scheduled lamp states. The lamp driver terminates all
   * greens, then flashes the lamps or switches them off. The override lasts until `untilMs` or
   * until the next lamp command.
   */
  flash?: Flash;
  /** The way from the end of this sequence into the fallback cycle. */
  bridge?: Bridge;
  /** True if the sequence continues from the driver's schedule, and so replaces a fallback cycle. */
  resumes?: boolean;
};
export interface Flash {
  /**
   * The lamp state during an operator override. The value `red` means flashing red, which is shown
   * until all other cabinets of a shared intersection have stopped their normal signal cycle.
   */
  lamps: 'amber' | 'dark' | 'red';
  untilMs: number;
}
/** Request to the replica to append `command` to the log. The response is `replica.answered`. */
export type AppendRequest = {
  type: 'replica.request';
  owner: string;
  ticket: number;
  command: Command;
};
/**
 * Request to read the committed state without appending a log entry. The response is
 * `lease.answered`.
 */
export type LeaseReadRequest = { type: 'lease.ask'; owner: string; ticket: number };
/** Request to the lamp driver client to disconnect gracefully. */
export type LeaveLampsRequest = { type: 'lamps.leave' };
export type Request =
  | Send
  | Write
  | Reset
  | WakeRequest
  | TimeOfDayRequest
  | ShowLampsRequest
  | AppendRequest
  | LeaseReadRequest
  | LeaveLampsRequest;

const requests: Record<Request['type'], true> = {
  'wire.send': true,
  'storage.write': true,
  'storage.reset': true,
  'clock.wake': true,
  'clock.ask': true,
  'lamps.show': true,
  'lamps.leave': true,
  'replica.request': true,
  'lease.ask': true,
};
/** Returns true if the event type is a request, and false for messages and local events. */
export const isRequest = (type: string): boolean => Object.hasOwn(requests, type);
