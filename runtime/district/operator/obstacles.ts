/**
 * Names what stands in the way of a command, and its remedy, for `status` and for every command. A
 * cause says what was observed, and then what is likely. Silence never proves that a node is down,
 * so every remedy for it begins with the network.
 */

import {
  adviseFlash,
  createFlashCommand,
  describeLostSignals,
} from '../../../protocol/cabinet/fallback-notice.ts';
import type { LampsStatus } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import { formatAuthor } from '../../../protocol/cluster/audit.ts';
import { alarmAdvice } from '../../../protocol/district/alarms/alarm-advice.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { type Order, orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { formatOverride } from '../../../protocol/district/log/order-text.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { describeMode } from '../../../protocol/district/status/control-mode.ts';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import {
  createAcceptLossCommand,
  describeRemedy,
  describeWaitCause,
  findWait,
  isWaiting,
} from '../../../protocol/district/status/startup-status.ts';
import { formatNames } from '../../../protocol/list-text.ts';
import { countToleratedFailures } from '../../../protocol/quorum-status.ts';
import { suggestCommand } from '../../../protocol/suggested-command.ts';
import { formatTimeSpan } from '../../../protocol/time-span.ts';
import type { LocalNode } from './end-wait.ts';

/** A supervisor restarts a process, and a link returns from a flap, within this time. */
const RECOVERY_MS = 30_000;
/** The longest wait of any command. An order that outlasts it does not pass by itself. */
const WAIT_MS_MAX = 300_000;
/** A report is current if it is at most this much older than the newest one. */
const CURRENT_MS = 2_500;

export type Report = Pick<
  InboundMessageOf<'node.alarms'>,
  'at' | 'alarms' | 'orders' | 'quorum' | 'control' | 'preemption' | 'startup' | 'wallMs'
>;

/** A node whose announcements arrive. */
export interface Peer {
  readonly node: string;
  readonly address: string;
  readonly leader?: string | undefined;
}

/** What a process has observed. */
export interface Evidence {
  /** The time on the clock of the reports' `at`. */
  readonly nowMs: number;
  /** The latest report of each node. */
  readonly reports: ReadonlyMap<string, Report>;
  readonly leader: string | null;
  /** True if a node has been asked for long enough, and does not respond. */
  readonly isSilent?: (node: string) => boolean;
  /** The intersections of the district file, which remedies name. */
  readonly intersections?: readonly Intersection[];
  /** Set if the district's state should have arrived by now, but has not. */
  readonly search?: Search | undefined;
}

export interface Search {
  readonly district: string;
  readonly peers: readonly Peer[];
  readonly otherDistricts: readonly string[];
  /** True if nothing arrives from `peers` any more. */
  readonly hasLostContact?: boolean;
  /** True once the command waits no longer. Until then, a slow link looks like a blocked one. */
  readonly hasGivenUp?: boolean;
  /** Set if messages arrive that need another key. */
  readonly keyRemedy: string | undefined;
  /** What to check if no node responds. */
  readonly silenceAdvice: string;
}

/** An intersection, with the nodes that matter to the command. */
export interface Site {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly hasFallbackCycle: boolean;
  /** The id of the call that a shared intersection serves, which its reports do not name. */
  readonly servedCall?: string | undefined;
  /** The id of the command's own preemption call, which is no obstacle. */
  readonly ownCall?: string | undefined;
}

/** Returns the obstacles at an intersection, the most basic first, or else those of the district. */
export const findObstacles = (evidence: Evidence, site?: Site): Obstacle[] => {
  if (!site) {
    const found = [...findNoMajority(evidence), ...findNoState(evidence)];
    return found.map((obstacle) => withWaits(obstacle, evidence));
  }
  return site.nodes
    .flatMap((node) => findAtNode(evidence, site, node))
    .filter(({ cause }, k, all) => all.findIndex((other) => other.cause === cause) === k)
    .sort((a, b) => Number(isFault(b)) - Number(isFault(a)))
    .map((obstacle) => ({ ...obstacle, ...describeLamps(obstacle, site), intersection: site.id }));
};

