/** Formats the results of `greenwave order`. */

import { orderText } from '../../protocol/cluster/order-text.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { duration } from '../../runtime/durations.ts';
import type { OrderResult } from '../../runtime/operator/give-order.ts';
import { isForcing } from '../../runtime/operator/order-commands.ts';
import { ordersTable, untilText } from './orders-table.ts';

export const orderListText = (orders: readonly Order[], timeZone: string | undefined): string =>
  orders.length === 0
    ? 'No active overrides: all intersections are under normal control.'
    : ordersTable(orders, timeZone);

export const orderResultText = (result: OrderResult, { timeZone }: District): string => {
  const { intersection, order, of, on, untilMs, index, commitMs, knownMs, lampsMs } = result;
  const isEnded = order !== 'normal' && isForcing(result) && on === undefined;
  const what =
    order === 'normal'
      ? order
      : isEnded
        ? `${order} ${of} normal`
        : orderText({ ...result, order });
  const agreed = `${intersection} ${what}: committed as entry ${index} after ${duration(commitMs)}`;
  if (knownMs === null) {
    return (
      `${agreed}, but ${intersection} did not respond. It may be disconnected from the ` +
      'district and may not have received the override; check it on site'
    );
  }
  if (lampsMs === null) return `${agreed}, but the lamps do not show it yet`;
  const done = isForcing(result)
    ? `received after ${duration(knownMs)}`
    : `shown after ${duration(lampsMs)}`;
  const end = order === 'normal' || isEnded ? '' : `, until ${untilText(untilMs, timeZone)}`;
  return `${agreed}, ${done}${end}`;
};
