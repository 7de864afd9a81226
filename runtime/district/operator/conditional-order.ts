/**
 * Commits an order so that its effect is right for the state in which it commits. A timed order
 * suspends another author's flash or dark order, on which a crew may rely, and replaces anything else.
 * The client must choose, because the choice is part of the signed command. The command therefore names
 * what it displaces, the leader refuses it if that has changed, and the client chooses again.
 */

import {
  type GiveOrderCommand,
  isLampOrder,
  listReplacedOrders,
  withSuspended,
} from '../../../machines/district/commands/overrides.ts';
import { digestDisplacedOrders } from '../../../machines/district/proposals/derived-commands.ts';
import { type Audit, readAudit } from '../../../protocol/cluster/audit.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import {
  ORDERS_CHANGED,
  type Order,
  orderedLamps,
} from '../../../protocol/district/log/operator-orders.ts';
import { RefusalError } from '../../files/operator-error.ts';
import type { Committed } from './district-client.ts';
import type { DistrictSession } from './district-session.ts';
import type { OrderCommand } from './order-commands.ts';

/** Maximum number of conditional attempts. */
const ATTEMPTS_MAX = 6;
/** How long the client waits for the entry that has outdated its attempt. */
const UPDATE_TIMEOUT_MS = 1_000;

/** People may share a login or a key, so an order is one's own only if neither differs. */
const isBy = ({ by }: Order, author: Audit): boolean => {
  const { user, key, via, signer } = readAudit(by);
  const ownKey = via === undefined ? key : signer;
  return user === author.user && (ownKey === undefined || ownKey === (author.key ?? ownKey));
};

/** True if a timed order of `author` must suspend these orders instead of replacing them. */
export const mustSuspend = (displaced: readonly Order[], author: Audit): boolean =>
  displaced.some((one) => orderedLamps([one]) && !isBy(one, author));

/** Returns the order as it must be given in `state`. */
const deriveOrder = (state: State, order: GiveOrderCommand, author: Audit): GiveOrderCommand => {
  const displaced = listReplacedOrders(state, order).flatMap(withSuspended);
  // Suspending erases nothing, so an order replaces only what its author has seen.
  const suspends = displaced.length === 0 || mustSuspend(displaced, author);
  return { ...order, ...(suspends && { suspends }), basedOn: digestDisplacedOrders(state, order) };
};

const isOutdated = (error: unknown): boolean =>
  error instanceof RefusalError && error.code === ORDERS_CHANGED;

/** Commits an order, and says whether it has suspended what it displaced. */
export const commitOrder = async (
  session: DistrictSession,
  order: OrderCommand,
): Promise<Committed & { readonly suspends: boolean }> => {
  const { client } = session;
  if (order.kind !== 'order.give' || order.untilMs === undefined || !isLampOrder(order))
    return { ...(await client.commit(order)), suspends: false };
  const readState = () => client.tentativeState?.() ?? client.state();
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const command = deriveOrder(readState(), order, client.author());
    try {
      return { ...(await client.commit(command)), suspends: command.suspends === true };
    } catch (error) {
      if (!isOutdated(error)) throw error;
    }
    const hasChanged = () => digestDisplacedOrders(readState(), order) !== command.basedOn;
    await session.waitUntil(hasChanged, UPDATE_TIMEOUT_MS);
  }
  // The client keeps missing the leader's state. An order that suspends erases nothing in any state.
  return { ...(await client.commit({ ...order, suspends: true })), suspends: true };
};
