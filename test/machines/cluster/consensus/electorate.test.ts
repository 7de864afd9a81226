/** Tests which voter changes the leader proposes (Ongaro's dissertation, sections 4.1 and 4.4). */

import { describe, expect, test } from 'vitest';
import {
  type Context,
  decideNextChange,
  electorateMachine,
  type PeerStatus,
} from '../../../../machines/cluster/consensus/electorate.ts';
import { createDurableVoters } from '../../../../machines/cluster/voter-policy.ts';
import { withPair } from '../../../../machines/collections/immutable-map.ts';
import type { Voter } from '../../../../protocol/cluster/log-commands.ts';
import { VOLATILE_STORE } from '../../../../protocol/cluster/roster.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Command, Member } from '../../../../protocol/district/log/log-commands.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { isPlain, runStep, runSteps } from '../../table.ts';
import { admitting, changing, elected, lost, voter } from './replica-fixtures.ts';

const timing = lan();
const NOW = 100_000;
const names = (text: string) => text.split(' ').filter((name) => name !== '');
const member = (node: string, store = `s${node}`): Member => ({ node, store, links: [] });
const presence = (
  standing: PeerStatus['status'],
  {
    node,
    forMs = timing.settleMs,
    store = `s${node}`,
  }: { node: string; forMs?: number; store?: string },
): [string, PeerStatus] => [node, { store, sinceAt: NOW - forMs, status: standing }];

const pairsOf = (
  some: readonly (readonly [string, PeerStatus])[],
  others: Context['peers'] = [],
): Context['peers'] => some.reduce((pairs, [node, known]) => withPair(pairs, node, known), others);

/**
 * Describes a cluster whose leader is node a. Each field is a space-separated list of node ids. The
 * status of every listed peer has been unchanged for `settleMs`, which is long enough to trigger a
 * voter change.
 */
interface Scenario {
  voters: string;
  here?: string;
  failed?: string;
  departed?: string;
  /** The cluster members. Defaults to node a plus all nodes listed in the other fields. */
  members?: string;
  retired?: string;
  /** The members that have no store. */
  volatile?: string;
}
const contextOf = (given: Scenario): Context => {
  const {
    voters,
    here = '',
    failed = '',
    departed = '',
    members,
    retired = '',
    volatile = '',
  } = given;
  const everybody = [...new Set(names(`a ${voters} ${here} ${failed} ${departed}`))].sort();
  return {
    id: 'a',
    store: 'sa',
    timing,
    state: {
      voters: [],
      members: (members === undefined ? everybody : names(members)).map((node) => ({
        ...member(node),
        features: names(volatile).includes(node) ? [VOLATILE_STORE] : [],
      })),
      retired: names(retired).map((node) => voter(node)),
    },
    voters: names(voters).map((node) => voter(node)),
    peers: pairsOf([
      ...names(here).map((node) => presence('here', { node })),
      ...names(failed).map((node) => presence('failed', { node })),
      ...names(departed).map((node) => presence('departed', { node })),
    ]),
    commit: 0,
    probes: [],
    ticket: 0,
    electedAt: 0,
  };
};
const votersOf = (command: Command | undefined) =>
  command?.kind === 'voters.change' ? command.voters.map(({ node }) => node).join(' ') : command;

