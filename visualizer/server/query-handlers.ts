/** Answers the queries of `model/queries.ts`. A handler throws an `OperatorError` to refuse. */
import type { District } from '../../protocol/district/resolved-district.ts';
import type { DistrictSession } from '../../runtime/district/operator/district-session.ts';
import type { Observer } from '../../runtime/district/operator/observer.ts';
import { readAgreedPlans } from '../../runtime/district/operator/plan-proposal.ts';
import type { Query, QueryAnswers, QueryKind } from '../model/queries.ts';

export interface QueryContext {
  readonly district: District;
  /** All queries share `observer.node`, whose listeners cannot be removed. */
  readonly observer: Observer;
  /** Has the replicated state. It asks the nodes for their reports only after `join`. */
  readonly session: DistrictSession;
  /** Aborted when the page disconnects. */
  readonly signal: AbortSignal;
}

const handlers: {
  readonly [K in QueryKind]: (
    query: Query<K>,
    context: QueryContext,
  ) => QueryAnswers[K] | Promise<QueryAnswers[K]>;
} = {
  planNames: (_, { district, session }) =>
    readAgreedPlans({ state: session.state(), district }).plans.map(({ id }) => id),
};

export const handleQuery = <K extends QueryKind>(query: Query<K>, context: QueryContext) =>
  handlers[query.kind](query, context);
