/** Equivalent mutants, which behave exactly like the replica machine. */
const equivalent = {
  'Equivalent: the guard is only an optimisation that skips redundant heartbeats. The action repeats the check.':
    [
      'hasLeaderUpdate: is always true',
      'hasLeaderUpdate: without event.term > term || (event.term === te…',
      'hasLeaderUpdate: without event.leader === event.from',
      'hasLeaderUpdate: > becomes >=',
      'hasLeaderUpdate: without event.term === term',
      'hasLeaderUpdate: without event.from !== leader || event.commit >…',
      'hasLeaderUpdate: > becomes >= (2)',
      'hasLeaderUpdate: > becomes >= (3)',
      'detector.beat: guard removed',
    ],
  'Equivalent: the mutant’s target state immediately transitions to the correct state.': [
    'election.elected: target backup removed',
  ],
};

const returnsToBackup = {
  'A replica that has a complete snapshot returns from `catchingUp` to `backup` (follower) while processing the same event.':
    ['election.advanced: backup becomes replica.catchingUp'],
};

/** Surviving mutants of the replica machine, grouped by reason. */
export const replica = {
  generated: {
    ...equivalent,
    ...returnsToBackup,
    'No test case delivers a snapshot chunk from the leader with an older term.': [
      'isFromLeader: without event.term === context.term',
    ],
  },
  byHand: {
    ...equivalent,
    ...returnsToBackup,
    'No test case has a follower discover a leader from a heartbeat alone.': [
      'hasLeaderUpdate: without event.term > term',
      'hasLeaderUpdate: without event.from !== leader',
      'hasLeaderUpdate: !== becomes ===',
    ],
    'No test case announces the leader of the current term a second time.': [
      'isStale: < becomes <=',
    ],
    'No test case elects a node that is catching up.': [
      'election.elected: primary becomes replica.catchingUp',
      'election.elected: target primary removed (2)',
      'election.elected: action openTerm removed (2)',
    ],
    'No test case checks what happens to a partially received snapshot when the leader changes.': [
      'election.elected: action followLeader removed (2)',
      'election.elected: action dropPartialSnapshot removed',
    ],
    'In every test case the term change arrives before the election result. No test case therefore notifies a leader that it was replaced or re-elected while it is still in its old term.':
      [
        'election.elected: guard removed (6)',
        'election.elected: guard removed (7)',
        'election.elected: action openTerm removed (3)',
        'election.elected: backup becomes replica.draining.drained',
        'election.elected: backup becomes replica.draining.waiting',
        'election.elected: backup becomes replica.catchingUp',
        'election.elected: target backup removed (2)',
        'election.elected: action followLeader removed (4)',
        'election.elected: target draining removed',
      ],
    'No test case sends a higher term, a write completion or a snapshot request to a leader that is shutting down.':
      [
        'election.advanced: action advanceTerm removed (3)',
        'actions: action handleWriteCompleted removed (2)',
        'replica.fetch: action sendChunk removed (2)',
      ],
  },
};
