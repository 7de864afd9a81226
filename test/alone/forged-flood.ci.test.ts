/**
 * Floods a district from another address. `forged-flood.sweep.test.ts` has the costlier cases.
 *
 * @module-tag linux
 */
import { test } from 'vitest';
import { relaxedCrossroads } from '../e2e/crossroads.ts';
import { discoveryPort } from '../e2e/processes.ts';
import { expectFloodToBeHarmless } from './forged-flood.ts';

test('2,000 invalid datagrams per second stop no lamp and depose no leader', () =>
  expectFloodToBeHarmless({
    mode: 'multicast',
    source: '127.0.0.9',
    port: discoveryPort(6),
    createDistrict: relaxedCrossroads,
  }));
