/**
 * Reads a district file and reports everything that is wrong with it, with line and column, before
 * anything starts.
 */

import { readFileSync, statSync } from 'node:fs';
import {
  findNodeAtLocation,
  type Node,
  type ParseError,
  parseTree,
  printParseErrorCode,
} from 'jsonc-parser';
import { type Problem, pathText } from '../../protocol/assert.ts';
import { checkDistrict, SPLIT } from '../../protocol/district/check-district.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { decodeText, EncodingError } from '../../protocol/input-text.ts';
import { installed } from './installation.ts';
import { MissingFileError, OperatorError } from './operator-error.ts';
import { readFailure } from './system-errors.ts';

/** The district that the repository ships. */
export const shippedDistrict = installed('districts/arterial.json');

/** The error of a file that could not be read. */
export const unreadable = (file: string, error: unknown): OperatorError => {
  const message = readFailure(file, error);
  const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
  return isMissing ? new MissingFileError(file, message) : new OperatorError(message);
};

/** The content of a file, and how its problems are reported. */
export interface Parsed {
  readonly value: unknown;
  /** Each problem with its line and column. */
  readonly list: (problems: readonly Problem[]) => string[];
}

/** Three times the size of a district of a thousand intersections. */
const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** Twice the size of a city of 20,000 intersections, and the longest text of Node.js. */
const CITY_BYTES_MAX = 512 * 1024 * 1024 - 32;

/**
 * Reads a JSON file, or throws one `OperatorError` that says where it is wrong. Comments and trailing
 * commas are allowed, because editors allow them in such files.
 */
export const parseFile = (file: string, kind: string): Parsed => {
  let bytes: Uint8Array;
  try {
    const { size } = statSync(file);
    if (size > (kind === 'city' ? CITY_BYTES_MAX : FILE_BYTES_MAX)) {
      const remedy = kind === 'district' ? `; cut a city first: ${SPLIT}` : '';
      throw new OperatorError(`${file} has ${size} bytes; no ${kind} file is that long${remedy}`);
    }
    bytes = readFileSync(file);
  } catch (error) {
    if (error instanceof OperatorError) throw error;
    throw unreadable(file, error);
  }
  return parseBytes(file, bytes, kind);
};

/** The same for a file that was read already. */
export const parseBytes = (file: string, bytes: Uint8Array, kind: string): Parsed => {
  const text = textIn(file, bytes);
  // A tree with all places takes ten times as long and as much memory as the content.
  const plain = plainJson(text);
  const isLong = text.length > FILE_BYTES_MAX;
  if (isLong && 'mistake' in plain) {
    throw new OperatorError(`${file} is not valid JSON: ${plain.mistake}`);
  }
  const tree = 'value' in plain ? undefined : treeIn(file, text, kind);
  return {
    value: 'value' in plain ? plain.value : tree && contentOf(tree),
    list: (problems) => {
      if (isLong) return problems.map(({ path, message }) => `  ${pathText(path)}: ${message}`);
      const root = tree ?? treeIn(file, text, kind);
      const lines = linesOf(text);
      return problems.map(({ path, message }) => {
        const { offset } = nearest(root, path);
        return `  ${file}:${lines.place(offset)} ${pathText(path)}: ${message}`;
      });
    },
  };
};

/** The value of a text without comments and trailing commas. */
const plainJson = (text: string): { readonly value: unknown } | { readonly mistake: string } => {
  try {
    return { value: JSON.parse(text) };
  } catch (error) {
    return { mistake: (error as Error).message };
  }
};

/** Throws `OperatorError` where the text is not valid. */
const treeIn = (file: string, text: string, kind: string): Node => {
  const errors: ParseError[] = [];
  const tree = treeOf(file, text, errors);
  if (errors.length === 0 && tree) return tree;
  const [first] = errors;
  if (text.trim() === '' || !first)
    throw new OperatorError(`${file} is no ${kind} file: it is empty`);
  const place = `${file}:${linesOf(text).place(first.offset)}`;
  throw new OperatorError(`${place} is not valid JSON: ${syntaxText(first, text)}`);
};

const textIn = (file: string, bytes: Uint8Array): string => {
  try {
    return decodeText(bytes);
  } catch (error) {
    throw error instanceof EncodingError ? new OperatorError(`${file}: ${error.message}`) : error;
  }
};

/**
 * The value of a part of the file. `getNodeValue` of the parser would let a key `__proto__` change a
 * prototype.
 */
