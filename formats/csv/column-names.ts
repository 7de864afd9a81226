/** Compares the names of columns and rows, as spreadsheets, databases and people spell them. */

/** Converts a name to lower case and to standard letters, and removes everything except letters and digits. */
export const normaliseName = (name: string): string =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');
