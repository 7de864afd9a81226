/**
 * What the web UI can ask its server about a live district, besides the journal. A query changes
 * nothing, so a read-only server answers it too. `server/query-handlers.ts` has the answers.
 */
import { nameSchema } from '../../protocol/cluster/log-commands.ts';
import { unixTimeSchema } from '../../protocol/district/events/event-log-messages.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { createRequestSchema } from './actions.ts';

export const queryTable = {
  /** Lists the plans that an operator can run by hand. */
  planNames: Type.Object({}),
  /** Lists the plans whose cycles count from local midnight, for comparison with an event log. */
  midnightPlans: Type.Object({}),
  /** Fetches a period of a node's event log. */
  eventLog: Type.Object({
    node: nameSchema,
    fromMs: unixTimeSchema,
    toMs: unixTimeSchema,
    isSequel: Type.Boolean(),
  }),
  /** Says when the plan that runs by hand ends, if it has a duration. */
  planEnd: Type.Object({}),
} as const;

/** The answer to each query. It travels as JSON. */
export interface QueryAnswers {
  planNames: readonly string[];
  /** The excerpt as the node has encoded it. */
  eventLog: string;
  midnightPlans: readonly Plan[];
  planEnd: { readonly untilMs?: number | undefined };
}

export type QueryKind = keyof typeof queryTable;
export type Query<K extends QueryKind = QueryKind> = {
  [P in K]: { readonly kind: P } & Static<(typeof queryTable)[P]>;
}[K];

export const querySchema = createRequestSchema<Query>(Object.entries(queryTable));
