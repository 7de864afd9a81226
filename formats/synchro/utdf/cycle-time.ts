/** Arithmetic on times within a signal cycle, in seconds. */
import { roundToMs } from '../../../protocol/arithmetic.ts';

export const sumSplits = (parts: readonly { readonly splitS: number }[]): number =>
  roundToMs(parts.reduce((sum, { splitS }) => sum + splitS, 0));
