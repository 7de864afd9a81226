/**
 * Schemas of the queries that remote operators send to a district's gateway, and of the responses.
 * Each query has one response and no server stores it, so the client fails immediately if there is
 * no responder.
 *
 * Responses contain the same events that an observer inside the district receives, so the same CLI
 * commands work locally and over NATS.
 */

import { hashSchema, RECORDS_MAX } from '../../protocol/cluster/key-records.ts';
import { nameSchema } from '../../protocol/cluster/log-commands.ts';
import { facts } from '../../protocol/district/events/local-events.ts';
import { type Message, messages } from '../../protocol/district/events/messages.ts';
import { type State, stateSchema } from '../../protocol/district/log/log-commands.ts';
import { orderSchema } from '../../protocol/district/log/operator-orders.ts';
import { count, extendSchema, type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';

/** Maximum number of buffered events per response. A client sends another query to get the rest. */
export const EVENT_BATCH_MAX = 2_000;
/**
 * Maximum size of a response's event list. Some responses contain the latest messages of every
 * node.
 */
const EVENTS_MAX = 10_000;

/** Schema of a short identifier, such as a gateway name or a random request id. */
export const tokenSchema = Type.String({ minLength: 1, maxLength: 64 });

export const querySchema = Type.Object({
  /** Random request id, which prevents an earlier response from being replayed for this query. */
  id: tokenSchema,
  /**
   * The name of the gateway that must respond. A district may have two gateways; a client's
   * queries for discovery and revocations omit this field and reach both.
   */
  gateway: Type.Optional(tokenSchema),
  about: Type.Enum([
    /** Discovers a gateway, and reports whether it accepts operator commands. */
    'gateway',
    /** Fetches the district's replicated state and the current lamp statuses. */
    'state',
    /** Fetches the events after sequence number `after`. Long-polls briefly if there are none. */
    'news',
    /** Fetches the status messages of the nodes. */
    'nodes',
    /** Requests a nonce for one operator command. */
    'number',
    /** Fetches the revocations of keys, and the grants of the administrators who signed them. */
    'revocations',
  ]),
  after: Type.Optional(count),
  /**
   * True if the client can sign operator commands. Set in a gateway discovery query only if the
   * client intends to send such commands.
   */
  orders: Type.Optional(Type.Enum(['signed', 'unsigned'])),
});
export type GatewayQuery = Static<typeof querySchema>;

/** The types of node messages that the gateway relays. */
export const RELAYED_TYPES = [
  ...(['phases.tell', 'node.alarms', 'node.forecast'] as const),
  ...(['membership.announce', 'detector.beat'] as const),
];
export type RelayedMessage = Extract<Message, { type: (typeof RELAYED_TYPES)[number] }> & {
  readonly from: string;
  readonly group: string;
  readonly incarnation: number;
  /** Time since the gateway received this message from the node, in milliseconds. */
  readonly agoMs: number;
};

const messageSchema = Type.Unsafe<RelayedMessage>(
  Type.Union(
    RELAYED_TYPES.map((type) =>
      Type.Object({
        ...messages[type].payload.properties,
        type: Type.Literal(type),
        from: nameSchema,
        group: Type.String({ maxLength: 200 }),
        incarnation: count,
        agoMs: Type.Number({ minimum: 0 }),
      }),
    ),
  ),
);
const entrySchema = Type.Union([
  extendSchema(facts['replica.committed'], { type: Type.Literal('replica.committed') }),
  extendSchema(facts['replica.restored'], { type: Type.Literal('replica.restored') }),
]);
export type RelayedEvent = RelayedMessage | Static<typeof entrySchema>;

const eventBatchFields = {
  /** Sequence number of the last event that the response covers. */
  last: count,
  leader: Type.Optional(nameSchema),
  events: Type.Array(Type.Unsafe<RelayedEvent>(Type.Union([messageSchema, entrySchema])), {
    maxItems: EVENTS_MAX,
  }),
};

/** Validators for responses. Any client with publish permission can send an arbitrary response. */
export const responseChecks = {
  gateway: schemaCheck(
    Type.Object({
      gateway: tokenSchema,
      /** The reason why the gateway would reject this client's commands. */
      objection: Type.Optional(Type.String({ maxLength: 1000 })),
      /** The ids of the revocations that the gateway knows, if it has a key of its own. */
      revocations: Type.Optional(Type.Array(hashSchema, { maxItems: RECORDS_MAX })),
    }),
  ),
  state: schemaCheck(
    Type.Object({
      ...eventBatchFields,
      state: Type.Unsafe<State>(stateSchema),
      /** The overrides that result if all known entries are committed, if they differ. */
      tentativeOrders: Type.Optional(Type.Array(orderSchema)),
    }),
  ),
  /**
   * The lost-events flag (`isLost`) is set if events were evicted from the buffer before the client
   * fetched them.
   */
  news: schemaCheck(
    Type.Object({ ...eventBatchFields, isLost: Type.Optional(Type.Literal(true)) }),
  ),
  nodes: schemaCheck(
    Type.Object({ messages: Type.Array(messageSchema, { maxItems: EVENTS_MAX }) }),
  ),
  number: schemaCheck(Type.Object({ number: tokenSchema })),
  revocations: schemaCheck(
    Type.Object({ records: Type.Array(Type.String(), { maxItems: 2 * RECORDS_MAX }) }),
  ),
  order: schemaCheck(Type.Object({ index: Type.Optional(count), term: Type.Optional(count) })),
};
export type GatewayResponses = {
  [K in keyof typeof responseChecks]: (typeof responseChecks)[K] extends {
    isValid: (value: unknown) => value is infer T;
  }
    ? T
    : never;
};

/** Validator for the error response, which the gateway may send in reply to any query. */
export const errorResponseCheck = schemaCheck(
  Type.Object({
    refusal: Type.String({ maxLength: 100_000 }),
    /** The code of the leader's refusal, if it has one. */
    code: Type.Optional(tokenSchema),
    /** True if the error is temporary and the client should retry. */
    isBusy: Type.Optional(Type.Literal(true)),
    /** True if the command was proposed and may still be committed. */
    isUnknown: Type.Optional(Type.Literal(true)),
  }),
);
