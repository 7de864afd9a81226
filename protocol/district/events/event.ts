/**
 * The union types of the events of a district's node. They have the names of the cluster's unions
 * (`cluster/event.ts`), and contain those, with a district's commands and state.
 */
import type * as Cluster from '../../cluster/event.ts';
import type { State } from '../log/log-commands.ts';
import type { facts } from './local-events.ts';
import type { Message, MessageType } from './messages.ts';
import type { Request } from './requests.ts';

export type FactType = keyof typeof facts;

/** A received message, with its sender and its arrival time. */
export type InboundMessage<M extends Message = Message> = Cluster.InboundMessage<M>;
/**
 * A local event, as emitted by a machine or an I/O actor. Local events never leave the node.
 * `docs/reference/journal.md` describes the local events that are written to the journal.
 */
export type Fact = Cluster.FactsOf<typeof facts, State>;
/**
 * Any event on a node's event bus: a received message, a local event or a request. `at` is its time
 * on the node's monotonic clock, in milliseconds.
 */
export type BusEvent = InboundMessage | Cluster.Stamped<Fact> | Cluster.Stamped<Request>;
/** A received message of the given type. */
export type InboundMessageOf<K extends MessageType> = InboundMessage<Cluster.Only<Message, K>>;
/** A timestamped local event of the given type. */
export type FactOf<K extends FactType> = Cluster.Stamped<Cluster.Only<Fact, K>>;
/** Any event that a machine may emit: a local event or a request. */
export type Emitted = Fact | Request;
