/**
 * Wraps text to the width of the terminal. Words, commands and JSON lines stay whole. If one is too
 * long, the terminal continues it in the next row, and it can still be copied as one line.
 */
import { stripVTControlCharacters } from 'node:util';
import widthOf from 'string-width';
import type { StreamName } from './text-layout.ts';

/** The width of a terminal that reports none. */
const DEFAULT_COLUMNS = 80;
const JSON_LINE = /^\[?\{"/;
/** The programs that messages tell the user to run, with any opening quotation mark. */
const PROGRAM =
  /^\(?(["`“]?)(greenwave|npm|npx|sudo|ssh|apt-get|brew|chmod|chronyc|rm|netconvert|nats-server)$/;
/** The last word of a command, by its opening mark. Without a mark, the whole clause is kept. */
const COMMAND_ENDS: Readonly<Record<string, RegExp>> = {
  '`': /(?<!\\)`\W*$/,
  '"': /"\W*$/,
  '“': /”\W*$/,
  '': /\S[,;.)]$/,
};
/** An indented line that holds only a command. */
const COMMAND_LINE = /^ +greenwave /;

/** Returns the width of a stream's terminal, or infinity for a pipe or a file. */
export const columnsOf = (stream: StreamName): number =>
  process[stream].isTTY ? process[stream].columns || DEFAULT_COLUMNS : Number.POSITIVE_INFINITY;

/** Splits a line at the spaces at which it may be wrapped. A command counts as one word. */
const splitWords = (line: string): string[] => {
  const words: string[] = [];
  let commandEnd: RegExp | undefined;
  for (const word of line.split(' ')) {
    const plain = stripVTControlCharacters(word);
    if (commandEnd) {
      words.push(`${words.pop()} ${word}`);
      if (commandEnd.test(plain)) commandEnd = undefined;
    } else {
      words.push(word);
      const program = PROGRAM.exec(plain);
      if (program) commandEnd = COMMAND_ENDS[program[1] ?? ''];
    }
  }
  return words;
};

const wrapLine = (line: string, columns: number, hangingIndent: string): string[] => {
  if (JSON_LINE.test(line) || COMMAND_LINE.test(line) || widthOf(line) <= columns) return [line];
  const indent = `${/^ */.exec(stripVTControlCharacters(line))?.[0]}${hangingIndent}`;
  const lines: string[] = [];
  const [first = '', ...rest] = splitWords(line);
  let current = first;
  for (const word of rest) {
    const extended = `${current} ${word}`;
    if (word === '' || current.trim() === '' || widthOf(extended) <= columns) current = extended;
    else {
      lines.push(current);
      current = indent + word;
    }
  }
  return [...lines, current].map((one) => one.trimEnd());
};

/** Wraps text at spaces. A continuation is indented by `hangingIndent` more than its first line. */
export const wrapLines = (text: string, columns: number, hangingIndent = '  '): string[] =>
  text.split('\n').flatMap((line) => wrapLine(line, columns, hangingIndent));

export const fitToTerminal = (text: string, stream: StreamName): string =>
  process[stream].isTTY ? wrapLines(text, columnsOf(stream)).join('\n') : text;

/** Breaks a line without colours into parts of at most `columns`, also inside words. */
export const breakLine = (line: string, columns: number): string[] => {
  const parts: string[] = [];
  let part = '';
  for (const char of line) {
    if (part !== '' && widthOf(part + char) > columns) {
      parts.push(part);
      part = '';
    }
    part += char;
  }
  return [...parts, part];
};
