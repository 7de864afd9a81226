/** An import never loosens what the signal program of a network says. */
import { describe, expect, test } from 'vitest';
import type { ImportOptions } from '../../../../formats/sumo/import/import-network.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { minimumCycleOf } from '../../../../machines/signals/signal-control/stages/minimum-cycle.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import { CONTROLS, type Intersection } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { DRIVE_DEFAULTS } from '../../../../studies/drive/drive-options.ts';
import { importScenarioDistrict } from '../../../../studies/drive/scenario-district.ts';
import { importText, twoLights } from '../read-fixture.ts';
import { buildNetwork, buildProgram, type NetworkSketch } from './network-sketch.ts';

const importXml = async (xml: string, options: Partial<ImportOptions> = {}) => {
  const { district, warnings } = await importText(xml, options);
  expect(checkDistrict(district)).toHaveProperty('district');
  const light = district.intersections.at(-1) as Intersection;
  const group = (id: string) => light.groups.find((one) => one.id === id);
  return { ...light, group, messages: warnings.map(({ message }) => message) };
};

const importSketch = (sketch: NetworkSketch, options?: Partial<ImportOptions>) =>
  importXml(buildNetwork(sketch), options);

/** Links: through and left from the west, through from the east, through from the north. */
const CROSSROADS = {
  links: ['W>E s', 'W>N l', 'E>W s', 'N>S s'],
  foes: ['1>2', '3>0', '3>1', '3>2'],
};

