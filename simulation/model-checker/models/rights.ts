/**
 * Timed models of right-of-way leases, which the leader grants to allow a signal group to show
 * green. Two nodes control conflicting signal groups at one intersection. Each node runs the real
 * machines for clock synchronisation (`timekeeper`), lease scheduling (`schedule`) and lamp control
 * (`holder`). Clocks drift apart, greens stay on when their node crashes, and the leader changes.
 * The log is a single list whose entries reach each node after a delay, and a leader can be elected
 * at any time (`oracle-log.ts`). The lamp driver shows the last sequence that it received
 * (`lamp-model.ts`). One clock defines the length of a tick, and the other drifts from it at the
 * maximum relative rate. The lamps are checked at every instant between two ticks, not only at
 * transitions.
 * The models do not cover two separate clusters, the waiting period after a node joins a cluster,
 * or clock jumps.
 */

import { timekeeperMachine } from '../../../machines/cluster/consensus/timekeeper.ts';
import {
  holderMachine,
  type Context as Leaseholder,
} from '../../../machines/signals/shared-intersection/holder.ts';
import { scheduleMachine } from '../../../machines/signals/shared-intersection/schedule.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { Bounds } from '../fault-budget.ts';
import type { Model, StateSpaceSize } from '../model.ts';
import { type NodeSetup, type NodeView, storeOf } from '../node-model.ts';
import { CLUSTER_ID, votersOf } from './election.ts';
import {
  createLampEnvironment,
  intervalsOverlap,
  type Lamps,
  type LitIntervals,
  litWithin,
  overrideWithin,
  withIntergreens,
} from './lamp-model.ts';
import { createOracleLog, logMachine } from './oracle-log.ts';

const TICK_MS = 2000;
const LATENESS_MAX_MS = 0;
/**
 * How far in advance the leader schedules green intervals. This horizon is long enough for two
 * greens. The first green can start after the start-up red interval even if node `b` sends no
 * further messages.
 */
const HORIZON_MS = 8500;
const CLOCK_BOUND_MS = 1000;
/**
 * Offset of each lamp driver's clock from its node's clock. The two drivers are offset in opposite
 * directions.
 */
const SKEW_MS = 500;
/** Maximum number of commands in flight at the same time. */
const REQUESTS_IN_FLIGHT_MAX = 1;
const timing = {
  ...lan(),
  heartbeatTimeoutMs: 1000,
  electionTimeoutMs: 1000,
  retryMs: 2000,
  clockBoundMsMax: CLOCK_BOUND_MS,
  rightHorizonMs: HORIZON_MS,
  clockDriftPpmMax: 26_000,
};

const AMBER_S = 0.5;
const nodes = ['a', 'b'];
const [WEST, NORTH] = ['west', 'north'];

/**
 * Creates an intersection at which the west and north signal groups conflict. With `turns`, the
 * west group is a turning movement that is protected in its own stage and yields to the north group
 * in the next stage.
 */
const createIntersection = ({ maxGreenS, turns = false, gapS }: Options): Intersection => {
  const group = (id: string): Group => ({
    id,
    kind: 'vehicle',
    minGreenS: 1,
    maxGreenS,
    amberS: AMBER_S,
    redClearanceS: 0,
  });
  return {
    id: 'x',
    position: [0, 0],
    nodes: { [WEST]: 'a', [NORTH]: 'b' },
    groups: [group(WEST), group(NORTH)],
    conflicts: [[WEST, NORTH]],
    yields: turns ? [[WEST, NORTH]] : [],
    ...(gapS !== undefined && { intergreensS: { [WEST]: { [NORTH]: AMBER_S + gapS } } }),
    stages: [
      { id: 'one', green: [WEST] },
      { id: 'two', green: [NORTH], ...(turns && { permissive: [WEST] }) },
    ],
  };
};

const ACTIVE_OVERRIDE: Order = {
  intersection: 'x',
  order: 'flash',
  ready: nodes.map((node) => ({ node, incarnation: 1 })),
};

