/** Formats the output of `greenwave status`. */

import { styleText } from 'node:util';
import { nameRole } from '../../protocol/cluster/raft-names.ts';
import { createSiteLookup, summariseAlarms } from '../../protocol/district/alarms/alarm-summary.ts';
import {
  STATUS_FIELD_NAMES,
  type StatusField,
  statusFields,
} from '../../protocol/district/events/status-fields.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import {
  formatAlarmSubject,
  isPeerAlarm,
  isUrgent,
} from '../../protocol/district/status/alarm-rows.ts';
import { formatMode, type ModeReason } from '../../protocol/district/status/control-mode.ts';
import { formatObstacle, type Obstacle } from '../../protocol/district/status/obstacle.ts';
import { formatExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import { formatNames } from '../../protocol/list-text.ts';
import { formatVoters } from '../../protocol/quorum-status.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import type {
  ClusterStatus,
  DistrictStatus,
  NodeForecast,
  NodeStatus,
  ReportedOrder,
} from '../../runtime/district/operator/district-status.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { extractStreets, formatIntersection } from '../../visualizer/model/district-view.ts';
import { formatCalls, formatObstacles } from './obstacle-text.ts';
import { formatOrdersTable, formatTimestamp } from './orders-table.ts';
import { formatPlanSets, formatSchedules } from './schedule-text.ts';
import { formatTimeBases } from './time-base-text.ts';
import { formatTimesToGreen } from './times-to-green.ts';

/** The reasons for a control mode that are faults without an alarm. */
const FAULT_REASONS: readonly string[] = [
  'commandRejected',
  'noClusterTime',
  'noDetections',
  'lowDetectionRate',
  'misprediction',
] satisfies ModeReason[];

interface StatusLayout {
  readonly district: District;
  /** True if any received message was rejected. The caller prints the warnings about them. */
  readonly isRejected: boolean;
  /** Limits the output to the nodes, and to whatever is wrong or overridden. */
  readonly isBrief?: boolean;
  readonly invocation?: Invocation;
}

const formatAllSections = (status: DistrictStatus, district: District): string[] => [
  ...formatTimeBases(status.nodes),
  ...formatStatusFields(status.nodes, { isBrief: false }),
  ...formatModes(status.nodes),
  ...formatSchedules(status.groups),
  ...formatPlanSets(status.groups, district.timeZone),
  ...formatExclusions(status.groups),
  ...formatForecasts(status.forecasts, district),
  ...formatOrders(status.orders, district),
  ...formatCalls(status.calls),
  ...formatObstacles(
    status.obstacles.filter(({ intersection }) => intersection),
    // The row of the alarm gives the remedy.
    (obstacle) => (obstacle.alarm ? obstacle.cause : formatObstacle(obstacle)),
  ),
];

const formatUnusualSections = (status: DistrictStatus, district: District): string[] => {
  const { nodes, orders, calls, obstacles } = status;
  const isListed = ({ kind, intersection, alarm }: Obstacle) =>
    alarm !== undefined ||
    kind === 'order' ||
    (kind === 'preemption' && calls.some((call) => call.intersection === intersection));
  const hasLeaderTime = ({ timeBase }: NodeStatus) =>
    timeBase?.source === 'leader' && timeBase.localMs !== undefined;
  return [
    ...formatTimeBases(nodes.filter((node) => !hasLeaderTime(node))),
    ...formatStatusFields(nodes, { isBrief: true }),
    ...formatModes(nodes.filter(({ modeReason = '' }) => FAULT_REASONS.includes(modeReason))),
    ...formatSchedules(
      status.groups.filter(({ schedule }) => schedule?.due && schedule.due !== schedule.running),
    ),
    ...formatPlanSets(status.groups, district.timeZone),
    ...formatOrders(orders, district),
    ...formatCalls(calls),
    ...formatObstacles(obstacles.filter((one) => one.intersection && !isListed(one))),
  ];
};

/** Formats the sections of the output. The nodes and alarms come last, so that they stay on the screen. */
export const formatStatusLines = (status: DistrictStatus, layout: StatusLayout): string[] =>
  [
    ...(layout.isBrief ? formatUnusualSections : formatAllSections)(status, layout.district),
    ...formatClusterTables(status, layout),
    ...formatAlarms(status, layout),
  ].map((section, k) => (k === 0 ? section.trimStart() : section));

