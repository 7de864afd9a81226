/** The letters by which S0001 tells what each signal group does. */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { Position, SignalGroup } from './controller.ts';

export const letterOf = (
  { lamp, sinceS, minGreenS, isWanted }: SignalGroup,
  position: Position,
): string => {
  // Yellow flash is one state of the whole intersection, in which some groups flash red or are dark.
  if (position === 'flash') return 'c';
  if (isGreen(lamp)) {
    if (sinceS < minGreenS) return '1';
    // It lasts for those who use it, or until others come.
    return isWanted ? '3' : '4';
  }
  switch (lamp) {
    case 'red':
      if (position === 'startup') return 'g';
      return isWanted ? 'F' : 'B';
    case 'redAmber':
      return '0';
    case 'amber':
      return 'N';
    case 'flashingAmber':
      return 'c';
    case 'flashingRed':
      return 'd';
    default:
      return position === 'dark' ? 'b' : 'a';
  }
};
