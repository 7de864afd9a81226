/**
 * Finds the description that a node asks its lamp driver to load. The node sends only a digest. The
 * description itself comes from the driver's own district file, or is the one under which this
 * driver last showed green, so a faulty node cannot supply tables of its own.
 *
 * The mapping of outputs never changes while the driver runs. Other signal groups or heads need a
 * restart, at which the driver checks and locks the hardware again.
 */

import { digestOf } from '../protocol/digest.ts';
import { hasSameNodes, hasSameWiring } from '../protocol/district/change/wiring.ts';
import type { Intersection } from '../protocol/district/district.ts';
import type { Driver } from './driver.ts';

/** The lamp driver's own copies of the description of one intersection. */
export interface DescriptionSource {
  /** Returns the description under which a green was last shown, even before a restart. */
  last(): Intersection | undefined;
  /** Returns a hazard for which these lamps may no longer run the last description. */
  readonly findHazard?: (description: Intersection) => string | undefined;
  /** Persists a description as the last one. Must not block. */
  remember(intersection: Intersection): void;
  /** Reads the description from the district file. Absent if the driver has no file. */
  readonly readFile?: () => Promise<Intersection>;
}

/** Starts the changeover to the description with this digest, or returns why that is impossible. */
export const loadDescription = async (
  driver: Driver,
  source: DescriptionSource | undefined,
  digest: string,
): Promise<string | undefined> => {
  let found = [driver.intersection, source?.last()].find((one) => one && digestOf(one) === digest);
  const hazard = found && found !== driver.intersection ? source?.findHazard?.(found) : undefined;
  if (hazard !== undefined) found = undefined;
  try {
    found ??= await source?.readFile?.();
  } catch (error) {
    return `its district file cannot be used: ${(error as Error).message}`;
  }
  if (!found || digestOf(found) !== digest) {
    return hazard === undefined
      ? 'copy the district file that the district has agreed on to its host'
      : `approve the corrected file, because the agreed description has a hazard: ${hazard}`;
  }
  if (!hasSameNodes(found, driver.intersection) || !hasSameWiring(found, driver.intersection)) {
    return 'the signal groups or their wiring differ, so restart the lamp driver';
  }
  return driver.load(found).refused;
};
