/** Mutants that behave exactly like the machine. */
const equivalent = {
  'Does the same: most heartbeats contain nothing new and are skipped for speed. The action checks again.':
    [
      'isNews: is always true',
      'isNews: without event.term > term || (event.term === te…',
      'isNews: without event.leader === event.from',
      'isNews: > becomes >=',
      'isNews: without event.term === term',
      'isNews: without event.from !== leader || event.commit >…',
      'isNews: > becomes >= (2)',
      'isNews: > becomes >= (3)',
      'detector.beat: guard removed',
    ],
  'Does the same: the state entered instead moves on at once to the right one.': [
    'election.elected: target backup removed',
  ],
};

const returnsToBackup = {
  'A replica that has a complete snapshot returns from catchingUp to backup in the same step.': [
    'election.advanced: backup becomes replica.catchingUp',
  ],
};

/** Surviving mutants of the replica, by the reason why they survive. */
export const replica = {
  generated: {
    ...equivalent,
    ...returnsToBackup,
    'No row has a part of a snapshot arrive from the leader with an older term.': [
      'isOfLeader: without event.term === context.term',
    ],
  },
  byHand: {
    ...equivalent,
    ...returnsToBackup,
    'No row has a backup learn of a leader from a heartbeat alone.': [
      'isNews: without event.term > term',
      'isNews: without event.from !== leader',
      'isNews: !== becomes ===',
    ],
    'No row elects the leader of the present term again.': ['isStale: < becomes <='],
    'No row elects a node that is catching up.': [
      'election.elected: primary becomes replica.catchingUp',
      'election.elected: target primary removed (2)',
      'election.elected: action openTerm removed (2)',
    ],
    'No row changes the leader while half of a snapshot has arrived, and checks what becomes of that half.':
      [
        'election.elected: action followLeader removed (2)',
        'election.elected: action dropPartialSnapshot removed',
      ],
    'No row elects another leader before a primary knows of the next term, nor the same primary again, because the term comes first.':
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
    'No row checks what a stopping primary keeps of later terms and writes, or requests a snapshot from it.':
      [
        'election.advanced: action advance removed (3)',
        'storage.written: action noteWritten removed (2)',
        'replica.fetch: action sendChunk removed (2)',
      ],
  },
};
