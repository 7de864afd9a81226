/**
 * The web UI's model of a district at one point in time, derived from its journal: lamps, nodes,
 * roles, terms, commits, state machines, network faults, the replicated log and notable events. It
 * does not depend on a clock, the DOM or the network.
 *
 * The model's two maps are mutated in place as lines are applied, but their values are immutable.
 * Copying the model therefore needs only a shallow copy of these maps, which makes rewinding cheap.
 * The field names are part of the saved journal format (`snapshot.ts`).
 *
 * To display new information, add a field here, a case in `apply-line.ts`, and a test.
 */

import type { DistrictAlarm } from '../../protocol/alarms.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Topology } from '../../protocol/cluster/membership-messages.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { DetectionState } from '../../protocol/district/journal/activity-lines.ts';
import type { LogTail } from '../../protocol/district/journal/journal.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { describeMode, type ModeReport } from '../../protocol/district/status/control-mode.ts';
import type { GroupForecast } from '../../protocol/district/status/signal-forecast.ts';
import type { Episode } from './episode-view.ts';
import { faultFreeNetwork, type NetworkView } from './network-view.ts';
import type { TrafficView } from './traffic-view.ts';
import { compareIds } from './wording.ts';

/** Maximum numbers of log entries and notable events that are retained for display. */
export const LOG_MAX = 200;
export const NOTES_MAX = 300;

/**
 * Status of a node's process. The status is `unknown` until the journal contains information about
 * the node, and again while the node is silent (`silence.ts`).
 */
export type ProcessStatus = 'unknown' | 'up' | 'stalled' | 'down';
/** A node that is `down` has ended without notice, unlike one that is `stopped` or `retired`. */
export type Role =
  | 'leader'
  | 'candidate'
  | 'backup'
  | 'leaderless'
  | 'down'
  | 'stopped'
  | 'retired'
  | 'silent'
  | 'unknown';

/** A peer's entry in one node's membership list. */
export interface PeerView {
  readonly peer: string;
  readonly incarnation: number | undefined;
  readonly sinceMs: number;
  /**
   * Set while the failure detector suspects the peer. Contains the reason, and the suspicion level
   * φ at the time when the peer was first suspected.
   */
  readonly suspected: { readonly phi: number; readonly reason: string } | undefined;
}

export interface PeerDeparture {
  readonly hasFailed: boolean;
  readonly reason: string;
}

/** Byte count of the current one-second window, and the byte rate of the previous window. */
export interface Rate {
  readonly sinceMs: number;
  readonly bytes: number;
  readonly perSecond: number | undefined;
}

export interface LastTransition {
  /** The time of the node's own line, which may take effect later in the history. */
  readonly atMs: number;
  readonly from: unknown;
  /** The message that caused it. A node that resumes can make many transitions in a millisecond. */
  readonly cause?: string | undefined;
}

/** The detectors, calls and forecast that a node last reported. An unreported field is absent. */
export interface ActivityView extends DetectionState {
  /** The times in `groups` are relative to `atMs`. */
  readonly forecast?: { readonly atMs: number; readonly groups: readonly GroupForecast[] };
}

