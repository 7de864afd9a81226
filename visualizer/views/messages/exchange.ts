/**
 * Joins the journal lines about each message by its id: who sent it, who received it and when, who
 * received it twice, and who never did.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { type Presence, presenceOf } from './presence.ts';

/**
 * A message that has not arrived within this time counts as lost. A delayed one may still arrive.
 * In milliseconds.
 */
export const LOST_MS = 1000;

export interface Arrival {
  readonly node: string;
  readonly atMs: number;
}

export interface Exchange {
  /** The sender and the message's id, which identify it everywhere. */
  readonly key: string;
  readonly type: string;
  readonly from: string;
  /** `all`, the name of a peer, or an address when the peer was not known. */
  readonly to: string;
  readonly saidMs: number;
  /** The sender's journal contains the message. Otherwise only its receivers' journals do. */
  readonly isTold: boolean;
  readonly bytes: number;
  readonly cause: string | undefined;
  readonly contents: object | undefined;
  readonly taken: readonly Arrival[];
  /** Received again, and dropped. */
  readonly repeated: readonly Arrival[];
  /** Have not received it by the last line. */
  readonly missed: readonly string[];
  /** The nodes that miss it will not receive it any more. */
  readonly isOver: boolean;
}

interface Growing extends Omit<Exchange, 'missed' | 'isOver'> {
  to: string;
  saidMs: number;
  readonly taken: Arrival[];
  readonly repeated: Arrival[];
  /** The nodes that should receive it. */
  readonly wanted: Set<string>;
}

type Carried = Extract<JournalLine, { kind: 'said' | 'heard' | 'repeated' }>;

const isCarried = (line: JournalLine): line is Carried =>
  line.kind === 'said' || line.kind === 'heard' || line.kind === 'repeated';

/** The key of the message that a line is about. */
export const keyOf = ({ kind, node, peer, id }: Carried): string =>
  kind === 'said' ? `${node} ${id}` : `${peer} ${id}`;

export interface Reading {
  /** The district before the first line. */
  readonly district: DistrictView;
  readonly lines: readonly JournalLine[];
  /** The time of the last line. Messages that were sent shortly before it may still arrive. */
  readonly untilMs: number;
  readonly wants: (type: string) => boolean;
}

/** The wanted messages of a part of a journal, in the order in which they were sent. */
export const exchangesOf = ({ district, lines, untilMs, wants }: Reading): Exchange[] => {
  const growing = new Map<string, Growing>();
  const presence = presenceOf(district);
  for (const line of lines) {
    if (!isCarried(line)) presence.see(line);
    // Journals of earlier versions have no message ids.
    else if (line.id !== undefined && wants(line.type)) grow(growing, line, presence);
  }
  // A message whose sender writes a journal here, but whose line is not among these, was sent
  // before them.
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
    // A message that is too long for a datagram is sent to each peer separately, under one id.
    known.to = known.to === line.peer ? known.to : 'several';
    for (const node of wanted) known.wanted.add(node);
    return;
  }
  // Each journal has its own pipe, so a receiver's line may arrive first.
  const { taken, repeated } = known ?? begun(line);
  const { type, node: from, peer: to, t: saidMs, bytes, cause, contents } = line;
  const said = { key, type, from, to, saidMs, isTold: true, bytes, cause, contents };
  growing.set(key, { ...said, taken, repeated, wanted: new Set(wanted) });
};

/** A message of which only a receiver's line is known. */
const begun = (line: Carried): Growing => {
  const { type, peer: from, node: to, t: saidMs, bytes } = line;
  const nothing = { cause: undefined, contents: undefined, isTold: false };
  const heard = { key: keyOf(line), type, from, to, saidMs, bytes, ...nothing };
  return { ...heard, taken: [], repeated: [], wanted: new Set() };
};

/**
 * How many messages of each type were sent; without the senders' journals, how many were received.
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
