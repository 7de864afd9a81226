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
  if (!line.includes('"')) return line.split(separator);
  const fields: string[] = [];
  let at = 0;
  while (at <= line.length) {
    const [field, end] = line[at] === '"' ? parseQuotedField(line, at) : ['', at];
    const next = line.indexOf(separator, end);
    const stop = next < 0 ? line.length : next;
    fields.push(field + line.slice(end, stop));
    at = stop + 1;
  }
  return fields;
};

/**
 * Parses the quoted field at `start`, and returns its text and end index. A doubled quote is an
 * escaped quote.
 */
const parseQuotedField = (line: string, start: number): [string, number] => {
  const [all = '"', text = ''] = /"((?:[^"]|"")*)"?/.exec(line.slice(start)) ?? [];
  return [text.replaceAll('""', '"'), start + all.length];
};
