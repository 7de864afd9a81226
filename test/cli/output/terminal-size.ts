/** Makes an output stream report the width of a terminal until the current test ends. */
import { onTestFinished } from 'vitest';
import type { StreamName } from '../../../runtime/io/text-layout.ts';

export const useTerminal = (width: number, stream: StreamName = 'stdout'): void => {
  const { isTTY, columns } = process[stream];
  Object.assign(process[stream], { isTTY: true, columns: width });
  onTestFinished(() => void Object.assign(process[stream], { isTTY, columns }));
};
