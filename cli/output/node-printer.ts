/** Prints the journal of `greenwave node` as text. */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createAdmissionFilter, formatJournalLine, formatLogLine } from './journal-text.ts';

/**
 * Creates a function that prints journal lines as text. If this process started the lamp driver
 * (`isStarting` returns true), the first failure to connect to the driver is expected and is not
 * printed.
 */
export const createJournalPrinter = (print: (line: string) => void, isStarting: () => boolean) => {
  let isFirst = true;
  const isNew = createAdmissionFilter();
  return (line: JournalLine) => {
    if (!isNew(line)) return;
    if (line.kind === 'fact' && line.event.type.startsWith('lamps.')) {
      const isExpectedLoss = isFirst && isStarting() && line.event.type === 'lamps.lost';
      isFirst = false;
      if (isExpectedLoss) return;
    }
    const text = formatJournalLine(line);
    if (text !== undefined) print(formatLogLine(line, text));
  };
};
