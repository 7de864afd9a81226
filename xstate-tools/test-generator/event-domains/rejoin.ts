/**
 * Test generator inputs for `rejoin`: a retirement, and each piece of evidence that a cluster is
 * dead, beside the nearest evidence that must not erase the store.
 */
import type { OwnLog } from '../../../machines/cluster/member-lifecycle/rejoin.ts';
import { VOLATILE_STORE } from '../../../protocol/cluster/roster.ts';
import type { EventDomain } from '../event-domain.ts';
import { messageFrom, voters, wait } from './shared-values.ts';

const changeLog = (changes: Partial<OwnLog> = {}, isVolatile = true) => ({
  type: 'log.changed',
  log: {
    lastIndex: 5,
    lastTerm: 1,
    voters: voters.map((voter) => ({ ...voter, isVolatile })),
    isRemoved: false,
    ...changes,
  },
});
const formed = { type: 'genesis.formed', group: 'g', voters };
const joined = { type: 'membership.joined', peer: 'a' };
const NO_LOG = { lastIndex: 0, lastTerm: 0 };
/** By default, the sender has returned with a new store. */
const announce = (from: string, fields = {}) =>
  messageFrom(from, {
    type: 'membership.announce',
    phase: 'member',
    store: 'new',
    log: NO_LOG,
    ...fields,
  });
const [returnedA, returnedC] = [announce('a'), announce('c')];
const offRoster = changeLog({ voters });
const inMemory = { features: [VOLATILE_STORE] };

export const rejoin: EventDomain = {
  starts: { 'a member': {} },
  leaves: ['log.changed', 'membership.announce'],
  events: [
    changeLog(),
    changeLog({ isRemoved: true }),
    returnedA,
    announce('a', { leader: 'a' }),
    announce('a', { phase: 'joining' }),
  ],
  values: {
    'detector.beat term': [1],
    'detector.beat leader': ['a', undefined],
    'detector.beat index': [0],
    'detector.beat commit': [0],
    'detector.beat cannotWrite': [undefined],
    'detector.beat view': [undefined],
    'membership.goodbye group': ['g', 'other'],
  },
  cases: [
    [changeLog(), returnedA, returnedC],
    [changeLog(), returnedA],
    [changeLog({}, false), returnedA, returnedC],
    [changeLog(), returnedC, announce('a', { store: 'sa' })],
    [changeLog(), returnedC, announce('a', { log: { lastIndex: 6, lastTerm: 1 } })],
    [changeLog(), returnedC, announce('a', { log: undefined })],
    [offRoster, returnedA, returnedC],
    [offRoster, announce('a', inMemory), announce('c', inMemory)],
    [joined],
    [joined, returnedA],
  ].map((evidence) => [formed, ...evidence, wait]),
};
