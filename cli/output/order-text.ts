/** Formats the results of `greenwave order`. */

import { formatAuthor } from '../../protocol/cluster/audit.ts';
import type { CallStatus } from '../../protocol/district/log/calls.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import {
  formatOrderDuration,
  formatOverride,
  formatTargets,
} from '../../protocol/district/log/order-text.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { Obstacle } from '../../protocol/district/status/obstacle.ts';
import { isForcing } from '../../runtime/district/operator/order-commands.ts';
import type { OrderResult } from '../../runtime/district/operator/order-submission.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { formatCalls, formatObstacles } from './obstacle-text.ts';
import { formatExpiry, formatOrdersTable } from './orders-table.ts';

interface OrderList {
  readonly orders: readonly Order[];
  readonly uncommitted: readonly Order[];
  readonly calls: readonly CallStatus[];
  readonly obstacles: readonly Obstacle[];
}

export const formatOrderList = (
  { orders, uncommitted, calls, obstacles }: OrderList,
  timeZone: string | undefined,
): string =>
  [
    ...(uncommitted.length > 0
      ? ['Not committed yet, but may still take effect:', formatOrdersTable(uncommitted, timeZone)]
      : []),
    orders.length === 0 ? 'No active overrides.' : formatOrdersTable(orders, timeZone),
    ...formatCalls(calls),
    ...formatObstacles(obstacles),
  ].join('\n');

const isEnd = (result: OrderResult): boolean =>
  result.order === 'normal' || (isForcing(result) && result.on === undefined);

/** Formats the commit, which all results share, and what the order displaces at each intersection. */
export const formatOrderCommit = (
  results: readonly OrderResult[],
  { timeZone }: District,
): string => {
  const [first] = results;
  if (!first) return '';
  const { intersection, order, of, untilMs, index, commitMs } = first;
  const targets = formatTargets({ intersection, alsoAt: results.map((one) => one.intersection) });
  const ended = order === 'normal' ? order : `${order} ${of} normal`;
  const description =
    order === 'normal' || isEnd(first) ? ended : formatOverride({ ...first, order });
  const duration = first.forMs === undefined ? '' : ` (${formatOrderDuration(first).trim()})`;
  const end = isEnd(first) ? '' : `, until ${formatExpiry(untilMs, timeZone)}${duration}`;
  const describe = (one: Order) =>
    `${formatOverride(one)} by ${formatAuthor(one.by)}, given until ${formatExpiry(one.untilMs, timeZone)}`;
  // An order counts down while it is suspended.
  const describeReturn = ({ untilMs: endMs = Infinity }: Order) =>
    endMs > (untilMs ?? Infinity) ? 'returns afterwards' : 'expires in the meantime';
  return [
    `${targets} ${description}: committed as entry ${index} after ${formatDuration(commitMs)}${end}`,
    ...results.flatMap(({ intersection: id, replaced = [], suspended = [] }) => [
      ...replaced.map((one) => `${id}: ${isEnd(first) ? 'ends' : 'replaces'} ${describe(one)}`),
      ...suspended.map((one) => `${id}: suspends ${describe(one)}, which ${describeReturn(one)}`),
    ]),
  ].join('\n');
};
