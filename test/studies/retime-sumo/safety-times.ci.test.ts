/** Safety times survive export and retiming, and the timing sheet states them. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { validateImport } from '../../../formats/import/import-result.ts';
import { exportPrograms } from '../../../formats/sumo/export/export-programs.ts';
import { importNetwork } from '../../../formats/sumo/import/import-network.ts';
import { indexSignals } from '../../../formats/sumo/match/signal-links.ts';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { findShortestGreenS } from '../../../formats/sumo/programs/phase-runs.ts';
import { formatProgramFile } from '../../../formats/sumo/programs/program-file.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { readActuatedControllers } from '../../../formats/synchro/utdf/actuation.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { DistrictFile, Intersection } from '../../../protocol/district/district.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { formatBaselinePrograms } from '../../../studies/drive/simulator/baseline-programs.ts';
import { findUnkeptTimes } from '../../../studies/drive/unkept-times.ts';
import {
  type ExistingLight,
  listExistingLights,
} from '../../../studies/retime-sumo/existing-lights.ts';
import {
  buildRetimedDistrict,
  importExistingDistrict,
} from '../../../studies/retime-sumo/retimed-district.ts';
import { splitOf } from '../../../studies/retime-sumo/ring-timing.ts';
import { cycleOf, type LightTiming } from '../../../studies/retime-sumo/timing.ts';
import { buildTimingSheet } from '../../../studies/retime-sumo/timing-sheet.ts';
import { listViolations, startBench } from '../../../tools/synchro/controller-bench.ts';
import { buildJoinedNetwork, ONE_WAY } from '../../formats/sumo/import/joined-sketch.ts';
import { buildNetwork } from '../../formats/sumo/import/network-sketch.ts';

/** Gives every light its shortest cycle, and returns the first with its sheet. */
const shorten = async (xml: string) => {
  const scenario = { file: 'town.sumocfg', roads: await readSumoNetwork([xml]) };
  const lights = listExistingLights(scenario.roads);
  const timings = lights.map(({ minimumsS }) => ({ durationsS: minimumsS, offsetS: 0 }));
  const district = buildRetimedDistrict(
    importExistingDistrict(scenario, lights, timings),
    lights,
    timings,
  );
  const retimed = {
    light: lights[0] as ExistingLight,
    timing: timings[0] as LightTiming,
    before: importExistingDistrict(scenario, lights).intersections[0] as Intersection,
    after: district.intersections[0] as Intersection,
  };
  return {
    ...retimed,
    district,
    sheet: buildTimingSheet([retimed])
      .map((row) => Object.values(row).join())
      .join('\n'),
  };
};

const withParam = (xml: string, key: string, value: string) =>
  xml.replace('</tlLogic>', `<param key="greenwave.${key}" value="${value}"/>$&`);

