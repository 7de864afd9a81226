/**
 * Tests the transitions between candidate, follower and leader. Section numbers refer to Raft
 * (Ongaro and Ousterhout 2014); "thesis" refers to Ongaro's dissertation.
 */
import { describe, expect, test } from 'vitest';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { receivedFrom } from '../../machine-runner.ts';
import { isPlain, runStep, runSteps, sends } from '../../table.ts';
import {
  appended,
  beat,
  CAMPAIGNING,
  claim,
  configured,
  denial,
  end,
  FOLLOWING,
  LEADERLESS,
  LEADING,
  leaderless,
  lean,
  OURS,
  outputs,
  poll,
  prepare,
  REQUESTING_VOTES,
  rows,
  started,
  suspected,
  timing,
  VOTING,
  vote,
  voter,
  voters,
  written,
} from './election-fixtures.ts';

const drained = (...holders: string[]) => ({ type: 'replica.drained' as const, holders });

describe('a candidate', () => {
  rows(
    {
      proves: 'requests votes only after its own vote is persisted (section 5.2; thesis 3.8)',
      given: CAMPAIGNING,
      when: written(1),
      emits: [sends(ALL, { type: 'election.claim', term: 3, transfer: false, ...end(OURS) })],
      state: { candidate: 'asking' },
    },
    {
      proves: 'becomes leader with the votes of a majority (section 5.2)',
      given: REQUESTING_VOTES,
      when: vote('c', 3),
      emits: [outputs.elected('b', 3), { type: 'clock.wake', id: 'election:quorum' }],
      state: 'leader',
    },
    {
      proves: 'does not count the vote of a voter with a different store',
      given: REQUESTING_VOTES,
      when: vote('c', 3, OURS, 'another'),
      state: { candidate: 'asking' },
    },
    {
      proves: 'does not count a vote from an earlier term (section 5.2)',
      given: REQUESTING_VOTES,
      when: vote('c', 2),
      state: { candidate: 'asking' },
    },
    {
      proves: 'does not vote for another candidate in the same term (section 5.2)',
      given: REQUESTING_VOTES,
      when: claim('c', 3, [2, 9]),
      emits: [outputs.vote('c', 3, false)],
      state: { candidate: 'asking' },
    },
    {
      proves: 'follows the node that won the election in its term (section 5.2)',
      given: REQUESTING_VOTES,
      when: beat('c', 3, 'c'),
      emits: [outputs.elected('c', 3)],
      state: FOLLOWING,
    },
    {
      proves: 'times out after one round, and starts a pre-vote for the next term (section 5.2)',
      given: [...REQUESTING_VOTES, timing.placeSpacingMs * 2],
      when: timing.placeSpacingMs * 4,
      emits: [sends(ALL, { type: 'election.poll', term: 4 })],
    },
    {
      proves: 'stops campaigning when it installs a snapshot from a newer term (section 5.1)',
      given: CAMPAIGNING,
      when: appended([5, 9]),
      emits: [outputs.advanced(5)],
      state: LEADERLESS,
      context: { term: 5, votedFor: null },
    },
    {
      proves: 'requests votes however long it takes to persist its own vote',
      given: [...CAMPAIGNING, timing.electionTimeoutMs * 2],
      when: written(1),
      emits: [sends(ALL, { type: 'election.claim', term: 3 })],
      state: { candidate: 'asking' },
    },
    {
      proves: 'does not request votes if it has seen a higher term during its write (thesis 3.8)',
      given: [...CAMPAIGNING, denial('c', 4)],
      when: written(1),
      emits: [],
      state: LEADERLESS,
    },
    {
      proves: 'ignores a pre-vote request while it persists its own vote',
      given: CAMPAIGNING,
      when: poll('c', 4),
      emits: [],
    },
    {
      proves: 'resumes the election in the same term if a vote arrives after the timeout',
      given: [...REQUESTING_VOTES, timing.electionTimeoutMs],
      when: vote('c', 3),
      emits: [sends(ALL, { type: 'election.claim', term: 3 })],
      state: { candidate: 'asking' },
    },
    {
      proves: 'does not resume an election whose term has a leader',
      given: [...REQUESTING_VOTES, timing.electionTimeoutMs, beat('a', 3, 'a')],
      when: vote('c', 3),
      emits: [],
      state: FOLLOWING,
    },
    {
      proves: 'does not resume an election that it has won, so it never leads a term twice',
      given: [
        ...REQUESTING_VOTES,
        timing.electionTimeoutMs,
        vote('c', 3),
        vote('c', 3),
        { type: 'clock.jumped', byMs: 5000 },
      ],
      when: vote('a', 3),
      emits: [],
      state: LEADERLESS,
    },
  );

  test('needs three of five votes, and does not count a duplicate vote (section 5.2)', () => {
    const runner = started();
    runSteps(runner, [appended(OURS), configured(['a', 'b', 'c', 'd', 'e'].map(voter)), 150]);
    runSteps(runner, [lean('c', 3), lean('c', 3)]);
    expect(runner.value).toBe('prospective');
    runSteps(runner, [lean('d', 3), written(1), vote('c', 3), vote('c', 3)]);
    expect(runner.value).toEqual({ candidate: 'asking' });
    runStep(runner, vote('e', 3));
    expect(runner.value).toBe('leader');
  });

  test('that is the only voter becomes leader as soon as its vote is persisted (section 5.2)', () => {
    const runner = started();
    runSteps(runner, [appended(OURS), configured([voter('b')]), 0]);
    expect(runner.value).toEqual({ candidate: 'writing' });
    runStep(runner, written(1));
    expect(runner.value).toBe('leader');
  });
});