describe('signals that the program never shows together', () => {
  const roadWorks = {
    links: ['W>E s A', 'E>W s B', 'E>W s A', 'W>E s B'],
    program: '30 GrGG, 3 yrGG, 26 rrGG, 30 rGGG, 3 ryGG, 20 rrGG',
  };

  test.each([{}, { keepsExistingTimes: true }, { redClearanceS: 0 }])(
    'conflict if they are at different junctions, and keep the time between them (%o)',
    async (options) => {
      const { conflicts, intergreensS, adaptiveStages, control } = await importSketch(
        roadWorks,
        options,
      );
      expect(conflicts).toEqual([['W1-s', 'E2-s']]);
      expect(intergreensS).toEqual({ 'W1-s': { 'E2-s': 29 }, 'E2-s': { 'W1-s': 23 } });
      expect([adaptiveStages, control]).toEqual([undefined, undefined]);
    },
  );

  test('keep the whole time between two junctions, even if another stage runs within it', async () => {
    const { intergreensS } = await importSketch({
      links: ['W>E s A', 'E>W s B', 'N>S s B'],
      foes: ['2>1'],
      program: '30 Grr, 3 yrr, 20 rrG, 3 rry, 30 rGr, 3 ryr, 20 rrr',
    });
    expect(intergreensS?.['W-s']?.['E-s']).toBe(26);
  });

  test.each([
    ['an actuated stage counts with its minimum', 'actuated', '20 rrG, 3 rry', 11],
    ['a static stage counts in full', 'static', '20 rrG, 3 rry', 26],
    ['an actuated all-red counts in full', 'actuated', '20 rrr, 5 rrG, 3 rry', 31],
    ['a phase that starts no green counts in full', 'actuated', '5 rrG, 20 rrG, 3 rry', 31],
  ])('keep the time that the program guarantees: %s', async (_, type, between, seconds) => {
    const xml = buildNetwork({
      links: ['W>E s A', 'E>W s B', 'N>S s B'],
      foes: ['2>1'],
      program: `20 Grr, 3 yrr, ${between}, 20 rGr, 3 ryr, 25 rrr`,
    })
      .replace('"static"', `"${type}"`)
      .replaceAll('duration="20"', 'duration="20" minDur="5" maxDur="50"');
    const { intergreensS } = await importXml(xml);
    expect(intergreensS?.['W-s']?.['E-s']).toBe(seconds);
  });

  test.each([
    ['minDur="-1"', '', 56, true],
    ['minDur="-1"', '<condition id="minDur:2" value="30"/>', 36, false],
    ['minDur="5"', '<param key="linkMinDur:2" value="24"/>', 30, false],
    ['minDur="5"', '<param key="linkMinDur:02" value="24"/>', 30, false],
    ['minDur="25"', '', 31, false],
    ['minDur="5" earliestEnd="53"', '', 26, true],
    ['minDur="5" earliestEnd="63"', '', 36, true],
    ['minDur="5" earlyTarget="isClear"', '', 26, true],
    ['minDur="5" newRule="1"', '', 26, true],
  ])(
    'keep the time for which SUMO holds an actuated stage: %s %s',
    async (attributes, child, seconds, isWarned) => {
      const xml = buildNetwork({
        links: ['W>E s A', 'E>W s B', 'N>S s B'],
        foes: ['2>1'],
        program: '30 Grr, 3 yrr, 20 rrG, 3 rry, 30 rGr, 3 ryr, 25 rrr',
      })
        .replace('"static"', '"actuated"')
        .replace('duration="20"', `duration="20" maxDur="50" ${attributes}`)
        .replace('</tlLogic>', `${child}</tlLogic>`);
      const { intergreensS, messages } = await importXml(xml);
      expect(intergreensS?.['W-s']?.['E-s']).toBe(seconds);
      expect(messages.join().includes('not evaluated')).toBe(isWarned);
    },
  );

  test('keep the longest time of a clearance that a condition ends', async () => {
    const xml = buildNetwork({
      ...roadWorks,
      program: '30 GrGG, 3 yrGG, 2 rrGG, 31 rGGG, 3 ryGG, 20 rrGG',
    })
      .replace('"static"', '"actuated"')
      .replace('duration="2"', 'duration="2" minDur="2" maxDur="60"')
      .replace('duration="31"', 'duration="31" earlyTarget="r:0 > 40"');
    expect((await importXml(xml)).intergreensS?.['W1-s']).toEqual({ 'E2-s': 63 });
  });

  test('keep the clearance of a cycle that does not return to its start-up phases', async () => {
    const program = '9 GrGG, 3 yrGG, 20 rrGG, 30 GrGG, 3 yrGG, 26 rrGG, 30 rGGG, 4 ryGG';
    const xml = buildNetwork({ ...roadWorks, program }).replace('duration="4"', '$& next="2"');
    const { intergreensS, messages } = await importXml(xml);
    expect(intergreensS).toEqual({ 'W1-s': { 'E2-s': 29 }, 'E2-s': { 'W1-s': 24 } });
    expect(messages.join()).toContain('start-up phases');
  });

  test('do not conflict if the matrix of their common junction says so', async () => {
    const split = '20 Grrr, 3 yrrr, 20 rGrr, 3 ryrr, 20 rrGr, 3 rryr, 20 rrrG, 3 rrry';
    const separate = await importSketch({ ...CROSSROADS, program: split });
    expect(separate.conflicts).toEqual([
      ['W-s', 'N-s'],
      ['W-l', 'E-s'],
      ['W-l', 'N-s'],
      ['E-s', 'N-s'],
    ]);
  });
});

