/**
 * Pretty-prints a district file. Any value that fits on one line is printed on one line, so a
 * conflict table reads as a table and diffs between versions stay readable.
 */
const LINE_MAX = 100;

/** Formats a district as JSON, with two-space indentation and a trailing newline. */
export const formatDistrict = (district: object): string =>
  [...formatDistrictChunks(district)].join('');

/**
 * Yields the formatted district in chunks, because a city file can exceed the maximum string
 * length.
 */
export function* formatDistrictChunks(district: object): Generator<string> {
  let separator = '{';
  for (const [key, value] of definedEntries(district)) {
    const label = `${JSON.stringify(key)}: `;
    yield `${separator}\n  ${label}`;
    separator = ',';
    const width = LINE_MAX - '  '.length - label.length;
    if (!Array.isArray(value) || formatInline(value, width).length < width) {
      yield formatValue(value, '  ', label.length);
      continue;
    }
    yield '[\n';
    for (const [k, item] of value.entries()) {
      yield `    ${formatValue(item, '    ', 0)}${k < value.length - 1 ? ',' : ''}\n`;
    }
    yield '  ]';
  }
  yield '\n}\n';
}

/**
 * Formats a value on one or more lines. `usedColumns` is the number of characters that precede the
 * value on its first line, excluding the indentation.
 */
const formatValue = (value: unknown, indent: string, usedColumns: number): string => {
  const width = LINE_MAX - indent.length - usedColumns;
  const flat = formatInline(value, width);
  if (value === null || typeof value !== 'object' || flat.length < width) return flat;
  const inner = `${indent}  `;
  if (Array.isArray(value)) {
    const items = value.map((item) => `${inner}${formatValue(item, inner, 0)}`);
    return `[\n${items.join(',\n')}\n${indent}]`;
  }
  const entries = definedEntries(value).map(([key, item]) => {
    const label = `${JSON.stringify(key)}: `;
    return `${inner}${label}${formatValue(item, inner, label.length)}`;
  });
  return `{\n${entries.join(',\n')}\n${indent}}`;
};

/** Formats a value on a single line. Stops early once an array or object exceeds `width`. */
const formatInline = (value: unknown, width: number): string => {
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  return Array.isArray(value) ? formatInlineList(value, width) : formatInlineObject(value, width);
};

const formatInlineList = (list: readonly unknown[], width: number): string => {
  let text = '[';
  let separator = '';
  for (const item of list) {
    if (text.length >= width) return text;
    text += separator;
    text += formatInline(item, width - text.length);
    separator = ', ';
  }
  return `${text}]`;
};

/** Looks up each value, because most objects are cut off after a few of their entries. */
const formatInlineObject = (object: object, width: number): string => {
  let text = '{ ';
  let separator = '';
  for (const key of Object.keys(object)) {
    const item: unknown = Reflect.get(object, key);
    if (item === undefined) continue;
    if (text.length >= width) return text;
    text += `${separator}${JSON.stringify(key)}: `;
    text += formatInline(item, width - text.length);
    separator = ', ';
  }
  return separator === '' ? '{}' : `${text} }`;
};

const definedEntries = (value: object): [string, unknown][] =>
  Object.entries(value).filter(([, item]) => item !== undefined);
