/**
 * Reads and validates a district file. All problems are reported with line and column before
 * anything is started.
 */

import { readFileSync, statSync } from 'node:fs';
import {
  findNodeAtLocation,
  type Node,
  type ParseError,
  parseTree,
  printParseErrorCode,
} from 'jsonc-parser';
import { formatProblemPath, type Problem } from '../../protocol/assert.ts';
import { checkDistrict, SPLIT_COMMAND } from '../../protocol/district/check-district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { decodeText, EncodingError } from '../../protocol/input-text.ts';
import { resolvePackagePath } from './installation.ts';
import { MissingFileError, OperatorError } from './operator-error.ts';
import { formatReadError } from './system-errors.ts';

/** The path of the example district that ships with the package. */
export const shippedDistrict = resolvePackagePath('districts/arterial.json');

/** Converts a file system error from reading `file` into an `OperatorError`. */
export const unreadableFileError = (file: string, error: unknown): OperatorError => {
  const message = formatReadError(file, error);
  const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
  return isMissing ? new MissingFileError(file, message) : new OperatorError(message);
};

/** A parsed JSON file, with a formatter for its validation problems. */
export interface ParsedFile {
  readonly value: unknown;
  /** Formats each problem with its line and column in the file. */
  readonly list: (problems: readonly Problem[]) => string[];
}

/** Maximum file size: three times the size of a district file with 1,000 intersections. */
const FILE_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Maximum size of a city file. It is twice the size of a file with 20,000 intersections, and
 * matches the maximum string length in Node.js.
 */
const CITY_BYTES_MAX = 512 * 1024 * 1024 - 32;

/**
 * Reads a JSON file. Throws an `OperatorError` with the position of the first syntax error.
 * Comments and trailing commas are accepted, because editors allow them in configuration files.
 */
export const parseFile = (file: string, kind: string): ParsedFile => {
  let bytes: Uint8Array;
  try {
    const { size } = statSync(file);
    if (size > (kind === 'city' ? CITY_BYTES_MAX : FILE_BYTES_MAX)) {
      const remedy =
        kind === 'district' ? `; if it describes a city, split it first: ${SPLIT_COMMAND}` : '';
      throw new OperatorError(`${file} is too large for a ${kind} file (${size} bytes)${remedy}`);
    }
    bytes = readFileSync(file);
  } catch (error) {
    if (error instanceof OperatorError) throw error;
    throw unreadableFileError(file, error);
  }
  return parseBytes(file, bytes, kind);
};

/** Like `parseFile`, for file contents that have already been read. */
export const parseBytes = (file: string, bytes: Uint8Array, kind: string): ParsedFile => {
  const text = decodeFileText(file, bytes);
  // Try `JSON.parse` first: a syntax tree with positions takes ten times the time and memory.
  const plain = parseStrictJson(text);
  const isLarge = text.length > FILE_BYTES_MAX;
  if (isLarge && !('value' in plain)) {
    throw new OperatorError(`${file} is not valid JSON: ${plain.error}`);
  }
  const tree = 'value' in plain ? undefined : parseValidTree(file, text, kind);
  return {
    value: 'value' in plain ? plain.value : tree && nodeToValue(tree),
    list: (problems) => {
      if (isLarge)
        return problems.map(({ path, message }) => `  ${formatProblemPath(path)}: ${message}`);
      const root = tree ?? parseValidTree(file, text, kind);
      const lines = indexLines(text);
      return problems.map(({ path, message }) => {
        const { offset } = findNearestNode(root, path);
        return `  ${file}:${lines.positionOf(offset)} ${formatProblemPath(path)}: ${message}`;
      });
    },
  };
};

/**
 * Parses strict JSON, without comments or trailing commas. Returns the value or an error message.
 */
const parseStrictJson = (
  text: string,
): { readonly value: unknown } | { readonly error: string } => {
  try {
    return { value: JSON.parse(text) };
  } catch (error) {
    return { error: (error as Error).message };
  }
};

/** Parses the text into a syntax tree. Throws an `OperatorError` for the first syntax error. */
const parseValidTree = (file: string, text: string, kind: string): Node => {
  const errors: ParseError[] = [];
  const tree = parseSyntaxTree(file, text, errors);
  if (errors.length === 0 && tree) return tree;
  const [first] = errors;
  if (text.trim() === '' || !first)
    throw new OperatorError(`${file} is not a ${kind} file: it is empty`);
  const position = `${file}:${indexLines(text).positionOf(first.offset)}`;
  throw new OperatorError(`${position} is not valid JSON: ${describeSyntaxError(first, text)}`);
};

const decodeFileText = (file: string, bytes: Uint8Array): string => {
  try {
    return decodeText(bytes);
  } catch (error) {
    throw error instanceof EncodingError ? new OperatorError(`${file}: ${error.message}`) : error;
  }
};

/**
 * Converts a syntax tree node to its value. The parser's own `getNodeValue` is not used, because it
 * allows prototype pollution through a `__proto__` key.
 */
const nodeToValue = ({ type, children = [], value }: Node): unknown => {
  if (type === 'array') return children.map(nodeToValue);
  if (type !== 'object') return value;
  const entries = children.flatMap(({ children: [key, content] = [] }) =>
    key && content ? [[key.value, nodeToValue(content)] as const] : [],
  );
  return Object.fromEntries(entries);
};

