/**
 * Floods a district from another address, and from that of its own nodes, where every forged
 * signature must be checked.
 *
 * @module-tag linux
 */
import { test } from 'vitest';
import { crossroads, relaxedCrossroads } from '../e2e/crossroads.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { sized } from '../size.ts';
import { expectFloodToBeHarmless } from './forged-flood.ts';

const FLOODS = [
  ['multicast', '127.0.0.9', 6],
  ['multicast', '127.0.0.1', 7],
  ['seed peers', '127.0.0.9', 8],
  ['seed peers', '127.0.0.1', 9],
] as const;

// With the default timing, a stall of the test host can depose a leader even without a flood.
test.each(FLOODS.slice(0, sized(1, Infinity)))(
  'with %s, 2,000 invalid datagrams per second from %s stop no lamp and depose no leader',
  { retry: sized(0, 1) },
  (mode, source, index) =>
    expectFloodToBeHarmless({
      mode,
      source,
      port: discoveryPort(index),
      createDistrict: sized(relaxedCrossroads, crossroads),
    }),
);
