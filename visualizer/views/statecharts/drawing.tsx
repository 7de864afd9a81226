/**
 * Draws a statechart with states as boxes and transitions as edges. Each state names the nodes that
 * are in it. The active states and the last transition of the selected node are highlighted.
 */
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { type ChartTransition, formatPath } from './chart.ts';
import { type ChartCoverage, findWorstStatus } from './coverage.ts';
import {
  canFold,
  formatStateName,
  HEADER_HEIGHT_PX,
  hasName,
  LABEL_PAD_PX,
  NAME_INDENT_PX,
  type TextLine,
} from './graph.ts';
import { fitTokens, listOccupants, type Occupancy, TOKEN_GAP_PX } from './node-tokens.ts';
import { buildRoundedPath } from './path.ts';
import type { Layout, PositionedEdge, PositionedNode } from './positions.ts';
import { estimateNameWidth, FONT_PX, LINE_PX, NAME_FONT_PX } from './text-size.ts';
import { formatNamedTrigger } from './transition-label.ts';

export interface DrawingProps {
  readonly layout: Layout;
  readonly selectedNode: string;
  readonly occupancy: Occupancy;
  readonly active: ReadonlySet<string>;
  readonly taken: readonly ChartTransition[];
  /** True if the transition was taken in the current step of a replay. */
  readonly hasSpotlight: boolean;
  /** The test coverage to display, or undefined if the coverage overlay is off. */
  readonly coverage: ChartCoverage | undefined;
}

/** How far the arc of a transition inside a folded state reaches out. */
const ARC_PX = 48;

export const Drawing = (props: DrawingProps) => {
  const { layout, selectedNode, occupancy, active, taken, hasSpotlight, coverage } = props;
  const isTaken = ({ content }: PositionedEdge) =>
    content.transitions.some((transition) => taken.includes(transition));
  const moved = taken.find(({ from, to = from }) => to !== from);
  // Draw the last transition on top of the others.
  const edges = layout.edges.toSorted((a, b) => Number(isTaken(a)) - Number(isTaken(b)));
  // Preact skips an element that it has already rendered. So a transition in a large chart renders
  // only the few parts that are highlighted, or were.
  const plain = useMemo(() => new Map<string, VNode>(), [layout, coverage]);
  const reuse = (key: string, isHighlighted: boolean, create: () => VNode): VNode => {
    if (isHighlighted) return create();
    return plain.getOrInsertComputed(key, () => create());
  };
  return (
    <g class={hasSpotlight ? 'spotlight' : ''}>
      <Arrowhead id="arrow" size={8} />
      <Arrowhead id="arrow-taken" size={13} />
      {layout.nodes.map((node) =>
        reuse(
          `node ${node.id}`,
          node.content.kind === 'state' &&
            (active.has(node.content.state.path) ||
              node.content.transitionByLine.some((one) => one && taken.includes(one))),
          () => (
            <Node key={node.id} taken={taken} node={node} active={active} coverage={coverage} />
          ),
        ),
      )}
      {edges.map((edge) =>
        reuse(`edge ${edge.id}`, isTaken(edge), () => (
          <path
            key={edge.id}
            class={`edge ${isTaken(edge) ? 'taken' : (findWorstStatus(coverage, edge.content.transitions) ?? '')}`}
            d={buildRoundedPath(edge.points)}
            marker-end={`url(#${isTaken(edge) ? 'arrow-taken' : 'arrow'})`}
          />
        )),
      )}
      {layout.nodes.map((node) =>
        reuse(`name ${node.id}`, false, () => <Name key={node.id} node={node} />),
      )}
      {!coverage &&
        occupancy.size > 0 &&
        layout.nodes.map((node) => (
          <Tokens key={node.id} node={node} selectedNode={selectedNode} occupancy={occupancy} />
        ))}
      {/* Labels keep their order: Chromium does not restyle the children of a moved element. */}
      {layout.edges.map((edge) =>
        reuse(`label ${edge.id}`, isTaken(edge), () => (
          <Label key={edge.id} edge={edge} taken={taken} />
        )),
      )}
      {!edges.some(isTaken) && moved && <FoldedEdge layout={layout} transition={moved} />}
    </g>
  );
};

