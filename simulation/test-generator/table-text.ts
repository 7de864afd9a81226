/**
 * Formats outcomes as human-readable table rows, such as `open; says motor.up; paid = 0`. Tests
 * compare rows as text; only the move names are ever parsed.
 */
import { digestOf } from '../../protocol/digest.ts';
import type { Outcome } from './outcome.ts';

/** Maximum length of a formatted value. A longer value is replaced by its length and digest. */
const VALUE_CHARS_MAX = 300;
const WIDTH = 100;
const ROW = '  ';
const PART = '    ';
const CONTINUATION = '      ';

/** Matches strings that can be written without quotes. */
const PLAIN = /^[\w*/.:-]+( [\w*/.:-]+)*$/;
const READS_AS_ANOTHER_TYPE = /^(true|false|null|-?\d+(\.\d+)?)$/;

const textOf = (value: unknown): string => {
  if (typeof value === 'string') {
    return PLAIN.test(value) && !READS_AS_ANOTHER_TYPE.test(value) ? value : JSON.stringify(value);
  }
  if (typeof value !== 'object' || value === null) return String(value ?? null);
  if (Array.isArray(value)) return `[${value.map(textOf).join(', ')}]`;
  const { type, ...rest } = value as Readonly<Record<string, unknown>>;
  const [name, shown] = typeof type === 'string' ? [type, rest] : ['', value];
  const fields = Object.entries(shown).flatMap(([key, one]) =>
    one === undefined ? [] : [`${key}: ${textOf(one)}`],
  );
  if (fields.length === 0) return name || '{}';
  return `${name}${name && ' '}{${fields.join(', ')}}`;
};

export const valueText = (value: unknown): string => {
  const text = textOf(value);
  if (text.length <= VALUE_CHARS_MAX) return text;
  const { type } = (value ?? {}) as { readonly type?: unknown };
  const name = typeof type === 'string' ? `${type} of ` : '';
  return `${name}${text.length} characters, digest ${digestOf(text)}`;
};

const outcomeParts = ({ emitted, contextChanges, delayChanges, throws }: Outcome): string[] => {
  const known = Object.entries(contextChanges).map(
    ([path, value]) => `${path} = ${valueText(value)}`,
  );
  const delays = Object.entries(delayChanges).map(([name, ms]) =>
    ms === null ? `no ${name}` : `${name} in ${ms} ms`,
  );
  return [
    ...emitted.map((event) => `says ${valueText(event)}`),
    ...[known, delays].flatMap((some) => (some.length > 0 ? [some.join('; ')] : [])),
    ...(throws === undefined ? [] : [`throws ${valueText(throws)}`]),
  ];
};

/** Wraps text at spaces into indented lines of at most 100 columns. */
const wrapped = (text: string): string => {
  const [head = '', ...words] = text.split(' ');
  const lines = [`${PART}${head}`];
  for (const word of words) {
    const line = `${lines.at(-1)} ${word}`;
    if (line.length <= WIDTH) lines[lines.length - 1] = line;
    else lines.push(`${CONTINUATION}${word}`);
  }
  return lines.join('\n');
};

/** Formats a row on one line if it fits, and otherwise starts a new line for each part. */
const row = (head: string, parts: readonly string[]): string => {
  const line = `${ROW}${[head, ...parts].join('; ')}`;
  if (line.length <= WIDTH) return line;
  return [`${ROW}${head}`, ...parts.map(wrapped)].join('\n');
};

export const statesText = (states: readonly string[]): string => states.join(' & ') || 'the state';

export const startRow = (outcome: Outcome): string =>
  row(`starts in ${statesText(outcome.entered)}`, outcomeParts(outcome));

export const givenRow = (states: readonly string[]): string => `${ROW}in ${statesText(states)}`;

const ARROW = ' → ';

export const outcomeRow = (when: string, outcome: Outcome): string => {
  const { entered } = outcome;
  const where = entered.length === 0 ? 'stays' : statesText(entered);
  return row(`${when}${ARROW}${where}`, outcomeParts(outcome));
};

/** Extracts the move name from each row of a table, in order. */
export const movesIn = (table: string): string[] =>
  table.split('\n').flatMap((line) => {
    const isRow = line.startsWith(ROW) && line[ROW.length] !== ' ' && line.includes(ARROW);
    return isRow ? [line.slice(ROW.length, line.indexOf(ARROW))] : [];
  });