export interface NodeView {
  readonly node: string;
  /** The intersection that the node controls. */
  readonly intersection: string | undefined;
  readonly standing: ProcessStatus;
  readonly pid: number | undefined;
  readonly incarnation: number | undefined;
  readonly group: string | undefined;
  readonly leader: string | undefined;
  readonly term: number;
  readonly commit: number;
  readonly plan: string | undefined;
  readonly stage: string | undefined;
  /** The control mode in which the last green began. */
  readonly mode: string | undefined;
  /** The current control mode and its reason. Journals of earlier releases do not have it. */
  readonly control: ModeReport | undefined;
  /** Error bound of the node's estimate of cluster time (the leader's clock), in milliseconds. */
  readonly boundMs: number | undefined;
  /** Injected drift of the host clock, in microseconds per second. */
  readonly driftPpm: number;
  /**
   * Clock offset in milliseconds: the node's estimate of the leader's clock, minus the timestamp of
   * the journal line.
   */
  readonly groupAheadMs: number | undefined;
  /** The same offset for the time in which the plan's cycles count. Earlier releases record none. */
  readonly planAheadMs: number | undefined;
  /**
   * The failure detector's suspicion level φ for the node, as reported by a passive observer such
   * as `greenwave watch`.
   */
  readonly phi: number | undefined;
  /** Whom the node monitors. Journals of 0.10.0 always leave it at `mesh`. */
  readonly topology: Topology;
  /** True if an observer has reported the node. */
  readonly isObserved: boolean;
  readonly view: ReadonlyMap<string, PeerView>;
  /** The peers that have left `view` and not returned. */
  readonly departures: ReadonlyMap<string, PeerDeparture>;
  /** Current state of each machine, keyed by machine name. */
  readonly machines: Readonly<Record<string, unknown>>;
  /** Time and source state of each machine's most recent transition. */
  readonly steps: Readonly<Record<string, LastTransition>>;
  readonly sent: Rate;
  readonly received: Rate;
  /**
   * The node's last warning, and its time. No line ends a warning, so it is dropped when the node
   * finds a peer or a leader. The event list keeps it, and a lasting condition is an alarm.
   */
  readonly trouble: string | undefined;
  readonly troubleMs?: number | undefined;
  readonly activity?: ActivityView | undefined;
  /** The end of the node's log, as last reported. It is kept while the node is down. */
  readonly log?: LogTail | undefined;
  /** The voters according to the node's own log, which may lag behind the district's. */
  readonly voters?: readonly string[] | undefined;
  /** The leader that the node followed last, while it has none. */
  readonly lostLeader?: string | undefined;
  /** When the followers of this node last began to report that they had lost it as leader. */
  readonly missedMs?: number | undefined;
  /** The log index of the last plan that the node computed itself. */
  readonly ownPlanIndex?: number | undefined;
  /** The time of the node's latest line, if the journal records its heartbeats. */
  readonly lastLineMs?: number | undefined;
  /** True if the node has shut down gracefully, and has not started since. */
  readonly hasStopped?: boolean | undefined;
  /** The incarnation that has itself reported its stop, while the node is down. */
  readonly stoppedIncarnation?: number | undefined;
  /** True if the node has been removed from the district, and not admitted again. */
  readonly isRetired?: boolean | undefined;
}

export interface IntersectionView {
  /** Current lamp states. Undefined until a lamp driver has reported them. */
  readonly lamps: Lamps | undefined;
  /** True while the lamp driver plays its fallback cycle. */
  readonly byFallback?: boolean;
  /** True while the lamps flash or are dark because of an operator's override. */
  readonly byOrder?: boolean;
  readonly sinceMs: number;
}

export interface LogEntry {
  readonly index: number;
  readonly term: number;
  readonly command: Command;
  /** The cluster whose log has the entry, if the journal names it. */
  readonly cluster?: string;
  /** Time at which a node first reported this log entry as committed. */
  readonly atMs: number;
}

export type NoteKind = 'election' | 'view' | 'process' | 'fault' | 'plan' | 'trouble';
/** A notable event, such as an election or a fault, for the web UI's event list. */
export interface Note {
  readonly t: number;
  readonly kind: NoteKind;
  readonly text: string;
  /** Number of nodes that reported this event. */
  readonly by: number;
  /** The nodes whose opinion `text` states. They are the subject of its sentence. */
  readonly reporters?: readonly string[];
}

export interface Streets {
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  readonly lengthUnit?: District['lengthUnit'];
  /** Display names from the district file, if any, keyed by intersection id. */
  readonly names?: Readonly<Record<string, string>>;
  /** The ids of the intersections at which traffic drives on the left, if any. */
  readonly leftHand?: readonly string[];
  /** The zone in which times of day are shown. Without it, they are shown in the browser's. */
  readonly timeZone?: string | undefined;
}

export const extractStreets = ({
  intersections,
  links,
  numbered,
  timeZone,
  lengthUnit,
}: District): Streets => {
  const named = numbered?.intersections.flatMap(({ id, name }) => (name ? [[id, name]] : [])) ?? [];
  const leftHand =
    numbered?.intersections.flatMap(({ id, drivingSide }) =>
      drivingSide === 'left' ? [id] : [],
    ) ?? [];
  return {
    intersections,
    links,
    ...(timeZone !== undefined && { timeZone }),
    ...(leftHand.length > 0 && { leftHand }),
    ...(lengthUnit && { lengthUnit }),
    ...(named.length > 0 && { names: Object.fromEntries(named) }),
  };
};

/** Formats an intersection for display: its id, followed by its name if it has one. */
export const formatIntersection = ({ names = {} }: Streets, id: string): string =>
  Object.hasOwn(names, id) ? `${id} ${names[id]}` : id;

export interface ViolationView {
  readonly atMs: number;
  /** A sentence that names the invariant, and says what broke it. */
  readonly text: string;
  readonly nodes: readonly string[];
}

