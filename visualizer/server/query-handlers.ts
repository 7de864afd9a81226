/** Answers the queries of `model/queries.ts`. A handler throws an `OperatorError` to refuse. */
import { runningPlanOf } from '../../machines/district/commands/adjustments.ts';
import { hasCorridorPlan } from '../../machines/district/commands/plan-ids.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { DistrictSession } from '../../runtime/district/operator/district-session.ts';
import { EventLogClient } from '../../runtime/district/operator/event-log-client.ts';
import type { Observer } from '../../runtime/district/operator/observer.ts';
import { readAgreedPlans } from '../../runtime/district/operator/plan-proposal.ts';
import { previewTimingEdit } from '../../runtime/district/timing-sheet/timing-edit.ts';
import type { Query, QueryAnswers, QueryKind } from '../model/queries.ts';
import { answerEndedAlarms, answerHistory, answerTimingSheet } from './record-answers.ts';

export interface QueryContext {
  readonly district: District;
  /** All queries share `observer.node`, whose listeners cannot be removed. */
  readonly observer: Observer;
  /** Has the replicated state. It asks the nodes for their reports only after `join`. */
  readonly session: DistrictSession;
  /** Aborted when the page disconnects. */
  readonly signal: AbortSignal;
}

const REPORT_WAIT_MS = 2_000;

type Call = { readonly id: string; readonly group: string };

/** Without a node's report, a call in the replicated state can still be cancelled. */
export const describeServedCall = (
  reported: Call | undefined,
  committed: readonly Call[],
): QueryAnswers['servedPreemption'] => {
  const isCommitted = committed.some(({ id }) => id === (reported?.id ?? id));
  if (isCommitted) return { group: reported?.group, source: 'district' };
  return {
    group: reported?.group,
    source: reported?.id.startsWith('local:') ? 'cabinet' : undefined,
  };
};

const logClients = new WeakMap<Observer['node'], EventLogClient>();

const handlers: {
  readonly [K in QueryKind]: (
    query: Query<K>,
    context: QueryContext,
  ) => QueryAnswers[K] | Promise<QueryAnswers[K]>;
} = {
  eventLog: ({ node, fromMs, toMs, isSequel }, { observer, signal }) =>
    logClients
      .getOrInsertComputed(observer.node, () => new EventLogClient(observer))
      .fetch(node, { fromMs, toMs, isSequel }, signal),
  midnightPlans: (_, { district, session }) => {
    const state = session.state();
    const running = hasCorridorPlan(state) ? undefined : runningPlanOf(state);
    const { plans } = readAgreedPlans({ state, district });
    return running ? [running, ...plans] : plans;
  },
  planEnd: (_, { session }) => ({ untilMs: session.state().planExpiry?.untilMs }),
  planNames: (_, { district, session }) =>
    readAgreedPlans({ state: session.state(), district }).plans.map(({ id }) => id),
  servedPreemption: async ({ intersection }, { observer, session }) => {
    const readCall = () =>
      session
        .nodesAt(intersection)
        .flatMap((node) => session.reports.byNode.get(node)?.preemption ?? [])[0];
    observer.survey(REPORT_WAIT_MS);
    await session.waitUntil(() => readCall() !== undefined, REPORT_WAIT_MS);
    const calls = session.state().preemptions ?? [];
    return describeServedCall(
      readCall(),
      calls.filter((one) => one.intersection === intersection),
    );
  },
  timingSheet: answerTimingSheet,
  timingPreview: (edit, { district, session }) =>
    previewTimingEdit({ state: session.state(), district }, edit),
  history: answerHistory,
  endedAlarms: answerEndedAlarms,
};

export const handleQuery = <K extends QueryKind>(query: Query<K>, context: QueryContext) =>
  handlers[query.kind](query, context);
