/** Encodes the state of a signal group as a character of the S0001 signal group status. */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { FunctionalPosition, SignalGroup } from './controller.ts';

export const encodeSignalGroupStatus = (
  { lamp, sinceS, minGreenS, hasDemand }: SignalGroup,
  position: FunctionalPosition,
): string => {
  // Report yellow flash for every signal group of the intersection, even for those that flash red
  // or are dark.
  if (position === 'flash') return 'c';
  if (lamp === 'flashingGreen') return '9';
  if (isGreen(lamp)) {
    if (sinceS < minGreenS) return '1';
    // In the RSMP status S0001, `3` means that green is being extended by demand. `4` means that
    // the signal rests in green until there is conflicting demand.
    return hasDemand ? '3' : '4';
  }
  switch (lamp) {
    case 'red':
      if (position === 'startup') return 'g';
      return hasDemand ? 'F' : 'B';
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
