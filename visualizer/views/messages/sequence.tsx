/**
 * Draws the sequence diagram: a lifeline for each node, and an arrow from the sender of each
 * message to each receiver. A lost message ends in a cross, and a duplicated one in a double
 * arrowhead.
 */
import { Arrow, ArrowLabel } from './arrow.tsx';
import { Lifeline } from './lifeline.tsx';
import type { SequenceScene } from './scene.ts';

/** An idle period of at least this length is marked in the diagram. */
export const IDLE_MS_MIN = 1000;

interface Props {
  readonly scene: SequenceScene;
  readonly selectedKey: string | undefined;
}

export const Sequence = ({ scene, selectedKey }: Props) => {
  const { columns, exchanges, frame, rows, chain } = scene;
  return (
    <svg
      class={`sequence ${chain ? 'following' : ''}`}
      width={frame.width}
      height={rows.height}
      aria-hidden="true"
    >
      <Arrowheads />
      {rows.instants.map(
        ({ y, atMs }, k) =>
          atMs - (rows.instants[k - 1]?.atMs ?? atMs) >= IDLE_MS_MIN && (
            <line key={atMs} class="silence" x1={0} x2={frame.width} y1={y - 22} y2={y - 22} />
          ),
      )}
      {columns.map((node) => (
        <Lifeline key={node} node={node} scene={scene} />
      ))}
      {/* The labels are drawn last, so that no arrow crosses one. */}
      {[Arrow, ArrowLabel].map((Part) =>
        exchanges.map((exchange) => (
          <Part
            key={exchange.key}
            exchange={exchange}
            rows={rows}
            frame={frame}
            isSelected={exchange.key === selectedKey}
            isInChain={chain?.has(exchange.key) ?? false}
          />
        )),
      )}
    </svg>
  );
};

const Arrowheads = () => (
  <defs>
    <marker
      id="message-head"
      viewBox="0 0 8 8"
      refX="7.5"
      refY="4"
      markerWidth="8"
      markerHeight="8"
      markerUnits="userSpaceOnUse"
      orient="auto"
    >
      <path d="M0 0.8L8 4L0 7.2z" />
    </marker>
    <marker
      id="message-again"
      viewBox="0 0 14 8"
      refX="13.5"
      refY="4"
      markerWidth="14"
      markerHeight="8"
      markerUnits="userSpaceOnUse"
      orient="auto"
    >
      <path d="M0 0.8L7 4L0 7.2zM6.5 0.8L13.5 4L6.5 7.2z" />
    </marker>
  </defs>
);
