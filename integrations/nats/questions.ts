/**
 * What operators at the centre ask of a district, and how its gateway answers. Each question has one
 * answer, and nothing is kept: when nobody answers, the asker knows at once.
 *
 * Answers have what an observer in the district receives, so that the same commands work over both
 * ways.
 */
import { facts, type Message, messages } from '../../protocol/cluster/event.ts';
import { nameSchema, type State, stateSchema } from '../../protocol/cluster/log-commands.ts';
import { extended, type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';

/** The most events of the past in one answer. Whoever asks for more asks again. */
export const NEWS_MAX = 2_000;
/** What each node told last is in some answers, too. */
const EVENTS_MAX = 10_000;

const count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
/** The name of a gateway, or something random. */
export const tokenSchema = Type.String({ minLength: 1, maxLength: 64 });

export const questionSchema = Type.Object({
  /** Random, so that no earlier answer fits this question. */
  id: tokenSchema,
  /** Who is asked. A district may have two gateways; the first question is for both. */
  gateway: Type.Optional(tokenSchema),
  about: Type.Enum([
    /** Who answers, and whether it takes orders. */
    'gateway',
    /** What the district has agreed on, and what its lamps follow. */
    'state',
    /** What happened after the event `after`. While that is nothing, the answer waits a moment. */
    'news',
    /** What nodes say of themselves. */
    'nodes',
    /** A number for one order. */
    'number',
  ]),
  after: Type.Optional(count),
  /** For `gateway`: whether the asker wants to order, and whether it can sign. */
  orders: Type.Optional(Type.Enum(['signed', 'unsigned'])),
});
export type Question = Static<typeof questionSchema>;

/** The messages of nodes that are passed on. */
export const RELAYED = [
  ...(['phases.tell', 'node.alarms', 'node.forecast'] as const),
  ...(['membership.announce', 'detector.beat'] as const),
];
export type RelayedMessage = Extract<Message, { type: (typeof RELAYED)[number] }> & {
  readonly from: string;
  readonly group: string;
  readonly incarnation: number;
  /** How long ago the gateway received it. In milliseconds. */
  readonly agoMs: number;
};

const messageSchema = Type.Unsafe<RelayedMessage>(
  Type.Union(
    RELAYED.map((type) =>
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
  extended(facts['replica.committed'], { type: Type.Literal('replica.committed') }),
  extended(facts['replica.restored'], { type: Type.Literal('replica.restored') }),
]);
export type RelayedEvent = RelayedMessage | Static<typeof entrySchema>;

const newsFields = {
  /** The number of the last event that the answer covers. */
  last: count,
  leader: Type.Optional(nameSchema),
  events: Type.Array(Type.Unsafe<RelayedEvent>(Type.Union([messageSchema, entrySchema])), {
    maxItems: EVENTS_MAX,
  }),
};

/** Whoever can publish there can answer anything, so everything received is checked. */
export const answerChecks = {
  gateway: schemaCheck(
    Type.Object({
      gateway: tokenSchema,
      /** Why it would not take orders of this asker. */
      objection: Type.Optional(Type.String({ maxLength: 1000 })),
    }),
  ),
  state: schemaCheck(Type.Object({ ...newsFields, state: Type.Unsafe<State>(stateSchema) })),
  /** Events that the asker has missed are `lost` when there were too many. */
  news: schemaCheck(Type.Object({ ...newsFields, isLost: Type.Optional(Type.Literal(true)) })),
  nodes: schemaCheck(
    Type.Object({ messages: Type.Array(messageSchema, { maxItems: EVENTS_MAX }) }),
  ),
  number: schemaCheck(Type.Object({ number: tokenSchema })),
  order: schemaCheck(Type.Object({ index: Type.Optional(count), term: Type.Optional(count) })),
};
export type Answers = {
  [K in keyof typeof answerChecks]: (typeof answerChecks)[K] extends {
    isValid: (value: unknown) => value is infer T;
  }
    ? T
    : never;
};

/** Instead of any answer. */
export const refusalCheck = schemaCheck(
  Type.Object({
    refusal: Type.String({ maxLength: 100_000 }),
    /** The same question may have another answer soon. */
    isBusy: Type.Optional(Type.Literal(true)),
  }),
);
