/**
 * Table-driven tests of the performance measures of an approach, and of how the approaches of an
 * intersection are found.
 */
import { describe, expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import { History } from '../../../visualizer/model/history.ts';
import { computeApproachMeasures } from '../../../visualizer/model/measures/approach-measures.ts';
import { type Approach, findApproaches } from '../../../visualizer/model/measures/approaches.ts';
import { findEndReason } from '../../../visualizer/model/measures/green-ends.ts';
import { PassageReader } from '../../../visualizer/model/measures/passages.ts';

const span = { fromMs: 0, toMs: 100_000 };
const greens: readonly TimeRange[] = [
  { fromMs: 5_000, toMs: 10_000 },
  { fromMs: 30_000, toMs: 50_000 },
];
const passage = (arrivalS: number, leftS?: number) => ({
  arrivalMs: arrivalS * 1000,
  leftMs: leftS === undefined ? undefined : leftS * 1000,
});

describe('arrivals', () => {
  test.each([
    ['before the end of the first green belong to no cycle', 7, []],
    [
      'between two greens count as arrivals on red',
      20,
      [{ atMs: 20e3, inCycleMs: 10e3, isOnGreen: false }],
    ],
    [
      'at the start of a green count as arrivals on green',
      30,
      [{ atMs: 30e3, inCycleMs: 20e3, isOnGreen: true }],
    ],
    [
      'at the end of a green count as arrivals on red',
      50,
      [{ atMs: 50e3, inCycleMs: 0, isOnGreen: false }],
    ],
  ])('%s', (_, atS, expected) => {
    expect(computeApproachMeasures(greens, [passage(atS)], span).arrivals).toEqual(expected);
  });

  test('on green are reported as a fraction of all arrivals', () => {
    const some = [12, 20, 31, 40, 60].map((atS) => passage(atS));
    expect(computeApproachMeasures(greens, some, span).onGreen).toBeCloseTo(2 / 5);
    expect(computeApproachMeasures(greens, [], span).onGreen).toBeUndefined();
  });

  test('during the first green count as on green, unless the lamp is unknown', () => {
    const some = [1, 6, 7, 8, 20].map((atS) => passage(atS));
    const gaps = [{ fromMs: 0, toMs: 2_000 }];
    expect(computeApproachMeasures(greens, some, span, gaps).onGreen).toBeCloseTo(3 / 4);
  });
});

test('delay is averaged over departed vehicles, grouped by minute of arrival', () => {
  const some = [passage(10, 30), passage(20, 19), passage(70, 75), passage(80)];
  const { delays, meanDelayS, waitingCount } = computeApproachMeasures(greens, some, span);
  expect(delays).toEqual([
    { atMs: 0, meanS: 10 },
    { atMs: 60_000, meanS: 5 },
  ]);
  expect(meanDelayS).toBeCloseTo(25 / 3);
  expect(waitingCount).toBe(1);
});

describe('the termination reason of a green', () => {
  const ends = [
    { atMs: 12_000, reason: 'gapOut' as const },
    { atMs: 50_000, reason: 'maxOut' as const },
  ];

  test.each([
    [10_000, 'gapOut'],
    [12_000, 'gapOut'],
    [12_001, undefined],
    [49_000, 'maxOut'],
    [51_000, undefined],
  ] as const)(
    'that ended at %i ms is the reason reported shortly afterwards: %s',
    (endMs, reason) => {
      expect(findEndReason(ends, endMs)).toBe(reason);
    },
  );
});

test('a green has the reason of its own signal group rather than that of its stage', () => {
  const ends = [
    { atMs: 10_001, reason: 'gapOut', group: 'a' },
    { atMs: 10_001, reason: 'forceOff', group: 'b' },
    { atMs: 14_000, reason: 'maxOut' },
  ] as const;
  const reasons = ['a', 'b', 'c'].map((group) => findEndReason(ends, 10_000, [group]));
  expect(reasons).toEqual(['gapOut', 'forceOff', 'maxOut']);
});

describe('a vehicle', () => {
  const approach: Approach = { name: '', groups: [], lanes: [4], lengthM: 200, speedMps: 10 };
  const approaches = [approach];
  /**
   * Builds a history from the lane and position in metres of vehicle 7, with one sample per second.
   */
  const historyOf = (positions: readonly (readonly [lane: number, m: number])[]) =>
    new History({
      name: 'town',
      streets: { intersections: [], links: [] },
      lines: positions.map(([lane, m], k): JournalLine => {
        const counts = { perHour: 0, inside: 0, queue: 0, outside: 0, came: 0, left: 0 };
        const vehicles = [7, lane, m * 10];
        return { t: (k + 1) * 1000, node: 'traffic', kind: 'traffic', ...counts, vehicles };
      }),
    });

  test('has its arrival projected to the stop line at the speed limit, and departs when it leaves the road', () => {
    const history = historyOf([
      [4, 50],
      [4, 100],
      [4, 190],
      [4, 200],
      [5, 3],
    ]);
    // After two seconds, the vehicle is 100 m from the stop line.
    const passed = [[{ arrivalMs: 12_000, leftMs: 4_500 }]];
    expect(new PassageReader().read(history, approaches, { fromMs: 0, toMs: 9_000 })).toEqual(
      passed,
    );
  });

  test('is left out if it was already near the stop line when the time range began', () => {
    const history = historyOf([
      [4, 50],
      [4, 200],
      [4, 200],
      [5, 3],
    ]);
    const span = { fromMs: 2_500, toMs: 9_000 };
    expect(new PassageReader().read(history, approaches, span)).toEqual([[]]);
  });

  test('is counted once when the history is read incrementally', () => {
    const history = historyOf([
      [4, 50],
      [4, 100],
      [4, 190],
      [4, 200],
      [5, 3],
    ]);
    const passages = new PassageReader();
    for (let toMs = 1000; toMs < 9_000; toMs += 500)
      passages.read(history, approaches, { fromMs: 0, toMs });
    expect(passages.read(history, approaches, { fromMs: 0, toMs: 9_000 })[0]).toHaveLength(1);
    expect(passages.read(history, approaches, { fromMs: 12_000, toMs: 13_000 })[0]).toEqual([]);
  });
});

describe('the approaches of an intersection', () => {
  const streets = createDistrict(2);
  const [here] = streets.intersections;
  if (!here) throw new Error('no intersection');
  const neighbour = streets.intersections[1]?.id ?? '';

  test('are its incoming roads in clockwise order, with the signal groups for through traffic', () => {
    const roads = [
      { to: here.id, towards: [-1, 0] as [number, number], lengthM: 200, lanes: [0] },
      { from: neighbour, to: here.id, lengthM: 300, lanes: [1, 2] },
      { to: here.id, towards: [0, 1] as [number, number], lengthM: 200, lanes: [3] },
      { from: here.id, to: neighbour, lengthM: 300, lanes: [4, 5] },
    ];
    expect(findApproaches(streets, roads, here)).toMatchObject([
      { name: 'from the north', groups: ['NS'], lanes: [3] },
      { name: `from the east (${neighbour})`, groups: ['EW'], lanes: [1, 2] },
      { name: 'from the west', groups: ['EW'], lanes: [0] },
    ]);
  });

  test('are its vehicle signal groups if the journal has no roads', () => {
    const names = findApproaches(streets, undefined, here).map(({ name }) => name);
    expect(names).toEqual(['signal group NS', 'signal group EW']);
  });
});
