/**
 * Tests corridors, signal timing strips and green bands, with table-driven cases and with a
 * simulation that follows its plan.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { createAdHocDistrict } from '../../runtime/district/ad-hoc/district.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import {
  type Corridor,
  type CorridorDirection,
  layOutCorridors,
} from '../../simulation/time-space/corridor.ts';
import {
  computeBands,
  computePlannedBand,
  findLongestBands,
} from '../../simulation/time-space/green-band.ts';
import {
  buildPlannedStrip,
  buildShownStrip,
  findGreenPeriods,
  findLampAt,
  type LampInterval,
  type TimedPlan,
  type TimeRange,
} from '../../simulation/traffic/lamp-strip.ts';
import { History } from '../../visualizer/model/history.ts';
import { createDemoDistrict } from '../../visualizer/sources/districts.ts';
import { SimulationRun } from '../../visualizer/sources/simulation-run.ts';
import { LampRecording } from '../../visualizer/views/time-space/lamp-recording.ts';
import {
  buildTimeSpaceScene,
  computeDisplaySpan,
  computeRecordingStartMs,
  findSchedule,
  type TimeSpaceScene,
} from '../../visualizer/views/time-space/scene.ts';

const spans = (...pairs: [number, number][]): TimeRange[] =>
  pairs.map(([fromMs, toMs]) => ({ fromMs, toMs }));
const pairsOf = (some: readonly TimeRange[]) => some.map(({ fromMs, toMs }) => [fromMs, toMs]);

test.each([
  ['of ad hoc nodes', 'EW', ['EW']],
  ['that no link names as its source', 'EW', undefined],
  ['without a direction in its name', 'main', ['main']],
  ['whose link also takes turning traffic', 'main', ['main', 'NS']],
])('a band begins at a group for two approaches %s', (_, group, fromGroups) => {
  const text = JSON.stringify(createAdHocDistrict(['n1', 'n2', 'n3']), (key, value) => {
    if (key === 'fromGroups') return fromGroups;
    if (key === 'movements' && group !== 'EW') return undefined;
    return value === 'EW' ? group : value;
  });
  const [eastbound, westbound] = layOutCorridors(JSON.parse(text))[0]?.ways ?? [];
  for (const way of [eastbound, westbound])
    expect(way?.stops.map(({ groups }) => groups)).toEqual(Array(3).fill([group]));
  const splits = [
    { stage: 'ew', splitS: 14 },
    { stage: 'ns', splitS: 11 },
  ];
  const intersections = [0, 21.4, 17.9].map((offsetS, k) => ({ id: `x${k + 1}`, offsetS, splits }));
  expect(computePlannedBand(eastbound!, { id: 'p', cycleS: 25, intersections })).toEqual({
    stops: 3,
    widthMs: expect.closeTo(9900, -2),
  });
});

describe('a green band', () => {
  const rows: [string, { greens: TimeRange[]; travelMs: number }[], [number, number][]][] = [
    [
      'of a single intersection equals its green',
      [{ greens: spans([5e3, 9e3]), travelMs: 0 }],
      [[5e3, 9e3]],
    ],
    [
      'spans the whole green if the second green starts when the first vehicle arrives',
      [
        { greens: spans([0, 20e3]), travelMs: 0 },
        { greens: spans([23e3, 43e3]), travelMs: 23e3 },
      ],
      [[0, 20e3]],
    ],
    [
      'is narrowed by a green that starts late and by a green that ends early',
      [
        { greens: spans([0, 20e3]), travelMs: 0 },
        { greens: spans([15e3, 40e3]), travelMs: 10e3 },
        { greens: spans([0, 38e3]), travelMs: 20e3 },
      ],
      [[5e3, 18e3]],
    ],
    [
      'is split in two by an intervening red',
      [
        { greens: spans([0, 30e3]), travelMs: 0 },
        { greens: spans([0, 20e3], [25e3, 60e3]), travelMs: 10e3 },
      ],
      [
        [0, 10e3],
        [15e3, 30e3],
      ],
    ],
    [
      'is empty if the greens do not overlap',
      [
        { greens: spans([0, 10e3]), travelMs: 0 },
        { greens: spans([0, 20e3]), travelMs: 20e3 },
      ],
      [],
    ],
    [
      'is empty if it is too narrow for a vehicle',
      [
        { greens: spans([0, 10e3]), travelMs: 0 },
        { greens: spans([0, 20.9e3]), travelMs: 20e3 },
      ],
      [],
    ],
    ['is empty if an intersection is never green', [{ greens: [], travelMs: 0 }], []],
  ];
  test.each(rows)('%s', (_, passages, bands) => {
    expect(pairsOf(computeBands(passages))).toEqual(bands);
  });

  test('that does not pass through all intersections ends at the last one that it reaches', () => {
    const passages = [
      { greens: spans([0, 20e3]), travelMs: 0 },
      { greens: spans([10e3, 30e3]), travelMs: 10e3 },
      { greens: spans([60e3, 70e3]), travelMs: 20e3 },
    ];
    expect(findLongestBands(passages)).toEqual({ stops: 2, bands: spans([0, 20e3]) });
    expect(findLongestBands(passages.slice(2))).toEqual({ stops: 1, bands: [] });
  });
});

describe('a signal timing strip', () => {
  const { intersections } = createDistrict(3, { shape: 'line' });
  const crossing = intersections[1] as Intersection;
  const plan: Plan = {
    id: 'p',
    cycleS: 60,
    intersections: [
      {
        id: crossing.id,
        offsetS: 10,
        splits: [
          { stage: 'ns', splitS: 25 },
          { stage: 'ew', splitS: 35 },
        ],
      },
    ],
  };
  const strip = (groups: string[], aheadMs: number, span: TimeRange) =>
    buildPlannedStrip(crossing, groups, { plan, aheadMs }, span).map((one) => [
      one.fromMs / 1000,
      one.toMs / 1000,
      one.lamp,
    ]);

  test('for a plan starts at the offset and ends with amber and red clearance', () => {
    expect(strip(['NS'], 0, { fromMs: 0, toMs: 70e3 })).toEqual([
      [0, 10, 'red'],
      [10, 31, 'green'],
      [31, 34, 'amber'],
      [34, 70, 'red'],
    ]);
    expect(strip(['EW'], 0, { fromMs: 35e3, toMs: 95e3 })).toEqual([
      [35, 66, 'green'],
      [66, 69, 'amber'],
      [69, 95, 'red'],
    ]);
  });

  test('for a plan has the half cycle, the flashing green and the red-amber of the intersection', () => {
    const groups = crossing.groups.map((one) => ({ ...one, flashingGreenS: 4, redAmberS: 1 }));
    const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS: 15 }));
    const half = { ...plan, intersections: [{ id: crossing.id, cycleS: 30, offsetS: 0, splits }] };
    const span = { fromMs: 0, toMs: 35e3 };
    const planned = buildPlannedStrip(
      { ...crossing, groups },
      ['NS'],
      { plan: half, aheadMs: 0 },
      span,
    );
    expect(planned.map(({ toMs, lamp }) => [toMs / 1000, lamp])).toEqual([
      [6, 'green'],
      [10, 'flashingGreen'],
      [13, 'amber'],
      [29, 'red'],
      [30, 'redAmber'],
      [35, 'green'],
    ]);
    expect(pairsOf(findGreenPeriods(planned))[0]).toEqual([0, 10e3]);
  });

  test('for a plan is aligned to cluster time', () => {
    expect(strip(['NS'], 4000, { fromMs: 0, toMs: 30e3 })).toEqual([
      [0, 6, 'red'],
      [6, 27, 'green'],
      [27, 30, 'amber'],
    ]);
  });

  test('for several signal groups shows the most permissive lamp', () => {
    expect(strip(['NS', 'EW'], 0, { fromMs: 10e3, toMs: 70e3 })).toEqual([
      [10, 31, 'green'],
      [31, 34, 'amber'],
      [34, 35, 'red'],
      [35, 66, 'green'],
      [66, 69, 'amber'],
      [69, 70, 'red'],
    ]);
  });

  test('is empty if the intersection is not in the plan', () => {
    const other = intersections[0] as Intersection;
    const span = { fromMs: 0, toMs: 60e3 };
    expect(buildPlannedStrip(other, ['NS'], { plan, aheadMs: 0 }, span)).toEqual([]);
  });

  test('for recorded lamps merges consecutive reports in which the signal group did not change', () => {
    const lamps = (NS: Lamp, EW: Lamp) => ({ NS, EW });
    const changes = [
      { atMs: 0, lamps: undefined },
      { atMs: 5, lamps: lamps('red', 'red') },
      { atMs: 10, lamps: lamps('green', 'red') },
      { atMs: 10, lamps: lamps('green', 'red') },
      { atMs: 20, lamps: lamps('amber', 'red') },
      { atMs: 23, lamps: lamps('red', 'greenPermissive') },
    ];
    const shown = buildShownStrip(changes, ['NS'], { fromMs: 2, toMs: 30 });
    expect(shown.map(({ fromMs, toMs, lamp }) => [fromMs, toMs, lamp])).toEqual([
      [5, 10, 'red'],
      [10, 20, 'green'],
      [20, 23, 'amber'],
      [23, 30, 'red'],
    ]);
    const other = buildShownStrip(changes, ['EW'], { fromMs: 2, toMs: 30 });
    expect(pairsOf(findGreenPeriods(other))).toEqual([[23, 30]]);
  });

  test('has no current lamp after the lamps have become unknown', () => {
    const changes = [
      { atMs: 0, lamps: { NS: 'green' } },
      { atMs: 10, lamps: undefined },
    ] as const;
    const findCurrent = (toMs: number) =>
      findLampAt(buildShownStrip(changes, ['NS'], { fromMs: 0, toMs }), toMs);
    expect([5, 20].map(findCurrent)).toEqual(['green', undefined]);
  });
});

describe('corridors', () => {
  const idsOf = ({ stops }: Corridor) => stops.map(({ intersection }) => intersection.id).join(' ');

  test('in a grid are its streets, each listed once, from west to east and from south to north', () => {
    const { intersections, links } = createDistrict(9);
    const found = layOutCorridors({ intersections, links });
    expect(found.map(idsOf).sort()).toEqual([
      'x1 x2 x3',
      'x1 x4 x7',
      'x2 x5 x8',
      'x3 x6 x9',
      'x4 x5 x6',
      'x7 x8 x9',
    ]);
    const [row, column] = ['x4 x5 x6', 'x2 x5 x8'].map((id) => found.find((one) => one.id === id));
    const groupsOf = (way?: CorridorDirection) => way?.stops.map(({ groups }) => groups.join());
    expect(row?.ways.map(({ name }) => name)).toEqual(['eastbound', 'westbound']);
    expect(column?.ways.map(({ name }) => name)).toEqual(['northbound', 'southbound']);
    expect(groupsOf(row?.ways[1])).toEqual(['EW', 'EW', 'EW']);
    expect(groupsOf(column?.ways[0])).toEqual(['NS', 'NS', 'NS']);
  });

  test('on a one-way street have one direction, and end at a sharp bend', () => {
    const at = (id: string, x: number, y: number): Intersection => ({
      ...(createDistrict(1).intersections[0] as Intersection),
      id,
      position: [x, y],
    });
    const link = (from: string, to: string): Link => ({ from, to, lengthM: 100, speedMps: 10 });
    const intersections = [at('a', 0, 0), at('b', 100, 0), at('c', 190, 40), at('d', 190, 140)];
    const links = [link('b', 'a'), link('c', 'b'), link('c', 'd')];
    const found = layOutCorridors({ intersections, links });
    expect(found.map(idsOf)).toEqual(['a b c', 'c d']);
    expect(found[0]?.ways.map(({ name }) => name)).toEqual(['westbound']);
  });

  test('are not found in a district without links', () => {
    const { intersections } = createDistrict(4);
    expect(layOutCorridors({ intersections, links: [] })).toEqual([]);
  });
});

test('lamp durations in the diagram are not distorted by a correction of the host clock', () => {
  const line = (t: number, nowMs: number, main: Lamp): JournalLine => {
    return { t, nowMs, node: 'n1', kind: 'lamps', intersection: 'j', lamps: { main } };
  };
  const lines = [
    line(0, 50_000, 'red'),
    line(5_000, 55_000, 'green'),
    line(20_000, 70_000, 'amber'),
    line(22_800, 73_000, 'red'),
    line(40_000, 90_200, 'green'),
    // The host's monotonic clock jumps back here, as it does after a reboot.
    line(90_000, 10_000, 'red'),
  ];
  const span = { fromMs: 0, toMs: 100_000 };
  const history = new History({ name: 'town', streets: { intersections: [], links: [] }, lines });
  const strip = buildShownStrip(
    new LampRecording().read(history, span).get('j') ?? [],
    ['main'],
    span,
  );
  const lasted = strip.map(({ lamp, fromMs, toMs }) => `${lamp} ${toMs - fromMs}`);
  expect(lasted.slice(0, 5)).toEqual([
    'red 5000',
    'green 15000',
    'amber 3000',
    'red 17200',
    'green 49800',
  ]);
});

describe('the bundled arterial district', () => {
  /**
   * A time at which the plan from the district file has been active for a while, and no other plan
   * has replaced it yet.
   */
  const FILE_PLAN_ACTIVE_MS = 330_000;
  let scene: TimeSpaceScene;
  let history: History;
  let corridor: Corridor;
  beforeAll(async () => {
    const run = new SimulationRun({ seed: 5, district: createDemoDistrict('arterial') });
    history = new History(run.snapshot);
    await run.run(430_000);
    history.append(run.takeLines());
    corridor = layOutCorridors(history.at(FILE_PLAN_ACTIVE_MS).streets)[0] as Corridor;
    scene = buildScene(FILE_PLAN_ACTIVE_MS, new LampRecording());
  });
  const buildScene = (
    nowMs: number,
    recording: LampRecording,
    district = history.at(nowMs),
  ): TimeSpaceScene => {
    const span = computeDisplaySpan(nowMs, 3, findSchedule(district)?.plan);
    const known = { fromMs: computeRecordingStartMs(span, corridor), toMs: nowMs };
    const changes = recording.read(history, known);
    return buildTimeSpaceScene({
      corridor,
      changes,
      district,
      nowMs,
      lastMs: history.lastMs,
      cycles: 3,
    });
  };

  test('forms one corridor, whose through groups are the signal groups of the straight lanes', () => {
    const [up, down] = corridor.ways.map(({ stops }) => stops.map(({ groups }) => groups.join()));
    expect(up).toEqual(['W-s', 'W-sr', 'W-sr', 'W-s', 'W-sr', 'W-s']);
    expect(down).toEqual(['E-s', 'E-sr', 'E-s', 'E-sr', 'E-s', 'E-s']);
    expect(corridor.stops.at(-1)?.distanceM).toBe(1900);
  });

  test.each([
    ['eastbound', 0],
    ['westbound', 1],
  ])('achieves the %s green band of its plan', (_, index) => {
    const way = scene.ways[index];
    const plan = scene.schedule?.plan as Plan;
    expect(way && computePlannedBand(way.way, plan).stops).toBe(6);
    const widthMs = way?.planned?.widthMs ?? 0;
    expect(widthMs).toBeGreaterThan(17_000);
    expect(Math.abs((way?.measuredMs ?? 0) - widthMs)).toBeLessThan(500);
    expect(way?.bands.filter(({ isWhole }) => isWhole).length).toBeGreaterThan(2);
  });

  test.each([
    [5, true],
    [6, false],
  ])('with %i of six signals free, cycle starts are marked: %s', (freeCount, isMarked) => {
    const configured = scene.schedule?.plan as Plan;
    const intersections = configured.intersections.map((one, k) => ({
      ...one,
      free: k < freeCount,
    }));
    const plan = { plan: { ...configured, intersections }, sinceMs: 0 };
    const district = { ...history.at(FILE_PLAN_ACTIVE_MS), plan };
    const { cycleStarts } = buildScene(FILE_PLAN_ACTIVE_MS, new LampRecording(), district);
    expect(cycleStarts.length > 0).toBe(isMarked);
  });

  test('has nodes that agree on cluster time, which is the time base of the plan', () => {
    const { nodes, plan } = history.at(FILE_PLAN_ACTIVE_MS);
    const aheads = [...nodes.values()].map(({ groupAheadMs }) => groupAheadMs ?? Number.NaN);
    expect(aheads).toHaveLength(6);
    expect(Math.max(...aheads) - Math.min(...aheads)).toBeLessThan(20);
    expect(plan?.plan.cycleS).toBe(70);
    expect(plan?.sinceMs).toBeLessThan(10_000);
  });

  test('shows the planned lamp sequence for every signal group', () => {
    const span = { fromMs: 220_000, toMs: FILE_PLAN_ACTIVE_MS };
    const changes = new LampRecording().read(history, span);
    const schedule = scene.schedule as TimedPlan;
    const lampAt = (strip: readonly LampInterval[], ms: number) =>
      strip.find(({ fromMs, toMs }) => fromMs <= ms && ms < toMs)?.lamp;
    for (const { intersection } of corridor.stops) {
      for (const { id } of intersection.groups) {
        const shown = buildShownStrip(changes.get(intersection.id) ?? [], [id], span);
        const planned = buildPlannedStrip(intersection, [id], schedule, span);
        const mismatches: unknown[] = [];
        for (let ms = span.fromMs; ms < span.toMs; ms += 500) {
          const lamp = lampAt(shown, ms);
          const near = [-300, 0, 300].map((by) => lampAt(planned, ms + by));
          if (!near.includes(lamp)) mismatches.push([intersection.id, id, ms, lamp, near]);
        }
        expect(mismatches).toEqual([]);
      }
    }
  });

  test('produces the same diagram whether the journal is read incrementally or all at once', () => {
    const recording = new LampRecording();
    for (const nowMs of [300_000, 300_200, 311_000, 360_000]) buildScene(nowMs, recording);
    for (const nowMs of [420_000, 250_000, 250_100]) {
      expect(buildScene(nowMs, recording)).toEqual(buildScene(nowMs, new LampRecording()));
    }
  });

  test('is read to the end of the journal, and reading continues when more lines arrive', () => {
    const opening = history.toSnapshot();
    const { lines = [] } = opening;
    const arriving = new History({ ...opening, lines: lines.slice(0, lines.length >> 1) });
    const recording = new LampRecording();
    const span = { fromMs: 100_000, toMs: 430_000 };
    recording.read(arriving, span);
    arriving.append(lines.slice(lines.length >> 1));
    expect(recording.read(arriving, span)).toEqual(new LampRecording().read(history, span));
  });
});