describe('an exported Synchro controller', () => {
  const read = (path: string) =>
    readFileSync(new URL(`../../formats/${path}`, import.meta.url), 'utf8');
  const [streets, utdf] = [
    read('sumo/export/main-street.net.xml'),
    read('synchro/main-street.csv'),
  ];
  const controllers = readActuatedControllers(utdf);
  const phases = controllers.get('1')?.phases ?? [];
  const exportAs = async (type: 'static' | 'NEMA') => {
    const { intersections } = importUtdf(utdf, { name: 'main' }).district;
    const { programs } = exportPrograms(
      intersections,
      await readSumoNetwork([streets]),
      type === 'NEMA' ? controllers : undefined,
    );
    return shorten(streets.replace('</net>', `${formatProgramFile(programs)}</net>`));
  };

  test('keeps its minimum greens, walks and pedestrian clearances on fixed times', async () => {
    const [
      { light, timing },
      {
        light: { rings },
      },
    ] = [await exportAs('static'), await exportAs('NEMA')];
    expect(cycleOf(timing)).toBeLessThan(cycleOf(light.existing));
    expect(phases.some(({ walkS }) => walkS > 0)).toBe(true);
    for (const [k, { minGreenS, walkS, flashingDontWalkS }] of phases.entries()) {
      const link = rings?.program.phases[k]?.state.indexOf('G') ?? -1;
      const greenS = (one: LightTiming) => findShortestGreenS(light.toSumo(one).phases, link);
      expect(greenS(timing)).toBeGreaterThanOrEqual(
        Math.min(greenS(light.existing), Math.max(minGreenS, walkS + flashingDontWalkS)),
      );
    }
  });

  test.each(['static', 'NEMA'] as const)(
    'keeps its crossings as minimum greens through a retiming and a second export: %s',
    async (type) => {
      const [{ after }, { light }] = [await exportAs(type), await exportAs('NEMA')];
      const [again] = exportPrograms([after], await readSumoNetwork([streets])).programs;
      for (const [k, phase] of phases.entries()) {
        const link = light.rings?.program.phases[k]?.state.indexOf('G') ?? -1;
        const greenS = phase.splitS - phase.amberS - phase.redClearanceS;
        expect(again?.stated?.minGreensS?.[link]).toBeGreaterThanOrEqual(
          Math.min(greenS, phase.walkS + phase.flashingDontWalkS),
        );
      }
    },
  );

  test('keeps them as a dual-ring program, whose rings add up under any timing', async () => {
    const { light, sheet } = await exportAs('NEMA');
    expect(sheet).toMatch(/^1,phase 2,split,.*ring 1/m);
    expect(light.toSumo({ ...light.existing })).toEqual(light.rings?.program);
    const property = fc.property(
      fc.array(fc.nat(15), { minLength: light.minimumsS.length }),
      (extraS) => {
        const durationsS = light.minimumsS.map((s, k) =>
          light.adjustable.includes(k) ? s + (extraS[k] ?? 0) : s,
        );
        const program = light.toSumo({ durationsS, offsetS: 0 });
        const splitsS = program.phases.map(splitOf);
        for (const [k, phase] of phases.entries()) {
          const neededS =
            Math.max(phase.minGreenS, phase.walkS + phase.flashingDontWalkS) +
            phase.amberS +
            phase.redClearanceS;
          expect(splitsS[k]).toBeGreaterThanOrEqual(Math.min(phase.splitS, neededS));
        }
        const sumS = (ring: number, barrier: number) =>
          sumOf(
            splitsS.filter((_, k) => phases[k]?.ring === ring && phases[k].barrier === barrier),
          );
        for (const barrier of [1, 2]) expect(sumS(1, barrier)).toBeCloseTo(sumS(2, barrier));
        expect(sumS(1, 1) + sumS(1, 2)).toBeCloseTo(
          Number(program.params?.get('total-cycle-length')),
        );
        expect(light.convert({ durationsS, offsetS: 0 })).toHaveProperty('program');
      },
    );
    fc.assert(property, { seed: 1, numRuns: 10 });
  });
});

