/**
 * Checks voter changes exhaustively. The first of two leaders removes a voter or adds a learner,
 * and the second removes a voter. The search starts where the known error of single-server changes
 * starts (Ongaro, raft-dev of July 2015). It runs the same machines as a real node.
 *
 * @module-tag long
 * @module-tag repeated
 */
import { test } from 'vitest';
import { expectExhausted, modelOf, SEARCH_MS } from './expect-exhausted.ts';

test(
  'no entry that a majority of the new voters committed is lost to a leader of the old ones',
  () => expectExhausted(modelOf('voters')),
  SEARCH_MS,
);

test(
  'no committed entry is lost to a leader whose voters include a former learner',
  () => expectExhausted(modelOf('voters-added')),
  SEARCH_MS,
);
