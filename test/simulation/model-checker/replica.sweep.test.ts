/**
 * Model-checks log replication when the leader changes while its entries are in flight, in every
 * interleaving and with a bounded number of message losses. The model runs the same machines as a
 * real node.
 */
import { test } from 'vitest';
import { expectExhausted, modelOf } from './expect-exhausted.ts';

/**
 * The expected size of the state space when messages are never duplicated. `greenwave check`
 * explores the full model.
 */
const withoutDuplicates = { counts: { states: 910_244, transitions: 4_830_931, depth: 35 } };

test('committed entries are preserved and logs match in every state of one leader change', () => {
  const { bounds, ...model } = modelOf('replica');
  expectExhausted({ ...model, ...withoutDuplicates, bounds: { ...bounds, duplicates: 0 } });
});
