/** Formats plain values for the rows of a table, briefly and without quotes where that is clear. */
import { digestOf } from '../../protocol/digest.ts';
import { formatScalar, readField } from './plain-value.ts';

/** Maximum length of a formatted value. A longer value is replaced by its length and digest. */
const VALUE_CHARS_MAX = 300;

/** Matches strings that can be written without quotes. */
const UNQUOTED_PATTERN = /^[\w*/.:-]+( [\w*/.:-]+)*$/;
const JSON_LITERAL_PATTERN = /^(true|false|null|-?\d+(\.\d+)?)$/;
const OTHER_LITERAL_PATTERN = /^(undefined|NaN|-?(Infinity|\d+n|[\d.]+e-\d+))$/;

/** Escapes line breaks, which would start a new row. */
export const formatKey = (key: string): string => (/[\r\n]/.test(key) ? JSON.stringify(key) : key);

interface Style {
  /** If true, values that JSON writes alike get different texts. */
  readonly isExact?: boolean;
}

const stringify = (value: unknown, style: Style): string => {
  const { isExact } = style;
  if (typeof value === 'string') {
    const isLiteral =
      JSON_LITERAL_PATTERN.test(value) || (isExact && OTHER_LITERAL_PATTERN.test(value));
    return UNQUOTED_PATTERN.test(value) && !isLiteral ? value : JSON.stringify(value);
  }
  if (typeof value !== 'object' || value === null)
    return isExact ? formatScalar(value) : String(value ?? null);
  if (Array.isArray(value)) {
    const items = isExact ? Array.from(value, (_, k) => readField(value, k)) : value;
    return `[${items.map((item) => stringify(item, style)).join(', ')}]`;
  }
  const { type, ...rest } = value as Readonly<Record<string, unknown>>;
  // Without further fields, the name would read like a string, unless it is that of a large value.
  const isBare = isExact && Object.keys(rest).length === 0;
  const isNamed = typeof type === 'string' && (!isBare || type.startsWith('large '));
  const [name, shown] = isNamed ? [type, rest] : ['', value];
  const fields = Object.entries(shown).flatMap(([key, field]) =>
    field === undefined && !isExact ? [] : [`${formatKey(key)}: ${stringify(field, style)}`],
  );
  if (fields.length === 0) return name || '{}';
  return `${name}${name && ' '}{${fields.join(', ')}}`;
};

export const formatOutcomeValue = (value: unknown, style: Style = {}): string => {
  const text = stringify(value, style);
  if (text.length <= VALUE_CHARS_MAX) return text;
  const { type } = (value ?? {}) as { readonly type?: unknown };
  const name = typeof type === 'string' ? `${type} of ` : '';
  return `${name}${text.length} characters, digest ${digestOf(text)}`;
};
