/**
 * Checks on the leader that the cluster can make progress. Raft's CheckQuorum (dissertation, section
 * 6.2) is not enough here, because heartbeats are datagrams, whereas commands, acknowledgements and
 * snapshots use TCP and the disk. This machine emits `progress.stalled`, on which the leader steps
 * down, in two cases:
 *
 * - The leader exchanges TCP messages with no majority of the voters. A follower's periodic time
 *   request proves one direction, and the transport reports a failure of the other, so a healthy
 *   cluster sends nothing extra. That is why time requests do not travel in heartbeats. A peer for
 *   which either is in doubt is probed until it responds.
 * - Entries stay uncommitted, for example because the leader's disk hangs. The timeout doubles each
 *   time that it expires, so that a cluster in which every disk is slow still keeps a leader.
 *
 * It also reports a peer whose heartbeats never arrive, which the failure detector keeps as a member
 * because it acknowledges probes over TCP.
 *
 * An election uses paths that a leader never does: a datagram from the candidate to each voter, and
 * TCP back. So a voter that does not lead checks both protocols with the other voters in rounds, and
 * reports a broken path in the same way. Such a report has no effect on elections or membership. A
 * round uses probes, to which every node responds. Followers in a star or a ring multicast no
 * heartbeats, so there the probe asks for one, and an ack that promises none ends the check.
 *
 * Safety is not affected, because a leader may step down at any time. In a large cluster only the
 * voters are checked: the heartbeats of the others use TCP, so the failure detector covers them.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { Topology } from '../../../protocol/cluster/membership-messages.ts';
import type { Send } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../../collections/immutable-map.ts';
import { isMajority } from './quorum.ts';

/** Number of checks without a time request after which a peer is probed. */
const SILENT_CHECKS_MAX = 3;
/**
 * Number of checks after which a peer is unreachable. The probes span two failure timeouts, so a
 * dead peer has left the member list by then, and both sides have had time to reconnect.
 */
const UNREACHABLE_CHECKS = SILENT_CHECKS_MAX + 6;
/** Least number of check intervals between two rounds of a follower. */
const ROUND_CHECKS_MIN = 20;
/** With more voters, rounds are rarer, so that probes stay below a tenth of a follower's messages. */
const ROUND_CHECKS_PER_VOTER = 4;
/** Number of times that the commit timeout may double. */
const BACKOFF_MAX = 3;

export interface ProgressInput {
  readonly id: string;
  readonly timing: Timing;
}

export interface Context extends ProgressInput {
  /** This node's address, as `HOST:PORT`. */
  readonly host: string;
  /** The address of each live peer, as `HOST:PORT`. */
  readonly hosts: Pairs<string>;
  readonly voters: readonly Voter[];
  readonly leader: string | null;
  readonly topology: Topology;
  /** For each checked peer, the number of checks since TCP was last known to work. */
  readonly missedChecks: Pairs<number>;
  /** For each peer that TCP reaches, the number of checks since its last heartbeat. */
  readonly checksSinceBeat: Pairs<number>;
  readonly commit: number;
  /** Number of times that the commit timeout has expired. */
  readonly timeouts: number;
}

export type Events =
  | InboundMessageOf<'timekeeper.ask' | 'detector.alive' | 'detector.beat'>
  | FactOf<'wire.opened' | 'wire.lost' | 'membership.joined' | 'membership.left'>
  | FactOf<'election.elected' | 'election.lost' | 'contract.changed'>
  | FactOf<'replica.configured' | 'replica.appended' | 'detector.topologyChanged'>;

const formatAddress = ({ host, port }: { host: string; port: number }): string => `${host}:${port}`;

const isUnreachable = ({ missedChecks }: Context, peer: string): boolean =>
  (valueAt(missedChecks, peer) ?? 0) >= UNREACHABLE_CHECKS;

const listUnreachableVoters = (context: Context): string[] =>
  context.voters.map(({ node }) => node).filter((node) => isUnreachable(context, node));

const formatUnreachableVoters = (context: Context): string =>
  listUnreachableVoters(context)
    .map((node) => `${node} at ${valueAt(context.hosts, node)}`)
    .join(', ');

