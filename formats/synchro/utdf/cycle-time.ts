/** Arithmetic on times within a signal cycle, in seconds. */
import { mod, remainderOf, roundToMs } from '../../../protocol/arithmetic.ts';

export const wrapToCycle = (seconds: number, cycleS: number): number =>
  remainderOf(roundToMs(mod(seconds, cycleS)), cycleS);

export const sumSplits = (parts: readonly { readonly splitS: number }[]): number =>
  roundToMs(parts.reduce((sum, { splitS }) => sum + splitS, 0));
