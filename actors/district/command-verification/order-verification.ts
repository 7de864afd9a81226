/** Decides which orders a cabinet follows. Pure helper functions for `command-verifier.ts`. */

import {
  identifyOrder,
  isLampOrder,
  replaces,
  selectOrder,
  stopsSignals,
  toOrder,
  withSuspended,
} from '../../../machines/district/commands/overrides.ts';
import type {
  Followed,
  FollowedOrder,
} from '../../../machines/district/orders/followed-commands.ts';
import { hasEnded, toValues } from '../../../machines/district/registers/register-values.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { type Order, targetsOf } from '../../../protocol/district/log/operator-orders.ts';
import { type Evidence, selectCommand, withEnded } from './evidence.ts';

export interface OrderVerdict {
  /** The orders without the refused ones. */
  readonly orders: readonly Order[];
  readonly entries: readonly FollowedOrder[];
  readonly refused: readonly Order[];
}

const yields = (command: Command, order: Order): boolean =>
  command.kind === 'order.give' &&
  command.requestId === order.requestId &&
  targetsOf(command).includes(order.intersection) &&
  identifyOrder({ ...command, intersection: order.intersection }) === identifyOrder(order);

/** A merge or a peer states what remains of a duration, which cannot exceed the signed one. */
const limitDuration = ({ forMs }: Order, command: Command | undefined): number | undefined => {
  const signedMs = command?.kind === 'order.give' ? command.forMs : undefined;
  return signedMs === undefined ? forMs : Math.min(forMs ?? signedMs, signedMs);
};

const admit = (order: Order, followed: Followed, evidence: Evidence): FollowedOrder | undefined => {
  const id = identifyOrder(order);
  const known = followed.orders.find((one) => one.id === id);
  const candidates = evidence.commands.filter((one) => yields(one, order));
  const command = selectCommand(candidates, known?.command, evidence);
  if (evidence.isEnforced && !known && (!command || followed.ended.includes(digestOf(id))))
    return undefined;
  // Another duration would start another countdown.
  const fixedMs = known ? known.order.forMs : limitDuration(order, command);
  const forMs = evidence.isEnforced ? fixedMs : order.forMs;
  const { suspended: _, forMs: __, ...fields } = order;
  return {
    id,
    order: { ...fields, ...(forMs !== undefined && { forMs }) },
    ...(command && { command }),
    ...(known?.index !== undefined && { index: known.index }),
  };
};

/**
 * A refused order ends nothing. Returns what the cabinet followed in its place, or else the flash or
 * dark order that it outranks, most recent first.
 */
const listDisplaced = (refused: Order, followed: Followed, { records }: Evidence): Order[] => {
  const former = followed.orders.map(({ order }) => order).filter((one) => replaces(refused, one));
  if (former.length > 0 || !isLampOrder(refused)) return former;
  const values = toValues(records).filter(
    (value) => value.target[1] === refused.intersection && stopsSignals(value),
  );
  const outranked = selectOrder(values);
  return outranked ? withSuspended(outranked) : [];
};

/** Judges the orders of one intersection. An order that a refused one suspends takes its place. */
export const verifyOrders = (
  orders: readonly Order[],
  followed: Followed,
  evidence: Evidence,
): OrderVerdict => {
  const entries = new Map<string, FollowedOrder>();
  const accepted: Order[] = [];
  const acceptStack = (stack: readonly Order[]) => {
    const [top, ...below] = stack.flatMap((order) => {
      const entry = entries.get(identifyOrder(order)) ?? admit(order, followed, evidence);
      if (entry) entries.set(entry.id, entry);
      return entry?.order ?? [];
    });
    if (top) accepted.push({ ...top, ...(below.length > 0 && { suspended: below.toReversed() }) });
  };
  for (const order of orders) acceptStack(withSuspended(order));
  const refused = orders.flatMap(withSuspended).filter((one) => !entries.has(identifyOrder(one)));
  for (const order of refused) {
    if (!accepted.some((one) => replaces(order, one)))
      acceptStack(listDisplaced(order, followed, evidence));
  }
  return { orders: accepted, entries: [...entries.values()], refused };
};

/** A merge can leave an order in its register, behind one that outranks it. It may still return. */
const listOutranked = ({ registers }: State, inForce: readonly Order[]): string[] => {
  const intersection = inForce.find(isLampOrder)?.intersection;
  return toValues(intersection === undefined ? [] : registers?.records)
    .filter((value) => value.target[1] === intersection && !hasEnded(value))
    .flatMap((value) => toOrder(value) ?? [])
    .map(identifyOrder);
};

interface Commit {
  readonly state: State;
  readonly index: number;
  readonly committed: OrderVerdict;
  /** The orders from logs that the node has not applied. */
  readonly supplied: OrderVerdict;
}

/** Records the orders of a committed state, and the end of those that were committed before. */
export const followOrders = (
  followed: Followed,
  { state, index, committed, supplied }: Commit,
): Followed => {
  const entries = [...supplied.entries, ...committed.entries.map((one) => ({ index, ...one }))];
  const present = new Map(entries.map((one) => [one.id, one]));
  const absent = followed.orders.filter((one) => !present.has(one.id) && one.index !== undefined);
  const outranked = absent.length > 0 ? listOutranked(state, committed.orders) : [];
  // After a power cut, the stored log can be shorter than the one that the cabinet had applied.
  const waiting = absent.filter((one) => (one.index ?? 0) > index || outranked.includes(one.id));
  const ended = absent.filter((one) => !waiting.includes(one)).map(({ id }) => digestOf(id));
  return {
    ...followed,
    orders: [...present.values(), ...waiting],
    ended: withEnded(followed.ended, ended),
  };
};