describe('a follower', () => {
  const given = [beat('a', 2, 'a')];
  rows(
    {
      proves:
        'stops following a leader that has stepped down but still sends heartbeats (seeds 4 and 8)',
      given,
      when: beat('a', 2),
      emits: [outputs.lost(2)],
      state: LEADERLESS,
    },
    {
      proves:
        'stays leaderless when it receives more heartbeats from a leader that has stepped down',
      given: [...given, beat('a', 2)],
      when: beat('a', 2),
      emits: [],
      state: LEADERLESS,
    },
    {
      proves: 'ignores vote requests while it receives the leader’s heartbeats (thesis 4.2.3)',
      given,
      when: claim('c', 3, [2, 9]),
      emits: [],
      state: FOLLOWING,
      context: { term: 2 },
    },
    {
      proves: 'grants a vote request that is part of a leadership transfer (thesis 3.10)',
      given,
      when: claim('c', 3, OURS, true),
      emits: [outputs.lost(2), outputs.advanced(3), outputs.write(1, 3, 'c')],
      state: VOTING,
    },
    {
      proves: 'does not vote for a transfer target whose log is behind its own (section 5.4.1)',
      given,
      when: claim('c', 3, [2, 4], true),
      emits: [],
      state: FOLLOWING,
    },
    {
      proves: 'campaigns immediately when the leader transfers leadership to it (thesis 3.10)',
      given,
      when: receivedFrom('a', { type: 'election.handover', term: 2 }),
      emits: [outputs.lost(2), outputs.advanced(3), outputs.write(1, 3, 'b')],
      state: { candidate: 'writing' },
      context: { leader: null },
    },
    {
      proves: 'marks its vote request as a leadership transfer after a handover (thesis 4.2.3)',
      given: [...given, receivedFrom('a', { type: 'election.handover', term: 2 })],
      when: written(1),
      emits: [sends(ALL, { type: 'election.claim', transfer: true })],
    },
    {
      proves:
        'does not mark later vote requests as a transfer if the transfer failed (thesis 4.2.3)',
      given: [
        ...given,
        receivedFrom('a', { type: 'election.handover', term: 2 }),
        denial('c', 4),
        timing.placeSpacingMs,
        lean('c', 5),
      ],
      when: written(2),
      emits: [sends(ALL, { type: 'election.claim', term: 5, transfer: false })],
    },
    {
      proves: 'ignores a pre-vote request while it persists a vote',
      given: [claim('c', 3)],
      when: poll('a', 4),
      emits: [],
      state: VOTING,
    },
    {
      proves: 'ignores a handover from an earlier term (section 5.1)',
      given: [beat('a', 3, 'a')],
      when: receivedFrom('a', { type: 'election.handover', term: 2 }),
      emits: [],
      state: FOLLOWING,
    },
    {
      proves: 'keeps following the leader while it receives the leader’s heartbeats (section 5.2)',
      given: [...given, 1000, beat('a', 2, 'a'), 1000, prepare('a', 2)],
      when: 1000,
      emits: [],
      state: FOLLOWING,
    },
    {
      proves: 'starts a pre-vote when the leader’s heartbeats time out (section 5.2)',
      given: [...given, timing.leaderSilenceMs - 1],
      when: 1,
      emits: [outputs.lost(2), sends(ALL, { type: 'election.poll', term: 3 })],
      state: 'prospective',
      context: { leader: null, lostLeader: 'a' },
    },
    {
      proves: 'becomes leaderless when the leader leaves the view, and reports the reason',
      given,
      when: { type: 'membership.left', peer: 'a', how: 'goodbye', reason: 'graceful shutdown' },
      emits: [{ ...outputs.lost(2), reason: 'graceful shutdown' }],
      state: LEADERLESS,
    },
    {
      proves: 'ignores the suspicion of a node other than the leader',
      given,
      when: suspected('c'),
      emits: [],
      state: FOLLOWING,
    },
    {
      proves: 'immediately follows the leader of a newer term (section 5.1)',
      given,
      when: prepare('c', 4),
      emits: [outputs.lost(2), outputs.advanced(4), outputs.elected('c', 4)],
      state: FOLLOWING,
    },
    {
      proves: 'does not follow a leader of an older term (section 5.1)',
      given: [beat('a', 4, 'a')],
      when: beat('c', 3, 'c'),
      emits: [],
      context: { leader: 'a', term: 4 },
    },
    {
      proves:
        'does not follow a leader that it knows only from other nodes’ heartbeats (section 5.2)',
      when: beat('c', 2, 'a'),
      emits: [],
      state: LEADERLESS,
    },
  );
});

