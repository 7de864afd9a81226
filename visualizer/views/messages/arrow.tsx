/**
 * Draws one message in the sequence diagram: its label at the sender, and an arrow to each receiver.
 */
import { type Columns, estimateLabelPx, TIME_COLUMN_PX } from './columns.ts';
import type { Exchange } from './exchange.ts';
import { deliveryKey, type Rows } from './rows.ts';

interface Props {
  readonly exchange: Exchange;
  readonly rows: Rows;
  readonly frame: Columns;
  readonly isSelected: boolean;
  readonly isInChain: boolean;
}

/** Vertical distance between the start and the end of the line that represents a lost message. */
const LOST_DROP_PX = 14;
const CROSS_PX = 4.5;

const formatClasses = ({ exchange: { type, isGranted }, isSelected, isInChain }: Props): string =>
  [
    `of-${type.slice(0, type.indexOf('.'))}`,
    isGranted === false ? 'refused' : '',
    isSelected ? 'chosen' : '',
    isInChain ? 'of-chain' : '',
  ].join(' ');

export const ArrowLabel = (props: Props) => {
  const { key, from } = props.exchange;
  const x = props.frame.x(from);
  const label = props.frame.labelOf(props.exchange);
  const labelPx = estimateLabelPx(label);
  const isFlipped = x + labelPx > props.frame.width + 1;
  // In a narrow pane, a label that fits on neither side of its lifeline ends at the right edge.
  const endX = x - labelPx < TIME_COLUMN_PX ? props.frame.width - 2 : x - 7;
  return (
    <text
      class={`message-label ${formatClasses(props)}`}
      data-key={key}
      x={isFlipped ? endX : x + 7}
      text-anchor={isFlipped ? 'end' : 'start'}
      y={(props.rows.sendY.get(key) ?? 0) - 4}
    >
      {label.type}
      <tspan class="message-summary">{label.rest}</tspan>
    </text>
  );
};

export const Arrow = (props: Props) => {
  const { exchange, rows, frame } = props;
  const { key, from, deliveries, repeated, missed, isOver } = exchange;
  const y = rows.sendY.get(key) ?? 0;
  const x = frame.x(from);
  const duplicateReceivers = new Set(repeated.map(({ node }) => node));
  const lines = deliveries.map(({ node }) => ({
    node,
    to: { x: frame.x(node), y: rows.receiveY.get(deliveryKey(key, node)) ?? y },
  }));
  return (
    <g class={`message ${formatClasses(props)}`} data-key={key}>
      {lines.map(({ node, to }) => (
        <g key={node}>
          <line class="reach" x1={x} y1={y} x2={to.x} y2={to.y} />
          <line
            class="way"
            x1={x}
            y1={y}
            x2={to.x}
            y2={to.y}
            marker-end={`url(#message-${duplicateReceivers.has(node) ? 'again' : 'head'})`}
          />
        </g>
      ))}
      {missed.map((node) => (
        <UndeliveredLine
          key={node}
          from={{ x, y }}
          to={{ x: frame.x(node), y: y + LOST_DROP_PX }}
          isOver={isOver}
        />
      ))}
      <circle class="send-marker" cx={x} cy={y} r={3.2} />
    </g>
  );
};

interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * Draws an undelivered message as a line that stops about two thirds of the way to the receiver.
 * The line is dotted while the message may still arrive, and ends in a cross once it counts as
 * lost.
 */
const UndeliveredLine = ({ from, to, isOver }: { from: Point; to: Point; isOver: boolean }) => {
  const end = { x: from.x + (to.x - from.x) * 0.68, y: from.y + (to.y - from.y) * 0.68 };
  if (!isOver) return <line class="under-way" x1={from.x} y1={from.y} x2={end.x} y2={end.y} />;
  const { x, y } = end;
  const cross = `M${x - CROSS_PX} ${y - CROSS_PX}l${2 * CROSS_PX} ${2 * CROSS_PX}m0 ${-2 * CROSS_PX}l${-2 * CROSS_PX} ${2 * CROSS_PX}`;
  return (
    <g class="lost">
      <line x1={from.x} y1={from.y} x2={x} y2={y} />
      <path d={cross} />
    </g>
  );
};
