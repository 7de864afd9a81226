/** Formats the output of `greenwave status`. */

import Table from 'cli-table3';
import pc from 'picocolors';
import { isUrgent, type SharedAlarm } from '../../protocol/alarm-rows.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type {
  ClusterStatus,
  DistrictStatus,
  NodeForecast,
  NodeStatus,
} from '../../runtime/operator/district-status.ts';
import { placeOf, streetsOf } from '../../visualizer/model/district-view.ts';
import { timeOfDay } from './journal-text.ts';
import { ordersTable } from './orders-table.ts';
import { timesToGreen } from './times-to-green.ts';

/** `isRejected`: messages were rejected, and the warnings about them are printed separately. */
export const statusLines = (
  status: DistrictStatus,
  { district, isRejected }: { district: District; isRejected: boolean },
): string[] => [
  ...clusterTables(status, { isRejected, district }),
  ...forecastText(status.forecasts, district),
  ...alarmText(status.alarms),
  ...orderTable(status.orders, district),
];

/** Rejected messages come from somebody, so their warnings say more than that nobody was heard. */
const clusterTables = (
  { nodes, groups }: DistrictStatus,
  { isRejected, district: read }: { isRejected: boolean; district: District },
): string[] => {
  if (nodes.length === 0) {
    return isRejected ? [] : ['Nobody was heard. Is a district up, on this interface?'];
  }
  const streets = streetsOf(read);
  const placeText = ({ intersection, district }: NodeStatus) =>
    intersection && district === read.name ? placeOf(streets, intersection) : (intersection ?? '?');
  const tables = groups
    .map((one) => {
      const { group, district, view, leader, term, commit } = one;
      const table = new Table({
        head: ['node', 'intersection', 'role', 'term', 'commit', 'φ', 'address'],
        style: { head: [], border: [] },
      });
      for (const node of nodes.filter((one) => one.group === group)) {
        table.push([
          node.node,
          placeText(node),
          node.role,
          node.term,
          node.commit,
          node.phi,
          node.address ?? '?',
        ]);
      }
      const title = group === '' ? 'Nodes without a group' : `Group ${group} of ${district ?? '?'}`;
      return `${title}: ${view.length} nodes, leader ${leader ?? 'none'}, term ${term}, commit ${commit}\n${contractText(one)}${table}`;
    })
    .join('\n\n');
  return [tables];
};

const contractText = ({ contract, nextContract }: ClusterStatus) => {
  const inForce = Object.entries(contract);
  const result =
    inForce.length > 1
      ? inForce.map(([digest, nodes]) => `${digest} (${nodes.join(', ')})`)
      : inForce.map(([digest]) => digest);
  const coming = Object.entries(nextContract).map(
    ([digest, nodes]) => `; half-way to ${digest}, which ${nodes.length} nodes accept`,
  );
  return result.length > 0 ? `contract ${result.join(', ')}${coming.join('')}\n` : '';
};

/** How long signals that wait have to wait, one row for each node. */
const forecastText = (forecasts: readonly NodeForecast[], district: District): string[] => {
  const streets = streetsOf(district);
  const rows = forecasts.flatMap(({ intersection, groups }) => {
    const text = timesToGreen(groups);
    return text === '' ? [] : [`${placeOf(streets, intersection)}: ${text}`];
  });
  return rows.length > 0 ? [`\nTime to green\n${rows.join('\n')}`] : [];
};

/** What is wrong now, one row for each thing; nothing while all is well. */
const alarmText = (alarms: readonly SharedAlarm[]): string[] => {
  if (alarms.length === 0) return [];
  const table = new Table({
    head: ['alarm', 'about', 'since', 'reported by', 'seen to by', 'reason'],
    style: { head: [], border: [] },
  });
  for (const { alarm, about = '', sinceMs, nodes, by = '', reason = '' } of alarms) {
    const name = isUrgent(alarm) ? pc.red(alarm) : alarm;
    table.push([name, about, timeOfDay(sinceMs), nodes.join(', '), by, reason]);
  }
  return [`\nStanding alarms\n${table}`];
};

const orderTable = (orders: readonly Order[], { timeZone }: District): string[] =>
  orders.length === 0 ? [] : [`\nBy order\n${ordersTable(orders, timeZone)}`];
