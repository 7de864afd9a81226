/** Tests on further seeds that a view is a function of the journal. */
import { test } from 'vitest';
import { expectSameAfterReload } from './reloaded-page.ts';

test.each([2, 3, 4, 5, 6, 7])(
  'a reloaded page shows what the live one shows, with seed %i',
  (seed) => expectSameAfterReload(seed),
);