describe('a stated crossing that no vehicle green covers', () => {
  test.each([
    ['a pedestrian-only phase', '30 GrG, 3 yry, 2 rrr, 25 rrr, 20 rGr, 3 ryr, 2 rrr', 25],
    ['a phase with only an overlap', '30 GrG, 3 yrG, 2 rrG, 25 rrG, 20 rGG, 3 ryy, 2 rrr', 25],
    ['a green, with its amber', '30 GrG, 3 yry, 2 rrr, 23 rGr, 3 ryr, 2 rrr', 23],
  ])('keeps its time in %s', async (_, program, keptS) => {
    const network = buildNetwork({ links: ['W>E s', 'N>S s', 'E>N r'], foes: ['0-1'], program });
    const xml = withParam(network, 'crossing:3:west', '7 18');
    const { light, timing } = await shorten(xml);
    expect(timing.durationsS[3]).toBe(keptS);
    expect(cycleOf(timing)).toBeLessThan(cycleOf(light.existing));

    const options = { name: 'town', redClearanceS: 0 };
    const { district, warnings } = importNetwork(await readSumoNetwork([xml]), options);
    expect(district.intersections).toMatchObject([
      { control: 'fixed', programs: [{ timetable: { cycleS: cycleOf(light.existing) } }] },
    ]);
    expect(warnings[0]?.message).toMatch(/crossing west, so it gets a signal group/);
  });

  const build = (program: string) =>
    buildNetwork({ links: ['W>E s', 'N>S s', 'E>N r'], foes: ['0-1'], program });
  const buildNema = (...greens: [state: string, greenS: number][]) => {
    const params = Object.entries({
      ring1: '1,2,4',
      ring2: '1,2,4',
      barrierPhases: '4,4',
      barrier2Phases: '2,2',
    }).map(([key, value]) => `<param key="${key}" value="${value}"/>`);
    const phases = greens.map(
      ([state, s], k) =>
        `<phase name="${2 ** k}" state="${state}" duration="${s}" minDur="5" maxDur="${s}" yellow="3" red="2"/>`,
    );
    return build('1 rrr')
      .replace('"static"', '"NEMA"')
      .replace(/<phase .*?>/, [...params, ...phases].join(''));
  };
  const load = async (xml: string, keepsExistingTimes = false) => {
    const roads = await readSumoNetwork([xml]);
    const imported = importNetwork(roads, { name: 'town', keepsExistingTimes });
    return { roads, ...validateImport('town', imported) };
  };

  const expectWholeTimes = (district: DistrictFile) => {
    expect(district.intersections[0]?.groups.at(-1)).toMatchObject({ minGreenS: 7, amberS: 18 });
    const bench = startBench(district, 'light', 'fixed');
    bench.advance(900_000);
    const countGreens = (id: string) =>
      bench.changes.filter(
        ({ lamps }, k) => lamps[id] === 'green' && bench.changes[k - 1]?.lamps[id] !== 'green',
      ).length;
    expect(countGreens('west')).toBeGreaterThanOrEqual(Math.max(5, countGreens('W-s') - 1));
    expect(listViolations(bench)).toEqual([]);
  };

  describe.each([
    ['30 GrG, 3 yry, 2 rrr, 22 rrr, 20 rGr, 3 ryr, 2 rrr', 3],
    ['30 GrG, 3 yry, 2 rrr, 8 rrr, 20 rGr, 3 ryr, 2 rrr', 17],
    ['30 GrG, 3 yry, 2 rrr, 20 rGr, 3 ryr, 2 rrr', 3],
  ])('gets its whole walk and clearance in every cycle of %s', (program, missingS) => {
    const xml = withParam(build(program), 'crossing:3:west', '7 18');

    test('after an import', async () => expectWholeTimes((await load(xml)).district));
    test('as filed', async () => expectWholeTimes((await load(xml, true)).district));
    test('after a retiming, which says what is missing', async () => {
      const { light, district } = await shorten(xml);
      expectWholeTimes(district);
      expect(light.keptBecause).toContain(`crossing west; lengthen its phases by ${missingS} s`);
    });
  });

  test.each([
    ['a fixed-time program', build('30 GrG, 3 yry, 2 rrr, 15 rGr, 3 ryr, 2 rrr'), 3],
    ['a NEMA program', buildNema(['GrG', 30], ['rrG', 10], ['rGr', 15]), 2],
  ])('stays on call with its whole times when %s is retimed', async (_, network, phase) => {
    const xml = withParam(network, `crossingOnCall:${phase}:west`, '7 18');
    const { light, timing, after } = await shorten(xml);
    expect(cycleOf(timing)).toBeLessThan(cycleOf(light.existing));
    expect(findShortestGreenS(light.toFixedTime(timing).phases, 1)).toBe(15);
    expect(after.groups.at(-1)).toMatchObject({
      id: 'west',
      minGreenS: 7,
      amberS: 18,
      onCall: true,
    });
    expect(after.stages.filter(({ green }) => green.includes('west'))).toMatchObject([
      { green: ['N-s', 'west'] },
    ]);
  });

  describe.each([
    ['pedestrian-only', build('30 GrG, 3 yry, 2 rrr, 25 rrr, 20 rGr, 3 ryr, 2 rrr'), 3],
    ['first phase', build('25 rrr, 20 rGr, 3 ryr, 2 rrr, 30 GrG, 3 yry, 2 rrr'), 0],
    ['overlap', build('30 GrG, 3 yrG, 2 rrG, 25 rrG, 20 rGG, 3 ryy, 2 rrr'), 3],
    ['NEMA, pedestrian-only', buildNema(['GrG', 30], ['rrr', 30], ['rGr', 20]), 1],
    ['NEMA, overlap', buildNema(['GrG', 30], ['rrG', 30], ['rGr', 20]), 1],
  ])('%s', (_, network, phase) => {
    const xml = withParam(network, `crossing:${phase}:west`, '7 18');

    test('survives repeated export, import and retiming', async () => {
      const { roads, district } = await load(xml);
      const retimeExport = async (intersection: Intersection) => {
        const { programs, warnings } = exportPrograms([intersection], roads);
        expect(warnings).toEqual([]);
        const { light, after } = await shorten(
          network.replace(/<tlLogic.*<\/tlLogic>/, formatProgramFile(programs)),
        );
        expect(light.keptBecause).toBeUndefined();
        return after;
      };
      const imported = district.intersections[0] as Intersection;
      const { after } = await shorten(xml);
      for (const one of [
        imported,
        after,
        await retimeExport(imported),
        await retimeExport(after),
      ]) {
        expect(one.groups.at(-1)).toMatchObject({ id: 'west', minGreenS: 7, amberS: 18 });
        expect(one.programs?.[0]?.timetable?.greens).toHaveProperty('west');
        expect(one.intergreensS).toMatchObject({ 'W-s': { west: 5 } });
        expect(one.conflicts).toContainEqual(['N-s', 'west']);
      }
    });

    test('is not cut by a preemption', async () => {
      let lamps: Lamps = {};
      const simulation = createSimulation({
        seed: 1,
        district: withDefaults((await load(xml)).district),
        shown: (shown) => {
          lamps = shown.lamps;
        },
      });
      const awaitGreen = async (...groups: string[]) => {
        while (!groups.some((id) => lamps[id] === 'green') && simulation.now() < 400_000)
          await simulation.run(simulation.now() + 500);
        return simulation.now() / 1000;
      };
      simulation.start();
      await awaitGreen('N-s');
      const startS = await awaitGreen('west');
      simulation.node('n1').propose({
        kind: 'preempt.call',
        id: 'engine',
        intersection: 'light',
        group: 'W-s',
        forS: 60,
      });
      expect((await awaitGreen('W-s', 'N-s')) - startS).toBeGreaterThanOrEqual(7 + 17.5);
      expect(lamps['W-s']).toBe('green');
      expect(simulation.violations).toEqual([]);
    });
  });

  test('causes a warning if its phase does not exist', async () => {
    const { warnings } = await load(
      withParam(build('30 GrG, 3 yry, 20 rGr, 3 ryr'), 'crossing:9:west', '7 18'),
    );
    expect(warnings[0]?.message).toMatch(/cannot guarantee the 25 s of crossing west/);
  });
});

