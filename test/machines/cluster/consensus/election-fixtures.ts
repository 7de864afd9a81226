/**
 * Fixtures for election tests: the messages that a voter receives and sends, and the steps that
 * make node b the leader.
 */
import {
  type ElectionInput,
  electionMachine,
} from '../../../../machines/cluster/consensus/election.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { MachineRunner, receivedFrom } from '../../machine-runner.ts';
import { prove, type Row, runSteps, type Step, sends } from '../../table.ts';

export const timing = lan();
export const voter = (node: string) => ({ node, store: `s${node}` });
export const voters = ['a', 'b', 'c'].map(voter);

/** The term and index of the last entry of a log. */
export type LogEnd = readonly [number, number];
export const OURS: LogEnd = [2, 5];

export const end = ([lastTerm, lastIndex]: LogEnd) => ({ lastTerm, lastIndex });
export const poll = (from: string, term: number, at: LogEnd = OURS) =>
  receivedFrom(from, { type: 'election.poll', term, ...end(at) });
export const claim = (from: string, term: number, at: LogEnd = OURS, transfer = false) =>
  receivedFrom(from, { type: 'election.claim', term, transfer, ...end(at) });
export const reply =
  (type: 'election.lean' | 'election.vote', granted: boolean) =>
  (from: string, term: number, at: LogEnd = OURS, store = `s${from}`) =>
    receivedFrom(from, { type, term, store, granted, ...end(at) });
export const [lean, refusal, vote, denial] = [
  reply('election.lean', true),
  reply('election.lean', false),
  reply('election.vote', true),
  reply('election.vote', false),
];
export const beat = (
  from: string,
  term: number,
  leader?: string,
  rest: { store?: string; index?: number } = {},
) =>
  receivedFrom(from, {
    type: 'detector.beat',
    term,
    ...(leader !== undefined && { leader }),
    store: `s${from}`,
    index: 5,
    commit: 5,
    ...rest,
  } satisfies Message);
export const prepare = (from: string, term: number) =>
  receivedFrom(from, {
    type: 'replica.prepare',
    term,
    prevIndex: 5,
    prevTerm: 2,
    entries: [],
    commit: 0,
  });
export const appended = ([term, index]: LogEnd) => ({
  type: 'replica.appended' as const,
  index,
  term,
  matched: 0,
  commit: 0,
});
export const configured = (of = voters) => ({
  type: 'replica.configured' as const,
  voters: of,
  index: 0,
});
export const written = (ticket: number) => ({
  type: 'storage.written' as const,
  owner: 'election',
  ticket,
});
export const suspected = (peer: string) =>
  ({ type: 'detector.suspected', peer, reason: 'silent', phi: 9 }) as const;

/**
 * Starts node b in term 2, without a leader. `leaderless` additionally makes a, b and c the voters,
 * and sets the last log entry to term 2, index 5.
 */
export const started = (rest: Partial<ElectionInput> = {}) => {
  const stored = { term: 2, votedFor: null };
  return new MachineRunner(electionMachine, { id: 'b', store: 'sb', timing, stored, ...rest });
};
export const leaderless = (rest: Partial<ElectionInput> = {}) => {
  const runner = started(rest);
  runSteps(runner, [appended(OURS), configured()]);
  return runner;
};

export const LEADERLESS = { follower: 'leaderless' };
export const FOLLOWING = { follower: 'following' };
export const VOTING = { follower: 'voting' };
export const outputs = {
  advanced: (term: number) => ({ type: 'election.advanced', term }),
  elected: (leader: string, term: number) => ({ type: 'election.elected', leader, term }),
  lost: (term: number) => ({ type: 'election.lost', term }),
  write: (ticket: number, term: number, votedFor: string) => ({
    type: 'storage.write',
    owner: 'election',
    ticket,
    puts: [{ key: 'vote', value: { term, votedFor } }],
  }),
  vote: (to: string, term: number, granted: boolean) =>
    sends(to, { type: 'election.vote', term, store: 'sb', granted }),
  lean: (to: string, term: number, granted: boolean) =>
    sends(to, { type: 'election.lean', term, store: 'sb', granted }),
};

export type ElectionRow = Row<typeof electionMachine>;
export type ElectionStep = Step<typeof electionMachine>;
export const rows = (...table: ElectionRow[]) => prove(leaderless, table);

/**
 * The inputs that make node b the leader: node c grants its pre-vote, b starts an election in term
 * 3, and c grants its vote.
 */
export const CAMPAIGNING: readonly ElectionStep[] = [timing.placeSpacingMs, lean('c', 3)];
export const REQUESTING_VOTES: readonly ElectionStep[] = [...CAMPAIGNING, written(1)];
export const LEADING: readonly ElectionStep[] = [...REQUESTING_VOTES, vote('c', 3)];
