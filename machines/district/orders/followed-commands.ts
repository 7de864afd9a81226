/** What a cabinet stores about the commands that it follows (`actors/district/command-verification/`). */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';

/** An order or a description that a cabinet follows. */
export interface FollowedValue {
  /** The command that set it. Absent for a file, or if no state has held the command. */
  readonly command?: Command;
}

export interface FollowedOrder extends FollowedValue {
  readonly id: string;
  /** The log index by which it was committed. Absent while the order is not known to be committed. */
  readonly index?: number;
  /** The order without those that it suspends, and with the duration of its first countdown. */
  readonly order: Order;
}

export interface FollowedDescription extends FollowedValue {
  readonly intersection: Intersection;
}

export interface UnverifiedOrder {
  readonly digest: string;
  /** True once a technician has let the cabinet show greens in spite of it. */
  readonly isWaived?: boolean;
}

export interface Followed {
  /** The orders of the cabinet's intersection, including suspended ones. */
  readonly orders: readonly FollowedOrder[];
  /** Absent until a log has confirmed the description. */
  readonly description?: FollowedDescription;
  readonly isRetired?: boolean;
  /** The digests of the orders and changes that the cabinet has seen end, oldest first. */
  readonly ended: readonly string[];
  /** The flash and dark orders in force that the cabinet found unverifiable when it had no log. */
  readonly unverified?: readonly UnverifiedOrder[];
}
