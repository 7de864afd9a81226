/** Formats the output of `greenwave status`. */

import pc from 'picocolors';
import { formatNames, isPeerAlarm, isUrgent } from '../../protocol/alarm-rows.ts';
import { summariseAlarms } from '../../protocol/cluster/alarm-summary.ts';
import { nameRole } from '../../protocol/cluster/raft-names.ts';
import { formatMode } from '../../protocol/control-mode.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatVoters } from '../../protocol/quorum-status.ts';
import { formatExclusion } from '../../protocol/retiming-exclusion.ts';
import { describeStartupStatus } from '../../protocol/startup-status.ts';
import type {
  ClusterStatus,
  DistrictStatus,
  NodeForecast,
  NodeStatus,
  ReportedOrder,
} from '../../runtime/operator/district-status.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { extractStreets, formatIntersection } from '../../visualizer/model/district-view.ts';
import { fitText, formatFittedTable } from './fitted-text.ts';
import { formatLogTime } from './journal-text.ts';
import { formatCalls, formatObstacles } from './obstacle-text.ts';
import { formatOrdersTable } from './orders-table.ts';
import { formatTimeBases } from './time-base-text.ts';
import { formatTimesToGreen } from './times-to-green.ts';

/**
 * Formats all sections of the status output. `isRejected` is true if any received message was
 * rejected. The caller prints the rejection warnings.
 */
export const formatStatusLines = (
  status: DistrictStatus,
  { district, isRejected }: { district: District; isRejected: boolean },
): string[] => [
  ...formatClusterTables(status, { isRejected, district }),
  ...formatTimeBases(status.nodes).map(fitText),
  ...formatStartup(status.nodes).map(fitText),
  ...formatModes(status.nodes).map(fitText),
  ...formatExclusions(status.groups).map(fitText),
  ...formatForecasts(status.forecasts, district).map(fitText),
  ...formatAlarms(status, district),
  ...formatOrders(status.orders, district),
  ...formatCalls(status.calls),
  ...formatObstacles(status.obstacles.filter(({ intersection }) => intersection)),
];

/**
 * Formats one table of nodes per cluster. If no nodes were found because their messages were
 * rejected, prints nothing instead of "No nodes found", since the rejection warnings are more
 * specific.
 */
const formatClusterTables = (
  { nodes, groups }: DistrictStatus,
  { isRejected, district: localDistrict }: { isRejected: boolean; district: District },
): string[] => {
  if (nodes.length === 0) {
    return isRejected
      ? []
      : ['No nodes found. Check that a district is running on this interface.'];
  }
  const streets = extractStreets(localDistrict);
  const formatIntersectionCell = ({ intersection, district }: NodeStatus) =>
    intersection && district === localDistrict.name
      ? formatIntersection(streets, intersection)
      : (intersection ?? '?');
  const tables = groups
    .map((one) => {
      const { group, district, view, leader, term, commit } = one;
      const formatRole = ({ node, role, isRetired }: NodeStatus) => {
        const isLearner = one.voters?.every((voter) => voter.node !== node) ?? false;
        return `${nameRole(role, { isLearner })}${isRetired ? ' (retired)' : ''}`;
      };
      const table = formatFittedTable(
        ['node', 'intersection', 'role', 'term', 'commit', 'φ', 'address'],
        nodes
          .filter((one) => one.group === group)
          .map((node) => [
            node.node,
            formatIntersectionCell(node),
            formatRole(node),
            node.term,
            node.commit,
            node.phi,
            node.address ?? '?',
          ]),
      );
      const title =
        group === '' ? 'Nodes without a cluster' : `Cluster ${group} of ${district ?? '?'}`;
      const voters = one.voters ? `voters ${formatVoters(one.voters)}\n` : '';
      const summary = `${title}: ${pluralise(view.length, 'node')}, leader ${leader ?? 'none'}, term ${term}, commit ${commit}\n${formatContract(one)}${voters}`;
      return `${fitText(summary)}${table}`;
    })
    .join('\n\n');
  return [tables];
};

const formatContract = ({ contract, nextContract }: ClusterStatus) => {
  const active = Object.entries(contract);
  const result =
    active.length > 1
      ? active.map(([digest, nodes]) => `${digest} (${nodes.join(', ')})`)
      : active.map(([digest]) => digest);
  const pending = Object.entries(nextContract).map(
    ([digest, nodes]) => `; pending change to ${digest}, accepted by ${nodes.length} nodes`,
  );
  return result.length > 0 ? `contract ${result.join(', ')}${pending.join('')}\n` : '';
};

/** Formats one row for each start-up status, with its nodes. */
const formatStartup = (nodes: readonly NodeStatus[]): string[] => {
  const rows = [...new Set(nodes.flatMap(({ startup }) => startup ?? []))].map((status) => {
    const found = nodes.filter(({ startup }) => startup === status);
    return `${status} (${describeStartupStatus(status)}): ${found.map(({ node }) => node).join(', ')}`;
  });
  return rows.length > 0 ? [`\nStart-up status\n${rows.join('\n')}`] : [];
};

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

/** Formats the active alarms as a table, each above its reasons. Returns no lines if none is active. */
const formatAlarms = ({ alarms, nodes }: DistrictStatus, { timing }: District): string[] => {
  if (alarms.length === 0) return [];
  const running = nodes.filter(({ phi }) => phi < timing.suspicionPhi);
  const rows = summariseAlarms(alarms, running).flatMap(({ first, alarms, text, reasons }) => {
    const kinds = [...new Set(alarms.map(({ alarm }) => alarm))];
    const subjectsOf = (kind: string) =>
      formatNames(alarms.flatMap(({ alarm, about }) => (alarm === kind && about) || []));
    const row = [
      kinds.map((kind) => (isUrgent(kind) ? pc.red(kind) : kind)).join('\n'),
      kinds.map(subjectsOf).join('\n'),
      formatLogTime(first.sinceMs),
      formatNames(first.nodes),
      first.by ?? '',
    ];
    const lines = isPeerAlarm(first.alarm) ? [text, ...reasons] : reasons;
    return lines.length > 0 ? [row, [lines.join('\n')]] : [row];
  });
  const head = ['alarm', 'about', 'since', 'reported by', 'acknowledged by'];
  const table = formatFittedTable(head, rows);
  return [`\nActive alarms\n${table}`];
};

const formatOrders = (orders: readonly ReportedOrder[], { timeZone }: District): string[] =>
  orders.length === 0 ? [] : [`\nActive overrides\n${formatOrdersTable(orders, timeZone)}`];
