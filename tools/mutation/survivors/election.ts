/** Equivalent mutants, which behave exactly like the election machine. */
const equivalent = {
  'Equivalent: the action does nothing unless the store is a copy.': [
    'hasCopyCaughtUp: without context.isCopy === true',
  ],
  'Equivalent: this guard is always combined with another one that excludes messages from the node itself.':
    ['canGrantVote: without event.from !== context.id'],
  'Equivalent: while a vote is being persisted, a vote request of the current term is always pending. A term change exits that state.':
    [
      'isPendingVoteValid: without context.pendingVote !== null && context…',
      'isPendingVoteValid: without context.pendingVote !== null',
      'isPendingVoteValid: without context.pendingVote.term === context.te…',
    ],
};

/** Surviving mutants of the election machine, grouped by reason. */
export const election = {
  generated: {
    ...equivalent,
    'No test case has a voter with a longer log that grants its pre-vote, or that is on the side of a stale leader.':
      [
        'isVoterLogAhead: without !isFromStaleSide(context, event)',
        'isVoterLogAhead: without !event.granted',
      ],
    'No test case has a copied store that lags behind its leader, or that is elected.': [
      'hasCopyCaughtUp: without isUpToDate(context, { lastTerm: event.t…',
      'hasCopyCaughtUp: without isFromCurrentLeader(context, event)',
      'leader entry: action adoptCopy removed',
    ],
    'No test case receives a late vote while the vote for the next election is being persisted.': [
      'becomeCandidate: isUndecided is not assigned',
    ],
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
      ],
    'The mutant only makes the follower reset its election timeout, and no test case waits for the original timeout to expire.':
      [
        'hasLeaderSteppedDown: without event.term === context.term',
        'follower following membership.left: guard removed',
        'follower following detector.beat: target following removed',
        'follower following detector.beat: target following removed (2)',
        'follower following detector.beat: target following removed (3)',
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
        'grantRejectedPreVote: rejectedPreVote is not assigned',
        'becomeCandidate: granted is not assigned',
        'requestVotes: isTransfer is not assigned',
        'becomeLeader: leader is not assigned',
        'becomeLeader: rejectedPreVote is not assigned',
        'follower entry: followers is not assigned',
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
        'election.lean: target .follower.leaderless removed',

        'replica.prepare: target .follower.following removed',

        'replica.prepare: action recordLeader removed',
      ],
    'No test case repeats a vote request to a node that has granted it and has since started to follow a leader.':
      ['follower following election.claim: action replyToVoteRequest removed'],
    'No test case has a stale leader, which lacks committed entries.': [
      'isFromLeader: without !isFromStaleSide(context, event)',
      'hasHigherTerm: without !isFromStaleSide(context, event)',
      'isLeaderStale: is negated',
      'isLeaderStale: is always true',
      'isLeaderStale: is always false',
      'isLeaderStale: === becomes !==',
      'canGrantVote: without !isFromStaleSide(context, event)',
      'isVoterLogAhead: without !isFromStaleSide(context, event)',
      'recordStaleLeaders: staleLeaders is not assigned',
      'replica.diverged: guard removed',
      'replica.diverged: .follower.leaderless becomes election.follower.voting',
      'replica.diverged: target .follower.leaderless removed',
      'replica.diverged: action recordStaleLeaders removed',
      'replica.diverged: action recordStaleLeaders removed (2)',
    ],
    'No test case has a response that only this condition would tell from another.': [
      'isVoterLogAhead: without !event.granted',
      'isGrant: without event.granted',
      'leader election.vote: guard removed',
    ],
    'No test case has a network so slow that responses arrive after their round has timed out.': [
      'isOverdue: is negated',
      'isOverdue: is always true',
      'isOverdue: is always false',
      'isLateVote: without event.term === context.term',
      'isLateVote: without event.granted',
      'advanceTerm: isUndecided is not assigned',
      'recordLeader: ...noBackoff is not assigned',
      'markOverdue: isOverdue is not assigned',
      'slowDown: slowdown is not assigned',
      'slowDown: isOverdue is not assigned',
      'requestPreVotes: isOverdue is not assigned',
      'becomeCandidate: isUndecided is not assigned',
      'election.lean: guard removed (2)',
      'election.lean: action slowDown removed',
      'election.vote: action slowDown removed',
      'election.vote: guard removed (3)',
      'election.vote: action slowDown removed (2)',
      'prospective after round: action markOverdue removed',
      'candidate asking after voteRound: action markOverdue removed',
      'leader entry: action resetBackoff removed',
    ],
    'No test case has a leader that stalls, or checks when a leader that has stepped down campaigns again.':
      [
        'campaignLast: lostLeader is not assigned',
        'campaignLast: attempt is not assigned',
        'leader clock.due: action campaignLast removed',
        'leader progress.stalled: target follower.leaderless removed',
        'leader progress.stalled: action campaignLast removed',
        'leader progress.stalled: follower.leaderless becomes election.follower.waiting',
      ],
    'No test case has a leader that resigns.': [
      'isResigning: is always false',
      'leader node.resigning: resignedTerm is not assigned',
      'leader replica.drained: follower.leaderless becomes election.follower.voting',
      'leader replica.drained: target follower.leaderless removed',
      'leader replica.drained: action transferLeadership removed',
      'leader replica.drained: action campaignLast removed',
    ],
    'No test case transfers leadership while a follower cannot write.': [
      'recordFollowerHeartbeat: ...(cannotWrite && { cannotWrite }) is not assigned',
    ],
    'No test case checks the term and the state that follow such a message.': [
      'election.lean: .follower.leaderless becomes election.follower.following',
      'election.lean: action advanceTerm removed',
      'replica.prepare: .follower.following becomes election.follower.voting',
      'replica.prepare: action advanceTerm removed',
      'follower following detector.beat: following becomes election.follower.leaderless',
    ],
  },
};
