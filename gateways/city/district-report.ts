/**
 * Builds the messages that a gateway publishes about its district: a status summary, and an event
 * for each change. All of them are derived from an observer's state, so they cause no extra work
 * for the nodes.
 */

import { runningPlanOf } from '../../machines/district/commands/adjustments.ts';
import type { DistrictAlarm } from '../../protocol/alarms.ts';
import { formatAuthor } from '../../protocol/cluster/audit.ts';
import { formatLogCommand, isOperatorCommand } from '../../protocol/district/log/command-traits.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';
import { markFreeIntersections, summariseCycle } from '../../protocol/district/plan.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatAlarm } from '../../protocol/district/status/alarm-rows.ts';
import {
  type CityEvent,
  type DistrictMap,
  SUMMARY_ALARMS_MAX,
  type Summary,
  TEXT_CHARS_MAX,
} from './messages.ts';

/**
 * Identifies the district and gateway that publish a message, and holds the current time on the
 * gateway's clock.
 */
export interface ReportHeader {
  readonly district: string;
  readonly gateway: string;
  readonly atMs: number;
}

/** The state of a district as seen by an observer. */
export interface ObservedDistrict {
  readonly state: State;
  /** The cluster members that the observer currently knows. */
  readonly view: readonly string[];
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  readonly alarms: readonly DistrictAlarm[];
  readonly toldMs: number;
}

export const buildSummary = (
  header: ReportHeader,
  { state, view, leader, term, commit, alarms, toldMs }: ObservedDistrict,
): Summary => {
  const served = state.members.flatMap(({ intersection }) => intersection ?? []);
  const intersections = [...new Map(served.map((one) => [one.id, one])).values()];
  const isPresent = (node: string) => view.includes(node);
  const idsWhere = (predicate: (intersection: (typeof intersections)[number]) => boolean) =>
    intersections.filter(predicate).map(({ id }) => id);
  const idsWithOrder = (kind: string) =>
    idsWhere(({ id }) =>
      (state.orders ?? []).some(({ intersection, order }) => intersection === id && order === kind),
    );
  const latched = new Set(
    alarms.flatMap(({ alarm, node }) => (alarm === 'lampsLatched' ? [node] : [])),
  );
  const { preemptions = [], orders = [] } = state;
  const plan = runningPlanOf(state);
  return {
    ...header,
    ...(leader !== null && { leader }),
    term,
    commit,
    toldMs,
    nodes: state.members.length,
    present: state.members.filter(({ node }) => isPresent(node)).length,
    intersections: intersections.length,
    ...(plan && {
      plan: { id: plan.id, ...summariseCycle(markFreeIntersections(plan, intersections)) },
    }),
    unserved: idsWhere((one) => !nodesOf(one).every(isPresent)),
    latched: idsWhere((one) => nodesOf(one).some((node) => latched.has(node))),
    flashing: idsWithOrder('flash'),
    dark: idsWithOrder('dark'),
    preempted: idsWhere(({ id }) => preemptions.some(({ intersection }) => intersection === id)),
    orders: orders.length,
    alarms: alarms.slice(0, SUMMARY_ALARMS_MAX),
    alarmCount: alarms.length,
  };
};

/**
 * Returns a key for detecting changes in the district's status summary. The key ignores timestamps,
 * the commit index and the gateway name.
 */
export const summaryChangeKey = ({
  atMs: _,
  toldMs,
  commit,
  gateway,
  ...status
}: Summary): string => JSON.stringify(status);

export const buildDistrictMap = (
  header: ReportHeader,
  { intersections, links }: District,
): DistrictMap => {
  const indexById = new Map(intersections.map(({ id }, index) => [id, index]));
  return {
    ...header,
    intersections: intersections.map(({ id, position: [x, y] }) => ({ id, x, y })),
    links: links.flatMap(({ from, to }) => {
      const [one, other] = [indexById.get(from), indexById.get(to)];
      return one === undefined || other === undefined ? [] : [[one, other] as [number, number]];
    }),
  };
};

/**
 * Converts a committed entry to an event if it is relevant to the control centre, such as an
 * operator override or a leader change. All gateways of a district assign the same event id,
 * because they replicate the same log.
 */
export const entryToEvent = (
  header: ReportHeader,
  { group, index, command }: { group: string; index: number; command: Command },
): CityEvent | undefined => {
  const id = `entry ${group} ${index}`;
  const text = formatLogCommand(command).slice(0, TEXT_CHARS_MAX);
  if (command.kind === 'term.open') {
    return { ...header, id, kind: 'led', node: command.leader, text };
  }
  // Skip transit priority calls: they are frequent, and the cabinets' event logs record them.
  const isRoutine = command.kind === 'priority.call';
  const isPublished =
    (isOperatorCommand(command) && !isRoutine) || command.kind.startsWith('preempt.');
  const author = 'by' in command && { by: formatAuthor(command.by) };
  return isPublished ? { ...header, id, kind: 'agreed', text, ...author } : undefined;
};

/** Returns the event that raises or ends an alarm. */
export const alarmToEvent = (
  header: ReportHeader,
  alarm: DistrictAlarm,
  kind: 'raised' | 'ended',
): CityEvent => ({
  ...header,
  id: `${kind} ${alarmId(alarm)}`,
  kind,
  node: alarm.node,
  text: [formatAlarm({ ...alarm, nodes: [alarm.node] }), alarm.reason ?? []].flat().join(': '),
  sinceMs: alarm.sinceMs,
});

/**
 * Identifies an alarm. The start time comes from the alarm's node, so all gateways compute the same
 * id.
 */
const alarmId = ({ node, alarm, about = '', sinceMs }: DistrictAlarm): string =>
  [node, alarm, about, sinceMs].join(' ');
