/**
 * Maintains the membership view: the list of live nodes. Each node multicasts announcements and
 * receives those of its peers, so it needs no list of seed addresses.
 *
 * A peer enters the view when it announces the same district, the same cluster and a compatible
 * cluster configuration (`compatible-contracts.ts`). It leaves the view when it sends a leave
 * message (`membership.goodbye`) or when the failure detector marks it as failed. A node with an
 * incompatible configuration is rejected, and both sides report which keys differ.
 *
 * **Duplicate ids.** Two hosts may run the same node id, either through misconfiguration or because
 * a disk was cloned, in which case they also share the store id. The established node wins. A
 * joining node challenges any other node with its id, and becomes the *duplicate* if that node
 * responds. Two members with the same id must have missed each other's arrival, because one was
 * paused or partitioned. The lower incarnation then challenges the higher one and states how long
 * it has had a leader and peers. The node that has been connected for a much shorter time is the
 * duplicate. Only the challenged node makes this decision, so exactly one of the two continues.
 *
 * **Superseded incarnations.** A node that lost its disk while its host's clock was set back
 * restarts with a lower incarnation than before. Its peers, its lamp driver and the log may
 * remember the higher number, in which case they reject the node and report that number. The node
 * then checks whether another node responds under its id. If none does, the process restarts the
 * node with an incarnation above the reported number. It does not rely on a supervisor, because a
 * roadside host may have none. Two nodes with the same id that cannot reach each other would raise
 * the number indefinitely, so a process restarts only a few times for this reason and then declares
 * itself a duplicate. A reported number that is further ahead than any plausible clock error is
 * ignored (`protocol/cluster/incarnation.ts`).
 *
 * **Traffic.** Traffic must not grow quadratically with the size of the district. The announcement
 * interval of established members therefore grows with the view, so that together they send only a
 * few announcements per period. In a small cluster all members respond to a new node; in a large
 * cluster only the leader does. A joining node normally repeats its announcement to tolerate packet
 * loss, but skips the repeat when many nodes start at once. A peer that misses the announcement
 * discovers the sender once it has become a member.
 *
 * **Anti-entropy.** Missed messages are repaired by comparing views. The leader's heartbeat carries
 * a checksum of its view. If a node's view differs for some time, the node sends the leader the
 * checksums of the 16 parts of its own view, and the leader returns the parts that differ. The node
 * adds the peers that only the leader has, and its failure detector probes the peers that the
 * leader lacks. A node that is itself missing from the leader's view announces itself. The leader's
 * view can also be wrong: if other nodes copy a dead peer from it, that peer's monitors mark it as
 * failed again.
 *
 * Rejected alternatives:
 * - Announcements at a fixed interval with responses from all nodes, which has quadratic cost.
 * - Sending the whole view on every mismatch.
 *
 * Views follow SWIM (Das, Gupta, Motivala, DSN 2002), and incarnation numbers follow its section
 * 4.2.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import {
  ALL,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
  type Message,
  type Only,
  type Send,
  VIEW_MAX,
} from '../../protocol/cluster/event.ts';
import { INCARNATION_BUMPS_MAX, INCARNATION_STEP_MAX } from '../../protocol/cluster/incarnation.ts';
import type { ContractState } from '../../protocol/cluster/timing-change.ts';
import {
  type Contract,
  contractDifferences,
  contractDigest,
  type Timing,
} from '../../protocol/district/timing.ts';
import {
  lookUp,
  type Pairs,
  valueAt,
  withoutKey,
  withoutPair,
  withPair,
} from '../collections/immutable-map.ts';
import {
  acceptedDigestsOf,
  computeDigests,
  type Digests,
  isCompatible,
} from './compatible-contracts.ts';
import { ALL_TO_ALL_MAX, computePartChecksums, entryOf, jitterOf, partOf } from './monitor-ring.ts';

/** Target number of announcements per `announceMs` interval, summed over all existing members. */
const ANNOUNCEMENTS_PER_PERIOD = 4;
/**
 * If a node receives this many announcements between two of its own, it assumes that a large number
 * of nodes are starting at once and announces itself less often.
 */
const BURST_THRESHOLD = 2 * ALL_TO_ALL_MAX;
/**
 * Maximum number of rejected or departed peers to remember. Remembering them prevents a repeated
 * report on every announcement.
 */
const PEER_HISTORY_MAX = 100;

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

type Announce = InboundMessageOf<'membership.announce'>;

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

export type Events =
  | Announce
  | InboundMessageOf<'membership.goodbye'>
  | InboundMessageOf<'membership.contract'>
  | InboundMessageOf<'membership.life'>
  | InboundMessageOf<'membership.challenge'>
  | InboundMessageOf<'membership.present'>
  | InboundMessageOf<'membership.compare'>
  | InboundMessageOf<'membership.view'>
  | InboundMessageOf<'detector.beat'>
  | InboundMessageOf<'detector.obituary'>
  | FactOf<'wire.opened'>
  | FactOf<'lamps.outlived' | 'holder.outlived'>
  | FactOf<'genesis.formed'>
  | FactOf<'detector.failed'>
  | FactOf<'election.elected'>
  | FactOf<'election.lost'>
  | FactOf<'enrolment.refused'>
  | FactOf<'contract.changed'>
  | FactOf<'clock.jumped'>
  | FactOf<'node.stopping'>;

