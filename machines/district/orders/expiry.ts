/**
 * Decides which operator overrides are in effect at an intersection, and which expired overrides a
 * node removes from the replicated state. Pure helper functions for `orders.ts`.
 */
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { withSuspended } from '../commands/overrides.ts';
import {
  type Countdowns,
  computeRemovalAt,
  isExpired,
  isInDoubt,
  keyOf,
  type Now,
} from './countdowns.ts';

/** An override that preempts stops all other traffic, so it must not outlast its time. */
const isPreempting = ({ order, of = '', on }: Order): boolean =>
  order === 'input' && on === true && of.startsWith('preempt:');

/**
 * Returns the overrides that are in effect, and those whose expiry is in doubt. An expired override
 * gives way to the one that it suspended. In doubt, a preemption ends and all others continue.
 */
export const selectActive = (orders: readonly Order[], countdowns: Countdowns, now: Now) => {
  const unexpired = orders.flatMap(
    (order) => withSuspended(order).find((one) => !isExpired(countdowns, one, now.at)) ?? [],
  );
  const doubtful = unexpired.filter((order) => isInDoubt(order, now));
  const active = unexpired.filter((order) => !(isPreempting(order) && doubtful.includes(order)));
  return { active, doubtful };
};

export interface Remover {
  readonly intersection: string | undefined;
  /**
   * How long the node leaves an expired override of another intersection to that intersection's
   * node, or null if the node never removes such overrides.
   */
  readonly graceMs: number | null;
}

export interface Removals {
  readonly commands: readonly Command[];
  readonly countdowns: Countdowns;
  /** The next time at which a countdown ends or a removal is due. */
  readonly nextAt: number;
}

const buildRemoval = (
  { intersection, order, of, untilMs = 0 }: Order,
  alsoAt: string[],
): Command => ({
  kind: 'order.end',
  intersection,
  order,
  ...(of !== undefined && { of }),
  untilMs,
  ...(alsoAt.length > 0 && { alsoAt }),
});

/** Returns the commands that remove expired overrides and are due at time `at`. */
export const planRemovals = (
  orders: readonly Order[],
  countdowns: Countdowns,
  { at, intersection, graceMs }: Remover & { at: number },
): Removals => {
  const commands: Command[] = [];
  const updated = { ...countdowns };
  let nextAt = Number.POSITIVE_INFINITY;
  for (const [key, countdown] of Object.entries(countdowns)) {
    const { endsAt, proposedAt } = countdown;
    const matching = orders.filter((order) => keyOf(order) === key);
    const own = matching.filter((order) => order.intersection === intersection);
    // Without a duration, the override may stem from a release that cannot apply `alsoAt`.
    const others = matching.filter((order) => !own.includes(order) && order.forMs !== undefined);
    const helpsAfterMs = others.length > 0 ? graceMs : null;
    if (endsAt > at) nextAt = Math.min(nextAt, endsAt);
    if (own.length === 0 && helpsAfterMs === null) continue;
    const isOwnFirst = own.length > 0 && proposedAt === undefined;
    const dueAt = isOwnFirst ? endsAt : computeRemovalAt(countdown, helpsAfterMs ?? 0);
    if (dueAt > at) {
      nextAt = Math.min(nextAt, dueAt);
      continue;
    }
    commands.push(...own.map((order) => buildRemoval(order, [])));
    const [first, ...rest] = others;
    const isHelping = first !== undefined && helpsAfterMs !== null && endsAt + helpsAfterMs <= at;
    if (isHelping)
      commands.push(
        buildRemoval(
          first,
          rest.map((order) => order.intersection),
        ),
      );
    const proposed = { endsAt, proposedAt: at };
    updated[key] = proposed;
    nextAt = Math.min(nextAt, computeRemovalAt(proposed, helpsAfterMs ?? 0));
  }
  return { commands, countdowns: updated, nextAt };
};
