/** The choice of the plan of a SUMO run. */
import { describe, expect, test } from 'vitest';
import { readSumoConfig } from '../../../formats/sumo/io/config.ts';
import type { Control, DistrictFile } from '../../../protocol/district/district.ts';
import { restrictDistrict } from '../../../studies/drive/pilot.ts';
import { choosePlan, findIgnoredPlans } from '../../../studies/drive/plan-choice.ts';
import { describePlans } from '../../../studies/drive/plan-history.ts';
import { alignWithScenario } from '../../../studies/drive/scenario-time.ts';

const createPlan = (id: string, at = 'x1') => ({
  id,
  cycleS: 60,
  intersections: [{ id: at, offsetS: 0, splits: [] }],
});
const switches = [
  { minute: 6 * 60, plan: 'am' },
  { minute: 9 * 60 },
  { minute: 22 * 60, plan: 'night' },
];
const district: DistrictFile = {
  name: 'town',
  intersections: [],
  plans: [createPlan('day'), createPlan('am'), createPlan('night', 'x2')],
  timetable: { week: [1, 1, 1, 1, 1, 0, 0], tables: [{ number: 1, switches }] },
};
const withHours: DistrictFile = {
  name: 'town',
  intersections: [],
  plans: [{ ...createPlan('am'), hours: { from: '06:00', to: '09:00' } }, createPlan('day')],
};

describe('a scenario from a Synchro file without counts', () => {
  const timed = (id: string, offsetS: number) => ({
    ...createPlan(id),
    intersections: [{ id: 'x1', offsetS, splits: [] }],
  });
  const town: DistrictFile = {
    ...district,
    intersections: [
      {
        id: 'x1',
        control: 'coordinated',
        position: [0, 0],
        groups: [],
        conflicts: [],
        yields: [],
        stages: [],
      },
    ],
    plans: [timed('night', 0), timed('am', 20), timed('day', 20)],
  };
  const choose = (id: string, offsetS: number, file = town) => {
    const plan = { id, intersections: [{ id: 'x1', cycleS: 60, offsetS }] };
    return choosePlan(file, { plan: undefined, street: { plan } });
  };

  test.each([
    ['timing', 'corridor', 20, 'am'],
    ['timing before its id', 'night', 20, 'am'],
    ['timing and id', 'day', 20, 'day'],
    ['id', 'am', 25, 'am'],
  ])('runs the plan with its %s', (_, id, offsetS, selected) => {
    const { choice, district } = choose(id, offsetS);
    expect(choice).toEqual({ selectedBy: 'timing', selected });
    expect(district.plans?.map((plan) => plan.id)).toEqual([selected]);
  });

  test('needs --plan if no scheduled plan is its own, but runs a default plan', () => {
    expect(() => choose('corridor', 25)).toThrow('add --plan with one of night, am');
    const { timetable: _, ...unscheduled } = town;
    expect(choose('corridor', 25, unscheduled).district).toBe(unscheduled);
  });
});

describe('the hour of the counts', () => {
  test.each([
    ['tue', '07:15', 'am', 0],
    [undefined, '07:15', 'am', 0],
    ['sat', '07:15', 'night', 0],
    ['tue', '12:00', undefined, 0],
    ['tue', '05:45', 'am', 1],
    ['tue', '08:45', undefined, 1],
    ['sun', '23:30', 'night', 0],
  ])('on %s from %s selects %s', (weekday, from, selected, warnings) => {
    const planned = choosePlan(district, { plan: undefined, countedHour: { weekday, from } });
    expect(planned.choice.selected).toBe(selected);
    expect(planned.warnings).toHaveLength(warnings);
  });

  test.each([
    ['07:00', ['am']],
    ['12:00', ['day']],
  ])('from %s leaves only the plan %s of a file with hours', (from, ids) => {
    const { plans } = choosePlan(withHours, { plan: undefined, countedHour: { from } }).district;
    expect(plans?.map(({ id }) => id)).toEqual(ids);
  });

  const read = (instruction: string) =>
    readSumoConfig(`<configuration>${instruction}<net-file value="a"/></configuration>`);
  test.each([
    ['<?greenwave counts="tue 07:15"?>', { weekday: 'tue', from: '07:15' }],
    ["<?greenwave counts='Sat 7:15' ?>", { weekday: 'sat', from: '07:15' }],
    ['<?greenwave counts="16:00"?>', { from: '16:00' }],
    ['<?editor counts="soon"?>', undefined],
  ])('is read from %s', (instruction, hour) => {
    expect(read(instruction).countedHour).toEqual(hour);
  });

  test('is refused if it is malformed', () => {
    expect(() => read('<?greenwave counts="25:00"?>')).toThrow(/line 1: the hour of the counts/);
  });
});

test('a named plan overrides the hour, runs all day and keeps its number', () => {
  const planned = choosePlan(district, { plan: 'night', countedHour: { from: '07:00' } });
  expect(planned.district.plans).toMatchObject([{ id: 'night', number: 3 }]);
  expect(planned.district.timetable?.tables[0]?.switches).toEqual([{ minute: 0, plan: 'night' }]);
});

test('an unknown plan is refused with the choices', () => {
  expect(() => choosePlan(district, { plan: 'pm' })).toThrow(/no plan pm; choose from day, am/);
});

test('without an hour, the timetable of Wednesday counts from SUMO time 0', () => {
  const { timetable } = alignWithScenario(district, 7 * 3600 + 30);
  expect(timetable?.week).toEqual([1, 1, 1, 1, 1, 1, 1]);
  expect(timetable?.tables[0]?.switches).toEqual([
    { minute: 23 * 60, plan: 'am' },
    { minute: 2 * 60 },
    { minute: 15 * 60, plan: 'night' },
  ]);
});

test('a pilot runs its default plan where the due one has none of its intersections', () => {
  const { timetable } = restrictDistrict(district, new Set(['x1']));
  expect(timetable?.tables[0]?.switches.at(-1)).toEqual({ minute: 22 * 60 });
});

test.each<[Control[], number, RegExp]>([
  [['fixed', 'actuated'], 1, /^$/],
  [['coordinated', 'actuated'], 1, /^$/],
  [['coordinated', 'actuated'], 2, /does not apply at x2/],
  [['fixed', 'fixed'], 2, /add --control coordinated/],
  [['adaptive'], 1, /add --control coordinated/],
])('the control modes %j with %i plans give the warning %s', (controls, count, warning) => {
  const empty = { groups: [], conflicts: [], yields: [], stages: [] };
  const file: DistrictFile = {
    name: 'town',
    plans: [createPlan('am'), createPlan('pm')].slice(0, count),
    intersections: controls.map((control, k) => ({
      ...empty,
      id: `x${k + 1}`,
      position: [0, 0],
      control,
    })),
  };
  expect(findIgnoredPlans(file, undefined).join()).toMatch(warning);
});

test('adaptive control does not ignore a plan with coordinated groups', () => {
  const empty = { groups: [], conflicts: [], yields: [], stages: [] };
  const entry = { id: 'x1', offsetS: 0, splits: [], coordinated: ['main'] };
  const file: DistrictFile = {
    name: 'town',
    plans: [{ ...createPlan('am'), intersections: [entry] }],
    intersections: [{ ...empty, id: 'x1', position: [0, 0], control: 'adaptive' }],
  };
  expect(findIgnoredPlans(file, undefined)).toEqual([]);
});

test('the summary says so if the nodes did not adopt the selected plan', () => {
  const periods = [{ atS: 0, plan: 'computed' }];
  expect(describePlans({ selectedBy: 'option', selected: 'am', periods })).toBe(
    'computed, although am was selected',
  );
});
