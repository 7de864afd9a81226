/**
 * Chooses the *time base*: the local time from whose midnight the cycles count
 * (*time-based coordination*, as with the sync reference of NTCIP 1202). Signals thereby stay in step
 * without a leader, and with controllers that are not Greenwave's.
 * `docs/design/time.md` lists the other notions of time.
 *
 * - A follower uses the leader's local time, which comes with each sample of cluster time.
 * - A leader keeps the time that it inherited, so that an election moves no signal. It corrects that
 *   time to the median of the hosts' clocks, if a majority of the live nodes agrees on one
 *   (`time-base-vote.ts`).
 * - A node that loses its leader carries the time on, on its monotonic clock.
 * - A node that has never had the time follows its host's clock, unless that is unset.
 * - A time that no majority has confirmed follows the clock from which it was taken, while that clock
 *   is in reach. A board that boots with an old time thus catches up when GPS sets its clock.
 * - A time that a majority has once *confirmed* prevails over one that none has. So a node that is
 *   elected just after its start inherits the time from its followers.
 *
 * Cycles count in cluster time instead while the leader has no local time, and under a city's
 * corridor plan, whose offsets the gateway computes in it.
 *
 * *Safety* does not depend on this machine. Its offset only selects force-offs, which the signals
 * approach within their minimum and maximum greens. Leases and durations use monotonic clocks.
 *
 * Rejected alternative: letting cluster time follow the local time. Leases need a clock that never
 * jumps, and local time jumps twice a year.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import {
  CLOCK_TOLERANCE_MS,
  DAY_MS,
  type LocalClock,
  type TimeSource,
} from '../../../protocol/cluster/time-base.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import { lookUp, withKey, withoutKey } from '../../collections/immutable-map.ts';
import { hasCorridorPlan } from '../commands/plan-ids.ts';
import { applyEventToState } from '../replicated-state/apply-command.ts';
import { skipReplay } from '../replicated-state/log-replay.ts';
import {
  applyZoneChange,
  computeMidnightOffsetMs,
  computeUtcErrorMs,
  correct,
  fromClusterTime,
  isWithin,
  utcAheadOf,
} from './local-time.ts';
import { OWN_CLOCK, type TimeBase, voteOnTimeBase } from './time-base-vote.ts';

/** How long a starting node waits for a leader's time before it uses its host's clock. */
const LEADER_WAIT_MS = 10_000;
/** A follower carries the time on if this many requests for it get no response. */
const MISSED_SYNCS_MAX = 5;
/** A peer's clock is recorded again only if it has moved by more than this. */
const READING_STEP_MS = 50;
const SAMPLE_TIMER = 'timebase:sample';

export interface TimebaseInput {
  readonly timing: Timing;
  /** False if the node's intersection runs its own program under every plan. */
  readonly followsPlan: boolean;
  /** The state at the end of the stored log. */
  readonly state: State;
  readonly storedEnd?: LogPosition;
}

type Published = Omit<FactOf<'timebase.changed'>, 'type' | 'at'>;

export interface Context extends TimebaseInput, TimeBase {
  readonly source: TimeSource | null;
  /** Cluster time minus the node's clock, or null while cluster time is unknown. */
  readonly clusterOffsetMs: number | null;
  readonly syncedAtMs: number;
  /** A former leader still answers requests for the time, but no longer corrects it. */
  readonly hasLeader: boolean;
  /** This host's clock, or null if it is unset. */
  readonly host: LocalClock | null;
  /** The clock of each live peer. It is null unless the peer has reported it to this leader. */
  readonly peers: Readonly<Record<string, LocalClock | null>>;
  readonly published: Published | null;
}

export type Events =
  | InboundMessageOf<'timekeeper.ask'>
  | FactOf<'timekeeper.synced' | 'election.elected' | 'election.lost'>
  | FactOf<'membership.joined' | 'membership.left'>
  | FactOf<'clock.due' | 'clock.sampled' | 'clock.jumped'>
  | FactOf<'replica.committed' | 'replica.restored' | 'contract.changed'>;

