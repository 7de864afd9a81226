/** Tests the district files of `greenwave new`: their times, structure and behaviour. */
import { describe, expect, test } from 'vitest';
import type { Description } from '../../../formats/intersection-design/description.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { design } from './sites.ts';

describe('the derived times', () => {
  // For example, at 35 mph: 1 s + 61.6 ft/s / 20 ft/s² = 4.08 s.
  test.each([
    ['25', '0', 3.4],
    ['35', '0', 4.1],
    ['45', '0', 4.9],
    ['55', '0', 5.6],
    ['45', '-4', 5.4],
    ['10', '0', 3],
  ])('US: at %s mph and a grade of %s, the amber is %s s', (speed, grade, amberS) => {
    const { group } = design({
      layout: 'crossing',
      country: 'US',
      speed,
      arm: [`W:grade=${grade}`],
    });
    expect(group('road')?.amberS).toBe(amberS);
  });

  test('US: the red clearance covers the path to the far side at the speed of the movement', () => {
    const { group } = design({
      layout: 'crossroads',
      country: 'US',
      speed: '35',
      lanes: 's',
      width: '40ft',
      setback: '10ft',
      cornerRadius: '20ft',
    });
    // W = 10 + 20 + 40 + 20 ft, and 42 mph = 61.6 ft/s: (90 + 20) / 61.6 = 1.79 s.
    expect(group('W-s')?.redClearanceS).toBe(1.8);
  });

  test.each([
    // 48 / 3.5 = 13.7 s; (48 + 6) / 3 - 14 = 4 s, so the minimum applies.
    ['US', '48ft', { minGreenS: 7, amberS: 14, redClearanceS: 3, head: 'flashingDontWalk' }],
    // 140 / 3.5 = 40 s; (140 + 6) / 3 - 40 = 8.7 s.
    ['US', '140ft', { minGreenS: 9, amberS: 40 }],
    ['DE', '18', { minGreenS: 8, amberS: 15, head: 'steadyRed' }],
    ['GB', '7.3', { minGreenS: 7, amberS: 7, head: 'steadyRed' }],
  ])('%s: a crossing of %s has its walk and clearance', (country, width, expected) => {
    expect(design({ layout: 'crossing', country, width }).group('walk')).toMatchObject(expected);
  });

  test.each([
    ['30', 3],
    ['50', 3],
    ['55', 4],
    ['60', 4],
    ['70', 5],
  ])('DE: at %s km/h, the amber is %s s', (speed, amberS) => {
    const { group } = design({ layout: 'crossing', country: 'DE', speed });
    expect(group('road')).toMatchObject({ amberS, redAmberS: 1 });
  });

  // Stop lines are 20 m from the centre, and lanes 5 m from the axis. In right-hand traffic,
  // W meets S after 25 m, and S meets W after 15 m.
  const square = { layout: 'crossroads', lanes: 's', width: '20', setback: '4', cornerRadius: '6' };

  test('DE: an intergreen is passing plus clearing minus entering time', () => {
    const { intersection, text } = design({ ...square, country: 'DE' });
    // A cyclist: 1 + 25 / 4 - 15 / 11.1 = 5.9 s. A car: 3 + (15 + 6) / 10 - 25 / 11.1 = 2.85 s.
    expect(intersection.intergreensS?.['W-s']).toEqual({ 'S-s': 6, 'N-s': 4 });
    expect(text).toMatch(/\(cyclist\) = 1 s \+ \(2[45](\.\d+)? m/);
  });

  test.each([
    ['30', 'left', { 'N-s': 6, 'S-s': 5 }],
    ['30', 'right', { 'N-s': 5, 'S-s': 6 }],
    ['40', 'left', { 'N-s': 8, 'S-s': 7 }],
  ])('GB: at %s mph on the %s, an intergreen follows from the distance x', (speed, side, row) => {
    const { intersection, group } = design({ ...square, country: 'UK', speed, side });
    expect(intersection.intergreensS?.['W-s']).toEqual(row);
    expect(group('W-s')).toMatchObject({ amberS: 3, redAmberS: 2 });
  });

  test.each([
    // 4 s + 100 m / 5 m/s
    [{ country: 'DE', length: '100' }, 24],
    [{ country: 'DE', length: '100', clearingSpeed: '36' }, 14],
    // 3 s + 15 s + 2 s
    [{ country: 'GB', length: '120' }, 20],
    // 3.8 s + (1500 ft + 20 ft) / 22 ft/s, which is more than a red clearance can hold.
    [{ country: 'US', length: '1500ft' }, 72.9],
  ])('a shuttle of %o has an intergreen of %s s', (description, seconds) => {
    const { intersection } = design({ layout: 'shuttle', ...description });
    expect(intersection.intergreensS).toEqual({ W: { E: seconds }, E: { W: seconds } });
  });

  test('each have a comment, and every default is listed as an assumption', () => {
    const { text, assumptions } = design({
      layout: 't-junction',
      country: 'DE',
      crossings: 'all',
      permissive: 'all',
    });
    const lines = text.split('\n');
    const timed = lines.flatMap((line, k) =>
      /^ *"(\w+[a-z]S|[\w-]+-\w+)": \d/.test(line) ? [k] : [],
    );
    expect(timed.length).toBeGreaterThan(40);
    expect(timed.filter((k) => !lines[k - 1]?.includes('//'))).toEqual([]);
    expect(assumptions.join()).toMatch(
      /--width.*--speed.*--setback.*grade.*--corner-radius.*--crossing-width/,
    );
    const stated = design({ layout: 'crossing', country: 'DE', speed: '30', width: '6' });
    expect(stated.assumptions.join()).not.toMatch(/--speed|--width/);
  });
});

describe('the stages', () => {
  const listStages = (description: Partial<Description>) =>
    design({ layout: 'crossroads', country: 'US', ...description }).intersection.stages.map(
      ({ green, permissive = [] }) => [...green, ...permissive.map((id) => `(${id})`)].join(' '),
    );

  test.each([
    [{}, ['W-srl', 'E-srl', 'N-srl', 'S-srl']],
    [{ permissive: 'oncoming' }, ['(W-srl) (E-srl)', '(N-srl) (S-srl)']],
    [{ layout: 't-junction', lanes: 'l/sr' }, ['W-sr E-s', 'E-s E-l', 'S-rl']],
    [{ layout: 't-junction', lanes: 'ls/r', country: 'GB' }, ['W-s W-r', 'W-s E-sl', 'S-rl']],
    [{ lanes: 's', crossings: 'N,W' }, ['W-s E-s N-ped', 'N-s S-s W-ped']],
    [
      { permissive: 'oncoming', crossings: 'N,W' },
      ['(W-srl) (E-srl)', '(N-srl) (S-srl)', 'W-ped N-ped'],
    ],
    [
      { permissive: 'oncoming', lanes: 'l/s/r', crossings: 'N' },
      ['(W-srl) (E-srl)', '(N-srl) (S-srl)', 'N-ped'],
    ],
    [{ permissive: 'all', crossings: 'N,W' }, ['N-ped (W-srl) (E-srl)', 'W-ped (N-srl) (S-srl)']],
    [
      { lanes: 's', arm: ['W:lanes=l/s,permissive=oncoming', 'E:lanes=l/s'] },
      ['E-s E-l', 'E-s (W-sl)', 'N-s S-s'],
    ],
  ])('of %o are as an engineer would draw them', (description, stages) => {
    expect(listStages(description)).toEqual(stages);
  });

  test('state the rules against yellow traps and late walks for permissive turns', () => {
    const { intersection, group } = design({
      layout: 't-junction',
      country: 'US',
      permissive: 'all',
      crossings: 'S',
    });
    expect(intersection.opposing).toEqual([['E-sl', 'W-sr']]);
    expect(intersection.yields).toEqual([
      ['E-sl', 'W-sr'],
      ['W-sr', 'S-ped'],
      ['E-sl', 'S-ped'],
    ]);
    expect(group('S-ped')?.leadingIntervalS).toBe(3);
  });
});

test.each<[Partial<Description>, RegExp]>([
  [{ country: 'FR' }, /no method for “FR”.*\n {2}DE: .*\n {2}GB: .*\n {2}US: /],
  [{ layout: 'roundabout' }, /must be one of crossroads, t-junction, crossing, shuttle/],
  [{ speed: '80' }, /--speed must be between 5 and 70 km\/h, but is 80/],
  [{ speed: '50mph' }, /but is 80.5 km\/h/],
  [{ width: '7,5' }, /--width must be a number with a decimal point/],
  [{ width: '4' }, /arm W is 4 m wide, which is too narrow for 2 lanes/],
  [{ lanes: 'sr/l' }, /paths from the lanes “sr\/l” cross/],
  [{ lanes: 'ls/ls' }, /cross each other/],
  [{ lanes: 'x' }, /--lanes must list up to 6 lanes/],
  [{ length: '50' }, /--length does not apply to a crossroads/],
  [{ layout: 'shuttle', length: '500', clearingSpeed: '10' }, /184 s, but the limit is 120 s/],
  [{ layout: 'shuttle' }, /distance between its two stop lines/],
  [{ layout: 'shuttle', length: '50', clearingSpeed: '60' }, /exceeds the speed limit/],
  [{ layout: 't-junction', arm: ['S:lanes=s'] }, /--arm S:lanes: no exit lies in direction s/],
  [{ layout: 't-junction', arms: 'N,NE,E' }, /must form one road/],
  [{ arms: 'N,N,E,S' }, /4 different arms/],
  [{ arm: ['NE:speed=30'] }, /has the arms W, E, N, S/],
  [{ arm: ['N:sped=30'] }, /must be one of lanes, exits, speed/],
  [{ arm: ['N:speed=30', 'N:speed=40'] }, /states speed twice/],
  [{ arm: ['N:bearing=50'] }, /name the arm NE/],
  [{ arm: ['N:bearing=40', 'E:bearing=60'] }, /20° apart/],
  [{ lanes: '2', arm: ['N:exits=1'] }, /2 lanes of one approach lead there/],
  [{ crossings: 'NE' }, /--crossings must be one of W, E, N, S, all, none/],
  [{ country: 'GB', permissive: 'all' }, /no traffic may cross a green pedestrian signal/],
])('the description %j is refused with its cause', (description, message) => {
  const run = () => design({ layout: 'crossroads', country: 'DE', ...description });
  expect(run).toThrow(OperatorError);
  expect(run).toThrow(message);
});

test('letter case, units and separators do not change the result', () => {
  const { intersection } = design({
    layout: 'crossroads',
    country: 'US',
    speed: '30',
    arm: ['N:lanes=l/sr,width=12'],
  });
  const variant = design({
    layout: 'Crossroads',
    country: 'usa',
    speed: '30 MPH',
    arm: ['n Lanes=L,RS width=12m'],
  });
  expect(variant.intersection).toEqual(intersection);
});
