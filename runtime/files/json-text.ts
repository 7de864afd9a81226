/**
 * Parses the bytes of a JSON file, and finds the line and column of each problem. It does not use
 * the file system, so that the web UI reports the same problems as the commands.
 */
import {
  findNodeAtLocation,
  type Node,
  type ParseError,
  parseTree,
  printParseErrorCode,
} from 'jsonc-parser';
import { formatProblemPath, type Problem } from '../../protocol/assert.ts';
import { decodeText, EncodingError } from '../../protocol/input-text.ts';
import { OperatorError } from './operator-error.ts';
import { describeRepeatedKeys } from './repeated-keys.ts';

/** A parsed JSON file, with a formatter for its validation problems. */
export interface ParsedFile {
  readonly value: unknown;
  /** Formats each problem with its line and column in the file. */
  readonly list: (problems: readonly Problem[]) => string[];
  /** Returns the position of each problem, or no positions if the file is too large to index. */
  readonly locate: (problems: readonly Problem[]) => Position[];
}

/** Thrown when a file repeats a key with a different value. */
export class RepeatedKeyError extends OperatorError {
  readonly #lastValues: ParsedFile;

  constructor(message: string, lastValues: ParsedFile) {
    super(message);
    this.#lastValues = lastValues;
  }

  /** The file with the last value of each key. A getter, so that a logged error shows no secrets. */
  get lastValues(): ParsedFile {
    return this.#lastValues;
  }
}

/** A position in a text. Lines and columns start at 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** Maximum file size: three times the size of a district file with 1,000 intersections. */
export const JSON_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Parses JSON, which may have comments and trailing commas. Throws an `OperatorError` with the
 * position of the first syntax error, or a `RepeatedKeyError`.
 */
export const parseBytes = (file: string, bytes: Uint8Array, kind: string): ParsedFile => {
  const text = decodeFileText(file, bytes);
  // Try `JSON.parse` first: a syntax tree with positions takes ten times the time and memory.
  const plain = parseStrictJson(text);
  const isLarge = text.length > JSON_BYTES_MAX;
  if (isLarge && !('value' in plain)) {
    throw new OperatorError(`${file} is not valid JSON: ${plain.error}`);
  }
  const tree = 'value' in plain ? undefined : parseValidTree(file, text, kind);
  const locate = (problems: readonly Problem[]): Position[] => {
    if (isLarge || problems.length === 0) return [];
    const root = tree ?? parseValidTree(file, text, kind);
    const lines = indexLines(text);
    return problems.map(({ path }) => lines.positionOf(findNearestNode(root, path).offset));
  };
  const parsed: ParsedFile = {
    value: 'value' in plain ? plain.value : tree && nodeToValue(tree),
    locate,
    list: (problems) => {
      const places = locate(problems).map((position) => `${formatPosition(file, position)} `);
      return problems.map(
        ({ path, message }, k) => `  ${places[k] ?? ''}${formatProblemPath(path)}: ${message}`,
      );
    },
  };
  const repeats = describeRepeatedKeys(file, text, tree ? undefined : parsed.value);
  if (repeats !== undefined) throw new RepeatedKeyError(repeats, parsed);
  return parsed;
};

const formatPosition = (file: string, { line, column }: Position): string =>
  `${file}:${line}:${column}`;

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

/** Synchro, SUMO and OpenStreetMap files, for which a JSON syntax error would mislead. */
const IMPORTED_EXTENSION = /\.(csv|osm|sumocfg|xml)$/i;

/** Parses the text into a syntax tree. Throws an `OperatorError` for the first syntax error. */
const parseValidTree = (file: string, text: string, kind: string): Node => {
  const errors: ParseError[] = [];
  const tree = parseSyntaxTree(file, text, errors);
  if (errors.length === 0 && tree) return tree;
  const [first] = errors;
  if (text.trim() === '' || !first)
    throw new OperatorError(`${file} is not a ${kind} file: it is empty`);
  if (IMPORTED_EXTENSION.test(file)) {
    throw new OperatorError(`${file} is not a ${kind} file, which is JSON`);
  }
  const position = formatPosition(file, indexLines(text).positionOf(first.offset));
  throw new OperatorError(`${position} is not valid JSON: ${describeSyntaxError(first, text)}`);
};

const decodeFileText = (file: string, bytes: Uint8Array): string => {
  try {
    return decodeText(bytes);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    const cause = isGzip ? 'the file is compressed with gzip; decompress it first' : error.message;
    throw new OperatorError(`${file}: ${cause}`);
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
    positionOf: (offset: number): Position => {
      const line = starts.findLastIndex((start) => start <= offset);
      return { line: line + 1, column: offset - (starts[line] ?? 0) + 1 };
    },
  };
};
