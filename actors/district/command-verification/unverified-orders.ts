/**
 * Decides whether a refused order keeps a cabinet from showing greens. Pure helper functions for
 * `command-verifier.ts`.
 *
 * A cabinet with a log of its own knows which orders it followed, so it can ignore one that it
 * cannot verify. A cabinet without one cannot tell a forged order from one that it followed before
 * it lost its store, and whose key has been revoked since.
 */

import { isLampOrder } from '../../../machines/district/commands/overrides.ts';
import type { Followed } from '../../../machines/district/orders/followed-commands.ts';
import { digestOrder } from '../../../machines/district/orders/missed-orders.ts';
import { type Order, orderedLamps } from '../../../protocol/district/log/operator-orders.ts';

/** Maximum number of unverified orders that a cabinet remembers. */
const UNVERIFIED_MAX = 16;

export const hasUnverifiedOrder = ({ unverified = [] }: Followed): boolean =>
  unverified.some(({ isWaived }) => !isWaived);

/**
 * Records the refused flash and dark orders if no log has confirmed the cabinet. They are forgotten
 * once no order for the lamps is refused, because one refused order does not end another.
 */
export const withUnverified = (followed: Followed, refused: readonly Order[]): Followed => {
  const { unverified: known = [], ...rest } = followed;
  if (!refused.some(isLampOrder)) return known.length > 0 ? rest : followed;
  if (followed.description) return followed;
  const found = refused.filter((order) => orderedLamps([order])).map(digestOrder);
  const added = [...new Set(found)].filter((one) => !known.some(({ digest }) => digest === one));
  if (added.length === 0) return followed;
  const unverified = [...known, ...added.map((digest) => ({ digest }))];
  return { ...rest, unverified: unverified.slice(-UNVERIFIED_MAX) };
};

export const waiveUnverified = (followed: Followed): Followed =>
  followed.unverified
    ? { ...followed, unverified: followed.unverified.map((one) => ({ ...one, isWaived: true })) }
    : followed;
