/** Upgrades the members of an application's cluster from the previous release. */
import { test } from 'vitest';
import { PREVIOUS_RELEASE } from '../../tools/releases/releases.ts';
import { hasRelease } from '../e2e/earlier-releases.ts';
import { upgradeMembers } from './members.ts';

test.skipIf(!hasRelease(PREVIOUS_RELEASE)).each([false, true])(
  'members keep their cluster and a leader through a rolling upgrade (with data: %s)',
  (hasData) => upgradeMembers(PREVIOUS_RELEASE, { hasData }),
);
