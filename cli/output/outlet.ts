/** Where a command prints. Tests take the place of the terminal. */

/** `text` is the result, such as a file or a JSON line; `told` is for people. */
export interface Outlet {
  text(text: string): void;
  told(text: string): void;
}

export const standard: Outlet = {
  text: (text) => process.stdout.write(text),
  told: (text) => process.stderr.write(text),
};
