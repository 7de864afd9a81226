/** Tests that a view is a function of the journal. */
import { test } from 'vitest';
import { listSeeds, sized } from '../../size.ts';
import { expectSameAfterReload } from './reloaded-page.ts';

test.each(listSeeds(1, sized(1, 7)))(
  'a reloaded page shows what the live one shows, after 10 and after 18 minutes with faults (seed %i)',
  (seed) => expectSameAfterReload(seed),
);
