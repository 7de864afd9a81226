/** Tests in which node's report a gateway relays the committed overrides. */
import { expect, test } from 'vitest';
import { addCommittedOrders } from '../../../gateways/city/gateway/committed-orders.ts';
import type { RelayedMessage } from '../../../gateways/city/queries.ts';

const header = { group: 'g', incarnation: 1, agoMs: 0 };
const messages: RelayedMessage[] = [
  {
    type: 'node.forecast',
    district: 'town',
    intersection: 'x3',
    groups: [],
    ...header,
    from: 'n3',
  },
  { type: 'node.alarms', district: 'town', alarms: [], ...header, from: 'n1' },
  { type: 'node.alarms', district: 'town', alarms: [], ...header, from: 'n2' },
];
const orders = [{ intersection: 'x4', order: 'dark' }] as const;

test.each([
  ['the report of the leader', 'n2', 2],
  ['the first report if there is no leader', null, 1],
  ['the first report if the leader has sent none', 'n3', 1],
])('the committed overrides are added only to %s', (_, leader, index) => {
  expect(addCommittedOrders(messages, orders, leader)).toEqual(
    messages.map((one, k) => (k === index ? { ...one, committedOrders: orders } : one)),
  );
});
