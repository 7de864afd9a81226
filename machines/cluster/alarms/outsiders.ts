/**
 * Raises `nodeOutsideCluster` for a peer that keeps announcing itself but stays outside this node's
 * cluster, such as a second leader. A bootstrap or a merge takes a few round trips, so the usual
 * cause is a firewall or a one-way link, and then this node may be the only one that can tell.
 *
 * Another cluster raises one alarm, about its leader if that is heard. The members of a large
 * cluster announce themselves too rarely to be followed one by one.
 */
import type { ClusterAlarmCause } from '../../../protocol/cluster/alarm-rules.ts';
import type { FactOf } from '../../../protocol/cluster/event.ts';
import {
  type ClusterWatcher,
  endOthers,
  isActive,
  isOwnKeyRevoked,
  type MemberView,
  raise,
} from './watcher.ts';

/** An outsider is reported with its third periodic announcement. In announcement intervals. */
const REPORT_INTERVALS = 1.5;
/** An outsider is forgotten after this many announcement intervals of silence. */
const SILENT_INTERVALS = 3;
const OUTSIDERS_MAX = 1000;
const OUTSIDER_ALARMS_MAX = 8;

type Sighting = FactOf<'membership.sighted' | 'wire.unproven'>;

/** Another cluster, or a peer that has none. */
interface Outsider {
  readonly key: string;
  readonly firstAt: number;
  readonly lastAt: number;
  /** The last announcement of the peer that the alarm is about. */
  readonly subject: Sighting;
}

interface Outsiders {
  /** This node's cluster. Empty while it has none. */
  readonly cluster: string;
  readonly outsiders: readonly Outsider[];
}

const FIREWALL_ADVICE =
  'Check that the network and the firewalls of both hosts pass UDP and TCP in both directions';
/** A cluster without a leader may be right not to merge, and only its own nodes can tell. */
const LEADERLESS =
  'belongs to another cluster, which has no leader. See whether that node reports missing ' +
  'voters, then check that the network passes UDP and TCP in both directions';

const raiseOutsider = ({ type, peer, host, port, group, leader }: Sighting) => {
  const report = (cause: ClusterAlarmCause<'nodeOutsideCluster'>, fault: string) => {
    const reason = `${peer} at ${host}:${port} is heard, but ${fault}`;
    return raise('nodeOutsideCluster', { about: peer, cause, reason });
  };
  const role = leader === peer ? 'leads another cluster' : 'belongs to another cluster';
  if (type === 'wire.unproven') {
    const prefix = group === '' ? '' : `${role}, and `;
    return report('noResponse', `${prefix}does not answer. ${FIREWALL_ADVICE}`);
  }
  if (group === '') return report('noCluster', `has joined no cluster. ${FIREWALL_ADVICE}`);
  if (leader === undefined) return report('otherClusterLeaderless', LEADERLESS);
  return report('otherCluster', `${role}, and no merge succeeds. ${FIREWALL_ADVICE}`);
};

const isSilent = ({ timing }: MemberView, silenceMs: number): boolean =>
  silenceMs > SILENT_INTERVALS * timing.announceMs;

const listReportable = ({ cluster, outsiders }: Outsiders, node: MemberView): Sighting[] => {
  // A blocked merge or a revoked key is a known cause, and too few nodes are right to form no cluster.
  const awaitsMajority = cluster === '' && 2 * (outsiders.length + 1) <= node.expect;
  if (isActive(node, 'mergeBlocked') || isOwnKeyRevoked(node) || awaitsMajority) return [];
  return outsiders
    .filter(({ firstAt, lastAt }) => lastAt - firstAt >= REPORT_INTERVALS * node.timing.announceMs)
    .slice(0, OUTSIDER_ALARMS_MAX)
    .map(({ subject }) => subject);
};

/** Forgets the silent outsiders, and reports the lasting ones. */
const review = ({ at }: { readonly at: number }, node: MemberView, known: Outsiders) => {
  const outsiders = known.outsiders.filter(({ lastAt }) => !isSilent(node, at - lastAt));
  const state = { ...known, outsiders };
  const subjects = listReportable(state, node);
  const peers = subjects.map(({ peer }) => peer);
  return {
    state,
    changes: [...endOthers(node, 'nodeOutsideCluster', peers), ...subjects.map(raiseOutsider)],
    timeoutMs: outsiders.length > 0 ? node.timing.announceMs : null,
  };
};

const record = (sighting: Sighting, node: MemberView, state: Outsiders): Outsiders => {
  const { peer, group, leader, at } = sighting;
  const key = group === '' ? `peer ${peer}` : `cluster ${group}`;
  // The peer has left any other cluster for which it stood.
  const outsiders = state.outsiders.filter((one) => one.subject.peer !== peer || one.key === key);
  const known = outsiders.find((one) => one.key === key);
  if (!known) {
    const added = { key, firstAt: at, lastAt: at, subject: sighting };
    return { ...state, outsiders: [...outsiders, added].slice(0, OUTSIDERS_MAX) };
  }
  const isSubject =
    peer === known.subject.peer ||
    peer === leader ||
    (leader === undefined && isSilent(node, at - known.subject.at));
  const updated = { ...known, lastAt: at, subject: isSubject ? sighting : known.subject };
  return { ...state, outsiders: outsiders.with(outsiders.indexOf(known), updated) };
};

export const outsidersWatcher: ClusterWatcher<'outsiders', Outsiders> = {
  initial: { cluster: '', outsiders: [] },
  on: {
    'genesis.formed': (event, node) => review(event, node, { cluster: event.group, outsiders: [] }),
    'membership.joined': (event, node, state) => {
      if (state.outsiders.length === 0) return undefined;
      const outsiders = state.outsiders.filter(({ subject }) => subject.peer !== event.peer);
      return review(event, node, { ...state, outsiders });
    },
    // With keys, a peer that cannot hear this node is never admitted, not even to its own cluster.
    'wire.unproven': (event, node, state) => {
      const sighting = event.group === state.cluster ? { ...event, group: '' } : event;
      return review(event, node, event.peer === node.id ? state : record(sighting, node, state));
    },
    'membership.sighted': (event, node, state) => {
      // A member that waits for its log is sighted without a cluster, but it is in the view.
      const isInside =
        event.group === ''
          ? node.readAddress(event.peer) !== undefined
          : event.group === state.cluster;
      if (isInside || event.phase !== 'member' || event.isRetired) return undefined;
      return review(event, node, record(event, node, state));
    },
    timeout: review,
  },
};
