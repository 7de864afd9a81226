/** Warnings for `greenwave status` about conditions that the nodes cannot report themselves. */

import { isOutdatedNode, OUTDATED_REMEDY } from '../../../protocol/cluster/required-features.ts';
import { CLOCK_TOLERANCE_MS } from '../../../protocol/cluster/time-base.ts';
import { formatObstacle } from '../../../protocol/district/status/obstacle.ts';
import { formatNames } from '../../../protocol/list-text.ts';
import { formatClockOffset } from '../../../protocol/time-span.ts';
import type { ClusterStatus, DistrictStatus, NodeStatus } from './district-status.ts';
import { describeLostContact, describeNoConnection } from './obstacles.ts';
import type { ReceivedStatuses } from './received-statuses.ts';

/** Names what a missing report, or the wrong district file, may hide. */
export const findSurveyWarnings = (
  received: ReceivedStatuses,
  only: string | undefined,
  beatMs: number,
): string[] => {
  const announcements = [...received.nodes.values()].flatMap(({ announce }) => announce ?? []);
  const isShown = ({ district }: { district: string }) => district === (only ?? district);
  const unreported = announcements
    .filter((one) => isShown(one) && received.listUnreported(one.district).includes(one.from))
    .map(({ from: node, host, port }) => ({ node, address: `${host}:${port}` }));
  if (unreported.length > 0) {
    const obstacle = formatObstacle(
      received.arrivals.hasLostContact(beatMs)
        ? describeLostContact(unreported)
        : describeNoConnection(unreported, 'any response'),
    );
    return [
      `No report arrived from ${formatNames(unreported.map(({ node }) => node))}, so alarms, overrides and voters may be missing: ${obstacle}.`,
    ];
  }
  if (announcements.length === 0 || announcements.some(isShown)) return [];
  const heard = formatNames([...new Set(announcements.map(({ district }) => district))]);
  return [
    `The district ${heard} is heard here, but not ${only}. If you mean that one, pass its district file.`,
  ];
};

export const findStatusWarnings = (
  received: ReceivedStatuses,
  nodes: readonly NodeStatus[],
): string[] => {
  const warnings: string[] = [];
  // If only some hosts differ from this computer, the nodes raise an alarm.
  const offsetsMs = nodes.flatMap(({ node }) => received.clockOffsetsMs.get(node) ?? []);
  const [offsetMs] = offsetsMs;
  if (offsetMs !== undefined && offsetsMs.every((ms) => Math.abs(ms) > CLOCK_TOLERANCE_MS)) {
    warnings.push(
      `The clocks of the district are ${formatClockOffset(offsetMs)} the clock of this computer. ` +
        'Time-of-day plans follow the clocks of the district.',
    );
  }
  return warnings;
};

const describeLowTolerance = ({
  voters = [],
  failuresTolerated,
  stopped = [],
}: ClusterStatus): string[] => {
  // A lost majority is an obstacle (`obstacles.ts`).
  if (failuresTolerated !== 0) return [];
  const listNames = (some: typeof voters) => some.map(({ node }) => node).join(', ');
  const down = listNames(voters.filter(({ isLive }) => !isLive));
  const hasFaultyStore = voters.some(({ cannotWrite, hasNewStore }) => cannotWrite || hasNewStore);
  const areStopped = voters.every(({ node, isLive }) => isLive || stopped.includes(node));
  const remedy = hasFaultyStore ? 'Repair' : areStopped ? 'Start' : 'Reconnect or start';
  const apart = listNames(voters.filter(({ cannotReach }) => cannotReach));
  if (down === '' && apart !== '')
    return [
      `The district tolerates no failure. Repair the links between ${apart} before you stop a voter.`,
    ];
  return [
    down === ''
      ? `The district tolerates no failure of ${listNames(voters)}: it has no other voter. Fault tolerance needs three running nodes.`
      : `The district tolerates no further failure. ${remedy} ${down} before you stop another voter.`,
  ];
};

/** Warns if a cluster tolerates no failure, and names the outdated nodes, admitted or not. */
export const findRosterWarnings = (
  received: ReceivedStatuses,
  { groups, nodes }: Pick<DistrictStatus, 'groups' | 'nodes'>,
): string[] => {
  const announced = nodes.flatMap(({ node }) => {
    const announcement = received.nodes.get(node)?.announce;
    return announcement && isOutdatedNode(announcement) ? node : [];
  });
  const members = new Set(groups.flatMap((group) => group.outdated ?? []));
  const refused = announced.filter((node) => !members.has(node));
  // A retired node stays in its former cluster, which must be neither restarted nor recovered.
  const isInService = ({ group }: ClusterStatus) =>
    nodes.some((node) => node.group === group && !node.isRetired);
  return [
    ...groups.filter(isInService).flatMap(describeLowTolerance),
    ...describeOutdated(refused, 'The district does not admit such a node.'),
    ...describeOutdated(
      [...members],
      'Until such a member is upgraded or retired, no cluster can merge into this one, and commits may stall if it is a voter.',
    ),
  ];
};

const describeOutdated = (nodes: readonly string[], consequence: string): string[] =>
  nodes.length > 0
    ? [
        `Required features are missing on ${formatNames(nodes.toSorted())}: ${OUTDATED_REMEDY}. ${consequence}`,
      ]
    : [];
