/**
 * Computes fingerprints of plain values, to detect when two nodes hold different values. A
 * fingerprint consists of two 32-bit FNV-1a hashes. The protocol's 64-bit digest serves the same
 * purpose, but is far too slow to run on every simulated event. Fingerprints are cached per object,
 * because values in machines are immutable.
 */
import type { State } from '../../protocol/district/log/log-commands.ts';

const cache = new WeakMap<object, string>();

/** Returns a fingerprint that is equal for values with equal JSON. */
export const fingerprint = (value: object): string => {
  const cached = cache.get(value);
  if (cached !== undefined) return cached;
  const result = fingerprintOfText(JSON.stringify(value));
  cache.set(value, result);
  return result;
};

/**
 * Returns the fingerprint of the replicated state. Most parts of the state do not change between
 * log entries, so their cached fingerprints are reused.
 */
export const fingerprintOfState = ({ voters, members, plan }: State): string =>
  `${fingerprint(voters)} ${fingerprintOfMembers(members)} ${plan ? fingerprint(plan) : '-'}`;

const fingerprintOfMembers = (members: State['members']): string => {
  const cached = cache.get(members);
  if (cached !== undefined) return cached;
  const result = fingerprintOfText(members.map(fingerprint).join(' '));
  cache.set(members, result);
  return result;
};

export const fingerprintOfText = (text: string): string => {
  let [firstLane, secondLane] = [0x811c9dc5, 0x01000193];
  for (let k = 0; k < text.length; k += 1) {
    const code = text.charCodeAt(k);
    firstLane = Math.imul(firstLane ^ code, 0x01000193);
    secondLane = Math.imul(secondLane ^ code, 0x5bd1e995) ^ (secondLane >>> 15);
  }
  return `${(firstLane >>> 0).toString(16)}.${(secondLane >>> 0).toString(16)}`;
};
