/** Asks the server a query, and again when the query or `refreshKey` changes, or after a reconnection. */
import { useEffect, useState } from 'preact/hooks';
import type { Query, QueryAnswers, QueryKind } from '../model/queries.ts';
import type { ViewModel } from '../view-model/view-model.ts';

export interface QueryState<A> {
  /** During a refresh, this is the previous answer. It is never the answer to another query. */
  readonly answer?: A;
  readonly problem?: string;
  readonly isLoading: boolean;
}

export const useQuery = <K extends QueryKind>(
  { operator }: ViewModel,
  query: Query<K> | undefined,
  refreshKey?: string | number,
): QueryState<QueryAnswers[K]> => {
  const key = JSON.stringify(query);
  const { canQuery } = operator;
  const [state, setState] = useState<QueryState<QueryAnswers[K]> & { key?: string }>({
    isLoading: false,
  });
  useEffect(() => {
    if (!query || !canQuery) return undefined;
    const stop = new AbortController();
    const settle = (result: { answer: QueryAnswers[K] } | { problem: string }) =>
      stop.signal.aborted || setState({ ...result, key, isLoading: false });
    operator.query(query, stop.signal).then(
      (answer) => settle({ answer }),
      (error: Error) => settle({ problem: error.message }),
    );
    return () => stop.abort();
  }, [operator, key, refreshKey, canQuery]);
  return query && state.key === key ? state : { isLoading: query !== undefined && canQuery };
};