const UNCONTROLLED_LAMPS =
  'The lamps follow no command, and may flash, be dark or run the fallback cycle';

const describeLamps = (obstacle: Obstacle, site: Site): Pick<Obstacle, 'lamps'> => {
  const { kind } = obstacle;
  if (kind === 'driverLost' || isStartUpWait(obstacle)) return { lamps: UNCONTROLLED_LAMPS };
  if (kind === 'preemption') return { lamps: 'The lamps hold the green of that call' };
  if (kind !== 'nodeLost') return {};
  // The cause describes the fallback cycle.
  const down = site.hasFallbackCycle ? '' : '. If it is down, they flash or are dark';
  return {
    lamps: `If the node runs, its lamps still follow the last orders and calls that it received, and may hold a green${down}`,
  };
};

/** The fault of one node of a shared intersection precedes what the other nodes are busy with. */
const isFault = (obstacle: Obstacle): boolean =>
  ['nodeLost', 'driverLost', 'latched', 'flashing'].includes(obstacle.kind) ||
  isStartUpWait(obstacle);

/**
 * Returns an obstacle that is named, but ends no wait, because the command may succeed despite it.
 */
export const tolerate = (obstacle: Obstacle | undefined): Obstacle | undefined =>
  obstacle && { ...obstacle, needsPerson: false };

export const isStartUpWait = ({ kind, needsPerson }: Obstacle): boolean =>
  kind === 'startUp' && needsPerson;

interface Cabinet extends Pick<Site, 'id' | 'ownCall'> {
  readonly driver: LampsStatus['intersections'][number] | undefined;
  readonly node: LocalNode | undefined;
}

/** Calls `findObstacles` with what the lamp driver and the node on this host say. */
export const findCabinetObstacles = ({ id, ownCall, driver, node }: Cabinet): Obstacle[] => {
  const { mode, reason, ordered, hasNode } = driver ?? {};
  // The driver knows neither the author of an order nor its end.
  const orders = ordered
    ? [{ intersection: id, order: ordered === 'dark' ? 'dark' : 'flash' } as const]
    : [];
  const report: Report = {
    at: 0,
    alarms:
      mode === 'latched' ? [{ alarm: 'lampsLatched', sinceMs: 0, ...(reason && { reason }) }] : [],
    startup: node?.status ?? '',
    ...(node?.report ?? { orders }),
  };
  const name = node?.node ?? 'the node';
  const isSilent = () => node?.isSilent ?? hasNode === false;
  const evidence = { nowMs: 0, reports: new Map([[name, report]]), leader: null, isSilent };
  const found = findObstacles(evidence, { id, ownCall, nodes: [name], hasFallbackCycle: false });
  const lost = {
    cause: `${name} of ${id} does not respond at this cabinet`,
    lamps: UNCONTROLLED_LAMPS,
    remedy: 'Start or restart it',
  };
  return found
    .map((one) => (one.kind === 'nodeLost' ? { ...one, ...lost } : one))
    .map((one) => (one.kind === 'order' && !node?.report ? { ...one, needsPerson: false } : one))
    .sort((a, b) => Number(b.needsPerson) - Number(a.needsPerson));
};

/** A node that waits at start-up may form no cluster, so its wait can be why there is no leader. */
const withWaits = (obstacle: Obstacle, { reports, intersections = [] }: Evidence): Obstacle => {
  const waits = [...reports]
    .flatMap(([node, { startup }]) => findWait(node, startup))
    .sort((a, b) => (a.node < b.node ? -1 : 1));
  if (waits.length === 0 || !['noLeader', 'noMajority'].includes(obstacle.kind)) return obstacle;
  const causes = waits.map(describeWaitCause);
  const remedies = waits.map(({ node, status }) => {
    const id = intersections.find((one) => nodesOf(one).includes(node))?.id;
    return `To end the wait of ${node}, ${describeRemedy(status, id)}`;
  });
  return {
    ...obstacle,
    cause: [obstacle.cause, ...causes].join('. '),
    remedy: [...remedies, obstacle.remedy].join('. '),
  };
};

