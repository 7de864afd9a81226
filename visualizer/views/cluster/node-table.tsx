/** Table of nodes, showing each node's own state and its status as observed by its peers. */

import { countToleratedFailures, withBrokenLinks } from '../../../protocol/quorum-status.ts';
import { roleSymbolOf } from '../../elements/badge.ts';
import { indexClusterViews, listClusters } from '../../model/clusters.ts';
import {
  type DistrictView,
  describeControl,
  findServedStage,
  isRunning,
  leaderOf,
  listLeaders,
  listNodesById,
  type NodeView,
  roleOf,
} from '../../model/district-view.ts';
import { labelRole } from '../../model/role-labels.ts';
import { defineFlagChoice } from '../../sources/page-address.ts';
import { formatByteRate, formatMilliseconds } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { computeSuspicionLevels } from './suspicion-level.ts';

interface Props {
  readonly model: ViewModel;
  readonly playback: PlaybackFrame;
}

const COLUMNS: readonly (readonly [string, string])[] = [
  ['Node', 'The node and the intersection that it controls'],
  ['Role', 'The node’s role in the cluster, and whether it votes'],
  ['Term', 'The latest election term known to the node'],
  ['Commit', 'The highest log index that the node knows to be committed'],
  ['View', 'Number of peers that the node lists as members, out of all other running nodes'],
  [
    'Suspicion',
    'How strongly the leader or the observer suspects this node, or how many peers suspect it',
  ],
  ['Stage', 'The stage that is currently green, the control mode, and why it is not adaptive'],
];
const DETAIL_COLUMNS: typeof COLUMNS = [
  ['Incarnation', 'The node’s incarnation number, which increases with every restart'],
  ['Clock', 'Maximum offset between the node’s clock and cluster time'],
  ['Sent', 'Bytes sent per second'],
  ['Received', 'Bytes received per second'],
];

const showsDetails = defineFlagChoice('nodeDetails');

const TEXT_COLUMNS = ['Node', 'Role', 'Suspicion', 'Stage'];

export const NodeTable = ({ model, playback }: Props) => {
  const { district } = playback;
  const { nodes } = district;
  const clusterOf = indexClusterViews(district);
  const phiByNode = computeSuspicionLevels(playback);
  const runningCount = [...nodes.values()].filter((node) => isRunning(node)).length;
  // A step of a replay is no single instant, so it has no tolerance of failures.
  const hasSummary =
    district.voters.length > 0 && !model.replay.step && listClusters(district).length < 2;
  return (
    <div class="scrolled node-table">
      <table>
        <caption>
          <span class="unseen">Nodes. </span>
          {hasSummary && `Voters: ${describeVoters(district)}`}
          <label>
            <input
              type="checkbox"
              checked={showsDetails.value}
              onChange={({ currentTarget }) => {
                showsDetails.value = currentTarget.checked;
              }}
            />{' '}
            details
          </label>
        </caption>
        <thead>
          <tr>
            {[...COLUMNS, ...(showsDetails.value ? DETAIL_COLUMNS : [])].map(
              ([name, description]) => (
                <th
                  key={name}
                  scope="col"
                  class={TEXT_COLUMNS.includes(name) ? '' : 'number'}
                  title={description}
                >
                  {name}
                </th>
              ),
            )}
          </tr>
        </thead>
        <tbody>
          {listNodesById(district).map((node) => (
            <Row
              key={node.node}
              model={model}
              node={node}
              district={district}
              runningCount={runningCount}
              isLeader={listLeaders(clusterOf(node)).includes(node)}
              isVoter={clusterOf(node).voters.some((voter) => voter.node === node.node)}
              leaderPhi={phiByNode.get(node.node)}
            />
          ))}
        </tbody>
      </table>
    </div>
  );
};

