/**
 * Formats plain values as compact TypeScript source of at most 100 columns. The elements of a value
 * that does not fit on one line are packed into several lines, and only an element that is itself
 * too long gets its own lines. Generated files are reviewed and compared as text, so their layout
 * must not depend on an external formatter.
 */
const WIDTH = 100;
const STEP = 2;
const NAME = /^[A-Za-z_$][A-Za-z0-9_$]*$/;

const quoted = (text: string): string => {
  const json = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"');
  return `'${json.replaceAll("'", "\\'")}'`;
};

const keyOf = (key: string): string => (NAME.test(key) ? key : quoted(key));

/** A reference to a named constant in the generated file. */
export class Reference {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }
}

/** An object that is written as a spread of a named object plus the fields that differ. */
export class Variation {
  readonly of: string;
  readonly fields: Readonly<Record<string, unknown>>;

  constructor(of: string, fields: Readonly<Record<string, unknown>>) {
    this.of = of;
    this.fields = fields;
  }
}

/** The elements of an array or an object, each paired with its prefix, such as `key: `. */
type Pieces = readonly (readonly [before: string, value: unknown])[];

const piecesOf = (value: unknown): Pieces | undefined => {
  if (typeof value !== 'object' || value === null || value instanceof Reference) return undefined;
  if (Array.isArray(value)) return value.map((one) => ['', one]);
  if (value instanceof Variation) {
    return [[`...${value.of}`, new Reference('')], ...(piecesOf(value.fields) ?? [])];
  }
  return Object.entries(value).flatMap(([key, one]) => {
    if (one === undefined) return [];
    const isShort = one instanceof Reference && one.name === key;
    return [[isShort ? '' : `${keyOf(key)}: `, one] as const];
  });
};

const onOneLine = (value: unknown): string => {
  if (value instanceof Reference) return value.name;
  if (typeof value === 'string') return quoted(value);
  const pieces = piecesOf(value);
  if (!pieces) return String(value);
  const text = pieces.map(([before, one]) => before + onOneLine(one)).join(', ');
  if (Array.isArray(value)) return `[${text}]`;
  return text === '' ? '{}' : `{ ${text} }`;
};

/**
 * Formats a value as TypeScript source. `prefixWidth` is the number of columns that the preceding
 * text occupies on the first line.
 */
export const formatValue = (value: unknown, indent: number, taken: number): string => {
  const line = onOneLine(value);
  const pieces = piecesOf(value);
  if (!pieces || indent + taken + line.length < WIDTH) return line;
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const inside = fillLines(pieces, indent + STEP);
  return `${open}\n${inside.join('\n')}\n${' '.repeat(indent)}${close}`;
};

const fillLines = (pieces: Pieces, indent: number): string[] => {
  const lines: string[] = [];
  let isOpen = false;
  for (const [before, value] of pieces) {
    const text = `${before}${formatValue(value, indent, before.length)},`;
    const longer = `${lines.at(-1)} ${text}`;
    const joins = isOpen && !text.includes('\n') && longer.length <= WIDTH;
    if (joins) lines[lines.length - 1] = longer;
    else lines.push(' '.repeat(indent) + text);
    // A multi-line element does not share its last line with the next element.
    isOpen = !text.includes('\n');
  }
  return lines;
};

/**
 * Formats an object literal with one property per line. The optional `firstLine` is inserted before
 * the properties.
 */
export const formatTable = (values: Readonly<Record<string, unknown>>, first?: string): string => {
  const lines = Object.entries(values).map(([key, value]) => {
    const isShort = value instanceof Reference && value.name === key;
    const before = isShort ? '' : `${keyOf(key)}: `;
    return `  ${before}${formatValue(value, STEP, before.length)},\n`;
  });
  const all = [...(first === undefined ? [] : [`  ${first},\n`]), ...lines];
  return all.length === 0 ? '{}' : `{\n${all.join('')}}`;
};

/** Escapes a multi-line string as a template literal. */
export const templateLiteral = (text: string): string =>
  `\`${text.replaceAll('\\', '\\\\').replaceAll('`', '\\`').replaceAll('${', '\\${')}\``;
