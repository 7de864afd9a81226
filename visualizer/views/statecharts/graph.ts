/**
 * Converts a statechart into a graph for the layout engine.
 *
 * - Nested states become nested nodes.
 * - Transitions between the same two states are merged into one edge. It has one short label, or
 *   with details one that lists them all.
 * - Targetless transitions and self-transitions become lines of text in the state's box.
 * - A transition from a state to one of its descendants starts at a pseudo-node labelled `any`,
 *   which represents any child state.
 * - A folded state lists its children without the transitions between them. Their other transitions
 *   start and end at its border.
 * - The graph has an invisible root, so that the machine is laid out like any other node.
 */

import type { ElkExtendedEdge, ElkNode } from 'elkjs/lib/elk-api.js';
import { labelState } from '../../model/role-labels.ts';
import {
  type Chart,
  type ChartState,
  type ChartTransition,
  formatPath,
  isWithin,
} from './chart.ts';
import { estimateNameWidth, estimateTextSize, LINE_PX } from './text-size.ts';
import {
  detailTransition,
  joinSpans,
  type Span,
  summariseTransitions,
  wrapSpans,
} from './transition-label.ts';

export type TextLine = readonly Span[];

/**
 * The content of a node in the layout graph: a state, an initial-state marker, or a pseudo-state
 * labelled `any` that represents any child state.
 */
export type NodeContent =
  | {
      readonly kind: 'state';
      readonly state: ChartState;
      readonly lines: readonly TextLine[];
      /** The transition that each line stands for, if any. */
      readonly transitionByLine: readonly (ChartTransition | undefined)[];
      readonly isFolded?: boolean;
    }
  | { readonly kind: 'initial'; readonly of: string }
  | { readonly kind: 'any'; readonly of: string };

export interface EdgeContent {
  readonly transitions: readonly ChartTransition[];
  readonly lines: readonly TextLine[];
  /** The transitions that each line stands for. */
  readonly transitionsByLine: readonly (readonly ChartTransition[])[];
}

export interface ChartGraph {
  readonly root: ElkNode;
  readonly nodes: ReadonlyMap<string, NodeContent>;
  readonly edges: ReadonlyMap<string, EdgeContent>;
}

export interface GraphOptions {
  /** True to show actions and targetless transitions. The chart is smaller without them. */
  readonly showsDetails: boolean;
  /** True to leave no space for the names of nodes. */
  readonly omitsTokens?: boolean;
  /** The paths of the folded states. */
  readonly folded?: readonly string[];
  /** Maximum number of characters per line of an edge label. */
  readonly labelChars?: number;
  /** The direction in which ELK will lay out the graph. */
  readonly direction?: 'RIGHT' | 'DOWN';
}

export const HEADER_HEIGHT_PX = 26;
/** The height of a child in a folded state, and the space around the list of children. */
export const ROW_PX = 23;
export const ROW_MARGIN_PX = 3;
/** Space before a state's name, for the marker of the active state. */
export const NAME_INDENT_PX = 22;
/** Space after the name of a state without children, for the nodes that are in it. */
export const TOKENS_WIDTH_PX = 150;
/** Space after the name of a parent state, for the number of tests and the button that folds it. */
const PARENT_MARGIN_PX = 80;
const PAD_PX = 12;
export const LABEL_PAD_PX = 2;
const DOT_PX = 10;
const ANY_PX = 44;
/** Maximum number of characters per line in a state's box. */
const MAX_BOX_CHARS = 38;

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

/** A state can be folded if it is in one of several children, none of which has children. */
export const canFold = ({ path, kind, states }: ChartState): boolean =>
  path !== '' && kind === 'compound' && states.every((child) => child.states.length === 0);

