/**
 * Fixtures for lease tests: the events that node b receives and emits in a cluster with the voters
 * a, b and c.
 */
import { expect } from 'vitest';
import { formerLeaseMs, leaseMachine } from '../../../../machines/cluster/consensus/lease.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { MachineRunner, receivedFrom } from '../../machine-runner.ts';
import { runSteps, type Step, sends } from '../../table.ts';

export type LeaseStep = Step<typeof leaseMachine>;

export const timing = lan();
export const { leaseMs, retryMs } = timing;
export const LEASE_WAIT_MS = formerLeaseMs(timing);
export const voter = (node: string, store = `s${node}`) => ({ node, store });
export const voters = ['a', 'b', 'c'].map((node) => voter(node));

export const configured = (of = voters, index = 0) => ({
  type: 'replica.configured' as const,
  voters: of,
  index,
});
export const advanced = (term: number) => ({ type: 'election.advanced' as const, term });
export const elected = (leader: string, term: number) => ({
  type: 'election.elected' as const,
  leader,
  term,
});
export const lost = (term: number) => ({ type: 'election.lost' as const, term, reason: '' });
export const committed = (index: number, term: number) => ({
  type: 'replica.committed' as const,
  index,
  term,
  command: { kind: 'term.open' as const, leader: 'b' },
});
export const ask = (ticket = 1) => ({ type: 'lease.ask' as const, owner: 'test', ticket });
export const renew = (from: string, term: number, round = 1) =>
  receivedFrom(from, { type: 'lease.renew', term, round } as const);
export const grant = (from: string, term: number, round: number, store = `s${from}`) =>
  receivedFrom(from, { type: 'lease.grant', term, round, store } as const);
export const stopping = { type: 'node.stopping' as const };

export const read = (index: number, ticket = 1) => ({
  type: 'lease.answered',
  owner: 'test',
  ticket,
  index,
  problems: [],
  transient: false,
});
export const refused = (problem: string | RegExp, ticket = 1) => ({
  type: 'lease.answered',
  owner: 'test',
  ticket,
  transient: true,
  problems: [typeof problem === 'string' ? problem : expect.stringMatching(problem)],
});
export const renewed = (term: number, round: number) =>
  sends(ALL, { type: 'lease.renew', term, round });
export const WAKES = { type: 'clock.wake', id: 'lease:round' };

/**
 * Starts the lease machine of node b and runs the given steps. By default, the voters are a, b and
 * c.
 */
export const startLease = (steps: readonly LeaseStep[] = [configured()]) => {
  const runner = new MachineRunner(leaseMachine, { id: 'b', store: 'sb', timing }, { nowMs: 5000 });
  runSteps(runner, steps);
  return runner;
};

/**
 * Node b is the leader of term 3 and has committed an entry in it. All previous leases have
 * expired.
 */
export const LEADING: readonly LeaseStep[] = [
  advanced(3),
  elected('b', 3),
  committed(7, 3),
  Math.ceil(LEASE_WAIT_MS),
];
/** Node b is the leader of term 3 and holds a lease. */
export const LEASE_HELD: readonly LeaseStep[] = [...LEADING, ask(), grant('a', 3, 1)];
