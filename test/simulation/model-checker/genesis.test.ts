/**
 * Checks genesis exhaustively: ballots of nodes without a group, with losses and a crash within
 * bounds. It runs the same machine as a real node.
 *
 * @module-tag long
 * @module-tag repeated
 */
import { test } from 'vitest';
import { expectExhausted, modelOf, SEARCH_MS } from './expect-exhausted.ts';

test(
  'one district never founds two groups while it expects the same nodes',
  () => expectExhausted(modelOf('genesis')),
  SEARCH_MS,
);
