/** The figures of a street are those of the vehicles that drive from end to end. */
import { describe, expect, test } from 'vitest';
import { listLosses } from '../../../machines/signals/timing-search/search/progression.ts';
import { directionsOf } from './progression-losses.ts';
import { readStreet, retime, retimeWith } from './street-fixture.ts';

const turningIn = readStreet('turning-in');

const analyseEastbound = (text: string) => {
  const result = retimeWith(text, { analyseOnly: true });
  const groups = result.signals.flatMap(({ laneGroups }) =>
    laneGroups.flatMap(({ column, before }) => (column === 'EBT' ? before : [])),
  );
  return { trip: directionsOf(result)[0]?.before, groups };
};

test('a platoon in a green wave stops once, although many of those who turn in stop again', () => {
  const { trip, groups } = analyseEastbound(turningIn);
  expect(groups[1]?.stoppedShare).toBeGreaterThan(0.6);
  // SUMO counts 0.73 stops.
  expect(Math.abs((trip?.stops ?? 0) - 0.73)).toBeLessThan(0.2);
});

test('a platoon that meets the red stops again, although those who turn in pass', () => {
  const { trip } = analyseEastbound(turningIn.replace('Offset,2,19', 'Offset,2,69'));
  expect(trip?.stops).toBeGreaterThan(1.5);
});

test('without a common cycle, the trip has the mean delay of each lane group', () => {
  const { trip, groups } = analyseEastbound(
    turningIn
      .replace('Cycle Length,2,100', 'Cycle Length,2,92')
      .replace(',48,,40,,48,,40', ',44,,36,,44,,36'),
  );
  expect(trip?.bandwidthS).toBe(0);
  expect(trip?.delayS).toBeCloseTo((groups[0]?.delayS ?? 0) + (groups[1]?.delayS ?? 0), 0);
});

test('the gain of those who turn in does not pay for a lost wave', () => {
  const retimeEastbound = (progression?: 'least-delay') =>
    directionsOf(retime(turningIn, { minS: 70, progression }))[0];
  expect(retimeEastbound('least-delay')?.losses).toContain('stops');
  expect(retimeEastbound()?.losses).toEqual([]);
  expect(retimeEastbound()?.after.bandwidthS).toBeGreaterThan(15);
});

describe('the rule on a band', () => {
  const figures = (overlapS: number, cycleS: number, stops: number) => ({
    delayS: 20,
    travelTimeS: 60,
    bandwidthS: overlapS,
    overlapS,
    cycleS,
    stops,
  });

  test.each([
    ['keeps half of its share', 40, 16, 1.02, []],
    ['loses more, and stops rise', 40, 14, 1.02, ['bandwidthS']],
    ['loses more, and stops do not rise', 40, 5, 1, []],
    ['falls below 5 s, although stops fall', 40, 4, 0.5, ['bandwidthS']],
    ['was below 10 s', 9, 0, 1.02, []],
  ])('a band that %s', (_, beforeS, afterS, stops, losses) => {
    expect(listLosses(figures(beforeS, 120, 1), figures(afterS, 90, stops))).toEqual(losses);
  });
});
