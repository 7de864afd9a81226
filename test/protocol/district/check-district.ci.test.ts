/**
 * Tests that district file validation never throws, reports every problem with its path, and
 * accepts only files that are safe to run.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { formatProblemPath } from '../../../protocol/assert.ts';
import { discoveryDefault, lan } from '../../../protocol/cluster/timing.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { conflictsOf, stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import {
  type DistrictFile,
  districtSchema,
  type Intersection,
} from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { example, mutated } from '../fuzz-values.ts';

const group = (id: string): Intersection['groups'][number] => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 30,
  amberS: 3,
  redClearanceS: 2,
});

const crossroads: Intersection = {
  id: 'x',
  node: 'n1',
  position: [0, 0],
  groups: [group('a'), group('b'), group('left')],
  conflicts: [
    ['a', 'b'],
    ['left', 'b'],
    ['left', 'a'],
  ],
  yields: [['left', 'a']],
  stages: [
    { id: 'A', green: ['a'], permissive: ['left'] },
    { id: 'B', green: ['b'] },
  ],
};
const file = (rest: Partial<Intersection> = {}): DistrictFile => ({
  name: 'town',
  intersections: [{ ...crossroads, ...rest }],
});

const problemsOf = (value: unknown): string[] => {
  const checked = checkDistrict(value);
  return 'problems' in checked
    ? checked.problems.map(({ path, message }) => `${formatProblemPath(path)}: ${message}`)
    : [];
};

test('a valid file passes, with defaults filled into the cluster configuration', () => {
  expect(checkDistrict({ ...file(), timing: { beatMs: 300 } })).toMatchObject({
    district: {
      name: 'town',
      links: [],
      plans: [],
      timing: { ...lan(), beatMs: 300 },
      discovery: discoveryDefault,
    },
  });
});

const split = [
  { stage: 'A', splitS: 30 },
  { stage: 'B', splitS: 30 },
];
const plan = (id: string, from: string, to: string, intersections = ['x']) => ({
  id,
  cycleS: 60,
  hours: { from, to },
  intersections: intersections.map((one) => ({ id: one, offsetS: 0, splits: split })),
});

describe('validation reports the path of', () => {
  const [a, b, left] = crossroads.groups;
  test.each<[string, Partial<Intersection>, string]>([
    [
      'two conflicting greens in one stage',
      { stages: [{ id: 'A', green: ['a', 'b'] }] },
      'intersections[0].stages[0].green[1]: b conflicts with a in the same stage',
    ],
    [
      'a protected green that should yield',
      { stages: [{ id: 'A', green: ['a', 'left'] }] },
      'intersections[0].stages[0].green[1]: left conflicts with a in the same stage',
    ],
    [
      'a permissive green for a group that yields to no other group',
      { stages: [{ id: 'A', green: ['a'], permissive: ['b'] }] },
      'intersections[0].stages[0].permissive[0]: b conflicts with a in the same stage',
    ],
    [
      'a stage without groups',
      { stages: [{ id: 'A', green: [] }] },
      'intersections[0].stages[0]: has no green signal group',
    ],
    [
      'a stage with an unknown group',
      { stages: [{ id: 'A', green: ['c'] }] },
      'intersections[0].stages[0].green[0]: no group c',
    ],
    [
      'a group that is listed twice in one stage',
      { stages: [{ id: 'A', green: ['a'], permissive: ['a'] }] },
      'intersections[0].stages[0].permissive[0]: a is listed twice',
    ],
    [
      'a duplicate stage id',
      { stages: [crossroads.stages[1], crossroads.stages[1]] as Intersection['stages'] },
      'intersections[0].stages[1].id: duplicate id B',
    ],
    [
      'a duplicate group id',
      { groups: [a, b, left, a] as Intersection['groups'] },
      'intersections[0].groups[3].id: duplicate id a',
    ],
    [
      'a group that conflicts with itself',
      { conflicts: [['a', 'a']] },
      'intersections[0].conflicts[0]: a is paired with itself',
    ],
    [
      'a conflict with an unknown group',
      { conflicts: [['a', 'c']] },
      'intersections[0].conflicts[0][1]: no group c',
    ],
    [
      'conflicting groups that both flash amber',
      { groups: crossroads.groups.map((one) => ({ ...one, flash: 'amber' as const })) },
      'intersections[0].groups[1].flash: must not be amber, because the conflicting group a also flashes amber; use red or dark, or list the pair in flashYields if both are on one road',
    ],
    [
      'a minimum green that exceeds the maximum green',
      { groups: crossroads.groups.map((one) => ({ ...one, maxGreenS: 4 })) },
      'intersections[0].groups[0].minGreenS: 5 s exceeds maxGreenS (4 s)',
    ],
    [
      'a recall for a group that is served on call',
      { groups: crossroads.groups.map((one) => ({ ...one, onCall: true, recall: 'minimum' })) },
      'intersections[0].groups[0].recall: conflicts with onCall; remove one of them',
    ],
    [
      'a maximum recall for pedestrians',
      {
        groups: crossroads.groups.map((one) => ({ ...one, kind: 'pedestrian', recall: 'maximum' })),
      },
      'intersections[0].groups[0].recall: must be minimum for a pedestrian group (pedestrian recall)',
    ],
    [
      'an intersection with both `node` and `nodes`',
      { nodes: { a: 'n1', b: 'n1', left: 'n1' } },
      'intersections[0]: must have either node (one node for all signal groups) ' +
        'or nodes (one node per signal group)',
    ],
    [
      'a program with an unknown stage',
      { programs: [{ id: 'p', offsetS: 0, steps: [{ stage: 'C', greenS: 5 }] }] },
      'intersections[0].programs[0].steps[0].stage: no stage C',
    ],
  ])('%s', (_, rest, problem) => {
    expect(problemsOf(file(rest))).toContain(problem);
  });

  test('a node that serves two intersections, and a duplicate intersection id', () => {
    const intersections = [crossroads, crossroads, { ...crossroads, id: 'y' }];
    expect(problemsOf({ name: 'town', intersections })).toEqual([
      'intersections[1].id: duplicate id x',
      'intersections[2]: node n1 already serves x',
    ]);
  });

  test('a link between two unknown intersections, or from an unknown group', () => {
    const links = [
      { from: 'p', to: 'q', lengthM: 1, speedMps: 1 },
      { from: 'x', to: 'q', lengthM: 1, speedMps: 1, fromGroups: ['c'] },
    ];
    expect(problemsOf({ ...file(), links })).toEqual([
      'links[0]: neither p nor q is an intersection',
      'links[1].fromGroups[0]: x has no group c',
    ]);
  });

  test('plans whose hours are empty, invalid or overlapping, or that cover only part of the district', () => {
    const withPlans = (...plans: unknown[]) => problemsOf({ ...file(), plans });
    expect(withPlans(plan('a', '07:00', '09:30'), plan('b', '22:00', '06:30'))).toEqual([]);
    expect(withPlans(plan('a', '7:00', '24:00'))).toEqual([
      'plans[0].hours.from: must be a time of day, such as 07:30',
      'plans[0].hours.to: must be a time of day, such as 07:30',
    ]);
    expect(withPlans(plan('a', '07:00', '07:00'), plan('b', '08:00', '09:00', []))).toEqual([
      'plans[0].hours: start and end are equal; omit hours to cover the whole day',
      'plans[1].intersections: lacks x; a plan with hours must cover all intersections',
    ]);
    expect(withPlans(plan('a', '22:00', '02:00'), plan('b', '01:59', '05:00'))).toEqual([
      'plans[1].hours: overlap the hours of a; only one plan can be in effect at a time',
    ]);
  });

  test('a timetable that names what the file lacks, or that would hide the hours of a plan', () => {
    const { hours, ...rush } = plan('rush', '07:00', '09:00');
    const problemsWith = (switches: object[], more: object = {}) => {
      const timetable = { week: [1, 1, 1, 1, 1, 0, 0], tables: [{ number: 1, switches }] };
      return problemsOf({ ...file(), plans: [rush], timetable, ...more });
    };
    const twice = [{ minute: 420, plan: 'rush' }, { minute: 540 }, { minute: 960, plan: 'rush' }];
    expect(problemsWith(twice)).toEqual([]);
    expect(
      problemsWith([
        { minute: 0, plan: 'Rush' },
        { minute: 0, plna: 'rush' },
      ]),
    ).toEqual([
      'timetable.tables[0].switches[1].plna: unknown key',
      'timetable.tables[0].switches[1].minute: another plan starts in the same minute',
      'timetable.tables[0].switches[0].plan: no plan Rush; the file has rush',
    ]);
    expect(problemsWith([], { timetable: { week: [0, 0, 0, 0, 0, 0, 2], tables: [] } })).toEqual([
      'timetable.week[6]: no table 2; write 0 for a day without changes',
    ]);
    expect(problemsWith(twice, { plans: [{ ...rush, hours }] })).toEqual([
      expect.stringMatching(/^plans\[0\].hours: apply on ordinary days/),
    ]);
    const onDate = { ...rush, hours: { ...hours, days: ['12-24'] } };
    expect(problemsWith(twice, { plans: [onDate] })).toEqual([]);
  });

  test('an intersection that is both free and coordinated', () => {
    const intersections = [{ id: 'x', free: true, coordinated: ['a'], offsetS: 0, splits: split }];
    expect(problemsOf({ ...file(), plans: [{ id: 'night', cycleS: 60, intersections }] })).toEqual([
      'plans[0].intersections[0].coordinated: conflicts with free; remove one of them',
    ]);
  });

  test('plan days that are invalid or shared by two overlapping plans', () => {
    const problemsWith = (days: readonly string[][], holidays?: string[]) => {
      const hours = (some: string[]) => ({ from: '07:00', to: '09:00', days: some });
      const plans = days.map((some, k) => ({
        ...plan(`p${k}`, '07:00', '09:00'),
        hours: hours(some),
      }));
      return problemsOf({ ...file(), plans, ...(holidays && { holidays }) });
    };
    expect(problemsWith([['mon', '12-24'], ['tue']])).toEqual([]);
    expect(problemsWith([['monday']])).toEqual([
      'plans[0].hours.days[0]: must be mon to sun, holiday, or a date such as 12-24 or 2026-12-24',
    ]);
    expect(problemsWith([['holiday']], ['02-30'])).toEqual([
      'holidays[0]: must be a date such as 12-24 or 2026-12-24',
    ]);
    expect(problemsWith([['holiday']])).toEqual([
      'plans[0].hours.days: includes holiday, but the file lists no `holidays`',
    ]);
    expect(problemsWith([['mon', 'tue'], ['tue']])).toEqual([
      'plans[1].hours: overlap the hours of p0; only one plan can be in effect at a time',
    ]);
  });

  test('an unknown time zone, with a suggestion', () => {
    const problemOf = (timeZone: string) => problemsOf({ ...file(), timeZone }).join();
    for (const known of ['Europe/Berlin', 'UTC', 'America/Argentina/Buenos_Aires']) {
      expect(problemOf(known)).toBe('');
    }
    expect(problemOf('berlin')).toBe(
      'timeZone: "berlin" is not an IANA time zone; did you mean Europe/Berlin?',
    );
    expect(problemOf('New York')).toContain('did you mean America/New_York?');
    for (const unknown of ['CEST', '+01:00', 'Europe/Berlin ?', '__proto__']) {
      expect(problemOf(unknown)).toContain('use a name such as Europe/Berlin');
    }
    expect(problemsOf({ ...file(), timeZone: 1 }).join()).toContain('timeZone: must be');
  });

  test('timing values that violate a constraint between keys', () => {
    expect(problemsOf({ ...file(), timing: { beatMs: 900 } })).toContain(
      'timing.beatMs: must not exceed a quarter of heartbeatTimeoutMs (is 900)',
    );
  });

  test('an unknown key in the cluster configuration', () => {
    const problems = problemsOf({ ...file(), timing: { beat: 300 }, discovery: { ports: 1 } });
    expect(problems.sort()).toEqual(['discovery.ports: unknown key', 'timing.beat: unknown key']);
  });

  test('every unknown key, missing key and wrong type in one pass', () => {
    const { amberS: _, ...lacking } = group('a');
    const problems = problemsOf({
      ...file({ groups: [lacking as typeof lacking & { amberS: number }, group('b')] }),
      nmae: 'town',
      expect: 'three',
    });
    expect(problems).toContain('nmae: unknown key');
    expect(problems.join('\n')).toMatch(/intersections\[0\]\.groups\[0\].*: lacks amberS/);
    expect(problems.join('\n')).toMatch(/expect: must be integer/);
  });
});

test('a file with more errors than the schema library reports is rejected without an exception', () => {
  const groups = Array.from({ length: 20 }, (_, k) => ({ ...group(`g${k}`), amberS: 'three' }));
  const faulty = { ...file({ groups: groups as never }), timeZone: 7 };
  expect(problemsOf(faulty).length).toBeGreaterThan(5);
});

describe('for arbitrary input', () => {
  const known = [
    JSON.parse(readFileSync(new URL('../../../districts/arterial.json', import.meta.url), 'utf8')),
    file(),
  ];

  test('validation never throws, and returns either problems or a district', () => {
    let passed = 0;
    for (let round = 0; round < 1500; round += 1) {
      const random = seeded(round);
      const base = round % 50 === 0 ? known[0] : known[1];
      let value = round % 7 === 0 ? example(random, districtSchema) : base;
      for (let change = 0; change <= random() * 3; change += 1) value = mutated(random, value);
      const checked = checkDistrict(value);
      if ('district' in checked) passed += 1;
      else expect(checked.problems.length).toBeGreaterThan(0);
    }
    expect(passed).toBeGreaterThan(5);
  });

  test.each([undefined, null, 7, 'town', [], {}, { intersections: {} }, { intersections: [null] }])(
    'validation rejects %j',
    (value) => {
      expect(problemsOf(value).length).toBeGreaterThan(0);
    },
  );
});

describe('the conflict table', () => {
  const table = conflictsOf(crossroads);

  test.each([
    ['a', false, 'b', false, false],
    ['b', true, 'a', true, false],
    ['left', true, 'a', false, true],
    ['left', false, 'a', false, false],
    ['left', false, 'a', true, false],
    ['left', true, 'b', false, false],
  ])(
    'allows %s (permissive: %j) with %s (permissive: %j): %j, in either order',
    (a, aPerm, b, bPerm, may) => {
      expect(table.allows(a, aPerm, b, bPerm)).toBe(may);
      expect(table.allows(b, bPerm, a, aPerm)).toBe(may);
    },
  );

  test('distinguishes strict conflicts from those that yielding resolves', () => {
    expect(table.forbids('a', 'b')).toBe(true);
    expect(table.forbids('left', 'a')).toBe(false);
    expect(table.yields('left', 'a')).toBe(true);
    expect(table.yields('a', 'left')).toBe(false);
  });
});

test('a stage lasts at least the longest minimum green plus the longest amber and clearance of its groups', () => {
  const groups = [
    { ...group('a'), minGreenS: 9 },
    { ...group('b'), amberS: 7, redClearanceS: 0 },
    { ...group('left'), amberS: 1, redClearanceS: 6.5, minGreenS: 99, maxGreenS: 99 },
  ];
  const stage = { id: 'A', green: ['a'], permissive: ['b'] };
  expect(greenGroupsOf(stage)).toEqual(['a', 'b']);
  expect(stageSecondsMin({ ...crossroads, groups }, stage)).toBe(16);
});

test('all problems of a large file are reported', () => {
  const intersections = Array.from({ length: 30 }, (_, k) => ({
    ...crossroads,
    id: `x${k}`,
    position: 3,
  }));
  const problems = problemsOf({ name: 'town', intersections });
  expect(problems).toHaveLength(30);
  expect(problems.at(-1)).toContain('intersections[29].position');
});
