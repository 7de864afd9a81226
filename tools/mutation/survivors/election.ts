/** Equivalent mutants, which behave exactly like the election machine. */
const equivalent = {
  'Equivalent: the next candidate transition also treats the message as coming from a leader, and has the same effect.':
    [
      'isFromCurrentLeader: is always false',
      'isFromCurrentLeader: without event.leader === event.from',
      'isFromCurrentLeader: === becomes !== (3)',
      "isFromCurrentLeader: without event.type !== 'detector.beat'",
      'isFromCurrentLeader: !== becomes ===',
    ],
  'Equivalent: the check for a leader that has stepped down runs first and already excludes this heartbeat.':
    ["isFromCurrentLeader: without event.type !== 'detector.beat' || event…"],
  'Equivalent: this guard is always combined with another one that excludes messages from the node itself.':
    ['canGrantVote: without event.from !== context.id'],
  'Equivalent: while a vote is being persisted, a vote request of the current term is always pending. A term change exits that state.':
    [
      'isPendingVoteValid: without context.pendingVote !== null && context…',
      'isPendingVoteValid: without context.pendingVote !== null',
      'isPendingVoteValid: without context.pendingVote.term === context.te…',
    ],
  'Equivalent: a leader already clears its follower state when it steps down.': [
    'becomeLeader: followers is not assigned',
  ],
};

/** Surviving mutants of the election machine, grouped by reason. */
export const election = {
  generated: {
    ...equivalent,
  },
  byHand: {
    ...equivalent,
    'Only a faulty peer or the node itself would send such a message, and the generated tests use neither as a sender. test/simulation/scenarios/byzantine.ci.test.ts covers these messages on complete nodes.':
      [
        'isFromLeader: without event.from !== context.id',
        'isFromLeader: without event.term === context.term',
        'canGrantVote: without event.term === context.term && context.…',
        'isRepeatedVoteRequest: without event.term === context.term',
        'isFromPeer: is always true',

        'replica.prepare: guard removed',
        'follower following replica.prepare: guard removed (2)',
        'leader replica.prepare: guard removed',
        'candidate asking election.vote: guard removed',
      ],
    'The mutant only makes the follower reset its election timeout, and no test case waits for the original timeout to expire.':
      [
        'isFromCurrentLeader: without event.term === context.term',

        'isFromCurrentLeader: without event.from === context.leader',
        'isFromCurrentLeader: === becomes !==',
        'isFromCurrentLeader: === becomes !== (2)',
        'hasLeaderSteppedDown: without event.leader !== event.from',
        'hasLeaderSteppedDown: without event.term === context.term',
        'hasLeaderSteppedDown: without event.from === context.leader',
        'hasLeaderSteppedDown: without event.from === context.leader && event.…',
        'follower following membership.left: guard removed',
        'follower following detector.beat: target following removed',
        'follower following detector.beat: target following removed (2)',
        'follower following replica.prepare: target following removed (2)',
      ],
    'No test case checks the state of a follower after a heartbeat from its leader.': [
      'follower following detector.beat: following becomes election.candidate.asking',
    ],
    'No test case has a granted vote with a higher term.': [
      "hasHigherTerm: without event.type === 'election.lean'",
    ],
    'No test case has a leader that needs to count itself to reach a quorum.': [
      'hasQuorum: without voter.node === id',
      'hasQuorum: without voter.store === store',
    ],
    'No test case lets the election timeout expire on a node that was never a voter.': [
      'isVoter: is always true',
    ],
    'The mutant leaves stale state from an earlier term, pre-vote or election attempt. That state affects only the next election, and no test case runs that long.':
      [
        'advanceTerm: pendingVote is not assigned',
        'recordLeader: lostLeader is not assigned',
        'recordLeader: rejectedPreVote is not assigned',
        'stepDown: leader is not assigned',
        'stepDown: lostLeader is not assigned',
        'stepDown: followers is not assigned',
        'grantRejectedPreVote: rejectedPreVote is not assigned',
        'becomeCandidate: granted is not assigned',
        'requestVotes: isTransfer is not assigned',
        'becomeLeader: leader is not assigned',
        'becomeLeader: rejectedPreVote is not assigned',
        'follower leaderless entry: granted is not assigned',
        'follower voting storage.written: action incrementAttempt removed',
      ],
    'The test cases set the last log entry before any other event. None appends an entry from a term that the node has not seen.':
      [
        'replica.appended: action recordLogEnd removed',
        'election.claim: target .follower.leaderless removed',
      ],
    'The test cases deliver a response with a higher term only to a node that requested votes, and a message from a newer leader only to a follower. Other states are not covered.':
      [
        'election.lean: .follower.leaderless becomes election.leader',
        'election.lean: target .follower.leaderless removed',
        'detector.beat: action advanceTerm removed',
        'detector.beat: .follower.following becomes election.candidate.asking',
        'replica.prepare: target .follower.following removed',
        'leader replica.prepare: action advanceTerm removed',
        'replica.prepare: action recordLeader removed',
      ],
    'No test case repeats a vote request to a node that has granted it and has since started to follow a leader.':
      ['follower following election.claim: action replyToVoteRequest removed'],
  },
};
