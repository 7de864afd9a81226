/**
 * Raises an alarm while a node sees its cluster commit nothing. `leaderless` and `leaderStalled` name
 * a cause, and end with each new leader, even if that leader cannot commit either. `commitsStalled`
 * covers a node that has had a leader, whatever the cause.
 *
 * Every leader opens its term with an entry. A cluster therefore has nothing left to commit exactly
 * if it has a leader, and the log ends with a committed entry of that leader's term.
 *
 * An alarm is renewed after each timeout, so that its reason follows what the node observes.
 */
import type {
  ClusterAlarmCause,
  clusterAlarms,
  OwnedBy,
} from '../../../protocol/cluster/alarm-rules.ts';
import { formatNames } from '../../../protocol/list-text.ts';
import type { VoterStatus } from '../../../protocol/quorum-status.ts';
import {
  type Change,
  type ClusterWatcher,
  end,
  type MemberView,
  raise,
  type Step,
} from './watcher.ts';

type Kind = OwnedBy<typeof clusterAlarms, 'leadership'>;

interface Leadership {
  readonly leaderTerm: number | null;
  /** The term of the last entry, if the whole log is committed. */
  readonly committedTerm: number | null;
  readonly commit: number;
  /** What has happened since the timer was started. Null while it does not run. */
  readonly wait: { readonly hasHadLeader: boolean; readonly heard: readonly string[] } | null;
}

const timeoutMsOf = ({ timing }: MemberView): number => 2 * timing.electionTimeoutMs;

/** Keeps the timer running exactly while something is left to commit. */
const update = (
  node: MemberView,
  state: Leadership,
  ...changes: Change<Kind>[]
): Step<Leadership, Kind> => {
  const { leaderTerm, committedTerm, wait } = state;
  const hasLeader = leaderTerm !== null;
  if (hasLeader && leaderTerm === committedTerm) {
    const ended = [end('commitsStalled'), ...changes];
    return { state: { ...state, wait: null }, changes: ended, timeoutMs: null };
  }
  const { hasHadLeader = false, heard = [] } = wait ?? {};
  return {
    state: { ...state, wait: { hasHadLeader: hasLeader || hasHadLeader, heard } },
    changes,
    ...(!wait && { timeoutMs: timeoutMsOf(node) }),
  };
};

const forgetLeader = (_: unknown, node: MemberView, state: Leadership) =>
  update(node, { ...state, leaderTerm: null });

const recordSender = ({ from }: { readonly from: string }, _: MemberView, state: Leadership) =>
  state.wait && !state.wait.heard.includes(from)
    ? { state: { ...state, wait: { ...state.wait, heard: [...state.wait.heard, from] } } }
    : undefined;

export const leadershipWatcher: ClusterWatcher<'leadership', Leadership> = {
  initial: { leaderTerm: null, committedTerm: null, commit: 0, wait: null },
  on: {
    // A cluster without a leader sends these three only as datagrams.
    'detector.beat': recordSender,
    'election.poll': recordSender,
    'membership.announce': recordSender,
    'genesis.formed': forgetLeader,
    'election.advanced': forgetLeader,
    'election.lost': ({ reason, code = null }, node, state) =>
      update(
        node,
        { ...state, leaderTerm: null },
        raise('leaderless', { cause: 'leaderLost', details: code, reason }),
      ),
    'election.elected': ({ term }, node, state) =>
      update(node, { ...state, leaderTerm: term }, end('leaderless')),
    'replica.appended': ({ commit, index, term, hasUnflushed }, node, known) => {
      const committedTerm = commit >= index && !hasUnflushed ? term : null;
      const state = { ...known, commit, committedTerm };
      return commit > known.commit
        ? update(node, { ...state, wait: null }, end('commitsStalled'))
        : update(node, state);
    },
    'progress.stalled': ({ reason }, { id }) => ({
      changes: [raise('leaderStalled', { about: id, cause: 'steppedDown', reason })],
    }),
    'timekeeper.synced': (_, { id }) => ({ changes: [end('leaderStalled', id)] }),
    timeout: (_, node, state) => {
      const reason = `nothing was committed for ${timeoutMsOf(node) / 1000} s, so commands do not take effect; check the network, the voters and the other alarms`;
      const alarm = state.wait?.hasHadLeader
        ? raise('commitsStalled', { cause: 'noCommit', reason })
        : raise('leaderless', explainMissingLeader(node, state.wait?.heard ?? []));
      return update(node, { ...state, wait: null }, alarm);
    },
  },
};

