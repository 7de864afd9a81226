/**
 * Decides what a revocation keeps, and signs it. A revocation can be narrowed by a later one but
 * never widened, so the operator must decide what it keeps of the key's commands and grants.
 */
import { listSignedCommands } from '../../../../actors/district/wire/command-signature.ts';
import { readAudit } from '../../../../protocol/cluster/audit.ts';
import type { Holder } from '../../../../protocol/cluster/key-records.ts';
import { formatLogCommand } from '../../../../protocol/district/log/command-traits.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { OperatorError } from '../../../files/operator-error.ts';
import type { Keyring } from '../../../keys/authentication/keyring.ts';
import { commandDigest } from '../../../keys/holders/key-pair.ts';
import {
  computeRetirementMark,
  isBoardRetired,
  listRetirementSigners,
} from '../../../keys/holders/retirement-mark.ts';
import { signRecord } from '../../../keys/holders/signed-record.ts';
import { labelOf, listValidHolders } from './holder-names.ts';
import { requireKeyPair } from './key-issuing.ts';

/** What the operator distrusts. */
export interface Exclusions {
  /** Excludes the commands that the district received from this Unix time on. */
  readonly sinceMs?: number | undefined;
  /** Excludes all commands, and all grants except those of boards. */
  readonly isAll?: boolean;
}

export interface Decision extends Exclusions {
  /** The operator trusts everything that the key has signed so far. */
  readonly keepAll?: true;
}

export interface SignedCommandSummary {
  readonly digest: string;
  readonly text: string;
  readonly atMs?: number;
}

export interface RevocationPlan {
  readonly holder: Holder;
  readonly keptGrants: readonly Holder[];
  readonly voidedGrants: readonly Holder[];
  readonly keptCommands: readonly SignedCommandSummary[];
  readonly voidedCommands: readonly SignedCommandSummary[];
  /** Undefined if the key is already revoked, and nothing further is excluded. */
  readonly record: string | undefined;
}

/** Lists the commands of a key, or of the shared keys, on which the replicated state depends. */
export const summariseCommands = (state: State, key: string): SignedCommandSummary[] =>
  listSignedCommands(state, key).map(({ signedText, command }) => {
    const digest = commandDigest(signedText);
    const { atMs } = readAudit('by' in command && command.by);
    return { digest, text: formatLogCommand(command), ...(atMs !== undefined && { atMs }) };
  });

/** Throws if a first revocation would keep what a thief may have signed, and nobody has decided that. */
export const assertDecided = (
  { holder, keptCommands, keptGrants }: RevocationPlan,
  { sinceMs, isAll, keepAll }: Decision,
): void => {
  if (holder.isRevoked || keepAll || isAll || sinceMs !== undefined) return;
  const signed = [
    ...keptCommands.map(({ text }) => text),
    // No option voids the grant of a board.
    ...keptGrants.filter(({ role }) => role !== 'board').map((one) => `the key of ${labelOf(one)}`),
  ];
  if (signed.length === 0) return;
  throw new OperatorError(
    `the key of ${holder.name} is not revoked yet, because it has signed:\n  ${signed.join('\n  ')}\n` +
      'If someone else may have used it, add --void-since TIME or --void-all; otherwise add --keep-all.',
  );
};

const assertRevocable = ({ registry, holder: issuer }: Keyring, holder: Holder): void => {
  if (holder.role === 'root') throw new OperatorError('the root cannot be revoked');
  if (holder.role !== 'administrator' || holder.isRevoked) return;
  const appoint = 'greenwave key add --administrator NAME --key-file root.key';
  if (
    !listValidHolders(registry).some(({ role, key }) => role === holder.role && key !== holder.key)
  )
    throw new OperatorError(
      `${holder.name} is the last known administrator: first appoint another with ${appoint}`,
    );
  if (holder.key === issuer?.key)
    throw new OperatorError(
      'a key cannot revoke itself, because no node would confirm it: ' +
        'pass the key of another administrator, or the root',
    );
};

/** Returns the marks of the retirements that an administrator has signed and the roster confirms. */
const listRetirementMarks = ({ registry }: Keyring, { key }: Holder, state: State | undefined) =>
  registry.holders
    .filter(({ name }) => state?.retired?.some(({ node }) => node === name))
    .filter((board) => listRetirementSigners(registry, board).includes(key))
    .map(computeRetirementMark);

/**
 * Signs the revocation of a board's key together with the board's retirement. Returns undefined if
 * the records already have one.
 */
export const signRetirement = (keyring: Keyring, board: Holder): string | undefined => {
  if (isBoardRetired(keyring.registry, board)) return undefined;
  const commands = [computeRetirementMark(board)];
  return signRecord(
    { kind: 'revocation', key: board.key, grants: [], commands },
    requireKeyPair(keyring),
  );
};

/**
 * Plans the revocation of a holder. Throws an `OperatorError` if it must not be revoked.
 *
 * @param state The replicated state. Without it, no command is known, and so none is kept.
 */
export const planRevocation = (
  keyring: Keyring,
  holder: Holder,
  state: State | undefined,
  { sinceMs, isAll = false }: Exclusions = {},
): RevocationPlan => {
  assertRevocable(keyring, holder);
  const { registry } = keyring;
  const granted = listValidHolders(registry).filter(({ issuer }) => issuer === holder.key);
  const keptGrants = granted.filter(({ role }) => !isAll || role === 'board');
  const voidedGrants = granted.filter((one) => !keptGrants.includes(one));
  const commands = (state ? summariseCommands(state, holder.key) : []).filter(
    ({ digest }) => !holder.isRevoked || holder.keptCommands.has(digest),
  );
  const voidedCommands = commands.filter(
    ({ atMs = Number.POSITIVE_INFINITY }) => isAll || (sinceMs !== undefined && atMs >= sinceMs),
  );
  const keptCommands = commands.filter((one) => !voidedCommands.includes(one));
  const plan = { holder, keptGrants, voidedGrants, keptCommands, voidedCommands };
  // A repetition starts from the earlier list, which may name commands that this state lacks.
  const candidates = holder.isRevoked
    ? [...holder.keptCommands]
    : [...commands.map((c) => c.digest), ...listRetirementMarks(keyring, holder, state)];
  const digests = isAll
    ? []
    : candidates.filter((digest) => !voidedCommands.some((one) => one.digest === digest));
  const hasRecord = registry.records.some(
    ({ content }) => content.kind === 'revocation' && content.key === holder.key,
  );
  if (hasRecord && voidedGrants.length === 0 && digests.length === candidates.length)
    return { ...plan, record: undefined };
  const keptTexts = new Set(keptGrants.map(({ chain }) => chain.at(-1)));
  const grants = registry.records.filter(({ text }) => keptTexts.has(text)).map(({ id }) => id);
  const record = signRecord(
    { kind: 'revocation', key: holder.key, grants, commands: [...new Set(digests)] },
    requireKeyPair(keyring),
  );
  return { ...plan, record };
};