const buildAnnouncement = (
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
    ...(context.features && { features: [...context.features] }),
    contract: context.digests.contract,
    ...(context.digests.former.length > 0 && { former: [...context.digests.former] }),
    ...(context.digests.next !== null && { next: context.digests.next }),
    ...(context.intersection && { intersection: { ...context.intersection } }),
    ...(context.leader !== null && { leader: context.leader }),
    term: context.term,
  },
});

const buildContractMessage = ({ district, contract }: Context) => ({
  type: 'wire.send' as const,
  to: ALL,
  message: { type: 'membership.contract' as const, district, contract },
});

const buildLeaveMessage = ({ district }: Context, why: 'goodbye' | 'refused') => ({
  type: 'wire.send' as const,
  to: ALL,
  message: { type: 'membership.goodbye' as const, district, why },
});

const isOwnDistrict = (context: Context, district: string) => district === context.district;
const isSelf = (context: Context, from: string) => from === context.id;
const sizeOf = ({ view }: Pick<Context, 'view'>) => view.length + 1;
const isSmall = (context: Pick<Context, 'view'>) => sizeOf(context) <= ALL_TO_ALL_MAX;
/**
 * True if the message comes from another running node with this node's id. That node may be running
 * on a copy of this node's store.
 */
const isDuplicate = (
  context: Context,
  { from, district, store, incarnation }: Announce | InboundMessageOf<'membership.challenge'>,
) =>
  isSelf(context, from) &&
  isOwnDistrict(context, district) &&
  (store !== context.store || incarnation !== context.incarnation);
/**
 * Returns how long this node has continuously had both a leader and reachable peers. Having a
 * leader is not enough, because the only voter of a cluster remains leader even when it is
 * partitioned.
 */
const computePresenceMs = (context: Context, now: number) => {
  const { leaderSinceAt, peersSinceAt, view } = context;
  return leaderSinceAt === null || view.length === 0 || isContactLost(context, now)
    ? 0
    : now - Math.max(leaderSinceAt, peersSinceAt);
};
/**
 * True if this node has received no heartbeat for longer than the heartbeat timeout, because it was
 * partitioned or its process was paused. A resumed process may receive messages before its own
 * timers fire.
 */
const isContactLost = ({ lastHeartbeatAt, timing }: Context, now: number) =>
  now - lastHeartbeatAt > timing.heartbeatTimeoutMs;

/**
 * Discovers peers by multicast and maintains the view of live nodes. Emits `membership.joined` and
 * `membership.left`, rejects incompatible peers, and detects duplicate node ids.
 */