/** Further voters are listed without their addresses, so that the advice fits in a reason. */
const ADDRESSES_MAX = 3;

interface VoterContact extends VoterStatus {
  /** `HOST:PORT` of a peer in the membership view. Undefined for this node itself. */
  readonly address: string | undefined;
  /** False if none of the voter's datagrams has arrived lately. */
  readonly isHeard: boolean;
}

/** A node without a log takes its peers for voters. */
const readVoterContacts = (node: MemberView, heard: readonly string[]): VoterContact[] => {
  const voters =
    node.readQuorum()?.voters ?? node.listPeers().map((peer) => ({ node: peer, isLive: true }));
  return voters.map((voter) => ({
    ...voter,
    address: node.readAddress(voter.node),
    isHeard: voter.node === node.id || heard.includes(voter.node),
  }));
};

const formatIds = (voters: readonly VoterContact[]): string =>
  formatNames(voters.map(({ node }) => node));

const formatAddresses = (voters: readonly VoterContact[]): string =>
  formatNames(
    voters.map(({ node, address }, k) => (k < ADDRESSES_MAX ? `${node} at ${address}` : node)),
  );

const describeMissingMajority = (missing: readonly VoterContact[]): string => {
  const replaced = missing.filter(({ hasNewStore }) => hasNewStore);
  const stalled = missing.filter(({ cannotWrite }) => cannotWrite);
  const absent = missing.filter(({ hasNewStore, cannotWrite }) => !hasNewStore && !cannotWrite);
  const causes = [
    [absent, `no contact with ${formatIds(absent)}: check the network, then the hosts`],
    [stalled, `no vote can be stored on ${formatIds(stalled)}: check the disks`],
    [replaced, `the store that held the vote was replaced on ${formatIds(replaced)}`],
  ] as const;
  const texts = causes.flatMap(([voters, text]) => (voters.length > 0 ? text : []));
  return `a majority of the voters is missing; ${texts.join('; ')}`;
};

/**
 * Explains what a node has observed of the voters, and then the likely causes. An application's
 * members pass the text on, so it names no commands.
 *
 * @param heard The senders of recent datagrams.
 */
const explainMissingLeader = (
  node: MemberView,
  heard: readonly string[],
): { readonly cause: ClusterAlarmCause<'leaderless'>; readonly reason: string } => {
  const voters = readVoterContacts(node, heard);
  if (voters.length === 0) {
    const reason = 'no member of the cluster is heard; check the network, then the other hosts';
    return { cause: 'noMembers', reason };
  }
  const missing = voters.filter(({ isLive }) => !isLive);
  if (2 * missing.length >= voters.length)
    return { cause: 'majorityMissing', reason: describeMissingMajority(missing) };
  const peers = voters.filter(({ isLive, address }) => isLive && address !== undefined);
  if (peers.length === 0) {
    const reason = 'the only voter has not elected itself; check its other alarms';
    return { cause: 'soleVoter', reason };
  }
  const unheard = peers.filter(({ isHeard }) => !isHeard);
  if (unheard.length > 0) {
    const reason =
      `no UDP datagrams arrive from ${formatAddresses(unheard)}. Check the firewalls, and that ` +
      'the network forwards multicast (IGMP snooping needs a querier)';
    return { cause: 'datagramsMissing', reason };
  }
  const advice = node.readQuorum()
    ? 'Check that the network and its firewalls pass TCP and UDP in both directions'
    : 'This node does not know the voters yet: see whether the others report missing voters, then check that the network passes TCP';
  const absent = missing.length > 0 ? `; missing voters: ${formatIds(missing)}` : '';
  const reason = `datagrams arrive from ${formatAddresses(peers)}, but no leader is elected. ${advice}${absent}`;
  return { cause: 'electionFails', reason };
};
