/**
 * Tests the conversion of statecharts to graphs, and their layout by the ELK engine that the web UI
 * loads.
 */
import Engine from 'elkjs/lib/elk.bundled.js';
import type { ElkNode } from 'elkjs/lib/elk-api.js';
import { describe, expect, test } from 'vitest';
import { charts } from '../../visualizer/views/statecharts/all-charts.ts';
import { type Chart, flattenStates } from '../../visualizer/views/statecharts/chart.ts';
import { buildChartGraph, idOf, LAYOUT_OPTIONS } from '../../visualizer/views/statecharts/graph.ts';
import { buildRoundedPath } from '../../visualizer/views/statecharts/path.ts';
import { wrapText } from '../../visualizer/views/statecharts/text-size.ts';
import { joinSpans } from '../../visualizer/views/statecharts/transition-label.ts';
import { fitViewport } from '../../visualizer/views/statecharts/viewport.ts';

const descendantsOf = (node: ElkNode): ElkNode[] =>
  (node.children ?? []).flatMap((child) => [child, ...descendantsOf(child)]);
const chartNamed = (name: string): Chart => charts.find((one) => one.name === name) as Chart;

describe('the graph of a statechart', () => {
  test.each(charts.map((chart) => [chart.name, chart] as const))(
    '%s has a node for every state, and exactly one edge for every transition between states',
    (_, chart) => {
      const { root, edges } = buildChartGraph(chart, { showsDetails: true });
      const ids = descendantsOf(root).map(({ id }) => id);
      expect(ids).toEqual(
        expect.arrayContaining(flattenStates(chart.root).map(({ path }) => idOf(path))),
      );
      expect(new Set(ids).size).toBe(ids.length);
      const moves = chart.transitions.filter(({ from, to }) => to !== undefined && to !== from);
      const drawn = [...edges.values()].flatMap(({ transitions }) => transitions);
      expect(drawn).toHaveLength(moves.length);
      expect(new Set(drawn)).toEqual(new Set(moves));
      for (const { sources, targets } of root.edges ?? []) {
        expect(ids).toEqual(expect.arrayContaining([...sources, ...targets]));
      }
    },
  );

  test('lists targetless transitions in the state’s box, and starts transitions to a child state at an inner node', () => {
    const { nodes, edges } = buildChartGraph(chartNamed('election'), { showsDetails: true });
    const face = nodes.get('leader');
    const lines = face?.kind === 'state' ? face.lines.map(joinSpans) : [];
    expect(lines.join(' ').replace(/ +/g, ' ')).toContain(
      'entry / adoptCopy, becomeLeader, scheduleQuorumCheck',
    );
    expect(lines).toContain('replica.drained / transferLeadership');
    const inward = edges.get('/#any > follower.following')?.lines.map(joinSpans);
    expect(inward?.slice(0, 3)).toEqual([
      'detector.beat (heartbeat)',
      ' [isFromLeader] / advanceTerm,',
      ' recordLeader',
    ]);
  });
});

test.each(charts.map((chart) => [chart.name, chart] as const))(
  'the layout of %s places states inside their parents, and no two boxes overlap',
  async (_, chart) => {
    const engine = new Engine.default();
    const { root } = buildChartGraph(chart, { showsDetails: true });
    const layoutOptions = { ...LAYOUT_OPTIONS, 'elk.direction': 'RIGHT' };
    const layout: ElkNode = await engine.layout(root, { layoutOptions });
    const isApart = (a: Required<Box>, b: Required<Box>) =>
      a.x + a.width <= b.x ||
      b.x + b.width <= a.x ||
      a.y + a.height <= b.y ||
      b.y + b.height <= a.y;
    for (const node of descendantsOf(layout)) {
      const box = boxOf(node);
      const children = (node.children ?? []).map(boxOf);
      for (const [k, child] of children.entries()) {
        expect(child.x).toBeGreaterThan(box.x);
        expect(child.x + child.width).toBeLessThan(box.x + box.width);
        expect(child.y).toBeGreaterThan(box.y);
        expect(child.y + child.height).toBeLessThan(box.y + box.height);
        expect(children.slice(k + 1).every((other) => isApart(child, other))).toBe(true);
      }
    }
    const labels = (layout.edges ?? []).flatMap((edge) => edge.labels ?? []).map(boxOf);
    for (const [k, label] of labels.entries()) {
      expect(labels.slice(k + 1).every((other) => isApart(label, other))).toBe(true);
    }
  },
);

type Box = Pick<ElkNode, 'x' | 'y' | 'width' | 'height'>;
const boxOf = ({ x = 0, y = 0, width = 0, height = 0 }: Box) => ({ x, y, width, height });

describe('the viewport of a statechart', () => {
  const pane = { width: 800, height: 600 };

  test('centres a small chart, and enlarges it only slightly', () => {
    const chart = { x: 0, y: 0, width: 400, height: 300 };
    expect(fitViewport(chart, pane)).toEqual({ x: 150, y: 112.5, scale: 1.25 });
  });

  test('shows all of a chart that is much larger than the pane', () => {
    const { x, scale } = fitViewport({ x: 0, y: 0, width: 40_000, height: 500 }, pane);
    expect(x).toBeCloseTo(6);
    expect(x + 40_000 * scale).toBeCloseTo(794);
  });

  test('centres a state that is far from the origin', () => {
    const { x, y, scale } = fitViewport({ x: 1900, y: 100, width: 200, height: 50 }, pane);
    expect([x + 2000 * scale, y + 125 * scale]).toEqual([400, 300]);
  });
});

test('an edge is straight between bends, and each bend is rounded over at most half a segment', () => {
  const points = [
    { x: 0, y: 0 },
    { x: 100, y: 0 },
    { x: 100, y: 6 },
  ];
  expect(buildRoundedPath(points)).toBe('M0 0 L93 0 Q100 0 100 3 L100 6');
  expect(buildRoundedPath([])).toBe('');
});

test('a long text is wrapped at spaces, and a long word is not broken', () => {
  expect(wrapText('[isA and isB and isC]', 10, '  ')).toEqual(['[isA and', '  isB and', '  isC]']);
  expect(wrapText('election.somethingLong', 5)).toEqual(['election.somethingLong']);
});
