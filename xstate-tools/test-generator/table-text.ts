/**
 * Formats transition outcomes as human-readable table rows. For example, `open; says motor.up; paid
 * = 0` means that the machine enters `open`, emits `motor.up` and sets `paid` to 0. Tests compare
 * rows as text, and parse only the input name at the start of each row.
 */
import type { Outcome } from './outcome.ts';
import { formatKey, formatOutcomeValue } from './value-text.ts';

const WIDTH = 100;
const ROW_INDENT = '  ';
const PART_INDENT = '    ';
const CONTINUATION_INDENT = '      ';

const outcomeParts = ({ statements, contextChanges, delayChanges, throws }: Outcome): string[] => {
  const assignments = Object.entries(contextChanges).map(
    ([path, text]) => `${formatKey(path)} = ${text}`,
  );
  const delays = Object.entries(delayChanges).map(([name, ms]) =>
    ms === null ? `no ${name}` : `${name} in ${ms} ms`,
  );
  return [
    ...statements.map((clauses) =>
      clauses.map(([keyword, value]) => `${keyword} ${formatOutcomeValue(value)}`).join(' '),
    ),
    ...[assignments, delays].flatMap((texts) => (texts.length > 0 ? [texts.join('; ')] : [])),
    ...(throws === undefined ? [] : [`throws ${formatOutcomeValue(throws)}`]),
  ];
};

/** Wraps text at spaces into indented lines of at most 100 columns. */
const wrapText = (text: string): string => {
  const [head = '', ...words] = text.split(' ');
  const lines = [`${PART_INDENT}${head}`];
  for (const word of words) {
    const line = `${lines.at(-1)} ${word}`;
    if (line.length <= WIDTH) lines[lines.length - 1] = line;
    else lines.push(`${CONTINUATION_INDENT}${word}`);
  }
  return lines.join('\n');
};

/** Formats a row on one line if it fits, and otherwise starts a new line for each part. */
const formatRow = (head: string, parts: readonly string[]): string => {
  const line = `${ROW_INDENT}${[head, ...parts].join('; ')}`;
  if (line.length <= WIDTH) return line;
  return [`${ROW_INDENT}${head}`, ...parts.map(wrapText)].join('\n');
};

export const formatStates = (states: readonly string[]): string =>
  states.join(' & ') || 'the state';

export const formatStartRow = (outcome: Outcome): string =>
  formatRow(`starts in ${formatStates(outcome.entered)}`, outcomeParts(outcome));

export const formatGivenRow = (states: readonly string[]): string =>
  `${ROW_INDENT}in ${formatStates(states)}`;

const ARROW = ' → ';

export const formatOutcomeRow = (when: string, outcome: Outcome): string => {
  const { entered } = outcome;
  const target = entered.length === 0 ? 'stays' : formatStates(entered);
  return formatRow(`${when}${ARROW}${target}`, outcomeParts(outcome));
};

const IGNORED_PREFIX = `${ROW_INDENT}ignores `;

export const hasNoEffect = (outcome: Outcome): boolean =>
  outcome.entered.length === 0 && outcomeParts(outcome).length === 0;

/** Lists the names of events that have no effect, in as few rows as possible. */
export const formatIgnoredRows = (names: readonly string[]): string[] => {
  const rows: string[] = [];
  for (const name of names) {
    const extended = `${rows.at(-1)}; ${name}`;
    if (rows.length > 0 && extended.length <= WIDTH) rows[rows.length - 1] = extended;
    else rows.push(IGNORED_PREFIX + name);
  }
  return rows;
};

/**
 * Extracts the name of the input (an event, `wait` or `stall N`) from each row of a table, in
 * order. Trimming removes the indentation of the heading, whose values may contain an arrow.
 */
export const parseMoveNames = (table: string): string[] =>
  table
    .trimStart()
    .split('\n')
    .flatMap((line) => {
      if (line.startsWith(IGNORED_PREFIX) && !line.includes(ARROW))
        return line.slice(IGNORED_PREFIX.length).split('; ');
      const isRow =
        line.startsWith(ROW_INDENT) && line[ROW_INDENT.length] !== ' ' && line.includes(ARROW);
      return isRow ? [line.slice(ROW_INDENT.length, line.indexOf(ARROW))] : [];
    });
