/** Formats the results of `greenwave plan`. */

import { planNameOf } from '../../machines/district/commands/plan-ids.ts';
import { type Difference, formatDifferenceValue } from '../../protocol/district/plan-review.ts';
import { formatUncoordinated } from '../../protocol/district/schedule-status.ts';
import { formatTimeSpan } from '../../protocol/time-span.ts';
import { findUnconfirmed, type PlanResult } from '../../runtime/district/operator/plan-adoption.ts';
import type { PlanReleaseResult } from '../../runtime/district/operator/plan-change.ts';
import type { PlanProposal } from '../../runtime/district/operator/plan-proposal.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import type { Completion } from '../options/operator-command.ts';
import { formatNodeTimes, formatOptionalDuration } from './node-times.ts';

export const formatPlanCommit = (
  subject: string,
  { index, term, commitMs }: Pick<PlanResult, 'index' | 'term' | 'commitMs'>,
): string => `${subject} as entry ${index} of term ${term}, after ${formatDuration(commitMs)}`;

export const formatPlanRelease = ({ plan }: PlanReleaseResult): string =>
  `Active plan: ${planNameOf({ id: plan })}`;

/** Returns a line for an intersection that has confirmed the plan. */
export const formatPlanEffect = (result: PlanResult, id: string): string | undefined => {
  if (findUnconfirmed(result).includes(id)) return undefined;
  const nodes = result.nodes.filter(({ intersection }) => intersection === id);
  const litMs = nodes.flatMap((node) => node.litMs ?? []);
  return litMs.length > 0
    ? `${id}: in effect after ${formatDuration(Math.max(...litMs))}`
    : `${id}: received`;
};

export const formatDifferences = (differences: readonly Difference[]): string =>
  formatTable(
    ['plan', 'intersection', 'value', 'old', 'new'],
    differences.map(({ plan = '', intersection = '', field, from, to }) => [
      plan,
      intersection,
      field,
      formatDifferenceValue(from),
      formatDifferenceValue(to),
    ]),
  );

/** Says what a proposal changes, or why it changes nothing. */
export const formatProposal = (
  { changes, copy, withoutCycle }: PlanProposal,
  differences: readonly Difference[],
): string => {
  if (withoutCycle !== undefined) {
    return (
      `Nothing was committed, because no intersection runs the common cycle of ${withoutCycle}: each runs ` +
      'free, has a cycle of its own or ignores plans. Plans are selected as before.'
    );
  }
  if (changes.length === 0) return 'The district already has these values.';
  const effect = copy
    ? `These values go into the copy ${copy.id}, which runs by hand.`
    : 'A plan has its new values whenever it runs. This does not suspend the schedule.';
  return `${formatDifferences(differences)}\n${effect}`;
};

/** Says that a plan suspends the schedule, and until when. `resume` is the command that ends that. */
export const formatSuspension = (
  plan: string,
  forS: number | undefined,
  resume: string,
): string => {
  const end = forS === undefined ? 'until' : `for ${formatTimeSpan(forS * 1000)}, or until`;
  return `${plan} runs by hand. The schedule is suspended ${end} you run: ${resume}`;
};

/** Says what stays in force after the wait has ended without the effect. */
export const describeLastingPlan = ({
  plan,
  byHand,
  replacedBy,
}: PlanResult): string | undefined =>
  replacedBy === undefined
    ? `The ${byHand ? `plan ${plan}` : 'change'} stays in force, and takes effect as soon as nothing stands in its way.`
    : undefined;

export const finishPlanChange = ({ result, finish }: Completion<PlanResult>): void => {
  const outcome = findUnconfirmed(result).length === 0 ? 'done' : 'pending';
  finish(outcome === 'done' ? 0 : 1, { outcome, ...result }, formatPlanResult(result));
};

export const formatPlanResult = (result: PlanResult): string => {
  const { nodes } = result;
  const pending = findUnconfirmed(result);
  const cause = result.replacedBy
    ? `another plan, ${result.replacedBy}, took over before this one was confirmed. Check whether it includes your change.`
    : `${pending.join(', ')} did not confirm the plan.`;
  const head = ['node', 'intersection', 'received after', 'in effect after', 'first stage'];
  const rows: TableRow[] = [];
  for (const {
    node,
    intersection,
    takenMs,
    litMs,
    stage,
    onCall,
    ignoresPlan,
    runsFree,
  } of nodes) {
    const reason = ignoresPlan ? 'ignored' : runsFree ? 'runs free' : onCall && 'on call';
    const lit = (litMs === null && reason) || formatOptionalDuration(litMs);
    rows.push([node, intersection, formatOptionalDuration(takenMs), lit, stage ?? '–']);
  }
  const times = [
    `  received by   ${formatNodeTimes(nodes.map(({ takenMs }) => takenMs))}`,
    `  in effect at  ${formatNodeTimes(nodes.map(({ litMs }) => litMs))}`,
    formatTable(head, rows),
  ];
  return [
    ...(nodes.length > 0 ? times : []),
    ...formatUncoordinated(result.uncoordinated),
    ...(pending.length > 0 ? [`Pending: ${cause}`] : []),
  ].join('\n');
};
