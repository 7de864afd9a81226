/** Both handovers throughout the cycle and in loops, with the real stage controller and lamp driver. */
import { describe, expect, test } from 'vitest';
import { sized } from '../../../size.ts';
import {
  LAYOUTS,
  listProblems,
  OUTAGES,
  pickOutageMs,
  startBench,
  sweepCycle,
} from './handovers.ts';

describe.each(Object.entries(LAYOUTS))('%s', (_, createLayout) => {
  const layout = createLayout();

  test.each(OUTAGES)('keeps its traffic moving after a %s throughout the cycle', (outage) => {
    expect(sweepCycle(layout, outage, sized(10, 1))).toEqual([]);
  });

  test.each([
    ['without traffic', undefined],
    ['with traffic', 1],
  ])('keeps the waiting limit through loops of outages %s', (_, seed) => {
    const { bench, runFor, interrupt } = startBench(layout, seed);
    runFor(30_000 + layout.cycleMs);
    for (const upMs of [400, 900, 3_000, 11_000, 40_000]) {
      for (let k = 0; k < 11; k += 1) {
        interrupt(OUTAGES[k % OUTAGES.length] ?? 'kill', pickOutageMs(k));
        runFor(upMs);
      }
    }
    expect(listProblems(layout, bench)).toEqual([]);
  });
});