const contentOf = ({ type, children = [], value }: Node): unknown => {
  if (type === 'array') return children.map(contentOf);
  if (type !== 'object') return value;
  const entries = children.flatMap(({ children: [key, content] = [] }) =>
    key && content ? [[key.value, contentOf(content)] as const] : [],
  );
  return Object.fromEntries(entries);
};

/** Messages for a missing token, by error code of the parser. */
const MISSING_TOKEN: Readonly<Record<string, string>> = {
  ValueExpected: 'a value is missing',
  PropertyNameExpected: 'a name in double quotes is missing',
  ColonExpected: 'a colon is missing',
  CommaExpected: 'a comma is missing',
  CloseBraceExpected: '"}" is missing',
  CloseBracketExpected: '"]" is missing',
};

/** Messages for other syntax errors, by error code of the parser. */
const SYNTAX: Readonly<Record<string, string>> = {
  EndOfFileExpected: 'something follows after the end',
  InvalidSymbol: 'text must be in double quotes',
  UnexpectedEndOfComment: 'the comment has no end',
  UnexpectedEndOfString: 'the text has no closing quote',
};

/** What word processors and people write for the signs of JSON. */
const MISTYPED: readonly (readonly [RegExp, string])[] = [
  [/^[“”„«»‟]/, 'the quotes are typographic; use "'],
  [
    /^```/,
    'the lines that begin with ``` are marks of the text from which this was copied; remove them',
  ],
  [/^['‘’‚`]/, 'text must be in double quotes, not in single ones'],
  [/^[\u00a0\u2000-\u200b\u202f\u3000\ufeff]/, 'there is a space of another kind; type it anew'],
];

/** What is wrong with the text, and before what. Only punctuation is quoted, never a secret. */
const syntaxText = ({ error, offset }: ParseError, text: string): string => {
  const mistyped = MISTYPED.find(([sign]) => sign.test(text.slice(offset)));
  if (mistyped) return mistyped[1];
  if (/\d,$/.test(text.slice(0, offset)) && /^\d/.test(text.slice(offset))) {
    return 'numbers have a decimal point, not a comma';
  }
  const code = printParseErrorCode(error);
  const what = MISSING_TOKEN[code];
  if (what === undefined) return SYNTAX[code] ?? `there is a mistake (${code})`;
  const next = text.slice(offset).trimStart()[0];
  if (next === undefined) return `${what} before the end of the file`;
  return /[[\]{}:,]/.test(next) ? `${what} before "${next}"` : what;
};

/** Parsers are recursive, so nesting has a limit. */
const treeOf = (file: string, text: string, errors: ParseError[]): Node | undefined => {
  try {
    return parseTree(text, errors, { allowTrailingComma: true });
  } catch (error) {
    if (error instanceof RangeError) throw new OperatorError(`${file} is nested far too deeply`);
    throw error;
  }
};

/** More lines than this nobody reads at once. */
const PROBLEMS_SHOWN_MAX = 40;

/** One error that lists the problems of a file. */
export const problemsError = (file: string, list: readonly string[], end: string) => {
  const count = list.length === 1 ? '1 problem' : `${list.length} problems`;
  const shown = list.slice(0, PROBLEMS_SHOWN_MAX);
  const more = list.length > shown.length ? [`  and ${list.length - shown.length} more`] : [];
  return new OperatorError(`${file} has ${count}; ${end}:\n${[...shown, ...more].join('\n')}`);
};

/** Returns the checked district, or throws one `OperatorError` that lists the problems. */
export const readDistrict = (file: string): District => {
  const { value, list } = parseFile(file, 'district');
  const result = checkDistrict(value);
  if ('district' in result) return result.district;
  throw problemsError(file, list(result.problems), 'nothing was done');
};

/** The node at `path`, or its closest ancestor in the file. */
const nearest = (tree: Node, path: readonly (string | number)[]): Node => {
  for (let length = path.length; length > 0; length--) {
    const found = findNodeAtLocation(tree, path.slice(0, length));
    if (found)
      return found.parent?.type === 'property' && length === path.length ? found.parent : found;
  }
  return tree;
};

const linesOf = (text: string) => {
  const breaks = text.matchAll(/\r\n|\r|\n/g);
  const starts = [0, ...[...breaks].map(({ index, 0: { length } }) => index + length)];
  return {
    place: (offset: number) => {
      const line = starts.findLastIndex((start) => start <= offset);
      return `${line + 1}:${offset - (starts[line] ?? 0) + 1}`;
    },
  };
};