const createBaseState = (intersection: Intersection, { orders }: Options): State => ({
  ...(orders === 'standing' && { orders: [ACTIVE_OVERRIDE] }),
  voters: votersOf(nodes),
  members: nodes.map((node) => ({ node, store: storeOf(node), links: [], intersection })),
  entered: nodes.map((node) => ({ node, incarnation: 1 })),
  timescales: [
    {
      term: 1,
      startMs: 0,
      clockBoundMs: CLOCK_BOUND_MS,
      horizonMs: HORIZON_MS,
      driftPpm: timing.clockDriftPpmMax,
      related: [],
    },
  ],
});

const incarnationOf = (disk: Readonly<Record<string, unknown>>): number =>
  (disk['life'] as number | undefined) ?? 1;
const peerOf = (node: string) => (node === 'a' ? 'b' : 'a');

const gapsOf = (gapS: number | undefined) => (gapS === undefined ? {} : { [WEST]: gapS * 1000 });

const createSetup = ({ gains, timeSyncMs, gapS }: Options, base: State): NodeSetup => ({
  machines: {
    log: logMachine,
    timekeeper: timekeeperMachine,
    schedule: scheduleMachine,
    holder: holderMachine,
  },
  nodes,
  inputs: (id, disk) => {
    const incarnation = incarnationOf(disk);
    const intersection = base.members[0]?.intersection ?? null;
    return {
      timekeeper: { id, incarnation, timing: { ...timing, timeSyncMs } },
      schedule: { id, timing },
      holder: { id, incarnation, timing, filed: timing, intersection, settled: CLUSTER_ID },
    };
  },
  startEvents: (node) => [
    {
      type: 'membership.joined',
      peer: peerOf(node),
      peerIncarnation: 1,
      store: storeOf(peerOf(node)),
      host: '127.0.0.1',
      port: 6000,
    },
    { type: 'replica.restored', index: 0, term: 1, state: base },
    { type: 'lamps.ready', boundMs: SKEW_MS },
    { type: 'genesis.formed', group: CLUSTER_ID },
  ],
  time: {
    timedMachines: ['timekeeper', 'schedule', 'holder'],
    advances: [TICK_MS],
    advancesByNode: { b: gains },
    latenessMax: LATENESS_MAX_MS,
    hasAbsoluteClocks: true,
  },
  markCrash: (disk) => ({ ...disk, life: incarnationOf(disk) + 1 }),
  incarnationOf,
  environment: createLampEnvironment({ a: SKEW_MS, b: -SKEW_MS }, gapsOf(gapS)),
});

const leaseholderOf = (view: NodeView) => view.contextOf('holder') as Leaseholder | undefined;
const lampsOf = ({ local }: NodeView) => local.environment as Lamps;
const isLit = (view: NodeView) => litWithin(lampsOf(view), 1).length > 0;

const electedEvent = (leader: string, term: number): Emitted => ({
  type: 'election.elected',
  leader,
  term,
});

const rightsOf = (view: NodeView) =>
  leaseholderOf(view)?.state.rights?.flatMap(({ intervals }) => intervals) ?? [];

const sometimes: Model['sometimes'] = {
  'node a turns its signal group green': ({ after }) => after.local.node === 'a' && isLit(after),
};

const sometimesSecondNodeLit: Model['sometimes'] = {
  'node b turns its signal group green': ({ after }) => after.local.node === 'b' && isLit(after),
};

const sometimesAfterLeaderChange: Model['sometimes'] = {
  'a green is lit while the log holds green intervals from both the old and the new leader': ({
    after,
  }) =>
    rightsOf(after).some(({ term }) => term > 1) &&
    isLit(after) &&
    rightsOf(after).some(({ term }) => term === 1),
};

const sometimesAfterCrash: Model['sometimes'] = {
  'a restarted node shows red until the log records its incarnation': ({ after }) =>
    after.stateOf('holder').includes('entering') && incarnationOf(after.local.disk) > 1,
  'lamps stay lit while their node is down': ({ after }) => !after.local.isUp && isLit(after),
};

