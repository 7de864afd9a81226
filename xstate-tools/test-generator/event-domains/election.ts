/**
 * Test generator inputs for leader election. Terms and log indices equal the node's own or differ
 * from them by one. The cases are those that Raft's rules distinguish, because the search
 * cannot see the branches inside the functions of `quorum.ts`.
 */
import { type Context, type EventDomain, voter } from '../event-domain.ts';
import type { MachineEvent, Move } from '../machine-run.ts';
import { messageFrom, receive, self, stall, voters, wait } from './shared-values.ts';

const logEndOf = ({ lastTerm, lastIndex }: Context): [number, number] => [
  Number(lastTerm),
  Number(lastIndex),
];
const termOf = ({ term: own }: Context): number => Number(own);

const noProgress = { matched: 0, commit: 0 };
const emptyLog = { lastTerm: 0, lastIndex: 0 };
const votersConfigured = receive({ type: 'replica.configured', voters, index: 0 });
const voteRequested = receive(
  messageFrom('a', { type: 'election.claim', term: 2, transfer: false, ...emptyLog }),
);
const voteStored = receive({ type: 'storage.written', owner: 'election', ticket: 1 });
const grantFields = { term: 2, store: 'sa', granted: true, ...emptyLog };
const preVoteResponse = { type: 'election.lean', ...grantFields };
const voteResponse = { type: 'election.vote', ...grantFields };
const preVoteGranted = receive(messageFrom('a', preVoteResponse));
const voteGranted = receive(messageFrom('a', voteResponse));
const heartbeat = (from: string, leader?: string, messageTerm = 2): MachineEvent =>
  messageFrom(from, {
    type: 'detector.beat',
    term: messageTerm,
    store: `s${from}`,
    index: 0,
    commit: 0,
    ...(leader !== undefined && { leader }),
  });
/**
 * Events in which a peer grants the node a pre-vote and then a vote, so that the node wins term 3.
 */
const winsTerm3: readonly Move[] = [
  receive(messageFrom('a', { ...preVoteResponse, term: 3 })),
  voteStored,
  receive(messageFrom('a', { ...voteResponse, term: 3 })),
];
const becomesLeader: readonly Move[] = [
  votersConfigured,
  wait,
  preVoteGranted,
  voteStored,
  voteGranted,
];
/**
 * Builds a voter change in which the node under test (`b`) is replaced by a voter with a different
 * store id or a different node id.
 */
const replaceOwnVoter = (node: string, store: string) =>
  receive({
    type: 'replica.configured',
    index: 0,
    voters: voters.map((voter) => (voter.node === 'b' ? { node, store } : voter)),
  });

const configureVoters = (nodes: readonly string[]) =>
  receive({ type: 'replica.configured', index: 0, voters: nodes.map(voter) });
const grantFrom = (from: string, response: MachineEvent) =>
  receive(messageFrom(from, { ...response, store: `s${from}` }));
const append = (index: number, term: number) =>
  receive({ type: 'replica.appended', index, term, ...noProgress });
const requestFrom = (from: string, type: string, term: number, logEnd: object) =>
  receive(
    messageFrom(from, {
      type,
      term,
      ...(type === 'election.claim' && { transfer: false }),
      ...logEnd,
    }),
  );

/** Logs to compare with one that ends at index 2 in term 2 (Raft, section 5.4.1). */
const otherLogEnds = [
  { lastTerm: 1, lastIndex: 3 },
  { lastTerm: 1, lastIndex: 2 },
  { lastTerm: 2, lastIndex: 1 },
  { lastTerm: 2, lastIndex: 2 },
  { lastTerm: 3, lastIndex: 1 },
];
const hasEntries = [votersConfigured, append(2, 2)];
const follows = receive(heartbeat('a', 'a'));
const leaderSuspected = receive({ type: 'detector.suspected', peer: 'a', phi: 9 });
const electionRestriction = otherLogEnds.flatMap((logEnd): Move[][] => [
  [...hasEntries, requestFrom('c', 'election.poll', 4, logEnd)],
  [...hasEntries, requestFrom('c', 'election.claim', 4, logEnd)],
  [...hasEntries, follows, requestFrom('c', 'election.poll', 4, logEnd), leaderSuspected],
  [
    ...hasEntries,
    wait,
    receive(messageFrom('a', { ...preVoteResponse, granted: false, ...logEnd })),
  ],
]);

