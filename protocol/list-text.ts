/** Keeps the lists in messages short, however large the input is. */

const SHOWN_MAX = 12;

/** Lists the first items, followed by the number of the others, as in `a, b and 3 more`. */
export const formatList = (items: readonly string[], shownMax = SHOWN_MAX): string => {
  const more = items.length > shownMax ? ` and ${items.length - shownMax} more` : '';
  return `${items.slice(0, shownMax).join(', ')}${more}`;
};

/** Like `formatList`, but begins an indented line for each item. */
export const formatLines = (items: readonly string[], shownMax = SHOWN_MAX): string => {
  const more = items.length > shownMax ? [`and ${items.length - shownMax} more`] : [];
  return [...items.slice(0, shownMax), ...more].map((line) => `\n  ${line}`).join('');
};

/** Maximum number of names in a list. The JSON output has them all. */
const NAMES_MAX = 6;

/** Formats ids in natural order, such as `n2, n3 and n10`. */
export const formatNames = (ids: readonly string[]): string => {
  const sorted = ids.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const names =
    ids.length > NAMES_MAX
      ? [...sorted.slice(0, NAMES_MAX - 1), `${ids.length - NAMES_MAX + 1} more`]
      : sorted;
  return names.length > 1 ? `${names.slice(0, -1).join(', ')} and ${names.at(-1)}` : names.join();
};
