/** Tests the rule for what a district file must accept before real lamps run it. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { digestOf } from '../../../protocol/digest.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { Intersection, NumberedIntersection } from '../../../protocol/district/district.ts';
import { findHazards, findRefusedHazards } from '../../../protocol/district/hazards.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { ROOT } from '../../source-text.ts';

type Edit = Partial<NumberedIntersection>;
type GroupEdits = Record<string, Partial<NumberedIntersection['groups'][number]>>;

const TIMES = { minGreenS: 5, maxGreenS: 30, amberS: 3, redClearanceS: 3 };
const vehicles = (id: string, from: string, to: string, direction: string) => ({
  id,
  kind: 'vehicle' as const,
  ...TIMES,
  movements: [{ link: 0, from: `${from}_0`, to: `${to}-exit_0`, direction }],
});
const LEFT: [string, string] = ['left', 'east'];
const CONFLICTS: [string, string][] = [
  LEFT,
  ['north', 'west'],
  ['north', 'east'],
  ['north', 'left'],
  ['walk', 'north'],
];
const MAIN = { id: 'main', green: ['west', 'east'], permissive: ['left'] };
const SIDE = { id: 'side', green: ['north'] };
const WALK = { id: 'walk', green: ['walk'] };
const TRAPPING = [MAIN, { id: 'lag', green: ['east'] }, SIDE, WALK];

/** Reads a crossroads without a hazard, after the edits. */
const read = (edit: Edit = {}, groupEdits: GroupEdits = {}) => {
  const groups = [
    vehicles('west', 'W', 'E', 's'),
    vehicles('east', 'E', 'W', 's'),
    vehicles('left', 'W', 'N', 'l'),
    vehicles('north', 'N', 'S', 's'),
    { id: 'walk', kind: 'pedestrian', ...TIMES },
  ].map((group) => ({ ...group, ...groupEdits[group.id] }));
  const intersection = {
    id: 'x',
    ...(!edit.nodes && { node: 'n' }),
    position: [0, 0],
    drivingSide: 'right',
    groups,
    conflicts: CONFLICTS,
    yields: [LEFT],
    stages: [MAIN, SIDE, WALK],
    ...edit,
  };
  const result = checkDistrict({ name: 'town', intersections: [intersection] });
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  return [result.district.intersections[0] as Intersection, result.district] as const;
};

const list = (...edits: Parameters<typeof read>) =>
  findHazards(...read(...edits)).map(({ code, subject }) => [code, ...subject].join(' '));

const UNLISTED = { conflicts: CONFLICTS.filter(([, other]) => other !== 'west') };
const undirected = (from: string, to: string) => ({
  movements: [{ link: 0, from: `${from}_0`, to: `${to}-exit_0` }],
});
const ONCOMING = { id: 'oncoming', green: ['east'] };
const BOTH = { id: 'main', green: ['west', 'east', 'left'] };
const BY_LAW = {
  conflicts: CONFLICTS.slice(1),
  yields: [],
  yieldsByLaw: [LEFT],
  stages: [BOTH, SIDE, WALK],
};
/** A program whose turn ends after `turnS`, and whose oncoming green ends after 20 s. */
const program = (id: string, turnS: number, permissive: boolean) => ({
  id,
  offsetS: 0,
  steps: [{ stage: 'main', greenS: 20 }],
  timetable: {
    cycleS: 60,
    greens: { east: [{ fromS: 0, untilS: 20 }], left: [{ fromS: 0, untilS: turnS, permissive }] },
  },
});
const TRAP = ['yellowTrap left east'];
const nearSide = { east: vehicles('east', 'E', 'N', 'r') };