describe('clearance times', () => {
  test.each(CONTROLS)('are those of the program by default, under %s control', async (control) => {
    const program = '20 GgGr, 3 yyyr, 2 rrrr, 1 rrru, 20 rrrG, 3 rrry, 4 rrrr, 1 uuur';
    const roads = await readSumoNetwork([buildNetwork({ ...CROSSROADS, program })]);
    const { redClearanceS: redClearance, minGreenS: minGreen } = DRIVE_DEFAULTS;
    const { intersections } = importScenarioDistrict(
      { roads, network: 'test', beginS: 0 },
      { control, redClearance, minGreen, forecasts: true },
    ).district;
    const times = intersections[0]?.groups.map((one) => [one.redClearanceS, one.redAmberS]);
    expect(times).toEqual([
      [2, 1],
      [2, 1],
      [2, 1],
      [4, 1],
    ]);
  });

  const staggered = { ...CROSSROADS, program: '20 GgGr, 3 Ggyr, 1 Ggrr, 3 yyrr, 20 rrrG, 3 rrry' };

  test('that differ by pair become entries of the intergreen matrix', async () => {
    expect((await importSketch(staggered)).intergreensS).toEqual({ 'E-s': { 'N-s': 7 } });
  });

  test('stay the same if only the amber is set, and are replaced if a red clearance is set', async () => {
    expect((await importSketch(staggered, { amberS: 4 })).intergreensS).toEqual({
      'E-s': { 'N-s': 8 },
    });
    expect((await importSketch(staggered, { redClearanceS: 0 })).intergreensS).toEqual({});
  });

  test.each([
    ['a longer all-red', '20 GgGr, 3 yyyr, 29 rrrr, 20 rrrG, 3 rrry', 1],
    ['a shorter all-red', '20 GgGr, 3 yyyr, 1 rrrr, 20 rrrG, 3 rrry', 1],
    ['a longer intergreen', staggered.program, 1],
    ['the same all-red', '20 GgGr, 3 yyyr, 2 rrrr, 20 rrrG, 3 rrry', 0],
    ['no clearance', '20 GgGr, 3 yyyr, 20 rrrG, 3 rrry', 0],
  ])('that a run replaces are reported if the baseline differs: %s', async (_, program, count) => {
    const roads = await readSumoNetwork([buildNetwork({ ...CROSSROADS, program })]);
    const messages: string[] = [];
    importScenarioDistrict(
      { roads, network: 'test', beginS: 0 },
      { control: 'adaptive', redClearance: 2, minGreen: 5, forecasts: true },
      (warnings) => messages.push(...warnings.map(({ message }) => message)),
    );
    expect(messages.filter((one) => one.includes('own clearances at light'))).toHaveLength(count);
  });

  test('before a stage also apply if the previous stage is skipped', async () => {
    const program = '20 GgGr, 3 Ggyr, 10 GGrr, 3 yyrr, 2 rrrr, 20 rrrG, 3 rrry';
    expect((await importSketch({ ...CROSSROADS, program })).intergreensS).toEqual({
      'E-s': { 'N-s': 5 },
    });
  });
});

test('a signal that is off is green: with priority on `O`, and yielding on `o`', async () => {
  const { stages, programs, messages } = await importSketch({
    links: ['W>E s', 'N>S s', 'W>S r', 'E>N r'],
    foes: ['1>0', '2>1'],
    program: '30 GroO, 3 yroO, 30 rGoO, 3 ryoO',
  });
  expect(stages).toEqual([
    { id: 's1', green: ['W-s', 'E-r'], permissive: ['W-r'] },
    { id: 's2', green: ['N-s', 'E-r'], permissive: ['W-r'] },
  ]);
  expect(programs?.[0]?.timetable?.greens['W-r']).toEqual([
    { fromS: 0, untilS: 66, permissive: true },
  ]);
  expect(messages).toEqual([]);
});

describe('a light that meters traffic', () => {
  test.each<[string, NetworkSketch]>([
    ['one lane', { links: ['W>E s'], program: '2 G, 8 r' }],
    ['a short cycle', { links: ['W>E s'], program: '2 G, 2 r' }],
    [
      'two ramps in turn',
      { links: ['W>E s', 'S>E r'], foes: ['1>0'], program: '2 Gr, 5 rr, 2 rG, 5 rr' },
    ],
    [
      'a ramp that yields',
      { links: ['W>E s', 'S>E r'], foes: ['1>0'], program: '6 Gg, 3 Gy, 9 Gr' },
    ],
    [
      'a crossing that is not modelled',
      { links: ['W>E s', 'E>W s'], program: '60 GG, 3 yy, 20 rr' },
    ],
  ])('keeps its program, whatever the options say: %s', async (_, sketch) => {
    const { control, programs, messages } = await importSketch(sketch, { minGreenS: 5, amberS: 3 });
    expect(control).toBe('fixed');
    const [green] = Object.values(programs?.[0]?.timetable?.greens ?? {}).at(-1) ?? [];
    expect((green?.untilS ?? 0) - (green?.fromS ?? 0)).toBe(Number.parseInt(sketch.program, 10));
    expect(messages[0]).toContain('as a ramp meter does; Greenwave runs it on fixed times');
  });
});

