/**
 * Tracks which nodes are running while a journal is read. This determines the expected receivers of
 * a broadcast, and the times at which nodes start and stop.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { parseFaultNote } from '../../model/fault-notes.ts';

export interface PresenceChange {
  readonly node: string;
  readonly line: JournalLine;
  readonly isRunning: boolean;
}

export interface PresenceTracker {
  /** Processes a journal line that does not record a sent or received message. */
  observe(line: JournalLine): void;
  /**
   * Returns the nodes that are expected to receive a message sent at the current position in the
   * journal.
   */
  expectedReceiversOf(message: { readonly node: string; readonly peer: string }): string[];
  /** Returns true if this journal records the messages that the node sends. */
  hasJournal(node: string): boolean;
  /** The start and stop events of nodes that have been read from the journal so far. */
  readonly changes: readonly PresenceChange[];
}

export const createPresenceTracker = ({ nodes }: Pick<DistrictView, 'nodes'>): PresenceTracker => {
  const running = new Set<string>();
  for (const { node, standing } of nodes.values()) {
    if (standing === 'up' || standing === 'stalled') running.add(node);
  }
  // If a journal contains no state machine data, it was written by a passive observer such as
  // `greenwave watch`.
  const isObserverJournal = [...nodes.values()].every(
    ({ machines }) => Object.keys(machines).length === 0,
  );
  const changes: PresenceChange[] = [];
  const recordChange = (node: string, isRunning: boolean, line: JournalLine) => {
    if (running.has(node) === isRunning) return;
    if (isRunning) running.add(node);
    else running.delete(node);
    changes.push({ node, line, isRunning });
  };
  return {
    changes,
    observe: (line) => {
      const status = readPresence(line);
      if (status && nodes.has(status.node)) recordChange(status.node, status.isRunning, line);
    },
    expectedReceiversOf: ({ node, peer }) => {
      if (peer === 'all') return [...running].filter((other) => other !== node);
      return nodes.has(peer) ? [peer] : [];
    },
    hasJournal: (node) => nodes.has(node) && !isObserverJournal,
  };
};

/**
 * Returns the id of the node that a journal line refers to, and whether that node is running.
 * Returns undefined if the line contains no such information.
 */
const readPresence = (line: JournalLine): Omit<PresenceChange, 'line'> | undefined => {
  const { node } = line;
  if (line.kind === 'state') return { node, isRunning: true };
  if (line.kind === 'process') return { node, isRunning: line.standing !== 'ended' };
  if (line.kind === 'seen') return { node, isRunning: line.standing === 'there' };
  if (line.kind !== 'error' || node !== 'city') return undefined;
  const note = parseFaultNote(line.message, line.fault);
  if (note?.kind === 'killed') return { node: note.node, isRunning: false };
  return note?.kind === 'started' ? { node: note.node, isRunning: true } : undefined;
};
