/**
 * Parses the bytes of a JSON file, and finds the line and column of each problem. It does not use
 * the file system, so that the web UI reports the same problems as the commands.
 */

import { type ParseError, printParseErrorCode } from 'jsonc-parser';
import { formatProblemPath, type Problem } from '../../protocol/assert.ts';
import { detectCompression } from '../../protocol/compression.ts';
import {
  JSON_ENTRIES_MAX,
  JSON_LEVELS_MAX,
  type JsonLimits,
  MEGABYTE,
} from '../../protocol/file-limits.ts';
import { decodeText, EncodingError } from '../../protocol/input-text.ts';
import { tryParseJson } from '../../protocol/json.ts';
import { type Excess, type Outline, outlineJson } from './json-outline.ts';
import { findSyntaxError, locatePaths, type Position, positionAt } from './json-positions.ts';
import { OperatorError } from './operator-error.ts';
import { describeRepeatedKeys } from './repeated-keys.ts';

/** A parsed JSON file, with a formatter for its validation problems. */
export interface ParsedFile {
  readonly value: unknown;
  /** Formats each problem with its line and column in the file. */
  readonly list: (problems: readonly Problem[]) => string[];
  /** Returns the position of each problem. */
  readonly locate: (problems: readonly Problem[]) => Position[];
}

/** Thrown when a text within the limits has a syntax error or a repeated key. */
export class MalformedJsonError extends OperatorError {
  readonly #text: string;

  constructor(message: string, text: string) {
    super(message);
    this.#text = text;
  }

  /** A getter, so that a logged error shows no secrets. */
  get text(): string {
    return this.#text;
  }
}

/** Thrown when a file repeats a key with a different value. */
export class RepeatedKeyError extends MalformedJsonError {
  readonly #lastValues: ParsedFile;

  constructor(message: string, text: string, lastValues: ParsedFile) {
    super(message, text);
    this.#lastValues = lastValues;
  }

  /** The file with the last value of each key. A getter, so that a logged error shows no secrets. */
  get lastValues(): ParsedFile {
    return this.#lastValues;
  }
}

/**
 * Parses JSON, which may have comments and trailing commas. Throws an `OperatorError` with the
 * position of the first syntax error or exceeded limit, or a `RepeatedKeyError`.
 */
export const parseBytes = (file: string, bytes: Uint8Array, limits: JsonLimits): ParsedFile => {
  const text = decodeFileText(file, bytes);
  const { strictText, keyCount } = outlineWithinLimits(file, text, limits);
  const value = tryParseJson(strictText);
  if (value === undefined)
    throw new MalformedJsonError(createSyntaxError(file, text, limits.kind).message, text);
  const locate = (problems: readonly Problem[]): Position[] => {
    const paths = problems.map(({ path }) => path);
    return paths.length === 0 ? [] : locatePaths(text, paths);
  };
  const parsed: ParsedFile = {
    value,
    locate,
    list: (problems) => {
      const places = locate(problems).map((position) => formatPosition(file, position));
      return problems.map(
        ({ path, message }, k) => `  ${places[k]} ${formatProblemPath(path)}: ${message}`,
      );
    },
  };
  const repeats = describeRepeatedKeys(file, text, { value, keyCount });
  if (repeats !== undefined) throw new RepeatedKeyError(repeats, text, parsed);
  return parsed;
};

const formatPosition = (file: string, { line, column }: Position): string =>
  `${file}:${line}:${column}`;

const WRONG_FILE_REMEDY = 'check that this is the right file';

/** Creates the error for a file that exceeds the size limit of its kind. */
export const createSizeError = (file: string, limits: JsonLimits): OperatorError => {
  const { kind, bytes, remedy = WRONG_FILE_REMEDY } = limits;
  const megabytes = Math.round(bytes / MEGABYTE);
  return new OperatorError(
    `${file} is too large for a ${kind} file, whose limit is ${megabytes} MB; ${remedy}`,
  );
};

const outlineWithinLimits = (file: string, text: string, limits: JsonLimits): Outline => {
  const { kind, values, list, remedy = WRONG_FILE_REMEDY } = limits;
  const fail = (offset: number, message: string): never => {
    if (IMPORTED_EXTENSION.test(file)) throw createSyntaxError(file, text, kind);
    throw new OperatorError(`${formatPosition(file, positionAt(text, offset))} ${message}`);
  };
  const outline = outlineJson(text, values, list?.key);
  if ('exceeded' in outline) {
    const texts: Record<Excess['exceeded'], string> = {
      levels: `${JSON_LEVELS_MAX} levels of nesting; ${WRONG_FILE_REMEDY}`,
      entries: `${JSON_ENTRIES_MAX} entries in one list or object; ${remedy}`,
      values: `${values} values in a ${kind} file; ${remedy}`,
    };
    return fail(outline.offset, `exceeds the limit of ${texts[outline.exceeded]}`);
  }
  const { count = 0, offset = 0 } = outline.list ?? {};
  if (!list || count <= list.entriesMax) return outline;
  return fail(
    offset,
    `${list.key}: has ${count} entries, but a ${kind} may have at most ${list.entriesMax}; ${list.remedy}`,
  );
};

/** Synchro, SUMO and OpenStreetMap files, for which a JSON syntax error would mislead. */
const IMPORTED_EXTENSION = /\.(csv|osm|sumocfg|xml)$/i;

const createSyntaxError = (file: string, text: string, kind: string): OperatorError => {
  if (text.trim() === '') return new OperatorError(`${file} is not a ${kind} file: it is empty`);
  const first = IMPORTED_EXTENSION.test(file) ? undefined : findSyntaxError(text);
  if (!first) return new OperatorError(`${file} is not a ${kind} file, which is JSON`);
  const position = formatPosition(file, positionAt(text, first.offset));
  return new OperatorError(`${position} is not valid JSON: ${describeSyntaxError(first, text)}`);
};

const decodeFileText = (file: string, bytes: Uint8Array): string => {
  try {
    return decodeText(bytes);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    const isGzip = detectCompression(bytes) === 'gzip';
    const cause = isGzip ? 'the file is compressed with gzip; decompress it first' : error.message;
    throw new OperatorError(`${file}: ${cause}`);
  }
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