/** Formats a last line with the essentials, because alarms can push the nodes off the screen. */
export const formatStatusSummary = (status: DistrictStatus): string[] => {
  const { groups, alarms } = status;
  if (alarms.length === 0) return [];
  const leaders = groups.flatMap(({ leader }) => (leader ? `leader ${leader}` : []));
  const lost = new Set(groups.flatMap(({ group }) => listLostNodes(status, group)));
  const parts = [
    leaders.join(', ') || 'no leader',
    ...(lost.size > 0 ? [`${formatNames([...lost])} unreachable`] : []),
    `alarms: ${[...new Set(alarms.map(({ alarm }) => alarm))].join(', ')}`,
  ];
  return [styleText('bold', `Summary: ${parts.join('; ')}`)];
};

/**
 * Formats one table of nodes per cluster. If no nodes were found because their messages were
 * rejected, prints nothing instead of "No nodes found", since the rejection warnings are more
 * specific.
 */
const formatClusterTables = (
  status: DistrictStatus,
  { isRejected, isBrief = false, district: localDistrict }: StatusLayout,
): string[] => {
  const { nodes, groups } = status;
  if (nodes.length === 0) {
    return isRejected
      ? []
      : ['No nodes found. Check that a district is running on this interface.'];
  }
  const streets = extractStreets(localDistrict);
  const formatIntersectionCell = ({
    intersection,
    district,
  }: Pick<NodeStatus, 'intersection' | 'district'>) =>
    intersection && district === localDistrict.name
      ? formatIntersection(streets, intersection)
      : (intersection ?? '?');
  const formatLostNode = (node: string, district: string | null) => {
    const known = district === localDistrict.name ? localDistrict.intersections : [];
    const intersection = known.find((one) => nodesOf(one).includes(node))?.id ?? null;
    return [
      node,
      formatIntersectionCell({ intersection, district }),
      styleText('red', 'unreachable'),
    ];
  };
  const tables = groups
    .map((one) => {
      const { group, district, view, leader, term, commit } = one;
      const formatRole = ({ node, role, isRetired }: NodeStatus) => {
        const isLearner = one.voters?.every((voter) => voter.node !== node) ?? false;
        return `${nameRole(role, { isLearner })}${isRetired ? ' (retired)' : ''}`;
      };
      const table = formatTable(
        ['node', 'intersection', 'role', 'term', 'commit', 'φ', 'address'],
        [
          ...nodes
            .filter((one) => one.group === group)
            .map((node) => [
              node.node,
              formatIntersectionCell(node),
              formatRole(node),
              node.term,
              node.commit,
              node.phi ?? '–',
              node.address ?? '?',
            ]),
          ...listLostNodes(status, group).map((node) => formatLostNode(node, district)),
        ],
      );
      const title =
        group === '' ? 'Nodes without a cluster' : `Cluster ${group} of ${district ?? '?'}`;
      const voters = one.voters ? `voters ${formatVoters(one.voters)}\n` : '';
      const summary = `${title}: ${pluralise(view.length, 'node')}, leader ${leader ?? 'none'}, term ${term}, commit ${commit}\n${formatContract(one, { isBrief })}${voters}`;
      return `${summary}${table}`;
    })
    .join('\n\n');
  return [`\n${tables}`];
};

/** Lists the nodes that a cluster reports as lost, and that this command has not found either. */
const listLostNodes = ({ nodes, alarms }: DistrictStatus, group: string): string[] => {
  const isMember = (id: string) => nodes.some((one) => one.node === id && one.group === group);
  const lost = alarms
    .filter((one) => one.alarm === 'nodeLost' && one.nodes.some(isMember))
    .flatMap(({ about }) => about ?? []);
  return [...new Set(lost)].filter((id) => !nodes.some(({ node }) => node === id));
};

const formatContract = (
  { contract, nextContract }: ClusterStatus,
  { isBrief }: { isBrief: boolean },
) => {
  const active = Object.entries(contract);
  const result =
    active.length > 1
      ? active.map(([digest, nodes]) => `${digest} (${nodes.join(', ')})`)
      : active.map(([digest]) => digest);
  const pending = Object.entries(nextContract).map(
    ([digest, nodes]) =>
      `; pending change to ${digest}, accepted by ${pluralise(nodes.length, 'node')}`,
  );
  const isRoutine = result.length === 1 && pending.length === 0;
  return result.length > 0 && !(isBrief && isRoutine)
    ? `contract ${result.join(', ')}${pending.join('')}\n`
    : '';
};

