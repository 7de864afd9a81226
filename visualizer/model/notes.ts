/**
 * Notes: the notable events of a journal, for somebody who looks back. When many nodes report the
 * same within a moment, it is one note with a count.
 */
import type { Fact } from '../../protocol/cluster/event.ts';
import { endedText, orderText } from '../../protocol/cluster/order-text.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { NOTES_MAX, type Note, type NoteKind } from './district-view.ts';
import { readFaultNote } from './fault-notes.ts';

/** The same text within this time is the same note. In milliseconds. */
const SAME_MS = 10_000;
/** How many of the last notes are searched for the same text. */
const SAME_AMONG = 24;

/** Adds a note, or counts one more node that reported it. */
export const withNote = (notes: readonly Note[], note: Note): readonly Note[] => {
  for (let place = notes.length - 1; place >= Math.max(0, notes.length - SAME_AMONG); place -= 1) {
    const known = notes[place] as Note;
    if (note.t - known.t > SAME_MS) break;
    if (known.text === note.text) return notes.with(place, { ...known, by: known.by + 1 });
  }
  return [...notes.slice(1 - NOTES_MAX), note];
};

/** The note for a line, if it deserves one. */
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
      return ['election', `${event.leader} leads in term ${event.term}`];
    case 'election.lost':
      return ['election', `the leader of term ${event.term} is lost`];
    case 'membership.joined':
      return ['view', `${event.peer} joined`];
    case 'membership.left':
      return ['view', `${event.peer} left (${event.how})`];
    case 'detector.suspected':
      return ['view', `${event.peer} is suspected`];
    case 'genesis.formed':
      return ['election', `cluster ${event.group} is formed`];
    case 'merge.yielded':
      return ['election', `${node} leaves its cluster for ${event.group}`];
    case 'replica.configured':
      return [
        'election',
        `voters${event.former ? ', not agreed yet' : ''}: ${event.voters.map((voter) => voter.node).join(', ')}`,
      ];
    case 'replica.committed': {
      const { command } = event;
      if (command.kind === 'plan.adopt') return ['plan', `plan ${command.plan.id} is committed`];
      if (command.kind === 'order.give') {
        return ['plan', `${command.intersection}: ${orderText(command)} by order`];
      }
      if (command.kind === 'order.end') {
        return ['plan', `${command.intersection}: ${endedText(command)} by order is over`];
      }
      if (command.kind !== 'preempt.call') return undefined;
      return ['plan', `green for ${command.group} at ${command.intersection}`];
    }
    default:
      return undefined;
  }
};
