/** Encodes values for RSMP messages, in which every value except an array is a string. */

/** An encoded status value, or null if the value is unknown. */
export type Value = string | readonly Readonly<Record<string, string>>[] | null;

/** A status value before encoding. */
export type RawValue =
  string | number | boolean | readonly Readonly<Record<string, string>>[] | undefined;

export const encodeValue = (raw: RawValue): Value => {
  if (raw === undefined) return null;
  if (typeof raw === 'boolean') return raw ? 'True' : 'False';
  return typeof raw === 'number' ? `${Math.round(raw)}` : raw;
};

/** Formats an RSMP timestamp, such as `2026-12-24T12:00:00.000Z`. */
export const formatTimestamp = (ms: number): string => new Date(ms).toISOString();

interface Numbered {
  readonly number: number;
}

/**
 * Builds a string with one character for each number from 1 to the highest number in use. Unused
 * numbers get the filler character `gap`.
 */
export const encodeByNumber = <T extends Numbered>(
  items: readonly T[],
  encode: (item: T) => string,
  gap: string,
): string => {
  const byNumber = new Map(items.map((item) => [item.number, item]));
  const highest = Math.max(0, ...byNumber.keys());
  return Array.from({ length: highest }, (_, k) => {
    const item = byNumber.get(k + 1);
    return item ? encode(item) : gap;
  }).join('');
};