describe('a hazard counts until the file accepts that very pair or value', () => {
  test.each<[string, Edit, GroupEdits, string[]]>([
    ['no hazard', {}, {}, []],
    ['crossing movements', UNLISTED, {}, ['conflict west north']],
    ['their pair accepted', { ...UNLISTED, yieldsByLaw: [['north', 'west']] }, {}, []],
    ['another pair accepted', { ...UNLISTED, yieldsByLaw: [LEFT] }, {}, ['conflict west north']],
    ['a trap without opposing', { stages: TRAPPING }, {}, ['yellowTrap left east']],
    [
      'a trap that opposing omits',
      { stages: TRAPPING, opposing: [] },
      {},
      ['yellowTrap left east'],
    ],
    [
      'a trap that opposing omits, among movements without directions',
      { stages: TRAPPING, opposing: [] },
      { left: undirected('W', 'N'), east: undirected('E', 'W') },
      ['yellowTrap left east'],
    ],
    [
      'a near-side turn without a direction that ends early',
      { stages: TRAPPING, opposing: [] },
      { left: undirected('W', 'S'), east: undirected('E', 'W') },
      [],
    ],
    [
      'a trap with the near-side turn',
      { stages: TRAPPING, opposing: [] },
      nearSide,
      ['yellowTrap left east'],
    ],
    [
      'a near-side turn that ends early',
      { stages: TRAPPING, opposing: [] },
      { left: vehicles('left', 'W', 'S', 'r') },
      [],
    ],
    ['a turn that yields by law', BY_LAW, {}, []],
    ['its trap', { ...BY_LAW, stages: [BOTH, ONCOMING, SIDE, WALK] }, {}, TRAP],
    ['a stage that may be skipped', { ...BY_LAW, stages: [ONCOMING, BOTH, SIDE, WALK] }, {}, []],
    ['its unequal ambers', BY_LAW, { left: { amberS: 5 } }, []],
    ['its trap in a program', { ...BY_LAW, programs: [program('a', 10, false)] }, {}, TRAP],
    [
      'its trap with the pair reversed',
      { ...BY_LAW, yieldsByLaw: [['east', 'left']], stages: [BOTH, ONCOMING, SIDE, WALK] },
      {},
      TRAP,
    ],
    [
      'a merge by law that ends early',
      { ...BY_LAW, adaptiveStages: [ONCOMING] },
      { left: vehicles('left', 'N', 'W', 'r') },
      [],
    ],
    ['an adaptive stage, which the controller guards', { adaptiveStages: [ONCOMING] }, {}, []],
    ['that stage if opposing omits the pair', { adaptiveStages: [ONCOMING], opposing: [] }, {}, []],
    [
      'a turn by law on the side of the road that the lanes contradict',
      { ...BY_LAW, drivingSide: 'left' },
      {
        left: vehicles('left', 'W', 'S', 'r'),
        north: {
          movements: [
            { link: 0, from: 'N_0', to: 'W-exit_1', direction: 'r' },
            { link: 1, from: 'N_1', to: 'E-exit_1', direction: 'l' },
          ],
        },
      },
      TRAP,
    ],
    [
      'crossing roads in flashYields',
      { flashYields: [['north', 'west']] },
      {},
      ['conflictingFlash north west'],
    ],
    [
      'a side road without compass names that turns into the main road, in flashYields',
      {
        flashYields: [['north', 'west']],
        conflicts: [...CONFLICTS, ['left', 'west']],
        stages: [
          { id: 'main', green: ['west', 'east'] },
          { id: 'left', green: ['left'] },
          SIDE,
          WALK,
        ],
      },
      {
        west: vehicles('west', 'a', 'b', 's'),
        east: vehicles('east', 'c', 'd', 's'),
        left: vehicles('left', 'a', 'e', 'l'),
        north: {
          movements: [
            { link: 0, from: 'f_0', to: 'd-exit_0', direction: 'r' },
            { link: 1, from: 'f_1', to: 'b-exit_0', direction: 'l' },
          ],
        },
      },
      ['conflictingFlash north west'],
    ],
    ['a turn and its oncoming traffic in flashYields', { flashYields: [LEFT] }, {}, []],
    [
      'crossing roads that flash amber because one yields',
      { yields: [LEFT, ['north', 'west']], opposing: [LEFT] },
      { west: { flash: 'amber' }, north: { faultDisplay: 'amber' } },
      ['conflictingFlash west north'],
    ],
    [
      'a trap in a second program, which never runs',
      { programs: [program('a', 20, true), program('b', 10, true)] },
      {},
      [],
    ],
    ['a trap that the controller avoids', { stages: TRAPPING, opposing: [LEFT] }, {}, []],
    ['an accepted trap', { stages: TRAPPING, opposing: [LEFT], yellowTraps: [LEFT] }, {}, []],
    ['an amber of 1 s', {}, { west: { amberS: 1 } }, ['shortAmber west 1']],
    ['too short an amber for the speed', {}, { west: { speedMps: 22 } }, ['shortAmber west 3']],
    ['an accepted amber', {}, { west: { amberS: 1, acceptedAmberS: 1 } }, []],
    [
      'another amber accepted',
      {},
      { west: { amberS: 1, acceptedAmberS: 2 } },
      ['shortAmber west 1'],
    ],
    ['a statutory amber', { statutoryAmberS: 3 }, { west: { speedMps: 22 } }, []],
    [
      'a minimum green that no sequence can hold',
      {},
      { west: { minGreenS: 300, maxGreenS: 300 } },
      ['greenTooLong groups.0.minGreenS'],
    ],
    ['a walk of 3 s', {}, { walk: { minGreenS: 3 } }, ['shortGreen walk 3']],
    ['a minimum green of 0.1 s', {}, { west: { minGreenS: 0.1 } }, ['shortGreen west 0.1']],
    ['the shortest greens', {}, { west: { minGreenS: 2 }, walk: { minGreenS: 4 } }, []],
    ['an accepted walk', {}, { walk: { minGreenS: 3, acceptedMinGreenS: 3 } }, []],
    [
      'another walk accepted',
      {},
      { walk: { minGreenS: 1, acceptedMinGreenS: 3 } },
      ['shortGreen walk 1'],
    ],
    ['a clearance of 1 s', {}, { walk: { amberS: 1 } }, ['shortClearance walk 4']],
    ['too short a clearance', {}, { walk: { crossingLengthM: 20 } }, ['shortClearance walk 6']],
    ['an accepted clearance', {}, { walk: { crossingLengthM: 20, acceptedClearanceS: 6 } }, []],
    [
      'a buffer shortened afterwards',
      {},
      { walk: { crossingLengthM: 20, acceptedClearanceS: 6, redClearanceS: 1 } },
      ['shortClearance walk 4'],
    ],
    [
      'a crossing without conflicts',
      { conflicts: CONFLICTS.slice(0, -1) },
      {},
      ['noConflict walk'],
    ],
    [
      'that crossing accepted',
      { conflicts: CONFLICTS.slice(0, -1) },
      { walk: { acceptsNoConflict: true } },
      [],
    ],
  ])('%s', (_, edit, groupEdits, expected) => {
    expect(list(edit, groupEdits)).toEqual(expected);
  });
});

