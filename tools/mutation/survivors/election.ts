/** Mutants that behave exactly like the machine. */
const equivalent = {
  'Does the same: the next branch handles this heartbeat as one from a leader, and changes nothing.':
    [
      'isFromMyLeader: is always false',
      'isFromMyLeader: without event.leader === event.from',
      'isFromMyLeader: === becomes !== (3)',
      "isFromMyLeader: without event.type !== 'detector.beat'",
      'isFromMyLeader: !== becomes ===',
    ],
  'Does the same: hasResigned, which is checked first, excludes this heartbeat.': [
    "isFromMyLeader: without event.type !== 'detector.beat' || event…",
  ],
  'Does the same: isOther, which is always checked together with it, excludes this too.': [
    'isEligible: without event.from !== context.id',
  ],
  'Does the same: while a vote is being written there is a vote request of the present term. Entering another term leaves that state.':
    [
      'isClaimStillGood: without context.claim !== null && context.claim…',
      'isClaimStillGood: without context.claim !== null',
      'isClaimStillGood: without context.claim.term === context.term',
    ],
  'Does the same: a node that stepped down has forgotten its followers already.': [
    'lead: followers is not assigned',
  ],
};

/** Surviving mutants of the election, by the reason why they survive. */
export const election = {
  generated: {
    ...equivalent,
  },
  byHand: {
    ...equivalent,
    'Only a node that breaks the protocol sends this, or the node itself. Rows have no such sender; whole nodes receive such messages in test/simulation/scenarios/byzantine.test.ts.':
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
    'The follower only restarts its timeout, and rows do not wait until it would have expired.': [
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
    'No row checks the state of a follower after a heartbeat from its leader.': [
      'detector.beat: following becomes election.prospective',
    ],
    'No row has a granted vote with a newer term.': [
      "isNewer: without event.type === 'election.lean'",
    ],
    'No row has a leader whose own vote completes the majority.': [
      'hasQuorum: without voter.node === id',
      'hasQuorum: without voter.store === store',
    ],
    'No row has a node that was never a voter wait for its turn as a candidate.': [
      'isVoter: is always true',
    ],
    'No row looks so far ahead: what is left of a former term, of pre-votes or of attempts shows only in the next election.':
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
    'Rows set the end of the log before anything else. In none does it grow in a term that the node does not know.':
      ['replica.appended: action noteLogEnd removed', 'guard: target .follower.leaderless removed'],
    'In rows the newer term of an answer reaches a node that asked, and that of a leader reaches a follower. Other states are not tested for it.':
      [
        'election.lean: .follower.leaderless becomes election.leader',
        'election.lean: target .follower.leaderless removed',
        'election.lean: action advance removed',
        'target: .follower.following becomes election.candidate.asking',
        'guard: target .follower.following removed (2)',
        'actions: action advance removed (4)',
        'actions: action noteLeader removed (2)',
      ],
    'No row repeats a vote request to a node that has granted it and follows a leader since.': [
      'election.claim: action answerClaim removed',
    ],
  },
};