/** A voter counts towards the majority if it runs and follows the leader, if there is one. */
const describeVoters = (district: DistrictView): string => {
  const leader = leaderOf(district)?.node;
  const statuses = district.voters.map(({ node }) => {
    const voter = district.nodes.get(node);
    const isLive = voter?.standing === 'up' && (!leader || voter.leader === leader);
    const problems = {
      up: `not following ${leader}`,
      stalled: 'suspended',
      down: 'down',
      unknown: 'unknown',
    };
    return {
      node,
      isLive,
      text: isLive ? node : `${node} (${problems[voter?.standing ?? 'unknown']})`,
    };
  });
  const voters = withBrokenLinks(statuses, district.alarms);
  const count = countToleratedFailures(voters);
  const tolerance = `tolerates ${count} ${count === 1 ? 'failure' : 'failures'}`;
  const names = voters
    .map(({ text, cannotReach }) =>
      cannotReach ? `${text} (no link to ${cannotReach.join(', ')})` : text,
    )
    .sort();
  return `${names.join(', ')}; ${count < 0 ? 'no majority' : leader ? tolerance : 'no leader'}`;
};

interface RowProps {
  readonly model: ViewModel;
  readonly district: DistrictView;
  /** The node's suspicion level φ, as observed by the leader. */
  readonly leaderPhi: number | undefined;
  readonly node: NodeView;
  readonly runningCount: number;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
}

const Row = ({ model, node, district, runningCount, isLeader, isVoter, leaderPhi }: RowProps) => {
  const isSelected = model.selection.value.node === node.node;
  const role = node.standing === 'stalled' ? 'suspended' : roleOf(node);
  const isUp = isRunning(node);
  const control = isUp ? describeControl(node) : undefined;
  const select = () => {
    const { node: id, intersection } = node;
    model.selection.value = { node: id, ...(intersection !== undefined && { intersection }) };
  };
  return (
    <tr class={isSelected ? 'chosen' : ''} data-node={node.node} data-role={role}>
      <th scope="row">
        <button type="button" class="plain" onClick={select}>
          {node.node}
        </button>{' '}
        <span class="faint">{node.intersection}</span>
      </th>
      <td class={`role ${isLeader ? 'leader' : role}`}>
        <span aria-hidden="true">{role !== 'candidate' && roleSymbolOf(node)}</span>{' '}
        {labelRole(district, node)}
        {isVoter && <span class="faint"> voter</span>}
        {role === 'leaderless' && ', no leader'}
      </td>
      <td class="number" data-label="term">
        {isUp ? node.term : ''}
      </td>
      <td class="number" data-label="commit">
        {isUp ? node.commit : ''}
      </td>
      <td class="number" data-label="view">
        {isUp ? formatViewSize(node, runningCount) : ''}
      </td>
      <td class="suspicion">{formatSuspicion(node, district, leaderPhi)}</td>
      <td class="stage">
        {isUp && findServedStage(node)}{' '}
        <span class="faint">
          {control?.mode}
          {control?.reason && <span class="mode-reason">: {control.reason}</span>}
        </span>
      </td>
      {showsDetails.value && <DetailCells node={node} />}
    </tr>
  );
};

const DetailCells = ({ node }: { node: NodeView }) => (
  <>
    <td class="number" data-label="incarnation">
      {node.incarnation}
    </td>
    <td class="number" data-label="clock">
      {node.boundMs === undefined ? '' : `± ${formatMilliseconds(node.boundMs)}`}
    </td>
    <td class="number" data-label="sent">
      {formatByteRate(node.sent.perSecond)}
    </td>
    <td class="number" data-label="received">
      {formatByteRate(node.received.perSecond)}
    </td>
  </>
);

/**
 * Formats the size of a node's membership list. Returns a dash if the journal was written by a
 * passive observer such as `greenwave watch`, which records neither membership lists nor machine
 * states.
 */
const formatViewSize = ({ view, machines }: NodeView, runningCount: number): string => {
  const isObserverJournal = Object.keys(machines).length === 0 && runningCount > 1;
  return isObserverJournal ? '–' : `${view.size} / ${runningCount - 1}`;
};

const formatSuspicion = (
  { node, phi, standing }: NodeView,
  { nodes }: DistrictView,
  leaderPhi: number | undefined,
): string => {
  // A refused connection causes a suspicion at any level, so the level would mislead.
  const { length } = [...nodes.values()].filter(({ view }) => view.get(node)?.suspected);
  if (length > 0) return `suspected by ${length}`;
  if (phi !== undefined) return `φ ${phi.toFixed(1)} (observer)`;
  return standing === 'down' || leaderPhi === undefined ? '' : `φ ${leaderPhi.toFixed(1)} (leader)`;
};