test('a shared intersection must state each rule for a permissive turn, or accept its absence', () => {
  const shared: Edit = {
    nodes: { west: 'w', left: 'w', east: 'e', north: 'n', walk: 'n' },
    yields: [LEFT, ['left', 'walk']],
  };
  expect(list(shared)).toEqual(['unenforcedRule left east', 'unenforcedRule left walk']);
  const accepting = { ...shared, opposing: [LEFT], yellowTraps: [LEFT] };
  expect(list(accepting, { walk: { acceptsLateWalk: true } })).toEqual([]);
  const [installed, district] = read(shared);
  expect(findRefusedHazards(installed, district, () => undefined)).toHaveLength(2);
  expect(findRefusedHazards(installed, district, () => installed)).toEqual([]);
});

test('an empty list of conflicts is a hazard, even if the movements prove no conflict', () => {
  const groups = [vehicles('a', 'one', 'two', 's'), vehicles('b', 'three', 'four', 's')];
  const stages = [{ id: 'all', green: ['a', 'b'] }];
  expect(list({ groups, stages, conflicts: [], yields: [] })).toEqual([
    'noConflict a',
    'noConflict b',
  ]);
});

test('accepting a value does not change the digest of the description', () => {
  const accepting = {
    west: { acceptedAmberS: 3, acceptsNoConflict: true },
    walk: { acceptedClearanceS: 6, acceptedMinGreenS: 5 },
  };
  expect(digestOf(read({}, accepting)[0])).toBe(digestOf(read()[0]));
});

test('a cabinet keeps the short times that it already runs, but no conflict and no trap', () => {
  const short = { west: { amberS: 2 }, walk: { minGreenS: 3 } };
  const [installed] = read({ ...UNLISTED, stages: TRAPPING }, short);
  const refuse = (...edits: Parameters<typeof read>) =>
    findRefusedHazards(...read(...edits), () => installed).map(({ code }) => code);
  expect(refuse({ maxWaitS: 99 }, short)).toEqual([]);
  expect(refuse({}, { west: { amberS: 1 } })).toEqual(['shortAmber']);
  expect(refuse({}, { walk: { minGreenS: 1 } })).toEqual(['shortGreen']);
  expect(refuse({ ...UNLISTED, stages: TRAPPING }, short)).toEqual(['conflict', 'yellowTrap']);
});

test.each(['districts/arterial.json', 'districts/shared.json', 'examples/project/district.json'])(
  '%s has no hazard',
  (file) => {
    const district = readDistrict(join(ROOT, file));
    expect(district.intersections.flatMap((one) => findHazards(one, district))).toEqual([]);
  },
);
