/** The means and tables of a traffic study, from fixed results. */
import { describe, expect, it } from 'vitest';
import { computeMeans, type StudyRow } from '../../../studies/comparison/means.ts';
import { formatStudyTables } from '../../../studies/runner/study-table.ts';

const createRows = (scenario: string, name: Partial<StudyRow>, delaysS: readonly number[]) =>
  delaysS.map(
    (meanDelayS, seed) =>
      ({
        ...{ scenario, seed, meanDelayS, people: 0, co2Kg: 1, teleports: seed, emergencyStops: 0 },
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
    const text = formatStudyTables(computeMeans(rows));
    expect(text).toMatch(/adaptive \(loops\) +│ +1 of 2 │ +\+10\.0 │ +a │/);
    expect(text).not.toContain('pedestrians');
  });
});
