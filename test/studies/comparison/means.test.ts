/** The means and tables of a traffic study, from fixed results. */
import { describe, expect, it } from 'vitest';
import {
  compareWithBaseline,
  computeMeans,
  type StudyRow,
} from '../../../studies/comparison/means.ts';
import { compareRuns } from '../../../studies/comparison/single-comparison.ts';
import { describeAssumptions, describeKeptPrograms } from '../../../studies/report/control-text.ts';
import { formatStudyTables } from '../../../studies/runner/study-table.ts';

const createRows = (scenario: string, name: Partial<StudyRow>, delaysS: readonly number[]) =>
  delaysS.map(
    (meanDelayS, seed) =>
      ({
        ...{ scenario, seed, meanDelayS, people: 0, co2Kg: 1, teleports: seed, emergencyStops: 0 },
        intersections: [],
        classes: [{ vehicleClass: 'bus', vehicles: 1, meanDelayS: 2 * meanDelayS, meanStops: 0 }],
        ...name,
      }) as StudyRow,
  );

const rows = [
  ...createRows('a', { control: 'sumo-fixed' }, [400, 400, 400]),
  ...createRows('a', { control: 'filed' }, [50, 100, 150]),
  ...createRows('a', { control: 'adaptive', sense: 'vehicles' }, [30, 80, 130]),
  ...createRows('a', { control: 'adaptive', sense: 'loops' }, [60, 110, 160]),
  ...createRows('b', { control: 'filed' }, [10, 10, 10]),
  ...createRows('b', { control: 'adaptive', sense: 'loops' }, [5, 5, 5]),
];

describe('the means of a study', () => {
  it('compares each kind of detection with the existing program of its own scenario', () => {
    const means = computeMeans(rows);
    expect(means.map(({ changePercent }) => changePercent)).toEqual([
      ...[300, undefined, -20, 10],
      ...[undefined, -50],
    ]);
    expect(means[2]).toMatchObject({
      sense: 'vehicles',
      n: 3,
      meanDelayS: 80,
      changeMarginPercent: 0,
      classDelaysS: { bus: 160 },
      teleports: 2,
    });
  });

  it('counts the scenarios that a configuration improves, and names its worst', () => {
    const text = formatStudyTables(computeMeans(rows), rows);
    expect(text).toMatch(/adaptive \(loops\) +│ +1 of 2 │ +\+10\.0 │ +a │/);
    expect(text).not.toContain('pedestrians');
  });
});

const flashing = [{ intersection: 'A0', atS: 100, forS: 60 }];

it.each<[Partial<StudyRow>, string | undefined]>([
  [{ flashing }, 'A0 flashed without an injected fault'],
  [{ flashing, deeds: [{ atS: 200, what: 'kill n1' }] }, 'A0 flashed without an injected fault'],
  [{ flashing, deeds: [{ atS: 90, what: 'kill n1' }] }, undefined],
  [{ unsafe: 2 }, 'a run failed with a safety violation'],
  [{ placeholderLights: ['A0'] }, 'the existing program of A0 has placeholder durations'],
])('a run with %j loses its percentage for the reason %s', (fault, reason) => {
  const [existing, own] = [
    ...createRows('a', { control: 'filed', intersections: [] }, [100]),
    ...createRows('a', { control: 'adaptive', intersections: [], ...fault }, [25]),
  ] as [StudyRow, StudyRow];
  const means = computeMeans([existing, own]);
  for (const result of [
    means[1],
    compareRuns(existing, own),
    compareWithBaseline([existing], [own]),
  ])
    expect([result?.notCompared, result?.changePercent]).toEqual([
      reason,
      reason ? undefined : -75,
    ]);
  expect(formatStudyTables(means, [existing, own])).toContain(reason ?? '-75.0');
});

it('a single run names a light only for a large loss of enough vehicles', () => {
  const createRun = (delaysS: readonly number[]) => {
    const intersections = delaysS.map((meanDelayS, k) => ({
      id: `x${k}`,
      vehicles: k === 0 ? 3 : 50,
      meanDelayS,
      approaches: [],
    }));
    return createRows('a', { intersections }, [30])[0] as StudyRow;
  };
  const { worseLights } = compareRuns(
    createRun([10, 2, 100, 10, 50]),
    createRun([90, 6, 110, 16, 90]),
  );
  expect(worseLights?.map(({ id }) => id)).toEqual(['x4', 'x3']);
});

it('a note on detection names its row, unless it applies to all', () => {
  const defaults = { code: 'possibleDefaults', message: 'Defaults.' } as const;
  const more = { code: 'moreThanFile', message: 'More.' } as const;
  const control = 'adaptive';
  const runs = [
    ...createRows('a', { control: 'filed' }, [1, 2]),
    ...createRows('a', { control, sense: 'existing', detectionNotes: [defaults] }, [1, 2]),
    ...createRows('a', { control, sense: 'loops', detectionNotes: [more, defaults] }, [1, 2]),
  ];
  expect(formatStudyTables(computeMeans(runs), runs).split('\n').slice(-2)).toEqual([
    'Defaults.',
    'adaptive (loops): More.',
  ]);
});

it('the table gives the reason for a fallback, and names only a few of 300 intersections', () => {
  const intersections = Array.from({ length: 300 }, (_, k) => `x${k}`);
  const fallbackReasons = [{ reason: 'lowDetectionRate', intersections }];
  const runs = createRows('a', { control: 'adaptive', fallbackReasons }, [1, 2]);
  expect(formatStudyTables(computeMeans(runs), runs)).toMatch(
    /adaptive fell back at x0, .* x11 and 288 more: the sensors miss too many vehicles$/,
  );
});

it.each([0, 1, 300])('the table and the report say briefly how to try %i kept lights', (length) => {
  const keptPrograms = Array.from({ length }, (_, k) => ({ light: `x${k}`, reason: 'is close' }));
  const runs = createRows('a', { control: 'adaptive', keptPrograms }, [1, 2]);
  const table = formatStudyTables(computeMeans(runs), runs);
  for (const text of [table, describeKeptPrograms(keptPrograms).join(' ')]) {
    expect(text.includes('--lights all')).toBe(length > 0);
    expect(text).not.toContain('x30');
  }
});

it.each([true, false])(
  'with trustGeometry %s, a report names a few of 300 signals',
  (trustGeometry) => {
    const ids = Array.from({ length: 300 }, (_, k) => `x${k}`);
    expect(
      describeAssumptions(ids, { control: 'adaptive', sense: 'loops' }, { trustGeometry }),
    ).toEqual([expect.stringContaining('x11 and 288 more.')]);
  },
);
