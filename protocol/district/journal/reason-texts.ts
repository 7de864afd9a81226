/**
 * Gives the events of old journals the reason codes that they lack. This is the only code that
 * reads the wording of those reasons, which can no longer change.
 */
import type { JournalLine } from './journal.ts';

type FactLine = JournalLine & { readonly kind: 'fact' };

const LEADER_LOSSES = [
  [/^the leader stepped down$/, 'leaderSteppedDown'],
  [/^the leader lacks committed entries$/, 'leaderStale'],
  [/^stepped down: the local clock/, 'clockJumped'],
  [/^stepped down: lost contact with a majority/, 'noQuorum'],
  [/^stepped down: /, 'commitsStalled'],
  [
    /\(reported by \S+\)$|indirect probes$|^graceful shutdown$|^rejected by|restarted/,
    'leaderLeft',
  ],
  [/^no heartbeat for \d+ ms$/, 'heartbeatTimeout'],
  [/^no heartbeat for |^connection refused/, 'leaderSuspected'],
] as const;

/** Returns the line as a node of this release would write it. An unknown reason gets no code. */
export const addReasonCode = (line: FactLine): FactLine => {
  const { event } = line;
  if (event.type === 'detector.suspected' && !event.code) {
    if (event.reason.startsWith('connection refused'))
      return { ...line, event: { ...event, code: 'connectionRefused' } };
    const [, ms] = /^no heartbeat for (\d+) ms/.exec(event.reason) ?? [];
    if (ms) return { ...line, event: { ...event, code: 'heartbeatsOverdue', silenceMs: +ms } };
  }
  if (event.type === 'election.lost' && !event.code) {
    const [, found] = LEADER_LOSSES.find(([pattern]) => pattern.test(event.reason)) ?? [];
    // One sentence covers two causes. A higher term comes in a message, the quorum check does not.
    const code = found === 'noQuorum' && line.cause !== undefined ? 'higherTerm' : found;
    if (code) return { ...line, event: { ...event, code } };
  }
  return line;
};
