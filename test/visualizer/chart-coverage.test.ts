/**
 * Tests the coverage data that colours a statechart. Every state and transition must have an entry
 * in the generated coverage file.
 */
import { describe, expect, test } from 'vitest';
import { charts } from '../../visualizer/views/statecharts/all-charts.ts';
import {
  type CoverageTold,
  coverageIn,
  machineCoverage,
  tallyOf,
  worstOf,
} from '../../visualizer/views/statecharts/coverage.ts';

const chart = charts.find(({ name }) => name === 'election');
if (!chart) throw new Error('the election statechart is missing');
const [first] = chart.transitions;
if (!first) throw new Error('the election statechart has no transitions');

const missing = (...uncovered: CoverageTold['uncovered'][number][]): CoverageTold[] =>
  machineCoverage.map((one) => ({ ...one, uncovered }));

describe.each(charts)('the $name statechart', (one) => {
  test('has coverage for each of its states and transitions', () => {
    const covered = coverageIn(one, machineCoverage);
    expect([...(covered?.states.values() ?? [])]).not.toContain('missing');
    expect(covered?.transitions.size).toBe(one.transitions.length);
    expect([...(covered?.transitions.values() ?? [])]).not.toContain('missing');
  });
});

test('an uncovered state is marked as missing, or as excused if a reason is given', () => {
  const place = { kind: 'state', name: 'leader' };
  expect(coverageIn(chart, missing(place))?.states.get('leader')).toBe('missing');
  const excused = missing({ ...place, reason: 'a reason' });
  expect(coverageIn(chart, excused)?.states.get('leader')).toBe('excused');
});

test('an edge has the worst coverage of its transitions, and is partly covered if a guard outcome is missing', () => {
  const name = 'leader: clock.due [hasQuorum] is true';
  const covered = coverageIn(chart, missing({ kind: 'guard', name }));
  const [due] = chart.transitions.filter(
    ({ from, trigger }) => from === 'leader' && trigger === 'clock.due',
  );
  expect(worstOf(covered, [first])).toBe('whole');
  expect(worstOf(covered, [first, due ?? first])).toBe('partly');
  expect(worstOf(undefined, [first])).toBeUndefined();
});

test('covered elements are counted by kind', () => {
  const [election] = machineCoverage.filter(({ machine }) => machine === 'election');
  if (!election) throw new Error('the election machine has no coverage data');
  const tally = tallyOf(election);
  expect(tally.map(({ kind }) => kind)).toEqual(['state', 'transition', 'guard']);
  for (const { covered, all } of tally) expect(covered).toBe(all);
});
