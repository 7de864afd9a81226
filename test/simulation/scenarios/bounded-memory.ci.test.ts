/**
 * Tests that a node's memory use does not grow with its uptime. This test measures the contexts of
 * all machines over some minutes of virtual time. `npm run soak -- --only heap` measures the heap
 * over days of virtual time.
 */
import { expect, test } from 'vitest';
import type { Intersection } from '../../../protocol/district/district.ts';
import { PREEMPTIONS_MAX } from '../../../protocol/district/log/log-commands.ts';
import {
  measureContextSizes,
  startSoakSimulation,
} from '../../../simulation/scenarios/soak-workload.ts';

const MINUTE = 60_000;

test('no machine’s context grows between minutes 8 and 20 of plans, preemptions and crashes', async () => {
  const city = startSoakSimulation(51, 3, 1_000);
  // The registers remember a limited number of ended preemptions. The first series of calls
  // reaches that limit, and the second would double it.
  const { id: intersection, groups } = city.district.intersections[0] as Intersection;
  for (const startMs of [MINUTE / 2, 11 * MINUTE]) {
    for (let k = 0; k < PREEMPTIONS_MAX; k += 1) {
      const call = { id: `${startMs}.${k}`, intersection, group: groups[0]?.id ?? '', forS: 1 };
      city.at(startMs + k * 1_000, () =>
        city.node('n1').propose({ kind: 'preempt.call', ...call }),
      );
    }
  }
  const most = new Map<string, number>();
  const measureUntil = async (untilMinute: number) => {
    most.clear();
    while (city.now() < untilMinute * MINUTE) {
      await city.run(city.now() + MINUTE / 2);
      for (const id of city.running()) {
        for (const [concern, chars] of Object.entries(measureContextSizes(city, id))) {
          most.set(concern, Math.max(most.get(concern) ?? 0, chars));
        }
      }
    }
    return new Map(most);
  };
  // The log grows until the second snapshot.
  const early = await measureUntil(8);
  const late = await measureUntil(20);
  const grown = [...late].filter(
    ([concern, chars]) => chars > 1.2 * (early.get(concern) ?? 0) + 200,
  );
  expect(grown).toEqual([]);
  expect(city.counts.crashes).toBeGreaterThan(1);
  expect(city.violations).toEqual([]);
});
