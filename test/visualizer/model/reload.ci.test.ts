/** Tests that a view is a function of the journal. The sweep tries more seeds. */
import { test } from 'vitest';
import { expectSameAfterReload } from './reloaded-page.ts';

test('a reloaded page shows what the live one shows, after 10 and after 18 minutes with faults', () =>
  expectSameAfterReload(1));
