/** The README's chart and sentences follow the results, whichever way they turn out. */
import { expect, test } from 'vitest';
import { CORRIDORS } from '../../tools/bench/control/networks.ts';
import type { Row } from '../../tools/bench/control/results.ts';
import { WITH_EXISTING } from '../../tools/bench/control/table-list.ts';
import { drawDelayChart, formatHeadline } from '../../tools/docs/traffic-headline.ts';
import { createCorridorRows, editElliot, SHORTFALL } from './corridor-rows.ts';

const createRows = (figures: Row['figures'] = {}): Row[] =>
  createCorridorRows(editElliot(WITH_EXISTING, { figures }));

test('the sentences give both kinds of detection, against both timings', () => {
  expect(formatHeadline(createRows()).split('\n').slice(2)).toEqual([
    `- On average, retiming lowers the existing delay by 20 %. The gain is significant on ${CORRIDORS.length} of the streets.`,
    '- With the existing detectors, adaptive control lowers the existing delay by 40 %, and lowers that of the retimed signals by 25 %.',
    '- With added advance loops, adaptive control lowers the existing delay by 50 %, and lowers that of the retimed signals by 38 %.',
  ]);
});

test.each([
  ['no loss within the noise', { delayS: [10, 200] }, /signals by \d+ %\.$/],
  [
    'a loss against the retimed signals',
    { delayS: [96, 96] },
    /by \d+ %\. It has more delay than the retimed signals on Elliot Road \(\+20 %\)\.$/,
  ],
  [
    'every loss',
    { delayS: [820, 820], endToEndStops: [2, 2] },
    /raises the existing delay.* It adds delay on Elliot Road \(\+720 %\)\..*\(\+925 %\)\. Through traffic stops .* on 1 of the streets, and .* on 1\.$/,
  ],
])('the sentences name %s', (_, elliot, sentence) => {
  expect(formatHeadline(createRows(elliot)).split('\n')[3]).toMatch(sentence);
});

test('an overloaded street counts towards no mean, and the sentences say so', () => {
  const rows = createCorridorRows(
    editElliot('Existing', { ...SHORTFALL, figures: { delayS: [900, 900] } }),
  );
  expect(formatHeadline(rows)).toContain('lowers the existing delay by 40 %');
  expect(formatHeadline(rows)).toContain(
    `for ${CORRIDORS.length - 1} of the ${CORRIDORS.length} streets`,
  );
  expect(drawDelayChart(createRows())).toContain('Elliot Road');
  expect(drawDelayChart(rows)).not.toContain('Elliot Road');
});

test('the chart has four bars for each street, to one scale, and gives their values as text', () => {
  const rows = createRows({ delayS: [190, 210] });
  const chart = drawDelayChart(rows);
  const lengths = [...chart.matchAll(/width="(\d+)" height="\d+" class="bar/g)].map(([, length]) =>
    Number(length),
  );
  const bars = lengths.slice(4); // The legend comes first.
  expect(bars).toHaveLength(4 * CORRIDORS.length);
  expect(bars.slice(4, 12)).toEqual([138, 110, 83, 69, 138, 110, 276, 69]);
  expect(chart).toContain(
    'Elliot Road: Existing timing 100, Retimed 80, Adaptive, existing detectors 200',
  );
  expect(formatHeadline(rows)).toContain('adaptive, existing detectors 60 to 200 s');
});

test('results that lack a control are refused', () => {
  const rows = createRows().filter(({ control }) => control !== 'Retimed');
  expect(() => drawDelayChart(rows)).toThrow('lack the control Retimed');
});
