/**
 * Lists the active operator overrides and their expiry times. Renders nothing if there are none.
 */

import { formatOverride } from '../../protocol/district/log/order-text.ts';
import { type DistrictView, listActiveOrders } from '../model/district-view.ts';
import { formatExpiry } from '../view-model/format.ts';

interface Props {
  readonly district: DistrictView;
  /** If set, only the overrides for this intersection are listed. */
  readonly intersection?: string;
}

export const OrderList = ({ district, intersection }: Props) => {
  const orders = listActiveOrders(district).filter(
    (order) => intersection === undefined || order.intersection === intersection,
  );
  if (orders.length === 0) return null;
  return (
    <section class="orders" aria-label="Active overrides">
      <h2>Active overrides</h2>
      <ul>
        {orders.map((order) => (
          <li key={JSON.stringify(order)}>
            <strong>
              {intersection === undefined && `${order.intersection}: `}
              {formatOverride(order)}
            </strong>{' '}
            <span class="faint">{formatExpiry(order.untilMs, district.t)}</span>
          </li>
        ))}
      </ul>
    </section>
  );
};
