/** Upgrades a running district from the previous release. */
import { test } from 'vitest';
import { PREVIOUS_RELEASE } from '../../tools/releases/releases.ts';
import { hasRelease } from '../e2e/earlier-releases.ts';
import { expectRollingUpgrade } from './rolling-upgrade.ts';

test.skipIf(!hasRelease(PREVIOUS_RELEASE))(
  'a rolling upgrade from the previous release blocks no log and shows no unsafe lamp',
  { timeout: 600_000 },
  (context) => expectRollingUpgrade({ release: PREVIOUS_RELEASE, checkedDrivers: [3] }, context),
);
