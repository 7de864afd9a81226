/** Formats what an ad hoc node knows about its cluster. */
import { styleText } from 'node:util';
import type { ClusterView } from '../../machines/cluster/member-lifecycle/departure.ts';
import { countToleratedFailures, type VoterStatus } from '../../protocol/quorum-status.ts';
import { pluralise } from '../../runtime/pluralise.ts';

const formatNodes = (nodes: readonly VoterStatus[]): string =>
  nodes
    .toSorted((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }))
    .map(({ node, isLive }) => (isLive ? node : styleText('red', `${node} (down)`)))
    .join(', ');

/** Returns the members, the leader, the voters and what to do next, one item each. */
export const formatCluster = ({ leader, members, voters, peers }: ClusterView): string[] => {
  if (members.length === 0) {
    return [
      peers.length === 0
        ? 'looking for other nodes'
        : `found ${peers.join(', ')}; waiting for a leader, which needs a majority of the voters`,
    ];
  }
  const tolerated = countToleratedFailures(voters);
  const advice = tolerated === 0 ? ': start another node with the same command' : '';
  return [
    `members ${formatNodes(members)}`,
    `leader ${leader === null || tolerated < 0 ? 'none' : styleText('cyan', leader)}`,
    `voters ${formatNodes(voters)}`,
    tolerated < 0
      ? styleText(
          'red',
          `no majority: signals keep the last plan; start ${pluralise(-tolerated, 'node')} again to restore it`,
        )
      : `tolerates ${pluralise(tolerated, 'failure')}${advice}`,
  ];
};
