/**
 * Blocks of 16 numbers, as M0012 and M0013 have them: `3,4134,65;12,1,4` sets and unsets numbers by
 * the bits of two values, counted from the first one on.
 */
import { OperatorError } from '../../../runtime/files/operator-error.ts';

const BITS = 16;
const BLOCK = /^\d{1,3},\d{1,5}(,\d{1,5})?$/;

export interface Bits {
  readonly set: readonly number[];
  readonly unset: readonly number[];
}

export const readBits = (text: string): Bits => {
  const blocks = text
    .replaceAll(' ', '')
    .split(/[;:]/)
    .filter((block) => block !== '');
  const strange = blocks.find((block) => !BLOCK.test(block));
  if (strange !== undefined || blocks.length === 0) {
    throw new OperatorError(
      `"${strange ?? text}" is not like 3,4134,65: first number, bits to set, bits to unset`,
    );
  }
  const numbers = (first: number, bits: number) =>
    Array.from({ length: BITS }, (_, k) => k).flatMap((k) => ((bits >> k) & 1 ? [first + k] : []));
  const parts = blocks.map((block) => block.split(',').map(Number));
  return {
    set: parts.flatMap(([first = 0, set = 0]) => numbers(first, set)),
    unset: parts.flatMap(([first = 0, , unset = 0]) => numbers(first, unset)),
  };
};
