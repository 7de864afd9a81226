/**
 * Converts a statechart into a graph for the layout engine.
 *
 * - Nested states become nested nodes.
 * - Transitions between the same two states are merged into one edge whose label lists them all,
 *   because readers want to see every way to get from one state to another.
 * - Targetless transitions and self-transitions become lines of text in the state's box.
 * - A transition from a state to one of its descendants starts at a pseudo-node labelled `any`,
 *   which represents any child state.
 * - The graph has an invisible root, so that the machine is laid out like any other node.
 */
import type { ElkExtendedEdge, ElkNode } from 'elkjs/lib/elk-api.js';
import {
  type Chart,
  type ChartState,
  type ChartTransition,
  formatTrigger,
  isWithin,
} from './chart.ts';
import { estimateNameWidth, estimateTextSize, LINE_PX, wrapText } from './text-size.ts';

/** A line of text. Its kind determines its colour. */
export interface TextLine {
  readonly text: string;
  readonly kind: 'trigger' | 'guard' | 'actions' | 'note';
}

/**
 * The content of a node in the layout graph: a state, an initial-state marker, or a pseudo-state
 * labelled `any` that represents any child state.
 */
export type NodeContent =
  | { readonly kind: 'state'; readonly state: ChartState; readonly lines: readonly TextLine[] }
  | { readonly kind: 'initial'; readonly of: string }
  | { readonly kind: 'any'; readonly of: string };

export interface EdgeContent {
  readonly transitions: readonly ChartTransition[];
  readonly lines: readonly TextLine[];
}

export interface ChartGraph {
  readonly root: ElkNode;
  readonly nodes: ReadonlyMap<string, NodeContent>;
  readonly edges: ReadonlyMap<string, EdgeContent>;
}

export interface GraphOptions {
  /** True to show guards, actions and targetless transitions. The chart is smaller without them. */
  readonly showsDetails: boolean;
}

export const HEADER_HEIGHT_PX = 34;
/** Space beside a state's name, for the marker of the active state and the number of tests. */
const NAME_MARGIN_PX = 36;
const PAD_PX = 12;
const LABEL_PAD_PX = 5;
const DOT_PX = 10;
const ANY_PX = 44;
/** Maximum number of characters per line in state boxes and edge labels before text is wrapped. */
const MAX_BOX_CHARS = 38;
const MAX_LABEL_CHARS = 30;

/** ELK layout options, which also apply to nested states. Labels are drawn on their edges. */
export const LAYOUT_OPTIONS = {
  'elk.algorithm': 'layered',
  'elk.hierarchyHandling': 'INCLUDE_CHILDREN',
  'elk.json.shapeCoords': 'ROOT',
  'elk.json.edgeCoords': 'ROOT',
  'elk.edgeRouting': 'ORTHOGONAL',
  'elk.edgeLabels.inline': 'true',
  // Break cycles in the graph by depth-first search from the initial states. Only the edges that
  // lead back towards an initial state are then drawn against the layout direction.
  'elk.layered.cycleBreaking.strategy': 'DEPTH_FIRST',
  'elk.layered.nodePlacement.strategy': 'NETWORK_SIMPLEX',
  'elk.spacing.nodeNode': '22',
  'elk.spacing.edgeNode': '14',
  'elk.spacing.edgeEdge': '12',
  'elk.spacing.edgeLabel': '4',
  'elk.layered.spacing.nodeNodeBetweenLayers': '26',
  'elk.layered.spacing.edgeNodeBetweenLayers': '16',
};

export const idOf = (path: string): string => (path === '' ? '/' : path);