const describeTimeBase = (context: Context, source: TimeSource, atMs: number): Published => {
  const { local, clusterOffsetMs, state, followsPlan } = context;
  const sinceMidnightMs = local && computeMidnightOffsetMs(local, atMs);
  const isCorridor = hasCorridorPlan(state);
  const planOffsetMs = (isCorridor ? null : sinceMidnightMs) ?? clusterOffsetMs;
  const ownMs = isCorridor && followsPlan ? null : sinceMidnightMs;
  const offsetMs = ownMs ?? clusterOffsetMs;
  return {
    source,
    ...(local && { local, isConfirmed: context.isConfirmed }),
    ...(offsetMs !== null && { offsetMs }),
    ...(ownMs !== null && { midnightMs: DAY_MS - ownMs }),
    ...(planOffsetMs !== null && { planOffsetMs }),
  };
};

/** Returns the clock that a peer's request reports, relative to this leader's clock. */
const readPeerClock = (
  { clusterOffsetMs }: Context,
  { host }: InboundMessageOf<'timekeeper.ask'>,
): LocalClock | null => fromClusterTime(host, clusterOffsetMs ?? 0);

/**
 * Keeps the time base, and emits `timebase.changed` with the offset in which the cycles
 * count. Its input has the timing parameters and the state at the end of the stored log.
 */
