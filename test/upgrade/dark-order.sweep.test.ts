/** Upgrades a district with shared keys from earlier releases, under a dark order. */
import { test } from 'vitest';
import { hasRelease } from '../e2e/earlier-releases.ts';
import { expectUpgradeUnderDarkOrder } from './dark-order.ts';

test.for(['0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0'] as const)(
  'in a rolling upgrade from %s under a dark order, no intact cabinet waits and the dark one shows no green',
  (release, context) => {
    context.skip(!hasRelease(release));
    return expectUpgradeUnderDarkOrder({ release, keys: 'shared' }, context);
  },
);