export const buildChartGraph = (chart: Chart, options: GraphOptions): ChartGraph => {
  const { showsDetails, folded = [], labelChars = 30 } = options;
  const estimateHeaderWidth = (state: ChartState): number => {
    const leafMarginPx = options.omitsTokens ? PAD_PX : TOKENS_WIDTH_PX;
    const marginPx = state.states.length > 0 ? PARENT_MARGIN_PX : leafMarginPx;
    return NAME_INDENT_PX + estimateNameWidth(formatStateName(state)) + marginPx;
  };
  const nodes = new Map<string, NodeContent>();
  const edges = new Map<string, EdgeContent>();
  const elkEdges: ElkExtendedEdge[] = [];
  const selfTransitions = chart.transitions.filter((transition) => !changesState(transition));
  const groups = groupStateChanges(chart, folded);

  const connect = (from: string, to: string, transitions: readonly ChartTransition[]) => {
    const id = `${from} > ${to}`;
    const phrases = showsDetails
      ? transitions.map((one) => ({ spans: detailTransition(one), owners: [one] }))
      : [{ spans: summariseTransitions(chart.name, transitions), owners: transitions }];
    const wrapped = phrases.flatMap(({ spans, owners }) =>
      wrapSpans(spans, labelChars).map((line) => ({ line, owners })),
    );
    const lines = wrapped.map(({ line }) => line);
    const texts = lines.map(joinSpans);
    const { width, height } = estimateTextSize(texts);
    // Give each label both a text and a size. The ELK layout engine ignores labels without text,
    // and uses the given size instead of measuring the text.
    const text = texts.join(' ');
    const size = { width: width + 2 * LABEL_PAD_PX, height: height + 2 * LABEL_PAD_PX };
    const labels = lines.length > 0 ? [{ id: `${id} label`, text, ...size }] : [];
    edges.set(id, { transitions, lines, transitionsByLine: wrapped.map(({ owners }) => owners) });
    elkEdges.push({ id, sources: [from], targets: [to], labels });
  };

  const buildNode = (state: ChartState): ElkNode => {
    const { path, initial, states } = state;
    const id = idOf(path);
    const isFolded = folded.includes(path);
    const own = selfTransitions.filter(({ from }) => from === path);
    const rows = [
      ...buildStateLines(state, own, showsDetails).map((line) => ({ line, transition: undefined })),
      ...(showsDetails ? own : []).flatMap((transition) =>
        wrapBoxText(formatSelfTransition(transition), 'note').map((line) => ({ line, transition })),
      ),
    ];
    const lines = rows.map(({ line }) => line);
    const transitionByLine = rows.map(({ transition }) => transition);
    nodes.set(id, { kind: 'state', state, lines, transitionByLine, isFolded });
    const text = estimateTextSize(lines.map(joinSpans));
    const width = Math.max(text.width + 2 * PAD_PX, estimateHeaderWidth(state));
    const height = measureTextHeight(state, lines);
    if (states.length === 0) return { id, width, height };
    if (isFolded) {
      const rowWidth = Math.max(...states.map(estimateHeaderWidth)) + 2 * ROW_MARGIN_PX;
      const rowsHeight = states.length * ROW_PX + ROW_MARGIN_PX;
      return { id, width: Math.max(width, rowWidth), height: height + rowsHeight };
    }
    const children = states.map(buildNode);
    if (initial !== undefined) {
      const dot = `${id}#initial`;
      nodes.set(dot, { kind: 'initial', of: path });
      children.unshift({ id: dot, width: DOT_PX, height: DOT_PX });
      connect(dot, idOf(initial), []);
    }
    if (groups.some(({ from }) => from === `${id}#any`)) {
      nodes.set(`${id}#any`, { kind: 'any', of: path });
      children.push({ id: `${id}#any`, width: ANY_PX, height: 20 });
    }
    return {
      id,
      // The size of the name and the text. ELK replaces it by the size with the children.
      width,
      height,
      children,
      layoutOptions: {
        'elk.padding': `[top=${height + PAD_PX / 2},left=${PAD_PX},bottom=${PAD_PX},right=${PAD_PX}]`,
        'elk.nodeSize.constraints': 'MINIMUM_SIZE',
        // ELK transposes a graph for the direction DOWN, but not the minimum size of a parent.
        'elk.nodeSize.minimum':
          options.direction === 'DOWN' ? `(${height},${width})` : `(${width},${height})`,
      },
    };
  };

  const states = chart.root.states.map((one) => ({
    ...one,
    name: labelState(chart.name, formatPath(one.path)),
  }));
  const machine = buildNode({ ...chart.root, states });
  for (const { from, to, transitions } of groups) connect(from, to, transitions);
  const root = { id: '#graph', children: [machine], edges: elkEdges };
  return { root, nodes, edges };
};

