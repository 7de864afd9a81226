/** Streets of Tempe on which the search for the least delay loses progression. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { externalData } from '../../external-data.ts';
import { listLosses } from './progression-losses.ts';
import { lock, retimeWith } from './street-fixture.ts';

const TEMPE = externalData('field/tempe/UTDF.csv');

test.skipIf(!existsSync(TEMPE)).each([
  ['Rural Road', '82,93,94,106'],
  ['Priest Drive', '104,105,109'],
])('%s in Tempe gains in delay and keeps its progression', (_, signals) => {
  const result = retimeWith(readFileSync(TEMPE, 'utf8'), { signals: signals.split(',') });
  expect(result.outcome).toBe('improved');
  expect(listLosses(result)).toEqual([]);
});

describe.skipIf(!existsSync(TEMPE))('Baseline Road, which is near capacity', () => {
  const retimeBaseline = (progression?: 'least-delay') =>
    retimeWith(readFileSync(TEMPE, 'utf8'), { signals: ['159', '160', '162'], progression });
  const measureLinkBandS = (text: string) =>
    retimeWith(lock(text), { signals: ['159', '160'] }).streets[0]?.directions.find(
      ({ name }) => name === 'westbound',
    )?.before.bandwidthS ?? 0;

  test('the link to the busiest stop line keeps its band', () => {
    const neededS = 0.9 * measureLinkBandS(readFileSync(TEMPE, 'utf8'));
    expect(measureLinkBandS(retimeBaseline().text)).toBeGreaterThanOrEqual(neededS);
  });

  test('an overload that other splits can remove does not end the coordination with neighbours', () => {
    const { signals } = retimeBaseline('least-delay');
    expect(signals.map(({ cycleS }) => cycleS.after)).toEqual([120, 120, 120]);
  });
});
