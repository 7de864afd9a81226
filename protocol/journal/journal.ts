/**
 * The journal: a record of what happened, one JSON object a line. Other programs read it, so its
 * fields must not change.
 */

import { type AlarmChange, alarmFields } from '../alarms.ts';
import { lampSchema } from '../cabinet/lamp.ts';
import { type Fact, facts } from '../cluster/event.ts';
import { recordOf, type Static, Type } from '../schema.ts';
import { type RoadsTold, roadsFields, type TrafficTold, trafficFields } from './traffic-lines.ts';

/** Identifies a message among all messages of its sender. */
export const messageId = (incarnation: number, counter: number): string =>
  `${incarnation}.${counter}`;

/** Local events without a `fact` line: they have another kind of line, or are of no use to readers. */
export const UNTOLD: ReadonlySet<string> = new Set([
  'wire.said',
  'wire.repeated',
  'wire.refused',
  'storage.written',
  'clock.due',
  'membership.sighted',
  'lamps.shown',
  'sensors.read',
  'arrivals.expected',
  'replica.appended',
]);

const common = {
  t: Type.Number({
    description: 'Time in milliseconds since the Unix epoch; in simulations, virtual milliseconds.',
  }),
  node: Type.String({ description: 'The node that the line is about.' }),
};
const text = Type.String();
const count = Type.Integer({ minimum: 0 });
const bytes = count;
const id = Type.String({
  description:
    'Id of the message: the incarnation of its sender, a dot, and the counter of the message.',
});
const message = { type: text, peer: text, id, bytes };
const cause = Type.Optional(
  Type.String({ description: 'The message that caused this: its sender, a space, its id.' }),
);

const factSchema = Type.Union(
  Object.entries(facts)
    .filter(([type]) => !UNTOLD.has(type))
    .map(([type, schema]) => Type.Object({ type: Type.Literal(type), ...schema.properties })),
);

/** What nodes report about themselves in messages. */
const seenFields = {
  incarnation: Type.Optional(count),
  group: Type.Optional(text),
  leader: Type.Optional(text),
  term: Type.Optional(count),
  commit: Type.Optional(count),
  phi: Type.Optional(
    Type.Number({ description: 'φ of the node’s silence, as measured by the observer.' }),
  ),
  stage: Type.Optional(text),
  mode: Type.Optional(text),
  plan: Type.Optional(text),
};
const seenSchema = Type.Object(seenFields);
/** What an observer knows of a node from its messages. */
export type Seen = Static<typeof seenSchema>;

