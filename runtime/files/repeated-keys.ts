/**
 * Finds keys that a JSON object repeats with a different value. Parsers keep only the last value
 * (RFC 8259, section 4), so a second list of conflicts would silently replace the first.
 */
import { parse, visit } from 'jsonc-parser';
import { canonicalJson } from '../../protocol/digest.ts';

/** Maximum number of repeated keys that one message lists. */
const KEYS_SHOWN_MAX = 10;
const KEY_CHARS_MAX = 60;
const SYNTAX = { allowTrailingComma: true };

/** A key with its value. It extends to the next key, or to the end of its object. */
interface Property {
  readonly key: string;
  readonly offset: number;
  readonly line: number;
  readonly column: number;
}

/**
 * Returns a message with both lines of each repeated key, or undefined if there is none. It quotes
 * no values, which may be secrets.
 *
 * @param text - Valid JSON, which may have comments and trailing commas.
 * @param parsed - The value of the text, and the number of keys in it. They speed up the search.
 */
export const describeRepeatedKeys = (
  file: string,
  text: string,
  parsed?: { readonly value: unknown; readonly keyCount: number },
): string | undefined => {
  // Counting is much faster than tokenising a large file.
  if (parsed && countKeys(parsed.value) === parsed.keyCount) return undefined;
  const lines = findRepeats(text).map(
    ([first, { key, line, column }]) =>
      `${file}:${line}:${column} repeats the key ${JSON.stringify(key.slice(0, KEY_CHARS_MAX))} ` +
      `of line ${first.line} with a different value; merge the two, or remove one`,
  );
  return lines.length === 0 ? undefined : lines.join('\n');
};

const countKeys = (value: unknown): number => {
  if (value === null || typeof value !== 'object') return 0;
  const children: unknown[] = Array.isArray(value) ? value : Object.values(value);
  let count = children === value ? 0 : children.length;
  for (const child of children) count += countKeys(child);
  return count;
};

const findRepeats = (text: string): [Property, Property][] => {
  const repeats: [Property, Property][] = [];
  const openObjects: Property[][] = [];
  const onObjectEnd = (endOffset: number) => {
    const properties = openObjects.pop() ?? [];
    const read = (k: number) => {
      const source = text.slice(properties[k]?.offset, properties[k + 1]?.offset ?? endOffset);
      return canonicalJson(parse(`{${source}}`, [], SYNTAX));
    };
    const indexes = new Map<string, number>();
    properties.forEach((property, k) => {
      const before = indexes.get(property.key) ?? -1;
      const earlier = properties[before];
      indexes.set(property.key, k);
      if (earlier && repeats.length < KEYS_SHOWN_MAX && read(before) !== read(k))
        repeats.push([earlier, property]);
    });
  };
  visit(
    text,
    {
      onObjectBegin: () => void openObjects.push([]),
      onObjectProperty: (key, offset, _length, line, column) =>
        openObjects.at(-1)?.push({ key, offset, line: line + 1, column: column + 1 }),
      onObjectEnd,
    },
    SYNTAX,
  );
  return repeats.sort(([, a], [, b]) => a.offset - b.offset);
};
