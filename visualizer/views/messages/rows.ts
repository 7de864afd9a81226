/**
 * Computes the vertical positions in the sequence diagram.
 * Rows follow the causal order of the journal (Lamport 1978, section "Logical Clocks"), so an effect
 * is below its cause even if its timestamp is earlier. They are not to scale, because a message takes
 * about a millisecond whereas its effects can take a second.
 */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Transition } from '../../model/replay/causal-order.ts';
import type { Exchange } from './exchange.ts';

export interface TimestampRow {
  readonly y: number;
  readonly atMs: number;
}

/** A text on a lifeline, such as the start of a node. */
export interface Annotation {
  readonly line: JournalLine;
}

export interface Rows {
  /** The y coordinate of each send event, by message key. */
  readonly sendY: ReadonlyMap<string, number>;
  /** The y coordinate of each receive event, by message key and node. */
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

type Event =
  | { readonly kind: 'send' | 'receive'; readonly node: string; readonly key: string }
  | { readonly kind: 'annotation'; readonly annotation: Annotation };

interface RowOptions {
  readonly annotations?: readonly Annotation[];
  /** Gives each message its own row, for labels that are wider than the columns. */
  readonly isCompact?: boolean;
}

/** `transitions` must contain the lines of the exchanges and of the annotations. */
export const layOutRows = (
  transitions: readonly Transition[],
  exchanges: readonly Exchange[],
  { annotations = [], isCompact = false }: RowOptions = {},
): Rows => {
  const [sendY, receiveY] = [new Map<string, number>(), new Map<string, number>()];
  const annotationY = new Map<Annotation, number>();
  const instants: TimestampRow[] = [];
  const lastYByNode = new Map<string, number>();
  /** The first row that further events may use, and the lowest row so far. */
  let [top, bottom] = [TOP_PX, TOP_PX - ROW_PX];
  const place = (event: Event): number => {
    if (event.kind === 'annotation') {
      const y = Math.max(top, bottom + ROW_PX);
      annotationY.set(event.annotation, y);
      top = y + ROW_PX;
      return y;
    }
    const { kind, node, key } = event;
    const lastY = lastYByNode.get(node) ?? Number.NEGATIVE_INFINITY;
    // The cause of a message may be hidden, so a message is sent above no earlier event of any node.
    const y =
      kind === 'send'
        ? Math.max(top, lastY + ROW_PX, isCompact ? bottom + ROW_PX : bottom)
        : Math.max(top, lastY, (sendY.get(key) ?? 0) + ROW_PX);
    if (kind === 'send') sendY.set(key, y);
    else receiveY.set(deliveryKey(key, node), y);
    lastYByNode.set(node, y);
    return y;
  };
  for (const { atMs, event } of listEvents(transitions, exchanges, annotations)) {
    const lastMs = instants.at(-1)?.atMs;
    if (atMs !== lastMs) {
      const gapPx = IDLE_GAPS.find(([ms]) => atMs - (lastMs ?? atMs) >= ms)?.[1] ?? 0;
      top = bottom + gapPx + ROW_PX;
      instants.push({ y: top, atMs });
    }
    bottom = Math.max(bottom, place(event));
  }
  return { sendY, receiveY, annotationY, instants, height: bottom + ROW_PX + TOP_PX };
};

const listEvents = (
  transitions: readonly Transition[],
  exchanges: readonly Exchange[],
  annotations: readonly Annotation[],
): { atMs: number; event: Event }[] => {
  const eventsByLine = new Map<JournalLine, Event[]>();
  for (const { key, from, line, deliveries } of exchanges) {
    eventsByLine.getOrInsert(line, []).push({ kind: 'send', node: from, key });
    for (const { node, line: receipt } of deliveries)
      eventsByLine.getOrInsert(receipt, []).push({ kind: 'receive', node, key });
  }
  for (const annotation of annotations)
    eventsByLine.getOrInsert(annotation.line, []).push({ kind: 'annotation', annotation });
  return transitions.flatMap(({ atMs, lines }) =>
    lines.flatMap((line) => eventsByLine.get(line)?.map((event) => ({ atMs, event })) ?? []),
  );
};
