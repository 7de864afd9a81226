/**
 * Measures a cluster's recovery time: the time until all nodes agree on the leader, the membership
 * and the log.
 */

import type { HostCluster } from './host-cluster.ts';
import { machineMs } from './lamp-record.ts';

/** Recovery times, in milliseconds since the fault was injected or cleared. */
export interface Recovery {
  readonly leaderMs: number;
  readonly viewMs: number;
  readonly caughtUpMs: number;
}

/**
 * Returns true if all given nodes follow the same leader in the same term, and that leader is one
 * of them.
 */
const hasOneLeader = (cluster: HostCluster, nodes: readonly string[]): boolean => {
  const [first] = nodes.map((node) => cluster.watch(node));
  if (!first?.leader || !nodes.includes(first.leader)) return false;
  return nodes.every((node) => {
    const { leader, term, group } = cluster.watch(node);
    return leader === first.leader && term === first.term && group === first.group;
  });
};

/**
 * Returns true if the membership view of every given node consists of exactly the nodes in `seen`.
 */
const hasOneView = (
  cluster: HostCluster,
  nodes: readonly string[],
  seen: readonly string[],
): boolean =>
  nodes.every((node) => {
    const { view } = cluster.watch(node);
    return view.size === seen.length - 1 && seen.every((one) => one === node || view.has(one));
  });

/**
 * Returns true if all given nodes are registered in the replicated state and have committed the
 * same last entry in the current term.
 */
const hasCaughtUp = (cluster: HostCluster, nodes: readonly string[]): boolean => {
  const [first] = nodes.map((node) => cluster.watch(node));
  return nodes.every((node) => {
    const { commit, commitTerm, term, isEnrolled } = cluster.watch(node);
    return commit === first?.commit && commitTerm === term && isEnrolled;
  });
};

const stateText = (cluster: HostCluster, nodes: readonly string[]): string =>
  nodes
    .map((node) => {
      const { view, leader, term, commit, commitTerm, group, isEnrolled } = cluster.watch(node);
      const seen = [...view].sort().join(' ');
      const enrolled = isEnrolled ? 'enrolled' : 'not enrolled';
      return (
        `${node}: view [${seen}], leader ${leader ?? 'none'}, term ${term}, ` +
        `commit index ${commit} (term ${commitTerm}), ${enrolled} in cluster ${group}`
      );
    })
    .join('\n');

/**
 * Waits until the given nodes form one cluster with the membership view `seen`. Returns the time
 * from `sinceMs` until each recovery condition was met.
 */
export const waitForRecovery = async (
  cluster: HostCluster,
  nodes: readonly string[],
  sinceMs: number,
  seen = nodes,
): Promise<Recovery> => {
  const parts = [
    { holds: () => hasOneLeader(cluster, nodes), sinceMs: -1 },
    { holds: () => hasOneView(cluster, nodes, seen), sinceMs: -1 },
    { holds: () => hasCaughtUp(cluster, nodes), sinceMs: -1 },
  ];
  await cluster.until(
    () => {
      for (const part of parts) {
        if (!part.holds()) part.sinceMs = -1;
        else if (part.sinceMs < 0) part.sinceMs = machineMs();
      }
      return parts.every((part) => part.sinceMs >= 0);
    },
    () => `agreement on the leader, the membership and the log:\n${stateText(cluster, nodes)}`,
  );
  const [leaderMs = 0, viewMs = 0, caughtUpMs = 0] = parts.map((part) =>
    Math.max(0, Math.round(part.sinceMs - sinceMs)),
  );
  return { leaderMs, viewMs, caughtUpMs };
};
