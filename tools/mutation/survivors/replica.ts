/** Equivalent mutants, which behave exactly like the replica machine. */
const equivalent = {
  'Equivalent: the guard is only an optimisation that skips redundant heartbeats. The action repeats the check.':
    [
      'hasLeaderUpdate: without event.term > term || (event.term === te…',
      'hasLeaderUpdate: without event.leader === event.from',
      'hasLeaderUpdate: > becomes >=',
      'hasLeaderUpdate: without event.term === term',
      'hasLeaderUpdate: without event.from !== leader || event.commit >…',
      'hasLeaderUpdate: > becomes >= (2)',
      'hasLeaderUpdate: > becomes >= (3)',
      'backup detector.beat: guard removed',
    ],
  'Equivalent: the mutant’s target state immediately transitions to the correct state.': [
    'catchingUp election.elected: target backup removed',
  ],
};

const returnsToBackup = {
  'A replica that has a complete snapshot returns from `catchingUp` to `backup` (follower) while processing the same event.':
    ['primary election.advanced: backup becomes replica.catchingUp'],
};

/** Surviving mutants of the replica machine, grouped by reason. */
export const replica = {
  generated: {
    ...equivalent,
    ...returnsToBackup,
    'No test case commits enough entries to compact the log.': [
      'compact: ...replica is not assigned',
      'compact: base is not assigned',
      'compact: log is not assigned',
      'compact: ticket is not assigned',
    ],
  },
  byHand: {
    ...equivalent,
    ...returnsToBackup,
    'No test case has a follower discover a leader from a heartbeat alone.': [
      'hasLeaderUpdate: without event.from !== leader',
      'hasLeaderUpdate: !== becomes === (2)',
    ],
    'No test case announces the leader of the current term a second time.': [
      'isStale: < becomes <=',
    ],
    'No test case elects a node that is catching up.': [
      'catchingUp election.elected: primary becomes replica.catchingUp',
      'catchingUp election.elected: target primary removed',
      'catchingUp election.elected: action openTerm removed',
    ],
    'No test case checks what happens to a partially received snapshot when the leader changes.': [
      'catchingUp election.elected: action followLeader removed',
      'catchingUp election.elected: action dropPartialSnapshot removed',
    ],
    'In every test case the term change arrives before the election result. No test case therefore notifies a leader that it was replaced or re-elected while it is still in its old term.':
      [
        'primary election.elected: guard removed',
        'primary election.elected: guard removed (2)',
        'primary election.elected: action openTerm removed',

        'primary election.elected: backup becomes replica.draining.waiting',
        'primary election.elected: target backup removed',
        'primary election.elected: action followLeader removed',
        'draining election.elected: target draining removed',
      ],
    'No test case sends a higher term, a write completion or a snapshot request to a leader that is shutting down.':
      [
        'draining election.advanced: action advanceTerm removed',
        'draining storage.written: action handleWriteCompleted removed',
        'draining replica.fetch: action sendChunk removed',
      ],
    'No test case checks the next write after a compaction, or after a leader has stepped down.': [
      'writeUnsent: sent is not assigned',
      'compact: ticket is not assigned',
    ],
    'No test case lets a stale leader leave or restart.': [
      'isAboutStaleLeader: is negated',
      'isAboutStaleLeader: is always true',
      'isAboutStaleLeader: is always false',
      'isAboutStaleLeader: === becomes !==',
      'membership.joined: guard removed',
      'membership.joined: action forgetStaleLeader removed',
      'membership.left: guard removed',
      'membership.left: action forgetStaleLeader removed',
    ],
  },
};
