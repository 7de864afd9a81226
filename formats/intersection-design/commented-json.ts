/** Formats JSON with comments, which district files allow. */

const LINE_MAX = 100;

/** A value with a comment on the lines before it. Each line break starts a paragraph. */
export class Commented {
  readonly value: unknown;
  readonly comment: string;

  constructor(value: unknown, comment: string) {
    this.value = value;
    this.comment = comment;
  }
}

/** Any value without comments that fits on one line is printed on one line. */
export const formatCommentedJson = (value: unknown): string => `${formatItem('', value, '')}\n`;

const formatItem = (label: string, item: unknown, indent: string): string => {
  if (item instanceof Commented) {
    return `${formatComment(item.comment, indent)}${formatItem(label, item.value, indent)}`;
  }
  const inline = formatInline(item);
  const isLeaf = item === null || typeof item !== 'object';
  if (isLeaf || (inline !== undefined && `${indent}${label}${inline},`.length <= LINE_MAX)) {
    return `${indent}${label}${inline}`;
  }
  const lines = listChildren(item).map(([key, child]) => formatItem(key, child, `${indent}  `));
  const [open, close] = Array.isArray(item) ? '[]' : '{}';
  return `${indent}${label}${open}\n${lines.join(',\n')}\n${indent}${close}`;
};

const listChildren = (value: object): [label: string, child: unknown][] =>
  Object.entries(value)
    .filter(([, child]) => child !== undefined)
    .map(([key, child]) => [Array.isArray(value) ? '' : `${JSON.stringify(key)}: `, child]);

/** Returns undefined if the value contains a comment. */
const formatInline = (value: unknown): string | undefined => {
  if (value instanceof Commented) return undefined;
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  const parts = listChildren(value).map(([label, child]) => {
    const text = formatInline(child);
    return text && `${label}${text}`;
  });
  if (parts.includes(undefined)) return undefined;
  return Array.isArray(value) ? `[${parts.join(', ')}]` : `{ ${parts.join(', ')} }`;
};

const formatComment = (comment: string, indent: string): string =>
  comment
    .split(/[\r\n\u2028\u2029]/)
    .flatMap((paragraph) => wrap(paragraph, LINE_MAX - `${indent}// `.length))
    .map((line) => `${`${indent}// ${line}`.trimEnd()}\n`)
    .join('');

/** Continuation lines keep the indentation of the paragraph. */
const wrap = (paragraph: string, width: number): string[] => {
  const margin = ' '.repeat(paragraph.length - paragraph.trimStart().length);
  const lines: string[] = [];
  for (const word of paragraph.trim().split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= width) lines[lines.length - 1] = longer;
    else lines.push(`${margin}${word}`);
  }
  return lines;
};
