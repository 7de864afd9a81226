/**
 * The union types of the cluster's events, to which `district/events/event.ts` adds a district's.
 * There are three kinds of event: messages travel between nodes (`messages.ts`), local events stay
 * within a node (`local-events.ts`), and requests invoke a side effect (`requests.ts`).
 *
 * In an event type, the prefix before the dot names a topic, not an owner. To find who emits an
 * event, search for its whole type.
 */

import type { Static, TSchema } from '../schema.ts';
import type { facts } from './local-events.ts';
import type { State } from './log-commands.ts';
import type { Message, MessageType } from './messages.ts';
import type { Request } from './requests.ts';

export type FactType = keyof typeof facts;

/**
 * A received message, as delivered to a state machine. It includes the sender's id, cluster and
 * incarnation, and the arrival time. The sequence number (`counter`) is used only for the journal.
 */
export type InboundMessage<M extends { type: string } = Message> = M & {
  from: string;
  group: string;
  incarnation: number;
  counter?: number;
  bytes: number;
  at: number;
};
/**
 * Extra fields of local events that are passed only between the machines of a node. Journals and
 * inspectors omit these fields (see `withoutState`), because they are very large.
 */
interface InternalFields<S> {
  /**
   * The replicated state after the log entry was applied. The event includes the state so that no
   * machine other than `replica` has to apply commands.
   */
  'replica.committed': { state?: S };
}
type InternalFieldsOf<K, S> = K extends keyof InternalFields<S> ? InternalFields<S>[K] : unknown;
/** The local events of a table, in a cluster with the replicated state `S`. */
export type FactsOf<Table extends Record<string, TSchema>, S> = {
  [K in keyof Table]: { type: K } & Static<Table[K]> & InternalFieldsOf<K, S>;
}[keyof Table];
/**
 * A local event, as emitted by a machine or an I/O actor. Local events never leave the node.
 * `docs/reference/journal.md` describes the local events that are written to the journal.
 */
export type Fact = FactsOf<typeof facts, State>;
/**
 * Returns a copy of the event without the replicated state that is attached to it. Journals and
 * inspectors use this smaller copy.
 */
export const withoutState = <E extends { readonly type: string }>(event: E): E => {
  if (event.type !== 'replica.committed') return event;
  const { state: _, ...rest } = event as E & { state?: unknown };
  return rest as unknown as E;
};
/**
 * An event with the timestamp that the bus adds from the node's monotonic clock, in milliseconds.
 */
export type Stamped<E> = E & { at: number };

/**
 * Any event on a node's event bus: a received message, a local event or a request. `at` is its time
 * on the node's monotonic clock, in milliseconds.
 */
export type BusEvent = InboundMessage | Stamped<Fact> | Stamped<Request>;
/** The members of the event union `E` that have the given type. */
export type Only<E extends { type: string }, Type extends E['type']> = Extract<E, { type: Type }>;
/** A received message of the given type. */
export type InboundMessageOf<K extends MessageType> = InboundMessage<Only<Message, K>>;
/** A timestamped local event of the given type. */
export type FactOf<K extends FactType> = Stamped<Only<Fact, K>>;
/** Any event that a machine may emit: a local event or a request. */
export type Emitted = Fact | Request;
