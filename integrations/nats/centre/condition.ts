/**
 * Classifies the condition of a district and describes its problems. The district list and the map
 * use the condition for labels, colours and sort order.
 */
import { alarmRows, isUrgent } from '../../../protocol/alarm-rows.ts';
import type { Summary } from '../messages.ts';
import type { DistrictNews } from './city-state.ts';

/** A district that sends no summary for this long (three summary intervals) is unresponsive. */
export const SILENT_MS = 35_000;

/** District conditions, from worst to best. */
export const CONDITIONS = ['urgent', 'trouble', 'silent', 'well'] as const;
export type Condition = (typeof CONDITIONS)[number];

/** The abnormal states of an intersection, keyed by the summary field that lists them. */
const PLACES = {
  latched: { text: 'flashing red after a fault', condition: 'urgent' },
  unserved: { text: 'without a node', condition: 'trouble' },
  dark: { text: 'dark by operator order', condition: 'trouble' },
  flashing: { text: 'flashing by operator order', condition: 'trouble' },
  preempted: { text: 'green for an emergency vehicle', condition: 'well' },
} as const satisfies Partial<Record<keyof Summary, { text: string; condition: Condition }>>;

const KINDS = Object.keys(PLACES) as (keyof typeof PLACES)[];

export interface Exception {
  readonly text: string;
  readonly condition: Exclude<Condition, 'silent'>;
  readonly intersections: readonly string[];
}

/** Groups the intersections that are not in normal operation by their state, worst first. */
export const exceptionsOf = (summary: Summary): Exception[] =>
  KINDS.filter((kind) => summary[kind].length > 0).map((kind) => ({
    ...PLACES[kind],
    intersections: summary[kind],
  }));

/** Formats the number of active alarms. An alarm that several nodes report is counted once. */
export const alarmCountText = ({ alarms, alarmCount }: Summary): string => {
  const { length } = alarmRows(alarms);
  const isCut = alarmCount > alarms.length;
  return `${isCut ? 'more than ' : ''}${length} ${length === 1 && !isCut ? 'alarm' : 'alarms'}`;
};

/** Returns a short description of each problem in a district. */
export const troublesOf = (summary: Summary): string[] => {
  const { leader, nodes, present, alarmCount } = summary;
  return [
    ...exceptionsOf(summary).map(({ text, intersections }) => `${intersections.length} ${text}`),
    ...(leader === undefined ? ['no leader'] : []),
    ...(present < nodes ? [`${nodes - present} of ${nodes} nodes missing`] : []),
    ...(alarmCount > 0 ? [alarmCountText(summary)] : []),
  ];
};

export const conditionOf = ({ summary, seenMs = 0 }: DistrictNews, nowMs: number): Condition => {
  if (!summary || nowMs - seenMs > SILENT_MS) return 'silent';
  const [worst] = exceptionsOf(summary);
  if (worst?.condition === 'urgent' || summary.alarms.some(({ alarm }) => isUrgent(alarm))) {
    return 'urgent';
  }
  const isWell = summary.leader !== undefined && summary.alarmCount === 0;
  return isWell && (worst?.condition ?? 'well') === 'well' ? 'well' : 'trouble';
};
