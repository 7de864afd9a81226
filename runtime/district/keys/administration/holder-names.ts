/**
 * Names holders for operators. A name can outlive a key, as when a board is replaced, so every key
 * also has a label that never changes its meaning: `NAME@ID`.
 */
import { AUDIT_CHARS_MAX, MAIN_KEY_NAME } from '../../../../protocol/cluster/audit.ts';
import { type Holder, SHARED_KEY } from '../../../../protocol/cluster/key-records.ts';
import { OperatorError } from '../../../files/operator-error.ts';
import { keyIdOf } from '../../../keys/holders/key-pair.ts';
import type { KeyRegistry } from '../../../keys/holders/key-registry.ts';

const RESERVED_NAMES: readonly string[] = ['root', MAIN_KEY_NAME, SHARED_KEY];
/** A name is also a file name and a command-line argument. */
const NAME_PATTERN = /^[\p{L}\p{N}_][^\s\p{C}/\\,]*$/u;

export const labelOf = ({ name, key }: Pick<Holder, 'name' | 'key'>): string =>
  `${name}@${keyIdOf(key)}`;

/** Returns the holders that are not revoked, without the root. */
export const listValidHolders = ({ holders }: KeyRegistry): Holder[] =>
  holders.filter(({ role, isRevoked }) => role !== 'root' && !isRevoked);

export const isValidName = (name: string): boolean =>
  NAME_PATTERN.test(name) && name.length <= AUDIT_CHARS_MAX && !RESERVED_NAMES.includes(name);

export const assertValidName = (name: string): void => {
  if (isValidName(name)) return;
  throw new OperatorError(
    `a key cannot be named ${JSON.stringify(name)}: choose up to ${AUDIT_CHARS_MAX} characters that start with a letter or ` +
      `a digit, without spaces, commas or slashes, other than ${RESERVED_NAMES.join(', ')}`,
  );
};

/**
 * Finds the holder with a name or a label. A name that several keys have had is refused, because
 * repeating a revocation must never revoke the replacement.
 */
export const resolveHolder = (registry: KeyRegistry, text: string): Holder => {
  const labelled = registry.holders.find((holder) => labelOf(holder) === text);
  const found = labelled ? [labelled] : registry.holders.filter(({ name }) => name === text);
  const [holder] = found;
  if (holder && found.length === 1) return holder;
  if (holder) {
    const choices = found.map(
      (one) => `\n  ${labelOf(one)}  ${one.role}, ${one.isRevoked ? 'revoked' : 'valid'}`,
    );
    throw new OperatorError(`several keys are named ${text}; name one of them:${choices.join('')}`);
  }
  throw new OperatorError(
    `no key is named ${text}; greenwave key list shows the keys. A key that was added offline is ` +
      'known only on the computer that added it, until it is first used',
  );
};
