/**
 * Digests of plain JSON values, which nodes compare to detect configuration differences. The hash
 * is 64-bit FNV-1a (Fowler, Noll, Vo). It detects accidental differences but is not
 * cryptographically secure.
 */

/** Serialises a value as JSON with sorted object keys, so that equal values produce equal text. */
export const canonicalJson = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  if (value === null || typeof value !== 'object') return JSON.stringify(value) ?? 'null';
  const fields = Object.entries(value)
    .filter(([, inner]) => inner !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, inner]) => `${JSON.stringify(key)}:${canonicalJson(inner)}`);
  return `{${fields.join(',')}}`;
};

/**
 * Computes the digest of a JSON value, as 16 hexadecimal digits. Equal values have equal digests.
 */
export const digestOf = (value: unknown): string => {
  // The hash is computed in two 32-bit halves, because a BigInt operation per byte is slow. The FNV
  // prime is 2^40 + 0x1b3.
  let high = 0xcbf29ce4;
  let low = 0x84222325;
  for (const byte of new TextEncoder().encode(canonicalJson(value))) {
    const mixed = (low ^ byte) >>> 0;
    const product = mixed * 0x1b3;
    high = (high * 0x1b3 + (mixed << 8) + Math.floor(product / 2 ** 32)) >>> 0;
    low = product >>> 0;
  }
  return [high, low].map((half) => half.toString(16).padStart(8, '0')).join('');
};