describe('the next voter change', () => {
  test.each<[string, Scenario, string | undefined]>([
    ['is none if all three voters are live', { voters: 'a b c', here: 'b c' }, undefined],
    [
      'does not add a second voter, because two voters tolerate no more failures than one',
      { voters: 'a', here: 'b' },
      undefined,
    ],
    ['adds a second voter if a third is available', { voters: 'a', here: 'b c' }, 'a b'],
    ['adds a third voter', { voters: 'a b', here: 'b c' }, 'a b c'],
    [
      'does not add a fourth voter if no fifth is available',
      { voters: 'a b c', here: 'b c d' },
      undefined,
    ],
    [
      'adds a fourth voter if a fifth is available',
      { voters: 'a b c', here: 'b c d e' },
      'a b c d',
    ],
    [
      'keeps seven voters in a cluster of nine nodes',
      { voters: 'a b c d e f g', here: 'b c d e f g h i' },
      undefined,
    ],
    [
      'keeps three voters if one is dead, so that the district never depends on a single disk',
      { voters: 'a b c', here: 'b', failed: 'c' },
      undefined,
    ],
    [
      'adds a learner as the first step in replacing a dead voter (thesis 4.1)',
      { voters: 'a b c', here: 'b d', failed: 'c' },
      'a b c d',
    ],
    [
      'removes a dead voter as the second step in replacing it (thesis 4.1)',
      { voters: 'a b c d', here: 'b d', failed: 'c' },
      'a b d',
    ],
    [
      'removes one voter if two of five are dead',
      { voters: 'a b c d e', here: 'b c', failed: 'd e' },
      'a b c e',
    ],
    [
      'then removes the second dead voter, which leaves three',
      { voters: 'a b c e', here: 'b c', failed: 'e' },
      'a b c',
    ],
    [
      'removes no voter if the live voters would not be a majority',
      { voters: 'a b c d e', here: 'b', failed: 'c d e' },
      undefined,
    ],
    [
      'removes a retired voter, even from a set of three',
      { voters: 'a b c', here: 'b', failed: 'c', members: 'a b', retired: 'c' },
      'a b',
    ],
    [
      'removes a retired voter before a voter that has only failed',
      { voters: 'a b c d', here: 'd', failed: 'b c', members: 'a b d', retired: 'c' },
      'a b d',
    ],
    [
      'keeps an initial voter that failed before it enrolled',
      { voters: 'a b c', here: 'b', failed: 'c', members: 'a b' },
      undefined,
    ],
    [
      'keeps the vote of a stopped node that has a store',
      { voters: 'a b c', here: 'b', departed: 'c' },
      undefined,
    ],
    [
      'moves the vote of a stopped node to a learner',
      { voters: 'a b c', here: 'b d', departed: 'c' },
      'a b c d',
    ],
    [
      'removes a stopped node that has no store',
      { voters: 'a b c', here: 'b', departed: 'c', volatile: 'c' },
      'a b',
    ],
    [
      'keeps an unreachable node that has no store, because it may still run',
      { voters: 'a b c', here: 'b', failed: 'c', volatile: 'c' },
      undefined,
    ],
    [
      'keeps a retired voter on which the majority depends',
      { voters: 'a b c', here: 'b', failed: 'c', members: 'a c', retired: 'b' },
      undefined,
    ],
    [
      'promotes a successor for a retired sole voter',
      { voters: 'a', here: 'b', members: 'b', retired: 'a' },
      'a b',
    ],
    ['restores an odd number of voters if none is dead', { voters: 'a b', here: 'b' }, 'a'],
    [
      'keeps all initial voters while none of them is enrolled',
      { voters: 'a b c', here: 'b c', members: '' },
      undefined,
    ],
    [
      'keeps all initial voters while one of them is not enrolled',
      { voters: 'a b c', here: 'b c', members: 'a b' },
      undefined,
    ],
  ])('%s', (_, given, voters) => {
    expect(votersOf(decideNextChange(contextOf(given), NOW))).toEqual(voters);
  });

  test.each<[number, string, Scenario, string | undefined]>([
    [5, 'keeps dead voters', { voters: 'a b c d e', here: 'b c', failed: 'd e' }, undefined],
    [
      5,
      'first adds the replacement of one of two dead voters',
      { voters: 'a b c d e', here: 'b c f', failed: 'd e' },
      'a b c d e f',
    ],
    [
      5,
      'then removes a dead voter',
      { voters: 'a b c d e f', here: 'b c f', failed: 'd e' },
      'a b c e f',
    ],
    [5, 'grows a set that has shrunk', { voters: 'a b c', here: 'b c d' }, 'a b c d'],
    [5, 'keeps four live voters', { voters: 'a b c d', here: 'b c d' }, undefined],
    [
      3,
      'removes dead voters beyond three',
      { voters: 'a b c d e', here: 'b c', failed: 'd e' },
      'a b c e',
    ],
    [2, 'adds the second voter', { voters: 'a', here: 'b' }, 'a b'],
    [2, 'keeps both voters', { voters: 'a b', here: 'b' }, undefined],
    [
      7,
      'replaces one of seven voters through a set of eight',
      { voters: 'a b c d e f g', here: 'b c d e f h', failed: 'g' },
      'a b c d e f g h',
    ],
  ])('in a replicated actor that expects %i, %s', (members, _, given, voters) => {
    const context = { ...contextOf(given), voterPolicy: createDurableVoters(members) };
    expect(votersOf(decideNextChange(context, NOW))).toEqual(voters);
  });

  test('promotes a learner only after it has been live for settleMs (thesis 4.2.1)', () => {
    const context = contextOf({ voters: 'a', here: 'b c' });
    const peers = pairsOf([presence('here', { node: 'c', forMs: 10 })], context.peers);
    expect(decideNextChange({ ...context, peers }, NOW)).toBeUndefined();
    expect(votersOf(decideNextChange({ ...context, peers }, NOW + timing.settleMs))).toBe('a b');
  });

  test('treats a voter that the leader has never seen as absent since the election', () => {
    const context = contextOf({ voters: 'a b c d', here: 'b c' });
    expect(decideNextChange({ ...context, electedAt: NOW }, NOW)).toBeUndefined();
    expect(votersOf(decideNextChange(context, NOW))).toBe('a b c');
  });

  test('adds the new store of a node that lost its disk, and then removes the old store', () => {
    const context = contextOf({ voters: 'a b c', here: 'b' });
    const state = { voters: [], members: [member('a'), member('b'), member('c', 'anew')] };
    const back = presence('here', { node: 'c', store: 'anew' });
    const peers = pairsOf([back], context.peers);
    const first = decideNextChange({ ...context, state, peers }, NOW);
    const both: Voter[] = [...context.voters, voter('c', 'anew')];
    expect(first).toEqual(changing(both));
    const then = decideNextChange({ ...context, state, peers, voters: both }, NOW);
    expect(then).toEqual(changing([voter('a'), voter('b'), voter('c', 'anew')]));
  });

  test('changes one voter at a time until it reaches the target set (thesis 4.1)', () => {
    let context = contextOf({ voters: 'a b c d e f g', here: 'h i j', failed: 'b c d' });
    const back = ['e', 'f', 'g'].map((node) => presence('here', { node }));
    const peers = pairsOf(back, context.peers);
    context = { ...context, peers };
    for (let steps = 0; ; steps += 1) {
      const command = decideNextChange(context, NOW);
      if (command?.kind !== 'voters.change') {
        expect(steps).toBe(6);
        break;
      }
      expect(Math.abs(command.voters.length - context.voters.length)).toBe(1);
      context = { ...context, voters: command.voters };
    }
    expect(context.voters.map(({ node }) => node)).toEqual(names('a e f g h i j'));
  });
});

