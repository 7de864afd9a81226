/**
 * Parses CSV lines and normalises column names, as exported by spreadsheets and databases or
 * written by hand.
 */

/**
 * Normalises a name by converting it to lower case and removing everything except letters and
 * digits.
 */
export const normaliseName = (name: string): string =>
  name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');

/** Splits a line into fields. Quoted fields may contain the separator. */
export const splitLine = (line: string, separator: string): string[] => {
  // On the short lines of an event log, this loop is faster than `String.prototype.split`.
  const fields: string[] = [];
  let at = 0;
  while (at <= line.length) {
    const isQuoted = line[at] === '"';
    const quote = isQuoted ? findClosingQuote(line, at) : at;
    const next = line.indexOf(separator, quote);
    const end = next < 0 ? line.length : next;
    fields.push(
      isQuoted
        ? line.slice(at + 1, quote).replaceAll('""', '"') + line.slice(quote + 1, end)
        : line.slice(at, end),
    );
    at = end + 1;
  }
  return fields;
};

/**
 * Returns the index of the quote that closes the field at `start`, or the length of the line if
 * there is none. A doubled quote is an escaped quote.
 */
const findClosingQuote = (line: string, start: number): number => {
  let quote = line.indexOf('"', start + 1);
  while (quote >= 0 && line.startsWith('""', quote)) quote = line.indexOf('"', quote + 2);
  return quote < 0 ? line.length : quote;
};
