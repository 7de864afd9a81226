/**
 * Derives notes from a journal: the notable events that users see when they review the history. If
 * several nodes report the same event within a short time, the reports are merged into one note
 * with a count.
 */
import type { Fact } from '../../protocol/cluster/event.ts';
import { endedText, orderText } from '../../protocol/cluster/order-text.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { NOTES_MAX, type Note, type NoteKind } from './district-view.ts';
import { readFaultNote } from './fault-notes.ts';

/** Notes with identical text within this time window are merged. */
const SAME_MS = 10_000;
/** Number of recent notes that are searched for a duplicate. */
const SAME_AMONG = 24;

/** Appends a note, or increments the count of a recent note with the same text. */
export const withNote = (notes: readonly Note[], note: Note): readonly Note[] => {
  for (let place = notes.length - 1; place >= Math.max(0, notes.length - SAME_AMONG); place -= 1) {
    const known = notes[place] as Note;
    if (note.t - known.t > SAME_MS) break;
    if (known.text === note.text) return notes.with(place, { ...known, by: known.by + 1 });
  }
  return [...notes.slice(1 - NOTES_MAX), note];
};

/** Creates the note for a journal line. Returns undefined if the line is not notable. */
export const noteOf = (line: JournalLine): Note | undefined => {
  const found = textOf(line);
  return found && { t: line.t, kind: found[0], text: found[1], by: 1 };
};

type Told = readonly [NoteKind, string] | undefined;

const textOf = (line: JournalLine): Told => {
  if (line.kind === 'fact') return factText(line.node, line.event);
  if (line.kind === 'process') return processText(line);
  if (line.kind === 'error') {
    if (line.node !== 'city') return ['trouble', `${line.node}: ${line.message}`];
    const kind = readFaultNote(line.message)?.kind;
    const isFault = kind === undefined || kind === 'network' || kind === 'drifting';
    return [isFault ? 'fault' : 'process', line.message];
  }
  return undefined;
};

const processText = ({ node, standing, how }: Extract<JournalLine, { kind: 'process' }>): Told => [
  'process',
  `${node} ${how ?? standing}`,
];

const factText = (node: string, event: Fact): Told => {
  switch (event.type) {
    case 'election.elected':
      return ['election', `${event.leader} elected leader in term ${event.term}`];
    case 'election.lost':
      return ['election', `lost the leader of term ${event.term}`];
    case 'membership.joined':
      return ['view', `${event.peer} joined`];
    case 'membership.left':
      return ['view', `${event.peer} left (${event.how})`];
    case 'detector.suspected':
      return ['view', `${event.peer} suspected of failure`];
    case 'genesis.formed':
      return ['election', `cluster ${event.group} formed`];
    case 'merge.yielded':
      return ['election', `${node} is merging into cluster ${event.group}`];
    case 'replica.configured':
      return [
        'election',
        `voters${event.former ? ' (not yet committed)' : ''}: ${event.voters.map((voter) => voter.node).join(', ')}`,
      ];
    case 'replica.committed': {
      const { command } = event;
      if (command.kind === 'plan.adopt') return ['plan', `plan ${command.plan.id} committed`];
      if (command.kind === 'order.give') {
        return ['plan', `${command.intersection}: override set: ${orderText(command)}`];
      }
      if (command.kind === 'order.end') {
        return ['plan', `${command.intersection}: override ended: ${endedText(command)}`];
      }
      if (command.kind !== 'preempt.call') return undefined;
      return ['plan', `preemption requested for ${command.group} at ${command.intersection}`];
    }
    default:
      return undefined;
  }
};
