/**
 * Cluster bootstrap: creates a new cluster or joins an existing one. A new cluster is created by
 * single-decree Paxos (Lamport, "Paxos Made Simple", 2001, section 2.2). Every node is proposer,
 * acceptor and learner. The chosen value is the cluster name and the initial voter set.
 *
 * Safety: a ballot belongs to one attempt of one node with one store, so it proposes only one
 * cluster. The proposer persists its own promise before sending the ballot number, and its own
 * acceptance before sending the proposal. A node that has promised a ballot neither promises nor
 * accepts a lower one, and it persists every promise and acceptance before sending it. A proposer
 * collects promises from a majority of N nodes, and re-proposes the value with the highest ballot
 * that any of them has accepted. Once a majority of N has accepted a ballot, every later ballot
 * therefore proposes the same cluster. Two clusters cannot both be created as long as at most N
 * nodes take part, each with one store. N is `expect` from the district file, or the number of
 * discovered nodes if that is greater. Without `expect`, N is the number of nodes in the file, but
 * only for `expectForMs`, because a node cannot tell a partition from cabinets that are not yet
 * installed. A longer partition at the first start yields clusters that `merge.ts` later merges.
 * A cluster that cannot merge needs all N (`foundersMin` in `voter-policy.ts`): one surviving store
 * then prevents a second cluster.
 *
 * A cluster is created when a majority of N *and* a majority of its initial voters have accepted
 * it, so that it can elect a leader. The initial voters are chosen from the nodes that sent a
 * promise, because those nodes can both send and receive. Nodes that discover an existing cluster
 * join it as learners. An observer joins the best cluster that has responded during its duplicate id
 * check (`isPreferred`), so that a command does not go to whichever responds first.
 *
 * A node that lacks a required feature would be refused as a member, so it must not become an initial
 * voter. It does not count among the discovered nodes, and its ballots and responses are ignored.
 *
 * A sole voter whose log has forked from that of its cluster (`consensus/lost-entries.ts`) keeps its
 * store, but restarts under a new cluster name. The two logs then merge like any two clusters.
 *
 * Departures from the paper:
 * - Proposers take turns in a fixed order instead of at random. The node with the lowest id
 *   proposes first, as soon as all expected nodes are present or after one discovery window. Each
 *   following node waits one more window.
 * - A re-proposed value may list voters that have lost their disks. If a majority of its voters
 *   respond with different stores, that cluster could never elect a leader, so the proposal is
 *   void. In an unattended cluster, members may never return, so it is also void once too many of
 *   its voters are absent. If those are only cut off, two clusters form, and merge later.
 *
 * Rejected alternatives:
 * - Treating a promise as joining the cluster. Two clusters could then each find a majority of
 *   their own voters, or split promises could leave nodes in a cluster that was never created.
 * - A separate service that issues cluster ids.
 *
 * The delays, guards and actions are in `genesis-setup.ts`.
 */
import { assign } from 'xstate';
import { genesisSetup } from './genesis-setup.ts';

export type { Context, GenesisInput } from './genesis-setup.ts';

/**
 * Cluster bootstrap. Joins an existing cluster, or agrees on a new one with the discovered nodes by
 * single-decree Paxos. Emits `genesis.formed` once the node's cluster is persisted.
 */