export const membershipMachine = setup({
  types: {} as { input: MembershipInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    joinAnnounce: ({ context }) => context.timing.joinAnnounceMs,
    listen: ({ context }) => context.timing.joinAnnounceMs * 2,
    announce: ({ context }) =>
      context.timing.announceMs * Math.max(1, sizeOf(context) / ANNOUNCEMENTS_PER_PERIOD),
    // The delay before responding to announcements grows with the number of active nodes, so that
    // one response covers all announcements received during the delay.
    answer: ({ context }) =>
      (context.timing.joinAnnounceMs / 5) *
      Math.max(1, Math.max(sizeOf(context), context.announcementsReceived) / ALL_TO_ALL_MAX),
    challenge: ({ context }) => context.timing.probeTimeoutMs,
    handover: ({ context }) => context.timing.probeTimeoutMs,
    repeat: ({ context }) => context.timing.joinAnnounceMs / 5,
  },
  guards: {
    isAnnouncementBurst: ({ context }) => context.announcementsReceived >= BURST_THRESHOLD,
    isDuplicate: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return isDuplicate(context, event);
    },
    /**
     * True if another member has this node's id and a higher incarnation number. This means that
     * the duplicate id was not detected when the nodes joined. If the incarnation numbers are
     * equal, true only on the node with the greater store id, so that only one node starts the
     * duplicate-id check.
     */
    isNewerDuplicate: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return (
        isDuplicate(context, event) &&
        event.phase === 'member' &&
        (event.incarnation > context.incarnation ||
          (event.incarnation === context.incarnation && event.store < context.store))
      );
    },
    /**
     * True if another node with the same id was already a cluster member while this node was
     * paused, partitioned or not yet started.
     */
    isChallengerEstablished: ({ context, event }) => {
      assertEvent(event, 'membership.challenge');
      return (
        isDuplicate(context, event) &&
        event.incarnation !== context.answeredIncarnation &&
        (event.presentMs ?? 0) - computePresenceMs(context, event.at) >
          context.timing.heartbeatTimeoutMs
      );
    },
    /**
     * Tie-break between two joining nodes with the same id: the lower store id wins, then the lower
     * incarnation.
     */
    winsTieBreak: ({ context: { store, incarnation }, event }) => {
      assertEvent(event, 'membership.challenge');
      return store < event.store || (store === event.store && incarnation < event.incarnation);
    },
    isSuperseded: ({ context: { reportedIncarnation, incarnation } }) =>
      reportedIncarnation >= incarnation,
    canRestart: ({ context }) => context.outbids < INCARNATION_BUMPS_MAX,
    shouldRespond: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return (
        event.asks &&
        !isSelf(context, event.from) &&
        isOwnDistrict(context, event.district) &&
        // Nodes without a cluster already announce themselves often enough, so they need not
        // respond to each other.
        (context.group !== '' || event.group !== '' || event.phase !== 'member') &&
        // Every node responds to an observer (a client that follows the cluster without joining).
        // The cost is low, because there are few observers.
        (isSmall(context) || context.leader === context.id || event.phase === 'observer')
      );
    },
    /**
     * True if the heartbeat comes from a node that is not in the membership view. In a large
     * cluster, only the leader's heartbeats are checked, because anti-entropy finds the other
     * missing nodes.
     */
    isUnknownPeer: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        valueAt(context.view, event.from) === undefined &&
        (isSmall(context) || event.leader === event.from)
      );
    },
    /**
     * True if the checksum of the leader's membership view differs from the local one, or if an
     * earlier mismatch has not been cleared yet.
     */
    shouldCompareViews: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        event.view !== undefined &&
        event.from === context.leader &&
        event.from !== context.id &&
        (context.mismatchSinceAt !== null || event.view !== expectedChecksum(context, event.from))
      );
    },
    isOwnDeadNotice: ({ context, event }) => {
      assertEvent(event, 'detector.obituary');
      return isSelf(context, event.peer) && event.peerIncarnation === context.incarnation;
    },
    /** True if this node is missing from the leader's membership view. */
    isMissingFromLeaderView: ({ context, event }) => {
      assertEvent(event, 'membership.view');
      return (
        event.from === context.leader &&
        event.part === partOf(context.id) &&
        !event.members.some(
          ({ node, incarnation }) => node === context.id && incarnation === context.incarnation,
        )
      );
    },
    hasTimingChanged: ({ context: { contract, digests }, event }) => {
      assertEvent(event, 'contract.changed');
      return contractDigest({ ...contract, timing: event.timing }) !== digests.contract;
    },
    /**
     * True if a response to this node's duplicate-id check really comes from a node with the same
     * id. Responses meant for an earlier process at this address may still arrive and must be
     * ignored.
     */
    isFromOwnId: ({ context, event }) => {
      assertEvent(event, 'membership.present');
      return isSelf(context, event.from);
    },
    isLeader: ({ context }) => context.leader === context.id,
    isElectedInLargeView: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id && !isSmall(context);
    },
    shouldRepeatAnnouncement: not('isAnnouncementBurst'),
  },
  actions: {
    announceJoining: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildAnnouncement(context, 'joining', true));
    }),
    announceInResponse: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildAnnouncement(context, 'member', false));
    }),
    /** Sends the periodic announcement. A node without a cluster also requests responses. */
    announce: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildAnnouncement(context, 'member', context.group === ''));
    }),
    requestAnnouncements: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ announcementsReceived: 0 });
      enqueue.emit(buildAnnouncement(context, 'member', true));
    }),
    reportSettled: emit({ type: 'membership.settled' as const }),
    sendLeave: emit(({ context }) => buildLeaveMessage(context, 'goodbye')),
    sendLeaveAsRejected: emit(({ context }) => buildLeaveMessage(context, 'refused')),
    /**
     * Handles a peer's announcement. Rejects the peer if it is incompatible. Otherwise notifies the
     * other machines and updates the membership view.
     */
    handleAnnouncement: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.announce');
      const { from: peer, incarnation, store, host, port, group, phase, leader } = event;
      if (isSelf(context, peer) || !isOwnDistrict(context, event.district)) return;
      const announcementsReceived = context.announcementsReceived + 1;
      const [oldest, newest] = event.versions;
      const isVersionShared = oldest <= context.versions[1] && newest >= context.versions[0];
      if (!isVersionShared || !isCompatible(context, event)) {
        enqueue.assign({ announcementsReceived });
        if (lookUp(context.refused, peer) === incarnation) return;
        enqueue.emit(buildContractMessage(context));
        if (isVersionShared) return;
        const reason = `incompatible protocol versions (peer: ${oldest}–${newest}, local: ${context.versions.join('–')})`;
        enqueue.assign({ refused: addToHistory(context.refused, peer, incarnation) });
        enqueue.emit({ type: 'membership.refused', peer, reason });
        return;
      }
      const { departedIncarnation, hasDeparted } = checkDeparture(context, peer, event);
      const viewIncarnation = valueAt(context.view, peer)?.incarnation ?? -1;
      // A delayed message from an earlier incarnation must not restore the peer's old address.
      const isLate = viewIncarnation > incarnation;
      if (hasDeparted || isLate) {
        enqueue.assign({ announcementsReceived });
        // The sender's incarnation number may be lower because it lost its stored counter, so reply
        // with the highest number known for that node.
        const known = Math.max(departedIncarnation, viewIncarnation);
        if (known <= incarnation || !(isSmall(context) || context.leader === context.id)) return;
        enqueue.emit(
          buildStaleIncarnationMessage(context, {
            peer,
            announced: incarnation,
            known,
            host,
            port,
          }),
        );
        return;
      }
      // An observer may outlive the cluster that it follows, so it is no evidence of a cluster.
      const isObserver = phase === 'observer';
      const leaderField = leader !== undefined && !isObserver && { leader };
      enqueue.emit({
        type: 'membership.sighted',
        peer,
        store,
        group: isObserver ? '' : group,
        phase,
        ...leaderField,
        host,
        port,
      });
      // Observers are not cluster members, so they are neither added to the membership view nor
      // monitored.
      const isPeer = context.group !== '' && group === context.group && phase === 'member';
      if (!isPeer) {
        enqueue.assign({ announcementsReceived });
        return;
      }
      const { changed, outputs } = addToView(context, peer, { incarnation, store, host, port });
      const isFirst = context.view.length === 0;
      enqueue.assign({
        announcementsReceived,
        ...changed,
        ...(isFirst && { peersSinceAt: event.at }),
      });
      for (const output of outputs) enqueue.emit(output);
    }),
    /**
     * Compares the checksum in the leader's heartbeat with the local membership view, and requests
     * the differences if the mismatch persists.
     */
    compareView: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.beat');
      if (event.view === undefined) return;
      const { leader, mismatchSinceAt, address } = context;
      if (leader === null || !address) return;
      if (event.view === expectedChecksum(context, leader)) {
        enqueue.assign({ mismatchSinceAt: null });
        return;
      }
      const isOverdue =
        mismatchSinceAt !== null && event.at - mismatchSinceAt >= mismatchToleranceMs(context);
      if (mismatchSinceAt === null || isOverdue) enqueue.assign({ mismatchSinceAt: event.at });
      if (!isOverdue) return;
      const message = {
        type: 'membership.compare' as const,
        prints: computePartChecksums(ringEntriesOf(context)),
        reply: { ...address },
      };
      enqueue.emit({ type: 'wire.send', to: leader, message });
    }),
    /**
     * Leader only: sends a node the parts (hash buckets) of the member list for which that node
     * reported a different checksum.
     */
    sendViewParts: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.compare');
      if (context.leader !== context.id) return;
      const members = membersOf(context);
      for (const [part, checksum] of computePartChecksums(ringEntriesOf(context)).entries()) {
        if (checksum === event.prints[part]) continue;
        const partMembers = members.filter(({ node }) => partOf(node) === part);
        const message = { type: 'membership.view' as const, part, members: partMembers };
        enqueue.emit({ type: 'wire.send', to: event.reply, message });
      }
    }),
    /**
     * Merges one part (hash bucket) of the leader's member list into the local list. Adds unknown
     * nodes, and asks the failure detector to probe the nodes that the leader does not list.
     */
    mergeView: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.view');
      if (event.from !== context.leader) return;
      let { view, checksum } = context;
      for (const { node, ...peer } of event.members) {
        const { hasDeparted } = checkDeparture(context, node, { ...peer, at: event.at });
        const isKnown = (valueAt(view, node)?.incarnation ?? -1) >= peer.incarnation;
        if (isSelf(context, node) || hasDeparted || isKnown) continue;
        const { changed, outputs } = addToView({ view, checksum }, node, peer);
        ({ view, checksum } = changed);
        for (const output of outputs) enqueue.emit(output);
      }
      enqueue.assign({ view, checksum });
      const leaderNodes = new Set(event.members.map(({ node }) => node));
      for (const [peer] of context.view) {
        if (partOf(peer) !== event.part || leaderNodes.has(peer)) continue;
        enqueue.emit({ type: 'membership.doubted', peer });
      }
    }),
    compareContracts: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.contract');
      if (!isOwnDistrict(context, event.district)) return;
      const { from: peer, incarnation } = event;
      if (isSelf(context, peer) || lookUp(context.refused, peer) === incarnation) return;
      const differences = contractDifferences(context.contract, event.contract);
      if (differences.length === 0) return;
      if (acceptedDigestsOf(context.digests).includes(contractDigest(event.contract))) return;
      enqueue.assign({ refused: addToHistory(context.refused, peer, incarnation) });
      enqueue.emit({
        type: 'membership.refused',
        peer,
        reason: `a different cluster configuration: ${differences.join('; ')}`,
        code: 'contractMismatch',
      });
      // Reply with the local configuration, so that the peer can also report the differing keys.
      enqueue.emit(buildContractMessage(context));
    }),
    removePeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['membership.goodbye', 'detector.failed']);
      if (event.type === 'membership.goodbye' && isOwnDistrict(context, event.district)) {
        const { from, incarnation, at: atMs } = event;
        enqueue.assign({ departed: addToHistory(context.departed, from, { incarnation, atMs }) });
      }
      const leaving = departureOf(context, event);
      if (!leaving || valueAt(context.view, leaving.peer) === undefined) return;
      enqueue.assign({
        view: withoutPair(context.view, leaving.peer),
        checksum: checksumWithout(context, leaving.peer),
      });
      enqueue.emit({ type: 'membership.left', ...leaving });
    }),
    /** Records a report that a higher incarnation of this node exists. */
    recordReportedIncarnation: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['membership.life', 'lamps.outlived', 'holder.outlived']);
      const { id, incarnation, reportedIncarnation, ignoredIncarnation, isObserver } = context;
      const report = extractIncarnationReport(context, event);
      if (
        !report ||
        isObserver ||
        report.number < incarnation ||
        report.number <= reportedIncarnation
      )
        return;
      if (report.number - incarnation <= INCARNATION_STEP_MAX) {
        enqueue.assign({ reportedIncarnation: report.number });
        return;
      }
      if (report.number === ignoredIncarnation) return;
      enqueue.assign({ ignoredIncarnation: report.number });
      const reportText = `${report.source} reports incarnation ${report.number} of ${id}`;
      const reason = `${reportText}, which is implausibly far ahead of the current incarnation ${incarnation}; ignored`;
      enqueue.emit({ type: 'membership.refused', peer: report.from, reason });
    }),
    reportSuperseded: emit(({ context }) => ({
      type: 'membership.outlived' as const,
      by: context.reportedIncarnation,
    })),
    reportUnreachableDuplicate: emit(({ context: { id, reportedIncarnation } }) => ({
      type: 'membership.duplicate' as const,
      reason: `another node with the id ${id} is unreachable from this host but keeps raising the incarnation (now ${reportedIncarnation})`,
    })),
    sendChallenge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.announce');
      if (!context.address) return;
      enqueue.emit({
        type: 'wire.send',
        to: { host: event.host, port: event.port },
        message: {
          type: 'membership.challenge',
          district: context.district,
          store: context.store,
          reply: { ...context.address },
          presentMs: computePresenceMs(context, event.at),
        },
      });
    }),
    /** Responds to another node that is checking whether this node's id is already in use. */
    replyToChallenge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.challenge');
      if (!isDuplicate(context, event)) return;
      enqueue.assign({ answeredIncarnation: event.incarnation });
      enqueue.emit({
        type: 'wire.send',
        to: event.reply,
        message: { type: 'membership.present', store: context.store },
      });
    }),
    reportDuplicate: emit(({ context: { id, store }, event }) => {
      assertEvent(event, ['membership.present', 'membership.challenge']);
      const evidence = event.type === 'membership.challenge' ? 'joined first' : 'is running';
      const storeText = event.store === store ? 'a copy of the local store' : event.store;
      return {
        type: 'membership.duplicate' as const,
        reason: `another node with the id ${id} ${evidence} (its store is ${storeText}); give each host its own id and its own store`,
      };
    }),
    recordHeartbeat: assign(({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return {
        lastHeartbeatAt: event.at,
        ...(isContactLost(context, event.at) && { peersSinceAt: event.at }),
      };
    }),
    applyContract: assign(({ context, event }) => {
      assertEvent(event, 'contract.changed');
      const { timing, former, next = null } = event;
      const contract = { ...context.contract, timing };
      const { filed } = context.digests;
      const digests = computeDigests(contract.discovery, { timing, filed, former, next });
      return { contract, timing, digests };
    }),
    recordLeader: assign(({ context: { leaderSinceAt }, event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader, term: event.term, leaderSinceAt: leaderSinceAt ?? event.at };
    }),
  },
}).createMachine({
  id: 'membership',
  description: 'Discovers peers by multicast and maintains the view of live nodes.',
  context: ({ input: { filed, agreed, ...input } }) => ({
    ...input,
    timing: input.contract.timing,
    digests: computeDigests(input.contract.discovery, {
      timing: input.contract.timing,
      filed: contractDigest({ ...input.contract, timing: filed }),
      former: agreed?.former ?? [],
      next: agreed?.next?.timing ?? null,
    }),
    group: '',
    term: 0,
    leader: null,
    view: [],
    announcementsReceived: 0,
    checksum: 0,
    mismatchSinceAt: null,
    refused: {},
    departed: {},
    reportedIncarnation: -1,
    ignoredIncarnation: -1,
    leaderSinceAt: null,
    peersSinceAt: 0,
    lastHeartbeatAt: 0,
  }),
  initial: 'offline',
  on: {
    'contract.changed': {
      description: 'Applies the cluster configuration.',
      actions: 'applyContract',
    },
    'membership.announce': {
      description: 'Announcement: checks the peer and updates the view.',
      actions: 'handleAnnouncement',
    },
    'membership.contract': {
      description: "Reports how an incompatible peer's configuration differs.",
      actions: 'compareContracts',
    },
    'membership.goodbye': {
      description: 'Leave message: removes the peer from the view.',
      actions: 'removePeer',
    },
    'membership.life': {
      description: 'A peer knows a higher incarnation of this node.',
      actions: 'recordReportedIncarnation',
    },
    'lamps.outlived': {
      description: 'The lamp driver knows a higher incarnation of this node.',
      actions: 'recordReportedIncarnation',
    },
    'holder.outlived': {
      description: 'The log contains a higher incarnation of this node.',
      actions: 'recordReportedIncarnation',
    },
    'detector.failed': {
      description: 'Removes the failed peer from the view.',
      actions: 'removePeer',
    },
    'election.elected': { description: 'Records the new leader.', actions: 'recordLeader' },
    'election.lost': {
      description: 'Records that no leader is known.',
      actions: assign({ leader: null, leaderSinceAt: null }),
    },
    // A clock jump means that the host was suspended, so this node has not been continuously
    // connected to the cluster.
    'clock.jumped': {
      description: 'The local clock jumped: resets the time connected to a leader.',
      actions: assign({
        leaderSinceAt: ({ context: { leader }, event }) => (leader === null ? null : event.at),
      }),
    },
    'genesis.formed': {
      description: 'Records the cluster name.',
      actions: assign({ group: ({ event }) => event.group }),
    },
  },
  states: {
    offline: {
      description: 'Waits for the transport to open.',
      on: {
        'wire.opened': {
          description: "Records this node's address.",
          target: 'joining',
          actions: assign({ address: ({ event }) => ({ host: event.host, port: event.port }) }),
        },
      },
    },
    joining: {
      description: 'Announces the node, and checks that its id is unique.',
      initial: 'listening',
      entry: 'announceJoining',
      on: {
        'membership.announce': [
          {
            description: 'Another node uses this id: challenges it.',
            guard: 'isDuplicate',
            target: '.challenging',
            actions: 'sendChallenge',
          },
          {
            description: 'Announcement: checks the peer and updates the view.',
            actions: 'handleAnnouncement',
          },
        ],
        'membership.challenge': {
          description: 'Two joining nodes share an id, and this one wins: responds.',
          guard: 'winsTieBreak',
          actions: 'replyToChallenge',
        },
        'membership.present': {
          description: 'Another node with this id has answered the challenge.',
          guard: 'isFromOwnId',
          target: 'duplicate',
          actions: 'reportDuplicate',
        },
        'node.stopping': { description: 'The node is stopping.', target: 'left' },
      },
      states: {
        listening: {
          description: 'Listens for another node with this id.',
          after: {
            listen: [
              {
                description: 'Listening period over: a higher incarnation is known.',
                guard: 'isSuperseded',
                target: '#membership.outlived',
              },
              {
                description: 'Listening period over: no duplicate was found.',
                target: '#membership.member',
              },
            ],
            joinAnnounce: {
              description: 'Repeat delay: announces again, unless many nodes are starting.',
              guard: 'shouldRepeatAnnouncement',
              actions: 'announceJoining',
            },
          },
        },
        challenging: {
          description: 'Waits for the other node with this id to respond.',
          after: {
            challenge: [
              {
                description: 'Challenge timeout: a higher incarnation is known.',
                guard: 'isSuperseded',
                target: '#membership.outlived',
              },
              {
                description: 'Challenge timeout: the other node is presumed gone.',
                target: '#membership.member',
              },
            ],
          },
        },
      },
    },
    duplicate: { description: 'Another node owns this id, so this one must stop.' },
    member: {
      description: 'The node has passed the duplicate id check.',
      initial: 'settled',
      entry: ['reportSettled', 'requestAnnouncements'],
      on: {
        'membership.challenge': [
          {
            description: 'A node with this id has been connected for longer.',
            guard: 'isChallengerEstablished',
            target: 'duplicate',
            actions: 'reportDuplicate',
          },
          {
            description: 'Duplicate id challenge: responds that the id is in use.',
            actions: 'replyToChallenge',
          },
        ],
        'membership.present': {
          description: 'Another node with this id has answered the challenge.',
          guard: 'isFromOwnId',
          target: 'duplicate',
          actions: 'reportDuplicate',
        },
        'membership.compare': {
          description: 'Anti-entropy: the leader sends the parts of its view that differ.',
          actions: 'sendViewParts',
        },
        'membership.view': {
          description: "Anti-entropy: merges a part of the leader's view.",
          actions: 'mergeView',
        },
        'detector.beat': [
          {
            description: 'Leader heartbeat: compares the view checksums.',
            guard: 'shouldCompareViews',
            actions: 'compareView',
          },
          { description: 'Records the time of the last heartbeat.', actions: 'recordHeartbeat' },
        ],
        'genesis.formed': {
          description: 'The node has joined a cluster.',
          target: '.asking',
          actions: assign({ group: ({ event }) => event.group }),
        },
        'enrolment.refused': {
          description: "The leader has rejected this node's registration.",
          target: 'refused',
        },
        'node.stopping': [
          {
            description: 'The leader is stopping, and transfers leadership first.',
            guard: 'isLeader',
            target: 'handingOver',
          },
          { description: 'The node is stopping.', target: 'leaving' },
        ],
      },
      states: {
        settled: {
          description: 'Announces the node periodically.',
          always: {
            description: 'A higher incarnation of this node was reported.',
            guard: 'isSuperseded',
            target: 'doubting',
          },
          after: {
            announce: {
              description: 'Announcement interval: announces the node.',
              target: 'settled',
              reenter: true,
              actions: 'announce',
            },
          },
          on: {
            'membership.announce': [
              {
                description: 'A newer member uses this id: challenges it.',
                guard: 'isNewerDuplicate',
                actions: 'sendChallenge',
              },
              {
                description: 'A peer requests announcements.',
                guard: 'shouldRespond',
                target: 'answering',
                actions: 'handleAnnouncement',
              },
              {
                description: 'Another node uses this id: announces this one.',
                guard: 'isDuplicate',
                target: 'answering',
              },
              {
                description: 'Announcement: checks the peer and updates the view.',
                actions: 'handleAnnouncement',
              },
            ],
            'detector.beat': [
              {
                description: 'Heartbeat from a node that is not in the view.',
                guard: 'isUnknownPeer',
                target: 'asking',
              },
              {
                description: 'Leader heartbeat: compares the view checksums.',
                guard: 'shouldCompareViews',
                actions: 'compareView',
              },
            ],
            'detector.obituary': {
              description: 'Refutes a dead notice about this node.',
              guard: 'isOwnDeadNotice',
              target: 'answering',
            },
            // When new timing parameters take effect, the node announces its new configuration
            // digest.
            'contract.changed': [
              {
                description: 'New timing parameters have taken effect.',
                guard: 'hasTimingChanged',
                target: 'answering',
                actions: 'applyContract',
              },
              { description: 'Applies the cluster configuration.', actions: 'applyContract' },
            ],
            'membership.view': [
              {
                description: "This node is missing from the leader's view.",
                guard: 'isMissingFromLeaderView',
                target: 'answering',
                actions: 'mergeView',
              },
              {
                description: "Anti-entropy: merges a part of the leader's view.",
                actions: 'mergeView',
              },
            ],
            // In a large cluster, a new leader announces itself, because nodes that joined while
            // there was no leader received no response.
            'election.elected': [
              {
                description: 'This node has become the leader of a large cluster.',
                guard: 'isElectedInLargeView',
                target: 'answering',
                actions: 'recordLeader',
              },
              { description: 'Records the new leader.', actions: 'recordLeader' },
            ],
          },
        },
        doubting: {
          description: 'Checks whether a node with the higher incarnation is running.',
          entry: 'requestAnnouncements',
          after: {
            listen: {
              description: 'Listening period over: no duplicate was found.',
              target: '#membership.outlived',
            },
          },
          on: {
            'membership.announce': [
              {
                description: 'A newer member uses this id: challenges it.',
                guard: 'isNewerDuplicate',
                actions: 'sendChallenge',
              },
              {
                description: 'Another node uses this id: announces this one.',
                guard: 'isDuplicate',
                actions: 'announceInResponse',
              },
              {
                description: 'Announcement: checks the peer and updates the view.',
                actions: 'handleAnnouncement',
              },
            ],
          },
        },
        answering: {
          description: 'Batches the reasons to announce into one announcement.',
          after: {
            answer: {
              description: 'Batching delay: sends the announcement.',
              target: 'settled',
              actions: 'announceInResponse',
            },
          },
        },
        asking: {
          description: 'Is about to request announcements from the peers.',
          after: {
            answer: {
              description: 'Batching delay: sends the request.',
              target: 'settled',
              actions: 'requestAnnouncements',
            },
          },
        },
      },
    },
    outlived: {
      description: 'A higher incarnation supersedes this one, but no duplicate responds.',
      always: [
        {
          description: 'The restart limit has not been reached.',
          guard: 'canRestart',
          target: 'outbidding',
        },
        {
          description: 'Too many restarts: assumes an unreachable duplicate.',
          target: 'duplicate',
          actions: 'reportUnreachableDuplicate',
        },
      ],
    },
    outbidding: {
      description: 'Waits to be restarted with a higher incarnation number.',
      entry: 'reportSuperseded',
      on: { 'node.stopping': { description: 'The node is stopping.', target: 'left' } },
    },
    refused: {
      description: 'The leader has rejected this node, which leaves the view.',
      initial: 'saying',
      entry: 'sendLeaveAsRejected',
      always: {
        description: 'A higher incarnation of this node was reported.',
        guard: 'isSuperseded',
        target: 'outlived',
      },
      on: { 'node.stopping': { description: 'The node is stopping.', target: 'left' } },
      states: {
        saying: {
          description: 'Has sent a leave message, which may be lost.',
          after: {
            repeat: {
              description: 'Repeat delay: sends the leave message again.',
              target: 'said',
              actions: 'sendLeaveAsRejected',
            },
          },
        },
        said: { description: 'Has sent the leave message twice.' },
      },
    },
    handingOver: {
      description: 'Waits for the leadership transfer.',
      on: {
        'election.elected': {
          description: 'A successor was elected.',
          target: 'leaving',
          actions: 'recordLeader',
        },
      },
      after: {
        handover: { description: 'Leadership transfer timeout: leaves anyway.', target: 'leaving' },
      },
    },
    leaving: {
      description: 'Has sent a leave message, which may be lost.',
      entry: 'sendLeave',
      after: {
        repeat: {
          description: 'Repeat delay: sends the leave message again.',
          target: 'left',
          actions: 'sendLeave',
        },
      },
    },
    left: { description: 'The node has left the cluster.' },
  },
});

