/** Mutants of the election machine’s functions that its generated tests miss, grouped by reason. */
export const electionFunctions = {
  'Equivalent: the check only narrows the type for the compiler.': [
    "isFromStaleSide: without 'from' in event",
    "isFromStaleSide: without event.type === 'detector.beat'",
    'sendVote: never !context.pendingVote',
  ],
  'Equivalent: no other event has a field `leader`, a sender and a term.': [
    "isFromCurrentLeader: without event.type === 'detector.beat'",
  ],
  'Equivalent: two voters with a recent heartbeat never have the same node id.': [
    'chooseSuccessor: < becomes <=',
  ],
  'The mutant only adds a field that is undefined, which a table does not show.': [
    'recordFollowerHeartbeat: without cannotWrite',
    'buildVoteResponse: without refusal',
    'recordGrant: without copies',
    'context: without isCopy',
  ],
  'No test case has a stale leader that asks for a vote in a later term, after the node has voted.':
    ['checkCastVote: without request.term === term'],
  'No test case has a network so slow that the timeouts reach their limits, or delay the first quorum check.':
    [
      'delays: min without BACKOFF_MAX (2)',
      'slowDown: min without SLOWDOWN_MAX',
      'scheduleQuorumCheck: === becomes !==',
      'scheduleQuorumCheck: max without firstMs',
    ],
  'No test case campaigns without any voter.': ['hasWon: max without 1'],
  'No test case starts in term 0.': ['emitStoredTerm: > becomes >='],
};
