/**
 * Floods a district with the default timing, also from the address of its own nodes, where every
 * forged signature must be checked.
 *
 * @module-tag linux
 */
import { test } from 'vitest';
import { crossroads } from '../e2e/crossroads.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { expectFloodToBeHarmless } from './forged-flood.ts';

// Retry once, because a stall of the test host can depose a leader even without a flood.
test.each([
  ['multicast', '127.0.0.9', 6],
  ['multicast', '127.0.0.1', 7],
  ['seed peers', '127.0.0.9', 8],
  ['seed peers', '127.0.0.1', 9],
] as const)(
  'with %s, 2,000 invalid datagrams per second from %s stop no lamp and depose no leader',
  { retry: 1 },
  (mode, source, index) =>
    expectFloodToBeHarmless({
      mode,
      source,
      port: discoveryPort(index),
      createDistrict: crossroads,
    }),
);
