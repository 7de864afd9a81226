/** Decides whether `greenwave status` knows the whole district, so that it need not listen longer. */
import { computeChecksum, entryOf } from '../../../machines/cluster/membership/monitor-ring.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { type ReceivedStatuses, selectLatest } from './received-statuses.ts';

/** Lists the members that a report names: the voters, and those that are stopped or lost. */
const listNamedMembers = ({ alarms: reports }: ReceivedStatuses): string[] =>
  [...reports.values()].flatMap(({ quorum, alarms }) => [
    ...(quorum?.voters.map(({ node }) => node) ?? []),
    ...(quorum?.stopped ?? []),
    ...alarms.flatMap(({ alarm, about }) => (alarm === 'nodeLost' ? (about ?? []) : [])),
  ]);

/**
 * True if every node of the file and of the roster has reported, no other node is heard, and all
 * follow one leader in one cluster. No report lists the running learners, but the checksum in the
 * leader's heartbeat shows whether one is missing.
 */
export const isSurveyComplete = (received: ReceivedStatuses, district: District): boolean => {
  const { nodes, alarms: reports } = received;
  const leader = [...nodes].find(([node, { beat }]) => beat?.leader === node)?.[1].beat;
  if (!leader) return false;
  const expected = [...district.intersections.flatMap(nodesOf), ...listNamedMembers(received)];
  const followers = [...nodes].flatMap(([node, { announce }]) =>
    announce && node !== leader.from ? entryOf(node, announce.incarnation) : [],
  );
  return (
    expected.every((node) => nodes.has(node)) &&
    leader.view === computeChecksum(followers) &&
    [...nodes].every(([node, status]) => {
      const latest = selectLatest(status);
      return (
        reports.has(node) &&
        status.announce?.district === district.name &&
        latest?.group === leader.group &&
        latest.leader === leader.from &&
        latest.term === leader.term
      );
    })
  );
};
