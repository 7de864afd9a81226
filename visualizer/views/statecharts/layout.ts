/**
 * Computes a horizontal and a vertical layout of a statechart, and picks the one that fits the pane
 * better.
 *
 * The layout engine (ELK) runs in a worker, so that it does not block the UI. The worker is loaded
 * only when the first chart is opened, because its 1.6 MB would noticeably slow down startup.
 */
import ElkEngine, {
  type ELK,
  type ElkExtendedEdge,
  type ElkNode,
  type ElkPoint,
} from 'elkjs/lib/elk-api.js';
import workerUrl from 'elkjs/lib/elk-worker.min.js?url';
import type { Chart } from './chart.ts';
import { buildChartGraph, type EdgeContent, LAYOUT_OPTIONS, type NodeContent } from './graph.ts';
import type { Box } from './text-size.ts';

/** Aspect ratio (width divided by height) of a typical pane. */
const PANE_ASPECT_RATIO = 1.2;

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

let engine: ELK | undefined;
const cache = new Map<string, Promise<Layout>>();

/** Returns the layout of a chart. Results are cached, so each layout is computed only once. */
export const getLayout = (chart: Chart, showsDetails: boolean): Promise<Layout> => {
  const key = `${chart.name} ${showsDetails}`;
  const layout = cache.get(key) ?? computeLayout(chart, showsDetails);
  cache.set(key, layout);
  // Evict a failed layout from the cache, so that the next call retries.
  layout.catch(() => cache.delete(key));
  return layout;
};

const computeLayout = async (chart: Chart, showsDetails: boolean): Promise<Layout> => {
  engine ??= new ElkEngine({ workerFactory: () => new Worker(workerUrl) });
  const { root, nodes, edges } = buildChartGraph(chart, { showsDetails });
  const candidates: ElkNode[] = [];
  for (const direction of ['RIGHT', 'DOWN']) {
    const layoutOptions = { ...LAYOUT_OPTIONS, 'elk.direction': direction };
    candidates.push(await engine.layout(structuredClone(root), { layoutOptions }));
  }
  const [horizontal, vertical] = candidates as [ElkNode, ElkNode];
  const best = computeFitScale(horizontal) >= computeFitScale(vertical) ? horizontal : vertical;
  return {
    ...sizeOf(best),
    nodes: listDescendants(best).flatMap((node) => {
      const content = nodes.get(node.id);
      return content ? [{ id: node.id, content, ...boxOf(node) }] : [];
    }),
    edges: (best.edges ?? []).flatMap((edge) => {
      const content = edges.get(edge.id);
      const [label] = edge.labels ?? [];
      const points = pointsOf(edge);
      return content ? [{ id: edge.id, content, points, label: label && boxOf(label) }] : [];
    }),
  };
};

/**
 * Returns the scale factor at which a layout fits into a typical pane. The value is used only to
 * compare layouts.
 */
const computeFitScale = ({ width = 1, height = 1 }: ElkNode): number =>
  Math.min(PANE_ASPECT_RATIO / width, 1 / height);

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
