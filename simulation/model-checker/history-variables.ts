/**
 * History variables record facts that no single state contains: the leader of each term, and every
 * entry that was ever committed. They turn a property of whole executions into a state invariant.
 * Ongaro's TLA+ specification of Raft does the same with the auxiliary variables `elections` and
 * `allLogs`.
 */
import type { Replica } from '../../machines/district/state-machine.ts';
import { canonicalText } from '../../protocol/canonical-text.ts';
import type { BusEvent } from '../../protocol/district/events/event.ts';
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
  readonly clusters: readonly string[];
  /** The highest log index that a lease read has observed. */
  readonly lastRead: number;
}

export const emptyHistory: History = { leaders: {}, committed: [], clusters: [], lastRead: 0 };

export interface HistoryStep {
  readonly history: History;
  readonly violation?: string;
}

/** Returns true if `extendHistory` records this event. */
export const affectsHistory = (event: BusEvent, node: string): boolean =>
  event.type === 'replica.committed' ||
  (event.type === 'lease.answered' && event.index !== undefined) ||
  (event.type === 'election.elected' && event.leader === node);

/**
 * Returns a comparison key for a transition. Two transitions have the same key if they update the
 * history variables in the same way.
 */
export const historyKey = (view: NodeView, events: readonly BusEvent[]): string => {
  const { node, group } = view.local;
  const replica = view.contextOf('replica') as Replica | undefined;
  const recorded = events.filter((event) => affectsHistory(event, node));
  return canonicalText([group, recorded, replica && [replica.term, replica.log]]);
};

/**
 * Updates the history variables with the events of one node's transition, and reports the first
 * violation.
 */
export const extendHistory = (
  history: History,
  view: NodeView,
  events: readonly BusEvent[],
): HistoryStep => {
  let step: HistoryStep = { history };
  for (const event of events) {
    if (step.violation !== undefined) return step;
    if (event.type === 'election.elected' && event.leader === view.local.node) {
      step = recordLeader(step.history, view, event.term);
    } else if (event.type === 'replica.committed') {
      step = recordCommit(step.history, view, event);
    } else if (event.type === 'lease.answered' && event.index !== undefined) {
      step = recordRead(step.history, view, event.index);
    }
  }
  return step;
};

const recordLeader = (history: History, view: NodeView, term: number): HistoryStep => {
  const { node, group } = view.local;
  const previousLeader = history.leaders[term];
  const clusters = [...new Set([...history.clusters, group])].sort();
  const next = { ...history, leaders: { ...history.leaders, [term]: node }, clusters };
  if (clusters.length > 1) {
    return {
      history: next,
      violation: `two clusters have elected a leader: ${clusters.join(' and ')}`,
    };
  }
  if (previousLeader !== undefined && previousLeader !== node) {
    return {
      history: next,
      violation: `${previousLeader} and ${node} are both leaders in term ${term}`,
    };
  }
  const missing = findMissingEntry(history, view, term);
  return missing === undefined
    ? { history: next }
    : {
        history: next,
        violation: `${node} is leader in term ${term} without committed entry ${missing}`,
      };
};

/**
 * Returns the index of the first entry that was committed in an earlier term and is missing from a
 * new leader's log (Leader Completeness, Raft figure 3).
 */
const findMissingEntry = (
  { committed }: History,
  view: NodeView,
  term: number,
): number | undefined => {
  const replica = view.contextOf('replica') as Replica | undefined;
  if (!replica) return undefined;
  const at = committed.findIndex((entry, k) => {
    if (!entry || entry.committedInTerm >= term || k + 1 <= replica.log.offset) return false;
    const stored = replica.log.entries[k - replica.log.offset];
    return stored?.term !== entry.term || canonicalText(stored.command) !== entry.command;
  });
  return at < 0 ? undefined : at + 1;
};

/** Records a lease read and checks that reads are monotonic across all nodes. */
const recordRead = (history: History, view: NodeView, index: number): HistoryStep =>
  index >= history.lastRead
    ? { history: { ...history, lastRead: index } }
    : {
        history,
        violation: `${view.local.node} serves a stale read at index ${index} after a read at index ${history.lastRead}`,
      };

const recordCommit = (
  history: History,
  view: NodeView,
  event: Extract<BusEvent, { type: 'replica.committed' }>,
): HistoryStep => {
  const { index, term, command } = event;
  const text = canonicalText(command);
  const existing = history.committed[index - 1];
  if (existing && (existing.term !== term || existing.command !== text)) {
    const violation =
      `${view.local.node} commits entry ${index} of term ${term}, ` +
      `but an entry of term ${existing.term} is already committed at that index`;
    return { history, violation };
  }
  if (existing) return { history };
  const committedInTerm = (view.contextOf('replica') as Replica | undefined)?.term ?? term;
  const committed = Array.from(
    { length: Math.max(index, history.committed.length) },
    (_, k) => history.committed[k] ?? null,
  );
  committed[index - 1] = { term, command: text, committedInTerm };
  return { history: { ...history, committed } };
};
