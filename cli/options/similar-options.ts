/**
 * Finds the option that was meant. Commander's own guess also names options that only have some
 * letters in common, such as `--for` for `--port`.
 */

/** Those with the same word in their name, or else those that are one typing mistake away. */
export const similarOptions = (typed: string, options: readonly string[]): string[] => {
  const words = wordsIn(typed);
  const related = options.filter((option) => wordsIn(option).some((word) => words.includes(word)));
  return related.length > 0 ? related : options.filter((option) => isMistyped(typed, option));
};

/** `--no-page` → `page`. */
const wordsIn = (option: string): string[] =>
  option.split('-').filter((word) => word !== '' && word !== 'no');

/** Whether one letter is wrong, missing or too much, or two are exchanged. */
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
