/** Formats the sections of `greenwave status` about the plans and the schedule. */
import {
  formatUncoordinated,
  type PlanSetStatus,
  type ScheduleStatus,
} from '../../protocol/district/schedule-status.ts';
import { formatList } from '../../protocol/list-text.ts';
import { formatExpiry } from './orders-table.ts';

const NODES_MAX = 20;

const describeDuePlan = ({ due, running = 'no plan' }: ScheduleStatus): string => {
  if (due === undefined) return `No plan is due, and ${running} runs.`;
  return due === running
    ? `The plan ${due} is due, and runs.`
    : `The plan ${due} is due, but ${running} runs.`;
};

export const formatSchedules = (
  clusters: readonly { readonly schedule?: ScheduleStatus }[],
): string[] => {
  const rows = clusters.flatMap(({ schedule }) =>
    schedule ? [describeDuePlan(schedule), ...formatUncoordinated(schedule.uncoordinated)] : [],
  );
  return rows.length > 0 ? [`\nSchedule\n${rows.join('\n')}`] : [];
};

const describePlanSet = ({ byHand, otherFiles }: PlanSetStatus, timeZone: string | undefined) => [
  ...(byHand
    ? [
        `An operator runs the plan ${byHand.plan}, which suspends the schedule until ${formatExpiry(byHand.untilMs, timeZone)}. To resume it, run "greenwave plan --automatic".`,
      ]
    : []),
  ...(otherFiles
    ? [
        `The plans or the schedule in the district file of ${formatList(otherFiles, NODES_MAX)} differ from the agreed ones, which run. Give all cabinets the same file.`,
      ]
    : []),
];

export const formatPlanSets = (
  clusters: readonly { readonly plans?: PlanSetStatus }[],
  timeZone: string | undefined,
): string[] => {
  const rows = clusters.flatMap(({ plans }) => (plans ? describePlanSet(plans, timeZone) : []));
  return rows.length > 0 ? [`\nPlans\n${rows.join('\n')}`] : [];
};