/**
 * Checks that a restarted node can show green again, in models with both a crash and a leader
 * change. If the restarted node was the leader, its clock defined cluster time. If it was a
 * follower, it must synchronise with the new leader's clock.
 */
const sometimesLitAfterRestart: Model['sometimes'] = {
  'a restarted node lights its signal group': ({ before, after }) =>
    incarnationOf(after.local.disk) > 1 && !isLit(before) && isLit(after),
};

const sometimesWithPreemption: Model['sometimes'] = {
  'a right-of-way lease is extended': ({ before, after }) =>
    rightsOf(before).some(({ group, fromMs, term, untilMs }) =>
      rightsOf(after).some(
        (current) =>
          current.group === group &&
          current.fromMs === fromMs &&
          current.term === term &&
          current.untilMs > untilMs,
      ),
    ),
  'green time that a node gave up is reassigned to a preemption': ({ after }) =>
    rightsOf(after).some(({ released }) => released) &&
    rightsOf(after).some(({ call }) => call !== undefined),
};

/** Creates a preemption request, such as one for a fire engine. */
const preemptionRequest = (group: string): Emitted => ({
  type: 'replica.request',
  owner: 'client',
  ticket: 1,
  command: { kind: 'preempt.call', id: 'p', intersection: 'x', group, forS: 60 },
});

/**
 * Returns the next operator request: an override to flashing amber, or the end of the active
 * override.
 */
const overrideRequests = (state: State | undefined): Emitted[] => {
  const hasOverride = (state?.orders?.length ?? 0) > 0;
  const command: Command = hasOverride
    ? { kind: 'order.end', intersection: 'x' }
    : { kind: 'order.give', intersection: 'x', order: 'flash' };
  return [{ type: 'replica.request', owner: 'client', ticket: 1, command }];
};

const isOverridden = (view: NodeView) => overrideWithin(lampsOf(view), 1).length > 0;

const sometimesWithOverride: Model['sometimes'] = {
  'node a flashes amber': ({ after }) => after.local.node === 'a' && isOverridden(after),
  'node b flashes amber': ({ after }) => after.local.node === 'b' && isOverridden(after),
  'a green is granted after flashing': ({ after }) =>
    rightsOf(after).some(
      ({ byOrder, fromMs }) =>
        !byOrder && rightsOf(after).some((rest) => rest.byOrder && rest.untilMs <= fromMs),
    ),
};

const selectRequestProperties = ({ orders, bounds }: Options): Model['sometimes'] => {
  if (orders) return sometimesWithOverride;
  return bounds.requests > 0 ? sometimesWithPreemption : sometimesSecondNodeLit;
};

interface Options {
  readonly name: string;
  readonly title: string;
  readonly bounds: Bounds;
  readonly termMax: number;
  readonly entriesMax: number;
  readonly candidates: readonly string[];
  /** The amounts by which the clock of node `b` may advance in one tick, in milliseconds. */
  readonly gains: readonly number[];
  readonly timeSyncMs: number;
  readonly maxGreenS: number;
  /**
   * True if the west signal group is a protected turn that becomes permissive when the north signal
   * group turns green.
   */
  readonly turns?: boolean;
  /** The time by which the intergreen from west to north outlasts the amber, in seconds. */
  readonly gapS?: number;
  /**
   * The signal group that preemption requests ask for. Used only if the model allows client
   * requests.
   */
  readonly called: string;
  /**
   * If set, clients request a flashing-amber override instead of a preemption. With the value
   * `'standing'`, the override is already active in the initial state, and both lamp drivers have
   * already left normal operation.
   */
  readonly orders?: 'given' | 'standing';
  readonly counts?: StateSpaceSize;
}

interface Summary {
  readonly lit: LitIntervals;
  readonly overridden: LitIntervals;
}

