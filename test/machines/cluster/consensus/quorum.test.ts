/**
 * Tests votes, terms, pre-votes and the order in which candidates campaign. Section numbers refer
 * to Raft (Ongaro and Ousterhout 2014); "thesis" refers to Ongaro's dissertation.
 */
import { describe, expect, test } from 'vitest';
import { candidateRank } from '../../../../machines/cluster/consensus/quorum.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { runStep, runSteps, sends } from '../../table.ts';
import {
  appended,
  beat,
  claim,
  configured,
  denial,
  FOLLOWING,
  LEADERLESS,
  type LogEnd,
  leaderless,
  lean,
  OURS,
  outputs,
  poll,
  REQUESTING_VOTES,
  refusal,
  rows,
  started,
  suspected,
  timing,
  VOTING,
  voter,
  voters,
  written,
} from './election-fixtures.ts';

describe('a vote', () => {
  rows(
    {
      proves: 'is persisted before any response is sent (section 5.2)',
      when: claim('a', 3),
      emits: [outputs.advanced(3), outputs.write(1, 3, 'a')],
      state: VOTING,
    },
    {
      proves: 'is sent only after the write with the matching ticket completes (thesis 3.8)',
      given: [claim('a', 3)],
      when: written(1),
      emits: [outputs.vote('a', 3, true)],
      state: LEADERLESS,
    },
    {
      proves: 'is not sent when a write with a different ticket completes (thesis 3.8)',
      given: [claim('a', 3), claim('c', 4)],
      when: written(1),
      emits: [],
      state: VOTING,
    },
    {
      proves: 'is not sent when another machine’s write completes (thesis 3.8)',
      given: [claim('a', 3)],
      when: { type: 'storage.written', owner: 'replica', ticket: 1 },
      emits: [],
      state: VOTING,
    },
    {
      proves: 'is granted only once per term (section 5.2)',
      given: [claim('a', 3), written(1)],
      when: claim('c', 3),
      emits: [outputs.vote('c', 3, false)],
    },
    {
      proves:
        'is denied to a second candidate while the first vote is being persisted (section 5.2)',
      given: [claim('a', 3)],
      when: claim('c', 3, [2, 9]),
      emits: [outputs.vote('c', 3, false)],
      state: VOTING,
    },
    {
      proves: 'is not sent early if the request is repeated during the write (thesis 3.8)',
      given: [claim('a', 3)],
      when: claim('a', 3),
      emits: [],
      state: VOTING,
    },
    {
      proves: 'is not sent early if a leader is found and lost during the write (thesis 3.8)',
      given: [claim('a', 3), beat('c', 3, 'c'), suspected('c')],
      when: claim('a', 3),
      emits: [outputs.vote('a', 3, false)],
    },
    {
      proves: 'is sent again if the request is repeated after the write (section 5.5)',
      given: [claim('a', 3), written(1)],
      when: claim('a', 3),
      emits: [outputs.vote('a', 3, true)],
    },
    {
      proves:
        'is granted in a newer term even while an earlier vote is being persisted (section 5.1)',
      given: [claim('a', 3)],
      when: claim('c', 4),
      emits: [outputs.advanced(4), outputs.write(2, 4, 'c')],
      state: VOTING,
    },
    {
      proves:
        'is not sent if the voter’s log overtakes the candidate’s during the write (section 5.4.1)',
      given: [claim('a', 3), appended([2, 6])],
      when: written(1),
      emits: [],
      state: LEADERLESS,
    },
    {
      proves:
        'that was withheld after the write is also denied if the request is repeated (section 5.4.1)',
      given: [claim('a', 3), appended([2, 6]), written(1)],
      when: claim('a', 3),
      emits: [outputs.vote('a', 3, false)],
    },
    {
      proves: 'is never granted for an older term',
      when: claim('a', 1, [9, 9]),
      emits: [outputs.vote('a', 2, false)],
    },
  );

  test('survives a restart: it is repeated to the same candidate and denied to others (section 5.2)', () => {
    const runner = leaderless({ stored: { term: 3, votedFor: 'a' } });
    expect(runStep(runner, claim('c', 3))).toMatchObject([outputs.vote('c', 3, false)]);
    expect(runStep(runner, claim('a', 3))).toMatchObject([outputs.vote('a', 3, true)]);
  });

  test.each<[string, LogEnd, boolean]>([
    ['a shorter log with a higher last term gets the vote', [3, 1], true],
    ['a log with the same last term and index gets the vote', [2, 5], true],
    ['a longer log with the same last term gets the vote', [2, 6], true],
    ['a shorter log with the same last term does not get the vote', [2, 4], false],
    ['a longer log with a lower last term does not get the vote', [1, 99], false],
  ])('compares logs by last term and then by length (section 5.4.1): %s', (_, at, isGranted) => {
    const runner = leaderless();
    runStep(runner, claim('a', 9, at));
    expect(runner.value).toEqual(isGranted ? VOTING : LEADERLESS);
    expect(runner.snapshot.context.term).toBe(9);
  });
});

