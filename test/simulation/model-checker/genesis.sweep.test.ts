/**
 * Model-checks cluster bootstrap: ballots among nodes that have no cluster yet, with a bounded
 * number of message losses and one crash. The model runs the same machine as a real node.
 */
import { test } from 'vitest';
import { expectExhausted, modelOf } from './expect-exhausted.ts';

test('a district never bootstraps two clusters while it expects the same nodes', () =>
  expectExhausted(modelOf('genesis')));