describe('the electorate machine', () => {
  const joined = (peer: string) => ({
    type: 'membership.joined' as const,
    peer,
    peerIncarnation: 1,
    store: `s${peer}`,
    host: 'h',
    port: 1,
  });
  const left = (peer: string, how: 'goodbye' | 'failed' | 'restarted') => ({
    type: 'membership.left' as const,
    peer,
    how,
    reason: '',
  });
  const configured = { type: 'replica.configured' as const, voters: [voter('a')], index: 0 };
  const admitted = (node: string) => ({
    type: 'replica.committed' as const,
    index: 1,
    term: 1,
    command: admitting(node),
  });
  const steps = [configured, ...['a', 'b', 'c'].map(admitted), joined('b'), joined('c')];
  const requests = (runner: MachineRunner<typeof electorateMachine>, ms: number) =>
    only(runner.pass(ms), 'replica.request');
  const probed = (runner: MachineRunner<typeof electorateMachine>, ms = timing.retryMs) =>
    only(runner.pass(ms), 'wire.send').map(({ to }) => to);
  const alive = (from: string, index?: number) => ({
    type: 'detector.alive' as const,
    from,
    group: 'g',
    incarnation: 1,
    bytes: 0,
    ...(index !== undefined && { index }),
  });
  const promoted = (
    runner: MachineRunner<typeof electorateMachine>,
    from: string,
    index?: number,
  ) =>
    only(runner.send(alive(from, index)), 'replica.request').map(({ command }) =>
      votersOf(command),
    );
  const started = () => {
    const runner = new MachineRunner(electorateMachine, { id: 'a', store: 'sa', timing });
    runSteps(runner, steps);
    return runner;
  };

  test('proposes nothing while another node is the leader (section 6)', () => {
    const runner = started();
    runStep(runner, elected('b', 1));
    expect(requests(runner, 10_000)).toEqual([]);
  });

  test('retries a proposal as leader until it takes effect (section 6)', () => {
    const runner = started();
    runStep(runner, elected('a', 1));
    expect(requests(runner, timing.settleMs - 1)).toEqual([]);
    const proposals = [1, 2].flatMap(() => {
      expect(probed(runner)).toEqual(['b']);
      return only(runner.send(alive('b', 1)), 'replica.request');
    });
    expect(proposals.map(({ command }) => votersOf(command))).toEqual(['a b', 'a b']);
    expect(proposals.map(({ ticket }) => ticket)).toEqual([1, 2]);
  });

  test.each([
    ['is not promoted while it lacks a committed entry', 0, []],
    ['is promoted when it has every committed entry', 1, ['a b']],
    ['that reports no index is promoted on its response alone', undefined, ['a b']],
  ])('a learner %s (thesis 4.2.1)', (_, index, expected) => {
    const runner = started();
    runSteps(runner, [elected('a', 1), timing.settleMs + timing.retryMs]);
    expect(promoted(runner, 'b', index)).toEqual(expected);
  });

  test('passes over silent learners, and keeps probing them', () => {
    const runner = started();
    runSteps(runner, [admitted('d'), joined('d'), elected('a', 1)]);
    expect(requests(runner, 10_000)).toEqual([]);
    expect(new Set(probed(runner))).toEqual(new Set(['b', 'c']));
    expect(promoted(runner, 'b', 1)).toEqual(['a b']);
  });

  test('probes the learner that has been live longest, whatever its id', () => {
    const runner = started();
    runSteps(runner, [100, left('b', 'restarted'), joined('b'), timing.settleMs, elected('a', 1)]);
    expect(probed(runner)).toEqual(['c']);
  });

  test('gives itself a vote without a probe, if it leads without one', () => {
    const runner = started();
    runSteps(runner, [{ ...configured, voters: [voter('b'), voter('c')] }, elected('a', 1)]);
    expect(requests(runner, timing.retryMs).map(({ command }) => votersOf(command))).toEqual([
      'b c a',
    ]);
  });

  test('proposes nothing after losing leadership (section 6)', () => {
    const runner = started();
    runSteps(runner, [elected('a', 1), lost(1)]);
    expect(requests(runner, 10_000)).toEqual([]);
  });

  test.each(['failed', 'goodbye'] as const)('never dismisses a member (%s)', (how) => {
    const runner = started();
    runSteps(runner, [elected('a', 1), left('c', how), left('b', 'restarted'), joined('b')]);
    const kinds = requests(runner, 10_000).map(({ command }) => command.kind);
    expect(kinds).not.toContain('district.dismiss');
  });

  test('has a context that is plain JSON', () => {
    const runner = started();
    for (const step of [elected('a', 1), 5000, left('c', 'failed'), lost(1)]) {
      runStep(runner, step);
      expect(isPlain(runner.snapshot.context)).toBe(true);
    }
  });
});
