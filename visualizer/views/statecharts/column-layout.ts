/**
 * Lays out a chart as one column of states. A parent state has a row for its name, and encloses the
 * rows of its children.
 *
 * A transition to the next state goes straight down. Other forward transitions leave on the right,
 * and backward ones on the left. Each passes through its label to a vertical channel, which all
 * transitions to the same state share. Transitions from any state of the machine enter on the left.
 *
 * The layered algorithm of ELK gives labels layers of their own. With conditions in the labels, its
 * layouts of the principal machines are too large to read on a small laptop. It also needs
 * several seconds for 200 states, where a column needs milliseconds.
 */
import type { ElkExtendedEdge, ElkNode, ElkPoint } from 'elkjs/lib/elk-api.js';
import { findOwner, listRows, type Ranking, type Row } from './column-rows.ts';
import type { Box, Extent } from './text-size.ts';

/** The visible part of an edge between a state and its label. */
const STUB_PX = 16;
const CHANNEL_SPACING_PX = 11;
/** The height of an arrow that enters a state from a channel. */
const LANE_PX = 14;
const LABEL_GAP_PX = 3;
/** The space between two states, in addition to a label. */
const STATE_GAP_PX = 12;
/** The distance of a downward arrow from the left edge of the column. */
const ARROW_INSET_PX = 24;
/** The space above the first child of a state, for the initial marker. */
const TOP_PX = 22;
/** The space between the border of a state and its children. */
const INDENT_PX = 10;
const ORIGIN = { x: 0, y: 0 };

type Route = 'initial' | 'any' | 'next' | 'forward' | 'backward';

interface Link {
  readonly edge: ElkExtendedEdge;
  readonly route: Route;
  /** Positions in the column. The root has the position -1. */
  readonly from: number;
  readonly to: number;
  readonly label: Extent;
}

const extentOf = ({ width = 0, height = 0 }: Partial<Extent> = {}): Extent => ({ width, height });
const findMaximum = (values: readonly number[]): number => Math.max(0, ...values);

/** True if the machine of a graph has children, but no grandchildren. */
export const isFlat = ({ children: [machine] = [] }: ElkNode): boolean =>
  machine?.children?.every(({ children }) => children === undefined) ?? false;

const classifyEdge = (edge: ElkExtendedEdge, rows: readonly Row[]): Link => {
  const [from = -1, to = -1] = [edge.sources, edge.targets].map(([end]) => {
    const id = findOwner(end);
    return rows.findIndex(({ node }) => node.id === id);
  });
  const findRoute = (): Route => {
    if (edge.sources[0]?.endsWith('#initial')) return 'initial';
    if (from < 0) return 'any';
    if (to === from + 1 && rows[from]?.depth === rows[to]?.depth) return 'next';
    return to > from ? 'forward' : 'backward';
  };
  return { edge, route: findRoute(), from, to, label: extentOf(edge.labels?.[0]) };
};

/** Returns the channel of each target, counted outwards. Short channels are nearest to the states. */
const assignChannels = (links: readonly Link[]): ReadonlyMap<number, number> => {
  const spans = [...new Set(links.map(({ to }) => to))].map((target) => {
    const ends = [target, ...links.flatMap(({ from, to }) => (to === target ? [from] : []))];
    return { target, first: Math.min(...ends), last: Math.max(...ends) };
  });
  const channels = new Map<number, number>();
  for (const span of spans.toSorted((a, b) => a.last - a.first - (b.last - b.first))) {
    const overlapping = spans.filter(({ first, last }) => first <= span.last && last >= span.first);
    const used = new Set(overlapping.map(({ target }) => channels.get(target)));
    let channel = 0;
    while (used.has(channel)) channel += 1;
    channels.set(span.target, channel);
  }
  return channels;
};

interface Rows {
  /** The vertical extent of each row. */
  readonly bands: readonly { readonly y: number; readonly height: number }[];
  /** The vertical centre of each label. */
  readonly labelY: ReadonlyMap<Link, number>;
  readonly height: number;
}

/** Makes each state as tall as the labels and arrows beside it. */
const layOutRows = (rows: readonly Row[], links: readonly Link[], topPx: number): Rows => {
  const labelY = new Map<Link, number>();
  let y = topPx + TOP_PX;
  const bands = rows.map(({ node, depth }, index) => {
    const select = (route: Route, end: 'from' | 'to') =>
      links.filter((link) => link.route === route && link[end] === index);
    const stack = (stacked: readonly Link[], top: number): number => {
      let bottom = top;
      for (const link of stacked) {
        labelY.set(link, y + bottom + (link.label.height + LABEL_GAP_PX) / 2);
        bottom += link.label.height + LABEL_GAP_PX;
      }
      return bottom;
    };
    const measureLane = (route: Route) => (select(route, 'to').length > 0 ? LANE_PX : 0);
    const left = stack([...select('any', 'to'), ...select('backward', 'from')], 0);
    const right = stack(select('forward', 'from'), measureLane('forward'));
    const height = Math.max(extentOf(node).height, left + measureLane('backward'), right);
    const band = { y, height };
    const [next] = select('next', 'from');
    const closedCount = depth - (rows[index + 1]?.depth ?? 0);
    const gap =
      closedCount < 0 ? TOP_PX : STATE_GAP_PX + (next?.label.height ?? 0) + closedCount * INDENT_PX;
    if (next) labelY.set(next, y + height + gap / 2);
    y += height + gap;
    return band;
  });
  return { bands, labelY, height: y - STATE_GAP_PX };
};

