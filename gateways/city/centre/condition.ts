/**
 * Classifies the condition of a district and describes its problems. The district list and the map
 * use the condition for labels, colours and sort order.
 */

import { summariseAlarms } from '../../../protocol/district/alarms/alarm-summary.ts';
import { isUrgent, mergeAlarms } from '../../../protocol/district/status/alarm-rows.ts';
import type { Summary } from '../messages.ts';
import type { DistrictUpdate } from './city-state.ts';
import { type DeliveryAlarmKind, UNRESPONSIVE_AFTER_MS } from './delivery-monitor.ts';

/** District conditions, from worst to best. */
export const CONDITIONS = ['urgent', 'trouble', 'silent', 'well'] as const;
export type Condition = (typeof CONDITIONS)[number];

/**
 * The abnormal states that an intersection can be in. Each key is the name of the status summary
 * field that lists the affected intersections.
 */
const ABNORMAL_STATES = {
  latched: { text: 'latched after a fault', condition: 'urgent' },
  unserved: { text: 'with a node that the gateway cannot reach', condition: 'trouble' },
  dark: { text: 'dark by operator override', condition: 'trouble' },
  flashing: { text: 'flashing by operator override', condition: 'trouble' },
  preempted: { text: 'green for an emergency vehicle', condition: 'well' },
} as const satisfies Partial<Record<keyof Summary, { text: string; condition: Condition }>>;

const KINDS = Object.keys(ABNORMAL_STATES) as (keyof typeof ABNORMAL_STATES)[];

export interface AbnormalGroup {
  readonly text: string;
  readonly condition: Exclude<Condition, 'silent'>;
  readonly intersections: readonly string[];
}

/** Groups the intersections that are not in normal operation by their state, worst first. */
export const findAbnormalGroups = (summary: Summary): AbnormalGroup[] =>
  KINDS.filter((kind) => summary[kind].length > 0).map((kind) => ({
    ...ABNORMAL_STATES[kind],
    intersections: summary[kind],
  }));

/** Formats the number of active alarms. Alarms that share a row are counted once. */
export const formatAlarmCount = ({ alarms, alarmCount }: Summary): string => {
  const { length } = summariseAlarms(mergeAlarms(alarms));
  const isTruncated = alarmCount > alarms.length;
  return `${isTruncated ? 'more than ' : ''}${length} ${length === 1 && !isTruncated ? 'alarm' : 'alarms'}`;
};

/** Returns a short description of each problem in a district. */
export const describeProblems = (summary: Summary): string[] => {
  const { leader, nodes, present, alarmCount } = summary;
  return [
    ...findAbnormalGroups(summary).map(
      ({ text, intersections }) => `${intersections.length} ${text}`,
    ),
    ...(leader === undefined ? ['no leader'] : []),
    ...(present < nodes ? [`${nodes - present} of ${nodes} nodes unreachable`] : []),
    ...(alarmCount > 0 ? [formatAlarmCount(summary)] : []),
  ];
};

const DELIVERY_PROBLEMS: Record<DeliveryAlarmKind, readonly string[]> = {
  // The condition `silent` already says this.
  districtUnresponsive: [],
  eventsNotStored: ['events are not stored'],
  streamsUnreachable: ['events do not arrive'],
  logsNotCopied: ['logs do not arrive'],
};

/** Returns a short description of each kind of message that does not reach the control centre. */
export const describeDeliveryProblems = ({ deliveryAlarms = [] }: DistrictUpdate): string[] =>
  deliveryAlarms.flatMap(({ alarm }) => DELIVERY_PROBLEMS[alarm]);

export const classifyCondition = (
  { summary, seenMs = 0, deliveryAlarms = [] }: DistrictUpdate,
  nowMs: number,
): Condition => {
  if (!summary || nowMs - seenMs > UNRESPONSIVE_AFTER_MS) return 'silent';
  const [worst] = findAbnormalGroups(summary);
  if (worst?.condition === 'urgent' || summary.alarms.some(({ alarm }) => isUrgent(alarm))) {
    return 'urgent';
  }
  if (deliveryAlarms.some(({ alarm }) => alarm !== 'logsNotCopied')) return 'urgent';
  const isHealthy =
    summary.leader !== undefined && summary.alarmCount === 0 && deliveryAlarms.length === 0;
  return isHealthy && (worst?.condition ?? 'well') === 'well' ? 'well' : 'trouble';
};
