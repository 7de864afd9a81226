/** Tests what the layout of a chart assumes about other people's machines. */
import { expect, test } from 'vitest';
import { charts } from '../../visualizer/views/statecharts/all-charts.ts';
import type { Chart } from '../../visualizer/views/statecharts/chart.ts';
import { computeLayout } from '../../visualizer/views/statecharts/positions.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';
import {
  estimateNameWidth,
  estimateTextSize,
  FONT_PX,
  NAME_FONT_PX,
} from '../../visualizer/views/statecharts/text-size.ts';

test.each(['読み込みデータ', '等待付款', '결제대기', '✅⛔'])(
  '%s has room for square characters',
  (text) => {
    expect(estimateNameWidth(text)).toBeGreaterThanOrEqual(text.length * NAME_FONT_PX);
    expect(estimateTextSize([text]).width).toBeGreaterThanOrEqual(text.length * FONT_PX);
  },
);

const listPlacements = async (...laidOut: Chart[]) => {
  const placements = new Set<string | undefined>();
  for (const chart of laidOut)
    await computeLayout(chart, { showsDetails: true }, async (graph, options) => {
      placements.add(options['elk.layered.nodePlacement.strategy']);
      return graph;
    });
  return [...placements];
};

test('a densely connected machine gets the fast placement, and a node’s machines the compact one', async () => {
  const states = Array.from({ length: 20 }, (_, k) => [
    `s${k}`,
    { on: { a: `s${(k + 1) % 20}`, b: `s${(k + 7) % 20}`, c: `s${(k + 12) % 20}` } },
  ]);
  const dense = readChart('', { config: { initial: 's0', states: Object.fromEntries(states) } });
  expect(await listPlacements(dense)).toEqual(['BRANDES_KOEPF']);
  expect(await listPlacements(...charts)).toEqual(['NETWORK_SIMPLEX']);
});
