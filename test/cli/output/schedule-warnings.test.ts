/** Loading a file warns of each intersection at which its schedule has no effect. */
import { expect, test } from 'vitest';
import { formatTimingWarnings } from '../../../cli/output/timing-warning-text.ts';
import { CONTROLS } from '../../../protocol/district/district.ts';
import { parseTimetable } from '../../../runtime/district/operator/timetable-rows.ts';
import { createFreePlan, createTown } from '../../simulation/time-base/town.ts';

const town = createTown({ count: 4, timeZone: 'UTC', hours: { from: '07:00', to: '09:00' } });
const intersections = town.intersections.map((one, k) => ({
  ...one,
  control: CONTROLS[k] ?? 'fixed',
}));
const warn = (fields: object) =>
  formatTimingWarnings({ ...town, intersections, ...fields }, { detail: 'all' }).filter((line) =>
    line.includes('schedule'),
  );

test('fixed and actuated control get a warning only if a plan is scheduled', () => {
  expect(warn({})).toEqual([
    expect.stringMatching(/\[0\].control: at x1, fixed control .* \(rush\)/),
    expect.stringMatching(/\[1\].control: at x2, actuated control/),
  ]);
  expect(warn({ plans: town.plans.slice(0, 1) })).toEqual([]);
});

test('an intersection that a plan of the timetable lacks gets a warning', () => {
  const plans = [createFreePlan(3)];
  const timetable = parseTimetable(['daily 22:00 night'], { plans });
  expect(warn({ plans, timetable }).slice(2)).toEqual([expect.stringMatching(/at x4, .* night/)]);
});
