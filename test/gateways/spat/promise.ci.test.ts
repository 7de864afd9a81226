/**
 * The promise about times: every change lies between the announced bounds, the bounds only narrow,
 * and all times are known in a clearance and under fixed control. All runs cross the change of the
 * hour. `promise.sweep.test.ts` runs more seeds.
 */
import { expect, it } from 'vitest';
import type { Control } from '../../../protocol/district/district.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { timed } from '../../machines/signals/shared-intersection/timed-intersection.ts';
import { drawRingLayout } from '../../machines/signals/signal-control/random-rings.ts';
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

it.each([2, 5])('holds at a free signal with rings (seed %i)', (seed) => {
  const layout = drawRingLayout(seed);
  const run = judgeRandomRun({ seed, control: 'actuated', lengthS: 150, layout });
  expect(run.violations).toEqual([]);
  expect(run.hasSensors).toBe(true);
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
