/**
 * Tracks which nodes are running while a journal is read. This determines the expected receivers of
 * a broadcast, and the times at which nodes start and stop.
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
  /** Processes a journal line that is not a message line. */
  see(line: JournalLine): void;
  /** Returns the nodes that are expected to receive a message sent at the current position. */
  hearersOf(said: { readonly node: string; readonly peer: string }): string[];
  /** Returns true if this journal records the messages that the node sends. */
  keepsJournal(node: string): boolean;
  /** The node starts and stops observed so far. */
  readonly turns: readonly Turn[];
}

export const presenceOf = ({ nodes }: Pick<DistrictView, 'nodes'>): Presence => {
  const there = new Set<string>();
  for (const { node, standing } of nodes.values()) {
    if (standing === 'up' || standing === 'stalled') there.add(node);
  }
  // An observer's journal records no machine states.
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

/**
 * Returns the node and its running status if the journal line reveals them, otherwise undefined.
 */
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