export interface DistrictView {
  /** Timestamp of the latest applied journal line. */
  t: number;
  name: string;
  streets: Streets;
  nodes: Map<string, NodeView>;
  intersections: Map<string, IntersectionView>;
  network: NetworkView;
  voters: readonly Voter[];
  /** The committed entries of all clusters. `logOf` selects those of one. */
  log: readonly LogEntry[];
  /** The committed plan, and the time at which it first appeared in this journal. */
  plan: { readonly plan: Plan; readonly sinceMs: number } | undefined;
  notes: readonly Note[];
  /** For each cluster, the highest term whose leader a node or an observer has reported. */
  electedTerms?: Readonly<Record<string, number>>;
  /** The cluster that an observer, such as `greenwave watch`, follows. */
  observedCluster?: string;
  /** The `planAheadMs` of an observer, which follows the leader's time as the nodes do. */
  observedPlanAheadMs?: number | undefined;
  /** The latest episodes that can be replayed, oldest first. */
  episodes: readonly Episode[];
  /** The first violated invariant. */
  violation?: ViolationView | undefined;
  /** Active alarms, as reported by each node. */
  alarms: readonly DistrictAlarm[];
  /** Operator overrides from the replicated log, including expired ones. */
  orders: readonly Order[];
  traffic: TrafficView | undefined;
  /** The time without a line after which a node is silent. Without it, no node is. */
  readonly silenceMs?: number;
  /** True for an inspector, which has no district file and knows only the nodes' machines. */
  readonly isMachinesOnly?: boolean;
}

const initialRate: Rate = { sinceMs: 0, bytes: 0, perSecond: undefined };

/**
 * Creates the web UI's initial record of a node. Only the intersection that the node controls is
 * known at this point.
 */
export const createNodeView = (node: string, intersection: string | undefined): NodeView => ({
  node,
  intersection,
  standing: 'unknown',
  pid: undefined,
  incarnation: undefined,
  group: undefined,
  leader: undefined,
  term: 0,
  commit: 0,
  plan: undefined,
  stage: undefined,
  mode: undefined,
  control: undefined,
  boundMs: undefined,
  driftPpm: 0,
  groupAheadMs: undefined,
  planAheadMs: undefined,
  phi: undefined,
  topology: 'mesh',
  isObserved: false,
  view: new Map(),
  departures: new Map(),
  machines: {},
  steps: {},
  sent: initialRate,
  received: initialRate,
  trouble: undefined,
  activity: undefined,
});

/** Creates the initial district model, before any journal line is applied. */
export const createEmptyView = (name: string, streets: Streets): DistrictView => {
  const district: DistrictView = {
    t: 0,
    name,
    streets: { intersections: [], links: [] },
    nodes: new Map(),
    intersections: new Map(),
    network: faultFreeNetwork,
    voters: [],
    log: [],
    plan: undefined,
    notes: [],
    episodes: [],
    alarms: [],
    orders: [],
    traffic: undefined,
  };
  addStreets(district, streets);
  return district;
};

/** Adds any new intersections to the district model, together with their nodes and links. */
export const addStreets = (
  district: DistrictView,
  { intersections, links, names, leftHand, timeZone, lengthUnit }: Streets,
): void => {
  const known = new Set(district.streets.intersections.map(({ id }) => id));
  const added = intersections.filter(({ id }) => !known.has(id));
  if (added.length === 0) return;
  for (const intersection of added) {
    // Keep any lamp states that were reported before the intersection's definition arrived.
    const existing = district.intersections.get(intersection.id);
    const dark = { lamps: undefined, sinceMs: district.t };
    district.intersections.set(intersection.id, existing ?? dark);
    for (const node of nodesOf(intersection)) {
      const known = district.nodes.get(node) ?? createNodeView(node, intersection.id);
      district.nodes.set(node, { ...known, intersection: intersection.id });
    }
  }
  const matchesLink =
    ({ from, to }: Link) =>
    (other: Link) =>
      other.from === from && other.to === to;
  district.streets = {
    ...district.streets,
    ...(lengthUnit && { lengthUnit }),
    ...(names && { names }),
    ...(leftHand && { leftHand }),
    ...(timeZone !== undefined && { timeZone }),
    intersections: [...district.streets.intersections, ...added],
    links: [
      ...district.streets.links,
      ...links.filter((link) => !district.streets.links.some(matchesLink(link))),
    ],
  };
};

/** Replaces the description of a known intersection, if the district has agreed on another. */
export const replaceDescription = (district: DistrictView, agreed: Intersection): void => {
  const { intersections } = district.streets;
  const index = intersections.findIndex(({ id }) => id === agreed.id);
  if (index < 0 || digestOf(intersections[index]) === digestOf(agreed)) return;
  district.streets = { ...district.streets, intersections: intersections.with(index, agreed) };
};

export const copyView = (district: DistrictView): DistrictView => ({
  ...district,
  nodes: new Map(district.nodes),
  intersections: new Map(district.intersections),
});

