/** Defines the cluster's requests, with which a machine invokes a side effect. */
import type { Command } from './log-commands.ts';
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
export type Send<M extends { type: string } = Message> = Audience & {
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
/** Request to the replica to append `command` to the log. The response is `replica.answered`. */
export type AppendRequest<C = Command> = {
  type: 'replica.request';
  owner: string;
  ticket: number;
  command: C;
};
/**
 * Request to read the committed state without appending a log entry. The response is
 * `lease.answered`.
 */
export type LeaseReadRequest = { type: 'lease.ask'; owner: string; ticket: number };
export type Request = Send | Write | Reset | WakeRequest | AppendRequest | LeaseReadRequest;