/** Two of four voters are no majority, in a pre-vote, in a vote and in the leader's quorum check. */
const winsWithFourVoters = [
  configureVoters(['a', 'b', 'c', 'd']),
  wait,
  preVoteGranted,
  grantFrom('c', preVoteResponse),
  voteStored,
  voteGranted,
  grantFrom('c', voteResponse),
];
const evenMajority = [
  ...[3, 4, 6, 7].map((length) => winsWithFourVoters.slice(0, length)),
  [...winsWithFourVoters, stall(1000), receive(heartbeat('a', 'b')), wait],
];

const report = (from: string, fields: object) => receive({ ...heartbeat(from, 'b'), ...fields });
const drain = (holders: readonly string[]) => receive({ type: 'replica.drained', holders });
/** The leader chooses its successor (Raft dissertation, section 3.10). */
const leadershipTransfers = [
  [report('a', {}), report('c', {}), drain([])],
  [report('a', {}), report('c', { index: 1 }), drain([])],
  [report('a', {}), report('c', {}), drain(['c'])],
  [report('a', { cannotWrite: true }), report('c', {}), drain(['a'])],
  [report('a', { store: 'other' }), drain([])],
  [report('a', { term: 1 })],
  [report('a', {}), receive({ type: 'node.resigning' }), drain(['a'])],
  [
    report('a', {}),
    report('c', {}),
    receive({ type: 'node.resigning', successors: ['c'] }),
    drain(['a']),
  ],
].map((moves) => [...becomesLeader, ...moves]);

const leaderIsStale = receive({ type: 'replica.diverged', leaders: ['a'] });
const staleSide = [
  receive(heartbeat('c', 'a', 3)),
  receive(heartbeat('c', 'c', 3)),
  requestFrom('a', 'election.poll', 3, emptyLog),
].flatMap((move) => [
  [votersConfigured, leaderIsStale, move],
  [votersConfigured, receive(heartbeat('c', 'c')), leaderIsStale, move],
  [...becomesLeader, leaderIsStale, move],
]);

/** The grant of a copied store counts only if all voters grant theirs. */
const copyGrants = [votersConfigured, wait, grantFrom('a', { ...preVoteResponse, isCopy: true })];
const copiedStores = [
  copyGrants,
  [...copyGrants, grantFrom('c', { ...preVoteResponse, isCopy: true })],
];

const repeat = (count: number, move: Move): Move[] => Array.from({ length: count }, () => move);
const otherCases: readonly Move[][] = [
  // A voter is a node with a particular store.
  [replaceOwnVoter('b', 'other'), wait],
  [replaceOwnVoter('z', 'sb'), wait],
  // A vote is not repeated before it is on disk, nor for an older term.
  [votersConfigured, voteRequested, voteRequested],
  [votersConfigured, voteRequested, voteStored, requestFrom('a', 'election.claim', 1, emptyLog)],
  // A follower's heartbeat counts towards the quorum only while it is recent.
  [...becomesLeader, report('a', {}), wait, wait],
  // The backoff stops growing.
  [votersConfigured, ...repeat(16, wait)],
];

