/** Says what an order displaces, and how to restore it. */

import {
  type GiveOrderCommand,
  isLampOrder,
  listReplacedOrders,
  withSuspended,
} from '../../../machines/district/commands/overrides.ts';
import { readAudit } from '../../../protocol/cluster/audit.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import {
  type Order,
  orderedLamps,
  targetsOf,
} from '../../../protocol/district/log/operator-orders.ts';
import type { SuggestedCommand } from '../../../protocol/suggested-command.ts';
import { mustSuspend } from './conditional-order.ts';
import { findEndedOrders, isForcing, type OrderCommand } from './order-commands.ts';

/** Returns the overrides in `state` that a command would end, replace or suspend. */
export const findDisplacedOrders = (state: State, command: OrderCommand): Order[] =>
  command.kind === 'order.end'
    ? findEndedOrders(state, command)
    : listReplacedOrders(state, command);

/** The repetition keeps the author, on whom it depends whether a timed order suspends it. */
const buildRepetition = (order: Order, wallMs: number): SuggestedCommand[] => {
  const { intersection, order: kind, of, on, untilMs } = order;
  // Only RSMP sets a sensitivity.
  if (kind === 'sensitivity' || (untilMs !== undefined && untilMs <= wallMs)) return [];
  const values = kind === 'sensor' ? ['empty', 'occupied'] : ['off', 'on'];
  const operands = [intersection, kind, of, values[Number(on)]].filter((one) => one !== undefined);
  const duration = untilMs !== undefined && { '--for': `${Math.ceil((untilMs - wallMs) / 1000)}s` };
  const options = { ...duration, '--by': readAudit(order.by).user ?? 'unknown' };
  return [{ name: 'order', operands, options }];
};

/**
 * A timed repetition would only suspend another author's flash or dark order, which would then return.
 * In that case, the repetitions begin with an order without a duration, which replaces everything.
 */
const buildReplacement = (
  command: GiveOrderCommand,
  displaced: readonly Order[],
  wallMs: number,
): SuggestedCommand[] => {
  const orders = displaced.flatMap(withSuspended);
  const oldest = orders.findLast(({ untilMs = Infinity }) => untilMs > wallMs);
  if (oldest?.untilMs === undefined || !isLampOrder(oldest)) return [];
  const { untilMs: _, ...untimed } = oldest;
  const author = readAudit({ ...readAudit(command.by), user: readAudit(oldest.by).user });
  return mustSuspend([command, ...orders], author) ? buildRepetition(untimed, wallMs) : [];
};

/**
 * Returns the commands that restore `state` after `command`, for its author (`by`) to run. Where none
 * is safe, there is none.
 */
export const listUndoCommands = (
  state: State,
  command: OrderCommand,
  wallMs: number,
): SuggestedCommand[] => {
  const displaced = findDisplacedOrders(state, command);
  const repeat = (orders: readonly Order[]) =>
    orders
      .flatMap((one) => withSuspended(one).toReversed())
      .flatMap((one) => buildRepetition(one, wallMs));
  if (command.kind === 'order.end') return repeat(displaced);
  const targets = targetsOf(command);
  const controlOrders = (state.orders ?? []).filter(
    (one) => isLampOrder(one) || one.order === 'fixed',
  );
  if (targets.length > 1 && controlOrders.length === 0 && !isForcing(command))
    return [{ name: 'order', operands: ['normal'], options: { '--all': true } }];
  return targets.flatMap((id) => {
    const local = displaced.filter(({ intersection }) => intersection === id);
    const former = repeat(local);
    if (former.length > 0) return [...buildReplacement(command, local, wallMs), ...former];
    if (isForcing(command))
      return { name: 'order', operands: [id, command.order, command.of ?? '', 'normal'] };
    // `normal` ends all of these, and the signals would show green until they are given again.
    const others = controlOrders.filter(({ intersection }) => intersection === id);
    return orderedLamps(others)
      ? []
      : [{ name: 'order', operands: [id, 'normal'] }, ...repeat(others)];
  });
};
