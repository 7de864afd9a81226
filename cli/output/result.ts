/** Prints the result of a one-shot command, as text or as one line of JSON. */
import { layOutText } from '../../runtime/io/text-layout.ts';

export const printOutput = (text: string): void =>
  void process.stdout.write(`${layOutText(text)}\n`);

/**
 * Prints `result` as JSON if `--json` was given, and otherwise as the text returned by `format`.
 */
export const printResult = <T>(
  result: T,
  { json }: { readonly json?: true },
  format: (result: T) => string,
): void => {
  printOutput(json ? JSON.stringify(result) : format(result));
};
