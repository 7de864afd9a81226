/**
 * A node enters the mode flash or dark as soon as it has the order, while the greens still have to
 * end. Readers take these two modes for the display, so they are reported only while the lamps agree.
 */
import { isFlashing, isOutOfService, type Lamps } from '../../cabinet/lamp.ts';
import type { ModeReason, ModeReport } from './control-mode.ts';

export const stopsCycle = (mode: string | undefined): boolean =>
  mode === 'flash' || mode === 'dark';

/** @param lamps Undefined if they have not been reported yet, and empty without a lamp driver. */
export const qualifyMode = (control: ModeReport, lamps: Lamps | undefined): ModeReport => {
  const { mode } = control;
  if (!stopsCycle(mode)) return control;
  const changing = { ...control, mode: `changing to ${mode}` };
  const shown = lamps && Object.values(lamps);
  if (!shown?.every(isOutOfService)) return changing;
  if (shown.length === 0) return { ...changing, reason: 'lampDriverLost' satisfies ModeReason };
  return shown.some(isFlashing) === (mode === 'flash') ? control : changing;
};