const hasVote = ({ voters }: Context, peer: string): boolean =>
  voters.some(({ node }) => node === peer);

/** In a ring, the leader checks only the voters, and receives their heartbeats over TCP. */
const checksAllPeers = ({ topology }: Context): boolean => topology !== 'ring';

const awaitsBeat = ({ checksSinceBeat }: Context, peer: string): boolean =>
  valueAt(checksSinceBeat, peer) !== undefined;

/** The leader checks its peers all the time, and a follower only those that are in doubt. */
const isChecked = (context: Context, peer: string): boolean =>
  context.leader === context.id
    ? checksAllPeers(context) || hasVote(context, peer) || isUnreachable(context, peer)
    : valueAt(context.missedChecks, peer) !== undefined;

/** A peer that is about to be reported for TCP is not also reported for UDP. */
const expectsBeats = (context: Context, peer: string): boolean =>
  (context.leader === context.id ? checksAllPeers(context) : awaitsBeat(context, peer)) &&
  (valueAt(context.missedChecks, peer) ?? 0) < UNREACHABLE_CHECKS - 1;

const withProbing = (missedChecks: Pairs<number>, peer: string): Pairs<number> =>
  withPair(missedChecks, peer, Math.max(valueAt(missedChecks, peer) ?? 0, SILENT_CHECKS_MAX + 1));

const wantsBeat = (context: Context, peer: string): boolean =>
  context.topology !== 'mesh' &&
  context.leader !== context.id &&
  peer !== context.leader &&
  awaitsBeat(context, peer);

const buildProbe = (context: Context, to: string): Send => ({
  type: 'wire.send',
  to,
  message: { type: 'detector.probe', ...(wantsBeat(context, to) && { wantsBeat: true }) },
});

const lacksBeats = ({ checksSinceBeat }: Context, peer: string): boolean =>
  (valueAt(checksSinceBeat, peer) ?? 0) >= UNREACHABLE_CHECKS;

const isCommitted = ({ commit, index, hasUnflushed }: FactOf<'replica.appended'>): boolean =>
  commit >= index && !hasUnflushed;

const computeCommitTimeoutMs = ({ timing, timeouts }: Context): number =>
  2 * timing.electionTimeoutMs * 2 ** Math.min(timeouts, BACKOFF_MAX);

/**
 * Detects a leader that cannot commit although its heartbeats arrive. Emits `progress.stalled` for
 * the leader itself. On every voter, emits `progress.unreachable` and `progress.cleared` for peers.
 */
