/** Makes standard output report the width of a terminal until the current test ends. */
import { onTestFinished } from 'vitest';

export const useTerminal = (width: number): void => {
  const { isTTY, columns } = process.stdout;
  Object.assign(process.stdout, { isTTY: true, columns: width });
  onTestFinished(() => void Object.assign(process.stdout, { isTTY, columns }));
};
