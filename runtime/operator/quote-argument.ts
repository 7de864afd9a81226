/** Quotes an argument of a suggested command, so that a POSIX shell takes a user's text as text. */
export const quoteArgument = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `"${word.replace(/["$`\\]/g, '\\$&')}"`;
