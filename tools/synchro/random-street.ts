/**
 * Generates the UTDF file of a coordinated street from a seed. The seed's remainder by 8 fixes the
 * number of signals and the traffic that turns in, so consecutive seeds cover all combinations.
 */
import { mod, sumOf } from '../../protocol/arithmetic.ts';
import { createRandom, type Random } from '../../simulation/district/random.ts';

/** Streets with two or three signals on which the search is compared with single cycles. */
export const SEARCH_SEEDS = [1000, 1001, 1004, 1005, 1008, 1013];

const FEET_PER_S_PER_MPH = 5280 / 3600;
const LANE_VPH = 1750;
const ARROW_SPLIT_S = 16;
const SIDE_SPLIT_MIN_S = 29;

export const describeStreet = (seed: number) => ({
  signals: 2 + (seed % 4),
  hasHeavyTurns: seed % 8 >= 4,
});

export const generateRandomStreet = (seed: number): string => {
  const random = createRandom(seed, 'street');
  const { signals, hasHeavyTurns } = describeStreet(seed);
  const ids = Array.from({ length: signals }, (_, k) => k + 1);
  const cycleS = random.pick([90, 100, 110, 120, 130]);
  const speedMph = random.pick([30, 35, 40, 45]);
  const control = random.pick([0, 3]);
  const gapsFt = [900, ...ids.slice(1).map(() => 700 + 50 * random.below(31)), 900];
  const positionFt = (id: number) => sumOf(gapsFt.slice(0, id));
  const volumes = drawVolumes(random, signals, hasHeavyTurns);
  const arrows = ids.map(() => random.chance(0.5));
  // The existing offsets give a wave to the east, a wave to the west, or none.
  const wave = random.pick([1, 1, -1, 0]);
  const offsetsS = ids.map((id) =>
    wave === 0
      ? random.below(cycleS)
      : Math.round((wave * positionFt(id)) / (speedMph * FEET_PER_S_PER_MPH)) + random.below(7),
  );
  const table = (title: string, columns: string, rowsOf: (id: number, k: number) => object) => [
    `[${title}]`,
    `RECORDNAME,INTID,${columns}`,
    ...ids.flatMap((id, k) =>
      Object.entries(rowsOf(id, k)).map(([record, cells]) => `${record},${id},${cells}`),
    ),
  ];
  return [
    '[Network]\nRECORDNAME,DATA\nMetric,0\n[Nodes]\nINTID,X,Y',
    `90,0,0\n91,${sumOf(gapsFt)},0`,
    ...ids.flatMap((id) => [0, 700, -700].map((y, k) => `${id + 100 * k},${positionFt(id)},${y}`)),
    ...table('Links', 'NB,SB,EB,WB', (id, k) => ({
      Name: `Avenue ${id},Avenue ${id},Main Street,Main Street`,
      'Up ID': [200 + id, 100 + id, id - 1 || 90, id < signals ? id + 1 : 91],
      Distance: [700, 700, gapsFt[k], gapsFt[id]],
      Speed: [25, 25, speedMph, speedMph],
    })),
    ...table('Lanes', 'NBL,NBT,NBR,SBL,SBT,SBR,EBL,EBT,EBR,WBL,WBT,WBR', (_, k) => ({
      Lanes: '1,1,0,1,1,0,1,2,0,1,2,0',
      Shared: ',2,,,2,,,2,,,2,',
      Storage: '200,,,200,,,250,,,250,,',
      Phase1: arrows[k] ? ',8,,,4,,5,2,,1,6,' : ',8,,,4,,,2,,,6,',
      PermPhase1: arrows[k] ? '8,,,4,,,,,,,,' : '8,,,4,,,2,,,6,,',
      'Allow RTOR': Array(12).fill(0),
      Volume: Object.values(volumes[k] ?? {}).flat(),
      // SUMO's demand is even over the hour, so the analysis gets no peak either.
      PHF: Array(12).fill(1),
      HeavyVehicles: Array(12).fill(2),
    })),
    ...table('Timeplans', 'DATA', (_, k) => ({
      'Control Type': control,
      'Cycle Length': cycleS,
      'Lock Timings': 0,
      Offset: mod(offsetsS[k] ?? 0, cycleS),
      'Reference Phase': 206,
      'Referenced To': 0,
    })),
    ...table('Phases', 'D1,D2,D3,D4,D5,D6,D7,D8', (_, k) =>
      describePhases(volumes[k], { cycleS, hasArrows: arrows[k] ?? false }),
    ),
    '',
  ].join('\n');
};

/** The left, through and right volumes of each approach. */
type Volumes = Record<'nb' | 'sb' | 'eb' | 'wb', [number, number, number]>;

/** What leaves one signal arrives at the next, and about as much turns off as turns in. */
const drawVolumes = (random: Random, signals: number, hasHeavyTurns: boolean): Volumes[] => {
  const draw = (min: number, max: number) => Math.round(random.between(min, max));
  const drawSide = (): Volumes['nb'] =>
    hasHeavyTurns
      ? [draw(40, 90), draw(40, 140), draw(120, 320)]
      : [draw(15, 45), draw(60, 300), draw(15, 50)];
  const all = Array.from(
    { length: signals },
    (): Volumes => ({ nb: drawSide(), sb: drawSide(), eb: [0, 0, 0], wb: [0, 0, 0] }),
  );
  for (const [main, right, left, street] of [
    ['eb', 'nb', 'sb', all],
    ['wb', 'sb', 'nb', all.toReversed()],
  ] as const) {
    const usualVph = main === 'eb' ? draw(600, 1150) : draw(400, 900);
    let arrivingVph = usualVph;
    for (const signal of street) {
      const leftVph = draw(25, 80);
      const rightVph = draw(20, 50) + Math.round(0.7 * Math.max(0, arrivingVph - usualVph));
      signal[main] = [leftVph, arrivingVph - leftVph - rightVph, rightVph];
      arrivingVph = signal[main][1] + signal[right][2] + signal[left][0];
    }
  }
  return all;
};

/** Shares the green between the two streets in proportion to their busiest lanes. */
const describePhases = (
  volumes: Volumes | undefined,
  { cycleS, hasArrows }: { cycleS: number; hasArrows: boolean },
) => {
  const { nb = [], sb = [], eb = [], wb = [] } = volumes ?? {};
  const measureLoad = (approaches: number[][], lanes: number) =>
    Math.max(...approaches.map((one) => sumOf(one.slice(1)))) / (lanes * LANE_VPH);
  const [side, main] = [measureLoad([nb, sb], 1), measureLoad([eb, wb], 2)];
  const sharedS = cycleS - (hasArrows ? ARROW_SPLIT_S : 0);
  const sideS = Math.max(SIDE_SPLIT_MIN_S, Math.round((sharedS * side) / (side + main)));
  const row = (arrow: number | '', through: number | '', cross: number | '') => {
    const ring = [hasArrows ? arrow : '', through, '', cross];
    return [...ring, ...ring];
  };
  return {
    BRP: '111,112,211,212,121,122,221,222',
    MinGreen: row(5, 15, 8),
    MaxGreen: row(ARROW_SPLIT_S - 5, sharedS - sideS - 6, sideS - 6),
    Yellow: row(3, 4, 4),
    AllRed: row(2, 2, 2),
    VehExt: row(2, 3, 3),
    Recall: row(0, 3, 0),
    Walk: row('', 7, 7),
    DontWalk: row('', 11, 16),
    PedCalls: row('', '', 0),
    DualEntry: row(0, 1, 1),
  };
};
