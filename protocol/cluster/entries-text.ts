/**
 * Log entries as JSON. A primary needs the length of that text to fill a message, and the codec then
 * needs the text itself, so it is made once. Lists of entries never change.
 */
import type { Entry } from './log-commands.ts';

let last = { entries: [] as readonly Entry[], text: '[]' };

export const entriesText = (entries: readonly Entry[]): string => {
  if (last.entries !== entries) last = { entries, text: JSON.stringify(entries) };
  return last.text;
};
