/**
 * Leader election: elects at most one leader per term. Follows Raft (Ongaro and Ousterhout, USENIX
 * ATC 2014, sections 5.2 and 5.4.1; Ongaro's dissertation, sections 3.10, 4.2.3, 6.2 and 9.6).
 *
 * Safety: a voter casts at most one vote per term, and persists the vote before sending it. The
 * voter's log may grow during that write, so the logs are compared again afterwards. Any two
 * majorities of the same voter set overlap, so two candidates cannot both win a term. Every vote is
 * asserted (`invariants.ts`).
 *
 * Departures from Raft:
 * - Election timeouts are staggered instead of randomised. The voters are sorted by name and
 *   rotated by the number of failed attempts. The voter with rank k waits k × `placeSpacingMs` and
 *   then campaigns, whether or not the previous voter did. Random timeouts cannot be model-checked
 *   exhaustively, and they are slow when set to safe values.
 * - The spacing and the timeouts double when a response arrives after its round has timed out, until
 *   they exceed the round trip. Silence doubles nothing, so an election after a partition is fast.
 * - A pre-vote (`election.poll`) changes no state, so a node that was partitioned cannot disrupt
 *   the cluster. A voter that still has a live leader rejects the pre-vote, but grants it later if
 *   it also loses that leader. The first node to detect the failure therefore does not need to
 *   retry.
 * - A disk may be slower than any election timeout, so a write never times out. While a node
 *   persists a vote, it ignores pre-vote requests, so a new term can begin only when a majority is
 *   not writing. A candidate that receives a vote after its timeout resumes the same election. For
 *   safety, this is no different from a longer timeout: the node has not led that term before.
 * - Follower heartbeats serve as responses to the leader's heartbeats. A leader steps down if it
 *   does not receive them from a majority, if it cannot commit (`progress.ts`), or if its clock
 *   jumps. In the first two cases it campaigns last, because a half-broken host could win again.
 * - A node that is known to lack committed entries (`lost-entries.ts`) gets no vote and is not
 *   followed, and its terms are ignored. Raft rules that out, unless a store is rolled back.
 * - A store that the host knows to be a copy may have forgotten votes and entries. Its vote counts only
 *   in a unanimous election, until it has a leader's log. It acknowledges entries as usual. That assumes
 *   that a deposed leader has stepped down by the time a voter is stopped, restored and started.
 * - A stopping leader transfers leadership to a voter that has acknowledged all entries or, after a
 *   timeout, to the voter with the longest log. Under load, choosing by the latest heartbeats alone
 *   would pick a voter that lacks the last entries and cannot win. A leader that resigns does the
 *   same, but also steps down, so that a failed transfer ends in an ordinary election.
 *
 * The delays, guards and actions are in `election-setup.ts`.
 */
import { assign } from 'xstate';
import { electionSetup, noBackoff } from './election-setup.ts';

export type { Context, ElectionInput } from './election-setup.ts';

/**
 * Raft leader election with pre-vote and leadership transfer. Elects at most one leader per term.
 * Emits `election.advanced` on a new term, `election.elected` when a leader is known, and
 * `election.lost` whenever it stops following that leader, or stops leading.
 *
 * @example
 * ```ts
 * const stored = { term: 0, votedFor: null };
 * const [start] = initialTransition(electionMachine, { id: 'a', store: 's1', timing, stored });
 * const voters = [{ node: 'a', store: 's1' }];
 * const event = { type: 'replica.configured', voters, index: 0, at: 0 } as const;
 * const [next, actions] = transition(electionMachine, start, event);
 * ```
 */
