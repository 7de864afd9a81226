/** The table of what stands by order, for `greenwave order` and `greenwave status`. */
import Table from 'cli-table3';
import { orderText } from '../../protocol/cluster/order-text.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { endText } from '../options/ends.ts';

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
