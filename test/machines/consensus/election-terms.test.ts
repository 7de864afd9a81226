/**
 * Tests term handling in every role: a newer term ends the current one, whereas a message with an
 * older term or from an ineligible node changes nothing (Raft, Ongaro and Ousterhout 2014, section
 * 5.1).
 */
import { describe, expect, test } from 'vitest';
import { takeAll } from '../table.ts';
import {
  ASKING,
  appended,
  beat,
  claim,
  configured,
  denial,
  type ElectionStep,
  LEADERLESS,
  LEADING,
  leaderless,
  OURS,
  refusal,
  rows,
  STANDING,
  says,
  started,
  timing,
  VOTING,
  vote,
  voter,
  written,
} from './election-words.ts';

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
  ['a candidate whose vote is being written', STANDING],
  ['a candidate', ASKING],
  ['a leader', LEADING],
];

describe.each(ROLES)('%s', (role, given) => {
  const isLeader = role === 'a leader';
  const lostFirst = isLeader ? [says.lost(3)] : role === 'a follower' ? [says.lost(2)] : [];

  test('enters the newer term of a vote rejection, and has no leader in that term', () => {
    const play = leaderless();
    takeAll(play, given);
    const said = play.hear(denial('c', 7, LATER));
    expect(said).toContainEqual(expect.objectContaining(says.advanced(7)));
    expect(play.snapshot.context).toMatchObject({ term: 7, leader: null, votedFor: null });
    expect(play.value).toEqual(LEADERLESS);
    if (isLeader) expect(said).toMatchObject([...lostFirst, says.advanced(7)]);
  });

  test('follows the leader of a newer term after receiving its heartbeat', () => {
    const play = leaderless();
    takeAll(play, [...given, beat('c', 7), beat('c', 7, 'c')]);
    expect(play.snapshot.context).toMatchObject({ term: 7, leader: 'c', followers: {} });
    expect(play.value).toEqual({ follower: 'following' });
  });

  test('does not follow a second leader in the same term', () => {
    const play = leaderless();
    takeAll(play, [...given, beat('c', 7), beat('c', 7, 'c')]);
    play.hear(beat('a', 7, 'a'));
    expect(play.snapshot.context).toMatchObject({ term: 7, leader: 'c' });
  });

  test('ignores the completion of another machine’s write', () => {
    const play = leaderless();
    takeAll(play, given);
    const before = play.value;
    expect(play.hear({ type: 'storage.written', owner: 'replica', ticket: 1 })).toEqual([]);
    expect(play.value).toEqual(before);
  });
});

describe('a leader', () => {
  rows(
    {
      proves: 'steps down on a vote request with a newer term and an outdated log, and rejects it',
      given: LEADING,
      when: claim('c', 7, EARLIER),
      says: [says.lost(3), says.advanced(7), says.vote('c', 7, false)],
      state: LEADERLESS,
    },
    {
      proves:
        'steps down on a vote request with a newer term and a current log, and persists its vote',
      given: LEADING,
      when: claim('c', 7),
      says: [says.lost(3), says.advanced(7), says.write(2, 7, 'c')],
      state: VOTING,
    },
    {
      proves: 'rejects a vote request from an older term',
      given: LEADING,
      when: claim('c', 2),
      says: [says.vote('c', 3, false)],
      state: 'leader',
    },
  );
});

describe('a candidate', () => {
  rows(
    {
      proves: 'does not count its own vote twice',
      given: ASKING,
      when: vote('b', 3),
      says: [],
      state: { candidate: 'asking' },
    },
    {
      proves: 'does not count a vote from a node that uses another voter’s store id',
      given: ASKING,
      when: vote('x', 3, OURS, 'sc'),
      says: [],
      state: { candidate: 'asking' },
    },
  );
});

test('a node in the pre-vote phase enters the newer term of a rejection', () => {
  const play = leaderless();
  takeAll(play, [timing.placeSpacingMs]);
  expect(play.value).toBe('prospective');
  expect(play.hear(refusal('c', 7, LATER))).toMatchObject([says.advanced(7)]);
  expect(play.snapshot.context).toMatchObject({ term: 7 });
});

describe('the log determines who votes and who is eligible:', () => {
  test('a node stops campaigning when it is removed from the voter set, and resumes when it is added', () => {
    const play = started();
    takeAll(play, [appended(OURS), configured([voter('a'), voter('c')])]);
    play.pass(timing.placeSpacingMs * 40);
    expect(play.value).toEqual(LEADERLESS);
    takeAll(play, [configured(), timing.placeSpacingMs * 4]);
    expect(play.value).toBe('prospective');
  });

  test('added voters immediately count towards the quorum size', () => {
    const play = leaderless();
    takeAll(play, [configured(['a', 'b', 'c', 'd', 'e'].map(voter)), ...ASKING]);
    expect(play.value).not.toBe('leader');
  });

  test('a node rejects candidates whose log is shorter than its own', () => {
    const play = leaderless();
    const later = [2, 6] as const;
    takeAll(play, [appended(later)]);
    play.hear(claim('c', 5, OURS));
    expect(play.value).toEqual(LEADERLESS);
    play.hear(claim('c', 6, later));
    expect(play.value).toEqual(VOTING);
  });
});

test('a leader that is the only voter remains leader', () => {
  const play = leaderless();
  takeAll(play, [configured([voter('b')]), timing.placeSpacingMs, written(1)]);
  expect(play.value).toBe('leader');
  play.pass(60_000);
  expect(play.value).toBe('leader');
});

test('new election delays apply as soon as the cluster configuration changes', () => {
  const untilItAsksMs = (times: number) => {
    const play = leaderless();
    const placeSpacingMs = timing.placeSpacingMs * times;
    play.hear({
      type: 'contract.changed',
      timing: { ...timing, placeSpacingMs },
      former: [],
      changes: [],
    });
    // The node follows a leader and then loses it, which restarts the election timer.
    takeAll(play, [beat('c', 2, 'c'), beat('c', 2)]);
    const sinceMs = play.nowMs;
    while (play.value !== 'prospective') play.pass(1);
    return play.nowMs - sinceMs;
  };
  expect(untilItAsksMs(3)).toBe(3 * untilItAsksMs(1));
});