/** Draws a transition inside a folded state, which has no edge, as an arc beside its two rows. */
const FoldedEdge = ({ layout, transition }: { layout: Layout; transition: ChartTransition }) => {
  const [from, to] = [transition.from, transition.to].map((path) =>
    layout.nodes.find(({ id }) => id === path),
  );
  if (!from || !to || from === to) return null;
  const x = from.x + from.width;
  const [startY, endY] = [from.y + from.height / 2, to.y + to.height / 2];
  return (
    <path
      class="edge taken"
      d={`M${x} ${startY}C${x + ARC_PX} ${startY} ${x + ARC_PX} ${endY} ${x + 14} ${endY}H${x + 2}`}
      marker-end="url(#arrow-taken)"
    />
  );
};

const Arrowhead = ({ id, size }: { id: string; size: number }) => (
  <marker
    id={id}
    class={id}
    viewBox="0 0 8 8"
    refX="7.5"
    refY="4"
    markerWidth={size}
    markerHeight={size}
    markerUnits="userSpaceOnUse"
    orient="auto"
  >
    <path d="M0 0.5 L8 4 L0 7.5 z" />
  </marker>
);

interface NodeProps {
  readonly active: ReadonlySet<string>;
  readonly coverage: ChartCoverage | undefined;
  readonly node: PositionedNode;
  readonly taken: readonly ChartTransition[];
}

const Node = ({ node, active, taken, coverage }: NodeProps) => {
  const { content, x, y, width, height } = node;
  if (content.kind === 'initial') {
    return <circle class="initial" cx={x + width / 2} cy={y + height / 2} r={width / 2} />;
  }
  if (content.kind === 'any') {
    return (
      <g class="any" transform={`translate(${x} ${y})`}>
        <rect width={width} height={height} rx={height / 2} />
        <text x={width / 2} y={height / 2 + 4} text-anchor="middle">
          any
        </text>
      </g>
    );
  }
  const { state, lines, transitionByLine, isFolded } = content;
  const isLineTaken = (index: number) => taken.some((one) => one === transitionByLine[index]);
  const middle = findNameMiddle(node);
  const isActive = active.has(state.path);
  const status = coverage?.states.get(state.path);
  const count = coverage?.report.counts[state.path];
  // Alternate between two shades by depth, to make the nesting of states visible.
  const depth = state.path === '' ? 0 : state.path.split('.').length;
  const shade = state.states.length > 0 && depth % 2 === 1 ? 'box outer' : 'box';
  return (
    <g
      class={`state ${state.kind} ${hasName(state) ? '' : 'root'} ${state.isUnknown ? 'unknown' : ''} ${isActive ? 'active' : ''} ${status ?? ''}`}
      transform={`translate(${x} ${y})`}
      data-state={state.path}
      data-active={isActive}
    >
      <title>{state.description}</title>
      <rect class={shade} width={width} height={height} rx="8" />
      {state.kind === 'final' && (
        <rect class="inner" x="3" y="3" width={width - 6} height={height - 6} rx="6" />
      )}
      {isActive && hasName(state) && <circle class="light" cx="12" cy={middle} r="5" />}
      {state.kind === 'history' && (
        <text class="history-mark" x="12" y={middle + 5} text-anchor="middle">
          {state.isDeep ? 'H*' : 'H'}
        </text>
      )}
      {canFold(state) && (
        <g class="fold" data-fold={state.path} transform={`translate(${width - 16} ${middle})`}>
          <title>{isFolded ? 'Show the transitions inside' : 'Fold'}</title>
          <rect x="-11" y="-10" width="22" height="20" rx="5" />
          <path d={isFolded ? 'M-5 0h10M0 -5v10' : 'M-5 0h10'} />
        </g>
      )}
      {count !== undefined && (
        <text class="count" x={width - (canFold(state) ? 32 : 8)} y={middle + 5} text-anchor="end">
          {count}
        </text>
      )}
      <Text lines={lines} x={12} y={hasName(state) ? HEADER_HEIGHT_PX : 4} isTaken={isLineTaken} />
    </g>
  );
};

/** Returns the vertical centre of a state's name. A state with nothing else in it centres its name. */
const findNameMiddle = ({ content, height }: PositionedNode): number =>
  content.kind === 'state' && content.state.states.length === 0 && content.lines.length === 0
    ? height / 2
    : HEADER_HEIGHT_PX / 2;

