/** The output streams of a command, behind an interface that tests can replace. */

/**
 * `writeResult` receives the result, such as file contents or a JSON line. `writeMessage` receives
 * human-readable diagnostics.
 */
export interface Outlet {
  text(text: string): void;
  told(text: string): void;
}

export const standard: Outlet = {
  text: (text) => process.stdout.write(text),
  told: (text) => process.stderr.write(text),
};