const formatMsAsSeconds = (ms: number) => `${ms / 1000} s`;

const describeLimits = ({ gains, maxGreenS, called, turns, ...options }: Options) => [
  `${options.termMax === 1 ? 'term 1 only' : `terms 1 to ${options.termMax}; only ${options.candidates.join(' and ')} may be elected`}`,
  `at most ${options.entriesMax} log entries after node a is elected, and ${REQUESTS_IN_FLIGHT_MAX} command in flight`,
  `each tick advances node a's clock by ${formatMsAsSeconds(TICK_MS)} ` +
    `and node b's clock by ${gains.map(formatMsAsSeconds).join(' or ')}`,
  `greens last 1 to ${formatMsAsSeconds(maxGreenS * 1000)}, they are scheduled ${formatMsAsSeconds(HORIZON_MS)} ahead, ` +
    `and the clock error bound is ${formatMsAsSeconds(CLOCK_BOUND_MS)}`,
  `node a's lamps are always ${formatMsAsSeconds(SKEW_MS)} late, and node b's are equally early; ` +
    'lamp sequences are accepted immediately',
  'a node counts as stalled if it has a pending message, log event or due timer at a tick',
  `preemptions, if any, request signal group ${called}`,
  ...(turns
    ? ['signal group west is a turn that is protected in its own stage, then yields to north']
    : []),
  ...(options.gapS === undefined
    ? []
    : [`west counts as lit until its intergreen of ${AMBER_S + options.gapS} s has passed`]),
  'both nodes stay cluster members and have completed the wait after joining; clocks never jump',
];

export const rightsModel = (options: Options): Model => {
  const { gains, called } = options;
  const base = createBaseState(createIntersection(options), options);
  const { name, title, bounds, counts } = options;
  return {
    name,
    title,
    bounds,
    ...(counts && { counts }),
    setup: createSetup(options, base),
    abstractLog: createOracleLog({
      leader: 'a',
      base,
      requestsMax: REQUESTS_IN_FLIGHT_MAX,
      ...options,
    }),
    limits: describeLimits(options),
    initSteps: [
      { node: 'a', asks: electedEvent('a', 1) },
      { node: 'a', asks: { type: 'timekeeper.present', peer: 'b', term: 1, sinceMs: 0 } },
      { node: 'b', asks: electedEvent('a', 1) },
    ],
    requests: (view) => {
      if (view.local.node !== (called === WEST ? 'a' : 'b')) return [];
      return options.orders
        ? overrideRequests(leaseholderOf(view)?.state)
        : [preemptionRequest(called)];
    },
    stepProperties: [],
    summary: (view): Summary => {
      const tickMs = view.local.node === 'a' ? TICK_MS : Math.max(...gains);
      const lamps = withIntergreens(lampsOf(view), gapsOf(options.gapS), tickMs);
      return { lit: litWithin(lamps, tickMs), overridden: overrideWithin(lamps, tickMs) };
    },
    // Neither node is guaranteed to act before the next tick. Check that their current lamp
    // sequences do not show green or amber to conflicting signal groups at the same time before
    // that tick.
    invariant: (summaries) => {
      const [a, b] = summaries as [Summary, Summary];
      const canOverlap = (some: LitIntervals, others: LitIntervals) =>
        gains.some((gain) => intervalsOverlap(some, others, gain / TICK_MS));
      if (canOverlap(a.lit, b.lit)) return 'west and north are lit at the same time';
      return canOverlap(a.lit, b.overridden) || canOverlap(a.overridden, b.lit)
        ? 'one cabinet shows green while the other flashes under an operator override'
        : undefined;
    },
    sometimes: {
      ...(options.orders !== 'standing' && sometimes),
      ...(options.termMax > 1 && sometimesAfterLeaderChange),
      ...(bounds.crashes > 0 && sometimesAfterCrash),
      ...(bounds.crashes > 0 && options.termMax > 1 && sometimesLitAfterRestart),
      ...selectRequestProperties(options),
    },
  };
};
