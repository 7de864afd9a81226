/**
 * Chooses the targets of the guided actions, for any district: which node to kill, where to cut the
 * network, and which route a fire engine takes. `outcome.ts` describes what each action did.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import { computeMaxChangeS, type Stop } from '../../../protocol/district/log/route.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Corridor } from '../../../simulation/time-space/corridor.ts';
import type { Action } from '../actions.ts';
import {
  type DistrictView,
  formatIntersection,
  leaderOf,
  listNodesById,
} from '../district-view.ts';

/** Limits that keep the description of the outcome short. */
const CUT_OFF_NODES_MAX = 2;
const ROUTE_STOPS_MAX = 3;
const RESTARTS_MIN = 3;
const PREEMPTION_S_MIN = 20;

export type PreemptAction = Extract<Action, { kind: 'preempt' }>;

export type GuidedAction = Extract<
  Action,
  { kind: 'kill' | 'restart' | 'partition' | 'heal' | 'preempt' }
>;

/**
 * Cuts off the leader and, if the other side keeps a majority of the voters, its nearest neighbour.
 * Returns undefined without a leader, or if the leader is the only node.
 */
export const planPartition = (district: DistrictView): GuidedAction | undefined => {
  const leader = leaderOf(district);
  const others = [...district.nodes.values()].filter(
    ({ node, standing }) => node !== leader?.node && standing === 'up',
  );
  if (!leader || others.length === 0) return undefined;
  const positions = new Map(district.streets.intersections.map((one) => [one.id, one.position]));
  const [x, y] = positions.get(leader.intersection ?? '') ?? [0, 0];
  const distanceM = (intersection = '') => {
    const [otherX, otherY] = positions.get(intersection) ?? [0, 0];
    return Math.hypot(otherX - x, otherY - y);
  };
  const neighbours = others
    .toSorted((a, b) => distanceM(a.intersection) - distanceM(b.intersection))
    .slice(0, CUT_OFF_NODES_MAX - 1)
    .map(({ node }) => node);
  const remaining = district.voters.filter(
    ({ node }) => others.some((other) => other.node === node) && !neighbours.includes(node),
  );
  const hasMajority = remaining.length > district.voters.length / 2;
  return { kind: 'partition', sides: [[leader.node, ...(hasMajority ? neighbours : [])]] };
};

/**
 * Lists the nodes to offer for a restart: every voter that is down, because a majority depends on
 * them, and other nodes while the list is short.
 */
export const listRestarts = (district: DistrictView): string[] => {
  const down = listNodesById(district).filter((one) => one.standing === 'down' && !one.isRetired);
  const ids = down.map(({ node }) => node);
  // An error names the voters in the log of the node that reports it.
  const voters = new Set([
    ...district.voters.map(({ node }) => node),
    ...[...district.nodes.values()].flatMap((node) => node.voters ?? []),
  ]);
  const needed = ids.filter((id) => voters.has(id));
  return [...new Set([...needed, ...ids])].slice(0, Math.max(RESTARTS_MIN, needed.length));
};

/**
 * Returns the duration of a call that gets a green at each stop. A shorter one could end while the
 * signals still time a minimum green or a pedestrian clearance.
 */
export const computeCallS = ({ streets }: DistrictView, route: readonly Stop[]): number => {
  const stops = streets.intersections.filter(({ id }) =>
    route.some(({ intersection }) => intersection === id),
  );
  return Math.ceil(Math.max(PREEMPTION_S_MIN, ...stops.map(computeMaxChangeS)));
};

/** Returns a preemption as the phrase of its confirmation. */
export const formatCall = ({ streets }: DistrictView, { route, forS }: PreemptAction): string => {
  const stops = route.map(
    (stop) => `${stop.group} at ${formatIntersection(streets, stop.intersection)}`,
  );
  return `Call ${forS} s of green for ${stops.join(', then ')}`;
};

/**
 * Sends a fire engine along the first intersections of `corridor` whose nodes are running. Without
 * a corridor, it passes a single intersection.
 */
export const planFireEngine = (
  district: DistrictView,
  corridor: Corridor | undefined,
): PreemptAction | undefined => {
  const toStop = (intersection: Intersection, group: string | undefined): Stop | undefined =>
    group !== undefined &&
    nodesOf(intersection).some((node) => district.nodes.get(node)?.standing === 'up')
      ? { intersection: intersection.id, group }
      : undefined;
  const findGroup = ({ groups }: Intersection) => groups.find(({ kind }) => kind === 'vehicle')?.id;
  const along = (corridor?.ways[0]?.stops ?? []).map(({ intersection, groups }) =>
    toStop(intersection, groups[0] ?? findGroup(intersection)),
  );
  const route: Stop[] = [];
  for (const stop of along) {
    if (stop && route.length < ROUTE_STOPS_MAX) route.push(stop);
    else if (route.length > 0) break;
  }
  if (route.length === 0) {
    const stops = district.streets.intersections.flatMap(
      (one) => toStop(one, findGroup(one)) ?? [],
    );
    route.push(...stops.slice(0, 1));
  }
  return route.length > 0
    ? { kind: 'preempt', route, forS: computeCallS(district, route) }
    : undefined;
};
