/**
 * Words the faults of the network and of the leadership for an application. The diagnosis is that of
 * the node's alarms. Only the advice that differs from a cabinet's is added here.
 */
import type { MemberNode } from '../../actors/node/member.ts';
import { readQuorumStatus } from '../../actors/node/roster-view.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import type { Alarm, Explanation } from '../../protocol/alarms.ts';
import type { ClusterAlarmKind } from '../../protocol/cluster/alarm-rules.ts';
import { ORIGIN_FILE } from '../store/store-origin.ts';
import type { Fault } from './fault-reports.ts';

type Node = Pick<MemberNode, 'id' | 'alarms' | 'getSnapshot'>;

const VOTER_ADVICE =
  'If the network works, start the missing voters with their ids, and with their data if they had ' +
  'any. If they cannot return, stop all members that have no leader, and start them with empty ' +
  'stores';
const REPLICATED_ADVICE =
  'If the network works, start the missing voters with their ids and their data. Empty no ' +
  'directory, unless you give up the state of the replicated actor';
const COPY_ADVICE =
  'Its store is a copy or a restored backup, so its vote counts only if all voters run. If one ' +
  `cannot return, stop this member and delete the file ${ORIGIN_FILE} in its directory, which may ` +
  'lose acknowledged events';
const PAUSE_ADVICE = 'Move synchronous work to a worker thread';

/** The alarms that are passed on. `nodeLost` is not among them, because a departure raises it too. */
const TIMING_BY_ALARM: Partial<Record<string, Fault['timing']>> = {
  nodeOutsideCluster: 'lasting',
  nodeUnreachable: 'lasting',
  leaderStalled: 'lasting',
  leaderUnreachable: 'lasting',
  commitsStalled: 'unexplained',
  processPaused: 'immediate',
} satisfies Partial<Record<ClusterAlarmKind, Fault['timing']>>;

const identifyCause = ({ cause, causeDigest }: Explanation = {}): string =>
  `${cause} ${causeDigest}`;

/** A member without a working leader warns of that, and does not also blame each of its peers. */
const omitExplainedLinks = (alarms: readonly Alarm[]): readonly Alarm[] =>
  alarms.some(({ alarm }) => alarm === 'leaderless' || alarm === 'leaderUnreachable')
    ? alarms.filter(({ alarm }) => alarm !== 'nodeUnreachable')
    : alarms;

/** Returns how many members must found a replicated actor's cluster, if this one has none yet. */
const countAwaitedFounders = (getSnapshot: Node['getSnapshot']): number | undefined => {
  const genesis = getSnapshot('genesis')?.context;
  const isReplicated = getSnapshot('migration')?.context.neverMerges;
  return isReplicated && genesis?.group === '' ? genesis.voterPolicy?.foundersMin : undefined;
};

export const listAlarmFaults = ({ id, alarms, getSnapshot }: Node): Fault[] =>
  omitExplainedLinks(alarms.standing()).flatMap(({ alarm, about = id, reason, ...cause }) => {
    const timing = TIMING_BY_ALARM[alarm];
    if (!timing || (alarm === 'nodeOutsideCluster' && countAwaitedFounders(getSnapshot))) return [];
    const subject = alarm === 'nodeUnreachable' ? `${id} cannot fully reach ${about}` : id;
    const message =
      alarm === 'processPaused' ? `${reason}. ${PAUSE_ADVICE}` : `${subject}: ${reason}`;
    return { key: `${alarm} ${about}`, timing, cause: identifyCause(cause), message };
  });

/** @param sinceAt When the member last had a leader. */
export const describeLeaderless = (
  { id, alarms, getSnapshot }: Node,
  sinceAt: number,
  now: number,
): Fault => {
  const find = (kind: ClusterAlarmKind) => alarms.standing().find(({ alarm }) => alarm === kind);
  const [leaderless, mergeBlocked] = [find('leaderless'), find('mergeBlocked')];
  const voters = readQuorumStatus(memberStateMachine, getSnapshot)?.voters ?? [];
  const missing = voters.filter(({ isLive }) => !isLive);
  const lacksMajority = missing.length > 0 && 2 * missing.length >= voters.length;
  // A node raises the alarm only once it has a cluster.
  const reason = leaderless?.reason ?? 'check the network, then the other members';
  const isReplicated = getSnapshot('migration')?.context.neverMerges;
  const founders = countAwaitedFounders(getSnapshot);
  const sentences = [
    `${id} has had no leader for ${Math.floor((now - sinceAt) / 1000)} s: ${reason}`,
    mergeBlocked?.reason,
    lacksMajority && (isReplicated ? REPLICATED_ADVICE : VOTER_ADVICE),
    getSnapshot('election')?.context.isCopy && COPY_ADVICE,
    founders &&
      `A new cluster forms only once all ${founders} members run, and none has lost a store`,
  ];
  const message = sentences.filter(Boolean).join('. ');
  const cause = [identifyCause(leaderless), identifyCause(mergeBlocked), lacksMajority].join();
  return { key: `leaderless ${sinceAt}`, timing: 'immediate', cause, message };
};

export const describeLeaderLoss = ({ id }: Node, leader: string): Fault => ({
  key: 'leaderLost',
  timing: 'unexplained',
  cause: 'leaderLost',
  message:
    `${id} keeps losing leaders that still run, most recently ${leader}; check the network for ` +
    'lost packets, and the members for a blocked event loop or an overloaded host',
});
