/** Prints the result of a command that runs once, as text or as one JSON line. */

/** Prints `result` as JSON if `--json` was given, and otherwise as `format` renders it. */
export const printResult = <T>(
  result: T,
  { json }: { readonly json?: true },
  format: (result: T) => string,
): void => {
  process.stdout.write(`${json ? JSON.stringify(result) : format(result)}\n`);
};
