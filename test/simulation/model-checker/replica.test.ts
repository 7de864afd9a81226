/**
 * Checks the replica exhaustively: what happens to a leader's entries in flight when another node
 * becomes leader, in every order and with losses within bounds. It runs the same machines as a real
 * node.
 *
 * @module-tag long
 * @module-tag repeated
 */
import { test } from 'vitest';
import { expectExhausted, modelOf, SEARCH_MS } from './expect-exhausted.ts';

/** `greenwave check` searches the whole model. This test leaves out duplicates. */
const lesser = { counts: { states: 979_353, transitions: 5_150_671, depth: 36 } };

test(
  'committed entries stay and logs match in every state of one change of leader',
  () => {
    const { bounds, ...model } = modelOf('replica');
    expectExhausted({ ...model, ...lesser, bounds: { ...bounds, duplicates: 0 } });
  },
  SEARCH_MS,
);
