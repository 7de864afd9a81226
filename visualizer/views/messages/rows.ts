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

export interface Rows {
  /** The y coordinate of each send event, by message key. */
  readonly sendY: ReadonlyMap<string, number>;
  /** The y coordinate of each receive event, including duplicates, by message key and node. */
  readonly receiveY: ReadonlyMap<string, number>;
  /** The first row of each distinct timestamp, used to label the time axis. */
  readonly instants: readonly TimestampRow[];
  /** Returns the y coordinate for a time. */
  readonly at: (ms: number) => number;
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

export const layOutRows = (exchanges: readonly Exchange[]): Rows => {
  const events = exchanges.flatMap(listEvents).sort((a, b) => a.atMs - b.atMs);
  const sendY = new Map<string, number>();
  const receiveY = new Map<string, number>();
  const instants: TimestampRow[] = [];
  let bottom = TOP_PX - ROW_PX;
  for (const instant of groupByTimestamp(events)) {
    const atMs = instant[0]?.atMs ?? 0;
    const lastMs = instants.at(-1)?.atMs ?? atMs;
    const gapPx = IDLE_GAPS.find(([ms]) => atMs - lastMs >= ms)?.[1] ?? 0;
    const top = bottom + ROW_PX + gapPx;
    instants.push({ y: top, atMs });
    bottom = assignRows(instant, top, { sendY, receiveY });
  }
  return {
    sendY,
    receiveY,
    instants,
    at: (ms) => yAt(instants, ms),
    height: bottom + ROW_PX + TOP_PX,
  };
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

const groupByTimestamp = (events: readonly Event[]): Event[][] => {
  const instants: Event[][] = [];
  for (const event of events) {
    const last = instants.at(-1);
    if (last?.[0]?.atMs === event.atMs) last.push(event);
    else instants.push([event]);
  }
  return instants;
};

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
  top: number,
  { sendY, receiveY }: RowPositions,
): number => {
  /** For each node, the y coordinate of the next diagram row that is free for a send event. */
  const nextFreeY = new Map<string, number>();
  let lowest = top;
  for (const { node, exchange, isSend } of events) {
    const { key, cause } = exchange;
    const causeY = isSend
      ? cause !== undefined && receiveY.get(deliveryKey(cause, node))
      : sendY.get(key);
    const belowCauseY = typeof causeY === 'number' ? causeY + ROW_PX : top;
    const y = Math.max(top, belowCauseY, isSend ? (nextFreeY.get(node) ?? top) : top);
    if (isSend) {
      sendY.set(key, y);
      nextFreeY.set(node, y + ROW_PX);
    } else receiveY.set(deliveryKey(key, node), y);
    lowest = Math.max(lowest, y);
  }
  return lowest;
};

const yAt = (instants: readonly TimestampRow[], ms: number): number => {
  let [low, high] = [0, instants.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((instants[middle]?.atMs ?? 0) <= ms) low = middle + 1;
    else high = middle;
  }
  const before = instants[low - 1];
  if (!before) return 0;
  return before.y + (before.atMs === ms ? 0 : ROW_PX / 2);
};
