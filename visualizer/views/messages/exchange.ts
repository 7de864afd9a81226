/**
 * Joins the journal lines for each message by message id. The result records the sender, the
 * receivers and their arrival times, duplicate deliveries, and the nodes that never received it.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { type Presence, presenceOf } from './presence.ts';

/**
 * A message that has not arrived within this time is displayed as lost, although a delayed message
 * may still arrive later.
 */
export const LOST_MS = 1000;

export interface Arrival {
  readonly node: string;
  readonly atMs: number;
}

export interface Exchange {
  /** The sender's id and the message id, which together identify the message in all journals. */
  readonly key: string;
  readonly type: string;
  readonly from: string;
  /** The destination: `all`, a peer's id, or an address if the peer was unknown. */
  readonly to: string;
  readonly saidMs: number;
  /** True if the sender's journal records the message, false if only receivers' journals do. */
  readonly isTold: boolean;
  readonly bytes: number;
  readonly cause: string | undefined;
  readonly contents: object | undefined;
  readonly taken: readonly Arrival[];
  /** Duplicate deliveries, which the receivers dropped. */
  readonly repeated: readonly Arrival[];
  /** The expected receivers that had not received the message by the last journal line. */
  readonly missed: readonly string[];
  /** True once the loss timeout has elapsed, so that the missed deliveries count as lost. */
  readonly isOver: boolean;
}

interface Growing extends Omit<Exchange, 'missed' | 'isOver'> {
  to: string;
  saidMs: number;
  readonly taken: Arrival[];
  readonly repeated: Arrival[];
  /** The nodes that are expected to receive the message. */
  readonly wanted: Set<string>;
}

type Carried = Extract<JournalLine, { kind: 'said' | 'heard' | 'repeated' }>;

const isCarried = (line: JournalLine): line is Carried =>
  line.kind === 'said' || line.kind === 'heard' || line.kind === 'repeated';

/** Returns the key of the message that a journal line refers to. */
export const keyOf = ({ kind, node, peer, id }: Carried): string =>
  kind === 'said' ? `${node} ${id}` : `${peer} ${id}`;

export interface Reading {
  /** The state of the district before the first line. */
  readonly district: DistrictView;
  readonly lines: readonly JournalLine[];
  /** The time of the last line. Messages sent shortly before this time may still arrive. */
  readonly untilMs: number;
  readonly wants: (type: string) => boolean;
}

/** Returns the messages of the requested types in a range of journal lines, in send order. */
export const exchangesOf = ({ district, lines, untilMs, wants }: Reading): Exchange[] => {
  const growing = new Map<string, Growing>();
  const presence = presenceOf(district);
  for (const line of lines) {
    if (!isCarried(line)) presence.see(line);
    // Journals written by earlier versions have no message ids.
    else if (line.id !== undefined && wants(line.type)) grow(growing, line, presence);
  }
  // Drop messages that have no send line even though the sender is in this journal: they were sent
  // before the first line of the range.
  const known = [...growing.values()].filter(
    ({ isTold, from }) => isTold || !presence.keepsJournal(from),
  );
  return known.map(({ wanted, ...rest }) => {
    const had = new Set(rest.taken.map(({ node }) => node));
    const missed = [...wanted].filter((node) => !had.has(node));
    return { ...rest, missed, isOver: untilMs - rest.saidMs > LOST_MS };
  });
};

const grow = (growing: Map<string, Growing>, line: Carried, presence: Presence): void => {
  const key = keyOf(line);
  const known = growing.get(key);
  if (line.kind !== 'said') {
    const found = known ?? begun(line);
    growing.set(key, found);
    (line.kind === 'heard' ? found.taken : found.repeated).push({ node: line.node, atMs: line.t });
    return;
  }
  const wanted = presence.hearersOf(line);
  if (known?.isTold) {
    // A message too large for a datagram is sent to each peer separately, with the same id.
    known.to = known.to === line.peer ? known.to : 'several';
    for (const node of wanted) known.wanted.add(node);
    return;
  }
  // Each node's journal uses its own pipe, so a receiver's line may precede the sender's.
  const { taken, repeated } = known ?? begun(line);
  const { type, node: from, peer: to, t: saidMs, bytes, cause, contents } = line;
  growing.set(key, {
    key,
    type,
    from,
    to,
    saidMs,
    isTold: true,
    bytes,
    cause,
    contents,
    taken,
    repeated,
    wanted: new Set(wanted),
  });
};

/** Creates the record for a message that so far appears only in a receiver's journal. */
const begun = (line: Carried): Growing => {
  const { type, peer: from, node: to, t: saidMs, bytes } = line;
  return {
    key: keyOf(line),
    type,
    from,
    to,
    saidMs,
    bytes,
    cause: undefined,
    contents: undefined,
    isTold: false,
    taken: [],
    repeated: [],
    wanted: new Set(),
  };
};

/**
 * Counts the sent messages by type. Counts received messages if the senders' journals are absent.
 */
export const countsOf = (lines: readonly JournalLine[]): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>();
  const isWatched = lines.some(({ kind }) => kind === 'said');
  for (const line of lines) {
    if (line.kind !== (isWatched ? 'said' : 'heard')) continue;
    counts.set(line.type, (counts.get(line.type) ?? 0) + 1);
  }
  return counts;
};
