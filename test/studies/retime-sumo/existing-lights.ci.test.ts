/** A retiming changes only greens, and never below what the existing program's rules allow. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import {
  type ExistingLight,
  listExistingLights,
} from '../../../studies/retime-sumo/existing-lights.ts';
import {
  buildRetimedDistrict,
  importExistingDistrict,
} from '../../../studies/retime-sumo/retimed-district.ts';
import { formatRetimedPrograms } from '../../../studies/retime-sumo/retimed-programs.ts';
import {
  cycleOf,
  minCycleOf,
  moveGreen,
  scaleToCycle,
} from '../../../studies/retime-sumo/timing.ts';
import { buildNetwork } from '../../formats/sumo/import/network-sketch.ts';

const CROSSROADS = { links: ['W>E s', 'N>S s', 'E>W s'], foes: ['0-1', '1-2'] };

const read = async (program: string, edit = (xml: string) => xml, minGreenS?: number) => {
  const roads = await readSumoNetwork([edit(buildNetwork({ ...CROSSROADS, program }))]);
  return { roads, light: listExistingLights(roads, minGreenS)[0] as ExistingLight };
};

/** Lists the phases: an adjustable one as its minimum in brackets, a fixed one as its duration. */
const describeLimits = ({ minimumsS, adjustable }: ExistingLight) =>
  minimumsS.map((s, k) => (adjustable.includes(k) ? `[${s}]` : s)).join(' ');

const PLAIN = '30 GrG, 4 yry, 2 rrr, 20 rGr, 3 ryr, 2 rrr';

describe('limits', () => {
  test.each([
    ['amber and all-red are fixed', PLAIN, '[5] 4 2 [5] 3 2'],
    ['red-amber is fixed', '30 GrG, 3 yry, 6 rur, 20 rGr, 3 ryr, 1 uru', '[5] 3 6 [5] 3 1'],
    ['a long all-red is fixed', '30 GrG, 3 yry, 20 rGr, 3 ryr, 25 rrr', '[5] 3 [5] 3 25'],
    [
      'a clearance beside a green is fixed',
      '30 GrG, 3 Gry, 6 Grr, 3 yrr, 20 rGr, 3 ryr',
      '[5] 3 6 3 [5] 3',
    ],
    [
      'of two phases with one state, the first keeps a walk and the second is fixed',
      '30 GrG, 8 GrG, 3 yry, 20 rGr, 3 ryr',
      '[7] 8 3 [5] 3',
    ],
    [
      'a walk and a longer clearance are both kept',
      '10 GrG, 22 GrG, 3 yry, 20 rGr, 3 ryr',
      '[10] 22 3 [5] 3',
    ],
    [
      'groups may start and end a little apart',
      '2 Grr, 30 GrG, 1 Gry, 2 yry, 1 yrr, 20 rGr, 3 ryr',
      '2 [5] 1 2 1 [5] 3',
    ],
    [
      'a green that starts during an amber is a stage',
      '30 Grr, 3 yrG, 9 rrG, 3 rry, 20 rGr, 3 ryr',
      '[5] 3 [5] 3 [5] 3',
    ],
    [
      'a green of brief phases can grow',
      '2 Grr, 4 GrG, 1 Gry, 2 yry, 1 yrr, 20 rGr, 3 ryr',
      '2 [4] 1 2 1 [5] 3',
    ],
    ['the cycle stays whole', '30 GrG, 3.5 yry, 20 rGr, 3.2 ryr', '[5.3] 3.5 [5] 3.2'],
  ])('%s', async (_, program, limits) => {
    expect(describeLimits((await read(program)).light)).toBe(limits);
  });

  test('minDur is a minimum, also in a static program, and equal limits fix a phase', async () => {
    const { light } = await read(PLAIN, (xml) =>
      xml
        .replace('duration="30"', '$& minDur="12" maxDur="50"')
        .replace('duration="20"', '$& minDur="20" maxDur="20"'),
    );
    expect(describeLimits(light)).toBe('[12] 4 2 20 3 2');
  });

  test.each([
    [12, '[17] 4 2 [5] 3 2'],
    [60, '[30] 4 2 [5] 3 2'],
  ])(
    'without crossings, a green keeps the time to walk the %i m of its through traffic',
    async (lengthM, limits) => {
      const edge = `<edge id=":j" function="internal"><lane id=":j_0" index="0" speed="10" length="${lengthM}" shape="0,0 1,0"/></edge>`;
      const { light } = await read(PLAIN, (xml) =>
        xml.replace('<edge ', `${edge}$&`).replace('linkIndex="0"', '$& via=":j_0"'),
      );
      expect(describeLimits(light)).toBe(limits);
    },
  );

  test('the operator’s minimum green raises every adjustable green', async () => {
    expect(describeLimits((await read(PLAIN, undefined, 25)).light)).toBe('[25] 4 2 [25] 3 2');
  });

  test('every timing within the limits keeps the rules and the fixed phases', async () => {
    const { light } = await read('30 GrG, 3 Gry, 14 Grr, 3.5 yrr, 2 rrr, 20 rGr, 3 ryr, 2 rrr');
    const phase = fc.constantFrom(...light.adjustable);
    const move = fc.record({ from: phase, to: phase, byS: fc.integer({ min: 1, max: 60 }) });
    const property = fc.property(fc.nat(180), fc.array(move), (cycleS, moves) => {
      const timing = moves
        .filter(({ from, to }) => from !== to)
        .reduce(
          (one, next) => moveGreen(light, one, next) ?? one,
          scaleToCycle(light, light.existing, cycleS),
        );
      expect(cycleOf(timing)).toBe(Math.max(cycleS, minCycleOf(light)));
      expect([1, 3, 4, 6, 7].map((k) => timing.durationsS[k])).toEqual([3, 3.5, 2, 3, 2]);
      expect(light.convert(timing)).toHaveProperty('program');
    });
    fc.assert(property, { seed: 1, numRuns: 40 });
  });
});

