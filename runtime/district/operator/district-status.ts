/**
 * Computes the status of a district from the messages of its nodes: clusters, roles, alarms,
 * operator overrides and signal forecasts.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import {
  computeIntervalStats,
  phiAfter,
} from '../../../machines/cluster/membership/phi-accrual.ts';
import { isLampOrder } from '../../../machines/district/commands/overrides.ts';
import { hasFallbackCycle } from '../../../protocol/cabinet/fallback-notice.ts';
import type { TimeBaseStatus } from '../../../protocol/cluster/time-base.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import {
  collectStatusValues,
  type StatusValues,
} from '../../../protocol/district/events/status-fields.ts';
import { type CallStatus, listCalls } from '../../../protocol/district/log/calls.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { PlanSetStatus, ScheduleStatus } from '../../../protocol/district/schedule-status.ts';
import { type MergedAlarm, mergeAlarms } from '../../../protocol/district/status/alarm-rows.ts';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import type { RetimingExclusion } from '../../../protocol/district/status/retiming-exclusion.ts';
import type {
  ExpectedChange,
  GroupForecast,
} from '../../../protocol/district/status/signal-forecast.ts';
import {
  countToleratedFailures,
  type VoterStatus,
  withBrokenLinks,
} from '../../../protocol/quorum-status.ts';
import { findObstacles, type Site } from './obstacles.ts';
import { type ReceivedStatuses, selectLatest } from './received-statuses.ts';

export interface NodeStatus extends StatusValues {
  readonly node: string;
  readonly district: string | null;
  readonly group: string;
  readonly intersection: string | null;
  readonly address: string | null;
  readonly incarnation: number;
  readonly role: 'leader' | 'backup' | 'leaderless' | 'no group';
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  /** Null if the node sends no heartbeats to observers, as a follower in a star or a ring. */
  readonly phi: number | null;
  /**
   * Digests of the node's active cluster configuration and, during a change, of the pending one.
   */
  readonly contract: string | null;
  readonly nextContract: string | null;
  /** The control mode. Absent if the node does not report it. */
  readonly mode?: string;
  /** Why the intersection is not under adaptive control. */
  readonly modeReason?: string;
  /** The local time and its source. Absent if the node does not report it. */
  readonly timeBase?: TimeBaseStatus;
  /** Set if an operator has retired the node, which is still running. */
  readonly isRetired?: true;
}

export interface NodeForecast {
  readonly node: string;
  readonly intersection: string;
  /** The predicted signal changes of each signal group, with times relative to the current time. */
  readonly groups: readonly GroupForecast[];
}

/**
 * The status summary of one cluster. The `group` field holds the cluster id, which is empty for
 * nodes that belong to no cluster.
 */
export interface ClusterStatus {
  readonly group: string;
  readonly district: string | null;
  readonly view: readonly string[];
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  /** The voters. Absent if the leader's report is missing. */
  readonly voters?: readonly VoterStatus[];
  /** How many more voters may fail at once. Negative without a majority. */
  readonly failuresTolerated?: number;
  /** The members that are known to have stopped cleanly. */
  readonly stopped?: readonly string[];
  /** The members, running or not, that lack a required feature. */
  readonly outdated?: readonly string[];
  /** The intersections that automatic retiming leaves alone. Absent unless the leader reports them. */
  readonly notRetimed?: readonly RetimingExclusion[];
  /** The plan that is due. Absent unless the leader reports a schedule. */
  readonly schedule?: ScheduleStatus;
  /** Absent unless the leader reports files with other plans, or a plan that runs by hand. */
  readonly plans?: PlanSetStatus;
  /** The ids of the nodes, grouped by the digest of their cluster configuration. */
  readonly contract: Readonly<Record<string, readonly string[]>>;
  readonly nextContract: Readonly<Record<string, readonly string[]>>;
}

/** An override. It is pending if it is committed, but its intersection lacks it or cannot show it. */
export type ReportedOrder = Order & { readonly isPending?: true };

export interface DistrictStatus {
  readonly groups: readonly ClusterStatus[];
  readonly nodes: readonly NodeStatus[];
  readonly alarms: readonly MergedAlarm[];
  readonly orders: readonly ReportedOrder[];
  readonly calls: readonly CallStatus[];
  readonly obstacles: readonly Obstacle[];
  readonly forecasts: readonly NodeForecast[];
}

/**
 * Summarises the received messages. If `only` is given, other districts are omitted. The
 * operator's `file` names the intersections of lost nodes.
 */
export const computeStatus = (
  received: ReceivedStatuses,
  only: District | undefined,
  file = only,
): DistrictStatus => {
  const { beatMs } = only?.timing ?? lan();
  const nodes = computeNodeStatuses(received, beatMs).filter(
    (node) => !only || node.district === null || node.district === only.name,
  );
  const reports = [...received.alarms.values()].filter(
    (entry) => !only || entry.district === only.name,
  );
  const groups = summariseClusters(nodes).map((cluster) =>
    withPlanning(withQuorum(cluster, received), received),
  );
  return {
    groups,
    nodes,
    alarms: mergeAlarms(
      reports.flatMap(({ from: node, alarms }) => alarms.map((alarm) => ({ ...alarm, node }))),
    ),
    orders: collectOrders(reports, listStaleNodes(nodes)),
    calls: listCalls(reports),
    obstacles: [...new Set(reports.map(({ district }) => district))].flatMap((name) =>
      listObstacles(
        reports.filter(({ district }) => district === name),
        nodes.filter(({ district }) => district === name),
        file?.name === name ? file : undefined,
      ),
    ),
    forecasts: collectForecasts(received.forecasts.values(), only),
  };
};

