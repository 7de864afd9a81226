/**
 * Decides when a member of an application's cluster gives up its store, and starts again as a new
 * process would. Such a cluster has no operator to `recover` it. A member does so when it has been
 * retired, or when its cluster is dead.
 *
 * A cluster counts as dead only if no member in reach has known a leader for longer than an
 * election takes, none has a more recent log than this one, and one of these holds:
 * - This member has no log, so nobody in reach has one.
 * - Too few voters are left for a majority. A voter is lost if its store was in memory and its id
 *   has returned with another store, because an id never runs twice. If it has returned with a more
 *   recent log, the voters may have changed since, and it proves nothing.
 * - The only voter has said in its leave message that its store ends with it.
 *
 * Silence and refused connections prove nothing, so a member with a log that is merely cut off
 * stays. The members with the most recent log leave first, and the others then follow by the same
 * rule. They do not return, because a node that still awaits its log is no evidence of a cluster
 * (`machines/cluster/membership/membership-view.ts`). `runtime/cluster-member/rejoin-watch.ts` runs the machine.
 */
import { assertEvent, assign, emit, setup } from 'xstate';
import type { FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { VIEW_MAX } from '../../../protocol/cluster/membership-messages.ts';
import { VOLATILE_STORE } from '../../../protocol/cluster/roster.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../../collections/immutable-map.ts';
import { isUpToDate, type LogEnd } from '../consensus/quorum.ts';

/** What this member's own log says. */
export interface OwnLog extends LogEnd {
  /** The latest voter set. `isVolatile` is absent for a voter that is not on the roster. */
  readonly voters: readonly (Voter & { readonly isVolatile?: boolean })[];
  readonly isRemoved: boolean;
}

type Announcement = Pick<
  InboundMessageOf<'membership.announce'>,
  'group' | 'store' | 'features' | 'log'
>;

interface Context {
  readonly group: string;
  readonly log: OwnLog;
  /** The live members of this cluster. */
  readonly peers: Pairs<true>;
  /** The last announcement of each id since a leader was last known. */
  readonly announced: Pairs<Announcement>;
  /** True once the only voter has left for good. */
  readonly hasEnded: boolean;
}

export type RejoinCause = 'retired' | 'abandoned';

export type RejoinEvent =
  | FactOf<'genesis.formed' | 'election.elected' | 'election.lost'>
  | FactOf<'membership.joined' | 'membership.left'>
  | InboundMessageOf<'membership.announce' | 'membership.goodbye' | 'detector.beat'>
  | { type: 'log.changed'; log: OwnLog };

/** A member that does not announce its log may be ahead. */
const mayBeAhead = ({ group, log }: Context, peer: Announcement | undefined): boolean =>
  !peer?.log || (peer.group === group && !isUpToDate(log, peer.log));

const hasReturned = (context: Context, { node, store, isVolatile }: OwnLog['voters'][number]) => {
  const returned = valueAt(context.announced, node);
  if (!returned || returned.store === store || mayBeAhead(context, returned)) return false;
  return isVolatile ?? returned.features?.includes(VOLATILE_STORE);
};

/** Emits `rejoin.due` when an application's member must start again with a new store. */
export const rejoinMachine = setup({
  types: {} as {
    context: Context;
    events: RejoinEvent;
    emitted: { type: 'rejoin.due'; cause: RejoinCause };
  },
  delays: { leaderless: lan().electionTimeoutMs + lan().heartbeatTimeoutMs },
  guards: {
    isRemoved: ({ event }) => {
      assertEvent(event, 'log.changed');
      return event.log.isRemoved;
    },
    namesLeader: ({ event }) => {
      assertEvent(event, ['membership.announce', 'detector.beat']);
      return event.leader !== undefined;
    },
    isFromMember: ({ event }) => {
      assertEvent(event, 'membership.announce');
      return event.phase === 'member';
    },
    endsCluster: ({ context, event }) => {
      assertEvent(event, 'membership.goodbye');
      return event.endsCluster === true && event.group === context.group;
    },
    isClusterDead: ({ context }) => {
      const { log, peers, announced } = context;
      if (peers.some(([peer]) => mayBeAhead(context, valueAt(announced, peer)))) return false;
      const lost = log.voters.filter((voter) => hasReturned(context, voter));
      return log.lastIndex === 0 || context.hasEnded || lost.length * 2 >= log.voters.length;
    },
  },
  actions: {
    recordCluster: assign(({ event }) => {
      assertEvent(event, 'genesis.formed');
      return { group: event.group };
    }),
    recordLog: assign(({ event }) => {
      assertEvent(event, 'log.changed');
      return { log: event.log };
    }),
    updatePeers: assign(({ context: { peers }, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      const hasJoined = event.type === 'membership.joined';
      return {
        peers: hasJoined ? withPair(peers, event.peer, true) : withoutPair(peers, event.peer),
      };
    }),
    recordAnnouncement: assign(({ context, event }) => {
      assertEvent(event, 'membership.announce');
      const { from, group, store, features = [], log } = event;
      // The live members announce themselves again.
      const kept = context.announced.length > VIEW_MAX ? [] : context.announced;
      return { announced: withPair(kept, from, { group, store, features, ...(log && { log }) }) };
    }),
    recordEnd: assign({ hasEnded: true }),
    forgetAnnouncements: assign({ announced: [] }),
    report: emit((_, cause: RejoinCause) => ({ type: 'rejoin.due' as const, cause })),
  },
}).createMachine({
  id: 'rejoin',
  description:
    "Restarts an application's member with a new store, if it is retired or its cluster is dead.",
  context: {
    group: '',
    log: { lastIndex: 0, lastTerm: 0, voters: [], isRemoved: false },
    peers: [],
    announced: [],
    hasEnded: false,
  },
  initial: 'joining',
  on: {
    'log.changed': [
      {
        description: "This member's removal is committed.",
        guard: 'isRemoved',
        target: '.retired',
      },
      { description: 'Records the end of the log, and the voters.', actions: 'recordLog' },
    ],
    'membership.joined': { description: 'Adds a peer.', actions: 'updatePeers' },
    'membership.left': { description: 'Removes a peer.', actions: 'updatePeers' },
    'membership.goodbye': {
      description: 'The only voter has left for good.',
      guard: 'endsCluster',
      actions: 'recordEnd',
    },
    'election.elected': { description: 'A leader is known.', target: '.led' },
  },
  states: {
    joining: {
      description: 'The member has no cluster yet.',
      on: {
        'genesis.formed': {
          description: 'The member has joined a cluster.',
          target: 'leaderless',
          actions: 'recordCluster',
        },
      },
    },
    led: {
      description: 'This member leads, or follows a leader.',
      on: {
        'election.lost': { description: 'No leader is known any more.', target: 'leaderless' },
      },
    },
    leaderless: {
      description: 'Collects what the members in reach announce.',
      entry: 'forgetAnnouncements',
      on: {
        'detector.beat': {
          description: 'A peer knows a leader.',
          guard: 'namesLeader',
          target: 'leaderless',
          reenter: true,
        },
        'membership.announce': [
          {
            description: 'A peer knows a leader. If its cluster is another one, the two merge.',
            guard: 'namesLeader',
            target: 'leaderless',
            reenter: true,
          },
          {
            description: "Records the peer's store and log.",
            guard: 'isFromMember',
            actions: 'recordAnnouncement',
          },
        ],
      },
      initial: 'waiting',
      states: {
        waiting: {
          description: 'An election may still succeed.',
          after: {
            leaderless: { description: 'Timeout: no leader was elected.', target: 'overdue' },
          },
        },
        overdue: {
          description: 'Waits for proof that the cluster is dead.',
          always: {
            description: 'No leader can be elected any more.',
            guard: 'isClusterDead',
            target: '#rejoin.abandoned',
          },
        },
      },
    },
    retired: {
      description: 'The cluster refuses this store for ever.',
      type: 'final',
      entry: { type: 'report', params: 'retired' },
    },
    abandoned: {
      description: 'The cluster is dead.',
      type: 'final',
      entry: { type: 'report', params: 'abandoned' },
    },
  },
});
