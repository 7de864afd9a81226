/**
 * Signs operator commands, and verifies those that another cluster hands over. The signature of a
 * message is gone once the leader has received it. This one travels in the command's audit data, so
 * it stays with the command through log, snapshot, merge and recovery.
 *
 * It covers the district and the whole command with its request id, but not the audit data or the
 * version vector. A node that lies can therefore present an old signed command as a new one, except
 * to a cabinet that has seen it end.
 * A key rotation voids no signature: the certificate in an old command never shows its renewals.
 */

import { certifiedKeyOf, SHARED_KEY } from '../../../protocol/cluster/key-records.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import {
  findLimitViolation,
  signatureRuleOf,
} from '../../../protocol/district/log/command-traits.ts';
import type { Command, CommandRecord, State } from '../../../protocol/district/log/log-commands.ts';

/** Maximum length of a signature or a certificate. */
const SIGNATURE_CHARS_MAX = 8192;

interface Signature {
  readonly proof?: string;
  readonly grant?: string;
}

/** Extracts the signature from audit data, which may be any value. */
export const readSignature = (by: unknown): Signature => {
  const fields: Record<string, unknown> = typeof by === 'object' ? { ...by } : {};
  const isText = (value: unknown): value is string =>
    typeof value === 'string' && value.length <= SIGNATURE_CHARS_MAX;
  const { proof, grant } = fields;
  return isText(proof) ? { proof, ...(isText(grant) && { grant }) } : {};
};

export const toSignedText = (command: Command): string =>
  `command ${canonicalJson({ ...command, by: undefined })}`;

type CabinetCommand = Extract<
  Command,
  { kind: 'order.give' | 'district.dismiss' | 'district.admit' }
>;

/** True if the affected cabinet verifies the command itself. */
export const isCabinetCommand = (command: Command): command is CabinetCommand =>
  signatureRuleOf(command) === 'endToEnd';

/**
 * Returns why no cabinet would follow this process's command. A leader does not check its own
 * proposals, and would commit it.
 */
export const findSigningProblem = (command: Command, seal: MessageAuthenticator | undefined) =>
  seal?.records?.isSharedKeyDisabled && !seal.isOperator && isCabinetCommand(command)
    ? `the key of a board may not issue ${command.kind}, not even for its own intersection`
    : undefined;

const signatureOf = (command: Command): Signature => readSignature('by' in command && command.by);

/**
 * A cabinet needs a signature, and a request id that tells a repeated order from a replayed one.
 * With the shared keys, a command without audit data stays unchanged (`command-audit.ts`).
 */
const complete = (command: Command, seal: MessageAuthenticator): Command => {
  const isHolder = certifiedKeyOf(seal.grant ?? '') !== undefined;
  if (!isHolder || !isCabinetCommand(command)) return command;
  return { by: {}, requestId: seal.nonce(), ...command };
};

export const signCommand = (unsigned: Command, seal: MessageAuthenticator): Command => {
  const command = complete(unsigned, seal);
  if (!('by' in command) || !seal.signText) return command;
  const { grant } = seal;
  const signature = { proof: seal.signText(toSignedText(command)), ...(grant && { grant }) };
  return { ...command, by: { ...command.by, ...signature } };
};

/**
 * True if a stored command has the signature of a key that permits it, or if the revocation of that
 * key lists it. The revocation of the shared keys can also list a command without a signature.
 */
export const isAuthorised = (command: Command, seal: MessageAuthenticator): boolean => {
  const { proof = '', grant } = signatureOf(command);
  const signer = seal.verifySigner?.(toSignedText(command), proof, grant, { isStored: true });
  if (!signer) return false;
  return !signer.limits || findLimitViolation(signer.limits, command) === undefined;
};

export interface SignedCommand {
  readonly command: Command;
  /** The text that was signed. A revocation lists `commandDigest(signedText)` to keep it valid. */
  readonly signedText: string;
}

/**
 * Lists the commands in a state that claim a holder's public key, or with `shared`, all that claim
 * no holder. Commands that a merge has held back are omitted. No signature is verified.
 */
export const listSignedCommands = (state: State, key: string): SignedCommand[] =>
  (state.registers?.records ?? [])
    .filter(
      ({ command }) => (certifiedKeyOf(signatureOf(command).grant ?? '') ?? SHARED_KEY) === key,
    )
    .map(({ command }) => ({ command, signedText: toSignedText(command) }));

/** Returns the ids of the received commands, and of this cluster's overrides, that fail verification. */
export const listUnverified = (
  received: readonly CommandRecord[],
  own: State | undefined,
  seal: MessageAuthenticator,
): string[] => {
  const orders = own?.registers?.records.filter(({ command }) => command.kind === 'order.give');
  return [...received, ...(orders ?? [])]
    .filter((one) => !isAuthorised(one.command, seal))
    .map(({ id }) => id);
};
