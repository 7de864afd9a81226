/** Upgrades a running district from each earlier release, with commands after every step. */
import { test } from 'vitest';
import { RELEASES } from '../../tools/releases/releases.ts';
import { type EarlierRelease, hasRelease } from '../e2e/earlier-releases.ts';
import { expectRollingUpgrade } from './rolling-upgrade.ts';

test.concurrent.for(Object.keys(RELEASES) as EarlierRelease[])(
  'a rolling upgrade from %s blocks no log and shows no unsafe lamp',
  (release, context) => {
    context.skip(!hasRelease(release));
    return expectRollingUpgrade({ release, checkedDrivers: [1, 2, 3] }, context);
  },
);
