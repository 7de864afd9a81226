/**
 * Draws a statechart with states as boxes and transitions as edges. The active states and the last
 * transition are highlighted.
 */
import { type ChartTransition, formatTrigger } from './chart.ts';
import { type ChartCoverage, findWorstStatus } from './coverage.ts';
import type { TextLine } from './graph.ts';
import { HEADER_HEIGHT_PX } from './graph.ts';
import type { Layout, PositionedEdge, PositionedNode } from './layout.ts';
import { buildRoundedPath } from './path.ts';
import { FONT_PX, LINE_PX, NAME_FONT_PX } from './text-size.ts';

interface Props {
  readonly layout: Layout;
  readonly active: ReadonlySet<string>;
  readonly taken: readonly ChartTransition[];
  /** The test coverage to display, or undefined if the coverage overlay is off. */
  readonly coverage: ChartCoverage | undefined;
}

export const Drawing = ({ layout, active, taken, coverage }: Props) => {
  const isTaken = ({ content }: PositionedEdge) =>
    content.transitions.some((transition) => taken.includes(transition));
  // Draw the last transition on top of the others.
  const edges = layout.edges.toSorted((a, b) => Number(isTaken(a)) - Number(isTaken(b)));
  return (
    <>
      <Arrowhead id="arrow" />
      <Arrowhead id="arrow-taken" />
      {layout.nodes.map((node) => (
        <Node key={node.id} node={node} active={active} coverage={coverage} />
      ))}
      {edges.map((edge) => (
        <path
          key={edge.id}
          class={`edge ${isTaken(edge) ? 'taken' : (findWorstStatus(coverage, edge.content.transitions) ?? '')}`}
          d={buildRoundedPath(edge.points)}
          marker-end={`url(#${isTaken(edge) ? 'arrow-taken' : 'arrow'})`}
        />
      ))}
      {layout.nodes.map((node) => (
        <Name key={node.id} node={node} active={active} />
      ))}
      {edges.map((edge) => (
        <Label key={edge.id} edge={edge} taken={taken} />
      ))}
    </>
  );
};

const Arrowhead = ({ id }: { id: string }) => (
  <marker
    id={id}
    class={id}
    viewBox="0 0 8 8"
    refX="7.5"
    refY="4"
    markerWidth="8"
    markerHeight="8"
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
}

const Node = ({ node, active, coverage }: NodeProps) => {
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
  const { state, lines } = content;
  const isActive = active.has(state.path);
  const status = coverage?.states.get(state.path);
  const count = coverage?.report.counts[state.path];
  // Alternate between two shades by depth, to make the nesting of states visible.
  const depth = state.path === '' ? 0 : state.path.split('.').length;
  const shade = state.states.length > 0 && depth % 2 === 1 ? 'box outer' : 'box';
  return (
    <g
      class={`state ${state.kind} ${isActive ? 'active' : ''} ${status ?? ''}`}
      transform={`translate(${x} ${y})`}
      data-state={state.path}
      data-active={isActive}
    >
      <title>{state.description}</title>
      <rect class={shade} width={width} height={height} rx="8" />
      {state.kind === 'final' && (
        <rect class="inner" x="3" y="3" width={width - 6} height={height - 6} rx="6" />
      )}
      {isActive && <circle class="light" cx="13" cy={HEADER_HEIGHT_PX / 2 + 1} r="5" />}
      {count !== undefined && (
        <text class="count" x={width - 8} y={HEADER_HEIGHT_PX / 2 + 4} text-anchor="end">
          {count}
        </text>
      )}
      <Text lines={lines} x={12} y={HEADER_HEIGHT_PX} />
    </g>
  );
};

/** Names are drawn after the edges, because edges may cross the header of a parent state. */
const Name = ({ node: { content, x, y }, active }: Omit<NodeProps, 'coverage'>) => {
  if (content.kind !== 'state') return null;
  const { name, path, states } = content.state;
  return (
    <text
      class={states.length > 0 ? 'name parent' : 'name'}
      x={x + (active.has(path) ? 23 : 12)}
      y={y + HEADER_HEIGHT_PX / 2 + 8}
      font-size={NAME_FONT_PX}
    >
      {name}
    </text>
  );
};

const Label = ({ edge, taken }: { edge: PositionedEdge; taken: readonly ChartTransition[] }) => {
  const { content, label } = edge;
  if (!label) return null;
  const { x, y, width, height } = label;
  const isTaken = content.transitions.some((transition) => taken.includes(transition));
  return (
    <g
      class={`edge-label ${isTaken ? 'taken' : ''}`}
      transform={`translate(${x} ${y})`}
      data-from={content.transitions[0]?.from}
    >
      <title>
        {content.transitions.map((one) => `${formatTrigger(one)} – ${one.description}`).join('\n')}
      </title>
      <rect width={width} height={height} rx="6" />
      <Text lines={content.lines} x={5} y={5} />
    </g>
  );
};

const Text = ({ lines, x, y }: { lines: readonly TextLine[]; x: number; y: number }) => (
  <>
    {lines.map(({ text, kind }, k) => (
      <text key={k} class={kind} x={x} y={y + k * LINE_PX + FONT_PX - 1}>
        {text}
      </text>
    ))}
  </>
);
