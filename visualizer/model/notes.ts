/**
 * Extracts notable events (`Note`) from a journal, for the web UI's event list. If several nodes
 * report the same event within a short time, the reports are merged into one entry with a count.
 *
 * A node or observer that arrives late also reports the cluster, the members and the leader that it
 * finds. Such a report is given as a state or left out, because its time is not that of the event.
 */

import { describeCommand, findAuthor } from '../../machines/district/commands/entry-text.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { isOperatorCommand } from '../../protocol/district/log/command-traits.ts';
import { findElectedTerm, isNewEntry } from './clusters.ts';
import {
  type DistrictView,
  NOTES_MAX,
  type NodeView,
  type Note,
  type NoteKind,
} from './district-view.ts';
import { isElection } from './episodes.ts';
import { parseFaultNote } from './fault-notes.ts';
import { formatIds } from './wording.ts';

/** Events with identical text within this time window are merged. */
const MERGE_WINDOW_MS = 10_000;
/** Number of recent events that are searched for a duplicate. */
const MERGE_CANDIDATES_MAX = 24;

/** Increments the count of a recent event with the same text. Returns undefined if there is none. */
const mergeNote = (notes: readonly Note[], note: Note): readonly Note[] | undefined => {
  for (
    let index = notes.length - 1;
    index >= Math.max(0, notes.length - MERGE_CANDIDATES_MAX);
    index -= 1
  ) {
    const existing = notes[index] as Note;
    if (note.t - existing.t > MERGE_WINDOW_MS) break;
    if (existing.text !== note.text) continue;
    const reporters = note.reporters && [...(existing.reporters ?? []), ...note.reporters];
    return notes.with(index, { ...existing, by: existing.by + 1, ...(reporters && { reporters }) });
  }
  return undefined;
};

/** Returns the event list after `line`. `before` is the district before that line. */
export const updateNotes = (before: DistrictView, line: JournalLine): readonly Note[] => {
  const { notes } = before;
  const description = describeLine(before, line);
  if (!description) return notes;
  const [kind, text, reporter] = description;
  // The latest time seen so far, so that an out-of-order line does not change the past.
  const t = Math.max(before.t, line.t);
  const note = { t, kind, text, by: 1, ...(reporter !== undefined && { reporters: [reporter] }) };
  const merged = mergeNote(notes, note);
  return merged ?? (isEarlierEvent(before, line) ? notes : [...notes.slice(1 - NOTES_MAX), note]);
};

const isEarlierEvent = (before: DistrictView, line: JournalLine): boolean => {
  if (line.kind !== 'fact') return false;
  const { node, event } = line;
  const someNode = (test: (one: NodeView) => boolean) => [...before.nodes.values()].some(test);
  // Only the founders of a cluster know its first voters. They report them after a restart too.
  if (event.type === 'genesis.formed')
    return event.voters === undefined || someNode(({ group }) => group === event.group);
  if (event.type === 'membership.joined') {
    const { peer, peerIncarnation } = event;
    const hasReturned = before.nodes.get(node)?.departures.has(peer);
    return !hasReturned && someNode(({ view }) => view.get(peer)?.incarnation === peerIncarnation);
  }
  // A follower also reports the configurations that it replays from its log.
  if (event.type === 'replica.configured')
    return before.voters.length > 0 && (before.nodes.get(node) ?? { leader: node }).leader !== node;
  return (
    event.type === 'election.elected' &&
    hasKnownTerm(before, event.leader) &&
    !isElection(before, node, event)
  );
};

const hasKnownTerm = (district: DistrictView, node: string): boolean =>
  findElectedTerm(district, node) !== undefined;

export const formatNote = ({ text, reporters }: Note): string =>
  reporters ? `${formatIds(reporters)} ${text}` : text;

/** A claim about another node names its reporter, because that node may only be out of reach. */
type Description = readonly [kind: NoteKind, text: string, reporter?: string] | undefined;

const describeLine = (before: DistrictView, line: JournalLine): Description => {
  if (line.kind === 'fact') return describeLocalEvent(before, line.node, line.event);
  if (line.kind === 'process') return describeProcessEvent(line);
  if (line.kind === 'error') {
    if (line.node !== 'city') return ['trouble', `${line.node}: ${line.message}`];
    const kind = parseFaultNote(line.message, line.fault)?.kind;
    const isFault = kind === undefined || kind === 'network' || kind === 'drifting';
    return [isFault ? 'fault' : 'process', line.message];
  }
  return undefined;
};

const describeProcessEvent = ({
  node,
  standing,
  how,
}: Extract<JournalLine, { kind: 'process' }>): Description => [
  'process',
  `${node} ${how ?? standing}`,
];

const describeLocalEvent = (before: DistrictView, node: string, event: Fact): Description => {
  switch (event.type) {
    case 'election.elected':
      if (event.leader !== node && !hasKnownTerm(before, event.leader))
        return ['view', `${event.leader} is the leader of term ${event.term}`];
      return ['election', `${event.leader} elected leader in term ${event.term}`];
    case 'election.lost':
      return ['election', `lost the leader of term ${event.term}`, node];
    case 'membership.joined':
      return ['view', `${event.peer} is a member`];
    case 'membership.left':
      if (event.how === 'failed') return ['view', `lost contact with ${event.peer}`, node];
      return ['view', `${event.peer} left (${event.how})`];
    case 'detector.suspected':
      return ['view', `missed the heartbeats of ${event.peer}`, node];
    case 'genesis.formed':
      return ['election', `cluster ${event.group} formed`];
    case 'merge.yielded':
      return ['election', `${node} is merging into cluster ${event.group}`];
    case 'replica.configured':
      return [
        before.voters.length > 0 ? 'election' : 'view',
        `voters${event.former ? ' (not yet committed)' : ''}: ${event.voters.map((voter) => voter.node).join(', ')}`,
      ];
    case 'replica.committed': {
      if (!isNewEntry(before, node, event)) return undefined;
      const { command } = event;
      const isDecision = isOperatorCommand(command) || findAuthor(command) !== undefined;
      // Buses would displace all other events.
      if (!isDecision || command.kind === 'priority.call') return undefined;
      return ['plan', describeCommand(command)];
    }
    default:
      return undefined;
  }
};
