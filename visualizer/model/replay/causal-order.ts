/**
 * Orders the journal lines of several processes so that causes precede their effects. Timestamps
 * alone do not: an election takes a few milliseconds, a node records a message only after it has
 * sent it, and a crash is recorded by another process. Every prefix of the result is a state that
 * the cluster can have been in (a consistent cut; Chandy and Lamport, 1985).
 */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';

/** The lines that record one transition of a node, or else a single line. No step divides them. */
export interface Transition {
  /** The time of the first line, or that of an effect if that was recorded earlier. */
  readonly atMs: number;
  readonly lines: readonly JournalLine[];
}

/** True for the lines that only a running node writes. */
export const isOwnLine = ({ kind }: JournalLine): boolean =>
  ['said', 'heard', 'state', 'fact', 'log'].includes(kind);

const isExit = (line: JournalLine): boolean =>
  (line.kind === 'process' && line.standing === 'ended') ||
  (line.kind === 'seen' && line.standing === 'gone');

const typeOf = (line: JournalLine): string => {
  if (line.kind === 'fact') return line.event.type;
  if (line.kind === 'state') return `state ${line.machine}`;
  return line.kind === 'said' ? line.type : line.kind;
};

/** The line that a node writes after an event, to record the state that it has entered. */
const RESULTS: Readonly<Record<string, string>> = {
  'election.advanced': 'state election',
  'election.elected': 'state election',
  'election.lost': 'state election',
  'replica.committed': 'log',
  'replica.restored': 'log',
};

/** True if `line` belongs to the same transition as the node's previous line. */
const isContinuation = (previous: JournalLine, line: JournalLine): boolean => {
  const [before, after] = [typeOf(previous), typeOf(line)];
  if (before === 'election.poll') return line.kind === 'state' && line.value === 'prospective';
  if (before === 'replica.committed') return after === before;
  if (before === 'log' && after === 'replica.ack') return true;
  return after === 'state replica' && ['log', 'state election'].includes(before);
};

/** Returns the position of the last line of the transition that begins with a node's next line. */
const findEnd = (lines: readonly JournalLine[], start: number, first: JournalLine): number => {
  let end = start;
  const result = RESULTS[typeOf(first)];
  for (let k = start + 1; result && k < lines.length; k += 1) {
    const line = lines[k] as JournalLine;
    if (line.kind === 'heard' || line.kind === 'process' || isExit(line)) break;
    // A transition that changes nothing writes no result, so the next one may begin first.
    if ((RESULTS[typeOf(line)] ?? result) !== result) break;
    if (typeOf(line) !== result) continue;
    if (line.kind !== 'state' || (first.kind === 'fact' && line.cause === first.cause)) end = k;
    break;
  }
  for (let next = lines[end + 1]; next; next = lines[end + 1]) {
    if (!isContinuation(lines[end] as JournalLine, next)) break;
    end += 1;
  }
  return end;
};

/**
 * Sorts by time, but keeps the order of each process, puts the sending of a message before its
 * receipt, and the exit of a process before a connection that its host refuses.
 */
export const sortCausally = (lines: readonly JournalLine[]): Transition[] => {
  const byTime = lines.toSorted((a, b) => a.t - b.t);
  const queueOf = (line: JournalLine) =>
    isOwnLine(line) || line.kind === 'process' || line.kind === 'seen' ? line.node : '';
  const queues = new Map<string, JournalLine[]>();
  const sent = new Map<string, JournalLine>();
  for (const line of byTime) {
    queues.getOrInsert(queueOf(line), []).push(line);
    if (line.kind === 'said' && !sent.has(`${line.node} ${line.id}`))
      sent.set(`${line.node} ${line.id}`, line);
  }
  const cursors = new Map<string, number>();
  const peek = (queue: string) => queues.get(queue)?.[cursors.get(queue) ?? 0];
  const exited = new Set<string>();
  const findCause = (line: JournalLine): JournalLine | undefined => {
    if (line.kind === 'heard') return sent.get(`${line.peer} ${line.id}`);
    if (line.kind !== 'fact' || line.event.type !== 'wire.lost') return undefined;
    // An exit may be recorded several times, and only its first record is a cause.
    const { why, peer } = line.event;
    const next = why === 'refused' && !exited.has(peer) ? peek(peer) : undefined;
    return next && isExit(next) ? next : undefined;
  };
  const transitions: Transition[] = [];
  const taken = new Set<JournalLine>();
  const takeThrough = (last: JournalLine, atMs: number): void => {
    const queue = queueOf(last);
    for (let first = peek(queue); first && !taken.has(last); first = peek(queue)) {
      const [all = [], start = 0] = [queues.get(queue), cursors.get(queue)];
      const own = all.slice(start, findEnd(all, start, first) + 1);
      cursors.set(queue, start + own.length);
      for (const line of own) taken.add(line);
      if (isExit(first)) exited.add(queue);
      else exited.delete(queue);
      const cause = findCause(first);
      if (cause) takeThrough(cause, atMs);
      transitions.push({ atMs, lines: own });
    }
  };
  for (const line of byTime) takeThrough(line, line.t);
  return transitions;
};
