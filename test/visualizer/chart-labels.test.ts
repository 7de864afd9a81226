/** Tests what a statechart says and where: labels, the column layout and the names of nodes. */
import { describe, expect, test } from 'vitest';
import { PRINCIPAL_MACHINES } from '../../actors/district/observability/principal-machines.ts';
import { createLargeMachine } from '../../tools/bench/large-machine.ts';
import { charts } from '../../visualizer/views/statecharts/all-charts.ts';
import { type Chart, flattenStates, isWithin } from '../../visualizer/views/statecharts/chart.ts';
import { isFlat } from '../../visualizer/views/statecharts/column-layout.ts';
import { listFoldable, listInitiallyFolded } from '../../visualizer/views/statecharts/folding.ts';
import { buildChartGraph } from '../../visualizer/views/statecharts/graph.ts';
import { fitTokens } from '../../visualizer/views/statecharts/node-tokens.ts';
import { computeLayout, SMALL_PANE } from '../../visualizer/views/statecharts/positions.ts';
import { findRaftLabel } from '../../visualizer/views/statecharts/raft-labels.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';
import type { Box } from '../../visualizer/views/statecharts/text-size.ts';
import {
  detailTransition,
  summariseTransitions,
} from '../../visualizer/views/statecharts/transition-label.ts';
import { fitViewport, MIN_READABLE_SCALE } from '../../visualizer/views/statecharts/viewport.ts';
import { washer } from './sample-machines.ts';

const chartNamed = (name: string): Chart => charts.find((one) => one.name === name) as Chart;
const toText = (spans: readonly { text: string }[]) => spans.map(({ text }) => text).join(' ');
const layOut = (chart: Chart, folded: readonly string[]) =>
  computeLayout(chart, { showsDetails: false, folded }, () =>
    Promise.reject(new Error('not flat')),
  );

describe('a label', () => {
  test('is never a bare `always` or `clock.due`, with or without details', () => {
    const labels = charts.flatMap(({ name, transitions }) =>
      transitions.flatMap((one) => [
        summariseTransitions(name, [one]),
        detailTransition(one).filter(({ kind }) => kind !== 'actions'),
      ]),
    );
    expect(labels.map(toText).filter((text) => /^(always|clock\.due|)$/.test(text))).toEqual([]);
  });

  test.each([
    ['phases', 'amber', 'redClearance', 'The yellow change interval has ended'],
    ['phases', 'green.held', 'green.decided', 'A preemption needs another stage or 1 more'],
    ['membership', 'member', 'leaving', 'node.stopping'],
    ['election', 'follower.leaderless', 'prospective', 'election timeout'],
  ])('of %s from %s to %s says: %s', (name, source, target, text) => {
    const edge = chartNamed(name).transitions.filter(
      ({ from, to }) => from === source && to === target,
    );
    expect(toText(summariseTransitions(name, edge))).toBe(text);
  });

  test.each(['election', 'replica'])('of %s is in Raft’s words, folded or not', (name) => {
    const chart = chartNamed(name);
    const foldable = listFoldable(chart);
    for (const folded of [[], foldable, ...foldable.map((path) => [path])])
      for (const [id, { transitions }] of buildChartGraph(chart, { showsDetails: false, folded })
        .edges)
        if (transitions.length > 0) expect(findRaftLabel(name, transitions), id).toBeDefined();
  });
});

test.each(PRINCIPAL_MACHINES)(
  'the chart of %s fits a small screen, with every state and every transition that is not folded',
  async (name) => {
    const chart = chartNamed(name);
    const folded = listInitiallyFolded(chart);
    const layout = await layOut(chart, folded);
    const { scale } = fitViewport({ x: 0, y: 0, ...layout }, SMALL_PANE);
    expect(scale).toBeGreaterThanOrEqual(MIN_READABLE_SCALE);
    const paths = layout.nodes.flatMap(({ content }) =>
      content.kind === 'state' ? [content.state.path] : [],
    );
    expect(new Set(paths)).toEqual(new Set(flattenStates(chart.root).map(({ path }) => path)));
    const visible = chart.transitions.filter(
      ({ from, to = from }) =>
        to !== from && !folded.some((path) => isWithin(from, path) && isWithin(to, path)),
    );
    expect(new Set(layout.edges.flatMap(({ content }) => content.transitions))).toEqual(
      new Set(visible),
    );
  },
);

