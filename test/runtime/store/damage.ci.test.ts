/**
 * Damages every byte of a store, or every third. Three is coprime with eight, so every bit
 * position is flipped.
 */
import { test } from 'vitest';
import { sized } from '../../size.ts';
import { expectNoSilentLoss } from './damage.ts';

test.each([1, 2])('a corrupt store never loses data silently after %d runs', (runs) =>
  expectNoSilentLoss(runs, sized(3, 1)),
);
