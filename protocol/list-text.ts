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