export const genesisMachine = genesisSetup.createMachine({
  id: 'genesis',
  description: 'Joins an existing cluster, or bootstraps one with single-decree Paxos.',
  context: ({ input: { ballot, ...input } }) => ({
    ...input,
    ...(ballot ?? { promised: null, accepted: null }),
    groupless: [],
    round: 0,
    windowsWaited: 0,
    highestRound: 0,
    promises: [],
    highestAccepted: null,
    retries: 0,
    tally: null,
    ticket: 0,
    group: '',
    voters: [],
  }),
  initial: 'unsettled',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
  },
  states: {
    unsettled: {
      description: 'Sends no Paxos message while the duplicate id check is running.',
      on: {
        'membership.sighted': {
          description: "Records the peer's cluster, or that it can take part in a bootstrap.",
          actions: ['recordCandidate', 'recordPreferredCluster'],
        },
        'membership.settled': [
          {
            description: 'Resumes the stored cluster.',
            guard: 'hasStoredCluster',
            target: 'formed',
            actions: 'restoreCluster',
          },
          {
            description: 'An observer joins the best cluster that it has found.',
            guard: 'hasPreferredCluster',
            target: 'joining',
            actions: 'joinPreferredCluster',
          },
          {
            description: 'This node may join a cluster, but not create one.',
            guard: 'isObserver',
            target: 'watching',
          },
          { description: 'No cluster is stored.', target: 'groupless' },
        ],
      },
    },
    watching: {
      description: 'Waits for an existing cluster, and takes no part in Paxos.',
      on: {
        'membership.sighted': {
          description: 'A peer already belongs to a cluster: joins it.',
          guard: 'isPeerInCluster',
          target: 'joining',
          actions: 'joinCluster',
        },
      },
    },
    groupless: {
      description: 'Has no cluster, and acts as Paxos proposer, acceptor and learner.',
      initial: 'seeking',
      on: {
        'membership.sighted': [
          {
            description: 'A peer already belongs to a cluster: joins it.',
            guard: 'isPeerInCluster',
            target: 'joining',
            actions: 'joinCluster',
          },
          {
            description: 'Records whether the peer can take part in a bootstrap.',
            actions: 'recordCandidate',
          },
        ],
        'genesis.prepare': {
          description: 'Prepare (phase 1a) with a higher ballot: promises it.',
          guard: 'isHigherBallot',
          target: '.promising',
          actions: ['promise', 'recordRound'],
        },
        'genesis.propose': {
          description: 'Accept request (phase 2a): accepts the proposal.',
          guard: 'isAcceptable',
          target: '.accepting',
          actions: ['accept', 'recordRound'],
        },
        'genesis.promise': {
          description: 'Promise (phase 1b): records the highest round.',
          actions: 'recordRound',
        },
        'genesis.accept': {
          description: 'Accepted (phase 2b): counts the acceptance.',
          actions: ['countAcceptance', 'recordRound'],
        },
      },
      states: {
        seeking: {
          description: 'Discovers peers, and waits for its turn to propose.',
          always: [
            {
              description: 'A majority has accepted: the cluster is chosen.',
              guard: 'isChosen',
              target: '#genesis.joining',
              actions: 'adoptChosenCluster',
            },
            {
              description: 'All expected nodes are present: the lowest id proposes.',
              guard: 'canProposeImmediately',
              target: 'promising',
              actions: 'startBallot',
            },
          ],
          on: {
            'genesis.prepare': [
              {
                description: 'Prepare (phase 1a) with a higher ballot: promises it.',
                guard: 'isHigherBallot',
                target: 'promising',
                actions: ['promise', 'recordRound'],
              },
              {
                description: 'Prepare without a higher ballot: repeats the promise.',
                actions: 'sendPromise',
              },
            ],
            'genesis.propose': [
              {
                description: 'Accept request (phase 2a): accepts the proposal.',
                guard: 'isAcceptable',
                target: 'accepting',
                actions: ['accept', 'recordRound'],
              },
              {
                description: 'Duplicate Accept request: repeats Accepted.',
                guard: 'isAccepted',
                actions: 'sendAccept',
              },
              {
                description: 'Outdated Accept request: repeats the promise.',
                actions: 'sendPromise',
              },
            ],
          },
          after: {
            discovery: [
              {
                description: "Discovery window over: it is this node's turn to propose.",
                guard: 'isOwnTurn',
                target: 'promising',
                actions: 'startBallot',
              },
              {
                description: 'Discovery window over: drops absent nodes and waits.',
                target: 'seeking',
                reenter: true,
                actions: ['removeAbsentNodes', 'countDownExpectation'],
              },
            ],
          },
        },
        promising: {
          description: 'Persists a promise before sending it.',
          entry: 'persistBallot',
          on: {
            'storage.written': [
              { description: 'Ignores the completion of another write.', guard: 'isOtherWrite' },
              {
                description: "This node's own ballot is on disk.",
                guard: 'isOwnBallot',
                target: 'preparing',
                actions: 'countOwnPromise',
              },
              {
                description: 'The promise is on disk: sends Promise (phase 1b).',
                target: 'seeking',
                actions: 'sendPromise',
              },
            ],
          },
        },
        preparing: {
          description: 'Sends Prepare (phase 1a) and collects promises.',
          entry: 'sendPrepare',
          always: {
            description: 'All discovered nodes have promised, and form a quorum.',
            guard: 'hasUnanimousQuorum',
            target: 'accepting',
            actions: 'chooseProposal',
          },
          on: {
            'genesis.promise': [
              {
                description: 'Promise (phase 1b): counts it.',
                guard: 'isForOwnBallot',
                actions: 'countPromise',
              },
              {
                description: 'A higher ballot was promised: abandons this one.',
                guard: 'isHigherBallot',
                target: 'seeking',
                actions: 'recordRound',
              },
            ],
          },
          after: {
            retry: [
              {
                description: 'Prepare timeout: continues with a majority.',
                guard: 'hasQuorum',
                target: 'accepting',
                actions: 'chooseProposal',
              },
              {
                description: 'Last timeout: lets the other nodes propose first.',
                guard: 'isOutOfRetries',
                target: 'seeking',
                actions: ['removeAbsentNodes', 'yieldTurn'],
              },
              {
                description: 'Prepare timeout: sends Prepare again.',
                target: 'preparing',
                reenter: true,
                actions: 'incrementRetries',
              },
            ],
          },
        },
        accepting: {
          description: 'Persists an accepted proposal before announcing it.',
          entry: 'persistBallot',
          on: {
            'storage.written': [
              { description: 'Ignores the completion of another write.', guard: 'isOtherWrite' },
              {
                description: "This node's own proposal is on disk.",
                guard: 'isOwnBallot',
                target: 'proposing',
                actions: 'countOwnAcceptance',
              },
              {
                description: 'The proposal is on disk: sends Accepted (phase 2b).',
                target: 'seeking',
                actions: ['countOwnAcceptance', 'sendAccept'],
              },
            ],
          },
        },
        proposing: {
          description: 'Sends the Accept request (phase 2a) and awaits a majority.',
          entry: ['sendPropose', 'sendAccept'],
          always: {
            description: 'A majority has accepted: the cluster is chosen.',
            guard: 'isChosen',
            target: '#genesis.joining',
            actions: 'adoptChosenCluster',
          },
          on: {
            'genesis.promise': {
              description: 'A higher ballot was promised: abandons this one.',
              guard: 'isHigherBallot',
              target: 'seeking',
              actions: 'recordRound',
            },
          },
          after: {
            retry: [
              {
                description: 'Last timeout: lets the other nodes propose first.',
                guard: 'isOutOfRetries',
                target: 'seeking',
                actions: ['removeAbsentNodes', 'yieldTurn'],
              },
              {
                description: 'Accept timeout: sends the request again.',
                target: 'proposing',
                reenter: true,
                actions: 'incrementRetries',
              },
            ],
          },
        },
      },
    },
    joining: {
      description: 'Persists the cluster name and the initial voters.',
      entry: 'persistCluster',
      on: {
        'storage.written': {
          description: 'The cluster is on disk.',
          guard: 'isOwnWrite',
          target: 'formed',
        },
      },
    },
    formed: {
      description: 'The node belongs to a cluster.',
      entry: 'reportCluster',
      on: {
        'replica.forked': {
          description: "This sole voter's log has forked from that of the cluster.",
          target: 'renaming',
          actions: 'renameCluster',
        },
      },
    },
    renaming: {
      description: 'Persists a new cluster name for the forked log.',
      entry: 'persistCluster',
      on: {
        'storage.written': {
          description: 'The new name is on disk.',
          guard: 'isOwnWrite',
          target: 'renamed',
        },
      },
    },
    renamed: { description: 'The node must restart under the new name.', entry: 'requestRestart' },
  },
});
