/** Prints the journal of `greenwave node` as text. */

import pc from 'picocolors';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { textOf, timeOfDay } from './journal-text.ts';

/**
 * `isStarting`: this command has just started the lamp driver, so a lost connection at the start is
 * normal and not printed.
 */
export const plainPrinter = (print: (line: string) => void, isStarting: () => boolean) => {
  let isFirst = true;
  return (line: JournalLine) => {
    if (line.kind === 'fact' && line.event.type.startsWith('lamps.')) {
      const isNoLoss = isFirst && isStarting() && line.event.type === 'lamps.lost';
      isFirst = false;
      if (isNoLoss) return;
    }
    const text = textOf(line);
    if (text !== undefined) print(`${pc.dim(timeOfDay(line.t))} ${pc.bold(line.node)} ${text}`);
  };
};
