/** Model-checks rights of way with clock drift and a leader change, a crash or a preemption. */
import { test } from 'vitest';
import { expectExhausted, modelOf } from './expect-exhausted.ts';

const testNames = {
  rights: 'conflicting groups are never lit together during a leader change',
  'rights-restarted':
    'conflicting groups are never lit together, whichever node crashes and restarts',
  'rights-called':
    'conflicting groups are never lit together, even after a node releases a right-of-way lease and restarts',
  'rights-turned':
    'a protected turn ends its green before the traffic that it must yield to gets green',
  'rights-intergreen': 'a green waits for the intergreen of another cabinet’s green',
  'rights-ordered': 'no cabinet flashes during an override while another cabinet shows green',
  'rights-resumed':
    'no cabinet flashes while another shows green, even if a node learns late that the override has ended',
};

test.each(Object.entries(testNames))('%s: %s', (model) => expectExhausted(modelOf(model)));
