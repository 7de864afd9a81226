/** Compares the names of columns and rows, as spreadsheets, databases and people spell them. */

/** Converts a name to lower case and to standard letters without accents, and removes everything except letters and digits. */
export const normaliseName = (name: string): string =>
  name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');
