/**
 * Joins the journal lines for each message by message id. The result records the sender, the
 * receivers and their arrival times, duplicate deliveries, and the nodes that never received it.
 */

import type { VoteRefusalCode } from '../../../protocol/cluster/reason-codes.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { isGranted } from '../../model/replay/event-reader.ts';
import { createPresenceTracker, type PresenceTracker } from './presence.ts';
import { createTermReader } from './terms.ts';

/**
 * A message that has not arrived within this time is displayed as lost, although a delayed message
 * may still arrive later.
 */
export const LOSS_TIMEOUT_MS = 1000;

export interface Arrival {
  readonly node: string;
  readonly atMs: number;
  readonly line: JournalLine;
}

export interface Exchange {
  /** The sender's id and the message id, which together identify the message in all journals. */
  readonly key: string;
  readonly type: string;
  readonly from: string;
  /** The destination: `all`, a peer's id, or an address if the peer was unknown. */
  readonly to: string;
  readonly sentAtMs: number;
  /** The sender's line, or else the first receiver's. */
  readonly line: JournalLine;
  /** True if the sender's journal records the message, false if only receivers' journals do. */
  readonly hasSendLine: boolean;
  readonly bytes: number;
  readonly cause: string | undefined;
  readonly contents: object | undefined;
  /** The Raft term, and the answer to a request for a vote. Only the sender's journal has them. */
  readonly term?: number | undefined;
  readonly isGranted?: boolean | undefined;
  readonly refusal?: VoteRefusalCode | undefined;
  readonly deliveries: readonly Arrival[];
  /** Duplicate deliveries, which the receivers dropped. */
  readonly repeated: readonly Arrival[];
  /** The expected receivers that had not received the message by the last journal line. */
  readonly missed: readonly string[];
  /** True once the message is old enough that all outstanding deliveries count as lost. */
  readonly isOver: boolean;
}

interface PartialExchange extends Omit<Exchange, 'missed' | 'isOver'> {
  to: string;
  sentAtMs: number;
  readonly deliveries: Arrival[];
  readonly repeated: Arrival[];
  /** The nodes that are expected to receive the message. */
  readonly expected: Set<string>;
}

type MessageLine = Extract<JournalLine, { kind: 'said' | 'heard' | 'repeated' }>;

const isMessageLine = (line: JournalLine): line is MessageLine =>
  line.kind === 'said' || line.kind === 'heard' || line.kind === 'repeated';

/** Returns the key of the message that a journal line refers to. */
export const messageKeyOf = ({ kind, node, peer, id }: MessageLine): string =>
  kind === 'said' ? `${node} ${id}` : `${peer} ${id}`;

export interface ExchangeQuery {
  /** The state of the district before the first journal line. */
  readonly district: DistrictView;
  readonly lines: readonly JournalLine[];
  /**
   * The timestamp of the last journal line. Messages sent shortly before this time may still be in
   * transit.
   */
  readonly untilMs: number;
  readonly includesType: (type: string) => boolean;
}

/** Returns the messages of the requested types in a range of journal lines, in send order. */
export const collectExchanges = ({
  district,
  lines,
  untilMs,
  includesType,
}: ExchangeQuery): Exchange[] => {
  const partials = new Map<string, PartialExchange>();
  const presence = createPresenceTracker(district);
  const readTerm = createTermReader(district);
  for (const line of lines) {
    const term = readTerm(line);
    if (!isMessageLine(line)) presence.observe(line);
    // Journals written by earlier versions have no message ids.
    else if (line.id !== undefined && includesType(line.type))
      addLine(partials, line, { presence, term });
  }
  // Omit a received message if the sender's journal is available but does not record sending it.
  // Such a message was sent before the requested time range.
  const inRange = [...partials.values()].filter(
    ({ hasSendLine, from }) => hasSendLine || !presence.hasJournal(from),
  );
  return inRange.map(({ expected, ...rest }) => {
    const receivers = new Set(rest.deliveries.map(({ node }) => node));
    const missed = [...expected.difference(receivers)];
    return { ...rest, missed, isOver: untilMs - rest.sentAtMs > LOSS_TIMEOUT_MS };
  });
};

const addLine = (
  partials: Map<string, PartialExchange>,
  line: MessageLine,
  { presence, term }: { presence: PresenceTracker; term: number | undefined },
): void => {
  const key = messageKeyOf(line);
  const existing = partials.get(key);
  if (line.kind !== 'said') {
    const partial = existing ?? createFromReceiveLine(line);
    partials.set(key, partial);
    (line.kind === 'heard' ? partial.deliveries : partial.repeated).push({
      node: line.node,
      atMs: line.t,
      line,
    });
    return;
  }
  const expected = presence.expectedReceiversOf(line);
  if (existing?.hasSendLine) {
    // A message too large for a datagram is sent to each peer separately, with the same id.
    existing.to = existing.to === line.peer ? existing.to : 'several';
    for (const node of expected) existing.expected.add(node);
    return;
  }
  // Each node writes its journal to a separate pipe, so a receive event may be read before the
  // matching send event.
  const { deliveries, repeated } = existing ?? createFromReceiveLine(line);
  const { type, node: from, peer: to, t: sentAtMs, bytes, cause, contents } = line;
  partials.set(key, {
    key,
    type,
    from,
    to,
    sentAtMs,
    line,
    hasSendLine: true,
    bytes,
    cause,
    contents,
    term,
    isGranted: isGranted(line),
    refusal: line.refusal,
    deliveries,
    repeated,
    expected: new Set(expected),
  });
};

/** Creates the record for a message that so far appears only in a receiver's journal. */
const createFromReceiveLine = (line: MessageLine): PartialExchange => {
  const { type, peer: from, node: to, t: sentAtMs, bytes } = line;
  return {
    key: messageKeyOf(line),
    type,
    from,
    to,
    sentAtMs,
    line,
    bytes,
    cause: undefined,
    contents: undefined,
    hasSendLine: false,
    deliveries: [],
    repeated: [],
    expected: new Set(),
  };
};

/**
 * Counts messages by type. Sent messages are counted if the senders' journals are available, and
 * received messages otherwise.
 */
export const countMessagesByType = (lines: readonly JournalLine[]): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>();
  const hasSendLines = lines.some(({ kind }) => kind === 'said');
  for (const line of lines) {
    if (line.kind !== (hasSendLines ? 'said' : 'heard')) continue;
    counts.set(line.type, (counts.get(line.type) ?? 0) + 1);
  }
  return counts;
};
