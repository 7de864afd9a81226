/** Every Synchro timing plan becomes a district plan that covers all controllers. */
import { expect, test } from 'vitest';
import { importUtdf } from '../../../integrations/synchro/import/import-utdf.ts';
import { importNode, LEAD_LAG, mainStreet, withRows } from './utdf-fixture.ts';

/** Returns the file with the plans AM and PM. `rows` are the rows that differ in PM. */
const withEvening = (...rows: readonly string[]): string => {
  const timingOf = (text: string, id: string) =>
    text
      .slice(text.indexOf('[Timeplans]'))
      .replace(/^([\w ]+,)(\w+,)/gm, (_, name: string, node: string) =>
        node === 'INTID,' ? `${name}${node}PLANID,` : `${name}${node}${id},`,
      );
  const network = mainStreet.slice(0, mainStreet.indexOf('[Timeplans]'));
  return network + timingOf(mainStreet, 'AM') + timingOf(withRows(...rows), 'PM');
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

test('a selected plan is imported alone', () => {
  const text = withEvening(...HALF_CYCLE);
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