export const buildChartGraph = (chart: Chart, { showsDetails }: GraphOptions): ChartGraph => {
  const nodes = new Map<string, NodeContent>();
  const edges = new Map<string, EdgeContent>();
  const elkEdges: ElkExtendedEdge[] = [];
  const stateChanges = chart.transitions.filter(changesState);
  const selfTransitions = chart.transitions.filter((transition) => !changesState(transition));

  const connect = (from: string, to: string, transitions: readonly ChartTransition[]) => {
    const id = `${from} > ${to}`;
    // Without guards, transitions that have the same trigger would have the same label.
    const labelled = showsDetails
      ? transitions
      : [...new Map(transitions.map((one) => [formatTrigger(one), one])).values()];
    const lines = labelled.flatMap((part) => buildLabelLines(part, showsDetails));
    const texts = lines.map((line) => line.text);
    const { width, height } = estimateTextSize(texts);
    // Give each label both a text and a size. The ELK layout engine ignores labels without text,
    // and uses the given size instead of measuring the text.
    const text = texts.join(' ');
    const size = { width: width + 2 * LABEL_PAD_PX, height: height + 2 * LABEL_PAD_PX };
    const labels = lines.length > 0 ? [{ id: `${id} label`, text, ...size }] : [];
    edges.set(id, { transitions, lines });
    elkEdges.push({ id, sources: [from], targets: [to], labels });
  };

  const buildNode = (state: ChartState): ElkNode => {
    const { path, name, kind, initial, states } = state;
    const id = idOf(path);
    const lines = buildStateLines(state, selfTransitions, showsDetails);
    nodes.set(id, { kind: 'state', state, lines });
    const text = estimateTextSize(lines.map((line) => line.text));
    const width = Math.max(text.width, estimateNameWidth(name) + NAME_MARGIN_PX) + 2 * PAD_PX;
    const body = lines.length === 0 ? 0 : lines.length * LINE_PX + PAD_PX / 2;
    const height = HEADER_HEIGHT_PX + body;
    if (states.length === 0) return { id, width: Math.max(width, 64), height: height + 4 };
    const children = states.map(buildNode);
    if (initial !== undefined) {
      const dot = `${id}#initial`;
      nodes.set(dot, { kind: 'initial', of: path });
      children.unshift({ id: dot, width: DOT_PX, height: DOT_PX });
      connect(dot, idOf(initial), []);
    }
    const hasInwardEdge = stateChanges.some(
      ({ from, to = '' }) => from === path && isWithin(to, path),
    );
    if (hasInwardEdge) {
      nodes.set(`${id}#any`, { kind: 'any', of: path });
      children.push({ id: `${id}#any`, width: ANY_PX, height: 20 });
    }
    const top = height + (kind === 'parallel' ? 6 : 4);
    return {
      id,
      children,
      layoutOptions: {
        'elk.padding': `[top=${top},left=${PAD_PX},bottom=${PAD_PX},right=${PAD_PX}]`,
        'elk.nodeSize.constraints': 'MINIMUM_SIZE',
        'elk.nodeSize.minimum': `(${width},${height})`,
      },
    };
  };

  const machine = buildNode(chart.root);
  const connected = new Set<ChartTransition>();
  for (const { from, to = '' } of stateChanges) {
    const group = stateChanges.filter(
      (transition) =>
        transition.from === from && transition.to === to && !connected.has(transition),
    );
    for (const transition of group) connected.add(transition);
    const isInward = isWithin(to, from);
    if (group.length > 0) connect(isInward ? `${idOf(from)}#any` : idOf(from), idOf(to), group);
  }
  const root = { id: 'invisible', children: [machine], edges: elkEdges };
  return { root, nodes, edges };
};

/** Returns true if the transition targets a different state. */
const changesState = ({ from, to }: ChartTransition): boolean => to !== undefined && to !== from;

/** Returns the lines of text in a state's box. */
const buildStateLines = (
  { path, entry, exit, invokes }: ChartState,
  selfTransitions: readonly ChartTransition[],
  showsDetails: boolean,
): TextLine[] => {
  const lines = (text: string, kind: TextLine['kind']) =>
    wrapText(text, MAX_BOX_CHARS, '  ').map((part) => ({ text: part, kind }));
  const actionLines = (keyword: string, actions: readonly string[]) =>
    actions.length > 0 && showsDetails
      ? lines(`${keyword} / ${actions.join(', ')}`, 'actions')
      : [];
  const own = selfTransitions.filter(({ from }) => from === path);
  return [
    ...actionLines('entry', entry),
    ...actionLines('exit', exit),
    ...(invokes.length > 0 ? lines(`invokes ${invokes.join(', ')}`, 'note') : []),
    ...(showsDetails ? own : [])
      .flatMap((transition) => lines(formatSelfTransition(transition), 'note'))
      .filter(({ text }) => text !== ''),
  ];
};

const selfLoopMarker = ({ to }: ChartTransition): string => (to === undefined ? '' : '↻ ');

const formatSelfTransition = (transition: ChartTransition): string => {
  const guard = transition.guard === undefined ? '' : ` [${transition.guard}]`;
  const actions = transition.actions.length === 0 ? '' : ` / ${transition.actions.join(', ')}`;
  return `${selfLoopMarker(transition)}${formatTrigger(transition)}${guard}${actions}`;
};

const buildLabelLines = (transition: ChartTransition, showsDetails: boolean): TextLine[] => {
  const lines = (text: string, kind: TextLine['kind']) =>
    wrapText(text, MAX_LABEL_CHARS, '  ').map((part) => ({ text: part, kind }));
  return [
    ...lines(formatTrigger(transition), 'trigger'),
    ...(transition.guard !== undefined && showsDetails
      ? lines(`[${transition.guard}]`, 'guard')
      : []),
    ...(transition.actions.length > 0 && showsDetails
      ? lines(`/ ${transition.actions.join(', ')}`, 'actions')
      : []),
  ];
};