const buildStaleIncarnationMessage = (
  { district }: Context,
  {
    host,
    port,
    ...fields
  }: Omit<Only<Message, 'membership.life'>, 'type' | 'district'> & {
    readonly host: string;
    readonly port: number;
  },
): Send => ({
  type: 'wire.send',
  to: { host, port },
  message: { type: 'membership.life', district, ...fields },
});

/**
 * Returns the incarnation number that a peer, the lamp driver or the log has recorded for this
 * node, and which of them reported it. Returns undefined if the event is addressed to another node
 * or incarnation.
 */
const extractIncarnationReport = (
  context: Context,
  event: InboundMessageOf<'membership.life'> | FactOf<'lamps.outlived' | 'holder.outlived'>,
) => {
  const { id, incarnation } = context;
  if (event.type === 'lamps.outlived')
    return { number: event.by, from: id, source: 'the lamp driver' };
  if (event.type === 'holder.outlived') return { number: event.by, from: id, source: 'the log' };
  if (!isOwnDistrict(context, event.district)) return undefined;
  if (event.peer !== id || event.announced !== incarnation) return undefined;
  return { number: event.known, from: event.from, source: event.from };
};

/**
 * Returns the peer that this event removes from the membership view, and the reason for the
 * removal.
 */
const departureOf = (
  context: Context,
  event: InboundMessageOf<'membership.goodbye'> | FactOf<'detector.failed'>,
) => {
  if (event.type === 'detector.failed') {
    return { peer: event.peer, how: 'failed' as const, reason: event.reason };
  }
  if (!isOwnDistrict(context, event.district)) return undefined;
  const { from: peer, why } = event;
  if (valueAt(context.view, peer)?.incarnation !== event.incarnation) return undefined;
  const reason = why === 'goodbye' ? 'graceful shutdown' : 'rejected by the district';
  return { peer, how: why, reason };
};

