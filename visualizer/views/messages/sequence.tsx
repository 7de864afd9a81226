/**
 * Draws the sequence diagram: a lifeline for each node, and an arrow from the sender of each
 * message to each receiver. A lost message ends in a cross, and a duplicated one in a double
 * arrowhead.
 */
import { Arrow } from './arrow.tsx';
import { Lifeline } from './lifeline.tsx';
import type { SequenceScene } from './scene.ts';

/** Left margin, for the timestamps. */
export const LEFT_PX = 78;
/** Right margin, for the type labels of messages that the rightmost node sends. */
const RIGHT_PX = 44;
const MIN_COLUMN_WIDTH_PX = 74;

export interface Frame {
  readonly width: number;
  readonly height: number;
  /** Returns the x coordinate of a node's lifeline. */
  readonly x: (node: string) => number;
}

export const computeSequenceFrame = (
  { columns, rows }: SequenceScene,
  availablePx: number,
): Frame => {
  const count = Math.max(1, columns.length);
  const stepPx = Math.max(MIN_COLUMN_WIDTH_PX, (availablePx - LEFT_PX - RIGHT_PX) / count);
  const xByNode = new Map(columns.map((node, k) => [node, LEFT_PX + (k + 0.5) * stepPx]));
  return {
    width: LEFT_PX + stepPx * count + RIGHT_PX,
    height: Math.max(120, rows.height),
    x: (node) => xByNode.get(node) ?? 0,
  };
};

interface Props {
  readonly scene: SequenceScene;
  readonly frame: Frame;
  readonly selectedKey: string | undefined;
  readonly formatTime: (ms: number) => string;
}

export const Sequence = ({ scene, frame, selectedKey, formatTime }: Props) => {
  const { columns, exchanges, rows, chain } = scene;
  return (
    <svg
      class={`sequence ${chain ? 'following' : ''}`}
      width={frame.width}
      height={frame.height}
      aria-hidden="true"
    >
      <Arrowheads />
      {rows.instants.map(({ y, atMs }, k) => (
        <TimestampLabel
          key={atMs}
          y={y}
          atMs={atMs}
          formatTime={formatTime}
          width={frame.width}
          previousMs={rows.instants[k - 1]?.atMs}
        />
      ))}
      {columns.map((node) => (
        <Lifeline key={node} node={node} scene={scene} frame={frame} />
      ))}
      {exchanges.map((exchange) => (
        <Arrow
          key={exchange.key}
          exchange={exchange}
          rows={rows}
          frame={frame}
          isSelected={exchange.key === selectedKey}
          isInChain={chain?.has(exchange.key) ?? false}
        />
      ))}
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

interface TimestampLabelProps {
  readonly y: number;
  readonly atMs: number;
  readonly previousMs: number | undefined;
  readonly width: number;
  readonly formatTime: (ms: number) => string;
}

/**
 * Labels a row with its timestamp. A long idle period before the row is labelled with its duration.
 */
const TimestampLabel = ({ y, atMs, previousMs, width, formatTime }: TimestampLabelProps) => {
  const idleMs = atMs - (previousMs ?? atMs);
  const isLong = idleMs >= 1000;
  return (
    <g class="instant">
      <text class="at" x={LEFT_PX - 10} y={y + 4} text-anchor="end">
        {formatTime(atMs)}
      </text>
      {isLong && (
        <>
          <line class="silence" x1={0} x2={width} y1={y - 22} y2={y - 22} />
          <text class="passed" x={LEFT_PX - 10} y={y - 18} text-anchor="end">
            {(idleMs / 1000).toFixed(1)} s
          </text>
        </>
      )}
    </g>
  );
};
