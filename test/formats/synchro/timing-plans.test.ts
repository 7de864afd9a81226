/** Every Synchro timing plan becomes a district plan that covers all controllers. */
import { expect, test } from 'vitest';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { importNode, LEAD_LAG, mainStreet, withRows } from './utdf-fixture.ts';

/** Returns the file with the plans AM and PM. `rows` are the rows that differ in PM. */
const withEvening = (...rows: readonly string[]): string => withPlans([], rows);

const withPlans = (morning: readonly string[], evening: readonly string[]): string => {
  const timingOf = (text: string, id: string) =>
    text
      .slice(text.indexOf('[Timeplans]'))
      .replace(/^([\w ]+,)(\w+,)/gm, (_, name: string, node: string) =>
        node === 'INTID,' ? `${name}${node}PLANID,` : `${name}${node}${id},`,
      );
  const network = mainStreet.slice(0, mainStreet.indexOf('[Timeplans]'));
  return network + timingOf(withRows(...morning), 'AM') + timingOf(withRows(...evening), 'PM');
};

const HALF_CYCLE = ['Cycle Length,2,45', 'Start,2,40,20', 'End,2,20,40', 'LocalStart,2,0,25'];

test('a single timing plan has the file’s splits, coordinated phases and force-offs', () => {
  const { district, parts } = importNode(withRows('InhibitMax,1,0,1,0,1,0,1,0,0'));
  expect(district.plans).toMatchObject([{ id: 'main', cycleS: 90 }]);
  expect(parts[0]).toMatchObject({
    offsetS: 12.5,
    coordinated: ['W-sr', 'E-sr'],
    fixedForceOffs: ['N-sr'],
  });
  expect(parts[0]?.splits.map(({ splitS }) => splitS)).toEqual([13, 2, 35.5, 12, 27.5]);
  expect(parts[0]).not.toHaveProperty('cycleS');
});

test('a permitted turn without an arrow has the fixed force-off of its phase', () => {
  const { parts } = importNode(
    withRows('Phase1,1,,8,,7,4,,5,2,,1,6,,,', 'InhibitMax,1,0,0,0,0,0,0,0,1'),
  );
  expect(parts[0]?.fixedForceOffs?.toSorted()).toEqual(['S-l', 'S-sr']);
});

test('a pretimed controller has no coordinated groups', () => {
  expect(importNode(withRows('Control Type,1,0')).parts[0]).not.toHaveProperty('coordinated');
});

test('a controller with another cycle length has its own cycle', () => {
  const { parts } = importNode(withEvening(...HALF_CYCLE), '2');
  expect(parts.map((part) => part?.cycleS)).toEqual([undefined, 45]);
});

test('each plan has its own stage order, and its yellow traps are accepted', () => {
  const { parts, intersection } = importNode(withEvening(...LEAD_LAG));
  expect(parts.map((part) => part?.splits.map(({ stage }) => stage).join(' '))).toEqual([
    '1+5 2+5 2+6 3+7 4+8',
    '2+5 2+6 1+6 3+7 4+8',
  ]);
  expect(intersection?.stages.map(({ id }) => id).join(' ')).toBe('1+5 2+5 2+6 1+6 3+7 4+8');
  expect(intersection?.yellowTraps).toEqual([['W-l', 'E-sr']]);
});

test.each([
  ['Yellow,2,3,3.5', { amberS: 3.5 }],
  ['Yellow,2,4,3.5', { amberS: 4 }],
  ['AllRed,2,2,1.5', { redClearanceS: 2 }],
  ['MinGreen,2,12,8', { minGreenS: 12 }],
])('all plans use the longest safety times: %s', (row, times) => {
  const { group, messages } = importNode(withEvening(row), '2');
  expect(group('W-srl')).toMatchObject(times);
  expect(messages).toContain(
    `the timing plans differ in ${row.split(',')[0]}; all use the longest`,
  );
});

test.each([
  ['BRP,2,111,121', 'they have different phases, rings or barriers'],
  ['Node 0,2,1', 'they control different nodes'],
  ['End,2,20,40', 'BRP, Start and End of node 2 in [Phases] disagree'],
])('a controller that is incompatible in %s keeps the first plan’s timing', (row, reason) => {
  const { parts, messages } = importNode(withEvening(row), '2');
  expect(parts).toEqual([parts[0], parts[0]]);
  expect(messages.join('\n')).toContain(`uses the first plan's timing at 2: ${reason}`);
});

test('a later plan with a damaged cell is skipped, and the cell is named', () => {
  const { parts, messages } = importNode(withEvening('Cycle Length,1,'));
  expect(parts).toHaveLength(1);
  expect(messages.at(-1)).toContain('skipped because node 1 has no Cycle Length');
});

const CONTROL_TYPES = { pretimed: 0, 'semi-actuated': 1, free: 2, coordinated: 3 };
const types = Object.entries(CONTROL_TYPES);

test.each(types.flatMap((first) => types.map((second) => [...first, ...second] as const)))(
  'a signal follows each plan with the plan’s own control type: %s (%i), then %s (%i)',
  (_first, morning, _second, evening) => {
    const text = withPlans([`Control Type,2,${morning}`], [`Control Type,2,${evening}`]);
    const { intersection, parts, messages } = importNode(text, '2');
    expect(intersection?.control).toBe('coordinated');
    expect(parts.map((part) => [part?.free === true, part?.coordinated !== undefined])).toEqual(
      [morning, evening].map((type) => [type === 1 || type === 2, type === 3]),
    );
    expect(messages.filter((message) => message.includes('recall'))).toEqual(
      importNode(mainStreet).messages.filter((message) => message.includes('recall')),
    );
  },
);

