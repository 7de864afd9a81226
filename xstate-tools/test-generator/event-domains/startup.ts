/**
 * Test generator inputs for the checks before the first green (`startup`): empty boards and restarted
 * nodes, whose district has a leader, has none, or is out of reach.
 */
import { nonceOf, type RollCall } from '../../../machines/district/description/roll-call.ts';
import type { EventDomain } from '../event-domain.ts';
import {
  committedEvent,
  member,
  messageFrom,
  receive,
  restoredEvent,
  sharedIntersection,
  soleIntersection,
  voters,
  wait,
} from './shared-values.ts';

const board = {
  id: 'b',
  store: 'sb',
  district: 'd',
  intersection: soleIntersection,
  peers: ['a'],
  hasStoredLog: false,
  countdowns: {},
  status: 'emptyStore',
  storedRoster: [],
  districtWaitMs: 5_000,
};
const announcement = (group: string, phase = 'member') => ({
  ...messageFrom('a', { type: 'membership.announce', phase }),
  group,
});
const answer = (fields: object) => ({
  ...messageFrom('a', { type: 'startup.answer', ...fields }),
  group: 'g',
});
const beat = (leader: string) =>
  messageFrom('a', { type: 'detector.beat', leader, term: 1, commit: 1 });
const settled = receive({ type: 'membership.settled' });
const contacted = [settled, receive(announcement('g'))];
const opened = committedEvent({ kind: 'term.open', leader: 'a' });
const founded = { type: 'genesis.formed', group: 'own', voters };
const verified = restoredEvent({ members: [member('a'), member('b', soleIntersection)] });
const real = { type: 'lamps.identified', isReal: true, hasRun: false };
const events = [
  real,
  { ...real, hasRun: true },
  { ...real, hasRun: true, isStoreOutdated: true },
  announcement('g'),
  announcement(''),
  announcement('', 'joining'),
  answer({ node: 'b', digest: '0123456789abcdef', orders: [] }),
  answer({ node: 'b' }),
  answer({ node: 'c' }),
  beat('a'),
  beat('c'),
  opened,
  verified,
  { type: 'genesis.formed', group: 'g' },
  founded,
  { type: 'orders.changed', orders: [{ intersection: 'x', order: 'dark' }] },
  { type: 'lamps.shown', lamps: { north: 'green' } },
  { type: 'wire.keyRejected', peer: 'a' },
  { type: 'verifier.changed', hasUnverifiedOrder: true },
  { type: 'verifier.changed', hasUnverifiedOrder: false },
  { type: 'storage.written', owner: 'startup', ticket: 1 },
  { type: 'storage.written', owner: 'startup', ticket: 2 },
];

/** Other events would use up the search before a roll call has had two rounds. */
const listAnswers = (rollCall: RollCall) => [
  answer({ node: 'b', status: 'emptyStore', nonce: nonceOf({ store: board.store, rollCall }) }),
  answer({ node: 'c' }),
  answer({ node: 'b', digest: '0123456789abcdef', orders: [] }),
];

export const startup: EventDomain = {
  starts: {
    'an empty board': { ...board, isUnused: true },
    'an empty board whose file names another node': { ...board, isUnused: true, peers: ['c'] },
    'a board that must wait': { ...board, status: 'awaitingDistrict' },
    'a board whose store was damaged': { ...board, status: 'damagedStore' },
    'a locked-out board': { ...board, status: 'lockedOut' },
    'a restarted node': { ...board, hasStoredLog: true, status: 'verified' },
    'the only node of its district': {
      ...board,
      hasStoredLog: true,
      status: 'unverified',
      peers: [],
    },
    'a node at a shared intersection': { ...board, intersection: sharedIntersection },
    'a node without lamps': { ...board, intersection: null },
  },
  leaves: events.map(({ type }) => type),
  values: { term: [1] },
  events: (context) => {
    const rollCall = context['rollCall'] as RollCall;
    return rollCall.round > 0 ? listAnswers(rollCall) : events;
  },
  openings: [
    [...contacted, receive(beat('a')), receive(opened)],
    [...contacted, receive(founded), receive(announcement('own')), wait],
    [...contacted, receive(founded), receive(verified), wait],
    [...contacted, wait, receive(answer({ node: 'b', digest: '0123456789abcdef', orders: [] }))],
    [receive(real), settled, wait],
    [receive(real), ...contacted, ...Array.from({ length: 15 }, () => wait)],
    [...contacted, ...Array.from({ length: 15 }, () => wait)],
  ],
};
