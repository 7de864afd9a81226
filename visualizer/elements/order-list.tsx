/** What stands by order at this moment, with the end of each order. Absent while nothing does. */

import { orderText } from '../../protocol/cluster/order-text.ts';
import { type DistrictView, standingOrders } from '../model/district-view.ts';
import { endText } from '../view-model/format.ts';

interface Props {
  readonly district: DistrictView;
  /** Only the orders of this intersection. */
  readonly intersection?: string;
}

export const OrderList = ({ district, intersection }: Props) => {
  const orders = standingOrders(district).filter(
    (order) => intersection === undefined || order.intersection === intersection,
  );
  if (orders.length === 0) return null;
  return (
    <section class="orders" aria-label="By order">
      <h2>By order</h2>
      <ul>
        {orders.map((order) => (
          <li key={JSON.stringify(order)}>
            <strong>
              {intersection === undefined && `${order.intersection}: `}
              {orderText(order)}
            </strong>{' '}
            <span class="faint">{endText(order.untilMs, district.t)}</span>
          </li>
        ))}
      </ul>
    </section>
  );
};
