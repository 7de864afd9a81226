/**
 * Measures a JSON text before it is parsed. `JSON.parse` cannot be interrupted, and needs thirty
 * times the size of a text of tiny values, so the limits must be checked first. The same pass finds
 * the comments and trailing commas, which `JSON.parse` rejects. It validates nothing.
 *
 * The scanner of `jsonc-parser` would double the time that every command needs to read a district.
 */
import { JSON_ENTRIES_MAX, JSON_LEVELS_MAX } from '../../protocol/file-limits.ts';

export interface Outline {
  /** The text without comments and trailing commas. */
  readonly strictText: string;
  /** The number of keys in all objects, including repeated ones. */
  readonly keyCount: number;
  /** The length of the top-level list with the requested key, and the offset of its key. */
  readonly list?: { readonly count: number; readonly offset: number };
}

/** The first limit that a text exceeds. */
export interface Excess {
  readonly exceeded: 'levels' | 'entries' | 'values';
  readonly offset: number;
}

const [QUOTE, BACKSLASH, SLASH, COMMA, COLON, SPACE] = [0x22, 0x5c, 0x2f, 0x2c, 0x3a, 0x20];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

type Range = [start: number, end: number];

/** A text with more comments and trailing commas is scanned twice, so that refusing it needs no memory. */
const FIRST_SCAN_RANGES_MAX = 100_000;

export const outlineJson = (
  text: string,
  valuesMax: number,
  listKey?: string,
): Outline | Excess => {
  let omitted: Range[] = [];
  const measures = scan(text, { valuesMax, listKey }, (range) => {
    if (omitted.length < FIRST_SCAN_RANGES_MAX) omitted.push(range);
  });
  if ('exceeded' in measures) return measures;
  if (omitted.length === FIRST_SCAN_RANGES_MAX) {
    omitted = [];
    scan(text, { valuesMax, listKey }, (range) => omitted.push(range));
  }
  return { ...measures, strictText: omit(text, omitted) };
};

/** Calls `onOmitted` for each comment and trailing comma. */
const scan = (
  text: string,
  { valuesMax, listKey }: { readonly valuesMax: number; readonly listKey: string | undefined },
  onOmitted: (range: Range) => void,
): Omit<Outline, 'strictText'> | Excess => {
  /** The number of commas so far in each enclosing list or object. */
  const outerCommas: number[] = [];
  let [commas, valueCount, keyCount] = [0, 0, 0];
  let [previous, trailingComma, stringStart, topKey] = [0, -1, 0, -1];
  let list: Outline['list'];
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code <= SPACE) continue;
    if (code === QUOTE) {
      stringStart = at;
      at = findStringEnd(text, at);
    } else if (code === COLON) {
      keyCount += 1;
      if (outerCommas.length === 1) topKey = stringStart;
    } else if (code === COMMA) {
      valueCount += 1;
      commas += 1;
      trailingComma = previous === OPEN_LIST || previous === OPEN_OBJECT ? -1 : at;
      if (commas > JSON_ENTRIES_MAX) return { exceeded: 'entries', offset: at };
    } else if (code === OPEN_LIST || code === OPEN_OBJECT) {
      valueCount += 1;
      if (outerCommas.push(commas) > JSON_LEVELS_MAX) return { exceeded: 'levels', offset: at };
      commas = 0;
    } else if (code === CLOSE_LIST || code === CLOSE_OBJECT) {
      const count = previous === COMMA ? commas : commas + 1;
      if (count > JSON_ENTRIES_MAX) return { exceeded: 'entries', offset: at };
      if (previous === COMMA && trailingComma >= 0) onOmitted([trailingComma, trailingComma + 1]);
      commas = outerCommas.pop() ?? 0;
      const isTopList = code === CLOSE_LIST && outerCommas.length === 1;
      if (isTopList && listKey && text.startsWith(`"${listKey}"`, topKey))
        list = { count, offset: topKey };
    } else if (code === SLASH) {
      const end = findCommentEnd(text, at);
      if (end === undefined) break;
      onOmitted([at, end]);
      valueCount += 1;
      at = end - 1;
    }
    if (valueCount > valuesMax) return { exceeded: 'values', offset: at };
    if (code !== SLASH) previous = code;
  }
  return { keyCount, ...(list && { list }) };
};

/** Returns the offset of the closing quote, or the length of the text. */
const findStringEnd = (text: string, start: number): number => {
  let at = start + 1;
  for (; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) break;
    if (code === BACKSLASH) at += 1;
  }
  return at;
};

const LINE_COMMENT = /\/\/[^\r\n]*/y;

/** Returns the offset after the comment, or undefined for a syntax error. */
const findCommentEnd = (text: string, start: number): number | undefined => {
  LINE_COMMENT.lastIndex = start;
  if (LINE_COMMENT.test(text)) return LINE_COMMENT.lastIndex;
  const end = text.startsWith('/*', start) ? text.indexOf('*/', start + 2) : -1;
  return end < 0 ? undefined : end + 2;
};

/** Replaces each range with a space. */
const omit = (text: string, ranges: Range[]): string => {
  ranges.sort(([a], [b]) => a - b);
  const pieces = ranges.map(([start], k) => text.slice(ranges[k - 1]?.[1], start));
  return [...pieces, text.slice(ranges.at(-1)?.[1])].join(' ');
};
