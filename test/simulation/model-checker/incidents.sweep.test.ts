/** Checks two successive incidents with one step more than CI does. */
import { test } from 'vitest';
import { expectExhausted, INCIDENTS_RATE_MIN, modelOf } from './expect-exhausted.ts';

test('after two incidents and four more steps, every cluster believes what its commands say', () =>
  expectExhausted(modelOf('incidents'), INCIDENTS_RATE_MIN));