test('the clearance of road works is fixed, although other signals stay green', async () => {
  const network = buildNetwork({
    links: ['W>E s', 'E>W s', 'N>S s'],
    foes: ['0-1'],
    program: '30 GrG, 3 yrG, 26 rrG, 30 rGG, 3 ryG, 26 rrG',
  });
  const [light] = listExistingLights(await readSumoNetwork([network]));
  expect(light?.adjustable).toEqual([0, 3]);
});

test.each([
  ['a ramp meter', '2 GrG, 1 yry, 7 rrr', 'ramp meter'],
  ['conflicting greens', '30 GGG, 3 yyy, 20 rGr, 3 ryr', 'conflicting greens in phase 0 (GGG)'],
])('a program with %s is kept', async (_, program, reason) => {
  const { light } = await read(program);
  expect(light).toMatchObject({ adjustable: [], keptBecause: expect.stringContaining(reason) });
});

test.each([
  ['protected', 'G', expect.stringContaining('conflicting greens')],
  ['permissive', 'g', undefined],
])('a program is kept only if a turn across traffic is protected: %s', async (_, turn, reason) => {
  const network = buildNetwork({
    links: ['W>N l', 'E>W s', 'N>S s'],
    foes: ['0>1', '0-2', '1-2'],
    program: `30 ${turn}Gr, 3 yyr, 20 rrG, 3 rry`,
  });
  expect(listExistingLights(await readSumoNetwork([network]))[0]?.keptBecause).toEqual(reason);
});

const readLeftTurn = async (program: string) => {
  const network = buildNetwork({
    links: ['W>N l', 'E>W s', 'N>S s'],
    foes: ['0>1', '0-2', '1-2'],
    program,
  });
  return listExistingLights(await readSumoNetwork([network]))[0] as ExistingLight;
};

test.each([1, 2, 3])(
  'a direction may start %i s before the oncoming one, and that phase stays fixed',
  async (leadS) => {
    const light = await readLeftTurn(`${leadS} Grr, 30 gGr, 4 yyr, 2 rrr, 20 rrG, 3 rry, 2 rrr`);
    expect(light.keptBecause).toBeUndefined();
    expect(describeLimits(light)).toBe(`${leadS} [5] 4 2 [5] 3 2`);
  },
);

test('a refusal names the phase and the remedy', async () => {
  const light = await readLeftTurn('20 rrG, 3 rry, 2 rrr, 4 Grr, 30 gGr, 5 yyr, 2 rrr');
  expect(light.keptBecause).toMatch(/after phase 3 \(Grr\); give it g instead of G/);
});

test('a program is kept if SUMO would refuse it in an additional file', async () => {
  const network = buildNetwork({
    links: ['W>N l', 'E>N r', 'N>S s'],
    foes: ['0>1', '1>0', '0-2', '1-2'],
    program: '30 ggr, 3 yyr, 20 rrG, 3 rry',
  });
  const [light] = listExistingLights(await readSumoNetwork([network]));
  expect(light?.keptBecause).toContain('--tls.ignore-internal-junction-jam');
});

