/**
 * Tests how a node creates or joins a cluster. Section numbers refer to Lamport, "Paxos Made
 * Simple" (2001).
 */
import { describe, expect, test } from 'vitest';
import type { genesisMachine } from '../../../../machines/cluster/membership/genesis.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { only } from '../../machine-runner.ts';
import { prove, type Row, runStep, runSteps, sends } from '../../table.ts';
import { voter } from '../consensus/replica-fixtures.ts';
import {
  accept,
  ballot,
  ballotWrite,
  clusterWrite,
  prepare,
  promise,
  proposal,
  propose,
  runner,
  settled,
  sighted,
  timing,
  written,
} from './genesis-fixtures.ts';

const rows = (...table: Row<typeof genesisMachine>[]) => prove(() => runner(), table);
const ours = ballot(1, 'b');
const ofA = proposal(ballot(1, 'a'), ['a', 'b', 'c']);
const { discoveryMs, retryMs } = timing;

/** Node b has started a ballot, persisted its own promise and sent the prepare request. */
const preparing = [settled, sighted('c'), sighted('d'), discoveryMs, written(1)];

describe('a peer that lacks a required feature', () => {
  const outdated = { ...sighted('a'), isOutdated: true };
  const collecting = [settled, outdated, sighted('c'), discoveryMs, written(1)];
  rows(
    {
      proves: 'does not count towards the expected nodes',
      given: [settled, outdated],
      when: discoveryMs * 3,
      emits: [],
    },
    {
      proves: 'has no turn to propose',
      given: [settled, outdated, sighted('c')],
      when: discoveryMs,
      emits: [ballotWrite(ours)],
    },
    {
      proves: 'gets no promise',
      given: [settled, outdated],
      when: prepare(ofA.ballot),
      emits: [],
    },
    { proves: 'gets no acceptance', given: [settled, outdated], when: propose(ofA), emits: [] },
    {
      proves: 'is no initial voter, although it has promised',
      given: [...collecting, promise('a', ours)],
      when: promise('c', ours),
      emits: [ballotWrite(ours, expect.objectContaining({ voters: [voter('b')] }))],
    },
    {
      proves: 'does not count among the nodes that have accepted',
      given: [...collecting, promise('c', ours), written(2)],
      when: accept('a', ours),
      emits: [],
      state: { groupless: 'proposing' },
    },
  );
});

describe('a node without a cluster', () => {
  rows(
    {
      proves: 'makes no promise until the check for a duplicate id has finished',
      given: [sighted('c', 'g')],
      when: prepare(ballot(1, 'a')),
      emits: [],
      state: 'unsettled',
    },
    {
      proves: 'starts no ballot until it has discovered a majority of the expected nodes',
      given: [settled],
      when: discoveryMs * 9,
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'lets the node with the lowest id propose first',
      given: [settled, sighted('a'), sighted('c')],
      when: discoveryMs,
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves:
        'starts a ballot if the preceding node has not done so after one more discovery window',
      given: [settled, sighted('a'), sighted('c'), discoveryMs],
      when: discoveryMs,
      emits: [ballotWrite(ours)],
    },
    {
      proves: 'joins a cluster that it discovers, as a learner',
      given: [settled, sighted('a'), sighted('c')],
      when: sighted('a', 'there'),
      emits: [clusterWrite('there')],
      state: 'joining',
    },
    {
      proves: 'reports a discovered cluster only after persisting it',
      given: [settled, sighted('c', 'there'), { ...written(1), owner: 'election' }],
      when: written(1),
      emits: [{ type: 'genesis.formed', group: 'there' }],
      state: 'formed',
    },
    {
      proves: 'does not count observers',
      given: [settled, sighted('c', '', 'observer')],
      when: discoveryMs,
      emits: [],
      state: { groupless: 'seeking' },
    },
  );

  test('does not report voters when it joins an existing cluster', () => {
    const emitted = runSteps(runner(), [settled, sighted('c', 'g'), written(1)]);
    expect(only(emitted, 'genesis.formed')[0]).not.toHaveProperty('voters');
  });

  test('that is an observer ignores ballots but joins an existing cluster', () => {
    const observer = runner({ isObserver: true, expect: 1 });
    expect(runSteps(observer, [settled, discoveryMs * 3])).toEqual([]);
    expect(runStep(observer, prepare(ballot(1, 'a')))).toEqual([]);
    expect(runStep(observer, propose(ofA))).toEqual([]);
    expect(runStep(observer, sighted('c', 'g'))).toMatchObject([clusterWrite('g')]);
  });

  test('that is alone and expects no peers creates a single-node cluster', () => {
    const alone = runner({ expect: 1 });
    const emitted = runSteps(alone, [settled, discoveryMs, written(1), written(2), written(3)]);
    expect(emitted).toEqual([
      {
        type: 'genesis.formed',
        group: expect.stringMatching(/^1\.1\.b\.[0-9a-f]{8}$/),
        voters: [voter('b')],
      },
    ]);
  });

  test('does not wait indefinitely for nodes that have disappeared', () => {
    const node = runner({ expect: 1 });
    const { emitted } = node;
    runSteps(node, [settled, sighted('a'), sighted('c')]);
    for (let step = 0; step < 40 && node.value !== 'formed'; step += 1) {
      runStep(node, retryMs);
      const write = only(
        emitted.map(({ event }) => event),
        'storage.write',
      ).at(-1);
      if (write) runStep(node, written(write.ticket));
    }
    expect(emitted.at(-1)?.event).toMatchObject({ type: 'genesis.formed', voters: [voter('b')] });
  });
});

