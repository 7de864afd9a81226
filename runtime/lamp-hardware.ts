/** Selects the built-in hardware backend of a lamp driver: none, memory or files. */

import { fileHardware } from '../cabinet/file-hardware.ts';
import { type Hardware, memoryHardware } from '../cabinet/hardware.ts';
import type { Intersection } from '../protocol/district/district.ts';

/** Where a lamp driver shows its lamps. */
export type LampsKind =
  | { readonly kind: 'terminal' | 'memory' }
  | { readonly kind: 'files'; readonly folder: string };

/** The hardware of an intersection. A terminal has none. */
export const hardwareOf = (driver: LampsKind, intersection: Intersection): Hardware | undefined => {
  if (driver.kind === 'files') return fileHardware(driver.folder, intersection);
  return driver.kind === 'memory' ? memoryHardware(intersection) : undefined;
};