describe('outputs', () => {
  const build = async (durationsS: number[]) => {
    const { roads, light } = await read(PLAIN);
    const existing = importExistingDistrict({ file: 'town.sumocfg', roads });
    return buildRetimedDistrict(existing, [light], [{ durationsS, offsetS: 7 }]);
  };

  test('the district has the new timing as a program and as a plan', async () => {
    const { intersections, plans } = await build([10, 4, 2, 19, 3, 2]);
    expect(intersections[0]).toMatchObject({
      control: 'fixed',
      programs: [{ offsetS: 7, timetable: { cycleS: 40 } }],
    });
    expect(plans).toMatchObject([
      { cycleS: 40, intersections: [{ offsetS: 7, splits: [{ splitS: 16 }, { splitS: 24 }] }] },
    ]);
  });

  const actuate = (xml: string) =>
    xml.replace('"static"', '"actuated"').replace('duration="30"', '$& minDur="8" maxDur="45"');
  const toNema = (isCoordinated: boolean) => (xml: string) => {
    const params = Object.entries({
      ring1: '2,4',
      ring2: '2,4',
      barrierPhases: '4,4',
      barrier2Phases: '2,2',
      'coordinate-mode': isCoordinated,
      'total-cycle-length': 60,
    }).map(([key, value]) => `<param key="${key}" value="${value}"/>`);
    const phases = [
      '<phase name="2" state="GrG" duration="30" minDur="8" maxDur="30" yellow="3" red="2"/>',
      '<phase name="4" state="rGr" duration="20" minDur="8" maxDur="20" yellow="3" red="2"/>',
    ];
    return xml
      .replace('"static"', '"NEMA"')
      .replace(/<phase .*(?=<\/tlLogic>)/, [...params, ...phases].join(''));
  };

  test.each([
    ['a fixed-time program that is kept', undefined, false, 'fixed', {}],
    ['an actuated program that is kept', actuate, false, 'actuated', { minGreenS: 8 }],
    ['an actuated program that is replaced', actuate, true, 'fixed', {}],
    [
      'a free NEMA program that is kept',
      toNema(false),
      false,
      'actuated',
      { minGreenS: 8, maxGreenS: 30 },
    ],
    [
      'a free NEMA program that is retimed',
      toNema(false),
      true,
      'actuated',
      { minGreenS: 8, maxGreenS: 35 },
    ],
    ['a coordinated NEMA program', toNema(true), true, 'fixed', {}],
  ])('the district runs %s like SUMO', async (_, edit, isRetimed, control, times) => {
    const { roads, light } = await read(PLAIN, edit);
    const durationsS = light.existing.durationsS.map((s, k) =>
      k === light.adjustable[0] ? s + 5 : s,
    );
    const timing = [isRetimed ? { durationsS, offsetS: 0 } : light.existing];
    const existing = importExistingDistrict({ file: 'town.sumocfg', roads }, [light], timing);
    const [intersection] = buildRetimedDistrict(existing, [light], timing).intersections;
    expect(intersection?.control).toBe(control);
    expect(intersection?.groups[0]).toMatchObject(times);
  });

  test.each([
    ['minimum green', [3, 4, 2, 20, 3, 2]],
    ['amber', [30, 3, 3, 20, 3, 2]],
    ['red clearance', [30, 4, 1, 20, 3, 2]],
  ])('a timing with a shorter %s is refused', async (_, durationsS) => {
    await expect(build(durationsS)).rejects.toThrow('breaks a signal timing rule');
  });

  test('SUMO gets only changed programs, under an id that the scenario does not use', async () => {
    const { roads, light } = await read(PLAIN, (xml) => xml.replace('ID="a"', 'ID="retimed"'));
    expect(formatRetimedPrograms(roads, [light], [light.existing])).not.toContain('tlLogic');
    const shifted = { ...light.existing, offsetS: 9 };
    expect(formatRetimedPrograms(roads, [light], [shifted])).toContain('programID="retimed-2"');
  });
});

test('a light that the import skips is not listed, so that no other light gets its timing', async () => {
  expect((await read('9000 GrG, 4 yry, 9000 rGr, 3 ryr')).light).toBeUndefined();
});
