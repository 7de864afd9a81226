/**
 * Pretty-prints a district file. Any value that fits on one line is printed on one line, so a
 * conflict table reads as a table and diffs between versions stay readable.
 */
const LINE_MAX = 100;

/** Formats a district as JSON, with two-space indentation and a trailing newline. */
export const districtText = (district: object): string => [...districtPieces(district)].join('');

/**
 * Yields the formatted district in chunks, because a city file can exceed the maximum string
 * length.
 */
export function* districtPieces(district: object): Generator<string> {
  let before = '{';
  for (const [key, value] of present(district)) {
    const label = `${JSON.stringify(key)}: `;
    yield `${before}\n  ${label}`;
    before = ',';
    const room = LINE_MAX - '  '.length - label.length;
    if (!Array.isArray(value) || flatText(value, room).length < room) {
      yield lines(value, '  ', label.length);
      continue;
    }
    yield '[\n';
    for (const [k, item] of value.entries()) {
      yield `    ${lines(item, '    ', 0)}${k < value.length - 1 ? ',' : ''}\n`;
    }
    yield '  ]';
  }
  yield '\n}\n';
}

/**
 * Formats a value on one or more lines. `usedColumns` is the number of characters that precede the
 * value on its first line, excluding the indentation.
 */
const lines = (value: unknown, indent: string, taken: number): string => {
  const room = LINE_MAX - indent.length - taken;
  const flat = flatText(value, room);
  if (value === null || typeof value !== 'object' || flat.length < room) return flat;
  const inner = `${indent}  `;
  if (Array.isArray(value)) {
    const items = value.map((item) => `${inner}${lines(item, inner, 0)}`);
    return `[\n${items.join(',\n')}\n${indent}]`;
  }
  const entries = present(value).map(([key, item]) => {
    const label = `${JSON.stringify(key)}: `;
    return `${inner}${label}${lines(item, inner, label.length)}`;
  });
  return `{\n${entries.join(',\n')}\n${indent}}`;
};

/** Formats a value on a single line. Stops early once an array or object exceeds `width`. */
const flatText = (value: unknown, room: number): string => {
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  const isList = Array.isArray(value);
  let text = isList ? '[' : '{ ';
  let between = '';
  for (const [key, item] of isList ? value.entries() : present(value)) {
    if (text.length >= room) return text;
    text += `${between}${isList ? '' : `${JSON.stringify(key)}: `}`;
    text += flatText(item, room - text.length);
    between = ', ';
  }
  if (isList) return `${text}]`;
  return between === '' ? '{}' : `${text} }`;
};

const present = (value: object): [string, unknown][] =>
  Object.entries(value).filter(([, item]) => item !== undefined);