/** Formats a section for each status field, with one row for each value and its nodes. */
const formatStatusFields = (nodes: readonly NodeStatus[], { isBrief }: { isBrief: boolean }) =>
  STATUS_FIELD_NAMES.flatMap((name) => {
    const field: StatusField = statusFields[name];
    const byText = new Map<string, string[]>();
    for (const { node, [name]: value } of nodes) {
      if (value !== undefined && (!isBrief || field.isUnusual(value)))
        byText.getOrInsert(field.format(value), []).push(node);
    }
    const rows = [...byText].map(([text, ids]) => `${text}: ${ids.join(', ')}`);
    return rows.length > 0 ? [`\n${field.title}\n${rows.join('\n')}`] : [];
  });

/** Formats one row for each combination of control mode and reason, with its intersections. */
const formatModes = (nodes: readonly NodeStatus[]): string[] => {
  const byText = new Map<string, Set<string>>();
  for (const { intersection, mode, modeReason: reason } of nodes) {
    if (intersection === null) continue;
    const text =
      mode === undefined ? 'not reported' : formatMode({ mode, ...(reason && { reason }) });
    byText.set(text, (byText.get(text) ?? new Set<string>()).add(intersection));
  }
  const rows = [...byText].map(([text, ids]) => `${text}: ${[...ids].join(', ')}`);
  return rows.length > 0 ? [`\nControl mode\n${rows.join('\n')}`] : [];
};

const formatExclusions = (clusters: readonly ClusterStatus[]): string[] => {
  const rows = clusters.flatMap(({ notRetimed = [] }) => notRetimed.map(formatExclusion));
  return rows.length > 0 ? [`\nNot retimed by the leader\n${rows.join('\n')}`] : [];
};

/**
 * Formats the predicted time until each waiting signal group turns green, with one row per node.
 */
const formatForecasts = (forecasts: readonly NodeForecast[], district: District): string[] => {
  const streets = extractStreets(district);
  const rows = forecasts.flatMap(({ intersection, groups }) => {
    const text = formatTimesToGreen(groups);
    return text === '' ? [] : [`${formatIntersection(streets, intersection)}: ${text}`];
  });
  return rows.length > 0 ? [`\nTime to green\n${rows.join('\n')}`] : [];
};

/** Formats the active alarms, each above its reasons. Returns no lines if none is active. */
const formatAlarms = (
  { alarms, nodes }: DistrictStatus,
  { district, isBrief, invocation }: StatusLayout,
): string[] => {
  if (alarms.length === 0) return [];
  const running = nodes.filter(({ phi }) => phi === null || phi < district.timing.suspicionPhi);
  const siteOf = createSiteLookup(nodes);
  const rows = summariseAlarms(alarms, running, invocation).flatMap((row) => {
    const { first, alarms, text } = row;
    const reasons = isBrief ? row.brief : row.reasons;
    const kinds = [...new Set(alarms.map(({ alarm }) => alarm))];
    const subjectsOf = (kind: string) =>
      formatNames(
        alarms.flatMap((one) => (one.alarm === kind && formatAlarmSubject(one, siteOf)) || []),
      );
    const titles = kinds.map((kind) =>
      `${isUrgent(kind) ? styleText('red', kind) : kind} ${subjectsOf(kind)}`.trimEnd(),
    );
    const isAboutPeer = isPeerAlarm(first.alarm);
    const details = [
      `since ${formatTimestamp(first.sinceMs, district.timeZone)}`,
      // The text of an alarm about a peer names its reporters.
      ...(isAboutPeer ? [] : [`reported by ${formatNames(first.nodes)}`]),
      ...(first.by === undefined ? [] : [`acknowledged by ${first.by}`]),
    ];
    const lines = isAboutPeer ? [text, ...reasons] : reasons;
    return [`${titles.join(', ')}: ${details.join('; ')}`, ...lines.map((line) => `  ${line}`)];
  });
  return [`\nActive alarms\n${rows.join('\n')}`];
};

const formatOrders = (orders: readonly ReportedOrder[], { timeZone }: District): string[] =>
  orders.length === 0 ? [] : [`\nActive overrides\n${formatOrdersTable(orders, timeZone)}`];
