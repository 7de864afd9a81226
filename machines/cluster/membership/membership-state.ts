/** The membership machine's context, and the messages that describe this node. */

import type { Emitted, InboundMessageOf, Only } from '../../../protocol/cluster/event.ts';
import { ALL_TO_ALL_MAX } from '../../../protocol/cluster/membership-messages.ts';
import type { Message } from '../../../protocol/cluster/messages.ts';
import type { Send } from '../../../protocol/cluster/requests.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Contract, Timing } from '../../../protocol/cluster/timing.ts';
import type { ContractState } from '../../../protocol/cluster/timing-change.ts';
import type { Pairs } from '../../collections/immutable-map.ts';
import type { Digests } from './compatible-contracts.ts';

export interface Peer {
  readonly incarnation: number;
  readonly store: string;
  readonly host: string;
  readonly port: number;
}

export interface MembershipInput {
  readonly id: string;
  readonly incarnation: number;
  readonly outbids: number;
  readonly store: string;
  readonly district: string;
  readonly contract: Contract;
  /**
   * The timing parameters from the district file, and any persisted changes to the cluster
   * configuration.
   */
  readonly filed: Timing;
  readonly agreed: ContractState | null;
  readonly versions: readonly [number, number];
  readonly features?: readonly string[];
  readonly isObserver: boolean;
  readonly intersection?: { readonly id: string; readonly digest: string };
}

export type Announce = InboundMessageOf<'membership.announce'>;

interface DepartedPeer {
  readonly incarnation: number;
  readonly atMs: number;
}

export interface Context extends Omit<MembershipInput, 'filed' | 'agreed'> {
  readonly timing: Timing;
  readonly digests: Digests;
  readonly address?: { readonly host: string; readonly port: number };
  readonly group: string;
  readonly term: number;
  readonly leader: string | null;
  readonly view: Pairs<Peer>;
  /** The members that an observer has heard before it had a cluster, each with its own cluster. */
  readonly early?: Pairs<Peer & { readonly group: string }>;
  /** Number of announcements received since this node last sent one. */
  readonly announcementsReceived: number;
  /** Checksum of the node ids and incarnations in the membership view. */
  readonly checksum: number;
  /**
   * Time at which the local membership view began to differ from the leader's, or at which this
   * node last requested the differences. Null if the views match.
   */
  readonly mismatchSinceAt: number | null;
  /** Incarnation of each rejected peer. */
  readonly refused: Readonly<Record<string, number>>;
  /** Incarnation and leave time of each peer that left gracefully. */
  readonly departed: Readonly<Record<string, DepartedPeer>>;
  /**
   * The highest incarnation number that a peer, the lamp driver or the log has reported for this
   * node. The value is -1 if none of them supersedes the current incarnation.
   */
  readonly reportedIncarnation: number;
  /** The last challenger that this node told to stop. Yielding to it later would stop both. */
  readonly answeredIncarnation?: number;
  /**
   * The last implausibly high incarnation number that was reported for this node. It is stored so
   * that the report is logged only once.
   */
  readonly ignoredIncarnation: number;
  /**
   * Start of the current uninterrupted period in which this node has had a leader, or null if it
   * has no leader.
   */
  readonly leaderSinceAt: number | null;
  /**
   * Start of the current uninterrupted period in which this node has received messages from peers.
   */
  readonly peersSinceAt: number;
  /** Time of the last heartbeat received from any peer. */
  readonly lastHeartbeatAt: number;
}

/** The result of a transition: the changes to the context, and the events to emit. */
export interface Step {
  readonly changes?: Partial<Context>;
  readonly emits?: readonly Emitted[];
}

export const buildAnnouncement = (
  context: Context,
  phase: 'joining' | 'member',
  asks: boolean,
): Send<Only<Message, 'membership.announce'>> => ({
  type: 'wire.send',
  to: ALL,
  message: {
    type: 'membership.announce',
    district: context.district,
    host: context.address?.host ?? '',
    port: context.address?.port ?? 0,
    store: context.store,
    phase: context.isObserver ? 'observer' : phase,
    asks,
    versions: [...context.versions],
    ...(context.features && !context.isObserver && { features: [...context.features] }),
    contract: context.digests.contract,
    ...(context.digests.former.length > 0 && { former: [...context.digests.former] }),
    ...(context.digests.next !== null && { next: context.digests.next }),
    ...(context.intersection && { intersection: { ...context.intersection } }),
    ...(context.leader !== null && { leader: context.leader }),
    term: context.term,
  },
});

/**
 * Builds the periodic announcement. Members that share a leader repair their views by its heartbeats,
 * so they rarely need it (`actors/wire/announcer.ts`). Merges, the check for duplicate ids
 * and several alarms depend on it, but only between processes that are not in each other's view.
 */
export const buildPeriodicAnnouncement = (context: Context) => {
  const { group, leader, isObserver, view } = context;
  const announcement = buildAnnouncement(context, 'member', group === '');
  if (leader === null || isObserver) return announcement;
  return { ...announcement, knownTo: view.map(([peer]) => peer) };
};

export const buildContractMessage = ({ district, contract }: Context) => ({
  type: 'wire.send' as const,
  to: ALL,
  message: { type: 'membership.contract' as const, district, contract },
});

export const buildLeaveMessage = ({ district }: Context, why: 'goodbye' | 'refused') => ({
  type: 'wire.send' as const,
  to: ALL,
  message: { type: 'membership.goodbye' as const, district, why },
});

export const isOwnDistrict = (context: Context, district: string) => district === context.district;
export const isSelf = (context: Context, from: string) => from === context.id;
export const sizeOf = ({ view }: Pick<Context, 'view'>) => view.length + 1;
export const isSmall = (context: Pick<Context, 'view'>) => sizeOf(context) <= ALL_TO_ALL_MAX;