export const electionMachine = electionSetup.createMachine({
  id: 'election',
  description: 'Raft leader election with PreVote, CheckQuorum and leadership transfer.',
  context: ({ input: { id, store, timing, stored, isCopy } }) => ({
    id,
    store,
    timing,
    ...stored,
    ...(isCopy && { isCopy }),
    voters: [],
    formerVoters: [],
    leader: null,
    lostLeader: null,
    lastTerm: 0,
    lastIndex: 0,
    ...noBackoff,
    granted: [],
    isUndecided: false,
    ticket: 0,
    pendingVote: null,
    rejectedPreVote: null,
    followers: {},
    isTransfer: false,
  }),
  initial: 'follower',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    // After a restart, the last log entry may have a higher term than the last vote, because
    // entries are persisted but the leader's term is not. Raft (section 5.1) requires the current
    // term to be at least the term of the last entry.
    'replica.appended': [
      {
        description: 'The last log entry has a higher term: adopts that term.',
        guard: 'hasHigherTerm',
        target: '.follower.leaderless',
        actions: ['advanceTerm', 'recordLogEnd'],
      },
      { description: 'Records the last log index and term.', actions: 'recordLogEnd' },
    ],
    'replica.configured': { description: 'Records the voter set.', actions: 'recordVoters' },
    'replica.diverged': [
      {
        description: 'The leader lacks committed entries: stops following it.',
        guard: 'isLeaderStale',
        target: '.follower.leaderless',
        actions: 'recordStaleLeaders',
      },
      { description: 'Records which nodes are not followed.', actions: 'recordStaleLeaders' },
    ],
    'election.poll': {
      description: 'PreVote request: granted for a higher term and an up-to-date log.',
      actions: 'replyToPreVote',
    },
    'election.claim': [
      {
        description: 'RequestVote: votes for the candidate.',
        guard: 'canVoteForPeer',
        target: '.follower.voting',
        actions: ['advanceTerm', 'persistVote'],
      },
      {
        description: 'RequestVote with an outdated log: adopts the term, but rejects it.',
        guard: 'isPeerWithHigherTerm',
        target: '.follower.leaderless',
        actions: ['advanceTerm', 'replyToVoteRequest'],
      },
      {
        description: 'RequestVote: repeats a vote already cast, or rejects the request.',
        actions: 'replyToVoteRequest',
      },
    ],
    'election.lean': [
      {
        description: 'PreVote rejection with a higher term: adopts the term.',
        guard: 'hasHigherTerm',
        target: '.follower.leaderless',
        actions: 'advanceTerm',
      },
      {
        description: 'Late PreVote response: doubles the election timeouts.',
        guard: 'isOverdue',
        actions: 'slowDown',
      },
    ],
    'election.vote': [
      {
        description: 'RequestVote response with a higher term: adopts the term.',
        guard: 'hasHigherTerm',
        target: '.follower.leaderless',
        actions: 'advanceTerm',
      },
      {
        description: 'A vote arrived after the timeout: resumes the same election.',
        guard: 'isLateVote',
        target: '.candidate.asking',
        actions: 'slowDown',
      },
      {
        description: 'Late RequestVote response: doubles the election timeouts.',
        guard: 'isOverdue',
        actions: 'slowDown',
      },
    ],
    'detector.beat': {
      description: 'Heartbeat from a new leader: follows it.',
      guard: 'isFromLeader',
      target: '.follower.following',
      actions: ['advanceTerm', 'recordLeader'],
    },
    'replica.prepare': {
      description: 'AppendEntries from a new leader: follows it.',
      guard: 'isFromLeader',
      target: '.follower.following',
      actions: ['advanceTerm', 'recordLeader'],
    },
  },
  states: {
    follower: {
      description: 'Raft follower: responds to leaders and candidates.',
      entry: assign({ followers: {} }),
      initial: 'waiting',
      states: {
        waiting: {
          description: 'No election starts until the voter set is known.',
          entry: 'emitStoredTerm',
          on: {
            'replica.appended': {
              description: 'Records the last index and term of the stored log.',
              actions: ['advanceTerm', 'recordLogEnd'],
            },
            'replica.configured': {
              description: 'The voter set is known.',
              target: 'leaderless',
              actions: 'recordVoters',
            },
          },
        },
        following: {
          description: 'Follows a live leader.',
          exit: 'loseLeader',
          after: {
            leaderSilence: {
              description: 'Heartbeat timeout: the leader is presumed lost.',
              target: 'leaderless',
            },
          },
          on: {
            'detector.suspected': {
              description: 'The failure detector suspects the leader.',
              guard: 'isAboutLeader',
              target: 'leaderless',
            },
            'membership.left': {
              description: 'The leader has left the membership view.',
              guard: 'isAboutLeader',
              target: 'leaderless',
            },
            'detector.beat': [
              {
                description: "The leader's heartbeat shows that it stepped down.",
                guard: 'hasLeaderSteppedDown',
                target: 'leaderless',
              },
              {
                description: "A copied store has the leader's log: its vote counts again.",
                guard: 'hasCopyCaughtUp',
                target: 'following',
                reenter: true,
                actions: 'adoptCopy',
              },
              {
                description: 'Leader heartbeat: resets the heartbeat timeout.',
                guard: 'isFromCurrentLeader',
                target: 'following',
                reenter: true,
              },
              {
                description: 'Heartbeat from a new leader: follows it.',
                guard: 'isFromLeader',
                target: 'following',
                reenter: true,
                actions: ['advanceTerm', 'recordLeader'],
              },
            ],
            'replica.prepare': [
              {
                description: 'AppendEntries: resets the heartbeat timeout.',
                guard: 'isFromCurrentLeader',
                target: 'following',
                reenter: true,
              },
              {
                description: 'AppendEntries from a new leader: follows it.',
                guard: 'isFromLeader',
                target: 'following',
                reenter: true,
                actions: ['advanceTerm', 'recordLeader'],
              },
            ],
            'election.poll': {
              description: 'PreVote request: rejected while the leader is alive.',
              actions: 'rejectPreVote',
            },
            // A node with a live leader ignores vote requests, except during a leadership transfer
            // (Raft dissertation, section 4.2.3).
            'election.claim': [
              {
                description: 'RequestVote in a leadership transfer: votes.',
                guard: 'canVoteInTransfer',
                target: 'voting',
                actions: ['advanceTerm', 'persistVote'],
              },
              {
                description: 'Duplicate RequestVote: responds again.',
                guard: 'isRepeatedVoteRequest',
                actions: 'replyToVoteRequest',
              },
              { description: 'Ignores RequestVote while the leader is alive.' },
            ],
            'election.handover': {
              description: 'TimeoutNow: starts an election without PreVote.',
              guard: 'canAcceptTransfer',
              target: '#election.candidate',
              actions: assign({ isTransfer: true }),
            },
          },
        },
        leaderless: {
          description: 'No leader is known, and the election timeout is running.',
          entry: ['grantRejectedPreVote', assign({ granted: [], isTransfer: false })],
          after: {
            place: [
              {
                description: 'Election timeout, staggered by rank: starts PreVote.',
                guard: 'canCampaign',
                target: '#election.prospective',
              },
              {
                description: 'Election timeout: a learner keeps waiting.',
                target: 'leaderless',
                reenter: true,
              },
            ],
          },
        },
        voting: {
          description: 'Persists a vote before sending it.',
          on: {
            'election.poll': { description: 'Ignores PreVote requests during the write.' },
            'election.claim': {
              description: 'Ignores a duplicate RequestVote during the write.',
              guard: 'isRepeatedVoteRequest',
            },
            'storage.written': [
              {
                description: 'The vote is on disk: sends the RequestVote response.',
                guard: 'isValidVotePersisted',
                target: 'leaderless',
                actions: ['sendVote', 'incrementAttempt'],
              },
              {
                description: "Withholds the vote: the candidate's log is now behind.",
                guard: 'isOwnWrite',
                target: 'leaderless',
              },
            ],
          },
        },
      },
    },
    prospective: {
      description: 'Pre-candidate: sends PreVote requests without raising its term.',
      entry: 'requestPreVotes',
      always: {
        description: 'A majority has granted the PreVote.',
        guard: 'hasMajority',
        target: 'candidate',
      },
      on: {
        'election.lean': [
          {
            description: 'PreVote response: counts the grant.',
            guard: 'isGrant',
            actions: 'recordGrant',
          },
          {
            description: 'PreVote rejection with a higher term: adopts the term.',
            guard: 'hasHigherTerm',
            target: 'follower.leaderless',
            actions: 'advanceTerm',
          },
          {
            description: 'PreVote rejection by a voter with a newer log: backs off.',
            guard: 'isVoterLogAhead',
            target: 'follower.leaderless',
            actions: 'incrementAttempt',
          },
        ],
      },
      after: {
        round: {
          description: 'PreVote timeout: no majority, so the node backs off.',
          target: 'follower.leaderless',
          actions: ['incrementAttempt', 'markOverdue'],
        },
      },
    },
    candidate: {
      description: 'Raft candidate: campaigns in a new term.',
      initial: 'writing',
      states: {
        writing: {
          description: 'Increments the term and persists its own vote.',
          entry: 'becomeCandidate',
          on: {
            'election.poll': { description: 'Ignores PreVote requests during the write.' },
            'storage.written': {
              description: 'The term and the vote are on disk.',
              guard: 'isOwnWrite',
              target: 'asking',
            },
          },
        },
        asking: {
          description: 'Sends RequestVote and counts the votes.',
          entry: 'requestVotes',
          always: {
            description: 'A majority has voted for this node.',
            guard: 'hasMajority',
            target: '#election.leader',
          },
          on: {
            'election.vote': [
              {
                description: 'RequestVote response: counts the vote.',
                guard: 'isGrant',
                actions: 'recordGrant',
              },
              {
                description: 'RequestVote response with a higher term: adopts the term.',
                guard: 'hasHigherTerm',
                target: '#election.follower.leaderless',
                actions: 'advanceTerm',
              },
            ],
          },
          after: {
            voteRound: {
              description: 'RequestVote timeout: no majority, so the node backs off.',
              target: '#election.follower.leaderless',
              actions: ['incrementAttempt', 'markOverdue', 'markUndecided'],
            },
          },
        },
      },
    },
    leader: {
      description: 'Raft leader of the current term.',
      entry: ['adoptCopy', 'becomeLeader', 'scheduleQuorumCheck', 'resetBackoff'],
      exit: 'loseLeader',
      on: {
        'detector.beat': [
          {
            description: 'Heartbeat with a higher term: steps down.',
            guard: 'hasHigherTerm',
            target: 'follower.leaderless',
            actions: 'advanceTerm',
          },
          {
            description: "Records a follower's heartbeat for CheckQuorum.",
            actions: 'recordFollowerHeartbeat',
          },
        ],
        'replica.prepare': {
          description: 'AppendEntries with a higher term: follows the new leader.',
          guard: 'hasHigherTerm',
          target: 'follower.following',
          actions: ['advanceTerm', 'recordLeader'],
        },
        'election.poll': {
          description: 'PreVote request: a leader rejects it.',
          actions: 'rejectPreVote',
        },
        'election.claim': [
          {
            description: 'RequestVote with a higher term: steps down and votes.',
            guard: 'canVoteForPeer',
            target: 'follower.voting',
            actions: ['advanceTerm', 'persistVote'],
          },
          {
            description: 'RequestVote with a higher term but an old log: steps down.',
            guard: 'hasHigherTerm',
            target: 'follower.leaderless',
            actions: ['advanceTerm', 'replyToVoteRequest'],
          },
          {
            description: 'RequestVote without a higher term: rejects it.',
            actions: 'replyToVoteRequest',
          },
        ],
        'election.lean': { description: 'Ignores a late PreVote response.' },
        'election.vote': {
          description: 'RequestVote response with a higher term: steps down.',
          guard: 'hasHigherTerm',
          target: 'follower.leaderless',
          actions: 'advanceTerm',
        },
        'clock.due': [
          {
            description: 'CheckQuorum: a majority has sent heartbeats.',
            guard: 'passesQuorumCheck',
            actions: 'scheduleQuorumCheck',
          },
          {
            description: 'CheckQuorum failed: steps down.',
            guard: 'isQuorumCheck',
            target: 'follower.leaderless',
            actions: 'campaignLast',
          },
        ],
        'progress.stalled': {
          description: 'The leader cannot commit: steps down.',
          target: 'follower.leaderless',
          actions: 'campaignLast',
        },
        'node.resigning': {
          description: 'Asked to step down: waits for the followers to catch up.',
          actions: assign({
            resignedTerm: ({ context }) => context.term,
            successors: ({ event }) => event.successors,
          }),
        },
        'replica.drained': [
          {
            description: 'Steps down on request, and sends TimeoutNow to a successor.',
            guard: 'isResigning',
            target: 'follower.leaderless',
            actions: ['transferLeadership', 'campaignLast'],
          },
          {
            description: 'Leadership transfer: sends TimeoutNow to a successor.',
            actions: 'transferLeadership',
          },
        ],
        // The leader must step down if its clock jumps, because that clock determines when
        // scheduled greens and the read lease end.
        'clock.jumped': {
          description: 'The local clock jumped: steps down.',
          target: 'follower.leaderless',
        },
      },
    },
  },
});
