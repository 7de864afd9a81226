/** The README's chart and sentences follow the results, whichever way they turn out. */
import { expect, test } from 'vitest';
import { CORRIDORS } from '../../tools/bench/control/networks.ts';
import type { Row } from '../../tools/bench/control/results.ts';
import { drawDelayChart, formatHeadline } from '../../tools/docs/traffic-headline.ts';

/** Every corridor has the same results, except for adaptive control on Elliot Road. */
const createRows = (elliot: Row['figures'] = {}): Row[] =>
  CORRIDORS.flatMap(({ name: network }) =>
    Object.entries({ Existing: 100, Retimed: 80, vehicles: 10, Adaptive: 50 }).map(
      ([control, delayS]) => ({
        table: 'corridors' as const,
        network,
        control,
        figures: {
          delayS: [delayS, delayS],
          endToEndStops: [1, 1],
          ...(network === 'elliot-213' && control === 'Adaptive' ? elliot : {}),
        },
      }),
    ),
  );

const GAINS = 'On average, retiming lowers the existing delay by 20 %, and adaptive control';

test.each([
  ['no loss', {}, [`${GAINS} lowers it by 50 %.`]],
  ['no loss within the noise', { delayS: [10, 200] }, [`${GAINS} lowers it by 45 %.`]],
  [
    'a loss against the retimed signals',
    { delayS: [96, 96] },
    [
      `${GAINS} lowers it by 46 %.`,
      'Adaptive control has more delay than the retimed signals on Elliot Road (+20 %).',
    ],
  ],
  [
    'every loss',
    { delayS: [820, 820], endToEndStops: [2, 2] },
    [
      `${GAINS} raises it by 20 %.`,
      'Adaptive control adds delay on Elliot Road (+720 %).',
      'Adaptive control has more delay than the retimed signals on Elliot Road (+925 %).',
      'On 1 of the streets, adaptive control stops through traffic more often than the existing timing does.',
    ],
  ],
])('the sentences name %s', (_, elliot, sentences) => {
  expect(formatHeadline(createRows(elliot)).split('\n').slice(2)).toEqual(sentences);
});

test('the chart has three bars for each street, to one scale, and gives their values as text', () => {
  const rows = createRows({ delayS: [190, 210] });
  const chart = drawDelayChart(rows);
  const lengths = [...chart.matchAll(/width="(\d+)" height="\d+" class="bar/g)].map(([, length]) =>
    Number(length),
  );
  const bars = lengths.slice(3); // The legend comes first.
  expect(bars).toHaveLength(3 * CORRIDORS.length);
  expect(bars.slice(3, 9)).toEqual([138, 110, 69, 138, 110, 276]);
  expect(chart).toContain('Elliot Road: Existing timing 100, Retimed 80, Adaptive control 200.');
  expect(formatHeadline(rows)).toContain('retimed 80 to 80 s, adaptive 50 to 200 s]');
});

test('results that lack a control are refused', () => {
  const rows = createRows().filter(({ control }) => control !== 'Retimed');
  expect(() => drawDelayChart(rows)).toThrow('lack the control Retimed');
});
