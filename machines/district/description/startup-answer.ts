/** Builds the response to a starting peer that asks about its intersection (`startup.ts`). */

import { digestOf } from '../../../protocol/digest.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import { type Order, orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import type { Snapshot } from '../../../protocol/district/log/stored-log.ts';
import { isUndecided, keptDescriptionOf } from '../commands/merge-records.ts';
import { setsAnyOf, stopsSignals, withSuspended } from '../commands/overrides.ts';
import { keyOf, type StoredCountdowns } from '../orders/countdowns.ts';
import { hasEnded, toRecords, toValues, type Value } from '../registers/register-values.ts';
import { findAssignment } from './description-choice.ts';
import type { StoreStatus } from './startup-status.ts';

/** The digest for an intersection that may show no green under any description. */
const NO_DESCRIPTION = digestOf(null);

const withRemainder = (order: Order, countdowns: StoredCountdowns): Order => {
  const forMs = countdowns[keyOf(order)];
  const suspended = order.suspended?.map((one) => withRemainder(one, countdowns));
  return { ...order, ...(forMs !== undefined && { forMs }), ...(suspended && { suspended }) };
};

/** The complete answer of a node that has never had a log, which responds only to a roll call. */
export const buildRollCallAnswer = (
  { district, from: node, nonce }: InboundMessageOf<'startup.ask'>,
  status: StoreStatus,
) => ({
  type: 'startup.answer' as const,
  district,
  node,
  ...(nonce !== undefined && { nonce, status }),
});

/**
 * @param log The state at the end of the log, because a node without a leader may not know what is
 *   committed.
 * @param options `hasCommands` adds the commands of the overrides, for a peer that verifies them.
 */
export const buildStartupAnswer = (
  request: InboundMessageOf<'startup.ask'>,
  { state, term: lastTerm, index: lastIndex }: Snapshot,
  countdowns: StoredCountdowns,
  { status, hasCommands = false }: { status: StoreStatus; hasCommands?: boolean },
): Message => {
  const { from: node, intersection } = request;
  const agreed =
    keptDescriptionOf(state, intersection, node) ?? findAssignment(state, node, intersection);
  const answer = { ...buildRollCallAnswer(request, status), lastTerm, lastIndex };
  const orders = (state.orders ?? [])
    .filter((order) => order.intersection === intersection)
    .map((order) => withRemainder(order, countdowns));
  if (!agreed) {
    // An operator may give an order before the intersection is registered. `orders` would supply it.
    const hasLampOrder = orderedLamps(orders.flatMap(withSuspended)) !== undefined;
    return { ...answer, ...(hasLampOrder && { hasLampOrder }) };
  }
  const digest = isUndecided(state, intersection) ? NO_DESCRIPTION : digestOf(agreed);
  const values = hasCommands ? toValues(state.registers?.records) : [];
  const isInForce = setsAnyOf(orders.flatMap(withSuspended));
  const isStandingBy = (value: Value) =>
    value.target[1] === intersection && stopsSignals(value) && !hasEnded(value);
  const records = toRecords(values.filter((value) => isInForce(value) || isStandingBy(value)));
  return { ...answer, digest, orders, ...(records.length > 0 && { records }) };
};
