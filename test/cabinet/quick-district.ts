/** A district with sub-second signal timings, for tests that run in real time. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { removeFolder } from '../remove-folder.ts';
import { acceptAllTimes } from './accepted-times.ts';
import { crossing, sharedCrossing } from './crossing.ts';

const quick = (intersection: Intersection): Intersection => ({
  ...intersection,
  opposing: [['left', 'south']],
  groups: intersection.groups.map((group) => ({
    ...group,
    minGreenS: 0.6,
    amberS: 0.3,
    redClearanceS: 0.1,
  })),
});

export const quickCrossing = (): Intersection => quick(crossing());
export const quickSharedCrossing = (): Intersection => quick(sharedCrossing());

/** Duration of the start-up all-red at the test intersections with sub-second timings. */
export const START_UP_MS = 400;

/** Creates a temporary directory that is removed after the test. */
export const temporaryFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'gw-cabinet-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};

/**
 * Writes a district file with two fast-cycling intersections, one of them shared, and returns its
 * path.
 */
export const quickDistrictFile = (folder: string): string => {
  const district: DistrictFile = {
    name: 'quick',
    intersections: [quickCrossing(), { ...quickSharedCrossing(), id: 'second', nodes: others }],
  };
  const file = join(folder, 'district.json');
  writeFileSync(file, JSON.stringify(acceptAllTimes(district)));
  return file;
};

const others = { north: 'n2', south: 'n2', left: 'n2', east: 'n3' };
