/**
 * Actions: what the page may do to a district. A city in the page and a live district have the same
 * list, and each source says which of them it supports.
 */
import { type Static, Type } from '../../protocol/schema.ts';

const name = Type.String({ minLength: 1, maxLength: 200 });
const node = { node: name };
const ratio = Type.Number({ minimum: 0, maximum: 0.9 });

export const actionTable = {
  /** Ends the process as SIGKILL does. */
  kill: Type.Object(node),
  /** Starts a node that is down. */
  restart: Type.Object(node),
  /** Asks a node to stop cleanly. */
  stop: Type.Object(node),
  /** Suspends the process for a while, as SIGSTOP does. */
  stall: Type.Object({ ...node, forS: Type.Number({ minimum: 0.1, maximum: 60 }) }),
  /** Only nodes of the same side reach each other. Nodes that are not named form one more side. */
  partition: Type.Object({ sides: Type.Array(Type.Array(name)) }),
  /** Drops all messages between two nodes, in both directions. */
  cut: Type.Object({ from: name, to: name }),
  /** Delays all messages between two nodes, in both directions. */
  slow: Type.Object({ from: name, to: name, byMs: Type.Number({ minimum: 1, maximum: 2000 }) }),
  /** Ends a cut and a delay between two nodes. */
  mend: Type.Object({ from: name, to: name }),
  /** Ends every cut, delay and partition. */
  heal: Type.Object({}),
  /** Loss and delay of every datagram. */
  weather: Type.Object({
    lossRatio: ratio,
    latencyMsMax: Type.Number({ minimum: 1, maximum: 2000 }),
  }),
  /** The clock of the node's host gains so many microseconds a second. */
  drift: Type.Object({ ...node, ppm: Type.Number({ minimum: -5000, maximum: 5000 }) }),
  /** Preemption: green along a route, at each intersection from when it is needed. */
  preempt: Type.Object({
    route: Type.Array(Type.Object({ intersection: name, group: name }), {
      minItems: 1,
      maxItems: 30,
    }),
    forS: Type.Number({ exclusiveMinimum: 0, maximum: 600 }),
  }),
  /** The traffic demand, where traffic is simulated. In vehicles an hour. */
  demand: Type.Object({ perHour: Type.Number({ minimum: 0, maximum: 100_000 }) }),
} as const;

type ActionTable = typeof actionTable;
export type ActionKind = keyof ActionTable;
export type Action = { [K in ActionKind]: { kind: K } & Static<ActionTable[K]> }[ActionKind];

export const actionSchema = Type.Unsafe<Action>(
  Type.Union(
    Object.entries(actionTable).map(([kind, schema]) =>
      Type.Object(
        { kind: Type.Literal(kind), ...schema.properties },
        { additionalProperties: false },
      ),
    ),
  ),
);