const addToHistory = <T>(
  history: Readonly<Record<string, T>>,
  peer: string,
  value: T,
): Record<string, T> => {
  const retained = Object.entries(withoutKey(history, peer)).slice(-PEER_HISTORY_MAX + 1);
  return { ...Object.fromEntries(retained), [peer]: value };
};

/**
 * Returns the incarnation number in a peer's last leave message, and whether the peer sent the
 * given message before leaving. This prevents a delayed announcement from adding a departed peer
 * again. If the same incarnation still sends messages after the heartbeat timeout, the leave
 * message is treated as forged.
 */
const checkDeparture = (
  { departed, timing }: Pick<Context, 'departed' | 'timing'>,
  peer: string,
  { incarnation, at: nowMs }: { readonly incarnation: number; readonly at: number },
) => {
  const { incarnation: departedIncarnation, atMs } = lookUp(departed, peer) ?? {
    incarnation: -1,
    atMs: 0,
  };
  const isLate = departedIncarnation === incarnation && nowMs - atMs <= timing.heartbeatTimeoutMs;
  return { departedIncarnation, hasDeparted: departedIncarnation > incarnation || isLate };
};

type ViewState = Pick<Context, 'view' | 'checksum'>;

interface ViewUpdate {
  readonly changed: ViewState;
  readonly outputs: Only<Emitted, 'membership.joined' | 'membership.left'>[];
}

