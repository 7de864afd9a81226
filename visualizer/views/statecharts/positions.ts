/** Turns a laid-out graph into the boxes and lines that are drawn, and selects the best layout. */
import type { ElkExtendedEdge, ElkNode, ElkPoint } from 'elkjs/lib/elk-api.js';
import type { Chart } from './chart.ts';
import { isFlat, layOutColumn } from './column-layout.ts';
import { rankByTransitions, rankInitialFirst } from './column-rows.ts';
import {
  buildChartGraph,
  type ChartGraph,
  type EdgeContent,
  type GraphOptions,
  LAYOUT_OPTIONS,
  measureTextHeight,
  type NodeContent,
  ROW_MARGIN_PX,
  ROW_PX,
} from './graph.ts';
import type { Box, Extent } from './text-size.ts';

/** The pane on a screen of 1366 × 768, beside the side panel. */
export const SMALL_PANE: Extent = { width: 845, height: 560 };
/** The line lengths of labels that are tried in a column, longest first. */
const LABEL_CHARS = [56, 48, 44, 40, 36, 32, 28];
/** ELK needs about a second for this many nodes and edges, and its time grows quadratically. */
const ELK_ELEMENTS_MAX = 150;
/** With more edges, ELK's most compact placement can take several seconds. */
const COMPACT_EDGES_MAX = 40;
const FAST_PLACEMENT = { 'elk.layered.nodePlacement.strategy': 'BRANDES_KOEPF' };

export interface PositionedNode extends Box {
  readonly id: string;
  readonly content: NodeContent;
}

export interface PositionedEdge {
  readonly id: string;
  readonly content: EdgeContent;
  /** The start point, bend points and end point of the edge. */
  readonly points: readonly ElkPoint[];
  readonly label: Box | undefined;
}

/** A positioned statechart. In `nodes`, parent states precede their children. */
export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly PositionedNode[];
  readonly edges: readonly PositionedEdge[];
}

/** Runs ELK on a graph, with the given layout options. */
export type LayoutEngine = (graph: ElkNode, options: Record<string, string>) => Promise<ElkNode>;

/** Computes several layouts of a chart, and returns the one that is largest in a small pane. */
export const computeLayout = async (
  chart: Chart,
  options: GraphOptions,
  engine: LayoutEngine,
): Promise<Layout> => {
  const graph = buildChartGraph(chart, options);
  const { edges = [] } = graph.root;
  if (graph.nodes.size + graph.edges.size > ELK_ELEMENTS_MAX)
    return readLayout(graph, layOutColumn(graph.root, rankByTransitions(edges)));
  const candidates: Layout[] = [];
  if (isFlat(graph.root) && !options.showsDetails) {
    for (const labelChars of LABEL_CHARS) {
      const wrapped = buildChartGraph(chart, { ...options, labelChars });
      candidates.push(readLayout(wrapped, layOutColumn(wrapped.root, rankInitialFirst(edges))));
    }
  } else {
    const placement = graph.edges.size > COMPACT_EDGES_MAX ? FAST_PLACEMENT : {};
    for (const direction of ['RIGHT', 'DOWN'] as const) {
      const directed = buildChartGraph(chart, { ...options, direction });
      const layoutOptions = { ...LAYOUT_OPTIONS, ...placement, 'elk.direction': direction };
      candidates.push(readLayout(directed, await engine(directed.root, layoutOptions)));
    }
  }
  return candidates.reduce((a, b) => (computeFitScale(b) > computeFitScale(a) ? b : a));
};

const computeFitScale = ({ width, height }: Extent): number =>
  Math.min(SMALL_PANE.width / width, SMALL_PANE.height / height);

const readLayout = ({ nodes, edges }: ChartGraph, placed: ElkNode): Layout => ({
  ...sizeOf(placed),
  nodes: listDescendants(placed).flatMap((node) => {
    const content = nodes.get(node.id);
    const positioned = content && { id: node.id, content, ...boxOf(node) };
    return positioned ? [positioned, ...listFoldedRows(positioned)] : [];
  }),
  edges: (placed.edges ?? []).flatMap((edge) => {
    const content = edges.get(edge.id);
    const [label] = edge.labels ?? [];
    const points = pointsOf(edge);
    return content ? [{ id: edge.id, content, points, label: label && boxOf(label) }] : [];
  }),
});

/** Places the children of a folded state below its name and its text. */
const listFoldedRows = ({ content, x, y, width }: PositionedNode): PositionedNode[] => {
  if (content.kind !== 'state' || !content.isFolded) return [];
  const top = y + measureTextHeight(content.state, content.lines);
  return content.state.states.map((state, index) => ({
    id: state.path,
    content: { kind: 'state', state, lines: [], transitionByLine: [] },
    x: x + ROW_MARGIN_PX,
    y: top + index * ROW_PX,
    width: width - 2 * ROW_MARGIN_PX,
    height: ROW_PX - 1,
  }));
};

const listDescendants = (node: ElkNode): ElkNode[] =>
  (node.children ?? []).flatMap((child) => [child, ...listDescendants(child)]);

const sizeOf = ({ width = 0, height = 0 }: Partial<Box>) => ({ width, height });
const boxOf = ({ x = 0, y = 0, ...size }: Partial<Box>): Box => ({ x, y, ...sizeOf(size) });

const pointsOf = ({ sections = [] }: ElkExtendedEdge): ElkPoint[] =>
  sections.flatMap(({ startPoint, bendPoints = [], endPoint }) => [
    startPoint,
    ...bendPoints,
    endPoint,
  ]);