describe('a doubtful pair', () => {
  const lefts = { links: ['W>N l', 'E>S l', 'N>S s'], program: '20 GGr, 3 yyr, 20 rrG, 3 rry' };

  test.each([
    ['one must yield', '0>1', ['W-l', 'E-l']],
    ['the network gives neither priority', '0-1', ['E-l', 'W-l']],
  ])('of opposite left turns keeps its stage and its program if %s', async (_, foe, pair) => {
    const { stages, programs, yields, messages } = await importSketch({
      ...lefts,
      foes: [foe, '2>0', '2>1'],
    });
    expect(yields).toEqual([pair]);
    expect(stages[0]).toEqual({ id: 's1', green: [pair[1]], permissive: [pair[0]] });
    expect(programs?.[0]?.timetable?.cycleS).toBe(46);
    expect(messages).toEqual([expect.stringContaining('is imported as yielding to')]);
  });

  test('never consists of through movements that cross', async () => {
    const { stages, yields } = await importSketch({
      links: ['W>E s', 'N>S s'],
      foes: ['0-1'],
      program: '20 GG, 3 yy',
    });
    expect(yields).toEqual([]);
    expect(stages.map(({ green }) => green)).toEqual([['W-s'], ['N-s']]);
  });
});

describe('stated rules', () => {
  const program = '20 GgGr, 3 yyyr, 20 rrrG, 3 rrry';

  test.each([
    ['l', false, [['W-l', 'E-s']]],
    ['r', false, []],
    ['r', true, [['W-r', 'E-s']]],
    ['l', true, []],
  ])(
    'a turn `%s` in left-hand traffic (%s) has the opposing pairs %j',
    async (turn, isLeftHand, pairs) => {
      const links = CROSSROADS.links.with(1, `W>N ${turn}`);
      const { opposing, yellowTraps } = await importSketch({
        ...CROSSROADS,
        links,
        program,
        isLeftHand,
      });
      expect([opposing, yellowTraps]).toEqual([pairs, undefined]);
    },
  );

  test('a left turn that yields to cross traffic has no opposing pair', async () => {
    const sketch = {
      links: ['W>N l', 'S>N s'],
      foes: ['0>1'],
      program: '20 gG, 3 gy, 20 Gr, 3 yr',
    };
    expect(await importSketch(sketch)).toMatchObject({ yields: [['W-l', 'S-s']], opposing: [] });
  });

  test('a yellow trap of the program is accepted, with a warning', async () => {
    const lagging = '20 GgGr, 3 yyGr, 10 rrGr, 3 rryr, 20 rrrG, 3 rrry';
    const { yellowTraps, messages } = await importSketch({ ...CROSSROADS, program: lagging });
    expect(yellowTraps).toEqual([['W-l', 'E-s']]);
    expect(messages).toEqual([
      'has a yellow trap: the permissive green of W-l ends while E-s stays green; to remove it, end both in the same phase',
    ]);
  });

  test('the minimum red is 1 s, unless a program that is kept has less', async () => {
    const sketch = { ...CROSSROADS, program: '20 GgGr, 3 yyyr, 10 GGrr, 3 yyrr, 20 rrrG, 3 rrry' };
    expect((await importSketch(sketch)).groups.map(({ minRedS }) => minRedS)).toEqual([1, 1, 1, 1]);
    const original = await importSketch(sketch, { keepsExistingTimes: true });
    expect(original.groups.map(({ minRedS }) => minRedS)).toEqual([0.25, 0.25, 1, 1]);
  });

  test('the waiting limit is raised only if the program needs it', async () => {
    expect((await importSketch({ ...CROSSROADS, program })).maxWaitS).toBeUndefined();
    const long = program.replace('20', '200');
    expect((await importSketch({ ...CROSSROADS, program: long })).maxWaitS).toBe(217);
  });

  test.each([174, 200])(
    'the waiting limit can be kept behind a minimum green of %i s',
    async (s) => {
      const xml = buildNetwork({ ...CROSSROADS, program: program.replace('20', `${s}`) })
        .replace('"static"', '"actuated"')
        .replace(`duration="${s}"`, `$& minDur="${s}" maxDur="${s}"`);
      const light = await importXml(xml);
      expect(minimumCycleOf(light).waitMs).toBeLessThan((light.maxWaitS ?? 180) * 1000 - 500);
    },
  );

  test.each([
    ['with the turn', '20 gggGr, 15 gggrr, 3 yyyrr, 9 rrrrr', 0],
    ['4 s before the turn', '4 rrrGr, 20 gggGr, 15 gggrr, 3 yyyrr, 9 rrrrr', 4],
    ['after the turn', '5 gggrr, 20 gggGr, 15 gggrr, 3 yyyrr, 9 rrrrr', undefined],
  ])('a walk that starts %s has the leading interval %s', async (_, phases, leadS) => {
    const logic = buildProgram('east', phases);
    const { group } = await importXml(twoLights.replace('</net>', `${logic}</net>`));
    expect(group('N-ped')?.leadingIntervalS).toBe(leadS);
  });

  test('no adaptive stage has a permissive turn beside its own red through signal', async () => {
    const { adaptiveStages = [] } = await importSketch(
      {
        links: [...CROSSROADS.links, 'E>S l'],
        foes: [...CROSSROADS.foes, '4>0', '3>4'],
        program: '20 GgGrg, 3 yyyry, 10 rrGrG, 3 rryry, 20 rrrGr, 3 rrryr',
      },
      { allowsNewPhasing: true },
    );
    expect(adaptiveStages.length).toBeGreaterThan(0);
    for (const stage of adaptiveStages) {
      for (const turn of stage.permissive ?? []) {
        expect(greenGroupsOf(stage)).toContain(turn.replace('-l', '-s'));
      }
    }
  });
});

