/** Formats a count with a regular English noun: `1 link`, `2 links`. */
export const pluralise = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;
