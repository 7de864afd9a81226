/** Formats a count with its noun: `1 link`, `2 links`. */
export const pluralise = (count: number, noun: string, plural = `${noun}s`): string =>
  `${count} ${count === 1 ? noun : plural}`;