/** Messages for missing tokens, keyed by the parser's error code. */
const MISSING_TOKEN: Readonly<Record<string, string>> = {
  ValueExpected: 'a value is missing',
  PropertyNameExpected: 'a property name in double quotes is missing',
  ColonExpected: 'a colon is missing',
  CommaExpected: 'a comma is missing',
  CloseBraceExpected: '"}" is missing',
  CloseBracketExpected: '"]" is missing',
};

/** Messages for all other syntax errors, keyed by the parser's error code. */
const SYNTAX: Readonly<Record<string, string>> = {
  EndOfFileExpected: 'unexpected text after the end of the JSON value',
  InvalidSymbol: 'strings must be in double quotes',
  UnexpectedEndOfComment: 'unterminated comment',
  UnexpectedEndOfString: 'unterminated string',
};

/**
 * Characters that are commonly typed or pasted in place of JSON punctuation, with their messages.
 */
const MISTYPED: readonly (readonly [RegExp, string])[] = [
  [/^[“”„«»‟]/, 'typographic quotes are not allowed; use "'],
  [/^```/, 'the file contains Markdown code fences; remove the lines that begin with ```'],
  [/^['‘’‚`]/, 'strings must be in double quotes, not single quotes'],
  [
    /^[\u00a0\u2000-\u200b\u202f\u3000\ufeff]/,
    'non-ASCII whitespace character; replace it with a normal space',
  ],
];

/**
 * Describes a syntax error. The message quotes only punctuation from the file, so it cannot leak a
 * secret.
 */
const describeSyntaxError = ({ error, offset }: ParseError, text: string): string => {
  const mistyped = MISTYPED.find(([pattern]) => pattern.test(text.slice(offset)));
  if (mistyped) return mistyped[1];
  if (/\d,$/.test(text.slice(0, offset)) && /^\d/.test(text.slice(offset))) {
    return 'numbers must use a decimal point, not a comma';
  }
  const code = printParseErrorCode(error);
  const missingToken = MISSING_TOKEN[code];
  if (missingToken === undefined) return SYNTAX[code] ?? `syntax error (${code})`;
  const next = text.slice(offset).trimStart()[0];
  if (next === undefined) return `${missingToken} before the end of the file`;
  return /[[\]{}:,]/.test(next) ? `${missingToken} before "${next}"` : missingToken;
};

/**
 * Runs the parser. It is recursive, so very deep nesting overflows the stack, which is reported as
 * an `OperatorError`.
 */
const parseSyntaxTree = (file: string, text: string, errors: ParseError[]): Node | undefined => {
  try {
    return parseTree(text, errors, { allowTrailingComma: true });
  } catch (error) {
    if (error instanceof RangeError) throw new OperatorError(`${file} is nested too deeply`);
    throw error;
  }
};

/** Maximum number of problems that one error message lists, to keep it readable. */
const PROBLEMS_SHOWN_MAX = 40;

/** Creates a single error that lists the problems of a file. */
export const problemsError = (file: string, list: readonly string[], consequence: string) => {
  const count = list.length === 1 ? '1 problem' : `${list.length} problems`;
  const shown = list.slice(0, PROBLEMS_SHOWN_MAX);
  const more = list.length > shown.length ? [`  and ${list.length - shown.length} more`] : [];
  return new OperatorError(
    `${file} has ${count}; ${consequence}:\n${[...shown, ...more].join('\n')}`,
  );
};

/**
 * Reads and validates a district file. The file is JSON, and may contain comments and trailing
 * commas.
 *
 * @param file The path of the district file.
 * @returns The validated district, with defaults applied.
 * @throws {@link OperatorError} if the file cannot be read or is invalid. The message lists the
 * problems with their lines and columns.
 * @example
 * ```ts
 * const district = readDistrict('district.json');
 * console.log(district.intersections.map(({ id }) => id));
 * ```
 */
export const readDistrict = (file: string): District => readDistrictFile(file).district;

/** Like `readDistrict`, but also returns the function that finds positions in the file. */
export const readDistrictFile = (
  file: string,
): Pick<ParsedFile, 'list'> & { district: District } => {
  const { value, list } = parseFile(file, 'district');
  const result = checkDistrict(value);
  if ('district' in result) return { district: result.district, list };
  throw problemsError(file, list(result.problems), 'nothing was done');
};

/** Returns the syntax tree node at `path`, or its closest ancestor that exists in the file. */
const findNearestNode = (tree: Node, path: readonly (string | number)[]): Node => {
  for (let length = path.length; length > 0; length--) {
    const found = findNodeAtLocation(tree, path.slice(0, length));
    if (found)
      return found.parent?.type === 'property' && length === path.length ? found.parent : found;
  }
  return tree;
};

const indexLines = (text: string) => {
  const breaks = text.matchAll(/\r\n|\r|\n/g);
  const starts = [0, ...[...breaks].map(({ index, 0: { length } }) => index + length)];
  return {
    positionOf: (offset: number) => {
      const line = starts.findLastIndex((start) => start <= offset);
      return `${line + 1}:${offset - (starts[line] ?? 0) + 1}`;
    },
  };
};
