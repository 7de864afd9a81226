/** Inputs and messages for tests of the cluster bootstrap (`genesis.ts`). */
import {
  type GenesisInput,
  genesisMachine,
} from '../../../../machines/cluster/membership/genesis.ts';
import type { Ballot, Proposal } from '../../../../protocol/cluster/membership-messages.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { MachineRunner, receivedFrom } from '../../machine-runner.ts';
import { voter } from '../consensus/replica-fixtures.ts';

export const timing = lan();
export const input: GenesisInput = {
  id: 'b',
  store: 'sb',
  district: 'town',
  timing,
  expect: 3,
  isObserver: false,
  stored: null,
  ballot: null,
};
export const runner = (rest: Partial<GenesisInput> = {}) =>
  new MachineRunner(genesisMachine, { ...input, ...rest });

const district = 'town';
export const settled = { type: 'membership.settled' as const };
export const written = (ticket: number) => ({
  type: 'storage.written' as const,
  owner: 'genesis',
  ticket,
});
export const sighted = (peer: string, group = '', phase = 'member') => ({
  type: 'membership.sighted' as const,
  peer,
  store: `s${peer}`,
  group,
  phase,
  host: 'h',
  port: 1,
});
export const ballot = (round: number, node: string, store = `s${node}`): Ballot => ({
  round,
  node,
  store,
});
export const proposal = (
  of: Ballot,
  nodes: readonly string[],
  rest: Partial<Proposal> = {},
): Proposal => ({
  ballot: of,
  genesis: `g-${of.round}${of.node}`,
  voters: nodes.map((node) => voter(node)),
  quorum: 2,
  ...rest,
});
export const prepare = (of: Ballot) =>
  receivedFrom(of.node, { type: 'genesis.prepare', district, ballot: of });
export const promise = (from: string, of: Ballot, accepted?: Proposal, store = `s${from}`) =>
  receivedFrom(from, {
    type: 'genesis.promise',
    district,
    store,
    ballot: of,
    ...(accepted && { accepted }),
  });
export const propose = (of: Proposal) =>
  receivedFrom(of.ballot.node, { type: 'genesis.propose', district, ...of });
export const accept = (from: string, of: Ballot, store = `s${from}`) =>
  receivedFrom(from, { type: 'genesis.accept', district, store, ballot: of });

/** The expected disk write of a Paxos promise and, optionally, an accepted proposal. */
export const ballotWrite = (promised: Ballot, accepted: Proposal | null = null) => ({
  type: 'storage.write',
  owner: 'genesis',
  puts: [{ key: 'genesis', value: { promised, accepted } }],
});
export const clusterWrite = (group: string, voters: readonly string[] = []) => ({
  type: 'storage.write',
  owner: 'genesis',
  puts: [{ key: 'group', value: { group, voters: voters.map((node) => voter(node)) } }],
});
