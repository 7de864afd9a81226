/**
 * Fixtures for replica tests: log entries, commands, and the messages that a replica receives and
 * sends.
 */

import {
  type ReplicaInput,
  replicaMachine,
} from '../../../../machines/district/consensus/replica.ts';
import type { Voter } from '../../../../protocol/cluster/log-commands.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { NODE_FEATURES } from '../../../../protocol/district/log/features.ts';
import type { Command, Entry } from '../../../../protocol/district/log/log-commands.ts';
import type { StoredLog } from '../../../../protocol/district/log/stored-log.ts';
import { MachineRunner, receivedFrom } from '../../machine-runner.ts';
import { type Row, runSteps, type Step, sends } from '../../table.ts';

export const voter = (node: string, store = `s${node}`): Voter => ({ node, store });
export const voters = ['a', 'b', 'c'].map((node) => voter(node));
export const opening = (leader: string): Command => ({ kind: 'term.open', leader });
export const admitting = (node: string, store = `s${node}`): Command => ({
  kind: 'district.admit',
  node,
  store,
  links: [],
  features: [...NODE_FEATURES],
});
export const changing = (of: readonly Voter[]): Command => ({
  kind: 'voters.change',
  voters: [...of],
});
/** Creates a log entry for a term. Pass different leader ids to make entries distinguishable. */
export const entry = (term: number, leader = 'a'): Entry => ({ term, command: opening(leader) });

export const formed = { type: 'genesis.formed' as const, group: 'g', voters };
export const joined = { type: 'genesis.formed' as const, group: 'g' };
export const elected = (leader: string, term: number) => ({
  type: 'election.elected' as const,
  leader,
  term,
});
export const advanced = (term: number) => ({ type: 'election.advanced' as const, term });
export const lost = (term: number) => ({ type: 'election.lost' as const, term, reason: '' });
export const written = (ticket: number) => ({
  type: 'storage.written' as const,
  owner: 'replica',
  ticket,
});

type Payload<T extends Message['type']> = Omit<Extract<Message, { type: T }>, 'type'>;

export const prepare = (
  from: string,
  term: number,
  [prevTerm, prevIndex]: readonly [number, number],
  entries: readonly Entry[] = [],
  commit = 0,
) =>
  receivedFrom(from, {
    type: 'replica.prepare' as const,
    term,
    prevTerm,
    prevIndex,
    entries: [...entries],
    commit,
  });
export const ack = (from: string, term: number, index: number, store = `s${from}`) =>
  receivedFrom(from, { type: 'replica.ack' as const, term, store, index });
export const nack = (from: string, term: number, index: number) =>
  receivedFrom(from, { type: 'replica.nack' as const, term, index });
export const chunk = (from: string, rest: Payload<'replica.chunk'>) =>
  receivedFrom(from, { type: 'replica.chunk' as const, ...rest });
export const beat = (
  from: string,
  term: number,
  { leader, index = 0, commit = 0 }: { leader: string; index?: number; commit?: number },
) =>
  receivedFrom(from, {
    type: 'detector.beat' as const,
    term,
    leader,
    store: `s${from}`,
    index,
    commit,
  });
export const request = (command: Command, ticket = 1) => ({
  type: 'replica.request' as const,
  owner: 'test',
  ticket,
  command,
});

export const acked = (to: string, term: number, index: number) =>
  sends(to, { type: 'replica.ack', term, store: 'sb', index });
export const nacked = (to: string, index: number) => sends(to, { type: 'replica.nack', index });
export const prepared = (
  to: string,
  [prevTerm, prevIndex]: readonly [number, number],
  terms: readonly number[],
) =>
  sends(to, {
    type: 'replica.prepare',
    prevTerm,
    prevIndex,
    entries: terms.map((term) => ({ term })),
  });
export const committed = (index: number, term: number) => ({
  type: 'replica.committed',
  index,
  term,
});
export const answered = (...problems: (string | RegExp)[]) => ({
  type: 'replica.answered',
  owner: 'test',
  problems,
});

export type ReplicaRow = Row<typeof replicaMachine>;
export type ReplicaStep = Step<typeof replicaMachine>;

const nothing: StoredLog = { base: null, first: 1, entries: [] };

/**
 * Starts the replica of node b with `stored` as its persisted log. By default, the voters are a, b
 * and c.
 */
export const replica = ({
  steps = [formed],
  stored = nothing,
  ...rest
}: Partial<ReplicaInput> & {
  steps?: readonly ReplicaStep[];
} = {}) => {
  const runner = new MachineRunner(replicaMachine, {
    id: 'b',
    store: 'sb',
    timing: lan(),
    stored,
    ...rest,
  });
  runSteps(runner, steps);
  return runner;
};

/** Returns the term of each entry in the replica's log. */
export const termsOf = (runner: ReturnType<typeof replica>): number[] =>
  runner.snapshot.context.log.entries.map(({ term }) => term);