export const progressMachine = setup({
  types: {} as { input: ProgressInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    checkInterval: ({ context }) => context.timing.heartbeatTimeoutMs / 3,
    roundInterval: ({ context: { voters, timing } }) =>
      Math.max(ROUND_CHECKS_MIN, ROUND_CHECKS_PER_VOTER * voters.length) *
      (timing.heartbeatTimeoutMs / 3),
    commitTimeout: ({ context }) => computeCommitTimeoutMs(context),
  },
  guards: {
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    /** A time request proves only one direction, so it does not count while a peer is probed. */
    isSenderTrusted: ({ context, event }) => {
      assertEvent(event, 'timekeeper.ask');
      return (valueAt(context.missedChecks, event.from) ?? 0) <= SILENT_CHECKS_MAX;
    },
    isBeatAwaited: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return awaitsBeat(context, event.from);
    },
    /** Another implementation may ignore the request for a heartbeat. */
    isBeatDeclined: ({ context, event }) => {
      assertEvent(event, 'detector.alive');
      return wantsBeat(context, event.from) && event.hasSentBeat !== true;
    },
    isVoter: ({ context }) => hasVote(context, context.id),
    /** The leader checks its own connections. */
    isLinkBetweenFollowers: ({ context, event }) => {
      assertEvent(event, 'wire.lost');
      const { id, leader, hosts } = context;
      return (
        hasVote(context, id) && event.peer !== leader && valueAt(hosts, event.peer) !== undefined
      );
    },
    hasDoubts: ({ context }) => context.missedChecks.length + context.checksSinceBeat.length > 0,
    lacksReachableQuorum: ({ context }) => {
      const { id, hosts, voters } = context;
      const live = voters.filter(({ node }) => node === id || valueAt(hosts, node) !== undefined);
      const unreachable = listUnreachableVoters(context);
      return unreachable.length > 0 && !isMajority(live.length - unreachable.length, context);
    },
    hasUncommittedEntries: ({ event }) => {
      assertEvent(event, 'replica.appended');
      return !isCommitted(event);
    },
    isLogCommitted: ({ event }) => {
      assertEvent(event, 'replica.appended');
      return isCommitted(event);
    },
    hasCommitAdvanced: ({ context, event }) => {
      assertEvent(event, 'replica.appended');
      return event.commit > context.commit;
    },
  },
  actions: {
    addPeer: assign(({ context, event }) => {
      assertEvent(event, 'membership.joined');
      return { hosts: withPair(context.hosts, event.peer, formatAddress(event)) };
    }),
    removePeer: assign(({ context, event }) => {
      assertEvent(event, 'membership.left');
      return { hosts: withoutPair(context.hosts, event.peer) };
    }),
    resetPeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, [
        'timekeeper.ask',
        'detector.alive',
        'membership.left',
        'election.elected',
      ]);
      const peer =
        event.type === 'membership.left'
          ? event.peer
          : event.type === 'election.elected'
            ? event.leader
            : event.from;
      if (isUnreachable(context, peer)) enqueue.emit({ type: 'progress.cleared', peer });
      enqueue.assign({ missedChecks: withoutPair(context.missedChecks, peer) });
    }),
    resetAllPeers: enqueueActions(({ context, enqueue }) => {
      for (const [peer] of context.hosts) {
        if (!isUnreachable(context, peer) && !lacksBeats(context, peer)) continue;
        enqueue.emit({ type: 'progress.cleared', peer });
      }
      enqueue.assign({ missedChecks: [], checksSinceBeat: [] });
    }),
    resetBeats: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['detector.beat', 'detector.alive', 'membership.left']);
      const peer = event.type === 'membership.left' ? event.peer : event.from;
      if (lacksBeats(context, peer)) enqueue.emit({ type: 'progress.cleared', peer });
      enqueue.assign({ checksSinceBeat: withoutPair(context.checksSinceBeat, peer) });
    }),
    checkBeats: enqueueActions(({ context, enqueue }) => {
      const checksSinceBeat: [string, number][] = [];
      for (const [peer, host] of context.hosts) {
        if (!expectsBeats(context, peer)) {
          if (lacksBeats(context, peer)) enqueue.emit({ type: 'progress.cleared', peer });
          continue;
        }
        const checks = (valueAt(context.checksSinceBeat, peer) ?? 0) + 1;
        checksSinceBeat.push([peer, Math.min(checks, UNREACHABLE_CHECKS)]);
        if (checks !== UNREACHABLE_CHECKS) continue;
        const reason = `${host} responds over TCP, but its UDP heartbeats do not reach ${context.host}; check the firewalls of both hosts`;
        enqueue.emit({ type: 'progress.unreachable', peer, reason });
      }
      enqueue.assign({ checksSinceBeat });
    }),
    startProbing: assign(({ context: { missedChecks }, event }) => {
      assertEvent(event, 'wire.lost');
      return { missedChecks: withProbing(missedChecks, event.peer) };
    }),
    startRound: assign(({ context }) => {
      let { missedChecks, checksSinceBeat } = context;
      for (const [peer] of context.hosts.filter(([id]) => hasVote(context, id))) {
        if (peer !== context.leader) missedChecks = withProbing(missedChecks, peer);
        if (!awaitsBeat(context, peer)) checksSinceBeat = withPair(checksSinceBeat, peer, 0);
      }
      return { missedChecks, checksSinceBeat };
    }),
    /** Asks again for the heartbeats that a peer owes, although it has acknowledged the probe. */
    requestBeats: enqueueActions(({ context, enqueue }) => {
      for (const [peer] of context.checksSinceBeat) {
        if (wantsBeat(context, peer) && !isChecked(context, peer))
          enqueue.emit(buildProbe(context, peer));
      }
    }),
    recordLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader };
    }),
    clearLeader: assign({ leader: null }),
    checkPeers: enqueueActions(({ context, enqueue }) => {
      const missedChecks: [string, number][] = [];
      for (const [peer, host] of context.hosts.filter(([id]) => isChecked(context, id))) {
        const missed = (valueAt(context.missedChecks, peer) ?? 0) + 1;
        missedChecks.push([peer, Math.min(missed, UNREACHABLE_CHECKS)]);
        if (missed > SILENT_CHECKS_MAX) enqueue.emit(buildProbe(context, peer));
        if (missed !== UNREACHABLE_CHECKS) continue;
        // Both ends give the same reason, so that it is shown once.
        const ends = [host, context.host].sort().join(' and ');
        const reason = `both nodes run, but TCP between ${ends} fails; check the firewalls of both hosts, and the MTU`;
        enqueue.emit({ type: 'progress.unreachable', peer, reason });
      }
      enqueue.assign({ missedChecks });
    }),
    recordCommit: assign(({ event }) => {
      assertEvent(event, 'replica.appended');
      return { commit: event.commit };
    }),
    reportUnreachableQuorum: emit(({ context }) => ({
      type: 'progress.stalled' as const,
      reason: `TCP between ${context.host} and the voters ${formatUnreachableVoters(context)} fails; check the firewalls`,
    })),
    reportCommitTimeout: enqueueActions(({ context, enqueue }) => {
      const reason = `no entry was committed for ${computeCommitTimeoutMs(context)} ms; check the disks, and the network of ${context.host}`;
      enqueue.emit({ type: 'progress.stalled', reason });
      enqueue.assign({ timeouts: context.timeouts + 1 });
    }),
  },
}).createMachine({
  id: 'progress',
  description: 'Makes a leader step down if it cannot commit, and reports unreachable peers.',
  context: ({ input: { id, timing } }) => ({
    id,
    timing,
    host: id,
    hosts: [],
    voters: [],
    leader: null,
    topology: 'mesh',
    missedChecks: [],
    checksSinceBeat: [],
    commit: 0,
    timeouts: 0,
  }),
  initial: 'following',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'wire.opened': {
      description: "Records this node's address.",
      actions: assign({ host: ({ event }) => formatAddress(event) }),
    },
    'detector.topologyChanged': {
      description: 'Records whose heartbeats arrive without a request.',
      actions: assign({ topology: ({ event }) => event.topology }),
    },
    'replica.configured': {
      description: 'Records the voter set.',
      actions: assign({ voters: ({ event }) => event.voters }),
    },
    'membership.joined': { description: "Records the peer's address.", actions: 'addPeer' },
    'membership.left': {
      description: 'Removes the peer and clears any report about it.',
      actions: ['resetPeer', 'resetBeats', 'removePeer'],
    },
  },
  states: {
    following: {
      description: 'A voter checks the paths that the next election will use.',
      type: 'parallel',
      entry: ['resetAllPeers', 'clearLeader'],
      on: {
        'election.elected': [
          {
            description: 'This node was elected leader.',
            guard: 'isSelfElected',
            target: 'leading',
          },
          {
            description: 'Leaves the check of TCP to the new leader.',
            actions: ['recordLeader', 'resetPeer'],
          },
        ],
        'election.lost': { description: 'No leader is known.', actions: 'clearLeader' },
        'wire.lost': {
          description: 'A connection to a follower has failed: starts probing it.',
          guard: 'isLinkBetweenFollowers',
          actions: 'startProbing',
        },
      },
      states: {
        rounds: {
          description: 'When the paths to the other voters are checked.',
          initial: 'waiting',
          states: {
            waiting: {
              description: 'Waits for the next round.',
              after: {
                roundInterval: [
                  {
                    description: 'Round interval: doubts the path to each voter.',
                    guard: 'isVoter',
                    target: 'waiting',
                    reenter: true,
                    actions: 'startRound',
                  },
                  {
                    description: 'Round interval: a learner checks nothing.',
                    target: 'waiting',
                    reenter: true,
                  },
                ],
              },
            },
          },
        },
        paths: {
          description: 'Whether TCP and UDP reach the other voters.',
          initial: 'confirmed',
          states: {
            confirmed: {
              description: 'No path is in doubt.',
              always: { description: 'A path is in doubt.', guard: 'hasDoubts', target: 'probing' },
            },
            probing: {
              description: 'Waits for an ack and a heartbeat from each peer in doubt.',
              on: {
                'detector.alive': [
                  {
                    description: 'An ack from a peer that sends no heartbeat on request.',
                    guard: 'isBeatDeclined',
                    actions: ['resetPeer', 'resetBeats'],
                  },
                  {
                    description: 'An ack shows that TCP works in both directions.',
                    actions: 'resetPeer',
                  },
                ],
                'detector.beat': {
                  description: 'A heartbeat shows that UDP from the peer works.',
                  guard: 'isBeatAwaited',
                  actions: 'resetBeats',
                },
              },
              after: {
                checkInterval: [
                  {
                    description: 'Check interval: probes or reports silent peers.',
                    guard: 'hasDoubts',
                    target: 'probing',
                    reenter: true,
                    actions: ['checkBeats', 'checkPeers', 'requestBeats'],
                  },
                  { description: 'Check interval: every peer has responded.', target: 'confirmed' },
                ],
              },
            },
          },
        },
      },
    },
    leading: {
      description: 'The leader checks its connections and its commit index.',
      entry: ['resetAllPeers', assign({ leader: ({ context }) => context.id })],
      type: 'parallel',
      on: {
        'election.lost': { description: 'This node has stepped down.', target: 'following' },
        'timekeeper.ask': {
          description: 'A time request shows that TCP from the peer works.',
          guard: 'isSenderTrusted',
          actions: 'resetPeer',
        },
        'detector.alive': {
          description: 'An ack shows that TCP works in both directions.',
          actions: 'resetPeer',
        },
        'detector.beat': {
          description: 'A heartbeat shows that UDP from the peer works.',
          guard: 'isBeatAwaited',
          actions: 'resetBeats',
        },
        'wire.lost': {
          description: 'A connection has failed: starts probing the peer.',
          actions: 'startProbing',
        },
      },
      states: {
        connections: {
          description: 'Whether TCP and UDP reach each peer.',
          initial: 'checking',
          states: {
            checking: {
              description: 'Probes the peers for which TCP is in doubt.',
              after: {
                checkInterval: [
                  {
                    description: 'Check interval: TCP reaches no majority of voters.',
                    guard: 'lacksReachableQuorum',
                    target: '#progress.following',
                    actions: 'reportUnreachableQuorum',
                  },
                  {
                    description: 'Check interval: probes or reports silent peers.',
                    target: 'checking',
                    reenter: true,
                    actions: ['checkBeats', 'checkPeers'],
                  },
                ],
              },
            },
          },
        },
        log: {
          description: 'Whether entries are committed in time.',
          initial: 'committed',
          states: {
            committed: {
              description: 'Every entry is committed.',
              on: {
                'replica.appended': {
                  description: 'An entry awaits its commit.',
                  guard: 'hasUncommittedEntries',
                  target: 'committing',
                },
              },
            },
            committing: {
              description: 'The commit index must advance before the timeout.',
              entry: 'recordCommit',
              on: {
                'replica.appended': [
                  {
                    description: 'The last entry is committed.',
                    guard: 'isLogCommitted',
                    target: 'committed',
                  },
                  {
                    description: 'The commit index advanced: resets the timeout.',
                    guard: 'hasCommitAdvanced',
                    target: 'committing',
                    reenter: true,
                  },
                ],
              },
              after: {
                commitTimeout: {
                  description: 'Commit timeout: makes the leader step down.',
                  target: '#progress.following',
                  actions: 'reportCommitTimeout',
                },
              },
            },
          },
        },
      },
    },
  },
});