describe('a proposer (section 2.2, phases 1a and 2a)', () => {
  rows(
    {
      proves: 'persists its ballot number before sending any message',
      given: [sighted('c'), settled, sighted('d', '', 'joining')],
      when: discoveryMs,
      emits: [ballotWrite(ours)],
      state: { groupless: 'promising' },
    },
    {
      proves: 'starts a ballot as soon as the last expected node is able to respond',
      given: [sighted('c'), settled, sighted('d', '', 'joining')],
      when: sighted('d'),
      emits: [ballotWrite(ours)],
      state: { groupless: 'promising' },
    },
    {
      proves: 'lets an expected node with a lower id start the first ballot',
      given: [sighted('c'), settled],
      when: sighted('a'),
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'does not start a ballot immediately after another node’s ballot',
      given: [sighted('c'), settled, prepare(ballot(1, 'd')), written(1)],
      when: sighted('d'),
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'multicasts the prepare request once its ballot is persisted',
      given: preparing.slice(0, -1),
      when: written(1),
      emits: [sends(ALL, { type: 'genesis.prepare', ballot: ours })],
      state: { groupless: 'preparing' },
    },
    {
      proves: 'repeats the prepare request if there is no response',
      given: preparing,
      when: retryMs,
      emits: [sends(ALL, { type: 'genesis.prepare', ballot: ours })],
    },
    {
      proves: 'persists its own acceptance when all discovered nodes have promised',
      given: [...preparing, promise('c', ours)],
      when: promise('d', ours),
      emits: [
        ballotWrite(ours, {
          ...proposal(ours, ['b', 'c', 'd']),
          genesis: expect.stringMatching(/^1\.3\.b\./) as unknown as string,
        }),
      ],
      state: { groupless: 'accepting' },
    },
    {
      proves:
        'proceeds with a majority after retryMs, and chooses the voters from the nodes that promised',
      given: [...preparing, promise('c', ours)],
      when: retryMs,
      emits: [{ puts: [{ value: { accepted: { voters: [voter('b')], quorum: 2 } } }] }],
    },
    {
      proves: 'does not proceed without a majority',
      given: preparing,
      when: retryMs * 2,
      state: { groupless: 'preparing' },
    },
    {
      proves: 'does not count a promise for a different ballot',
      given: [...preparing, promise('c', ballot(0, 'b'))],
      when: promise('d', ballot(1, 'a')),
      emits: [],
      context: { promises: [voter('b')] },
    },
    {
      proves: 'multicasts the proposal and its own acceptance once the acceptance is persisted',
      given: [...preparing, promise('c', ours), promise('d', ours)],
      when: written(2),
      emits: [
        sends(ALL, { type: 'genesis.propose', ballot: ours }),
        sends(ALL, { type: 'genesis.accept', ballot: ours }),
      ],
      state: { groupless: 'proposing' },
    },
    {
      proves: 'repeats the proposal if there is no response',
      given: [...preparing, promise('c', ours), promise('d', ours), written(2)],
      when: retryMs,
      emits: [
        sends(ALL, { type: 'genesis.propose', ballot: ours }),
        sends(ALL, { type: 'genesis.accept', ballot: ours }),
      ],
    },
    {
      proves: 'adopts the accepted value with the highest ballot among the promises',
      given: [
        ...preparing,
        promise('c', ours, proposal(ballot(0, 'x'), ['x'])),
        promise('d', ours, proposal(ballot(0, 'y'), ['c', 'd', 'y'])),
      ],
      when: written(2),
      emits: [
        sends(ALL, {
          type: 'genesis.propose',
          ...proposal(ours, ['c', 'd', 'y'], { genesis: 'g-0y' }),
        }),
        sends(ALL, { type: 'genesis.accept' }),
      ],
    },
    {
      proves:
        'does not adopt an accepted value if a majority of its voters now have different stores',
      given: [
        ...preparing,
        promise('c', ours, proposal(ballot(0, 'y'), ['c', 'd', 'y']), 'new'),
        promise('d', ours, undefined, 'new'),
      ],
      when: written(2),
      emits: [
        sends(ALL, {
          type: 'genesis.propose',
          genesis: expect.stringMatching(/^1\.3\.b\./),
          voters: [voter('b'), voter('c', 'new'), voter('d', 'new')],
        }),
        sends(ALL, { type: 'genesis.accept' }),
      ],
    },
    {
      proves: 'abandons its ballot and promises a higher one',
      given: [...preparing, promise('c', ours)],
      when: prepare(ballot(2, 'a')),
      emits: [ballotWrite(ballot(2, 'a'))],
    },
    {
      proves: 'abandons its ballot when another node has promised a higher one',
      given: preparing,
      when: promise('c', ballot(4, 'a')),
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'chooses a next ballot that is higher than all ballots it has seen',
      given: [...preparing, promise('c', ballot(4, 'a')), discoveryMs],
      when: discoveryMs,
      context: { promised: ballot(5, 'b') },
    },
    {
      proves: 'that gets no response returns to discovery and takes the last turn',
      given: [...preparing, retryMs * 3],
      when: retryMs,
      emits: [],
      state: { groupless: 'seeking' },
      context: { windowsWaited: -3 },
    },
  );
});

