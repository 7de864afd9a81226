/** Formats the results of `greenwave order`. */

import { formatOverride } from '../../protocol/cluster/order-text.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { isForcing } from '../../runtime/operator/order-commands.ts';
import type { OrderResult } from '../../runtime/operator/order-submission.ts';
import { formatExpiry, formatOrdersTable } from './orders-table.ts';

export const formatOrderList = (orders: readonly Order[], timeZone: string | undefined): string =>
  orders.length === 0
    ? 'No active overrides: all intersections are under normal control.'
    : formatOrdersTable(orders, timeZone);

export const formatOrderResult = (result: OrderResult, { timeZone }: District): string => {
  const { intersection, order, of, on, untilMs, index, commitMs, knownMs, lampsMs } = result;
  const isEnded = order !== 'normal' && isForcing(result) && on === undefined;
  const description =
    order === 'normal'
      ? order
      : isEnded
        ? `${order} ${of} normal`
        : formatOverride({ ...result, order });
  const committed = `${intersection} ${description}: committed as entry ${index} after ${formatDuration(commitMs)}`;
  if (knownMs === null) {
    return (
      `${committed}, but ${intersection} did not respond. It may be disconnected from the ` +
      'district and may not have received the override; check it on site'
    );
  }
  if (lampsMs === null) return `${committed}, but the lamps do not show it yet`;
  const effect = isForcing(result)
    ? `received after ${formatDuration(knownMs)}`
    : `shown after ${formatDuration(lampsMs)}`;
  const end = order === 'normal' || isEnded ? '' : `, until ${formatExpiry(untilMs, timeZone)}`;
  return `${committed}, ${effect}${end}`;
};
