/**
 * The pedestrians of a Synchro scenario, at a signal with a cycle of 60 s whose side street has no
 * traffic and a green of at most 15 s. With 3,600 calls an hour, somebody arrives in every second.
 * If the walk lasts 5 s in each cycle, 55 of 60 pedestrians wait for 55, 54, … 1 s.
 */
import { describe, expect, test } from 'vitest';
import { placeIntersections } from '../../../formats/sumo/match/place-intersections.ts';
import { mergePrograms } from '../../../formats/sumo/programs/signal-programs.ts';
import { listUsedCrossings } from '../../../formats/sumo/programs/used-crossings.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { buildShownStrip, findGreenPeriods } from '../../../simulation/traffic/lamp-strip.ts';
import { mapRisks } from '../../../studies/comparison/risk-measures.ts';
import { performRun, type StudyOptions } from '../../../studies/comparison/study-run.ts';
import { prepareDrive } from '../../../studies/drive/drive-setup.ts';
import { startScenario } from '../../../studies/drive/simulator/running-scenario.ts';
import { inTemporaryFolder } from '../../../studies/retime-sumo/plain-run.ts';
import { buildScenario, writeScenario } from '../../../studies/scenario/scenario.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';

warnIfSumoMissing('the pedestrians of a Synchro scenario');

const CONTROL_TYPES = { pretimed: 0, free: 2, coordinated: 3 };

interface Signal {
  readonly type: keyof typeof CONTROL_TYPES;
  /** The pedestrian clearances of phase 4, and of the main street's phases 2 and 6. */
  readonly clearanceS: number;
  readonly mainClearanceS?: number;
  /** The cells of `PedCalls` for phases 2, 4, 6 and 8. */
  readonly calls?: string;
}

const formatUtdf = ({
  type,
  clearanceS,
  mainClearanceS = 8,
  calls = '0,3600,0,0',
}: Signal) => `[Network]
RECORDNAME,DATA
Metric,0
[Nodes]
INTID,X,Y
1,0,0
10,-900,0
11,0,900
12,0,-900
13,900,0
[Links]
RECORDNAME,INTID,NB,SB,EB,WB
Up ID,1,12,11,10,13
Distance,1,900,900,900,900
Speed,1,30,30,30,30
[Lanes]
RECORDNAME,INTID,NBT,SBT,EBT,WBT
Lanes,1,1,1,1,1
Phase1,1,8,4,2,6
Volume,1,0,0,100,100
[Timeplans]
RECORDNAME,INTID,DATA
Control Type,1,${CONTROL_TYPES[type]}
Cycle Length,1,60
Offset,1,0
Reference Phase,1,206
Referenced To,1,0
[Phases]
RECORDNAME,INTID,D2,D4,D6,D8
BRP,1,112,212,122,222
MinGreen,1,5,5,5,5
MaxGreen,1,35,15,35,15
Yellow,1,4,4,4,4
AllRed,1,1,1,1,1
VehExt,1,2,2,2,2
Recall,1,3,0,3,0
Walk,1,5,5,5,5
DontWalk,1,${mainClearanceS},${clearanceS},${mainClearanceS},8
PedCalls,1,${calls}
DualEntry,1,1,1,1,1
`;

const writeSignal = async (folder: string, signal: Signal): Promise<string> =>
  writeScenario(folder, await buildScenario(readTables(formatUtdf(signal)), { ids: ['1'] }))
    .scenario;

const PERIOD = { fromMs: 120_000, toMs: 360_000 };

/** Returns the figures of four cycles, and the lengths of the side street's greens. */
const run = (signal: Signal, options: StudyOptions) =>
  inTemporaryFolder(async (folder) => {
    const scenario = await writeSignal(folder, signal);
    const period = { warmUpS: PERIOD.fromMs / 1000, endS: PERIOD.toMs / 1000 };
    let greensS: number[] = [];
    const { figures } = await performRun(
      { file: scenario, options: { ...period, ...options } },
      {
        span: PERIOD,
        onRecording: (recording) => {
          const changes = recording.changesOf('1');
          const side = Object.keys(changes[0]?.lamps ?? {}).filter((id) => /^N-s/.test(id));
          greensS = findGreenPeriods(buildShownStrip(changes, side, PERIOD))
            .filter(({ fromMs, toMs }) => fromMs > PERIOD.fromMs && toMs < PERIOD.toMs)
            .map(({ fromMs, toMs }) => Math.round((toMs - fromMs) / 1000));
        },
      },
    );
    const { meanPedestrianWaitS, longestPedestrianWaitS } = mapRisks(({ figure }) =>
      figure(figures),
    );
    const { riskCounts, unsafe = 0 } = figures;
    expect(unsafe).toBe(0);
    return {
      calls: riskCounts?.pedestrianCalls,
      meanS: meanPedestrianWaitS,
      longestS: longestPedestrianWaitS,
      greensS: [...new Set(greensS)],
    };
  });

/**
 * Follows the existing program as a pedestrian would. A walk begins in the step in which those who
 * wait leave. Returns the crossing of each walk, and the walks whose green ended too early.
 */
