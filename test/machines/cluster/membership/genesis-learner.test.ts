/**
 * Tests when a new cluster counts as chosen (Lamport, "Paxos Made Simple", 2001, section 2.3), and
 * how a node that restarts or arrives late learns the result.
 */
import { describe, expect, test } from 'vitest';
import type { genesisMachine } from '../../../../machines/cluster/membership/genesis.ts';
import { isPlain, prove, type Row, runStep, runSteps } from '../../table.ts';
import { voter } from '../consensus/replica-fixtures.ts';
import {
  accept,
  ballot,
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
const ofA = proposal(ballot(1, 'a'), ['a', 'b', 'c']);
const accepted = [settled, propose(ofA), written(1)];

describe('a learner (section 2.3)', () => {
  rows(
    {
      proves: 'joins the cluster when a majority, including itself, has accepted one ballot',
      given: accepted,
      when: accept('c', ofA.ballot),
      emits: [clusterWrite(ofA.genesis, ['a', 'b', 'c'])],
      state: 'joining',
    },
    {
      proves: 'reports the cluster and its initial voters once they are persisted',
      given: [...accepted, accept('c', ofA.ballot)],
      when: written(2),
      emits: [{ type: 'genesis.formed', group: ofA.genesis, voters: ofA.voters }],
      state: 'formed',
    },
    {
      proves: 'counts acceptances that it received before its own',
      given: [settled, accept('c', ofA.ballot), propose(ofA)],
      when: written(1),
      emits: [{ message: { type: 'genesis.accept' } }, clusterWrite(ofA.genesis, ['a', 'b', 'c'])],
    },
    {
      proves: 'does not count itself until its acceptance is persisted',
      given: [settled, propose(ofA)],
      when: accept('c', ofA.ballot),
      emits: [],
      state: { groupless: 'accepting' },
    },
    {
      proves: 'counts each node once',
      given: [...accepted, accept('b', ofA.ballot), accept('b', ofA.ballot)],
      when: accept('b', ofA.ballot),
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'does not count acceptances of a different ballot',
      given: accepted,
      when: accept('c', ballot(2, 'c')),
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'does not count a voter that accepted with a different store',
      given: accepted,
      when: accept('c', ofA.ballot, 'new'),
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves: 'does not join a cluster until a majority of its initial voters has accepted it',
      given: [
        settled,
        propose(proposal(ballot(1, 'a'), ['a', 'c', 'd'])),
        written(1),
        accept('a', ofA.ballot),
        accept('x', ofA.ballot),
      ],
      when: accept('y', ofA.ballot),
      emits: [],
      state: { groupless: 'seeking' },
    },
    {
      proves:
        'that missed the acceptances uses the voters of its accepted proposal when it discovers the cluster',
      given: accepted,
      when: sighted('c', ofA.genesis),
      emits: [clusterWrite(ofA.genesis, ['a', 'b', 'c'])],
    },
    {
      proves: 'that accepted a different proposal joins the chosen cluster as a non-voter',
      given: accepted,
      when: sighted('c', 'another'),
      emits: [clusterWrite('another')],
    },
    {
      proves: 'ignores all ballots once it has a cluster',
      given: [...accepted, accept('c', ofA.ballot), written(2), prepare(ballot(8, 'c'))],
      when: propose(proposal(ballot(8, 'c'), ['c'])),
      emits: [],
      state: 'formed',
    },
  );
});

test('a restarted node stays in its previous cluster, and does not take part in ballots', () => {
  const stored = { group: 'g', voters: [voter('a'), voter('b')] };
  const back = runner({ stored });
  expect(runSteps(back, [sighted('c', 'another'), settled])).toEqual([
    { type: 'genesis.formed', ...stored },
  ]);
  expect(runSteps(back, [prepare(ballot(2, 'a')), sighted('c', 'another')])).toEqual([]);
});

test('the context is plain JSON', () => {
  const node = runner();
  const [mine, { discoveryMs }] = [ballot(1, 'b'), timing];
  const steps = [sighted('c'), settled, sighted('d'), discoveryMs, written(1), promise('c', mine)];
  for (const step of [...steps, promise('d', mine, ofA), written(2), accept('c', mine)]) {
    runStep(node, step);
    expect(isPlain(node.snapshot.context)).toBe(true);
  }
});
