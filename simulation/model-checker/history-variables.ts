/**
 * History variables record facts that no single state contains: the leader of each term, and every
 * entry that was ever committed. They turn a property of whole executions into a state invariant.
 * Ongaro's TLA+ specification of Raft does the same with the auxiliary variables `elections` and
 * `allLogs`.
 */
import type { Replica } from '../../machines/consensus/replica-state.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { canonicalText } from '../canonical-text.ts';
import type { NodeView } from './node-model.ts';

interface CommittedEntry {
  readonly term: number;
  readonly command: string;
  /** The term in which the entry was committed. */
  readonly committedInTerm: number;
}

export interface History {
  readonly leaders: Readonly<Record<number, string>>;
  /** The committed entries, starting at log index 1. */
  readonly committed: readonly (CommittedEntry | null)[];
  /** Ids of the clusters that have elected a leader. More than one id means a split brain. */
  readonly groups: readonly string[];
  /** The highest log index that a lease read has observed. */
  readonly lastRead: number;
}

export const emptyHistory: History = { leaders: {}, committed: [], groups: [], lastRead: 0 };

export interface HistoryStep {
  readonly history: History;
  readonly wrong?: string;
}

/** Returns true if `extendHistory` records this event. */
export const isHistoric = (event: BusEvent, node: string): boolean =>
  event.type === 'replica.committed' ||
  (event.type === 'lease.answered' && event.index !== undefined) ||
  (event.type === 'election.elected' && event.leader === node);

/** Returns a key that is equal for transitions that extend every history in the same way. */
export const historyText = (view: NodeView, events: readonly BusEvent[]): string => {
  const { node, group } = view.local;
  const replica = view.contextOf('replica') as Replica | undefined;
  const facts = events.filter((event) => isHistoric(event, node));
  return canonicalText([group, facts, replica && [replica.term, replica.log]]);
};

/** Extends a history with the events of one node's transition, and reports the first violation. */
export const extendHistory = (
  history: History,
  view: NodeView,
  events: readonly BusEvent[],
): HistoryStep => {
  let known: HistoryStep = { history };
  for (const event of events) {
    if (known.wrong !== undefined) return known;
    if (event.type === 'election.elected' && event.leader === view.local.node) {
      known = noteLeader(known.history, view, event.term);
    } else if (event.type === 'replica.committed') {
      known = noteCommit(known.history, view, event);
    } else if (event.type === 'lease.answered' && event.index !== undefined) {
      known = noteRead(known.history, view, event.index);
    }
  }
  return known;
};

const noteLeader = (history: History, view: NodeView, term: number): HistoryStep => {
  const { node, group } = view.local;
  const former = history.leaders[term];
  const groups = [...new Set([...history.groups, group])].sort();
  const next = { ...history, leaders: { ...history.leaders, [term]: node }, groups };
  if (groups.length > 1) {
    return { history: next, wrong: `two clusters have elected a leader: ${groups.join(' and ')}` };
  }
  if (former !== undefined && former !== node) {
    return { history: next, wrong: `${former} and ${node} are both leaders in term ${term}` };
  }
  const missing = missingIn(history, view, term);
  return missing === undefined
    ? { history: next }
    : {
        history: next,
        wrong: `${node} is leader in term ${term} without committed entry ${missing}`,
      };
};

/**
 * Returns the index of the first entry that was committed in an earlier term and is missing from a
 * new leader's log (Leader Completeness, Raft figure 3).
 */
const missingIn = ({ committed }: History, view: NodeView, term: number): number | undefined => {
  const replica = view.contextOf('replica') as Replica | undefined;
  if (!replica) return undefined;
  const at = committed.findIndex((entry, k) => {
    if (!entry || entry.committedInTerm >= term || k + 1 <= replica.log.offset) return false;
    const held = replica.log.entries[k - replica.log.offset];
    return held?.term !== entry.term || canonicalText(held.command) !== entry.command;
  });
  return at < 0 ? undefined : at + 1;
};

/** Records a lease read and checks that reads are monotonic across all nodes. */
const noteRead = (history: History, view: NodeView, index: number): HistoryStep =>
  index >= history.lastRead
    ? { history: { ...history, lastRead: index } }
    : {
        history,
        wrong: `${view.local.node} serves a stale read at index ${index} after a read at index ${history.lastRead}`,
      };

const noteCommit = (
  history: History,
  view: NodeView,
  event: Extract<BusEvent, { type: 'replica.committed' }>,
): HistoryStep => {
  const { index, term, command } = event;
  const text = canonicalText(command);
  const known = history.committed[index - 1];
  if (known && (known.term !== term || known.command !== text)) {
    const wrong =
      `${view.local.node} commits entry ${index} of term ${term}, ` +
      `but an entry of term ${known.term} is already committed at that index`;
    return { history, wrong };
  }
  if (known) return { history };
  const committedInTerm = (view.contextOf('replica') as Replica | undefined)?.term ?? term;
  const committed = Array.from(
    { length: Math.max(index, history.committed.length) },
    (_, k) => history.committed[k] ?? null,
  );
  committed[index - 1] = { term, command: text, committedInTerm };
  return { history: { ...history, committed } };
};