describe('a term', () => {
  test('loaded from the store is emitted at startup, before any acknowledgement (thesis 3.8)', () => {
    const runner = started({ stored: { term: 5, votedFor: 'a' } });
    expect(runner.emitted.map(({ event }) => event)).toEqual([outputs.advanced(5)]);
    expect(started({ stored: { term: 0, votedFor: null } }).emitted).toEqual([]);
  });

  test('is never lower than the term of the last log entry, which may exceed that of the last vote (section 5.1)', () => {
    const runner = started();
    expect(runStep(runner, appended([5, 9]))).toEqual([outputs.advanced(5)]);
    runStep(runner, configured());
    expect(runStep(runner, timing.placeSpacingMs)).toMatchObject([
      sends(ALL, { type: 'election.poll', term: 6 }),
    ]);
  });

  test('retains its vote if the last log entry has the same term (thesis 3.8)', () => {
    const runner = leaderless({ stored: { term: 2, votedFor: 'a' } });
    expect(runStep(runner, claim('c', 2))).toMatchObject([outputs.vote('c', 2, false)]);
  });

  rows(
    {
      proves: 'is not changed by a pre-vote request (thesis 9.6)',
      when: poll('a', 9),
      emits: [outputs.lean('a', 9, true)],
      state: LEADERLESS,
      context: { term: 2, votedFor: null },
    },
    {
      proves: 'is not adopted from a granted pre-vote, whose term is only proposed (thesis 9.6)',
      when: lean('a', 9),
      emits: [],
      state: LEADERLESS,
      context: { term: 2 },
    },
    {
      proves: 'is adopted from a rejected pre-vote (section 5.1)',
      given: [timing.placeSpacingMs],
      when: refusal('a', 7),
      emits: [outputs.advanced(7)],
      state: LEADERLESS,
      context: { term: 7 },
    },
    {
      proves: 'is adopted from a denied vote, which ends the campaign (section 5.1)',
      given: REQUESTING_VOTES,
      when: denial('a', 7),
      emits: [outputs.advanced(7)],
      state: LEADERLESS,
    },
    {
      proves: 'is adopted from a vote request even if the vote is denied (section 5.1)',
      when: claim('a', 7, [1, 1]),
      emits: [outputs.advanced(7), outputs.vote('a', 7, false)],
      context: { term: 7, votedFor: null },
    },
  );
});

