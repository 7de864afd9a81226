/** Maps each operation of `model/operations.ts` to the dispatch of its CLI command, and words the result. */
import { isPlanReleased } from '../../machines/district/commands/plan-ids.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatNames } from '../../protocol/list-text.ts';
import { undoEntry } from '../../runtime/district/history/undo-command.ts';
import { acknowledgeAlarms } from '../../runtime/district/operator/alarm-acknowledgement.ts';
import type { OperatorCommand } from '../../runtime/district/operator/command-runner.ts';
import type {
  DistrictSession,
  SessionOptions,
} from '../../runtime/district/operator/district-session.ts';
import { describeOrderEffect } from '../../runtime/district/operator/order-effect-text.ts';
import {
  type OrderResult,
  prepareOrder,
} from '../../runtime/district/operator/order-submission.ts';
import { findUnconfirmed, type PlanResult } from '../../runtime/district/operator/plan-adoption.ts';
import {
  adoptNamedPlan,
  commitProposal,
  releasePlan,
} from '../../runtime/district/operator/plan-change.ts';
import { clearCalls } from '../../runtime/district/operator/preemption.ts';
import { proposeTimingEdit } from '../../runtime/district/timing-sheet/timing-edit.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Operation, OperationKind, Outcome } from '../model/operations.ts';

/** Without `status`, a command is done unless its wait for the effect has failed. */
interface Report {
  readonly text: string;
  readonly status?: 'done' | 'pending' | 'notShown';
}

export interface OperationContext {
  readonly district: District;
  readonly user: string;
  readonly reason: string;
  /** Runs a command, reports its progress, and adds the user and the reason to its log entries. */
  readonly run: <R>(command: {
    readonly needs?: SessionOptions['needs'];
    readonly prepare: OperatorCommand<DistrictSession, R>['prepare'];
    readonly committed?: (result: R) => string;
    readonly ended: (result: R) => Report;
  }) => Promise<Outcome>;
}

const awaitsLamps = () => 'committed, and not yet confirmed at the lamps.';

export const reportOrder = (results: readonly OrderResult[]): Report => {
  const text = `${results.map(describeOrderEffect).join('. ')}.`;
  const unconfirmed = results.filter(({ outcome }) => outcome !== 'done');
  if (unconfirmed.length === 0) return { status: 'done', text };
  if (unconfirmed.every(({ reason }) => reason === 'ended')) return { status: 'notShown', text };
  const note = 'The command was in force then. The Signals view shows the present state.';
  return { status: 'pending', text: `${text} ${note}` };
};

const RESUMED =
  'the schedule selects the plan again. The column Plan shows when each signal runs it.';

const reportPlan = (result: PlanResult): Report => {
  const pending = findUnconfirmed(result);
  if (result.unchanged) return { status: 'done', text: 'the district already has these values.' };
  if (isPlanReleased({ id: result.plan })) return { status: 'done', text: RESUMED };
  if (result.nodes.length === 0)
    return {
      status: 'done',
      text: 'the values are committed, and apply whenever their plan runs.',
    };
  if (pending.length === 0)
    return { status: 'done', text: 'it is in effect at every signal that runs the plan.' };
  const text = result.replacedBy
    ? `the plan ${result.replacedBy} took over before this one was confirmed.`
    : `it was in force, but not confirmed by ${formatNames(pending)}.`;
  return { status: result.replacedBy ? 'notShown' : 'pending', text };
};

const handlers: {
  readonly [K in OperationKind]: (
    operation: Operation<K>,
    context: OperationContext,
  ) => Promise<Outcome>;
} = {
  order: ({ intersection, order, of, forS }, { district, run }) => {
    const spec = { order, ...(order === 'stage' && of !== undefined && { of }) };
    return run({
      prepare: prepareOrder(district, { intersection, spec }, { for: forS && forS * 1000 }),
      committed: awaitsLamps,
      ended: reportOrder,
    });
  },

  cancelPreemption: ({ intersection, group }, { run }) =>
    run({
      prepare: (session) => {
        const calls = (session.state().preemptions ?? []).filter(
          (call) => call.intersection === intersection && call.group === (group ?? call.group),
        );
        if (calls.length > 0) return clearCalls(session, calls);
        throw new OperatorError(
          `the district has no such call at ${intersection}. A call from the cabinet’s own input ends when that input does`,
        );
      },
      ended: () => ({ text: 'the call is cancelled.' }),
    }),

  acknowledge: ({ about }, { user, run }) =>
    run({
      needs: 'peer',
      prepare: (session) => {
        const parts = about.map((subject) => acknowledgeAlarms(session, subject, user));
        return {
          send: () => Promise.all(parts.map(({ send }) => send?.())),
          result: () =>
            parts.map(({ result }) => result()).filter(({ alarms }) => alarms.length > 0),
        };
      },
      ended: (results) => {
        if (results.length === 0)
          throw new OperatorError(`no alarm about ${formatNames(about)} is active`);
        const nodes = new Set(results.flatMap(({ alarms }) => alarms.flatMap((one) => one.nodes)));
        const isRecorded = results.every((one) => one.isRecorded);
        const note = isRecorded ? '' : ' It may be missing from the history.';
        return { text: `confirmed by ${formatNames([...nodes].sort())}.${note}` };
      },
    }),

  runPlan: ({ plan, forS }, { district, run }) =>
    run({
      prepare: (session) => adoptNamedPlan(session, district, { id: plan, forS }),
      committed: awaitsLamps,
      ended: reportPlan,
    }),

  resumeSchedule: (_, { run }) =>
    run({
      prepare: releasePlan,
      ended: () => ({ text: RESUMED }),
    }),

  editTiming: (edit, { district, run }) =>
    run({
      prepare: async (session) => {
        await session.client.catchUp?.();
        const proposal = proposeTimingEdit({ state: session.state(), district }, edit);
        return commitProposal(session, proposal);
      },
      committed: awaitsLamps,
      ended: reportPlan,
    }),

  undo: ({ number, atMs }, { reason, run }) =>
    run({
      prepare: (session) => undoEntry(session, { number, atMs, reason }),
      committed: awaitsLamps,
      ended: reportPlan,
    }),
};

export const handleOperation = <K extends OperationKind>(
  operation: Operation<K>,
  context: OperationContext,
): Promise<Outcome> => handlers[operation.kind](operation, context);
