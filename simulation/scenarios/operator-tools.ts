/** The parts of the real operator commands that a simulation cannot import, and is given instead. */
import type { Batch } from '../../actors/storage.ts';
import type { Stored } from '../../machines/stored-state.ts';
import type { Command, State, Voter } from '../../protocol/cluster/log-commands.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';

/** The key files of a district. Only the operator's can sign commands. */
export interface DistrictKeys {
  readonly node: MessageAuthenticator;
  readonly operator: MessageAuthenticator;
}

export interface OperatorTools {
  /** Creates keys that are the same in every run. */
  createKeys(district: string): DistrictKeys;
  /** Builds the command of `greenwave order`. */
  buildOrderCommand(
    state: State,
    order: {
      readonly intersection: string;
      readonly alsoAt: readonly string[];
      readonly spec: { readonly order: 'dark' | 'flash' | 'fixed' | 'normal' };
      readonly expiry?: { readonly forMs: number; readonly untilMs: number } | undefined;
    },
  ): Command;
  /** Builds the store that `greenwave recover` writes. */
  buildRecoveredStore(stored: Stored, self: Voter): { readonly puts: Batch['puts'] };
}