/**
 * Returns the updated membership view and the events to emit after a peer has joined, restarted or
 * changed its address.
 */
const addToView = ({ view, checksum }: ViewState, peer: string, entry: Peer): ViewUpdate => {
  const { incarnation, store, host, port } = entry;
  const existing = valueAt(view, peer);
  const isSame = existing?.incarnation === incarnation && existing.store === store;
  const isKnown = isSame && existing.host === host && existing.port === port;
  const outputs: ViewUpdate['outputs'] = [];
  if (isKnown || (!existing && view.length >= VIEW_MAX)) {
    return { changed: { view, checksum }, outputs };
  }
  if (existing && !isSame) {
    const reason = `restarted as incarnation ${incarnation}`;
    outputs.push({ type: 'membership.left', peer, how: 'restarted', reason });
  }
  const joined = { peer, peerIncarnation: incarnation, store, host, port };
  outputs.push({ type: 'membership.joined', ...joined });
  const before = existing ? entryOf(peer, existing.incarnation).checksum : 0;
  const after = entryOf(peer, incarnation).checksum;
  return {
    changed: { view: withPair(view, peer, entry), checksum: (checksum - before + after) >>> 0 },
    outputs,
  };
};

/** Returns the checksum of the membership view without `peer`. */
const checksumWithout = ({ view, checksum }: ViewState, peer: string): number => {
  const existing = valueAt(view, peer);
  return existing ? (checksum - entryOf(peer, existing.incarnation).checksum) >>> 0 : checksum;
};

/**
 * Returns the checksum that the leader would send if its membership view matched the local one.
 * Each node's checksum excludes the node itself, so the leader's entry is removed and this node's
 * entry is added.
 */
const expectedChecksum = (context: Context, leader: string): number =>
  (checksumWithout(context, leader) + entryOf(context.id, context.incarnation).checksum) >>> 0;

/** Returns all nodes in the membership view, including this node. */
const membersOf = ({ id: node, incarnation, store, address, view }: Context) => {
  const { host = '', port = 0 } = address ?? {};
  const others = view.map(([name, peer]) => ({ node: name, ...peer }));
  return [{ node, incarnation, store, host, port }, ...others];
};

const ringEntriesOf = (context: Context) =>
  membersOf(context).map(({ node, incarnation }) => entryOf(node, incarnation));

/**
 * Returns how long a membership view mismatch is tolerated before the node queries the leader,
 * since updates may still be in flight. The delay has per-node jitter, so that nodes do not all
 * query at once.
 */
const mismatchToleranceMs = (context: Context): number => {
  const { retryMs, announceMs } = context.timing;
  return retryMs + announceMs * jitterOf(context.id) * (sizeOf(context) / VIEW_MAX);
};
