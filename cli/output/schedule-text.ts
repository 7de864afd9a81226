/** Formats the section of `greenwave status` about the plan that is due. */
import {
  formatUncoordinated,
  type ScheduleStatus,
} from '../../protocol/district/schedule-status.ts';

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