const findNoMajority = ({ reports }: Evidence): Obstacle[] => {
  const newestMs = Math.max(...[...reports.values()].map(({ at }) => at));
  const current = [...reports].flatMap(([node, { at, quorum, alarms }]) =>
    quorum && at >= newestMs - CURRENT_MS && !alarms.some(({ alarm }) => alarm === 'nodeRetired')
      ? [{ node, voters: quorum.voters }]
      : [],
  );
  const [first] = current;
  if (!first || current.some(({ voters }) => countToleratedFailures(voters) >= 0)) return [];
  const lacking = first.voters.filter(({ isLive }) => !isLive);
  const faulty = lacking.flatMap((one) => (one.cannotWrite || one.hasNewStore ? one.node : []));
  const lost = lacking.flatMap(({ node }) => (faulty.includes(node) ? [] : node));
  const causes = [
    lost.length > 0 && `It cannot reach ${formatNames(lost)}, which may be cut off or stopped`,
    faulty.length > 0 && `${formatNames(faulty)} cannot vote, because of a failed or lost store`,
  ];
  const remedies = [
    lost.length > 0 && `Check the network first, and then start ${formatNames(lost)}.`,
    faulty.length > 0 && `Repair ${formatNames(faulty)}.`,
    `Only if those stores are lost for good, see ${suggestCommand({ name: 'recover', options: { '--help': true } })}`,
  ];
  return [
    {
      kind: 'noMajority',
      cause: `${first.node} has no majority of the voters, so no command can be committed from here. ${causes.filter(Boolean).join('. ')}`,
      remedy: remedies.filter(Boolean).join(' '),
      needsPerson: false,
    },
  ];
};

const findNoState = ({ search }: Evidence): Obstacle[] => {
  if (!search) return [];
  const { district, peers, otherDistricts, keyRemedy, silenceAdvice } = search;
  const passing = (kind: Obstacle['kind'], cause: string, remedy: string): Obstacle[] => [
    { kind, cause, remedy: remedy.replace(/\.$/, ''), needsPerson: false },
  ];
  if (peers.length === 0) {
    const cause = `no node of the district ${district} responds`;
    if (keyRemedy !== undefined) return passing('noResponse', cause, keyRemedy);
    return otherDistricts.length > 0
      ? passing(
          'noResponse',
          `${cause}, but the district ${formatNames(otherDistricts)} is heard here`,
          'If you mean that one, pass its district file',
        )
      : passing(
          'noResponse',
          cause,
          `Check the network, and that the district is running. ${silenceAdvice}`,
        );
  }
  const names = formatNames(peers.map(({ node }) => node));
  const leader = peers.find((peer) => peer.leader === peer.node);
  if (leader && search.hasLostContact) return [describeLostContact(peers)];
  if (leader && search.hasGivenUp) return [describeNoConnection([leader], 'the district’s state')];
  if (leader) {
    const cause = `this computer hears ${leader.node} at ${leader.address}, but has not received the district’s state yet`;
    return passing('noConnection', cause, 'Wait, because the link may be slow');
  }
  const named = peers.find((peer) => peer.leader !== undefined)?.leader;
  return passing(
    'noLeader',
    named === undefined
      ? `the nodes that are heard here (${names}) have no leader. They may be starting or electing one, or be cut off from the other voters`
      : `the nodes that are heard here (${names}) follow ${named}, which is not heard. It may be cut off from this computer, or have just failed`,
    `If this lasts, check the network, and then that a majority of the voters is running.${keyRemedy ? ` ${keyRemedy}` : ''}`,
  );
};

export const describeLostContact = (peers: readonly Peer[]): Obstacle => ({
  kind: 'noResponse',
  cause: `this computer has heard ${formatNames(peers.map(({ node }) => node))}, but now receives nothing`,
  remedy: 'Check its network link, and that the district is running',
  needsPerson: false,
});

