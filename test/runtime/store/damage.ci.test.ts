/** Damages every third byte of a store. Three is coprime with eight, so every bit position is flipped. */
import { test } from 'vitest';
import { expectNoSilentLoss } from './damage.ts';

test.each([1, 2])('a corrupt store never loses data silently after %d runs', (runs) =>
  expectNoSilentLoss(runs, 3),
);
