/** Finds queues and split failures from the gaps at a stop-line loop. */
import { expect, test } from 'vitest';
import {
  type StopLineFlow,
  updateSplitFailures,
} from '../../../../../machines/signals/vehicle-detection/lanes/split-failures.ts';

const LOOP = { kind: 'loop', loop: 'l', place: 'stopLine', distanceM: 0, passed: 0 } as const;

/** Returns the estimate of each second. A cycle of 60 s has green from second 30 to 55, and then amber. */
const observe = (isOccupied: (atS: number) => boolean) => {
  let flows: StopLineFlow[] = [];
  let gapS = 0;
  return Array.from({ length: 200 }, (_, atS) => {
    gapS = isOccupied(atS) ? 0 : gapS + 1;
    const lamp = atS % 60 < 30 ? 'red' : atS % 60 < 56 ? 'green' : 'amber';
    const reading = { ...LOOP, lanes: ['a'], groups: ['a'], occupancy: gapS === 0 ? 1 : 0, gapS };
    const read = { sensing: 'loops' as const, stepS: 1, readings: [reading] };
    const update = updateSplitFailures(flows, read, { a: lamp });
    flows = update.flows;
    return update.estimate;
  });
};

test.each<[string, (atS: number) => boolean, string[] | undefined]>([
  ['a zone that stays occupied', () => true, ['a']],
  ['a queue with a vehicle every two seconds', (atS) => atS < 30 || atS % 2 === 0, ['a']],
  ['an empty lane', () => false, undefined],
  ['a queue that has left', (atS) => atS < 45, undefined],
  ['a turn that begins to wait after a gap', (atS) => atS < 35 || atS > 40, undefined],
])('the split failures after %s', (_, isOccupied, groups) => {
  expect(observe(isOccupied)[60]?.splitFailures).toEqual(groups);
});

test('a split failure counts until two greens have had a gap', () => {
  const estimates = observe((atS) => atS < 95);
  expect([59, 60, 179, 180].map((atS) => estimates[atS]?.splitFailures)).toEqual([
    undefined,
    ['a'],
    ['a'],
    undefined,
  ]);
});

test('a queue lasts until its gap, and only a long platoon begins another', () => {
  const estimates = observe((atS) => atS < 36 || atS >= 42);
  const queuedS = estimates.slice(0, 60).flatMap(({ queued }, atS) => (queued ? atS : []));
  expect(queuedS).toEqual([30, 31, 32, 33, 34, 35, 36, 37, 53, 54, 55]);
});