/** Returns the top-level state name of an XState state value. */
export const topLevelStateOf = (value: unknown): string | undefined =>
  typeof value === 'string'
    ? value
    : typeof value === 'object' && value !== null
      ? Object.keys(value)[0]
      : undefined;

/** True if the node's own journal is available, and not only what an observer reports of it. */
export const hasOwnJournal = ({ machines }: NodeView): boolean => 'election' in machines;

export const isRunning = ({ standing }: NodeView): boolean =>
  standing === 'up' || standing === 'stalled';

/** A node goes by the voters in its own log, which may differ on the two sides of a partition. */
export const listVoters = (district: DistrictView, { voters }: NodeView): readonly string[] =>
  voters ?? district.voters.map(({ node }) => node);

export const isVoter = (district: DistrictView, node: NodeView): boolean =>
  listVoters(district, node).includes(node.node);

export const roleOf = (node: NodeView): Role => {
  if (node.isRetired && !isRunning(node)) return 'retired';
  if (node.standing === 'down') return node.hasStopped ? 'stopped' : 'down';
  if (node.standing === 'unknown') return node.lastLineMs === undefined ? 'unknown' : 'silent';
  const election = topLevelStateOf(node.machines['election']);
  if (election === 'leader' || node.leader === node.node) return 'leader';
  if (election === 'candidate' || election === 'prospective') return 'candidate';
  return node.leader === undefined ? 'leaderless' : 'backup';
};

/**
 * Returns the operator overrides that are active at the model's current time. An override with a
 * duration is active until it is removed, whatever the time of day.
 */
export const listActiveOrders = ({ orders, t }: Pick<DistrictView, 'orders' | 't'>): Order[] =>
  orders.filter(
    ({ untilMs, forMs }) => untilMs === undefined || forMs !== undefined || untilMs > t,
  );

/** Lists the intersections whose lamp driver is latched after a fault. */
export const listLatched = ({ alarms }: Pick<DistrictView, 'alarms'>): string[] =>
  alarms.flatMap(({ alarm, about }) => (alarm === 'lampsLatched' && about ? about : []));

/** An observer learns of the nodes in any order. */
export const listNodesById = ({ nodes }: DistrictView): NodeView[] =>
  [...nodes.values()].sort((a, b) => compareIds(a.node, b.node));

/** Counts the nodes that belong to the district, and those of them that are known to run. */
export const countNodes = ({ nodes }: DistrictView): { upCount: number; count: number } => {
  const members = [...nodes.values()].filter(({ isRetired }) => !isRetired);
  const upCount = members.filter(({ standing }) => standing === 'up').length;
  return { upCount, count: members.length };
};

/** False while the district starts, because a node of which nothing is known yet is not lost. */
export const hasLostAllNodes = ({ nodes }: DistrictView): boolean => {
  const members = [...nodes.values()].filter(({ isRetired }) => !isRetired);
  const isLost = (node: NodeView) => node.standing !== 'up' && roleOf(node) !== 'unknown';
  return members.length > 0 && members.every(isLost);
};

/** Returns the leader with the highest term, or undefined if no node is a leader. */
export const leaderOf = ({ nodes }: Pick<DistrictView, 'nodes'>): NodeView | undefined => {
  let leader: NodeView | undefined;
  for (const node of nodes.values()) {
    if (roleOf(node) === 'leader' && node.term >= (leader?.term ?? 0)) leader = node;
  }
  return leader;
};

/** Returns the leaders of the highest term. There are several only if an invariant is violated. */
export const listLeaders = (district: Pick<DistrictView, 'nodes'>): NodeView[] => {
  const leader = leaderOf(district);
  return [...district.nodes.values()].filter(
    (node) =>
      roleOf(node) === 'leader' && node.term === leader?.term && node.group === leader.group,
  );
};

/** Returns the voters in the leader's log, or without a leader those that were reported last. */
export const listLeaderVoters = (district: DistrictView): readonly string[] =>
  leaderOf(district)?.voters ?? district.voters.map(({ node }) => node);

const MODES_WITHOUT_STAGE: readonly (string | undefined)[] = [
  'inactive',
  'unknown',
  'flash',
  'dark',
];

/** Returns the stage that a node serves. Its last stage is out of date once it no longer times greens. */
export const findServedStage = (node: NodeView): string | undefined =>
  MODES_WITHOUT_STAGE.includes(describeControl(node)?.mode) ? undefined : node.stage;

/** Returns a node's control mode and the reason for it, in words. */
export const describeControl = ({ control, mode }: NodeView): ModeReport | undefined => {
  if (control) return describeMode(control);
  return mode === undefined ? undefined : { mode };
};
