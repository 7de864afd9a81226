/** Selects the built-in hardware backend of a lamp driver: none, memory or files. */

import { fileHardware, findWiringWarnings } from '../../../cabinet/hardware/file-hardware.ts';
import { type AnyHardware, memoryHardware } from '../../../cabinet/hardware/hardware.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { OperatorError } from '../../files/operator-error.ts';

/** The output backend of a lamp driver. */
export type LampsKind =
  { readonly kind: 'terminal' | 'memory' } | { readonly kind: 'files'; readonly folder: string };

/** Throws except on Linux, whose GPIO files, locks and real-time scheduling a cabinet relies on. */
export const assertCanDrivePins = (): void => {
  if (process.platform === 'linux') return;
  throw new OperatorError(
    'cabinets with real pins need Linux; on this system, simulate the lamps with greenwave lamps --driver terminal',
  );
};

/** Creates the hardware backend for an intersection. Returns undefined for terminal output. */
export const createHardware = (
  driver: LampsKind,
  intersection: Intersection,
  warn: (message: string) => void,
): AnyHardware | undefined => {
  if (driver.kind === 'files') {
    assertCanDrivePins();
    const hardware = fileHardware(driver.folder, intersection);
    for (const warning of findWiringWarnings(driver.folder, intersection)) warn(warning);
    return hardware;
  }
  return driver.kind === 'memory' ? memoryHardware(intersection) : undefined;
};