/** Returns the obstacles of one district, and the first obstacle at each of its intersections. */
const listObstacles = (
  reports: readonly InboundMessageOf<'node.alarms'>[],
  nodes: readonly NodeStatus[],
  file: District | undefined,
): Obstacle[] => {
  const [leader] = nodes.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term);
  const evidence = {
    nowMs: Math.max(...reports.map(({ at }) => at)),
    reports: new Map(reports.map((report) => [report.from, report])),
    leader: leader?.node ?? null,
  };
  const sites = new Map<string, Site>();
  for (const one of file?.intersections ?? []) {
    const hasCycle = file !== undefined && hasFallbackCycle(file, one);
    sites.set(one.id, { id: one.id, nodes: nodesOf(one), hasFallbackCycle: hasCycle });
  }
  for (const { node, intersection: id } of nodes) {
    if (id === null) continue;
    const site = sites.get(id) ?? { id, nodes: [], hasFallbackCycle: false };
    sites.set(id, { ...site, nodes: [...new Set([...site.nodes, node])] });
  }
  return [undefined, ...sites.values()].flatMap((site) =>
    findObstacles(evidence, site).slice(0, 1),
  );
};

/**
 * Returns true if the status suggests that multicast is blocked: either no node responded, or a
 * single node responded that has not found any peers.
 */
export const isIsolated = ({ nodes }: DistrictStatus): boolean =>
  nodes.length <= 1 && nodes.every(({ group }) => group === '');

const computeNodeStatuses = ({ nodes, alarms }: ReceivedStatuses, beatMs: number): NodeStatus[] => {
  const now = performance.now();
  return [...nodes]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([node, status]) => {
      const { announce, beat, lastAt, intervalsMs } = status;
      const arrivals = computeIntervalStats(intervalsMs, {
        expectedMs: beatMs,
        floorMs: beatMs / 8,
      });
      const message = selectLatest(status);
      const leader = message?.leader ?? null;
      const report = alarms.get(node);
      const { control, timeBase, at = now } = report ?? {};
      const hasHeartbeats = beat !== undefined && report?.commit === undefined;
      const isRetired = report?.alarms.some(({ alarm }) => alarm === 'nodeRetired');
      const role = leader === node ? 'leader' : leader !== null ? 'backup' : 'leaderless';
      return {
        node,
        district: announce?.district ?? null,
        group: message?.group ?? '',
        intersection: announce?.intersection?.id ?? null,
        address: announce ? `${announce.host}:${announce.port}` : null,
        incarnation: message?.incarnation ?? 0,
        role: message && message.group !== '' ? role : 'no group',
        leader,
        term: message?.term ?? 0,
        commit: report?.commit ?? beat?.commit ?? 0,
        phi: hasHeartbeats
          ? Math.max(0, Math.round(phiAfter(now - lastAt, arrivals) * 10) / 10)
          : null,
        contract: announce?.contract ?? null,
        nextContract: announce?.next ?? null,
        ...(isRetired && { isRetired }),
        ...collectStatusValues((name) => report?.[name]),
        ...(timeBase && { timeBase: advanceLocalTime(timeBase, now - at) }),
        ...(control && { mode: control.mode }),
        ...(control?.reason !== undefined && { modeReason: control.reason }),
      };
    });
};

const advanceLocalTime = (timeBase: TimeBaseStatus, ms: number): TimeBaseStatus =>
  timeBase.localMs === undefined
    ? timeBase
    : { ...timeBase, localMs: Math.round(timeBase.localMs + ms) };

const summariseClusters = (nodes: readonly NodeStatus[]): ClusterStatus[] =>
  [...new Set(nodes.map(({ group }) => group))].sort().map((group) => {
    const members = nodes.filter((node) => node.group === group);
    const term = Math.max(...members.map((node) => node.term));
    const leader = members.find((node) => node.role === 'leader' && node.term === term);
    return {
      group,
      district: members.find((node) => node.district !== null)?.district ?? null,
      view: members.map(({ node }) => node),
      leader: leader?.node ?? null,
      term,
      commit: Math.max(...members.map(({ commit }) => commit)),
      contract: nodesByContract(members, 'contract'),
      nextContract: nodesByContract(members, 'nextContract'),
    };
  });

/**
 * Adds the voters as the leader reports them, or else any node of the cluster. A node counts every
 * voter that it hears, but only the leader's alarms say whether it can also replicate to them.
 */
