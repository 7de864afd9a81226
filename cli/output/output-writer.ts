/** The output streams of a command, behind an interface that tests can replace. */

/**
 * `writeResult` receives the result, such as file contents or a JSON line. `writeMessage` receives
 * human-readable diagnostics.
 */
export interface OutputWriter {
  writeResult(text: string): void;
  writeMessage(text: string): void;
}

export const stdioWriter: OutputWriter = {
  writeResult: (text) => process.stdout.write(text),
  writeMessage: (text) => process.stderr.write(text),
};