describe('an acceptor (section 2.2, phases 1b and 2b)', () => {
  rows(
    {
      proves: 'persists its promise',
      given: [settled],
      when: prepare(ballot(1, 'a')),
      emits: [ballotWrite(ballot(1, 'a'))],
      state: { groupless: 'promising' },
    },
    {
      proves: 'sends the promise once it is persisted',
      given: [settled, prepare(ballot(1, 'a'))],
      when: written(1),
      emits: [sends(ALL, { type: 'genesis.promise', store: 'sb', ballot: ballot(1, 'a') })],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'ignores the completion of another machine’s write',
      given: [settled, prepare(ballot(1, 'a'))],
      when: { ...written(1), owner: 'election' },
      emits: [],
      state: { groupless: 'promising' },
    },
    {
      proves: 'does not send a promise that a higher one superseded during the write',
      given: [settled, prepare(ballot(1, 'a')), prepare(ballot(1, 'c'))],
      when: written(1),
      emits: [],
    },
    {
      proves: 'repeats its promise in response to a duplicate prepare request',
      given: [settled, prepare(ballot(1, 'a')), written(1)],
      when: prepare(ballot(1, 'a')),
      emits: [sends(ALL, { type: 'genesis.promise', ballot: ballot(1, 'a') })],
    },
    {
      proves: 'responds to a lower ballot with the ballot that it has promised',
      given: [settled, prepare(ballot(2, 'a')), written(1)],
      when: prepare(ballot(1, 'c')),
      emits: [sends(ALL, { type: 'genesis.promise', ballot: ballot(2, 'a') })],
    },
    {
      proves: 'includes its previously accepted proposal in a promise',
      given: [settled, propose(ofA), written(1), prepare(ballot(2, 'c'))],
      when: written(2),
      emits: [
        sends(ALL, { type: 'genesis.promise', ballot: ballot(2, 'c'), accepted: { ...ofA } }),
      ],
    },
    {
      proves: 'persists its acceptance of the promised ballot before sending it',
      given: [settled, prepare(ballot(1, 'a')), written(1)],
      when: propose(ofA),
      emits: [ballotWrite(ofA.ballot, ofA)],
      state: { groupless: 'accepting' },
    },
    {
      proves: 'sends the acceptance once it is persisted',
      given: [settled, propose(ofA)],
      when: written(1),
      emits: [sends(ALL, { type: 'genesis.accept', store: 'sb', ballot: ofA.ballot })],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'rejects a proposal with a lower ballot than it has promised',
      given: [settled, prepare(ballot(2, 'c')), written(1)],
      when: propose(ofA),
      emits: [sends(ALL, { type: 'genesis.promise', ballot: ballot(2, 'c') })],
      context: { accepted: null },
    },
    {
      proves: 'repeats its acceptance in response to a duplicate proposal',
      given: [settled, propose(ofA), written(1)],
      when: propose(ofA),
      emits: [sends(ALL, { type: 'genesis.accept', ballot: ofA.ballot })],
    },
  );

  test('honours its persisted promise after a restart', () => {
    const back = runner({ ballot: { promised: ballot(3, 'a'), accepted: ofA } });
    runStep(back, settled);
    expect(runStep(back, prepare(ballot(2, 'c')))).toMatchObject([
      sends(ALL, { type: 'genesis.promise', ballot: ballot(3, 'a'), accepted: { ...ofA } }),
    ]);
  });
});
