/**
 * Model-checks voter changes. The first of two leaders removes a voter or promotes a learner, and
 * the second removes a voter. The search starts in the state that leads to the known bug in
 * single-server membership changes (Ongaro, raft-dev, July 2015). The model runs the same machines
 * as a real node.
 */
import { test } from 'vitest';
import { expectExhausted, modelOf } from './expect-exhausted.ts';

test('a leader elected by the old voters never overwrites an entry committed by the new voters', () =>
  expectExhausted(modelOf('voters')));

test('a leader whose voters include a former learner never overwrites a committed entry', () =>
  expectExhausted(modelOf('voters-added')));