describe('a pre-vote', () => {
  rows(
    {
      proves: 'is rejected if the requester’s log is behind (thesis 9.6)',
      when: poll('a', 3, [2, 4]),
      emits: [outputs.lean('a', 2, false)],
    },
    {
      proves: 'is rejected for a term that has already begun (thesis 9.6)',
      when: poll('a', 2),
      emits: [outputs.lean('a', 2, false)],
    },
    {
      proves: 'is rejected while the voter has a leader (thesis 9.6)',
      given: [beat('a', 2, 'a')],
      when: poll('c', 3),
      emits: [outputs.lean('c', 2, false)],
      state: FOLLOWING,
    },
    {
      proves: 'that was rejected is granted when the voter loses its leader (thesis 9.6)',
      given: [beat('a', 2, 'a'), poll('c', 3)],
      when: suspected('a'),
      emits: [outputs.lost(2), outputs.lean('c', 3, true)],
      state: LEADERLESS,
    },
    {
      proves:
        'that was rejected is not granted later if the requester’s log is then behind (section 5.4.1)',
      given: [beat('a', 2, 'a'), poll('c', 3), appended([2, 6])],
      when: suspected('a'),
      emits: [outputs.lost(2)],
    },
    {
      proves: 'that was rejected is discarded when a new leader is elected',
      given: [beat('a', 2, 'a'), poll('c', 3), beat('c', 3, 'c')],
      when: suspected('c'),
      emits: [outputs.lost(3)],
    },
    {
      proves:
        'that wins a majority makes the node a candidate, which first persists its own vote (thesis 9.6)',
      given: [timing.placeSpacingMs],
      when: lean('c', 3),
      emits: [outputs.advanced(3), outputs.write(1, 3, 'b')],
      state: { candidate: 'writing' },
    },
    {
      proves: 'does not count a voter that restarted with a different store (thesis 9.6)',
      given: [timing.placeSpacingMs],
      when: lean('c', 3, OURS, 'another'),
      emits: [],
      state: 'prospective',
    },
    {
      proves: 'does not count a learner (thesis 9.6)',
      given: [timing.placeSpacingMs],
      when: lean('x', 3),
      state: 'prospective',
    },
    {
      proves: 'does not count a response for a different term (thesis 9.6)',
      given: [timing.placeSpacingMs],
      when: lean('c', 4),
      state: 'prospective',
      context: { term: 2 },
    },
    {
      proves: 'ends immediately when a voter with a longer log rejects it (section 5.4.1)',
      given: [timing.placeSpacingMs],
      when: refusal('c', 2, [2, 6]),
      emits: [],
      state: LEADERLESS,
      context: { attempt: 1 },
    },
    {
      proves: 'continues when a voter rejects it only because that voter still has a leader',
      given: [timing.placeSpacingMs],
      when: refusal('c', 2),
      state: 'prospective',
    },
    {
      proves:
        'without responses times out after one round, and does not change the term (thesis 9.6)',
      given: [timing.placeSpacingMs],
      when: timing.placeSpacingMs,
      state: LEADERLESS,
      context: { attempt: 1, term: 2 },
    },
  );
});

describe('a node’s turn to campaign', () => {
  const line = { voters, lostLeader: null };
  const self = (id: string) => ({ id, store: voter(id).store });
  test.each([
    [0, [0, 1, 2]],
    [1, [2, 0, 1]],
    [2, [1, 2, 0]],
    [3, [0, 1, 2]],
  ])('rotates with each attempt: the ranks at attempt %i are %j', (attempt, ranks) => {
    const of = (id: string) => candidateRank({ ...line, ...self(id), attempt });
    expect(['a', 'b', 'c'].map(of)).toEqual(ranks);
  });

  test('skips the lost leader (replaces the random timeouts of section 5.2)', () => {
    expect(candidateRank({ voters, ...self('b'), attempt: 0, lostLeader: 'a' })).toBe(0);
  });

  test('is assigned only once to a node whose lost store is still a voter', () => {
    const both = [...voters, { node: 'a', store: 'lost' }];
    const ranks = ['a', 'b', 'c'].map((id) =>
      candidateRank({ voters: both, ...self(id), attempt: 0, lostLeader: null }),
    );
    expect(ranks).toEqual([0, 1, 2]);
  });

  test('is last for a node that is not a voter', () => {
    expect(candidateRank({ ...line, ...self('x'), attempt: 0 })).toBe(4);
  });

  test('is last for a node that has lost its voting store, regardless of its id', () => {
    expect(candidateRank({ ...line, id: 'a', store: 'new', attempt: 0 })).toBe(4);
  });

  test('is reached even if the first-ranked node can send but not receive (replaces the random timeouts of section 5.2)', () => {
    const runner = leaderless();
    for (let ms = 0; ms < 140; ms += 20) runSteps(runner, [poll('a', 3), 20]);
    expect(runStep(runner, 10)).toMatchObject([sends(ALL, { type: 'election.poll', term: 3 })]);
  });

  test('recurs indefinitely, without a busy loop', () => {
    const runner = leaderless();
    const polls = runner.pass(60_000).length;
    expect(polls).toBeGreaterThan(30);
    expect(polls).toBeLessThan(200);
  });

  test.each([
    ['x', 'sx'],
    ['a', 'new'],
  ])('is skipped by the non-voter %s with store %s, which never campaigns', (id, store) => {
    const runner = leaderless({ id, store });
    expect(runner.pass(10_000)).toEqual([]);
    expect(runner.value).toEqual(LEADERLESS);
  });
});
