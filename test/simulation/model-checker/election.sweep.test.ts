/** Model-checks the election with two new terms, and with five nodes. */
import { test } from 'vitest';
import { expectExhausted, modelOf } from './expect-exhausted.ts';

test('there is at most one leader per term in every state with three nodes and two new terms', () =>
  expectExhausted(modelOf('elections')));

test('there is at most one leader per term in every state with five nodes', () =>
  expectExhausted(modelOf('election-of-five')));
