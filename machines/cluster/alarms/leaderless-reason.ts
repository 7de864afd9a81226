/**
 * Explains why a node has no leader: what it has observed of the voters, and then the likely causes.
 * An application's members pass the text on, so it names neither lamps nor commands.
 */

import type { ClusterAlarmCause } from '../../../protocol/cluster/alarm-rules.ts';
import { formatNames } from '../../../protocol/list-text.ts';
import type { VoterStatus } from '../../../protocol/quorum-status.ts';
import type { MemberView } from './watcher.ts';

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

/** @param heard The senders of recent datagrams. */
export const explainMissingLeader = (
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
