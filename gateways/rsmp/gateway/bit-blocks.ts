/**
 * Parses the 16-bit blocks of M0012 and M0013, such as `3,4134,65;12,1,4`. Each block consists of a
 * start number, a bit mask of the numbers to set and a bit mask of the numbers to unset.
 */
import { OperatorError } from '../../../runtime/files/operator-error.ts';

const BITS = 16;
const BLOCK = /^\d{1,3},\d{1,5}(,\d{1,5})?$/;

export interface Bits {
  readonly set: readonly number[];
  readonly unset: readonly number[];
}

export const parseBitBlocks = (text: string): Bits => {
  const blocks = text
    .replaceAll(' ', '')
    .split(/[;:]/)
    .filter((block) => block !== '');
  const invalidBlock = blocks.find((block) => !BLOCK.test(block));
  if (invalidBlock !== undefined || blocks.length === 0) {
    throw new OperatorError(
      `Invalid block "${invalidBlock ?? text}": expected start number, bits to set and bits to unset, ` +
        'such as 3,4134,65',
    );
  }
  const expandMask = (first: number, bits: number) =>
    Array.from({ length: BITS }, (_, k) => k).flatMap((k) => ((bits >> k) & 1 ? [first + k] : []));
  const parts = blocks.map((block) => block.split(',').map(Number));
  return {
    set: parts.flatMap(([first = 0, set = 0]) => expandMask(first, set)),
    unset: parts.flatMap(([first = 0, , unset = 0]) => expandMask(first, unset)),
  };
};