describe('a stated crossing outside a retiming', () => {
  const load = async (program: string) => {
    const xml = buildNetwork({ links: ['W>E s', 'N>S s', 'E>N r'], foes: ['0-1'], program });
    const roads = await readSumoNetwork([withParam(xml, 'crossing:3:west', '7 18')]);
    return { roads, ...importNetwork(roads, { name: 'town' }).district };
  };
  const covered = '30 GrG, 3 yry, 2 rrr, 40 rGr, 3 ryr, 2 rrr';
  const uncovered = '30 GrG, 3 yrG, 2 rrG, 25 rrG, 20 rGG, 3 ryy, 2 rrr';

  test.each([
    [covered, 'state="rGr" minDur="25"'],
    [uncovered, '<phase duration="27" state="rrG"/>'],
  ])('keeps its time under sumo-actuated: %s', async (program, phase) => {
    const xml = formatBaselinePrograms((await load(program)).roads, { control: 'sumo-actuated' });
    expect(xml).toContain(phase);
  });

  test.each([
    [covered, /minimum green of 5 s.* need 25 s/],
    [uncovered, /25 s of crossing west/],
  ])('causes a warning if an edited district drops it: %s', async (program, message) => {
    const { roads, intersections } = await load(program);
    const edited = intersections.map((one) => ({
      ...one,
      control: 'adaptive' as const,
      groups: one.groups.map((group) => ({ ...group, minGreenS: 5 })),
    }));
    expect(findUnkeptTimes(intersections, roads, indexSignals(roads))).toEqual([]);
    expect(findUnkeptTimes(edited, roads, indexSignals(roads))[0]?.message).toMatch(message);
  });
});