export const election: EventDomain = {
  starts: {
    'a node': { ...self, stored: { term: 1, votedFor: null } },
    'a node with a copied store': { ...self, stored: { term: 1, votedFor: null }, isCopy: true },
  },
  values: {
    term: (context) => [termOf(context), termOf(context) + 1, Math.max(0, termOf(context) - 1)],
    'election.poll term': (context) => [termOf(context) + 1, termOf(context)],
    'election.lean term': (context) => [termOf(context) + 1, termOf(context), termOf(context) + 2],
    'election.claim term': (context) => [termOf(context) + 1, termOf(context), termOf(context) - 1],
    'election.claim transfer': [false, true],
    'election.claim from': ({ id, votedFor }) => [
      votedFor === 'a' ? 'c' : 'a',
      votedFor ?? 'c',
      id,
    ],
    lastTerm: (context) => [logEndOf(context)[0], logEndOf(context)[0] + 1],
    lastIndex: (context) => [
      logEndOf(context)[1],
      logEndOf(context)[1] + 1,
      ...(logEndOf(context)[1] > 0 ? [logEndOf(context)[1] - 1] : []),
    ],
    'replica.appended term': (context) => [
      logEndOf(context)[0],
      termOf(context),
      termOf(context) + 1,
    ],
    'replica.appended index': (context) => [logEndOf(context)[1] + 1],
    'replica.configured voters': [voters, voters.filter(({ node }) => node !== 'b')],
    'replica.configured former': [undefined, voters],
    'replica.configured index': [0],
    'replica.drained holders': [['a'], []],
    'detector.beat leader': ({ id }, { from }) => [from, id, undefined],
    'replica.diverged leaders': [['a'], []],
    'detector.beat cannotWrite': [undefined],
    isCopy: [undefined],
    'detector.beat view': [undefined],
    'detector.beat commit': [0],
    'detector.beat index': (context) => [logEndOf(context)[1], logEndOf(context)[1] + 1],
    'replica.prepare entries': [[]],
    'replica.prepare prevIndex': [0],
    'replica.prepare prevTerm': [0],
    'replica.prepare commit': [0],
    'detector.suspected peer': ({ leader }) => [leader ?? 'a', 'c'],
    'membership.left peer': ({ leader }) => [leader ?? 'a', 'c'],
    'membership.left how': ['goodbye'],
  },
  events: (context) => {
    const [lastTerm, lastIndex] = logEndOf(context);
    const voteRequest = (from: string, messageTerm: number, transfer: boolean) =>
      messageFrom(from, {
        type: 'election.claim',
        term: messageTerm,
        transfer,
        lastTerm,
        lastIndex,
      });
    return [
      voteRequest(String(context['id']), termOf(context) + 1, true),
      voteRequest('a', termOf(context) - 1, true),
      voteRequest('c', termOf(context) + 1, true),
      voteRequest(String(context['votedFor'] ?? 'a'), termOf(context), false),
      ...[lastIndex, lastIndex + 1].map((index) =>
        messageFrom('a', {
          type: 'election.lean',
          term: termOf(context),
          store: 'sa',
          granted: false,
          lastTerm,
          lastIndex: index,
        }),
      ),
      // Responses from node `c` that carry the store id of node `a`.
      messageFrom('c', { ...preVoteResponse, term: termOf(context) + 1 }),
      messageFrom('c', { ...voteResponse, term: termOf(context) }),
      ...[termOf(context) - 1, termOf(context) + 1].map((messageTerm) =>
        heartbeat(String(context['leader'] ?? 'a'), undefined, messageTerm),
      ),
    ];
  },
  openings: [
    [
      votersConfigured,
      voteRequested,
      receive({ type: 'replica.appended', index: 1, term: 1, ...noProgress }),
    ],
    [votersConfigured, voteRequested, voteStored, receive(heartbeat('a', 'a'))],
    [votersConfigured, wait, preVoteGranted],
    [votersConfigured, wait, preVoteGranted, voteStored, wait],
    becomesLeader,
    [...hasEntries, follows],
    [...becomesLeader, receive(heartbeat('a', 'b'))],
    [...becomesLeader, replaceOwnVoter('b', 'other'), receive(heartbeat('a', 'b')), wait],
    [...becomesLeader, replaceOwnVoter('z', 'sb'), receive(heartbeat('a', 'b')), wait],
    [
      votersConfigured,
      receive(heartbeat('a', 'a')),
      receive(messageFrom('a', { type: 'election.handover', term: 9 })),
    ],
    [votersConfigured, receive(heartbeat('a', 'a')), wait, wait, wait, wait],
    [votersConfigured, receive(heartbeat('a', 'a')), wait, wait, wait, wait, ...winsTerm3],
    [
      votersConfigured,
      receive(heartbeat('a', 'a')),
      receive(messageFrom('c', { type: 'election.poll', term: 3, ...emptyLog })),
      receive(messageFrom('a', { type: 'election.handover', term: 2 })),
      ...winsTerm3.slice(1),
    ],
  ],
  cases: [
    ...electionRestriction,
    ...evenMajority,
    ...leadershipTransfers,
    ...staleSide,
    ...copiedStores,
    ...otherCases,
  ],
};
