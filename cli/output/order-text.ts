/** Formats the results of `greenwave order`. */

import { describeFallback } from '../../protocol/cabinet/fallback-notice.ts';
import { formatOrderDuration, formatOverride } from '../../protocol/cluster/order-text.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { describeWait } from '../../protocol/startup-status.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { isForcing } from '../../runtime/operator/order-commands.ts';
import type { OrderResult, PendingReason } from '../../runtime/operator/order-submission.ts';
import { formatExpiry, formatOrdersTable } from './orders-table.ts';

export const formatOrderList = (
  { orders, uncommitted }: { orders: readonly Order[]; uncommitted: readonly Order[] },
  timeZone: string | undefined,
): string => {
  const active =
    orders.length === 0
      ? 'No active overrides: all intersections are under normal control.'
      : formatOrdersTable(orders, timeZone);
  if (uncommitted.length === 0) return active;
  return `Not committed yet, but may still take effect:\n${formatOrdersTable(uncommitted, timeZone)}\n${active}`;
};

const PENDING_TEXTS: Readonly<Record<PendingReason, (intersection: string) => string>> = {
  absent: (id) => `a node of ${id} is stopped. The command takes effect when the node returns`,
  silent: (id) =>
    `${id} did not respond. It may be disconnected from the district and may not have received ` +
    'the override; check it on site',
  waiting: (id) => `${id} follows the command once its wait at start-up has ended`,
  lamps: () => 'the lamps do not show it yet',
  ended: () => 'it expired or was replaced before the lamps showed it',
  store: () => 'the lamps show it now',
};

const describeUnstored = ({ intersection, unstoredAt }: OrderResult): string =>
  unstoredAt === undefined
    ? ''
    : `. It is not in the store of ${unstoredAt.join(', ')}, so after a power cut ${intersection} ` +
      'could show green until it reaches its district. Free up space or repair that disk: the ' +
      'node then stores the override, and its alarm storeFailed ends';

export const formatOrderResult = (result: OrderResult, { timeZone }: District): string => {
  const { intersection, order, of, on, untilMs, index, commitMs, knownMs, lampsMs, reason } =
    result;
  const isEnded = order !== 'normal' && isForcing(result) && on === undefined;
  const description =
    order === 'normal'
      ? order
      : isEnded
        ? `${order} ${of} normal`
        : formatOverride({ ...result, order });
  const committed = `${intersection} ${description}: committed as entry ${index} after ${formatDuration(commitMs)}`;
  const duration = result.forMs === undefined ? '' : ` (${formatOrderDuration(result).trim()})`;
  const end =
    order === 'normal' || isEnded ? '' : `, until ${formatExpiry(untilMs, timeZone)}${duration}`;
  if (reason !== undefined) {
    const label = reason === 'ended' ? 'Not shown' : 'Pending';
    const cycling = result.mayStillCycle ? `. The ${describeFallback(intersection)}` : '';
    const waits = (result.waiting ?? []).map((wait) => `. ${describeWait(wait, intersection)}`);
    return `${committed}${end}. ${label}: ${PENDING_TEXTS[reason](intersection)}${cycling}${describeUnstored(result)}${waits.join('')}`;
  }
  const effect = isForcing(result)
    ? `received after ${formatDuration(knownMs ?? 0)}`
    : `shown after ${formatDuration(lampsMs ?? 0)}`;
  return `${committed}, ${effect}${end}`;
};
