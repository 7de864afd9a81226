/**
 * Computes the vertical positions in the sequence diagram.
 * Rows follow the order of events and are not to scale, because a message takes about a millisecond
 * whereas its effects can take a second. Events with the same timestamp are drawn in causal order
 * (Lamport 1978, section "Logical Clocks"), so a receive event is always below the matching send
 * event.
 */
import type { Exchange } from './exchange.ts';

export interface TimestampRow {
  readonly y: number;
  readonly atMs: number;
}

/** A text on a lifeline, such as the start of a node. */
export interface Annotation {
  readonly atMs: number;
  /** True for a start, which is drawn above the messages with the same timestamp. */
  readonly isRunning?: boolean;
}

export interface Rows {
  /** The y coordinate of each send event, by message key. */
  readonly sendY: ReadonlyMap<string, number>;
  /** The y coordinate of each receive event, including duplicates, by message key and node. */
  readonly receiveY: ReadonlyMap<string, number>;
  /** The first row of each distinct timestamp, used to label the time axis. */
  readonly instants: readonly TimestampRow[];
  /** The y coordinate of each annotation. No message label shares its row. */
  readonly annotationY: ReadonlyMap<Annotation, number>;
  readonly height: number;
}

export const deliveryKey = (key: string, node: string): string => `${key} ${node}`;

const ROW_PX = 20;
const TOP_PX = 14;
/**
 * Extra vertical space that the sequence diagram inserts after an idle period. Each entry contains
 * a minimum idle time in milliseconds and the space to insert in pixels.
 */
const IDLE_GAPS: readonly (readonly [number, number])[] = [
  [1000, 34],
  [100, 18],
  [10, 6],
];

interface Event {
  readonly atMs: number;
  readonly node: string;
  readonly exchange: Exchange;
  readonly isSend: boolean;
}

interface RowOptions {
  readonly annotations?: readonly Annotation[];
  /** Gives each message its own row, for labels that are wider than the columns. */
  readonly isCompact?: boolean;
}

export const layOutRows = (
  exchanges: readonly Exchange[],
  { annotations = [], isCompact = false }: RowOptions = {},
): Rows => {
  const events = exchanges.flatMap(listEvents);
  const eventsByTime = new Map<number, Event[]>();
  for (const { atMs } of [...events, ...annotations]) eventsByTime.set(atMs, []);
  for (const event of events) eventsByTime.get(event.atMs)?.push(event);
  const positions: RowPositions = { sendY: new Map(), receiveY: new Map() };
  const annotationY = new Map<Annotation, number>();
  const instants: TimestampRow[] = [];
  let bottom = TOP_PX - ROW_PX;
  const addRow = (annotation: Annotation) => {
    bottom += ROW_PX;
    annotationY.set(annotation, bottom);
  };
  for (const [atMs, instant] of [...eventsByTime].sort(([a], [b]) => a - b)) {
    const lastMs = instants.at(-1)?.atMs ?? atMs;
    bottom += IDLE_GAPS.find(([ms]) => atMs - lastMs >= ms)?.[1] ?? 0;
    instants.push({ y: bottom + ROW_PX, atMs });
    const current = annotations.filter((annotation) => annotation.atMs === atMs);
    current.filter(({ isRunning }) => isRunning).forEach(addRow);
    if (instant.length > 0)
      bottom = assignRows(instant, { top: bottom + ROW_PX, isCompact }, positions);
    current.filter(({ isRunning }) => !isRunning).forEach(addRow);
  }
  return { ...positions, annotationY, instants, height: bottom + ROW_PX + TOP_PX };
};

const listEvents = (exchange: Exchange): Event[] => [
  { atMs: exchange.sentAtMs, node: exchange.from, exchange, isSend: true },
  ...[...exchange.deliveries, ...exchange.repeated].map(({ node, atMs }) => ({
    atMs: Math.max(atMs, exchange.sentAtMs),
    node,
    exchange,
    isSend: false,
  })),
];

interface RowPositions {
  readonly sendY: Map<string, number>;
  readonly receiveY: Map<string, number>;
}

/**
 * Assigns diagram rows to events that share a timestamp, and returns the y coordinate of the lowest
 * row. The events are sorted by send time, so each cause is drawn above its effects.
 */
const assignRows = (
  events: readonly Event[],
  { top, isCompact }: { top: number; isCompact: boolean },
  { sendY, receiveY }: RowPositions,
): number => {
  /** For each node, the y coordinate of the next diagram row that is free for a send event. */
  const nextFreeY = new Map<string, number>();
  let lowest = top - ROW_PX;
  for (const { node, exchange, isSend } of events) {
    const { key, cause } = exchange;
    const causeY = isSend
      ? cause !== undefined && receiveY.get(deliveryKey(cause, node))
      : sendY.get(key);
    const belowCauseY = typeof causeY === 'number' ? causeY + ROW_PX : top;
    const freeY = isCompact ? lowest + ROW_PX : (nextFreeY.get(node) ?? top);
    const y = Math.max(top, belowCauseY, isSend ? freeY : top);
    if (isSend) {
      sendY.set(key, y);
      nextFreeY.set(node, y + ROW_PX);
    } else receiveY.set(deliveryKey(key, node), y);
    lowest = Math.max(lowest, y);
  }
  return lowest;
};
