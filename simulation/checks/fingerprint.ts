/**
 * Computes fingerprints of plain values, to detect when two nodes hold different values. A
 * fingerprint consists of two 32-bit FNV-1a lanes. The protocol's 64-bit digest serves the same
 * purpose, but is far too slow to run on every simulated event. Fingerprints are cached per object,
 * because values in machines are immutable.
 */
import type { State } from '../../protocol/cluster/log-commands.ts';

const known = new WeakMap<object, string>();

/** Returns a fingerprint that is equal for values with equal JSON. */
export const fingerprint = (value: object): string => {
  const before = known.get(value);
  if (before !== undefined) return before;
  const print = fingerprintOfText(JSON.stringify(value));
  known.set(value, print);
  return print;
};

/**
 * Returns the fingerprint of the replicated state. Most parts of the state do not change between
 * log entries, so their cached fingerprints are reused.
 */
export const fingerprintOfState = ({ voters, members, plan }: State): string =>
  `${fingerprint(voters)} ${fingerprintOfMembers(members)} ${plan ? fingerprint(plan) : '-'}`;

const fingerprintOfMembers = (members: State['members']): string => {
  const before = known.get(members);
  if (before !== undefined) return before;
  const print = fingerprintOfText(members.map(fingerprint).join(' '));
  known.set(members, print);
  return print;
};

export const fingerprintOfText = (text: string): string => {
  let [one, two] = [0x811c9dc5, 0x01000193];
  for (let k = 0; k < text.length; k += 1) {
    const code = text.charCodeAt(k);
    one = Math.imul(one ^ code, 0x01000193);
    two = Math.imul(two ^ code, 0x5bd1e995) ^ (two >>> 15);
  }
  return `${(one >>> 0).toString(16)}.${(two >>> 0).toString(16)}`;
};
