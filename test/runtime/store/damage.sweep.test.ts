/** Damages every byte of a store. */
import { test } from 'vitest';
import { expectNoSilentLoss } from './damage.ts';

test.each([1, 2])('a corrupt store never loses data silently after %d runs', (runs) =>
  expectNoSilentLoss(runs, 1),
);
