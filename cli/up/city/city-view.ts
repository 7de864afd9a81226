/**
 * The output of `greenwave up --city`. In a terminal, the addresses and what each district waits
 * for stay at the bottom, while the events of the control centre scroll away above them.
 */

import { wrapLines } from '../../../runtime/io/fitted-text.ts';
import { createLivePrinter, printError } from '../../../runtime/io/live-output.ts';
import { countRows, LivePanel, type Size } from '../live-panel.ts';

export interface CityView {
  /** Prints an event of the control centre. */
  print(text: string): void;
  inform(text: string): void;
  warn(text: string): void;
  /** Shows an address. The control centre's comes first, so that it is the last to be omitted. */
  pin(text: string, options?: { readonly isFirst: boolean }): void;
  /** Shows a command. It is not wrapped, so that it can be copied. */
  suggest(text: string): void;
  /** Shows what a district's signals wait for, or nothing if `text` is undefined. */
  showWait(district: string, text: string | undefined): void;
  close(): void;
}

/** Returns the lines of as many items as fit, and the number of the others. */
export const fitItems = (items: readonly (readonly string[])[], { columns, rows }: Size) => {
  const format = (count: number) => [
    ...items.slice(0, count).flat(),
    ...(count < items.length ? [`and ${items.length - count} more; enlarge the terminal`] : []),
  ];
  let count = items.length;
  while (count > 1 && countRows(format(count), columns) > rows) count -= 1;
  return format(count);
};

const createLiveView = (): CityView => {
  const addresses: string[] = [];
  const waits = new Map<string, string>();
  const commands: string[][] = [];
  let isClosed = false;
  const panel = new LivePanel((size) => {
    // The addresses and commands lead nowhere once the city has ended.
    if (isClosed) return [];
    const texts = [...addresses, ...waits.values()];
    return fitItems([...texts.map((text) => wrapLines(text, size.columns)), ...commands], size);
  });
  const log = (text: string) => panel.log(text);
  return {
    print: log,
    inform: log,
    warn: process.stderr.isTTY ? log : printError,
    pin: (text, options) => void addresses.splice(options?.isFirst ? 0 : addresses.length, 0, text),
    suggest: (text) => void commands.push([text]),
    showWait: (district, text) => {
      if (text === undefined) waits.delete(district);
      else waits.set(district, `${district}: ${text}`);
    },
    close: () => {
      isClosed = true;
      panel.close();
    },
  };
};

export const createCityView = ({ json }: { readonly json?: true }): CityView => {
  if (process.stdout.isTTY && !json) return createLiveView();
  const print = createLivePrinter();
  const inform = json ? printError : print;
  return {
    print,
    inform,
    warn: printError,
    pin: (text) => inform(text),
    suggest: inform,
    showWait: () => {},
    close: () => {},
  };
};