/** The pane's title names the machine, so the root has no name unless it is the only state. */
export const hasName = ({ path, states }: ChartState): boolean =>
  path !== '' || states.length === 0;

/** Returns the height of a state's name and of the lines below it. */
export const measureTextHeight = (state: ChartState, lines: readonly TextLine[]): number =>
  (hasName(state) ? HEADER_HEIGHT_PX : 0) +
  (lines.length === 0 ? 0 : lines.length * LINE_PX + PAD_PX / 2);

export const formatStateName = ({ path, name, isUnknown }: ChartState): string =>
  isUnknown && path !== '' ? `${name} (unknown)` : name;

/** Returns true if the transition targets a different state. */
const changesState = ({ from, to }: ChartTransition): boolean => to !== undefined && to !== from;

interface TransitionGroup {
  readonly from: string;
  readonly to: string;
  readonly transitions: ChartTransition[];
}

/** Groups the transitions by the ids of the graph nodes that they connect. */
const groupStateChanges = (chart: Chart, folded: readonly string[]): TransitionGroup[] => {
  const findVisible = (path: string) => folded.find((parent) => isWithin(path, parent)) ?? path;
  const groups = new Map<string, TransitionGroup>();
  for (const transition of chart.transitions.filter(changesState)) {
    const [source, target] = [findVisible(transition.from), findVisible(transition.to ?? '')];
    if (source === target) continue;
    const [from, to] = [idOf(source) + (isWithin(target, source) ? '#any' : ''), idOf(target)];
    const group = groups.get(`${from} > ${to}`) ?? { from, to, transitions: [] };
    group.transitions.push(transition);
    groups.set(`${from} > ${to}`, group);
  }
  return [...groups.values()];
};

const wrapBoxText = (text: string, kind: Span['kind']) =>
  wrapSpans([{ text, kind }], MAX_BOX_CHARS);

/** Returns the lines of text in a state's box, above those of its own transitions. */
const buildStateLines = (
  { kind, isDeep, isCut, entry, exit, invokes }: ChartState,
  own: readonly ChartTransition[],
  showsDetails: boolean,
): TextLine[] => {
  const actionLines = (keyword: string, actions: readonly string[]) =>
    actions.length > 0 && showsDetails
      ? wrapBoxText(`${keyword} / ${actions.join(', ')}`, 'actions')
      : [];
  const names = invokes.map(({ name }) => name);
  return [
    ...(kind === 'parallel' && showsDetails ? wrapBoxText('parallel', 'note') : []),
    ...(kind === 'history' ? wrapBoxText(isDeep ? 'deep history' : 'shallow history', 'note') : []),
    ...(isCut || own.some((one) => one.isCut) ? wrapBoxText('definition cut', 'guard') : []),
    ...actionLines('entry', entry),
    ...actionLines('exit', exit),
    ...(names.length > 0 ? wrapBoxText(`invokes ${names.join(', ')}`, 'note') : []),
  ];
};

const formatSelfTransition = (transition: ChartTransition): string => {
  const texts = detailTransition(transition).map(({ text }) => text);
  const { to, lostTarget } = transition;
  if (lostTarget !== undefined) texts.push(`→ ${lostTarget}`);
  return `${to === undefined ? '' : '↻ '}${texts.join(' ')}`;
};