test.each([
  ['election', 'prospective', 'pre-candidate'],
  ['replica', 'primary', 'leader'],
  ['replica', 'backup', 'follower'],
])('in %s, the state %s keeps its id and is drawn as %s', (machine, path, name) => {
  const { nodes } = buildChartGraph(chartNamed(machine), { showsDetails: false });
  expect(nodes.get(path)).toMatchObject({ state: { path, name } });
});

const isApart = (a: Box, b: Box) =>
  a.x + a.width <= b.x || b.x + b.width <= a.x || a.y + a.height <= b.y || b.y + b.height <= a.y;

test('in a column, an edge connects its own states and passes through no other state or label', async () => {
  const flat = charts.filter((chart) =>
    isFlat(buildChartGraph(chart, { showsDetails: false, folded: listFoldable(chart) }).root),
  );
  expect(flat.length).toBeGreaterThan(PRINCIPAL_MACHINES.length);
  const faults: string[] = [];
  for (const chart of flat) {
    const { nodes, edges } = await layOut(chart, listFoldable(chart));
    const states = nodes.filter(({ id }) => id !== '/' && !id.includes('.'));
    const labels = edges.flatMap(({ label }) => label ?? []);
    const boxes = [...states, ...labels];
    if (!boxes.every((a) => boxes.every((b) => a === b || isApart(a, b))))
      faults.push(`${chart.name}: boxes overlap`);
    for (const { id, points, label } of edges) {
      const findTouched = ({ x, y } = { x: -1, y: -1 }) =>
        states.find((state) => !isApart(state, { x: x - 1, y: y - 1, width: 2, height: 2 }))?.id;
      if (`${findTouched(points[0])} > ${findTouched(points.at(-1))}` !== id)
        faults.push(`${chart.name}: ${id} has other ends`);
      const segments = points.slice(1).map((to, k) => {
        const from = points[k] ?? to;
        return {
          x: Math.min(from.x, to.x),
          y: Math.min(from.y, to.y),
          width: Math.abs(from.x - to.x),
          height: Math.abs(from.y - to.y),
        };
      });
      if (!boxes.every((box) => box === label || segments.every((one) => isApart(one, box))))
        faults.push(`${chart.name}: ${id} crosses a box`);
    }
  }
  expect(faults).toEqual([]);
});

test('a large chart is a column in which states are nested, and edges end at their own states', async () => {
  const { states = {}, initial } = createLargeMachine(40).config;
  const config = {
    initial,
    on: { reset: '.washer' },
    states: { ...states, washer: washer.config },
  };
  const chart = readChart('', { config });
  const layout = await computeLayout(chart, { showsDetails: true }, () =>
    Promise.reject(new Error('too slow')),
  );
  const boxes = layout.nodes.flatMap(({ content, ...box }) =>
    content.kind === 'state' ? { ...box, path: content.state.path } : [],
  );
  expect(boxes).toHaveLength(flattenStates(chart.root).length);
  const encloses = (a: Box, b: Box) =>
    a.x < b.x && a.y < b.y && b.x + b.width < a.x + a.width && b.y + b.height <= a.y + a.height;
  const misplaced = boxes.filter((a) =>
    boxes.some((b) =>
      isWithin(a.path, b.path)
        ? a !== b && !encloses(b, a)
        : !isWithin(b.path, a.path) && !isApart(a, b),
    ),
  );
  expect(misplaced).toEqual([]);
  const findInnermost = ({ x, y } = { x: -1, y: -1 }) =>
    boxes.findLast((box) => !isApart(box, { x: x - 1, y: y - 1, width: 2, height: 2 }))?.path;
  const ends = layout.edges.flatMap(({ content, points }) =>
    content.transitions.map(() => `${findInnermost(points[0])} > ${findInnermost(points.at(-1))}`),
  );
  const moves = chart.transitions.filter(({ from, to = from }) => from !== to);
  expect(ends.sort()).toEqual(moves.map(({ from, to }) => `${from} > ${to}`).sort());
});

test.each([
  [['n1', 'n2', 'n3'], 'n2', 'n1 n2 n3'],
  [Array.from({ length: 50 }, (_, k) => `n${k + 1}`), 'n40', 'n1 n2 n40 +47'],
  [['main-street-and-fifth', 'main-street-and-sixth'], 'other', '…and-fifth +1'],
])('a state names the nodes that fit, including the selected one (%#)', (nodes, selected, text) => {
  expect(toText(fitTokens(nodes, selected, 150))).toBe(text);
});

test('the nodes in a state are in the order of their ids, whichever started first', () => {
  const tokens = fitTokens(['n10', 'n3', 'n2'], 'n3', 500);
  expect(tokens.map(({ text }) => text)).toEqual(['n2', 'n3', 'n10']);
});
