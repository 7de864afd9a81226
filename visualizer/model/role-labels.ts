/** The label of each role, in Raft's terms. Every view takes it from here. */
import { machineOfActor } from '../../actors/district/observability/principal-machines.ts';
import { nameRole } from '../../protocol/cluster/raft-names.ts';
import { viewCluster } from './clusters.ts';
import {
  type DistrictView,
  leaderOf,
  listVoters,
  type NodeView,
  roleOf,
  topLevelStateOf,
} from './district-view.ts';

/** The states that stand for a role, but have another id. The journal keeps these ids. */
const STATE_LABELS: ReadonlyMap<string, string> = new Map([
  ['election prospective', 'pre-candidate'],
  ['replica primary', 'leader'],
  ['replica backup', 'follower'],
]);

/** A list of peers is easier to read with `trusted` than with `monitored(status.trusted probe.none)`. */
const shortenPeerState = (path: string): string =>
  path.replace(/^monitored[.(]status\.| probe\.none|\)$/g, '');

/** Returns the text for the path of a state, such as `follower.voting`. */
export const labelState = (machine: string, path: string): string =>
  STATE_LABELS.get(`${machine} ${path}`) ??
  (machineOfActor(machine) === 'peer' ? shortenPeerState(path) : path);

/** True if the node believes that it leads, while another leads a later term of its cluster. */
export const isOutdatedLeader = (district: DistrictView, node: NodeView): boolean =>
  roleOf(node) === 'leader' && node.term < (leaderOf(viewCluster(district, node.group))?.term ?? 0);

export const labelRole = (district: DistrictView, node: NodeView): string => {
  if (isOutdatedLeader(district, node)) return 'outdated leader';
  if (node.standing === 'stalled') return 'suspended';
  const role = roleOf(node);
  if (role === 'candidate')
    return labelState('election', topLevelStateOf(node.machines['election']) ?? role);
  if (role !== 'backup' && role !== 'leaderless') return role;
  const voters = listVoters(district, node);
  return nameRole('backup', { isLearner: voters.length > 0 && !voters.includes(node.node) });
};
