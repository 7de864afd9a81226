/** Adds the gateway's copy of the committed overrides to the node reports that a remote client gets. */

import { REPORTED_ORDERS_MAX } from '../../../protocol/district/events/status-messages.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { RelayedMessage } from '../queries.ts';

/**
 * A local client finds the pending overrides in the leader's report, and ignores those of a cut-off
 * node. The overrides are therefore added to the leader's report, or to the first if there is none.
 */
export const addCommittedOrders = (
  messages: readonly RelayedMessage[],
  orders: readonly Order[] | undefined,
  leader: string | null,
): RelayedMessage[] => {
  const committedOrders = orders?.slice(0, REPORTED_ORDERS_MAX);
  const reports = messages.filter(({ type }) => type === 'node.alarms');
  const carrier = reports.find(({ from }) => from === leader) ?? reports[0];
  return messages.map((message) =>
    message === carrier && committedOrders ? { ...message, committedOrders } : message,
  );
};
