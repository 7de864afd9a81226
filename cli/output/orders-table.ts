/** Formats the table of active overrides for `greenwave order` and `greenwave status`. */

import Table from 'cli-table3';
import { localTimeIn } from '../../actors/bus/clock.ts';
import { orderText } from '../../protocol/cluster/order-text.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { timeText } from '../../runtime/operator/timetable-rows.ts';

export const ordersTable = (orders: readonly Order[], timeZone: string | undefined): string => {
  const table = new Table({
    head: ['intersection', 'order', 'until'],
    style: { head: [], border: [] },
  });
  for (const order of orders) {
    table.push([order.intersection, orderText(order), untilText(order.untilMs, timeZone)]);
  }
  return String(table);
};

/** Formats the expiry time of an override in the district's time zone. */
export const untilText = (untilMs: number | undefined, timeZone: string | undefined): string =>
  untilMs === undefined ? 'further notice' : endText(untilMs, Date.now(), timeZone);

/**
 * Formats `untilMs` as `17:30`, or as `2026-12-24 17:30` if it is not on the same day as `nowMs`.
 */
export const endText = (untilMs: number, nowMs: number, timeZone: string | undefined): string => {
  const localTime = localTimeIn(timeZone);
  const { date, minute } = localTime(untilMs);
  return date === localTime(nowMs).date ? timeText(minute) : `${date} ${timeText(minute)}`;
};
