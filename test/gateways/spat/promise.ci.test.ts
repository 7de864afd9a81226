/**
 * The promise about times: every change lies between the announced bounds, the bounds only narrow,
 * and all times are known in a clearance and under fixed control. All runs cross the change of the
 * hour.
 */
import { describe, expect, it } from 'vitest';
import { CONTROLS, type Control } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { timed } from '../../machines/signals/shared-intersection/timed-intersection.ts';
import { drawRingLayout } from '../../machines/signals/signal-control/random-rings.ts';
import { listSeeds, sized } from '../../size.ts';
import { judgeDistrict } from './district-promise.ts';
import { judgeRandomRun } from './random-promise.ts';

it.each<[Control, number, number, string]>([
  ['fixed', 5, 130, 'a timetable'],
  ['fixed', 4, 30, 'greens that never end'],
  ['fixed', 516, 80, 'a green in all stages that a call interrupts'],
  ['fixed', 508, 60, 'calls, and a green without conflicts'],
  ['fixed', 1091, 60, 'calls, and a green that spans two stages'],
  ['coordinated', 5, 200, 'a change from a pretimed to an actuated plan'],
  ['coordinated', 10, 60, 'a change that joins one in progress'],
  ['actuated', 5, 130, 'a turn that starts after a walk has ended'],
  ['actuated', 18, 170, 'a group at its waiting limit that starts before its stage'],
  ['fixed', 18, 15, 'starts that the controller cannot always postpone'],
  ['adaptive', 5, 130, 'an exclusive walk after start-up'],
  ['adaptive', 7, 140, 'a clearance hold of a turn that starts after its stage'],
])('holds under %s control (seed %i, %i s) with %s', (control, seed, lengthS) => {
  const { violations, counts } = judgeRandomRun({ seed, control, lengthS });
  expect(violations).toEqual([]);
  expect(counts.movements).toBeGreaterThan(500);
});

it('holds at free signals with rings', () => {
  const runs = sized([2, 5], listSeeds(1, 20)).map((seed) => ({
    seed,
    ...judgeRandomRun({ seed, control: 'actuated', lengthS: 150, layout: drawRingLayout(seed) }),
  }));
  for (const { seed, violations } of runs) expect(violations, `seed ${seed}`).toEqual([]);
  expect(runs.filter(({ hasSensors }) => hasSensors).length).toBeGreaterThan(1);
});

it('holds again after a preemption', () => {
  const run = judgeRandomRun({ seed: 3, control: 'actuated', lengthS: 200, preemptedS: [40, 90] });
  expect(run.violations).toEqual([]);
  expect(run.counts.changes).toBeGreaterThan(10);
});

it('holds at a shared intersection with a push button', async () => {
  const groups = timed.groups.map((one) => (one.id === 'walk' ? { ...one, onCall: true } : one));
  const district = { ...createSharedDistrict([3]), intersections: [{ ...timed, groups }] };
  const [judge] = await judgeDistrict(district, { seed: 1, lengthS: 200 });
  expect(judge?.violations).toEqual([]);
  expect(judge?.counts.changes).toBeGreaterThan(20);
});

const SEEDS = listSeeds(1, sized(1, 20));

describe.each(CONTROLS)('under %s control', (control) => {
  it.each(SEEDS)('the promise holds at random intersection %i', (seed) => {
    expect(judgeRandomRun({ seed, control, lengthS: 250 }).violations).toEqual([]);
  });
});

const arterial = readDistrict(shippedDistrict);
const mixed = arterial.intersections.map((one, k) => ({
  ...one,
  control: CONTROLS[k] ?? 'coordinated',
}));

const districts: [string, District][] = [
  ['the arterial with every control', { ...arterial, intersections: mixed }],
  ['shared intersections', createSharedDistrict([2, 3])],
];

it.each(districts.slice(0, sized(1, 2)))('the promise holds in %s', async (_, district) => {
  for (const { violations, counts } of await judgeDistrict(district, {
    seed: 2,
    lengthS: sized(200, 420),
  })) {
    expect(violations).toEqual([]);
    expect(counts.changes).toBeGreaterThan(20);
  }
});