/** Announcements are datagrams, whereas every response needs a connection. */
export const describeNoConnection = (peers: readonly Peer[], missing: string): Obstacle => ({
  kind: 'noConnection',
  cause:
    `this computer hears ${formatNames(peers.map(({ node, address }) => `${node} at ${address}`))}, but has not received ${missing}. ` +
    'Likely causes are a firewall that blocks TCP in either direction, a link that loses large packets or is too narrow, and a very busy host',
  remedy: 'Check the firewalls of both hosts, and the MTU',
  needsPerson: false,
});

const findAtNode = (evidence: Evidence, site: Site, node: string): Obstacle[] => {
  const report = evidence.reports.get(node);
  const { startup = '' } = report ?? {};
  // A waiting node may stay outside the cluster, so that its peers report it as lost.
  if (isWaiting(startup)) {
    const cause = describeWaitCause({ node, status: startup });
    const remedy = `To end the wait, ${describeRemedy(startup, site.id)}`;
    const commands = [createAcceptLossCommand(site.id)];
    const { alarm } = report?.alarms.find((one) => one.alarm === 'ordersUnknown') ?? {};
    return [
      { kind: 'startUp', cause, remedy, needsPerson: true, commands, ...(alarm && { alarm }) },
    ];
  }
  const lost = findLostNode(evidence, site, node);
  if (!report || (lost.length > 0 && report.at < evidence.nowMs - CURRENT_MS)) return lost;
  const wallMs = readWallMs(evidence, report);
  const faults = findDriverFaults(report, site.id, wallMs);
  return [
    ...lost,
    ...faults,
    ...findOrders(report, site.id, wallMs, 'flash', 'dark'),
    ...findPreemption(report, site),
    // A preemption interrupts a stage order.
    ...(site.ownCall === undefined ? findOrders(report, site.id, wallMs, 'stage') : []),
    ...(faults.length === 0 ? findStartUp(report, site.id) : []),
  ];
};

const readWallMs = ({ nowMs }: Evidence, { wallMs, at }: Report): number =>
  wallMs === undefined ? Date.now() : wallMs + nowMs - at;

/** Only the leader's view counts if there is one, because a cut-off node has lost all the others. */
const findLostNode = (evidence: Evidence, site: Site, node: string): Obstacle[] => {
  const { reports, leader, nowMs, isSilent } = evidence;
  const witness = leader ?? [...reports.keys()].sort()[0] ?? '';
  const report = reports.get(witness);
  const alarm = report?.alarms.find((one) => one.alarm === 'nodeLost' && one.about === node);
  const isStopped = report?.quorum?.stopped.includes(node) === true;
  if (!alarm && !isStopped && !isSilent?.(node)) return [];
  const subject = `${node} of ${site.id}`;
  const lostForMs = report && alarm ? readWallMs(evidence, report) - alarm.sinceMs : 0;
  const lost = {
    kind: 'nodeLost',
    needsPerson: lostForMs > RECOVERY_MS,
    ...(alarm && { alarm: alarm.alarm }),
  } as const;
  const reportedAt = reports.get(node)?.at ?? -Infinity;
  if (!isStopped && alarm && reportedAt > nowMs - Math.min(lostForMs, CURRENT_MS)) {
    const cause = `${subject} has just responded here, but ${witness} cannot reach it`;
    return [{ ...lost, cause, remedy: 'Check the network between them, and then its node' }];
  }
  const silence = alarm ? `${witness} cannot reach ${subject}` : `${subject} does not respond`;
  const cause = isStopped ? `${subject} has been stopped` : silence;
  const remedy = isStopped ? 'Start it' : 'Check the network first, and then its node';
  if (!site.hasFallbackCycle) return [{ ...lost, cause, remedy }];
  const fallback = report?.alarms.find(
    (one) => one.alarm === 'fallbackActive' && one.about === site.id,
  );
  return [
    {
      ...lost,
      cause: `${cause}. ${describeLostSignals(fallback?.cause)}`,
      remedy: `${remedy}. ${adviseFlash(site.id)}`,
      commands: [createFlashCommand(site.id)],
    },
  ];
};