describe('an intergreen across another stage', () => {
  const buildDividedRoad = (distanceM: number) =>
    buildJoinedNetwork({
      ...ONE_WAY,
      nodes: { ...ONE_WAY.nodes, B: [distanceM, 0], S: [distanceM, -100], Q: [distanceM, 100] },
    });

  test.each([
    [20, 5],
    [108, 13],
    [400, 30],
  ])('over %d m leaves that stage %d s', async (distanceM, greenS) => {
    const { timing, sheet } = await shorten(buildDividedRoad(distanceM));
    expect(timing.durationsS.slice(3, 6)).toEqual([greenS, 3, 2]);
    expect(/intergreen to S\w*-s,40,\d+,inferred/.test(sheet)).toBe(greenS < 30);
  });

  test('covers the length of a winding road', async () => {
    const xml = buildDividedRoad(20).replace('length="6"', 'length="400"');
    expect((await shorten(xml)).timing.durationsS[3]).toBe(30);
  });

  test('does not shrink if it is stated', async () => {
    const { timing } = await shorten(withParam(buildDividedRoad(20), 'intergreens:0', '0 0 0 40'));
    expect(timing.durationsS[3]).toBe(30);
  });
});

describe('the sheet', () => {
  const build = (program: string) =>
    buildNetwork({ links: ['W>E s', 'N>S s', 'E>N r'], foes: ['0-1'], program });
  const OVERLAP = build('30 GrG, 3 yrG, 2 rrG, 20 rGG, 3 ryG, 2 rrG');

  test('states a red clearance during which another signal is green', async () => {
    const { sheet } = await shorten(OVERLAP);
    expect(sheet).toContain('W-s,red clearance,2,2');
    expect(sheet).not.toContain('no red clearance');
  });

  test('states both ambers of a protected-permissive turn', async () => {
    const program = '10 Gr, 3 yr, 1 rr, 30 gG, 4.5 yy, 2 rr';
    const { sheet } = await shorten(
      buildNetwork({ links: ['W>N l', 'E>W s'], foes: ['0-1'], program }),
    );
    expect(sheet).toContain('W-l,amber,3,3');
    expect(sheet).toContain('W-l,amber after permissive green,4.5,4.5');
  });

  test('warns of a missing red clearance', async () => {
    expect((await shorten(build('30 GrG, 3 yrG, 20 rGG, 3 ryG'))).sheet).toContain(
      'no red clearance',
    );
  });

  test('tells a stated minimum green from an assumed one', async () => {
    const { sheet } = await shorten(withParam(OVERLAP, 'minGreens', '12 0 0'));
    expect(sheet).toContain('W-s,minimum green,12,12,\n');
    expect(sheet).toContain('N-s,minimum green,5,5,assumed');
  });

  test('flags a green that is already too short for its crossing, and keeps it', async () => {
    const { sheet } = await shorten(withParam(OVERLAP, 'crossing:3:west', '7 18'));
    expect(sheet).toContain('crossing west,available time,20,20,needs 25 s');
    expect(sheet).toMatch(/WARNING.*too short for walk/);
  });

  test.each([
    ['7 10', 17, false],
    ['7 18', 20, true],
  ])(
    'a crossing of %s s beside a green of 20 s gives a minimum of %d s; warning: %s',
    async (times, minS, warns) => {
      const xml = withParam(OVERLAP, 'crossing:3:west', times);
      expect((await shorten(xml)).sheet).toContain(`N-s,minimum green,${minS},${minS}`);
      const { warnings } = importNetwork(await readSumoNetwork([xml]), { name: 'town' });
      expect(warnings.some(({ message }) => message.includes('crossing west'))).toBe(warns);
    },
  );

  test('has the names of streets and phases', async () => {
    const { sheet } = await shorten(
      OVERLAP.replace('id="W-in-C"', '$& name="Oak Street"').replace(
        'duration="30"',
        '$& name="main"',
      ),
    );
    expect(sheet).toContain('program,streets,,,Oak Street');
    expect(sheet).toContain('interval 1,duration,30,5,main;');
  });

  test.each([
    ['minGreens', '12,5'],
    ['minGreen', '12'],
    ['crossing:0:west', '7'],
  ])('is not written if the parameter %s is “%s”', async (key, value) => {
    await expect(shorten(withParam(OVERLAP, key, value))).rejects.toThrow(/^line \d+: greenwave\./);
  });
});