/** Returns a copy of a graph with positions, in the form in which ELK returns them. */
export const layOutColumn = (graph: ElkNode, ranking: Ranking): ElkNode => {
  const [machine = graph] = graph.children ?? [];
  const { children = [] } = machine;
  const rows = listRows(machine, ranking);
  const links = (graph.edges ?? []).map((edge) => classifyEdge(edge, rows));
  const header = extentOf(machine);
  const select = (...routes: Route[]) => links.filter(({ route }) => routes.includes(route));
  const measureLabels = (...routes: Route[]) =>
    findMaximum(select(...routes).map(({ label }) => label.width));
  const { bands, labelY, height } = layOutRows(rows, links, header.height);
  const backward = assignChannels(select('backward'));
  const forward = assignChannels(select('forward'));
  const measureChannels = (channels: ReadonlyMap<number, number>) =>
    findMaximum([...channels.values()].map((channel) => channel + 1)) * CHANNEL_SPACING_PX;

  const any = children.find(({ id }) => id.endsWith('#any'));
  const anyX = extentOf(any).width / 2;
  const backwardX = anyX + measureChannels(backward);
  const left = backwardX + 2 * STUB_PX + measureLabels('any', 'backward');
  const indentOf = (index: number) => (rows[index]?.depth ?? 0) * INDENT_PX;
  const findArrowX = (index: number) => left + indentOf(index) + ARROW_INSET_PX;
  const right = findMaximum([
    ...rows.map(({ node }, index) => left + extentOf(node).width + 2 * indentOf(index)),
    // A label between two nested states stays inside their parent.
    ...select('next')
      .filter(({ to }) => indentOf(to) > 0)
      .map(({ to, label }) => findArrowX(to) + STUB_PX / 2 + label.width + indentOf(to)),
  ]);
  const nextLabelEnds = select('next').map(({ to, label }) => findArrowX(to) + label.width);
  const forwardX = 2 * STUB_PX + findMaximum([right + measureLabels('forward'), ...nextLabelEnds]);
  const width = Math.max(header.width, forwardX + measureChannels(forward));

  const trace = (
    link: Link,
  ): { labelX: number; points: readonly (readonly [number, number])[] } => {
    const [source, target = { y: header.height, height: LANE_PX }] = [
      bands[link.from],
      bands[link.to],
    ];
    const y = labelY.get(link) ?? 0;
    const labelX = left - STUB_PX - link.label.width;
    const throughChannel = (sideX: number, x: number, laneY: number) => {
      const inwards = Math.sign(sideX - x);
      return [
        [sideX + inwards * indentOf(link.from), y],
        [x, y],
        [x, laneY],
        [sideX + inwards * indentOf(link.to), laneY],
      ] as const;
    };
    switch (link.route) {
      case 'initial':
      case 'next': {
        const startY =
          source && link.route === 'next' ? source.y + source.height : target.y - STATE_GAP_PX;
        const arrowX = findArrowX(link.to);
        return {
          labelX: arrowX + STUB_PX / 2,
          points: [
            [arrowX, startY],
            [arrowX, target.y],
          ],
        };
      }
      case 'any':
        return {
          labelX,
          points: [
            [anyX, header.height + extentOf(any).height],
            [anyX, y],
            [left + indentOf(link.to), y],
          ],
        };
      case 'backward': {
        const x = backwardX - (backward.get(link.to) ?? 0) * CHANNEL_SPACING_PX;
        return { labelX, points: throughChannel(left, x, target.y + target.height - LANE_PX / 2) };
      }
      case 'forward': {
        const x = forwardX + (forward.get(link.to) ?? 0) * CHANNEL_SPACING_PX;
        return {
          labelX: right + STUB_PX,
          points: throughChannel(right, x, target.y + LANE_PX / 2),
        };
      }
    }
  };
  const placeEdge = (link: Link): ElkExtendedEdge => {
    const { edge, label } = link;
    const { labelX: x, points } = trace(link);
    const [startPoint = ORIGIN, ...bendPoints] = points.map(([x, y]): ElkPoint => ({ x, y }));
    const endPoint = bendPoints.pop() ?? startPoint;
    const y = (labelY.get(link) ?? 0) - label.height / 2;
    return {
      ...edge,
      sections: [{ id: edge.id, startPoint, bendPoints, endPoint }],
      labels: (edge.labels ?? []).map((one) => ({ ...one, x, y })),
    };
  };
  const placeState = ({ node, depth }: Row, index: number): ElkNode[] => {
    const { y = 0, height: ownHeight = 0 } = bands[index] ?? {};
    const end = rows.findIndex((row, k) => k > index && row.depth <= depth);
    const last = (end < 0 ? rows.length : end) - 1;
    const { y: lastY = y, height: lastHeight = ownHeight } = bands[last] ?? {};
    const bottom = lastY + lastHeight + indentOf(last) - indentOf(index);
    const x = left + indentOf(index);
    const box: Box = { x, y, width: right - indentOf(index) - x, height: bottom - y };
    return [{ id: node.id, ...box }, ...placeInitialMarker(node, index + 1)];
  };
  const placeInitialMarker = (parent: ElkNode, firstRow: number): ElkNode[] =>
    (parent.children ?? [])
      .filter((child) => child.id.endsWith('#initial'))
      .map((marker) => {
        const size = extentOf(marker);
        const y = (bands[firstRow]?.y ?? 0) - STATE_GAP_PX - size.height;
        return { ...marker, x: findArrowX(firstRow) - size.width / 2, y };
      });
  const box = { x: 0, y: 0, width, height };
  // The transitions from any child of a nested state start at its name, so it needs no `any`.
  const placed = [
    ...placeInitialMarker(machine, 0),
    ...rows.flatMap(placeState),
    ...(any ? [{ ...any, x: 0, y: header.height }] : []),
  ];
  return {
    ...graph,
    ...box,
    children: [{ ...machine, ...box, children: placed }],
    edges: links.map(placeEdge),
  };
};
