/** The table of what stands by order, for `greenwave order` and `greenwave status`. */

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

/** The end of an order in the time zone of the district. */
export const untilText = (untilMs: number | undefined, timeZone: string | undefined): string =>
  untilMs === undefined ? 'another order' : endText(untilMs, Date.now(), timeZone);

/** `17:30`, or `2026-12-24 17:30` when that is another day than `nowMs`. */
export const endText = (untilMs: number, nowMs: number, timeZone: string | undefined): string => {
  const localTime = localTimeIn(timeZone);
  const { date, minute } = localTime(untilMs);
  return date === localTime(nowMs).date ? timeText(minute) : `${date} ${timeText(minute)}`;
};