describe('a leader', () => {
  const due = { type: 'clock.due', id: 'election:quorum', atMs: 0 } as const;
  rows(
    {
      proves: 'remains leader while it receives heartbeats from a majority (thesis 6.2)',
      given: [...LEADING, 1000, beat('c', 3, 'b')],
      when: timing.leaderSilenceMs - 1000,
      emits: [{ type: 'clock.wake', id: 'election:quorum' }],
      state: 'leader',
    },
    {
      proves: 'steps down if it does not receive heartbeats from a majority (thesis 6.2)',
      given: LEADING,
      when: timing.leaderSilenceMs,
      emits: [outputs.lost(3)],
      state: LEADERLESS,
    },
    {
      proves:
        'a leader steps down if its clock jumps, because right-of-way leases and its read lease depend on that clock',
      given: LEADING,
      when: { type: 'clock.jumped', byMs: 5000 },
      emits: [
        {
          ...outputs.lost(3),
          reason: expect.stringContaining('the local clock, which defines cluster time'),
        },
      ],
      state: LEADERLESS,
    },
    {
      proves:
        'counts only heartbeats that identify it as the leader of the current term (thesis 6.2)',
      given: [...LEADING, 1000, beat('c', 3, 'a'), beat('a', 2, 'b'), beat('a', 3)],
      when: timing.leaderSilenceMs - 1000,
      emits: [outputs.lost(3)],
    },
    {
      proves: 'does not count heartbeats from a voter with a different store (thesis 6.2)',
      given: [...LEADING, 1000, beat('c', 3, 'b', { store: 'another' })],
      when: timing.leaderSilenceMs - 1000,
      emits: [outputs.lost(3)],
    },
    {
      proves:
        'counts a node once if both its old and its new store are in the voter set (thesis 6.2)',
      given: [
        ...LEADING,
        configured([...voters, { node: 'c', store: 'anew' }]),
        1000,
        beat('c', 3, 'b', { store: 'anew' }),
      ],
      when: timing.leaderSilenceMs - 1000,
      emits: [outputs.lost(3)],
    },
    {
      proves: 'steps down when it learns of a newer term (section 5.1)',
      given: LEADING,
      when: beat('a', 4),
      emits: [outputs.lost(3), outputs.advanced(4)],
      state: LEADERLESS,
    },
    {
      proves: 'steps down and follows the leader of a newer term (section 5.1)',
      given: LEADING,
      when: prepare('a', 4),
      emits: [outputs.lost(3), outputs.advanced(4), outputs.elected('a', 4)],
      state: FOLLOWING,
    },
    {
      proves: 'steps down and votes when it receives a vote request for a newer term (section 5.1)',
      given: LEADING,
      when: claim('a', 4),
      emits: [outputs.lost(3), outputs.advanced(4), outputs.write(2, 4, 'a')],
      state: VOTING,
    },
    {
      proves: 'rejects pre-vote requests (thesis 9.6)',
      given: LEADING,
      when: poll('a', 4),
      emits: [outputs.lean('a', 3, false)],
      state: 'leader',
    },
    {
      proves: 'grants a previously rejected pre-vote when it steps down (thesis 9.6)',
      given: [...LEADING, poll('a', 4)],
      when: timing.leaderSilenceMs,
      emits: [outputs.lost(3), outputs.lean('a', 4, true)],
    },
    {
      proves: 'ignores a late pre-vote response (thesis 9.6)',
      given: LEADING,
      when: lean('a', 4),
      emits: [],
      state: 'leader',
    },
    {
      proves: 'ignores the timers of other machines',
      given: LEADING,
      when: { ...due, id: 'electorate:look' },
      emits: [],
      state: 'leader',
    },
    {
      proves: 'that is stopping hands over to a voter that has its whole log (thesis 3.10)',
      given: [...LEADING, beat('a', 3, 'b', { index: 6 }), beat('c', 3, 'b', { index: 7 })],
      when: drained('a'),
      emits: [sends('a', { type: 'election.handover', term: 3 })],
    },
    {
      proves:
        'that is stopping hands over to the voter with the longest log if none catches up (thesis 3.10)',
      given: [...LEADING, beat('a', 3, 'b', { index: 6 }), beat('c', 3, 'b', { index: 7 })],
      when: drained(),
      emits: [sends('c', { type: 'election.handover', term: 3 })],
    },
    {
      proves:
        'that is stopping hands over to the lowest id if several voters have all entries (thesis 3.10)',
      given: [...LEADING, beat('a', 3, 'b', { index: 6 }), beat('c', 3, 'b', { index: 7 })],
      when: drained('a', 'c'),
      emits: [sends('a', { type: 'election.handover', term: 3 })],
    },
    {
      proves: 'that is stopping does not hand over to an unresponsive voter (thesis 3.10)',
      given: [
        ...LEADING,
        beat('c', 3, 'b', { index: 9 }),
        1000,
        beat('a', 3, 'b', { index: 6 }),
        timing.leaderSilenceMs - 1000 + 100,
      ],
      when: drained('c'),
      emits: [sends('a', { type: 'election.handover', term: 3 })],
    },
    {
      proves:
        'that is stopping does not hand over to a learner or to a voter with a different store (thesis 3.10)',
      given: [...LEADING, beat('x', 3, 'b'), beat('c', 3, 'b', { store: 'another' })],
      when: drained('c', 'x'),
      emits: [],
    },
  );
});

test('a node that does not know the voter set yet votes but does not campaign (thesis 4.2.2)', () => {
  const runner = started();
  expect(runner.pass(10_000)).toEqual([]);
  expect(runStep(runner, claim('a', 3, [0, 0]))).toMatchObject([
    outputs.advanced(3),
    outputs.write(1, 3, 'a'),
  ]);
});

test('the context is plain JSON after every step', () => {
  const runner = leaderless();
  for (const step of [...LEADING, poll('a', 4), beat('c', 3, 'b'), claim('a', 4), written(2)]) {
    runStep(runner, step);
    expect(isPlain(runner.snapshot.context)).toBe(true);
  }
});
