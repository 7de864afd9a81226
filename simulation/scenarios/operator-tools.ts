/** The parts of the real operator commands that a simulation cannot import, and is given instead. */
import type { Batch } from '../../actors/io/storage.ts';
import type { Stored } from '../../machines/district/input/stored-state.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';

/** The shared key files of a district. Only the operator's can sign commands. */
export interface DistrictKeys {
  readonly node: MessageAuthenticator;
  readonly operator: MessageAuthenticator;
}

/** Loads a holder's key file on a host that has stored no other key records. */
export type KeyFile = () => MessageAuthenticator;

/** The administrator's computer in a district in which each holder has a key of its own. */
export interface KeyAuthority {
  /** Holds every grant and revocation. */
  readonly administrator: MessageAuthenticator;
  /** Like `greenwave key add`. A person gets all permissions. */
  add(name: string, role: 'board' | 'person'): KeyFile;
  /** Like `greenwave key revoke`, which keeps the key's commands in `state` unless it voids them. */
  revoke(name: string, scope?: { readonly state: State; readonly voidsAll: boolean }): void;
  /** Revokes every key of a board together with its retirement, as `greenwave retire` does. */
  retire(node: string): void;
}

export interface OperatorTools {
  /** Creates shared keys that are the same in every run. */
  createKeys(district: string): DistrictKeys;
  /** Like `greenwave key init`, with keys that are the same in every run. */
  createKeyAuthority(district: string): KeyAuthority;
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
