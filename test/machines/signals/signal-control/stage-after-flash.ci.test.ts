/** The first green after start-up, flash or dark (MUTCD 2023, 4G.04). */
import { describe, expect, test } from 'vitest';
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Order } from '../../../../protocol/district/log/operator-orders.ts';
import { design } from '../../../formats/intersection-design/sites.ts';
import { findUncoordinated, judgeLamps, LAYOUTS, startBench } from '../fallback/handovers.ts';

const signal = LAYOUTS['a dual-ring signal under a plan']();
const timetable = LAYOUTS['a timetable with long pedestrian clearances']();
const arterial = LAYOUTS['an arterial junction under a plan']();
const stageAfterFlash = arterial.intersection.stages.at(-1)?.id ?? '';

/** Flashes until `endMs`, and returns the lamp changes from then on and the first vehicle greens. */
const endFlash = (layout: typeof signal, endMs: number, ...next: Pick<Order, 'order' | 'of'>[]) => {
  const { bench, runFor } = startBench(layout);
  const { id: intersection, groups } = layout.intersection;
  bench.send({ type: 'orders.changed', orders: [{ intersection, order: 'flash' }] });
  runFor(endMs);
  bench.send({ type: 'orders.changed', orders: next.map((one) => ({ intersection, ...one })) });
  runFor(30_000 + 5 * layout.cycleMs);
  const vehicles = groups.filter(({ kind }) => kind === 'vehicle').map(({ id }) => id);
  const first = bench.changes
    .map(({ lamps }) => vehicles.filter((id) => isGreen(lamps[id])))
    .find(({ length }) => length > 0);
  return { bench, first };
};

describe.each([
  ['actuated coordination', signal],
  ['a timetable', { ...timetable, intersection: { ...timetable.intersection, maxWaitS: 180 } }],
  ['a plan', { ...arterial, intersection: { ...arterial.intersection, stageAfterFlash } }],
])('under %s', (_, layout) => {
  test('flash ends on the stated stage, within the waiting limit, and coordination follows', () => {
    const { intersection, cycleMs } = layout;
    const { green = [], permissive = [] } =
      intersection.stages.find(({ id }) => id === intersection.stageAfterFlash) ?? {};
    const expected = [...green, ...permissive].filter((id) => !id.endsWith('-ped'));
    for (let endMs = 60_000; endMs < 60_000 + cycleMs; endMs += 23_000) {
      const { bench, first } = endFlash(layout, endMs);
      expect(first?.toSorted()).toEqual(expected.toSorted());
      expect([...bench.faults, ...judgeLamps(intersection, bench.changes)]).toEqual([]);
      const fromMs = bench.clock.now() - cycleMs - 1000;
      expect(findUncoordinated(layout, bench.changes, { fromMs, originMs: 0 })).toEqual([]);
    }
  });
});

test('manual control takes precedence over the stage after flash', () => {
  expect(endFlash(signal, 60_000, { order: 'stage', of: '4+8' }).first).toEqual(['S-srl', 'N-srl']);
});

test('the Synchro import names the stage of the coordinated through phases', () => {
  expect(signal.intersection.stageAfterFlash).toBe('2+6');
});

test('a new file names the stage of the main road, unless it is a shuttle', () => {
  const { intersection } = design({ layout: 'crossroads', country: 'US', lanes: 'l/sr' });
  const stage = intersection.stages.find(({ id }) => id === intersection.stageAfterFlash);
  expect(stage?.green).toEqual(expect.arrayContaining(['W-sr', 'E-sr']));
  const shuttle = design({ layout: 'shuttle', country: 'GB', length: '100' });
  expect(shuttle.intersection.stageAfterFlash).toBeUndefined();
});

test('a stage after flash that does not exist is rejected', () => {
  expect(checkIntersection({ ...signal.intersection, stageAfterFlash: '1+6' })).toMatchObject([
    { path: ['stageAfterFlash'] },
  ]);
});
