/**
 * Tests term handling in every role: a newer term ends the current one, whereas a message with an
 * older term or from an ineligible node changes nothing (Raft, Ongaro and Ousterhout 2014, section
 * 5.1).
 */
import { describe, expect, test } from 'vitest';
import { runSteps } from '../../table.ts';
import {
  appended,
  beat,
  CAMPAIGNING,
  claim,
  configured,
  denial,
  type ElectionStep,
  LEADERLESS,
  LEADING,
  leaderless,
  OURS,
  outputs,
  REQUESTING_VOTES,
  refusal,
  rows,
  started,
  timing,
  VOTING,
  vote,
  voter,
  written,
} from './election-fixtures.ts';

const FOLLOWER_OF_A: readonly ElectionStep[] = [beat('a', 2, 'a')];
/**
 * A log that is more up to date than node b's. A node with this log does not vote for b, but b may
 * vote for that node.
 */
const LATER = [2, 9] as const;
/** A log that is less up to date than node b's, so b does not vote for a node with this log. */
const EARLIER = [2, 1] as const;

const ROLES: readonly [string, readonly ElectionStep[]][] = [
  ['a node without a leader', []],
  ['a follower', FOLLOWER_OF_A],
  ['a candidate whose vote is being written', CAMPAIGNING],
  ['a candidate', REQUESTING_VOTES],
  ['a leader', LEADING],
];

describe.each(ROLES)('%s', (role, given) => {
  const isLeader = role === 'a leader';
  const lostFirst = isLeader ? [outputs.lost(3)] : role === 'a follower' ? [outputs.lost(2)] : [];

  test('enters the newer term of a vote rejection, and has no leader in that term', () => {
    const runner = leaderless();
    runSteps(runner, given);
    const emitted = runner.send(denial('c', 7, LATER));
    expect(emitted).toContainEqual(expect.objectContaining(outputs.advanced(7)));
    expect(runner.snapshot.context).toMatchObject({ term: 7, leader: null, votedFor: null });
    expect(runner.value).toEqual(LEADERLESS);
    if (isLeader) expect(emitted).toMatchObject([...lostFirst, outputs.advanced(7)]);
  });

  test('follows the leader of a newer term after receiving its heartbeat', () => {
    const runner = leaderless();
    runSteps(runner, [...given, beat('c', 7), beat('c', 7, 'c')]);
    expect(runner.snapshot.context).toMatchObject({ term: 7, leader: 'c', followers: {} });
    expect(runner.value).toEqual({ follower: 'following' });
  });

  test('does not follow a second leader in the same term', () => {
    const runner = leaderless();
    runSteps(runner, [...given, beat('c', 7), beat('c', 7, 'c')]);
    runner.send(beat('a', 7, 'a'));
    expect(runner.snapshot.context).toMatchObject({ term: 7, leader: 'c' });
  });

  test('ignores the completion of another machine’s write', () => {
    const runner = leaderless();
    runSteps(runner, given);
    const before = runner.value;
    expect(runner.send({ type: 'storage.written', owner: 'replica', ticket: 1 })).toEqual([]);
    expect(runner.value).toEqual(before);
  });
});

describe('a leader', () => {
  rows(
    {
      proves: 'steps down on a vote request with a newer term and an outdated log, and rejects it',
      given: LEADING,
      when: claim('c', 7, EARLIER),
      emits: [outputs.lost(3), outputs.advanced(7), outputs.vote('c', 7, false)],
      state: LEADERLESS,
    },
    {
      proves:
        'steps down on a vote request with a newer term and a current log, and persists its vote',
      given: LEADING,
      when: claim('c', 7),
      emits: [outputs.lost(3), outputs.advanced(7), outputs.write(2, 7, 'c')],
      state: VOTING,
    },
    {
      proves: 'rejects a vote request from an older term',
      given: LEADING,
      when: claim('c', 2),
      emits: [outputs.vote('c', 3, false)],
      state: 'leader',
    },
  );
});

describe('a candidate', () => {
  rows(
    {
      proves: 'does not count its own vote twice',
      given: REQUESTING_VOTES,
      when: vote('b', 3),
      emits: [],
      state: { candidate: 'asking' },
    },
    {
      proves: 'does not count a vote from a node that uses another voter’s store id',
      given: REQUESTING_VOTES,
      when: vote('x', 3, OURS, 'sc'),
      emits: [],
      state: { candidate: 'asking' },
    },
  );
});

test('a node in the pre-vote phase enters the newer term of a rejection', () => {
  const runner = leaderless();
  runSteps(runner, [timing.placeSpacingMs]);
  expect(runner.value).toBe('prospective');
  expect(runner.send(refusal('c', 7, LATER))).toMatchObject([outputs.advanced(7)]);
  expect(runner.snapshot.context).toMatchObject({ term: 7 });
});

describe('the log determines who votes and who is eligible:', () => {
  test('a node stops campaigning when it is removed from the voter set, and resumes when it is added', () => {
    const runner = started();
    runSteps(runner, [appended(OURS), configured([voter('a'), voter('c')])]);
    runner.pass(timing.placeSpacingMs * 40);
    expect(runner.value).toEqual(LEADERLESS);
    runSteps(runner, [configured(), timing.placeSpacingMs * 4]);
    expect(runner.value).toBe('prospective');
  });

  test('added voters immediately count towards the quorum size', () => {
    const runner = leaderless();
    runSteps(runner, [configured(['a', 'b', 'c', 'd', 'e'].map(voter)), ...REQUESTING_VOTES]);
    expect(runner.value).not.toBe('leader');
  });

  test('a node rejects candidates whose log is shorter than its own', () => {
    const runner = leaderless();
    const later = [2, 6] as const;
    runSteps(runner, [appended(later)]);
    runner.send(claim('c', 5, OURS));
    expect(runner.value).toEqual(LEADERLESS);
    runner.send(claim('c', 6, later));
    expect(runner.value).toEqual(VOTING);
  });
});

test('a leader that is the only voter remains leader', () => {
  const runner = leaderless();
  runSteps(runner, [configured([voter('b')]), timing.placeSpacingMs, written(1)]);
  expect(runner.value).toBe('leader');
  runner.pass(60_000);
  expect(runner.value).toBe('leader');
});

test('new election delays apply as soon as the cluster configuration changes', () => {
  const measurePreVoteDelayMs = (times: number) => {
    const runner = leaderless();
    const placeSpacingMs = timing.placeSpacingMs * times;
    runner.send({
      type: 'contract.changed',
      timing: { ...timing, placeSpacingMs },
      former: [],
      changes: [],
    });
    // The node follows a leader and then loses it, which restarts the election timer.
    runSteps(runner, [beat('c', 2, 'c'), beat('c', 2)]);
    const sinceMs = runner.nowMs;
    while (runner.value !== 'prospective') runner.pass(1);
    return runner.nowMs - sinceMs;
  };
  expect(measurePreVoteDelayMs(3)).toBe(3 * measurePreVoteDelayMs(1));
});