export const journalTable = {
  /**
   * The lamps of the signal groups that a node serves at an intersection. The lamp driver writes a
   * line at every change, even after the node has died. `node` is the node that serves the
   * intersection; at a shared intersection it is the intersection's id.
   */
  lamps: Type.Object({
    ...common,
    kind: Type.Literal('lamps'),
    intersection: text,
    nowMs: Type.Optional(
      Type.Number({
        description: 'Time on the monotonic clock of the lamp driver’s host. In milliseconds.',
      }),
    ),
    lamps: recordOf(lampSchema),
    byOrder: Type.Optional(
      Type.Boolean({ description: 'Whether they flash or are dark because people ordered it.' }),
    ),
  }),
  /** A fact: something that a machine of the node, or one of its connections, has established. */
  fact: Type.Object({
    ...common,
    kind: Type.Literal('fact'),
    event: factSchema,
    groupMs: Type.Optional(
      Type.Number({
        description: 'With `timekeeper.synced`: the group’s time now. In milliseconds.',
      }),
    ),
    cause,
  }),
  /** A message was received and accepted. */
  heard: Type.Object({ ...common, kind: Type.Literal('heard'), ...message }),
  /**
   * A message was received again and dropped. At most 20 of these lines are written in a second.
   */
  repeated: Type.Object({ ...common, kind: Type.Literal('repeated'), ...message }),
  /** A message was sent. `peer` is `all` for multicast, and `HOST:PORT` where no node is known. */
  said: Type.Object({
    ...common,
    kind: Type.Literal('said'),
    ...message,
    contents: Type.Optional(
      Type.Object({}, { description: 'Content of the message, if the journal includes contents.' }),
    ),
    cause,
  }),
  /** A machine entered a state. The machine `node` supervises the others. */
  state: Type.Object({
    ...common,
    kind: Type.Literal('state'),
    machine: text,
    value: Type.Unknown({
      description: 'The state: a name, or an object with the value of each region.',
    }),
    cause,
  }),
  /**
   * Something from outside was rejected: a message, a contract or a description. A reason is
   * written at most once a second; its next line says how often it came meanwhile.
   */
  refused: Type.Object({
    ...common,
    kind: Type.Literal('refused'),
    reason: text,
    code: Type.Optional(
      Type.String({
        description:
          'The kind of rejection. Programs should match this, because the wording of `reason` may change.',
      }),
    ),
    peer: Type.Optional(text),
  }),
  /**
   * Something that an operator should know. With the node `city`, it is a deliberate fault, of a
   * simulation or from the page of `greenwave up`, such as `cut n1 → n2`.
   */
  error: Type.Object({ ...common, kind: Type.Literal('error'), message: text }),
  /**
   * The node's list of standing alarms has changed: something is wrong (`raised`), an operator knows
   * of it (`acknowledged`, with `by`), or it is over (`ended`).
   */
  alarm: Type.Object({
    ...common,
    kind: Type.Literal('alarm'),
    standing: Type.Enum(['raised', 'acknowledged', 'ended']),
    ...alarmFields,
    by: Type.Optional(text),
  }),
  /**
   * `greenwave up` started the process of a node or saw it end, or a signal stopped or continued
   * it.
   */
  process: Type.Object({
    ...common,
    kind: Type.Literal('process'),
    standing: Type.Enum(['started', 'ended', 'stopped', 'continued']),
    pid: Type.Optional(Type.Integer({ minimum: 0 })),
    how: Type.Optional(text),
  }),
  /**
   * What `greenwave watch` knows of a node from its messages: it is `there`, or `gone` from the
   * view.
   */
  seen: Type.Object({
    ...common,
    kind: Type.Literal('seen'),
    by: Type.String({ description: 'The observer that knows this from messages.' }),
    standing: Type.Enum(['there', 'gone']),
    ...seenFields,
  }),
  /**
   * The roads of the simulated traffic, once, before the first `traffic` line. The node is
   * `traffic`.
   */
  roads: Type.Object({ ...common, kind: Type.Literal('roads'), ...roadsFields }),
  /**
   * A second of simulated traffic, or a step of SUMO under `greenwave up --sumo`. Beyond 1000
   * vehicles, only every second line has `vehicles`; beyond 2000, every third.
   */
  traffic: Type.Object({ ...common, kind: Type.Literal('traffic'), ...trafficFields }),
  /**
   * The last line of `greenwave up`. `findings` lists what was unsafe, and `traffic` sums up the
   * traffic.
   */
  summary: Type.Object({
    ...common,
    kind: Type.Literal('summary'),
    unsafe: Type.Integer({ minimum: 0 }),
    seconds: Type.Number(),
  }),
} as const;

export const journalSchema = Type.Union(Object.values(journalTable), { title: 'Journal line' });

type Common = { t: number; node: string };
type Carried = { type: string; peer: string; id: string; bytes: number };
type Caused = { cause?: string };
/** A line as Greenwave writes it. */
export type JournalLine = Common &
  (
    | {
        kind: 'lamps';
        intersection: string;
        nowMs?: number;
        lamps: Record<string, Static<typeof lampSchema>>;
        byOrder?: boolean;
      }
    | ({ kind: 'fact'; event: Fact; groupMs?: number } & Caused)
    | ({ kind: 'heard' | 'repeated' } & Carried)
    | ({ kind: 'said'; contents?: object } & Carried & Caused)
    | ({ kind: 'state'; machine: string; value: unknown } & Caused)
    | { kind: 'refused'; reason: string; code?: string; peer?: string }
    | { kind: 'error'; message: string }
    | ({ kind: 'alarm' } & Omit<AlarmChange, 'node'>)
    | {
        kind: 'process';
        standing: 'started' | 'ended' | 'stopped' | 'continued';
        pid?: number;
        how?: string;
      }
    | ({ kind: 'seen'; by: string; standing: 'there' | 'gone' } & Seen)
    | ({ kind: 'roads' } & RoadsTold)
    | ({ kind: 'traffic' } & TrafficTold)
    | { kind: 'summary'; unsafe: number; seconds: number }
  );