describe('a lane that is too short for a loop', () => {
  const sketch = (westM: number) => ({
    ...CROSSROADS,
    program: '20 GgGr, 3 yyyr, 20 rrrG, 3 rrry',
    westM,
  });
  const recalled = ({ groups }: Pick<Intersection, 'groups'>) =>
    groups.filter(({ recall }) => recall).map(({ id }) => id);

  test('puts its signal groups on recall, with a warning', async () => {
    const light = await importSketch(sketch(0.2));
    expect(recalled(light)).toEqual(['W-s', 'W-l']);
    expect(light.messages).toEqual([
      'lane W-in-C_0 is too short for a loop to detect the first vehicle; W-s, W-l are on recall',
    ]);
  });

  test('needs no recall under vehicle tracking, or if it is a few metres long', async () => {
    expect(recalled(await importSketch(sketch(0.2), { skipsRecall: true }))).toEqual([]);
    expect(recalled(await importSketch(sketch(3)))).toEqual([]);
  });
});

test.each([
  [{}, [4.5, undefined]],
  [{ keepsExistingTimes: true }, [3, 4.5]],
  [{ keepsExistingTimes: true, redClearanceS: 4 }, [3, 4.5]],
  [{ keepsExistingTimes: true, amberS: 4 }, [4, undefined]],
])(
  'a permissive green does not get the shorter amber of its arrow (%o)',
  async (options, ambersS) => {
    const program = '10 GGrr, 3 Gyrr, 1 Grrr, 30 GgGr, 4.5 yyyr, 1 rrrr, 20 rrrG, 3 rrry, 1 rrrr';
    const { group, programs } = await importSketch({ ...CROSSROADS, program }, options);
    expect([group('W-l')?.amberS, group('W-l')?.permissiveAmberS]).toEqual(ambersS);
    expect(programs?.[0]?.timetable).toBeDefined();
  },
);

test('a permissive green that always becomes an arrow has the amber of its through traffic', async () => {
  const program = '30 GgGr, 4.5 ygyr, 1 rgrr, 10 rGrr, 3 ryrr, 1 rrrr, 20 rrrG, 5 rrry, 1 rrrr';
  const { group, programs } = await importSketch({ ...CROSSROADS, program });
  expect(group('W-l')).toMatchObject({ amberS: 3, permissiveAmberS: 4.5 });
  expect(programs?.[0]?.timetable).toBeDefined();
});
