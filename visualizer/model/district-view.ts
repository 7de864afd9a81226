/**
 * The view of a district at one instant, derived from its journal: lamps, nodes, roles, terms,
 * commits, state machines, network faults, the log and notable events. It has no clock, no page and
 * no network.
 *
 * The maps of a view are changed in place while lines are read, but their values are only ever
 * replaced. So copying a view copies two small maps, which makes rewinding cheap. The names of
 * fields are part of the format of saved journals (`snapshot.ts`).
 *
 * To show a fact that no view has yet, give it a field here and a case in `apply-line.ts`, with a
 * test.
 */

import type { DistrictAlarm } from '../../protocol/alarms.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Command, Voter } from '../../protocol/cluster/log-commands.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { type NetworkView, quietNetwork } from './network-view.ts';
import type { TrafficView } from './traffic-view.ts';

/** How many log entries and notes a view keeps: as many as anybody reads. */
export const LOG_MAX = 200;
export const NOTES_MAX = 300;

/** The state of a node's process. `unknown`: nothing has been read about it yet. */
export type Standing = 'unknown' | 'up' | 'stalled' | 'down';
export type Role = 'leader' | 'candidate' | 'backup' | 'leaderless' | 'down' | 'unknown';

/** A peer as one node sees it. */
export interface PeerView {
  readonly peer: string;
  readonly incarnation: number | undefined;
  readonly sinceMs: number;
  /** Why the peer is suspected, if it is, and the φ at that moment. */
  readonly suspected: { readonly phi: number; readonly reason: string } | undefined;
}

/** Bytes in the current second, and the rate in the last one. */
export interface Rate {
  readonly sinceMs: number;
  readonly bytes: number;
  readonly perSecond: number | undefined;
}

export interface Step {
  readonly atMs: number;
  readonly from: unknown;
}

export interface NodeView {
  readonly node: string;
  /** The intersection that the node serves. */
  readonly intersection: string | undefined;
  readonly standing: Standing;
  readonly pid: number | undefined;
  readonly incarnation: number | undefined;
  readonly group: string | undefined;
  readonly leader: string | undefined;
  readonly term: number;
  readonly commit: number;
  readonly plan: string | undefined;
  readonly stage: string | undefined;
  readonly mode: string | undefined;
  /** How far the node's clock may be from the cluster's. In milliseconds. */
  readonly boundMs: number | undefined;
  /** How fast the host's clock drifts because of a deliberate fault. In microseconds a second. */
  readonly driftPpm: number;
  /** The cluster's time minus the journal's, as the node knows it. In milliseconds. */
  readonly groupAheadMs: number | undefined;
  /** The suspicion level, as an observer reports it. */
  readonly phi: number | undefined;
  readonly view: ReadonlyMap<string, PeerView>;
  /** The state of each machine, by the machine's name. */
  readonly machines: Readonly<Record<string, unknown>>;
  /** The last transition of each machine: when, and from which state. */
  readonly steps: Readonly<Record<string, Step>>;
  readonly said: Rate;
  readonly heard: Rate;
  readonly trouble: string | undefined;
}

export interface IntersectionView {
  /** What the lamps show; undefined until a lamp driver has reported it. */
  readonly lamps: Lamps | undefined;
  readonly sinceMs: number;
}

export interface LogEntry {
  readonly index: number;
  readonly term: number;
  readonly command: Command;
  /** When the first node reported the commit. */
  readonly atMs: number;
}

export type NoteKind = 'election' | 'view' | 'process' | 'fault' | 'plan' | 'trouble';
/** A notable event, for somebody who looks back. */
export interface Note {
  readonly t: number;
  readonly kind: NoteKind;
  readonly text: string;
  /** How many nodes reported the same. */
  readonly by: number;
}

export interface Streets {
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  /** The names for people, by intersection, where the district file gives some. */
  readonly names?: Readonly<Record<string, string>>;
}

export const streetsOf = ({ intersections, links, numbered }: District): Streets => {
  const named = numbered?.intersections.flatMap(({ id, name }) => (name ? [[id, name]] : [])) ?? [];
  return { intersections, links, ...(named.length > 0 && { names: Object.fromEntries(named) }) };
};

/** An intersection as people read it: its id, and its name where it has one. */
export const placeOf = ({ names = {} }: Streets, id: string): string =>
  Object.hasOwn(names, id) ? `${id} ${names[id]}` : id;

