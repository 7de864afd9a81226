/**
 * Tests the timing of SUMO's baseline programs, which use the same amber and red clearance times as
 * the other control modes.
 */
import { expect, test } from 'vitest';
import type { SumoPhase } from '../../../../formats/sumo/programs/signal-programs.ts';
import {
  type BaselineTiming,
  formatBaselinePrograms,
  listFixedTimeLights,
} from '../../../../studies/drive/simulator/baseline-programs.ts';

const phase = (durationS: number, state: string): SumoPhase => ({ durationS, state });

/**
 * Returns the phases of the baseline program as text. The default program serves two streets, and
 * has a permissive turn in its second green.
 */
const phasesBy = (times: BaselineTiming, phases = plain): string[] => {
  const program = { light: 'a&b', id: '0', type: 'static', offsetS: 7, phases };
  const file = formatBaselinePrograms({ programs: [program] }, times);
  const rows = file.matchAll(/<phase duration="([^"]*)" state="([^"]*)"(.*)\/>/g);
  return [...rows].map(([, seconds, state, bounds]) => `${seconds} ${state}${bounds}`);
};
const plain = [phase(30, 'GGr'), phase(4, 'yyr'), phase(20, 'rgG'), phase(4, 'ryy')];

test('greens keep the network’s durations, and yellows use the configured amber time', () => {
  expect(phasesBy({ control: 'sumo-fixed' })).toEqual(['30 GGr', '4 yyr', '20 rgG', '4 ryy']);
  expect(phasesBy({ control: 'sumo-fixed', amberS: 3 })).toEqual([
    '30 GGr',
    '3 yyr',
    '20 rgG',
    '3 ryy',
  ]);
});

test('actuated greens get SUMO’s default duration bounds, and transition phases do not', () => {
  const bounds = 'minDur="5" maxDur="50"';
  expect(phasesBy({ control: 'sumo-actuated' })).toEqual([
    `30 GGr ${bounds}`,
    '4 yyr',
    `20 rgG ${bounds}`,
    '4 ryy',
  ]);
});

test('red clearance is inserted after a yellow, and is subtracted from the next green', () => {
  const overlapping = [phase(30, 'GGr'), phase(4, 'Gyr'), phase(20, 'GrG'), phase(4, 'yry')];
  expect(phasesBy({ control: 'sumo-fixed', redClearanceS: 1 }, overlapping)).toEqual([
    '1 rrr',
    '29 GGr',
    '4 Gyr',
    '1 Grr',
    '19 GrG',
    '4 yry',
  ]);
});

test('a turn becomes protected only after the red clearance, and duration bounds apply only to the green', () => {
  const filter = [phase(30, 'GrG'), phase(4, 'gry'), phase(3, 'Grr'), phase(4, 'yrr')];
  expect(phasesBy({ control: 'sumo-actuated', redClearanceS: 2 }, filter)).toEqual([
    '2 rrr',
    '28 GrG minDur="5" maxDur="50"',
    '4 gry',
    '2 grr',
    '3 Grr minDur="5" maxDur="50"',
    '4 yrr',
  ]);
});

test('an existing all-red phase is preserved', () => {
  const cleared = [phase(30, 'GGr'), phase(4, 'yyr'), phase(2, 'rrr'), phase(20, 'rgG')];
  const shown = phasesBy({ control: 'sumo-fixed', redClearanceS: 1 }, cleared);
  expect(shown).toEqual(['30 GGr', '4 yyr', '2 rrr', '20 rgG']);
});

test('concurrent ring phases are merged, and each is followed by its yellow and red clearance', () => {
  const ring = (name: string, state: string) => ({
    ...phase(20, state),
    nema: { name, yellowS: 3, redS: 1, gapS: 2 },
  });
  const params = new Map([
    ['ring1', '0,2,0,4'],
    ['ring2', '0,6,0,8'],
  ]);
  const phases = [ring('2', 'Grr'), ring('4', 'rrG'), ring('6', 'rGr'), ring('8', 'rrG')];
  const program = { light: 'a', id: '0', type: 'NEMA', offsetS: 0, params, phases };
  const file = formatBaselinePrograms({ programs: [program] }, { control: 'sumo-fixed' });
  const shown = [...file.matchAll(/duration="(\d+)" state="(\w+)"/g)].map(([, s, state]) => [
    s,
    state,
  ]);
  expect(shown).toEqual([
    ['20', 'GGr'],
    ['3', 'yyr'],
    ['1', 'rrr'],
    ['20', 'rrG'],
    ['3', 'rry'],
    ['1', 'rrr'],
  ]);
});

// An asterisk marks an actuated phase.
test.each([
  ['a red clearance beside an endless green', '30 GGr*, 3 yGr, 1 rGr, 30 rGG*, 3 rGy, 6 rGr'],
  ['a red clearance beside an overlap', '30 GGr*, 3 yGr, 2 rGr, 30 rGG*, 3 ryy'],
  ['a pedestrian clearance', '7 GGr*, 15 Grr, 3 yrr, 30 rrG*, 3 rry'],
  ['the time between two staggered starts', '2 Grr, 30 GGr*, 3 yyr, 30 rrG*, 3 rry'],
  ['an amber during which a green starts', '30 Grr*, 4 yGr, 30 rGr*, 4 ryG, 30 rrG*, 4 rry'],
])('actuation keeps the duration of %s', (_, program) => {
  const phases = [...program.matchAll(/(\d+) (\w+)/g)].map(([, seconds, state = '']) =>
    phase(Number(seconds), state),
  );
  expect(phasesBy({ control: 'sumo-actuated' }, phases).join(', ')).toBe(
    program.replaceAll('*', ' minDur="5" maxDur="50"'),
  );
});

test('a green that the program lists in parts is actuated as a whole', () => {
  const parts = [phase(9, 'Gr'), phase(20, 'Gr'), phase(3, 'yr'), phase(8, 'rr'), phase(2, 'Gr')];
  expect(phasesBy({ control: 'sumo-actuated' }, parts)).toEqual([
    '3 yr',
    '8 rr',
    '31 Gr minDur="5" maxDur="50"',
  ]);
});

test('actuation has the safety times that Greenwave has at the same light', () => {
  const timing = { control: 'sumo-actuated', amberS: 3, minGreenS: 8 } as const;
  expect(phasesBy(timing).slice(0, 2)).toEqual(['30 GGr minDur="8" maxDur="50"', '3 yyr']);
  expect(phasesBy({ ...timing, timedLights: [] })[1]).toBe('4 yyr');
  expect(phasesBy({ ...timing, replacedLights: [] }).slice(0, 2)).toEqual(['30 GGr', '3 yyr']);
});

test('a light has fixed times unless its last program can vary a phase', () => {
  const variable = [{ ...phase(30, 'G'), minS: 5, maxS: 50 }];
  const programs = [
    { light: 'static', type: 'static', phases: variable },
    { light: 'without ranges', type: 'actuated', phases: plain },
    { light: 'replaced', type: 'static', phases: plain },
    { light: 'replaced', type: 'actuated', phases: variable },
    { light: 'rings', type: 'NEMA', phases: variable },
  ].map((one) => ({ ...one, id: '0', offsetS: 0 }));
  expect(listFixedTimeLights({ programs })).toEqual(['static', 'without ranges']);
});