const findDriverFaults = ({ alarms }: Report, id: string, wallMs: number): Obstacle[] =>
  alarms.flatMap(({ alarm, reason, sinceMs }): Obstacle | [] => {
    const detail = reason === undefined ? '' : `: ${reason}`;
    if (alarm === 'lampsLatched') {
      const { remedy, commands } = alarmAdvice.lampsLatched(id);
      const cause = `${id} is latched to flashing${detail}`;
      return { kind: 'latched', cause, remedy, needsPerson: true, alarm, commands };
    }
    if (alarm === 'lampsFlashing') {
      const cause = `${id} flashes without an order${detail}`;
      const remedy = 'Secure the intersection until that is done';
      return { kind: 'flashing', cause, remedy, needsPerson: true, alarm };
    }
    if (alarm !== 'lampsLost' && alarm !== 'lampsMismatched') return [];
    const isLost = alarm === 'lampsLost';
    return {
      kind: 'driverLost',
      cause: `the node of ${id} ${isLost ? 'has no connection to' : 'cannot use'} its lamp driver${detail}`,
      remedy: alarmAdvice[alarm]().remedy,
      needsPerson: !isLost || wallMs - sinceMs > RECOVERY_MS,
      alarm,
    };
  });

const formatOrder = (order: Pick<Order, 'order' | 'of' | 'by'>): string =>
  `${formatOverride(order)}${order.by ? ` by ${formatAuthor(order.by)}` : ''}`;

const findOrders = (
  { orders = [] }: Report,
  id: string,
  wallMs: number,
  ...kinds: Order['order'][]
): Obstacle[] =>
  orders
    .filter(({ order }) => kinds.includes(order))
    .map((order) => {
      const { untilMs = Infinity, suspended = [] } = order;
      const leftMs = Math.max(0, Math.ceil((untilMs - wallMs) / 1000) * 1000);
      const end = order.untilMs === undefined ? '' : `, for another ${formatTimeSpan(leftMs)}`;
      const hidden = suspended.map((one) => `; ${formatOrder(one)} is suspended`).join('');
      const command = { name: 'order', operands: [id, 'normal'] };
      const all = suspended.length > 0 ? 'them' : 'it';
      const check = orderedLamps([order, ...suspended]) ? `If nobody relies on ${all}, end` : 'End';
      return {
        kind: 'order',
        cause: `${id} is under the order ${formatOrder(order)}${end}${hidden}`,
        remedy: `${check} ${all} with ${suggestCommand(command)}`,
        commands: [command],
        needsPerson: leftMs > WAIT_MS_MAX || suspended.some((one) => one.untilMs === undefined),
      };
    });

const findPreemption = ({ control, preemption, orders = [] }: Report, site: Site): Obstacle[] => {
  const { id, ownCall, servedCall = preemption?.id } = site;
  const isPreempted =
    servedCall === undefined
      ? ownCall === undefined && control?.mode === 'preempted'
      : servedCall !== ownCall;
  if (!isPreempted || orderedLamps(orders)) return [];
  const source = servedCall?.replace(/^local:/, 'the cabinet’s input for ');
  const call = source === undefined ? '' : ` (${source})`;
  return [
    {
      kind: 'preemption',
      cause: `${id} serves ${ownCall === undefined ? 'a' : 'another'} preemption${call}`,
      remedy: 'It ends when that call expires or is cleared, or when its input is released',
      needsPerson: false,
    },
  ];
};

const findStartUp = ({ control }: Report, id: string): Obstacle[] => {
  if (control?.reason !== 'startUp' && control?.reason !== 'awaitingLamps') return [];
  const cause = `${id} is starting: ${describeMode(control).reason}`;
  return [{ kind: 'startUp', cause, remedy: 'Wait for its first green', needsPerson: false }];
};
