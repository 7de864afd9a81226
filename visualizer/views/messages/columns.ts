/**
 * Fits the lifelines of the sequence diagram into the pane. A message's label normally ends before
 * the next lifeline. In a pane that is too narrow for that, the diagram is compact: the lifelines
 * are closer together, and each label has a row of its own.
 */
import type { Exchange } from './exchange.ts';
import { formatLabel, type Label } from './label.ts';

/** Width of the time axis, which fits a time of day with milliseconds. */
export const TIME_COLUMN_PX = 96;
const COLUMNS_MAX = 12;
/** Estimated width of a character in a type label, and the space around the label. */
const LABEL_PX = { character: 6.4, margin: 10 };
/** The same for the name of a node in its column header. */
const HEADER_PX = { character: 8, margin: 30 };
/** Space to the left of the first lifeline, at least. */
const INDENT_PX = 28;
/** In a narrower diagram, the longest labels would not fit. */
const FULL_LABELS_WIDTH_PX = 520;

export interface Columns {
  readonly width: number;
  readonly isCompact: boolean;
  readonly labelOf: (exchange: Exchange) => Label;
  /** Returns the x coordinate of a node's lifeline. */
  readonly x: (node: string) => number;
}

export const estimateLabelPx = ({ type, rest }: Label): number =>
  (type + rest).length * LABEL_PX.character + LABEL_PX.margin;

const estimateHeaderPx = (nodes: readonly string[]): number =>
  Math.max(0, ...nodes.map(({ length }) => length)) * HEADER_PX.character + HEADER_PX.margin;

/** Returns the number of lifelines that fit into a pane, but at least two. */
export const countFittingColumns = (nodes: readonly string[], paneWidthPx: number): number =>
  Math.min(
    COLUMNS_MAX,
    Math.max(2, Math.floor((paneWidthPx - TIME_COLUMN_PX) / estimateHeaderPx(nodes))),
  );

export const layOutColumns = (
  nodes: readonly string[],
  exchanges: readonly Exchange[],
  paneWidthPx: number,
): Columns => {
  const count = Math.max(1, nodes.length);
  const headerPx = estimateHeaderPx(nodes);
  const width = Math.max(paneWidthPx, TIME_COLUMN_PX + count * headerPx);
  const labelOf = (exchange: Exchange) =>
    formatLabel(exchange, { isShort: width < FULL_LABELS_WIDTH_PX });
  const labelPx = Math.max(headerPx, ...exchanges.map(labelOf).map(estimateLabelPx));
  const left = TIME_COLUMN_PX + Math.max(INDENT_PX, headerPx / 2);
  const isCompact = left + count * labelPx > width;
  const stepPx = (width - (isCompact ? TIME_COLUMN_PX : left)) / count;
  const firstX = isCompact ? TIME_COLUMN_PX + stepPx / 2 : left;
  return { width, isCompact, labelOf, x: (node) => firstX + nodes.indexOf(node) * stepPx };
};