export interface DistrictView {
  /** The time of the last line. */
  t: number;
  name: string;
  streets: Streets;
  nodes: Map<string, NodeView>;
  intersections: Map<string, IntersectionView>;
  network: NetworkView;
  voters: readonly Voter[];
  log: readonly LogEntry[];
  /** The committed plan, and since when as far as this journal tells. */
  plan: { readonly plan: Plan; readonly sinceMs: number } | undefined;
  notes: readonly Note[];
  /** What is wrong, by what each node says. */
  alarms: readonly DistrictAlarm[];
  /** What people ordered, as the log has it. `standingOrders` leaves out what is over. */
  orders: readonly Order[];
  traffic: TrafficView | undefined;
}

const noRate: Rate = { sinceMs: 0, bytes: 0, perSecond: undefined };

/** A node of which nothing is known but its intersection. */
export const unknownNode = (node: string, intersection: string | undefined): NodeView => ({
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
  boundMs: undefined,
  driftPpm: 0,
  groupAheadMs: undefined,
  phi: undefined,
  view: new Map(),
  machines: {},
  steps: {},
  said: noRate,
  heard: noRate,
  trouble: undefined,
});

/** The view before the first line. */
export const emptyView = (name: string, streets: Streets): DistrictView => {
  const district: DistrictView = {
    t: 0,
    name,
    streets: { intersections: [], links: [] },
    nodes: new Map(),
    intersections: new Map(),
    network: quietNetwork,
    voters: [],
    log: [],
    plan: undefined,
    notes: [],
    alarms: [],
    orders: [],
    traffic: undefined,
  };
  addStreets(district, streets);
  return district;
};

/** Adds new intersections, their nodes and their links. */
export const addStreets = (
  district: DistrictView,
  { intersections, links, names }: Streets,
): void => {
  const known = new Set(district.streets.intersections.map(({ id }) => id));
  const fresh = intersections.filter(({ id }) => !known.has(id));
  if (fresh.length === 0) return;
  for (const intersection of fresh) {
    // Its lamps may have been reported before.
    const shown = district.intersections.get(intersection.id);
    const dark = { lamps: undefined, sinceMs: district.t };
    district.intersections.set(intersection.id, shown ?? dark);
    for (const node of nodesOf(intersection)) {
      const known = district.nodes.get(node) ?? unknownNode(node, intersection.id);
      district.nodes.set(node, { ...known, intersection: intersection.id });
    }
  }
  const is =
    ({ from, to }: Link) =>
    (one: Link) =>
      one.from === from && one.to === to;
  district.streets = {
    ...district.streets,
    ...(names && { names }),
    intersections: [...district.streets.intersections, ...fresh],
    links: [
      ...district.streets.links,
      ...links.filter((link) => !district.streets.links.some(is(link))),
    ],
  };
};

export const copyOf = (district: DistrictView): DistrictView => ({
  ...district,
  nodes: new Map(district.nodes),
  intersections: new Map(district.intersections),
});

/** The outermost name in a machine's state value. */
export const outermost = (value: unknown): string | undefined =>
  typeof value === 'string'
    ? value
    : typeof value === 'object' && value !== null
      ? Object.keys(value)[0]
      : undefined;

export const roleOf = (node: NodeView): Role => {
  if (node.standing === 'down') return 'down';
  if (node.standing === 'unknown') return 'unknown';
  const election = outermost(node.machines['election']);
  if (election === 'leader' || node.leader === node.node) return 'leader';
  if (election === 'candidate' || election === 'prospective') return 'candidate';
  return node.leader === undefined ? 'leaderless' : 'backup';
};

/** What intersections do by order at this instant. */
export const standingOrders = ({ orders, t }: Pick<DistrictView, 'orders' | 't'>): Order[] =>
  orders.filter(({ untilMs }) => untilMs === undefined || untilMs > t);

/** The leader of the latest term that has one. */
export const leaderOf = ({ nodes }: Pick<DistrictView, 'nodes'>): NodeView | undefined => {
  let leader: NodeView | undefined;
  for (const node of nodes.values()) {
    if (roleOf(node) === 'leader' && node.term >= (leader?.term ?? 0)) leader = node;
  }
  return leader;
};
