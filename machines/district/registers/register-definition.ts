/** What a module in `commands/` states about a kind of register that its commands write. */

import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Target } from '../../../protocol/district/log/registers.ts';
import type { KnownTarget, Value } from './register-values.ts';

/** One register after the values of both clusters have been merged. */
export interface Register {
  readonly target: Target;
  readonly values: readonly Value[];
  /** The values that lack a valid signature. */
  readonly held: readonly Value[];
}

/** The reasons why a merge is invalid. */
export interface Problems {
  readonly problems: string[];
}

export interface Outcome {
  readonly target: Target;
  /** The command that prevails. It is undefined if all values of the register have ended. */
  readonly command: Command | undefined;
  /** The timing that is in effect in this cluster. */
  readonly timing: Timing | undefined;
}

interface DistrictRegister {
  /** Changes the state to what the register holds after a merge. */
  readonly putInForce: (state: State, outcome: Outcome) => State;
  /** The data belongs to the whole district, so a retirement leaves it as it is. */
  readonly retire: null;
}

interface IntersectionRegister {
  /** A command whose `intersection` is not on the roster counts as ended here. */
  readonly putInForce: DistrictRegister['putInForce'];
  /** Removes the data of all intersections but those that are still `served`. */
  readonly retire: (state: State, served: ReadonlySet<string>) => State;
  /**
   * Returns the registers whose data a command has removed from the state, as a retirement does.
   * Their values are marked as ended, so that no merge brings them back.
   */
  readonly listEnded: (before: State, after: State) => KnownTarget[];
}

export type RegisterDefinition = DistrictRegister | IntersectionRegister;
