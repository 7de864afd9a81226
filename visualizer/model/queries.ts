/**
 * What the web UI can ask its server about a live district, besides the journal. A query changes
 * nothing, so a read-only server answers it too. `server/query-handlers.ts` has the answers.
 */
import { type Static, Type } from '../../protocol/schema.ts';
import { createRequestSchema } from './actions.ts';

export const queryTable = {
  /** Lists the plans that an operator can run by hand. */
  planNames: Type.Object({}),
} as const;

/** The answer to each query. It travels as JSON. */
export interface QueryAnswers {
  planNames: readonly string[];
}

export type QueryKind = keyof typeof queryTable;
export type Query<K extends QueryKind = QueryKind> = {
  [P in K]: { readonly kind: P } & Static<(typeof queryTable)[P]>;
}[K];

export const querySchema = createRequestSchema<Query>(Object.entries(queryTable));
