/**
 * Raises `nodeOutsideCluster` for a peer that keeps announcing itself but stays outside this node's
 * cluster, such as a second leader. A bootstrap or a merge takes a few round trips, so the usual
 * cause is a firewall or a one-way link, and then this node may be the only one that can tell.
 *
 * Another cluster raises one alarm, about its leader if that is heard. The members of a large
 * cluster announce themselves too rarely to be followed one by one.
 */
import type { FactOf } from '../../protocol/cluster/event.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import { readPeerAddress } from '../observability/roster-view.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

/** An outsider is reported with its third periodic announcement. In announcement intervals. */
const REPORT_INTERVALS = 1.5;
/** An outsider is forgotten after this many announcement intervals of silence. */
const SILENT_INTERVALS = 3;
const OUTSIDERS_MAX = 1000;
const OUTSIDER_ALARMS_MAX = 8;

type Sighting = FactOf<'membership.sighted' | 'wire.unproven'>;

/** Another cluster, or a peer that has none. */
interface Outsider {
  readonly firstAt: number;
  readonly lastAt: number;
  /** The last announcement of the peer that the alarm is about. */
  readonly subject: Sighting;
}

const FIREWALL_ADVICE =
  'check that the network and the firewalls of both hosts pass UDP and TCP in both directions, ' +
  'then the log of that node';
/** A cluster without a leader may be right not to merge, and only its own nodes can tell. */
const LEADERLESS =
  'belongs to another cluster, which has no leader; see whether that node reports missing ' +
  'voters, then check that the network passes UDP and TCP in both directions';

const describeFault = ({ type, peer, group, leader }: Sighting): string => {
  const isAnswering = type === 'membership.sighted';
  if (group === '')
    return `${isAnswering ? 'has joined no cluster' : 'does not answer'}; ${FIREWALL_ADVICE}`;
  if (isAnswering && leader === undefined) return LEADERLESS;
  const role = leader === peer ? 'leads another cluster' : 'belongs to another cluster';
  return `${role}, and ${isAnswering ? 'no merge succeeds' : 'does not answer'}; ${FIREWALL_ADVICE}`;
};

const describe = (subject: Sighting): string =>
  `${subject.peer} at ${subject.host}:${subject.port} is heard, but ${describeFault(subject)}`;

export const watchOutsiders = (
  wiring: Pick<NodeWiring, 'watch' | 'onStop' | 'stateOf'>,
  { id, clock, district }: Pick<ResolvedNodeOptions, 'id' | 'clock' | 'district'>,
  alarms: AlarmTracker,
): void => {
  let { announceMs } = district.timing;
  let cluster = '';
  const outsiders = new Map<string, Outsider>();
  let timer: unknown;

  const isSilent = (at: number) => clock.now() - at > SILENT_INTERVALS * announceMs;
  const listReportable = (): Sighting[] => {
    // A blocked merge has a known cause, and too few nodes are right to form no cluster.
    const isBlocked = alarms.standing().some(({ alarm }) => alarm === 'mergeBlocked');
    const awaitsMajority = cluster === '' && 2 * (outsiders.size + 1) <= (district.expect ?? 1);
    if (isBlocked || awaitsMajority) return [];
    return [...outsiders.values()]
      .filter(({ firstAt, lastAt }) => lastAt - firstAt >= REPORT_INTERVALS * announceMs)
      .slice(0, OUTSIDER_ALARMS_MAX)
      .map(({ subject }) => subject);
  };
  const update = () => {
    for (const [key, { lastAt }] of outsiders) if (isSilent(lastAt)) outsiders.delete(key);
    const subjects = listReportable();
    for (const { alarm, about } of alarms.standing()) {
      if (alarm === 'nodeOutsideCluster' && !subjects.some(({ peer }) => peer === about))
        alarms.end(alarm, about);
    }
    for (const one of subjects) alarms.raise('nodeOutsideCluster', describe(one), one.peer);
    clock.clearTimeout(timer);
    timer = outsiders.size > 0 ? clock.setTimeout(update, announceMs) : undefined;
  };
  /** Forgets the peer's place in any cluster other than the one with the given key. */
  const forget = (peer: string, exceptKey?: string) => {
    for (const [key, { subject }] of outsiders)
      if (subject.peer === peer && key !== exceptKey) outsiders.delete(key);
  };
  const record = (sighting: Sighting) => {
    const { peer, group, leader, at } = sighting;
    const key = group === '' ? `peer ${peer}` : `cluster ${group}`;
    forget(peer, key);
    if (!outsiders.has(key) && outsiders.size >= OUTSIDERS_MAX) return;
    const { firstAt = at, subject = sighting } = outsiders.get(key) ?? {};
    const isSubject =
      peer === subject.peer || peer === leader || (leader === undefined && isSilent(subject.at));
    outsiders.set(key, { firstAt, lastAt: at, subject: isSubject ? sighting : subject });
  };

  wiring.watch((event) => {
    switch (event.type) {
      case 'contract.changed':
        ({ announceMs } = event.timing);
        return;
      case 'genesis.formed':
        cluster = event.group;
        outsiders.clear();
        return update();
      case 'membership.joined':
        if (outsiders.size === 0) return;
        forget(event.peer);
        return update();
      // With keys, a peer that cannot hear this node is never admitted, not even to its own cluster.
      case 'wire.unproven':
        if (event.peer !== id) record(event.group === cluster ? { ...event, group: '' } : event);
        return update();
      case 'membership.sighted': {
        // A member that waits for its log is sighted without a cluster, but it is in the view.
        const isInside =
          event.group === ''
            ? readPeerAddress(wiring.stateOf, event.peer) !== undefined
            : event.group === cluster;
        if (isInside || event.phase !== 'member' || event.isRetired) return;
        record(event);
        return update();
      }
    }
  });
  wiring.onStop(() => clock.clearTimeout(timer));
};
