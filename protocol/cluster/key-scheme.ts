/**
 * How a process signs and verifies. `HolderKeys` implements this for a holder's key file, and
 * `SharedKeyring` for a shared one. `MigratingKeys` leads from the second to the first.
 */
import type {
  AuthenticationResult,
  Author,
  Authorship,
  VerifyOptions,
} from './message-authentication.ts';
import type { OperatorLimits } from './operator-limits.ts';

export type Signer = Omit<Authorship, 'by'>;

export interface KeyScheme {
  /** The public key from which the key file derives all trust. */
  readonly anchor: string | undefined;
  /** True if operators' commands require a signature. */
  readonly hasOperators: boolean;
  /** True if this process can sign operators' commands. */
  readonly isOperator: boolean;
  /** The commands that this process may sign. Undefined if it may sign all of them, or none. */
  readonly limits: OperatorLimits | undefined;
  /** The certificate that a verifier needs for this process's `signText`. */
  readonly grant: string | undefined;
  /** Appends the proofs of authorship to a message. */
  seal(bytes: Uint8Array, as: Author): Uint8Array;
  /** Verifies a message and returns its author. */
  open(bytes: Uint8Array): AuthenticationResult;
  /** Signs a text that is not a protocol message. Throws if there is no private key. */
  signText(text: string): string;
  /** Returns the operator that signed a text, or undefined if the signature does not count. */
  verifySigner(
    text: string,
    proof: string,
    grant?: string,
    options?: VerifyOptions,
  ): Signer | undefined;
}