test.each([
  [0, 'fixed'],
  [2, 'actuated'],
])('a single plan of control type %i keeps the mode %s', (type, control) => {
  const { intersection, parts } = importNode(withRows(`Control Type,1,${type}`));
  expect(intersection?.control).toBe(control);
  expect(parts[0]).not.toHaveProperty('free');
});

test('recalls and passage times come from the first plan that uses them', () => {
  const text = withPlans(
    ['Control Type,2,0', 'Recall,2,3,3'],
    ['Control Type,2,2', 'VehExt,2,3,4'],
  );
  const { group, messages } = importNode(text, '2');
  expect(group('S-srl')).toMatchObject({ passageS: 4 });
  expect(group('S-srl')).not.toHaveProperty('recall');
  expect(messages.join()).not.toContain('cannot have its own');
});

const COORDINATED = ['Control Type,1,3', 'Recall,1,0,3,0,0,0,3,0,0'];
const free = (recall: number) => ['Control Type,1,2', `Recall,1,0,${recall},0,0,0,${recall},0,0`];

test.each([
  ['a later free plan with minimum recall', COORDINATED, free(1), { recall: 'minimum' }],
  ['an earlier free plan with minimum recall', free(1), COORDINATED, { recall: 'minimum' }],
  ['a free plan with maximum recall', COORDINATED, free(3), { recall: 'maximum' }],
  ['a free plan without recall', COORDINATED, free(0), { skipWithoutCall: true }],
  ['another coordinated plan', COORDINATED, COORDINATED, { recall: 'maximum' }],
  ['a pretimed plan', COORDINATED, ['Control Type,1,0', 'Recall,1,0,1'], { recall: 'maximum' }],
])('a coordinated phase with Recall 3 has the right recall beside %s', (_, am, pm, expected) => {
  const { group, messages } = importNode(withPlans(am, pm));
  const { recall, skipWithoutCall } = group('W-sr') ?? {};
  expect({ recall, skipWithoutCall }).toEqual(expected);
  expect(messages.join()).not.toContain('W-sr (phase 2) runs with');
});

test.each([
  ['that no plan recalls', 'E-l', [], [], true],
  ['that a later plan recalls', 'E-l', [], ['Recall,1,1,3,0,0,0,3,0,0'], undefined],
  ['of a pretimed signal', 'E-l', ['Control Type,1,0'], ['Control Type,1,0'], undefined],
  ['that every plan coordinates', 'W-sr', ['Recall,1,0,0'], ['Recall,1,0,0'], undefined],
])('only a phase that awaits a call is skipped: one %s', (_, id, am, pm, expected) => {
  expect(importNode(withPlans(am, pm)).group(id)?.skipWithoutCall).toBe(expected);
});

test.each([
  ['Recall,1,3,3,0,0,0,3,0,0', 'E-l (phase 1) runs with no recall instead of maximum recall'],
  ['VehExt,2,3,4', 'runs with a passage time of 2.5 s instead of a passage time of 4 s'],
])('a warning says what runs if a later plan has %s', (row, outcome) => {
  const lost = importNode(withEvening(row)).messages.filter((one) => one.startsWith('plan PM'));
  expect(lost).toEqual([expect.stringContaining(outcome)]);
});

test.each(['Recall,1,0,3,0,2,0,3,0,0', 'Control Type,1,0'])(
  'a crossing is on recall if any plan has %s, whatever the order of the plans',
  (row) => {
    for (const text of [withPlans([row], []), withPlans([], [row])]) {
      const { group, messages } = importNode(text);
      expect([group('N-ped')?.recall, group('N-ped')?.onCall]).toEqual(['minimum', undefined]);
      expect(messages.join()).toContain('runs with pedestrian recall instead of walk on call');
    }
  },
);

test('a free plan is lengthened for a crossing on recall, with a warning', () => {
  const recalls = 'Recall,1,0,3,0,2,0,3,0,2';
  const short = [
    'End,1,25.5,63,90,12.5,27.5,63,90,12.5',
    'Start,1,12.5,25.5,63,90,12.5,27.5,63,90',
  ];
  const starts = 'LocalStart,1,0,13,50.5,77.5,0,15,50.5,77.5';
  const text = withPlans([recalls], [recalls, 'Control Type,1,2', ...short, starts]);
  const { parts, messages } = importNode(text);
  // Walk, pedestrian clearance, amber and red clearance.
  expect(parts[1]?.splits.at(-1)).toEqual({ stage: '4+8', splitS: 7 + 14 + 3.5 + 1 });
  expect(parts[1]).toMatchObject({ free: true, cycleS: 103 });
  expect(messages.join()).toContain('the maximum greens of a free plan are too short');
});

test('a selected plan is imported alone', () => {
  const text = withEvening(...HALF_CYCLE, 'MaxGreen,2,20,15');
  const { district, warnings } = importUtdf(text, { name: 'main', plan: 'pm' });
  expect(district.plans?.map(({ id }) => id)).toEqual(['PM']);
  expect(district.intersections[1]?.programs?.[0]?.timetable?.cycleS).toBe(45);
  expect(warnings).toEqual([
    { place: 'timing plan PM', message: 'imported; the file also contains AM' },
  ]);
  expect(() => importUtdf(text, { name: 'main', plan: 'noon' })).toThrow(
    'timing plan noon not found (available plans: AM, PM)',
  );
});
