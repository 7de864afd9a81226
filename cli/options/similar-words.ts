/**
 * Suggests corrections for an unknown option or command. Commander's built-in suggestions are too
 * loose: they include words that only share a few letters, such as `--for` for `--port`, or `spat`
 * for `start`.
 */

/**
 * Returns the options whose names have a hyphen-separated word in common with the mistyped option
 * `typed`. If there are none, returns the options within edit distance 1.
 */
export const findSimilarOptions = (typed: string, options: readonly string[]): string[] => {
  const parts = splitOptionName(typed);
  const related = options.filter((option) =>
    splitOptionName(option).some((part) => parts.includes(part)),
  );
  return related.length > 0 ? related : options.filter((option) => isMistyped(typed, option));
};

/**
 * Splits an option name at its hyphens and drops the `no` prefix. For example, `--no-ui` yields
 * `ui`.
 */
const splitOptionName = (option: string): string[] =>
  option.split('-').filter((part) => part !== '' && part !== 'no');

/** True if the strings differ by at most one substitution, deletion, insertion or transposition. */
const isMistyped = (typed: string, intended: string): boolean => {
  let start = 0;
  while (start < typed.length && typed[start] === intended[start]) start += 1;
  let [end, intendedEnd] = [typed.length, intended.length];
  while (end > start && intendedEnd > start && typed[end - 1] === intended[intendedEnd - 1]) {
    end -= 1;
    intendedEnd -= 1;
  }
  const [wrong, right] = [typed.slice(start, end), intended.slice(start, intendedEnd)];
  const isTransposed = wrong.length === 2 && wrong === [...right].reverse().join('');
  return isTransposed || (wrong.length <= 1 && right.length <= 1);
};

/** A shorter command also begins unrelated words, as `add` begins `address`. */
const STEM_LENGTH_MIN = 6;

/**
 * Returns the commands of which `typed` is a misspelling (`lsit`), an abbreviation (`mig`, `ls`) or
 * a longer form (`list-keys`, `rotation`). A misspelling excludes the others.
 */
export const findSimilarCommands = (typed: string, commands: readonly string[]): string[] => {
  const word = typed.toLowerCase();
  const misspelt = commands.filter((command) => isMistyped(word, command));
  if (misspelt.length > 0 || word.length < 2) return misspelt;
  return commands.filter(
    (command) =>
      command.startsWith(word) ||
      command.replace(/\B[aeiou]/g, '').startsWith(word) ||
      word.startsWith(`${command}-`) ||
      (command.length >= STEM_LENGTH_MIN && word.startsWith(command.replace(/e$/, ''))),
  );
};
