/** Equivalent mutants, which behave exactly like the election machine. */
const equivalent = {
  'Equivalent: the next transition accepts the message as coming from a leader, with the same effect.':
    [
      'isFromMyLeader: is always false',
      'isFromMyLeader: without event.leader === event.from',
      'isFromMyLeader: === becomes !== (3)',
      "isFromMyLeader: without event.type !== 'detector.beat'",
      'isFromMyLeader: !== becomes ===',
    ],
  'Equivalent: the check for a leader that has stepped down runs first and already excludes this heartbeat.':
    ["isFromMyLeader: without event.type !== 'detector.beat' || event…"],
  'Equivalent: this guard is always combined with another one that excludes messages from the node itself.':
    ['isEligible: without event.from !== context.id'],
  'Equivalent: while a vote is being persisted, a vote request of the current term is always pending. A term change exits that state.':
    [
      'isClaimStillGood: without context.claim !== null && context.claim…',
      'isClaimStillGood: without context.claim !== null',
      'isClaimStillGood: without context.claim.term === context.term',
    ],
  'Equivalent: a leader already clears its follower state when it steps down.': [
    'lead: followers is not assigned',
  ],
};

/** Surviving mutants of the election machine, grouped by reason. */
export const election = {
  generated: {
    ...equivalent,
  },
  byHand: {
    ...equivalent,
    'Only a faulty peer or the node itself would send this message. The test tables have no such sender; test/simulation/scenarios/byzantine.test.ts sends such messages to complete nodes.':
      [
        'isFromLeader: without event.from !== context.id',
        'isFromLeader: without event.term === context.term',
        'isEligible: without event.term === context.term && context.…',
        'isRepeated: without event.term === context.term',
        'isOther: is always true',

        'replica.prepare: guard removed',
        'replica.prepare: guard removed (3)',
        'replica.prepare: guard removed (4)',
        'election.vote: guard removed (4)',
      ],
    'The follower only resets its election timeout, and no test case waits for the original timeout to expire.':
      [
        'isFromMyLeader: without event.term === context.term',

        'isFromMyLeader: without event.from === context.leader',
        'isFromMyLeader: === becomes !==',
        'isFromMyLeader: === becomes !== (2)',
        'hasResigned: without event.leader !== event.from',
        'hasResigned: without event.term === context.term',
        'hasResigned: without event.from === context.leader',
        'hasResigned: without event.from === context.leader && event.…',
        'membership.left: guard removed',
        'detector.beat: target following removed',
        'detector.beat: target following removed (2)',
        'replica.prepare: target following removed (2)',
      ],
    'No test case checks the state of a follower after a heartbeat from its leader.': [
      'detector.beat: following becomes election.prospective',
    ],
    'No test case has a granted vote with a higher term.': [
      "isNewer: without event.type === 'election.lean'",
    ],
    'No test case has a leader that needs to count itself to reach a quorum.': [
      'hasQuorum: without voter.node === id',
      'hasQuorum: without voter.store === store',
    ],
    'No test case lets the election timeout expire on a node that was never a voter.': [
      'isVoter: is always true',
    ],
    'Stale state from an earlier term, pre-vote or attempt affects only the next election, and no test case runs that long.':
      [
        'advance: claim is not assigned',
        'noteLeader: lost is not assigned',
        'noteLeader: attempt is not assigned',
        'noteLeader: refusedPoll is not assigned',
        'stepDown: leader is not assigned',
        'stepDown: lost is not assigned',
        'stepDown: followers is not assigned',
        'grantRefusedPoll: refusedPoll is not assigned',
        'stand: granted is not assigned',
        'claim: isTransfer is not assigned',
        'lead: leader is not assigned',
        'lead: attempt is not assigned',
        'lead: refusedPoll is not assigned',
        'entry: granted is not assigned',
        'storage.written: action countAttempt removed',
      ],
    'The test cases set the last log entry before any other event. None appends an entry from a term that the node has not seen.':
      ['replica.appended: action noteLogEnd removed', 'guard: target .follower.leaderless removed'],
    'The test cases deliver a response with a higher term only to a node that requested votes, and a message from a newer leader only to a follower. Other states are not covered.':
      [
        'election.lean: .follower.leaderless becomes election.leader',
        'election.lean: target .follower.leaderless removed',
        'election.lean: action advance removed',
        'target: .follower.following becomes election.candidate.asking',
        'guard: target .follower.following removed (2)',
        'actions: action advance removed (4)',
        'actions: action noteLeader removed (2)',
      ],
    'No test case repeats a vote request to a node that has granted it and has since started to follow a leader.':
      ['election.claim: action answerClaim removed'],
  },
};
