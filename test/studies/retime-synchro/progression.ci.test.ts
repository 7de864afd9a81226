/** A retiming keeps the progression of a coordinated street, favours a named one, or gives it up. */
import { describe, expect, test } from 'vitest';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { buildStreetDiagrams } from '../../../studies/retime-synchro/output/planned-diagrams.ts';
import { generateRandomStreet } from '../../../tools/synchro/random-street.ts';
import { sampled } from '../../size.ts';
import { corridor } from '../scenario/corridor-fixture.ts';
import { compareTimings, directionsOf, listLosses } from './progression-losses.ts';
import { lock, retime, retimeWith, street } from './street-fixture.ts';

const EASTBOUND = { street: 'Main Street', direction: 'eastbound' };
const WESTBOUND = { street: 'Main Street', direction: 'westbound' };
const cycles = { minS: 85, maxS: 110 };
const favoured = retimeWith(corridor, { cycles, progression: WESTBOUND });
/** A street with a good wave in the direction that has less traffic. */
const waved = favoured.text;

describe('the rule', () => {
  const leastDelay = retimeWith(waved, { cycles, progression: 'least-delay' });

  test('--least-delay gives a wave up, and says so', () => {
    expect(listLosses(leastDelay)).not.toEqual([]);
    expect(
      directionsOf(leastDelay).flatMap(({ name, losses }) => losses.map((key) => `${name} ${key}`)),
    ).toEqual(listLosses(leastDelay));
    expect(describeOutcome(leastDelay)).toContain('Progression is given up for delay');
  });

  test('by default the wave is kept, and the result states what that costs', () => {
    const result = retimeWith(waved, { cycles });
    expect(listLosses(result)).toEqual([]);
    expect(result.progression.leastDelayS).toBeCloseTo(leastDelay.delayS?.after ?? 0);
    expect(result.progression.delayCostS).toBeCloseTo(
      (result.delayS?.after ?? 0) - (leastDelay.delayS?.after ?? 0),
    );
    expect(describeOutcome(result)).toMatch(/Keeping the progression costs \d\.\d s/);
  });

  test('a required cycle ranks above it, and the finding names the loss', () => {
    const result = retime(waved, { minS: 75 });
    expect(result.signals.map(({ cycleS }) => cycleS.after)).toEqual([75, 75, 75, 75]);
    expect(listLosses(result)).not.toEqual([]);
    expect(describeOutcome(result)).toContain('meets the requirements and keeps the progression');
  });

  test.each(
    sampled<[string, RegExp | string, string, object]>(2, [
      ['beside a locked signal', /^(Lock Timings,2),0/m, '$1,1', {}],
      ['with --lead-lag', '', '', { leadLag: true }],
      ['with --break-coordination', /^(Lock Timings,4),0/m, '$1,1', { breakCoordination: true }],
    ]),
  )('it holds %s', (_, row, replacement, options) => {
    const result = retimeWith(waved.replace(row, replacement), { cycles, ...options });
    expect(listLosses(result)).toEqual([]);
  });

  test('it holds for the coordinated part of a street beside a free-running signal', () => {
    const text = generateRandomStreet(29).replace(/^(Control Type,3),\d/m, '$1,2');
    const analysePart = (one: string) => retimeWith(lock(one), { signals: ['1..2'] });
    const listPartLosses = (progression?: 'least-delay') =>
      compareTimings(analysePart(text), analysePart(retime(text, { minS: 110, progression }).text));
    expect(listPartLosses('least-delay')).toEqual(['eastbound bandwidthS']);
    expect(listPartLosses()).toEqual([]);
  });

  test('the bandwidth of the result is that of the diagram', () => {
    const widthsS = buildStreetDiagrams(favoured.retiming)[0]?.after.ways.map(({ bands }) =>
      Math.max(0, ...bands.map(({ fromMs, toMs }) => (toMs - fromMs) / 1000)),
    );
    expect(directionsOf(favoured).map(({ after }) => after.bandwidthS)).toEqual(
      widthsS?.map((widthS) => expect.closeTo(widthS, 1)),
    );
  });
});

describe('a named street', () => {
  test('the named direction gets fewer stops and a wider band, within capacity', () => {
    const other = retimeWith(corridor, { cycles, progression: EASTBOUND });
    const [westbound, before] = [directionsOf(favoured)[1], directionsOf(other)[1]?.after];
    expect(westbound?.after.stops).toBeLessThan(0.7 * (before?.stops ?? 0));
    expect(westbound?.after.bandwidthS).toBeGreaterThan(30);
    expect(directionsOf(other)[0]?.after.bandwidthS).toBeGreaterThan(30);
    for (const { after } of favoured.signals.flatMap(({ laneGroups }) => laneGroups))
      expect(after.volumeToCapacity).toBeLessThanOrEqual(1);
    expect(describeOutcome(favoured)).toMatch(/Favouring Main Street.*westbound costs \d/);
  });

  test('a timing that was just found for it is kept', () => {
    expect(retimeWith(waved, { cycles, progression: WESTBOUND }).outcome).toBe('nothing-better');
  });

  const choose = (name: string, direction?: string, text = street(2)) =>
    retime(lock(text), { progression: { street: name, direction } }).progression.favoured;

  test.each([
    ['MAIN ST.', undefined, ''],
    ['main', 'WB', ', westbound'],
    ['Main Street, from signal 1 to 2', 'East', ', eastbound'],
  ])('%s with the direction %s is found', (name, direction, suffix) => {
    expect(choose(name, direction)).toEqual([`Main Street, from signal 1 to 2${suffix}`]);
  });

  test.each([
    ['Avenue 1', undefined, 2, /name one of these with --progression: Main Street$/],
    ['', undefined, 2, /name one of these with --progression: Main Street$/],
    ['Main', 'north', 2, /use --direction eastbound or westbound$/],
    ['Main', undefined, 1, /choose at least two neighbouring signals/],
  ])('“%s” with the direction %s and %i signals is refused', (name, direction, count, message) => {
    expect(() => choose(name, direction, street(count))).toThrow(message);
  });
});
