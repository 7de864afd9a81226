/**
 * Formats plain values as compact TypeScript source of at most 100 columns. The elements of a value
 * that does not fit on one line are packed into several lines, and only an element that is itself
 * too long gets its own lines. Generated files are reviewed and compared as text, so their layout
 * must not depend on an external formatter.
 */
const WIDTH = 100;
const INDENT_WIDTH = 2;
export const IDENTIFIER_PATTERN = /^[A-Za-z_$][A-Za-z0-9_$]*$/;

export const quote = (text: string): string => {
  const json = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"');
  return `'${json.replaceAll("'", "\\'")}'`;
};

const formatKey = (key: string): string => (IDENTIFIER_PATTERN.test(key) ? key : quote(key));

/** An expression in the generated file, such as the name of a constant. */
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
type Elements = readonly (readonly [before: string, value: unknown])[];

const listElements = (value: unknown): Elements | undefined => {
  if (typeof value !== 'object' || value === null || value instanceof Reference) return undefined;
  if (Array.isArray(value)) return value.map((element) => ['', element]);
  if (value instanceof Variation) {
    return [[`...${value.of}`, new Reference('')], ...(listElements(value.fields) ?? [])];
  }
  return Object.entries(value).flatMap(([key, element]) => {
    if (element === undefined) return [];
    const isShorthand = element instanceof Reference && element.name === key;
    return [[isShorthand ? '' : `${formatKey(key)}: `, element] as const];
  });
};

export const formatInline = (value: unknown): string => {
  if (value instanceof Reference) return value.name;
  if (typeof value === 'string') return quote(value);
  const elements = listElements(value);
  if (!elements) return String(value);
  const text = elements.map(([prefix, element]) => prefix + formatInline(element)).join(', ');
  if (Array.isArray(value)) return `[${text}]`;
  return text === '' ? '{}' : `{ ${text} }`;
};

/**
 * Formats a value as TypeScript source. `prefixWidth` is the number of columns that the preceding
 * text occupies on the first line.
 */
export const formatValue = (value: unknown, indent: number, prefixWidth: number): string => {
  const line = formatInline(value);
  const elements = listElements(value);
  if (!elements || indent + prefixWidth + line.length < WIDTH) return line;
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const lines = fillLines(elements, indent + INDENT_WIDTH);
  return `${open}\n${lines.join('\n')}\n${' '.repeat(indent)}${close}`;
};

const fillLines = (elements: Elements, indent: number): string[] => {
  const lines: string[] = [];
  let canAppend = false;
  for (const [prefix, value] of elements) {
    const text = `${prefix}${formatValue(value, indent, prefix.length)},`;
    const extendedLine = `${lines.at(-1)} ${text}`;
    const fitsOnLine = canAppend && !text.includes('\n') && extendedLine.length <= WIDTH;
    if (fitsOnLine) lines[lines.length - 1] = extendedLine;
    else lines.push(' '.repeat(indent) + text);
    // After an element that spans several lines, start the next element on a new line.
    canAppend = !text.includes('\n');
  }
  return lines;
};

/**
 * Formats an object literal with one property per line. The optional `firstLine` is inserted before
 * the properties.
 */
export const formatTable = (
  values: Readonly<Record<string, unknown>>,
  firstLine?: string,
): string => {
  const lines = Object.entries(values).map(([key, value]) => {
    const isShorthand = value instanceof Reference && value.name === key;
    const prefix = isShorthand ? '' : `${formatKey(key)}: `;
    return `  ${prefix}${formatValue(value, INDENT_WIDTH, prefix.length)},\n`;
  });
  const all = [...(firstLine === undefined ? [] : [`  ${firstLine},\n`]), ...lines];
  return all.length === 0 ? '{}' : `{\n${all.join('')}}`;
};

/** Escapes a multi-line string as a template literal. */
export const toTemplateLiteral = (text: string): string =>
  `\`${text.replaceAll('\\', '\\\\').replaceAll('`', '\\`').replaceAll('${', '\\${')}\``;
