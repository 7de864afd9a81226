/** Both handovers at every second of the cycle, with the real stage controller and lamp driver. */
import { describe, expect, test } from 'vitest';
import { LAYOUTS, OUTAGES, sweepCycle } from './handovers.ts';

describe.each(Object.entries(LAYOUTS))('%s', (_, createLayout) => {
  test.each(OUTAGES)('keeps its traffic moving after a %s at every second', (outage) => {
    expect(sweepCycle(createLayout(), outage, 1)).toEqual([]);
  });
});
