/**
 * Suggests corrections for an unknown option. Commander's built-in suggestions are too loose: they
 * include options that only share a few letters, such as `--for` for `--port`.
 */

/**
 * Returns the options that share a hyphen-separated part with `typed`. If there are none, returns
 * the options that are one typo away.
 */
export const similarOptions = (typed: string, options: readonly string[]): string[] => {
  const words = wordsIn(typed);
  const related = options.filter((option) => wordsIn(option).some((word) => words.includes(word)));
  return related.length > 0 ? related : options.filter((option) => isMistyped(typed, option));
};

/** Splits an option name into its parts, without `no`: `--no-page` gives `page`. */
const wordsIn = (option: string): string[] =>
  option.split('-').filter((word) => word !== '' && word !== 'no');

/** True if the strings differ by at most one substitution, deletion, insertion or transposition. */
const isMistyped = (typed: string, meant: string): boolean => {
  let start = 0;
  while (start < typed.length && typed[start] === meant[start]) start += 1;
  let [end, meantEnd] = [typed.length, meant.length];
  while (end > start && meantEnd > start && typed[end - 1] === meant[meantEnd - 1]) {
    end -= 1;
    meantEnd -= 1;
  }
  const [wrong, right] = [typed.slice(start, end), meant.slice(start, meantEnd)];
  const isExchanged = wrong.length === 2 && wrong === [...right].reverse().join('');
  return isExchanged || (wrong.length <= 1 && right.length <= 1);
};
