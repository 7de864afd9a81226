/**
 * Which nodes run while a journal is read: the receivers that a message to all should reach, and
 * the times of starts and ends.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { readFaultNote } from '../../model/fault-notes.ts';

export interface Turn {
  readonly node: string;
  readonly atMs: number;
  readonly isThere: boolean;
}

export interface Presence {
  /** Reads any line that is not about a message. */
  see(line: JournalLine): void;
  /** The nodes that should receive a message that is sent now. */
  hearersOf(said: { readonly node: string; readonly peer: string }): string[];
  /** Whether the messages that the node sends are in this journal. */
  keepsJournal(node: string): boolean;
  /** Starts and ends so far. */
  readonly turns: readonly Turn[];
}

export const presenceOf = ({ nodes }: Pick<DistrictView, 'nodes'>): Presence => {
  const there = new Set<string>();
  for (const { node, standing } of nodes.values()) {
    if (standing === 'up' || standing === 'stalled') there.add(node);
  }
  // An observer's journal contains no machines.
  const silent = [...nodes.values()].every(({ machines }) => Object.keys(machines).length === 0);
  const turns: Turn[] = [];
  const turn = (node: string, isThere: boolean, atMs: number) => {
    if (there.has(node) === isThere) return;
    if (isThere) there.add(node);
    else there.delete(node);
    turns.push({ node, atMs, isThere });
  };
  return {
    turns,
    see: (line) => {
      const found = turnIn(line);
      if (found && nodes.has(found.node)) turn(found.node, found.isThere, line.t);
    },
    hearersOf: ({ node, peer }) => {
      if (peer === 'all') return [...there].filter((other) => other !== node);
      return nodes.has(peer) ? [peer] : [];
    },
    keepsJournal: (node) => nodes.has(node) && !silent,
  };
};

/** Whether the line shows that a node runs, or that it does not. */
const turnIn = (line: JournalLine): Omit<Turn, 'atMs'> | undefined => {
  const { node } = line;
  if (line.kind === 'state') return { node, isThere: true };
  if (line.kind === 'process') return { node, isThere: line.standing !== 'ended' };
  if (line.kind === 'seen') return { node, isThere: line.standing === 'there' };
  if (line.kind !== 'error' || node !== 'city') return undefined;
  const note = readFaultNote(line.message);
  if (note?.kind === 'killed') return { node: note.node, isThere: false };
  return note?.kind === 'started' ? { node: note.node, isThere: true } : undefined;
};
