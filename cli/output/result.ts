/** Prints the result of a one-shot command, as text or as one line of JSON. */

/**
 * Prints `result` as JSON if `--json` was given, and otherwise as the text returned by `format`.
 */
export const printResult = <T>(
  result: T,
  { json }: { readonly json?: true },
  format: (result: T) => string,
): void => {
  process.stdout.write(`${json ? JSON.stringify(result) : format(result)}\n`);
};