const withQuorum = (cluster: ClusterStatus, received: ReceivedStatuses): ClusterStatus => {
  const leader = cluster.leader ?? '';
  const [quorum] = [leader, ...cluster.view].flatMap((id) => received.alarms.get(id)?.quorum ?? []);
  if (!quorum) return cluster;
  const { voters: heard, ...roster } = quorum;
  if (received.listUnreported(cluster.district ?? '').includes(leader))
    return { ...cluster, ...roster };
  const { alarms = [] } = received.alarms.get(leader) ?? {};
  const cutOff = alarms.flatMap(({ alarm, about }) => (alarm === 'nodeUnreachable' ? about : []));
  const allAlarms = cluster.view.flatMap((node) =>
    (received.alarms.get(node)?.alarms ?? []).map((alarm) => ({ ...alarm, node })),
  );
  const voters = withBrokenLinks(heard, allAlarms).map((one) =>
    cutOff.includes(one.node) ? { ...one, isLive: false } : one,
  );
  return { ...cluster, voters, ...roster, failuresTolerated: countToleratedFailures(voters) };
};

const withPlanning = (cluster: ClusterStatus, { alarms }: ReceivedStatuses): ClusterStatus => {
  const { notRetimed, schedule, plans } = alarms.get(cluster.leader ?? '') ?? {};
  return {
    ...cluster,
    ...(notRetimed && { notRetimed }),
    ...(schedule && { schedule }),
    ...(plans && { plans }),
  };
};

/**
 * Groups nodes by the configuration digest that they report. There are several digests during a
 * change, or if a change has not reached every node.
 */
const nodesByContract = (members: readonly NodeStatus[], key: 'contract' | 'nextContract') => {
  const digests = [...new Set(members.flatMap((node) => node[key] ?? []))].sort();
  return Object.fromEntries(
    digests.map((digest) => [
      digest,
      members.flatMap((entry) => (entry[key] === digest ? entry.node : [])),
    ]),
  );
};

const collectForecasts = (
  reports: Iterable<InboundMessageOf<'node.forecast'>>,
  only: District | undefined,
): NodeForecast[] => {
  const now = realClock.now();
  return [...reports]
    .filter(({ district }) => !only || district === only.name)
    .map(({ from: node, intersection, groups, at }) => ({
      node,
      intersection,
      groups: advanceForecast(groups, now - at),
    }))
    .sort((a, b) => (a.node < b.node ? -1 : 1));
};

/** Lists the nodes that have no leader, and a lower commit index than another node of their cluster. */
const listStaleNodes = (nodes: readonly NodeStatus[]): string[] =>
  nodes
    .filter(({ leader }) => leader === null)
    .filter(({ group, commit }) => nodes.some((one) => one.group === group && one.commit > commit))
    .map(({ node }) => node);

/**
 * Returns the active operator overrides without duplicates. All nodes of a shared intersection
 * report the same overrides. The log of a stale node may hold overrides that have been cancelled.
 */
const collectOrders = (
  reports: readonly InboundMessageOf<'node.alarms'>[],
  staleNodes: readonly string[],
): ReportedOrder[] => {
  const keyOf = ({ intersection, order, of, untilMs, requestId }: Order) =>
    JSON.stringify([intersection, order, of, untilMs, requestId]);
  const reported = reports.flatMap(({ orders = [] }) => orders);
  const byKey = new Map<string, ReportedOrder>(reported.map((order) => [keyOf(order), order]));
  const current = reports.filter(({ from }) => !staleNodes.includes(from));
  for (const order of current.flatMap(({ committedOrders = [] }) => committedOrders)) {
    if (!byKey.has(keyOf(order))) byKey.set(keyOf(order), { ...order, isPending: true });
  }
  for (const { orders = [], alarms } of reports) {
    for (const order of orders.filter((one) => alarms.some(({ alarm }) => hides(alarm, one))))
      byKey.set(keyOf(order), { ...order, isPending: true });
  }
  return [...byKey.values()];
};

/** True if an alarm of a node means that its lamps do not show an order that the node has. */
const hides = (alarm: string, order: Order): boolean => {
  if (!isLampOrder(order)) return false;
  if (alarm === 'lampsLatched') return order.order !== 'flash';
  return ['lampsLost', 'lampsMismatched', 'driverTooOld'].includes(alarm);
};

/**
 * Updates a signal forecast that is `ms` milliseconds old, so that its times are relative to the
 * current time.
 */
export const advanceForecast = (groups: readonly GroupForecast[], ms: number): GroupForecast[] => {
  const shift = (inMs: number) => Math.max(0, inMs - Math.round(ms));
  const shiftChange = ({ earliestMs, latestMs, likelyMs, ...rest }: ExpectedChange) => ({
    ...rest,
    earliestMs: shift(earliestMs),
    ...(latestMs !== undefined && { latestMs: shift(latestMs) }),
    ...(likelyMs !== undefined && { likelyMs: shift(likelyMs) }),
  });
  return groups.map(({ greenStart, greenEnd, ...unchanged }) => ({
    ...unchanged,
    ...(greenStart && { greenStart: shiftChange(greenStart) }),
    ...(greenEnd && { greenEnd: shiftChange(greenEnd) }),
  }));
};
