/**
 * Tests the coverage data that colours a statechart. Every state and transition must have an entry
 * in the generated coverage file.
 */
import { describe, expect, test } from 'vitest';
import { charts } from '../../visualizer/views/statecharts/all-charts.ts';
import {
  type CoverageReport,
  computeChartCoverage,
  countCoverage,
  findWorstStatus,
  machineCoverage,
} from '../../visualizer/views/statecharts/coverage.ts';

const chart = charts.find(({ name }) => name === 'election');
if (!chart) throw new Error('the election statechart is missing');
const [first] = chart.transitions;
if (!first) throw new Error('the election statechart has no transitions');

const missing = (...uncovered: CoverageReport['uncovered'][number][]): CoverageReport[] =>
  machineCoverage.map((one) => ({ ...one, uncovered }));

describe.each(charts)('the $name statechart', (one) => {
  test('has coverage for each of its states and transitions', () => {
    const covered = computeChartCoverage(one, machineCoverage);
    expect([...(covered?.states.values() ?? [])]).not.toContain('missing');
    expect(covered?.transitions.size).toBe(one.transitions.length);
    expect([...(covered?.transitions.values() ?? [])]).not.toContain('missing');
  });
});

test('an uncovered state is marked as missing, or as excused if a reason is given', () => {
  const element = { kind: 'state', name: 'leader' };
  expect(computeChartCoverage(chart, missing(element))?.states.get('leader')).toBe('missing');
  const excused = missing({ ...element, reason: 'a reason' });
  expect(computeChartCoverage(chart, excused)?.states.get('leader')).toBe('excused');
});

test('an edge has the worst coverage of its transitions, and is partly covered if a guard outcome is missing', () => {
  const name = 'leader: clock.due [hasQuorum] is true';
  const covered = computeChartCoverage(chart, missing({ kind: 'guard', name }));
  const [due] = chart.transitions.filter(
    ({ from, trigger }) => from === 'leader' && trigger === 'clock.due',
  );
  expect(findWorstStatus(covered, [first])).toBe('whole');
  expect(findWorstStatus(covered, [first, due ?? first])).toBe('partly');
  expect(findWorstStatus(undefined, [first])).toBeUndefined();
});

test('covered elements are counted by kind', () => {
  const [election] = machineCoverage.filter(({ machine }) => machine === 'election');
  if (!election) throw new Error('the election machine has no coverage data');
  const tally = countCoverage(election);
  expect(tally.map(({ kind }) => kind)).toEqual(['state', 'transition', 'guard']);
  for (const { covered, all } of tally) expect(covered).toBe(all);
});