const watchWalks = (signal: Signal) =>
  inTemporaryFolder(async (folder) => {
    const { scenario, district } = await prepareDrive(
      await writeSignal(folder, signal),
      {},
      () => {},
    );
    const crossings = mergePrograms(scenario.roads.programs).flatMap(listUsedCrossings);
    const traffic = await startScenario({
      scenario,
      intersections: placeIntersections(district.intersections, scenario.roads),
      pedestrianSeed: 1,
      environment: process.env,
      args: ['--seed', '1'],
    });
    const walks: string[] = [];
    const cuts: string[] = [];
    const clearedS = new Map<string, number>();
    let waiting = new Set<string>();
    for (let fromS = 0; fromS < 1800; fromS++) {
      const { people, states } = await traffic.step();
      const waited = waiting;
      waiting = new Set(people.map(({ group }) => group));
      for (const { id, links, walkS, clearanceS } of crossings) {
        if (waited.has(id) && !waiting.has(id)) {
          walks.push(id);
          clearedS.set(id, fromS + walkS + clearanceS);
        }
        const isGreen = links.some((link) => /g/i.test(states.get('1')?.[link] ?? ''));
        if (!isGreen && fromS < (clearedS.get(id) ?? 0)) cuts.push(`${id} at ${fromS} s`);
      }
    }
    await traffic.close();
    return { walks, cuts };
  });

/**
 * The figures if the pedestrians of each cycle wait for `longestS`, … 2, 1 s. The run ends 40 s before
 * a walk, so the last `longestS - 40` of them wait 40 s less.
 */
const countByHand = (longestS: number) => ({
  calls: 240,
  longestS,
  meanS: expect.closeTo(((4 * longestS * (longestS + 1)) / 2 - 40 * (longestS - 40)) / 240, 5),
});

describe.skipIf(!isInstalled)('the existing program', () => {
  test.each([
    ['calls a phase without traffic, and holds it for walk and clearance', 'coordinated', 8, 13],
    ['holds a green beyond its force-off, and keeps its cycle', 'coordinated', 20, 25],
    ['holds a fixed green for a longer crossing, and catches up', 'pretimed', 20, 25],
  ] as const)('%s', async (_, type, clearanceS, greenS) => {
    expect(await run({ type, clearanceS }, { control: 'filed' })).toEqual({
      ...countByHand(55),
      greensS: [greenS],
    });
  });

  // The main street has a green of 35 s. The side street's crossing needs 25 s beside a green of 15 s.
  test.each([
    ['coordinated', 40, '300,30,60,0'],
    ['coordinated', 20, '300,20,300,0'],
    ['free', 40, '120,120,120,0'],
  ] as const)(
    'ends no %s green before the clearance of a served call, with %d s on the main street',
    async (type, mainClearanceS, calls) => {
      const { walks, cuts } = await watchWalks({ type, clearanceS: 20, mainClearanceS, calls });
      expect(cuts).toEqual([]);
      for (const crossing of ['E-ped', 'N-ped', 'W-ped'])
        expect(walks.filter((id) => id === crossing).length).toBeGreaterThan(5);
    },
  );

  test('walks on recall for as long as the clearance allows', async () => {
    // The green of 15 s leaves 7 s of walk.
    expect(await run({ type: 'pretimed', clearanceS: 8 }, { control: 'filed' })).toEqual({
      ...countByHand(53),
      greensS: [15],
    });
  });

  test('holds a free green beyond its maximum', async () => {
    const { greensS } = await run({ type: 'free', clearanceS: 20 }, { control: 'filed' });
    expect(greensS).toEqual([25]);
  });

  test.each(['free', 'coordinated'] as const)(
    'repeats the walk in a %s green that rests',
    async (type) => {
      const figures = await run({ type, clearanceS: 8, calls: '3600,0,0,0' }, { control: 'filed' });
      // A walk follows the last clearance, every 13 s. Under coordination, the one at second 28 of the
      // cycle does not fit before the force-off at 35, so it starts at 36, 16 s after the last one ended.
      expect(figures).toMatchObject({ greensS: [], longestS: type === 'free' ? 8 : 16 });
    },
  );
});

describe.skipIf(!isInstalled).each([
  ['the import of the network', { fromNetwork: true }],
  ['the import of the Synchro file', {}],
])('nodes that run %s', (_, source) => {
  test('give the same calls the same times under the same timing', async () => {
    const signal = { type: 'coordinated', clearanceS: 8 } as const;
    expect(await run(signal, { control: 'coordinated', ...source })).toEqual({
      ...countByHand(55),
      greensS: [13],
    });
  });

  test('get the calls of the existing program’s seed', async () => {
    const signal = { type: 'coordinated', clearanceS: 20, calls: '0,300,0,0' } as const;
    const countCalls = async (seed: number) =>
      (await run(signal, { control: 'filed', seed, ...source })).calls;
    const own = await run(signal, { control: 'adaptive', seed: 1, ...source });
    expect(own.calls).toBe(await countCalls(1));
    expect(own.calls).not.toBe(await countCalls(2));
    expect(Math.min(...own.greensS)).toBe(25);
  });
});