/** Names are drawn after the edges, because edges may cross the header of a parent state. */
const Name = ({ node }: { node: PositionedNode }) => {
  const { content, x, y } = node;
  if (content.kind !== 'state' || !hasName(content.state)) return null;
  const { name, states } = content.state;
  const suffix = formatStateName(content.state).slice(name.length);
  return (
    <g transform={`translate(${x + NAME_INDENT_PX} ${y + findNameMiddle(node) + 6})`}>
      <text class={states.length > 0 ? 'name parent' : 'name'} font-size={NAME_FONT_PX}>
        {name}
      </text>
      {suffix !== '' && (
        <text class="guard" x={estimateNameWidth(name)}>
          {suffix}
        </text>
      )}
    </g>
  );
};

const TOKEN_HEIGHT_PX = 18;
const FOLD_BUTTON_PX = 28;

type TokensProps = Pick<DrawingProps, 'selectedNode' | 'occupancy'> & { node: PositionedNode };

const Tokens = ({ node, selectedNode, occupancy }: TokensProps) => {
  const { content, x, y } = node;
  if (content.kind !== 'state') return null;
  const { state } = content;
  const { path } = state;
  const nodes = listOccupants(occupancy, state);
  if (state.states.length > 0 && nodes.length === 0) return null;
  const width = node.width - (canFold(state) ? FOLD_BUTTON_PX : 0);
  const nameWidth = estimateNameWidth(formatStateName(state));
  const freePx = width - NAME_INDENT_PX - nameWidth - 2 * TOKEN_GAP_PX;
  const tokens = fitTokens(nodes, selectedNode, freePx);
  const top = y + findNameMiddle(node) - TOKEN_HEIGHT_PX / 2;
  return (
    <g data-occupied={path}>
      {tokens.map((token, k) => {
        const offset = tokens.slice(k).reduce((sum, one) => sum + one.width + TOKEN_GAP_PX, 0);
        return (
          <g
            key={token.node ?? ''}
            class={token.node === selectedNode ? 'token selected' : 'token'}
            data-token={token.node}
            transform={`translate(${x + width - offset} ${top})`}
          >
            <title>{token.node ?? nodes.join(', ')}</title>
            <rect width={token.width} height={TOKEN_HEIGHT_PX} rx="7" />
            <text x={token.width / 2} y={FONT_PX - 2} text-anchor="middle">
              {token.text}
            </text>
          </g>
        );
      })}
    </g>
  );
};

const describeTransition = (transition: ChartTransition): string => {
  const { from, to = '', guard, description } = transition;
  const trigger = formatNamedTrigger(transition) + (guard === undefined ? '' : ` [${guard}]`);
  const text = `${formatPath(from) || 'any'} → ${formatPath(to)} on ${trigger}`;
  return description === undefined ? text : `${text}: ${description}`;
};

const Label = ({ edge, taken }: { edge: PositionedEdge; taken: readonly ChartTransition[] }) => {
  const { content, label } = edge;
  if (!label) return null;
  const { x, y, width, height } = label;
  const isTaken = content.transitions.some((transition) => taken.includes(transition));
  const isLineTaken = (index: number) =>
    content.transitionsByLine[index]?.some((transition) => taken.includes(transition)) ?? false;
  return (
    <g
      class={`edge-label ${isTaken ? 'taken' : ''}`}
      transform={`translate(${x} ${y})`}
      data-from={content.transitions[0]?.from}
    >
      <title>{content.transitions.map(describeTransition).join('\n')}</title>
      <rect width={width} height={height} rx="6" />
      <Text lines={content.lines} x={LABEL_PAD_PX} y={LABEL_PAD_PX} isTaken={isLineTaken} />
    </g>
  );
};

interface TextProps {
  readonly lines: readonly TextLine[];
  readonly x: number;
  readonly y: number;
  readonly isTaken?: (index: number) => boolean;
}

const Text = ({ lines, x, y, isTaken }: TextProps) => (
  <>
    {lines.map((spans, k) => (
      <text
        key={k}
        class={isTaken?.(k) ? 'taken-line' : ''}
        x={x}
        y={y + k * LINE_PX + FONT_PX - 3}
      >
        {spans.map(({ text, kind }) => (
          <tspan key={kind} class={kind}>
            {text}
          </tspan>
        ))}
      </text>
    ))}
  </>
);
