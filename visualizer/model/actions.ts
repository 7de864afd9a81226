/**
 * The actions that the web UI can perform on a district. In-browser simulations and live districts
 * share this list, and each data source declares which actions it supports.
 */
import { type Static, type TObject, Type } from '../../protocol/schema.ts';

export const nameSchema = Type.String({ minLength: 1, maxLength: 200 });
const node = { node: nameSchema };
const ratioSchema = Type.Number({ minimum: 0, maximum: 0.9 });

export const actionTable = {
  /** Terminates the node's process immediately, like SIGKILL. */
  kill: Type.Object(node),
  /** Starts a node that is down. */
  restart: Type.Object(node),
  /** Shuts a node down gracefully. */
  stop: Type.Object(node),
  /** Suspends the node's process for `forS` seconds, like SIGSTOP. */
  stall: Type.Object({ ...node, forS: Type.Number({ minimum: 0.1, maximum: 60 }) }),
  /**
   * Partitions the network into sets of nodes that can communicate only within their own set.
   * Unlisted nodes form one additional set.
   */
  partition: Type.Object({ sides: Type.Array(Type.Array(nameSchema)) }),
  /** Drops all messages between two nodes, in both directions. */
  cut: Type.Object({ from: nameSchema, to: nameSchema }),
  /** Delays all messages between two nodes, in both directions. */
  slow: Type.Object({
    from: nameSchema,
    to: nameSchema,
    byMs: Type.Number({ minimum: 1, maximum: 2000 }),
  }),
  /** Restores the link between two nodes by removing any injected cut or delay. */
  mend: Type.Object({ from: nameSchema, to: nameSchema }),
  /** Removes all injected cuts, delays and partitions. */
  heal: Type.Object({}),
  /** Sets the network conditions: the loss ratio and maximum latency for all datagrams. */
  weather: Type.Object({
    lossRatio: ratioSchema,
    latencyMsMax: Type.Number({ minimum: 1, maximum: 2000 }),
  }),
  /** Sets the drift of the node's host clock, in microseconds per second. */
  drift: Type.Object({ ...node, ppm: Type.Number({ minimum: -5000, maximum: 5000 }) }),
  /**
   * Requests preemption along a route. Each intersection turns green when the vehicle is due there.
   */
  preempt: Type.Object({
    route: Type.Array(Type.Object({ intersection: nameSchema, group: nameSchema }), {
      minItems: 1,
      maxItems: 30,
    }),
    forS: Type.Number({ exclusiveMinimum: 0, maximum: 600 }),
  }),
  /** Sets the demand of the simulated traffic, in vehicles per hour. */
  demand: Type.Object({ perHour: Type.Number({ minimum: 0, maximum: 100_000 }) }),
} as const;

type ActionTable = typeof actionTable;
export type ActionKind = keyof ActionTable;
export type Action = { [K in ActionKind]: { kind: K } & Static<ActionTable[K]> }[ActionKind];

/** Creates the schema of a request that has one of these kinds, and exactly the fields of that kind. */
export const createRequestSchema = <T>(kinds: readonly (readonly [string, TObject])[]) =>
  Type.Unsafe<T>(
    Type.Union(
      kinds.map(([kind, schema]) =>
        Type.Object(
          { kind: Type.Literal(kind), ...schema.properties },
          { additionalProperties: false },
        ),
      ),
    ),
  );

export const actionSchema = createRequestSchema<Action>(Object.entries(actionTable));
