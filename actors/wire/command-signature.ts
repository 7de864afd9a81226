/**
 * Signs operator commands, and verifies those that another cluster hands over. The signature of a
 * message is gone once the leader has received it. This one travels in the command's audit data, so
 * it stays with the command through log, snapshot, merge and recovery. Earlier releases ignore it.
 *
 * It covers the district and the whole command with its request id, but not the audit data or the
 * version vector. A node that lies can therefore present an old signed command as a new one.
 * A key rotation voids no signature: the certificate in an old command never shows its renewals.
 */
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { CommandRecord } from '../../protocol/cluster/registers.ts';
import { canonicalJson } from '../../protocol/digest.ts';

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

const toSignedText = (command: Command): string =>
  `command ${canonicalJson({ ...command, by: undefined })}`;

/** A command without audit data stays unchanged, as it does at the leader (`command-audit.ts`). */
export const signCommand = (command: Command, seal: MessageAuthenticator): Command => {
  if (!('by' in command) || !seal.signText) return command;
  const { grant } = seal;
  const signature = { proof: seal.signText(toSignedText(command)), ...(grant && { grant }) };
  return { ...command, by: { ...command.by, ...signature } };
};

const isVerified = ({ command }: CommandRecord, seal: MessageAuthenticator): boolean => {
  const { proof, grant } = readSignature('by' in command && command.by);
  const signer =
    proof !== undefined &&
    seal.verifySigner?.(toSignedText(command), proof, grant, { isStored: true });
  if (!signer) return false;
  return (
    !signer.limits || (!!seal.objection && seal.objection(signer.limits, command) === undefined)
  );
};

/** Returns the ids of the received commands, and of this cluster's overrides, that fail verification. */
export const listUnverified = (
  received: readonly CommandRecord[],
  own: State | undefined,
  seal: MessageAuthenticator,
): string[] => {
  const orders = own?.registers?.records.filter(({ command }) => command.kind === 'order.give');
  return [...received, ...(orders ?? [])]
    .filter((one) => !isVerified(one, seal))
    .map(({ id }) => id);
};