export const timebaseMachine = setup({
  types: {} as { input: TimebaseInput; context: Context; events: Events; emitted: Emitted },
  delays: { leaderWait: LEADER_WAIT_MS },
  guards: {
    isOwnClock: ({ event }) => {
      assertEvent(event, 'timekeeper.synced');
      return event.isOwn;
    },
    isLeaderClock: not('isOwnClock'),
    hasLeader: ({ context }) => context.hasLeader,
    hasTimeToCarry: ({ context: { local, takenFrom } }) =>
      local !== null && takenFrom !== OWN_CLOCK,
    isLeaderSilent: ({ context: { syncedAtMs, timing }, event }) =>
      event.at - syncedAtMs > MISSED_SYNCS_MAX * timing.timeSyncMs,
    hasOnlyPeerConfirmedTime: ({ context, event }) => {
      assertEvent(event, 'timekeeper.ask');
      return !context.isConfirmed && !!event.local && Object.hasOwn(context.peers, event.from);
    },
    /** Observers are no peers, so their clocks do not count. */
    hasPeerClockMoved: ({ context, event }) => {
      assertEvent(event, 'timekeeper.ask');
      const [known, reported] = [lookUp(context.peers, event.from), readPeerClock(context, event)];
      if (known === undefined) return false;
      return known && reported ? !isWithin(known, reported, READING_STEP_MS) : known !== reported;
    },
  },
  actions: {
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const current = skipReplay(event, context.storedEnd);
      return current ? { state: applyEventToState(context.state, current) } : {};
    }),
    updatePeers: assign(({ context: { peers }, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      const isLive = event.type === 'membership.joined';
      return { peers: isLive ? withKey(peers, event.peer, null) : withoutKey(peers, event.peer) };
    }),
    /** Asks for the host's clock, and whether its rules change the zone of the time in use. */
    requestSample: emit(({ context: { local } }) => ({
      type: 'clock.sampleRequested' as const,
      ...(local && { utcAheadMs: utcAheadOf(local) }),
    })),
    /** Keeps the time in use through a change of daylight saving time. */
    recordSample: enqueueActions(({ context: { local, timing }, event, enqueue }) => {
      assertEvent(event, 'clock.sampled');
      const { host = null, zoneChange, at } = event;
      enqueue.assign({ host, local: local && applyZoneChange(local, zoneChange) });
      enqueue.emit({ type: 'clock.wake', id: SAMPLE_TIMER, atMs: at + timing.timeSyncMs });
    }),
    followHost: assign(({ context: { local, host } }) =>
      host ? { local: correct(local, host), takenFrom: OWN_CLOCK } : {},
    ),
    followLeader: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.synced');
      const { offsetMs, local, isConfirmed = false, at } = event;
      return {
        source: 'leader' as const,
        clusterOffsetMs: offsetMs,
        syncedAtMs: at,
        ...((isConfirmed || !context.isConfirmed) && {
          local: fromClusterTime(local, offsetMs),
          isConfirmed,
          takenFrom: null,
        }),
      };
    }),
    beginTerm: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.synced');
      const peers = Object.fromEntries(Object.keys(context.peers).map((peer) => [peer, null]));
      return { source: null, clusterOffsetMs: event.offsetMs, peers };
    }),
    /**
     * A new leader selects a plan before any peer has reported its clock. The timestamps of their
     * messages are coarser, but already reveal a time that is far off.
     */
    checkInheritedTime: assign(({ context: { local, isConfirmed, peers }, event }) => {
      assertEvent(event, 'clock.sampled');
      const { district: majority } = event;
      const isRight = local && majority && computeUtcErrorMs(local, majority) <= CLOCK_TOLERANCE_MS;
      if (!majority || isRight) return {};
      // The majority time of a leader without peers is only its own clock.
      const hasPeers = Object.keys(peers).length > 0;
      return { local: majority, isConfirmed: isConfirmed && hasPeers, takenFrom: null };
    }),
    recordPeerClock: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.ask');
      return { peers: withKey(context.peers, event.from, readPeerClock(context, event)) };
    }),
    inheritFromPeer: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.ask');
      const local = fromClusterTime(event.local, context.clusterOffsetMs ?? 0);
      return local ? { local, isConfirmed: true, takenFrom: null } : {};
    }),
    correctByMajority: assign(({ context: { host, peers, state, ...base } }) =>
      voteOnTimeBase(base, {
        host,
        peers,
        memberCount: state.members.length,
      }),
    ),
    /** The monotonic clock stood still while the host was suspended, and the time of day did not. */
    addSuspension: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'clock.jumped');
      if (!context.local) return;
      const local = { ...context.local, aheadMs: context.local.aheadMs + event.byMs };
      enqueue.assign({ local });
      // Daylight saving time may have begun or ended meanwhile.
      enqueue.emit({
        type: 'clock.sampleRequested',
        utcAheadMs: utcAheadOf(local),
        suspendedMs: event.byMs,
      });
    }),
    recordLeader: assign({ hasLeader: true }),
    recordLeaderLoss: assign({ hasLeader: false }),
    setSource: assign((_, params: { source: TimeSource }) => params),
    publish: enqueueActions(({ context, event, enqueue }) => {
      if (context.source === null) return;
      const published = describeTimeBase(context, context.source, event.at);
      if (canonicalJson(published) === canonicalJson(context.published)) return;
      enqueue.assign({ published });
      enqueue.emit({ type: 'timebase.changed', ...published });
    }),
  },
}).createMachine({
  id: 'timebase',
  description: 'Chooses the local time from whose midnight the cycles count.',
  context: ({ input }) => ({
    ...input,
    source: null,
    local: null,
    isConfirmed: false,
    takenFrom: null,
    clusterOffsetMs: null,
    syncedAtMs: 0,
    hasLeader: false,
    host: null,
    peers: {},
    published: null,
  }),
  initial: 'waiting',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'replica.committed': {
      description: 'Applies an entry, which may change the clock in which cycles count.',
      actions: ['applyEntry', 'publish'],
    },
    'replica.restored': {
      description: 'Restores the state from a snapshot.',
      actions: ['applyEntry', 'publish'],
    },
    'membership.joined': { description: 'Records that the peer is live.', actions: 'updatePeers' },
    'membership.left': { description: 'Records that the peer has left.', actions: 'updatePeers' },
    'election.elected': { description: 'A leader is known.', actions: 'recordLeader' },
    'election.lost': { description: 'No leader is known any more.', actions: 'recordLeaderLoss' },
    'clock.due': { description: "Samples the host's clock.", actions: 'requestSample' },
    'clock.sampled': {
      description: "Records the host's clock, and notices midnight and daylight saving time.",
      actions: ['recordSample', 'publish'],
    },
    'timekeeper.synced': [
      {
        description: 'This node is the leader.',
        guard: 'isOwnClock',
        target: '.inheriting',
        actions: 'beginTerm',
      },
      {
        description: "Uses the leader's time.",
        guard: 'hasLeader',
        target: '.following',
        actions: ['followLeader', 'publish'],
      },
    ],
  },
  states: {
    waiting: {
      description: 'Waits for the time of a leader.',
      after: {
        leaderWait: { description: 'No leader has given the time.', target: 'onHostClock' },
      },
    },
    following: {
      description: "Uses the leader's local time.",
      entry: 'requestSample',
      on: {
        'timekeeper.synced': {
          description: "Updates the leader's time.",
          guard: 'isLeaderClock',
          actions: ['followLeader', 'publish'],
        },
        'clock.sampled': [
          {
            description: 'The leader has stopped answering.',
            guard: 'isLeaderSilent',
            target: 'leaderless',
            actions: 'recordSample',
          },
          { description: "Records the host's clock.", actions: ['recordSample', 'publish'] },
        ],
        'election.lost': {
          description: 'No leader is known any more.',
          target: 'leaderless',
          actions: 'recordLeaderLoss',
        },
        'clock.jumped': {
          description: 'The host was suspended.',
          target: 'leaderless',
          actions: 'addSuspension',
        },
      },
    },
    inheriting: {
      description: 'The new leader checks the time that it has inherited.',
      entry: 'requestSample',
      on: {
        'clock.sampled': {
          description: 'Keeps that time, unless it is far from the majority time.',
          target: 'leading',
          actions: ['recordSample', 'checkInheritedTime', 'correctByMajority'],
        },
      },
    },
    leading: {
      description: "Keeps the time base, and corrects it by the hosts' clocks.",
      entry: [{ type: 'setSource', params: { source: 'leader' } }, 'publish'],
      on: {
        'clock.sampled': {
          description: "Compares the time with the hosts' clocks.",
          actions: ['recordSample', 'correctByMajority', 'publish'],
        },
        'timekeeper.ask': [
          {
            description: "Inherits a peer's time, which a majority has confirmed.",
            guard: 'hasOnlyPeerConfirmedTime',
            actions: ['recordPeerClock', 'inheritFromPeer', 'publish'],
          },
          {
            description: "Records a peer's clock.",
            guard: 'hasPeerClockMoved',
            actions: 'recordPeerClock',
          },
        ],
        'election.lost': {
          description: 'This node has stepped down.',
          target: 'leaderless',
          actions: 'recordLeaderLoss',
        },
        'clock.jumped': {
          description: 'The host was suspended.',
          target: 'leaderless',
          actions: 'addSuspension',
        },
      },
    },
    leaderless: {
      description: "Chooses between the last leader's time and the host's clock.",
      always: [
        {
          description: 'The last leader had a local time.',
          guard: 'hasTimeToCarry',
          target: 'carrying',
        },
        { description: "It had none, or only this host's.", target: 'onHostClock' },
      ],
    },
    carrying: {
      description: "Continues the last leader's time on the monotonic clock.",
      entry: [{ type: 'setSource', params: { source: 'carried' } }, 'publish'],
      on: {
        'clock.jumped': {
          description: 'The host was suspended.',
          actions: ['addSuspension', 'publish'],
        },
      },
    },
    onHostClock: {
      description: "Follows the host's clock, once that is set.",
      entry: [{ type: 'setSource', params: { source: 'host' } }, 'requestSample'],
      on: {
        'clock.sampled': {
          description: "Follows the host's clock.",
          actions: ['recordSample', 'followHost', 'publish'],
        },
      },
    },
  },
});
