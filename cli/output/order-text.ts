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
import type {
  OrderResult,
  PendingReason,
} from '../../runtime/district/operator/order-submission.ts';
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

const PENDING_TEXTS: Readonly<Record<PendingReason, (intersection: string) => string>> = {
  absent: (id) => `a node of ${id} is absent. The command takes effect when the node returns`,
  silent: (id) => `${id} has not confirmed it, and may not have received it; check it on site`,
  waiting: (id) => `${id} follows the command once its wait at start-up has ended`,
  lamps: () => 'the lamps do not show it yet',
  suspended: () => 'a timed order has suspended it, and it returns when that order expires',
  ended: () => 'it expired or was replaced before the lamps showed it',
  store: () => 'the lamps show it now',
};

const describeUnstored = ({ intersection, unstoredAt }: OrderResult): string =>
  unstoredAt === undefined
    ? ''
    : `. It is not in the store of ${unstoredAt.join(', ')}, so after a power cut ${intersection} ` +
      'could show green until it reaches its district. Free up space or repair that disk: the ' +
      'node then stores the override, and its alarm storeFailed ends. If it has no such alarm, ' +
      'restart it with --data on a persistent disk';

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

export const formatOrderEffect = (result: OrderResult): string => {
  const { intersection, outcome, knownMs, lampsMs, reason = 'silent' } = result;
  if (outcome === 'pending') {
    const label = reason === 'ended' ? 'Not shown' : 'Pending';
    return `${intersection}: ${label}: ${PENDING_TEXTS[reason](intersection)}${describeUnstored(result)}`;
  }
  return isForcing(result) || result.order === 'fixed'
    ? `${intersection}: received after ${formatDuration(knownMs ?? 0)}`
    : `${intersection}: shown after ${formatDuration(lampsMs ?? 0)}`;
};

export const formatOrderInForce = (results: readonly OrderResult[]): string | undefined =>
  results.some(({ outcome, reason }) => outcome === 'pending' && reason !== 'ended')
    ? 'The command stays in force, and takes effect as soon as nothing stands in its way.'
    : undefined;
