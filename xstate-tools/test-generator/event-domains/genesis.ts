/**
 * Test generator inputs for the cluster bootstrap (`genesis`): Paxos messages from known and
 * unknown peers, with ballot numbers above and below the node's own.
 */
import { type Context, type EventDomain, voter } from '../event-domain.ts';
import { messageFrom, receive, self, timing, wait } from './shared-values.ts';

interface Ballot {
  readonly round: number;
  readonly node: string;
  readonly store: string;
}
const input = {
  id: 'b',
  store: self.store,
  district: 'd',
  timing,
  expect: 2,
  isObserver: false,
  stored: null,
  ballot: null,
};
const promisedBallotOf = ({ promised: ballot }: Context): Ballot =>
  (ballot as Ballot | null) ?? { round: 1, node: 'a', store: 'sa' };
const ballots = (context: Context): Ballot[] => {
  const { round } = promisedBallotOf(context);
  return [
    promisedBallotOf(context),
    { round: round + 1, node: 'a', store: 'sa' },
    { round: round - 1, node: 'a', store: 'sa' },
  ];
};
const voters = ['a', 'b'].map(voter);

const ownBallot: Ballot = { round: 1, node: 'b', store: 'sb' };
const settled = receive({ type: 'membership.settled' });
const peerDiscovered = receive({
  type: 'membership.sighted',
  peer: 'a',
  store: 'sa',
  group: '',
  phase: 'member',
  host: '127.0.0.1',
  port: 6000,
});
const storageWritten = (ticket: number) =>
  receive({ type: 'storage.written', owner: 'genesis', ticket });
/**
 * Events after which the node has persisted its own Paxos ballot and requested promises from its
 * peers.
 */
const startsBallot = [settled, peerDiscovered, wait, wait, storageWritten(1)];
const responseFields = { district: 'd', store: 'sa', ballot: ownBallot };
const promiseReceived = receive(messageFrom('a', { type: 'genesis.promise', ...responseFields }));
const acceptReceived = receive(messageFrom('a', { type: 'genesis.accept', ...responseFields }));
const proposalReceived = receive(
  messageFrom('a', {
    type: 'genesis.propose',
    district: 'd',
    genesis: 'n',
    voters,
    quorum: 2,
    ballot: { round: 1, node: 'a', store: 'sa' },
  }),
);

export const genesis: EventDomain = {
  starts: {
    'a node': input,
    'an observer': { ...input, isObserver: true },
    'a node with a stored cluster': { ...input, stored: { group: 'g', voters } },
  },
  values: {
    ballot: ballots,
    'genesis.prepare ballot': (context) =>
      ballots(context).slice(1).concat(promisedBallotOf(context)),
    'genesis.promise accepted': (context) => [
      undefined,
      { ballot: { round: 1, node: 'a', store: 'sa' }, genesis: 'other', voters, quorum: 2 },
      { ballot: promisedBallotOf(context), genesis: 'own', voters, quorum: 2 },
    ],
    'genesis.propose genesis': ['n'],
    'genesis.propose voters': [voters],
    'genesis.propose quorum': [2],
    from: ['a', 'c'],
    'membership.sighted group': ['', 'g'],
    'membership.sighted phase': ['member', 'observer'],
    'membership.sighted isRetired': [undefined],
    'membership.sighted isOutdated': [undefined],
    'membership.sighted leader': [undefined],
    'storage.written ticket': ({ ticket }) => [ticket, 0],
  },
  events: (context) => {
    const { accepted } = context as { accepted: { ballot: Ballot } | null };
    return accepted
      ? [messageFrom('a', { type: 'genesis.propose', district: 'd', ...accepted })]
      : [];
  },
  openings: [
    startsBallot,
    [...startsBallot, promiseReceived],
    [...startsBallot, promiseReceived, wait, wait, wait, wait],
    [...startsBallot, wait, wait, wait],
    [...startsBallot, promiseReceived, storageWritten(2)],
    [...startsBallot, promiseReceived, storageWritten(2), wait, wait, wait],
    [...startsBallot, promiseReceived, storageWritten(2), acceptReceived],
    [settled, proposalReceived, storageWritten(1)],
  ],
};
