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
 * it has had a leader and peers. The node that has only recently had them is the duplicate. Only
 * the challenged node makes this decision, so exactly one of the two continues.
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
 * few announcements per period. In a small view all members respond to a new node; in a large view
 * only the leader does. A joining node normally repeats its announcement to tolerate packet loss,
 * but skips the repeat when many nodes start at once. A peer that misses the announcement discovers
 * the sender once it has become a member.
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
  type FactAs,
  type HeardAs,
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
import { acceptedBy, type Digests, digestsOf, isCompatible } from './compatible-contracts.ts';
import { ALL_TO_ALL_MAX, entryOf, partChecksums, partOf, shareOf } from './monitor-ring.ts';

/** Total number of announcements that all established members send per `announceMs`. */
const ANNOUNCE_MAX = 4;
/**
 * A node that receives this many announcements between two of its own assumes that many nodes are
 * starting at once, and announces less often.
 */
const CROWD = 2 * ALL_TO_ALL_MAX;
/**
 * Maximum number of rejected or departed peers to remember. Remembering them prevents a repeated
 * report on every announcement.
 */
const REMEMBERED_MAX = 100;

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
   * Timing parameters from the district file (`filed`), and the persisted configuration changes, if
   * any (`agreed`).
   */
  readonly filed: Timing;
  readonly agreed: ContractState | null;
  readonly versions: readonly [number, number];
  readonly isObserver: boolean;
  readonly intersection?: { readonly id: string; readonly digest: string };
}

type Announce = HeardAs<'membership.announce'>;

interface Departed {
  readonly life: number;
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
  readonly crowd: number;
  /** Checksum of the node ids and incarnations in the view. */
  readonly print: number;
  /**
   * Time at which the view began to differ from the leader's, or at which the difference was last
   * requested. Null if the views match.
   */
  readonly differsAt: number | null;
  /** Incarnation of each rejected peer. */
  readonly refused: Readonly<Record<string, number>>;
  /** Incarnation and leave time of each peer that left gracefully. */
  readonly departed: Readonly<Record<string, Departed>>;
  /**
   * The highest incarnation of this node reported by a peer, the lamp driver or the log. -1 if none
   * supersedes the current incarnation.
   */
  readonly latest: number;
  /**
   * The last implausible incarnation that was reported for this node. Stored so that it is logged
   * only once.
   */
  readonly unbelieved: number;
  /** Time since which this node has continuously had a leader, or null if it has none. */
  readonly ledAt: number | null;
  /** Time since which this node has continuously received messages from peers. */
  readonly metAt: number;
  /** Time of the last heartbeat received from any peer. */
  readonly beatAt: number;
}

export type Events =
  | Announce
  | HeardAs<'membership.goodbye'>
  | HeardAs<'membership.contract'>
  | HeardAs<'membership.life'>
  | HeardAs<'membership.challenge'>
  | HeardAs<'membership.present'>
  | HeardAs<'membership.compare'>
  | HeardAs<'membership.view'>
  | HeardAs<'detector.beat'>
  | HeardAs<'detector.obituary'>
  | FactAs<'wire.opened'>
  | FactAs<'lamps.outlived' | 'holder.outlived'>
  | FactAs<'genesis.formed'>
  | FactAs<'detector.failed'>
  | FactAs<'election.elected'>
  | FactAs<'election.lost'>
  | FactAs<'enrolment.refused'>
  | FactAs<'contract.changed'>
  | FactAs<'clock.jumped'>
  | FactAs<'node.stopping'>;

const announcement = (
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
    phase: phase === 'member' && context.isObserver ? 'observer' : phase,
    asks,
    versions: [...context.versions],
    contract: context.digests.contract,
    ...(context.digests.former.length > 0 && { former: [...context.digests.former] }),
    ...(context.digests.next !== null && { next: context.digests.next }),
    ...(context.intersection && { intersection: { ...context.intersection } }),
    ...(context.leader !== null && { leader: context.leader }),
    term: context.term,
  },
});

const ourContract = ({ district, contract }: Context) => ({
  type: 'wire.send' as const,
  to: ALL,
  message: { type: 'membership.contract' as const, district, contract },
});

const goodbye = ({ district }: Context, why: 'goodbye' | 'refused') => ({
  type: 'wire.send' as const,
  to: ALL,
  message: { type: 'membership.goodbye' as const, district, why },
});

const isOurs = (context: Context, district: string) => district === context.district;
const isSelf = (context: Context, from: string) => from === context.id;
const sizeOf = ({ view }: Pick<Context, 'view'>) => view.length + 1;
const isSmall = (context: Pick<Context, 'view'>) => sizeOf(context) <= ALL_TO_ALL_MAX;
/**
 * True if the message comes from another running node with this node's id. That node may have a
 * clone of this node's store.
 */
const isDouble = (
  context: Context,
  { from, district, store, incarnation }: Announce | HeardAs<'membership.challenge'>,
) =>
  isSelf(context, from) &&
  isOurs(context, district) &&
  (store !== context.store || incarnation !== context.incarnation);
/**
 * Returns how long this node has continuously had both a leader and peers. A leader alone is not
 * enough, because a sole voter remains its own leader during a partition.
 */
const presentMs = (context: Context, now: number) => {
  const { ledAt, metAt, view } = context;
  return ledAt === null || view.length === 0 || isBreak(context, now)
    ? 0
    : now - Math.max(ledAt, metAt);
};
/**
 * True if this node has received no heartbeat for longer than the heartbeat timeout, because it was
 * partitioned or its process was paused. A resumed process may receive messages before its own
 * timers fire.
 */
const isBreak = ({ beatAt, timing }: Context, now: number) =>
  now - beatAt > timing.heartbeatTimeoutMs;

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
      context.timing.announceMs * Math.max(1, sizeOf(context) / ANNOUNCE_MAX),
    // The response delay grows with the number of active nodes, so that one response serves all
    // requests received in the meantime.
    answer: ({ context }) =>
      (context.timing.joinAnnounceMs / 5) *
      Math.max(1, Math.max(sizeOf(context), context.crowd) / ALL_TO_ALL_MAX),
    challenge: ({ context }) => context.timing.probeTimeoutMs,
    handover: ({ context }) => context.timing.probeTimeoutMs,
    repeat: ({ context }) => context.timing.joinAnnounceMs / 5,
  },
  guards: {
    isCrowded: ({ context }) => context.crowd >= CROWD,
    isDouble: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return isDouble(context, event);
    },
    /**
     * True if another member has this node's id and a higher incarnation, which means that one of
     * the two missed the other's arrival. If the incarnations are equal, the node with the greater
     * store id sends the challenge.
     */
    isRival: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return (
        isDouble(context, event) &&
        event.phase === 'member' &&
        (event.incarnation > context.incarnation ||
          (event.incarnation === context.incarnation && event.store < context.store))
      );
    },
    /**
     * True if the challenger was already a member while this node was paused, partitioned or not
     * yet started.
     */
    isNewcomer: ({ context, event }) => {
      assertEvent(event, 'membership.challenge');
      return (
        isDouble(context, event) &&
        (event.presentMs ?? 0) - presentMs(context, event.at) > context.timing.heartbeatTimeoutMs
      );
    },
    /**
     * Tie-break between two joining nodes with the same id: the lower store id wins, then the lower
     * incarnation.
     */
    isFirst: ({ context: { store, incarnation }, event }) => {
      assertEvent(event, 'membership.challenge');
      return store < event.store || (store === event.store && incarnation < event.incarnation);
    },
    isSuperseded: ({ context: { latest, incarnation } }) => latest >= incarnation,
    mayRestart: ({ context }) => context.outbids < INCARNATION_BUMPS_MAX,
    isAsking: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return (
        event.asks &&
        !isSelf(context, event.from) &&
        isOurs(context, event.district) &&
        // Nodes without a cluster already announce themselves often enough, so they need not
        // respond to each other.
        (context.group !== '' || event.group !== '' || event.phase !== 'member') &&
        // An observer needs a response from every node, which is affordable because observers are
        // few.
        (isSmall(context) || context.leader === context.id || event.phase === 'observer')
      );
    },
    /**
     * True if the heartbeat comes from a node that is not in the view. In a large view this applies
     * only to the leader, because anti-entropy finds the other missing nodes.
     */
    isStranger: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        valueAt(context.view, event.from) === undefined &&
        (isSmall(context) || event.leader === event.from)
      );
    },
    /**
     * True if the leader's view checksum differs from the local one, or if an earlier mismatch has
     * not been cleared yet.
     */
    isToCompare: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        event.view !== undefined &&
        event.from === context.leader &&
        event.from !== context.id &&
        (context.differsAt !== null || event.view !== expectedChecksum(context, event.from))
      );
    },
    isOwnObituary: ({ context, event }) => {
      assertEvent(event, 'detector.obituary');
      return isSelf(context, event.peer) && event.peerIncarnation === context.incarnation;
    },
    /** True if this node is missing from the leader's view. */
    isMissing: ({ context, event }) => {
      assertEvent(event, 'membership.view');
      return (
        event.from === context.leader &&
        event.part === partOf(context.id) &&
        !event.members.some(
          ({ node, incarnation }) => node === context.id && incarnation === context.incarnation,
        )
      );
    },
    isOtherTiming: ({ context: { contract, digests }, event }) => {
      assertEvent(event, 'contract.changed');
      return contractDigest({ ...contract, timing: event.timing }) !== digests.contract;
    },
    /**
     * True if the challenge response comes from a node with this node's id. Responses meant for a
     * previous user of this address may still arrive.
     */
    isOwnName: ({ context, event }) => {
      assertEvent(event, 'membership.present');
      return isSelf(context, event.from);
    },
    leads: ({ context }) => context.leader === context.id,
    leadsMany: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id && !isSmall(context);
    },
  },
  actions: {
    announceJoining: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ crowd: 0 });
      enqueue.emit(announcement(context, 'joining', true));
    }),
    answer: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ crowd: 0 });
      enqueue.emit(announcement(context, 'member', false));
    }),
    /** Sends the periodic announcement. A node without a cluster also requests responses. */
    announce: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ crowd: 0 });
      enqueue.emit(announcement(context, 'member', context.group === ''));
    }),
    askAll: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ crowd: 0 });
      enqueue.emit(announcement(context, 'member', true));
    }),
    reportSettled: emit({ type: 'membership.settled' as const }),
    sendGoodbye: emit(({ context }) => goodbye(context, 'goodbye')),
    sendRefused: emit(({ context }) => goodbye(context, 'refused')),
    /**
     * Handles an announcement: rejects an incompatible peer, or reports the peer and updates the
     * view.
     */
    handleAnnouncement: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.announce');
      const { from: peer, incarnation, store, host, port, group, phase, leader } = event;
      if (isSelf(context, peer) || !isOurs(context, event.district)) return;
      const crowd = context.crowd + 1;
      const [oldest, newest] = event.versions;
      const isVersionShared = oldest <= context.versions[1] && newest >= context.versions[0];
      if (!isVersionShared || !isCompatible(context, event)) {
        enqueue.assign({ crowd });
        if (lookUp(context.refused, peer) === incarnation) return;
        enqueue.emit(ourContract(context));
        if (isVersionShared) return;
        const reason = `incompatible protocol versions (peer: ${oldest}–${newest}, local: ${context.versions.join('–')})`;
        enqueue.assign({ refused: remember(context.refused, peer, incarnation) });
        enqueue.emit({ type: 'membership.refused', peer, reason });
        return;
      }
      const { gone, isGone } = checkGoodbye(context, peer, event);
      const seen = valueAt(context.view, peer)?.incarnation ?? -1;
      // A delayed message from an earlier incarnation must not restore the peer's old address.
      const isLate = seen > incarnation;
      if (isGone || isLate) {
        enqueue.assign({ crowd });
        // The message may not be delayed: the sender may have lost its incarnation counter, so send
        // it the known incarnation.
        const known = Math.max(gone, seen);
        if (known <= incarnation || !(isSmall(context) || context.leader === context.id)) return;
        enqueue.emit(
          incarnationMessage(context, { peer, announced: incarnation, known, host, port }),
        );
        return;
      }
      const led = leader !== undefined && { leader };
      enqueue.emit({ type: 'membership.sighted', peer, store, group, phase, ...led, host, port });
      // Observers are not cluster members, so they are not added to the view or monitored.
      const isPeer = context.group !== '' && group === context.group && phase === 'member';
      if (!isPeer) {
        enqueue.assign({ crowd });
        return;
      }
      const { changed, outputs } = addToView(context, peer, { incarnation, store, host, port });
      const isFirst = context.view.length === 0;
      enqueue.assign({ crowd, ...changed, ...(isFirst && { metAt: event.at }) });
      for (const output of outputs) enqueue.emit(output);
    }),
    /**
     * Compares the checksum in the leader's heartbeat with the local view, and requests the
     * differences if the mismatch persists.
     */
    compareView: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'detector.beat');
      if (event.view === undefined) return;
      const { leader, differsAt, address } = context;
      if (leader === null || !address) return;
      if (event.view === expectedChecksum(context, leader)) {
        enqueue.assign({ differsAt: null });
        return;
      }
      const isOld = differsAt !== null && event.at - differsAt >= toleranceMs(context);
      if (differsAt === null || isOld) enqueue.assign({ differsAt: event.at });
      if (!isOld) return;
      const message = {
        type: 'membership.compare' as const,
        prints: partChecksums(livesOf(context)),
        reply: { ...address },
      };
      enqueue.emit({ type: 'wire.send', to: leader, message });
    }),
    /** Leader only: sends the parts of the view whose checksums differ from the requester's. */
    sendViewParts: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.compare');
      if (context.leader !== context.id) return;
      const members = membersOf(context);
      for (const [part, print] of partChecksums(livesOf(context)).entries()) {
        if (print === event.prints[part]) continue;
        const those = members.filter(({ node }) => partOf(node) === part);
        const message = { type: 'membership.view' as const, part, members: those };
        enqueue.emit({ type: 'wire.send', to: event.reply, message });
      }
    }),
    /**
     * Merges one part of the leader's view: adds unknown nodes, and has the failure detector probe
     * the nodes that the leader lacks.
     */
    mergeView: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.view');
      if (event.from !== context.leader) return;
      let { view, print } = context;
      for (const { node, ...peer } of event.members) {
        const { isGone } = checkGoodbye(context, node, { ...peer, at: event.at });
        const isKnown = (valueAt(view, node)?.incarnation ?? -1) >= peer.incarnation;
        if (isSelf(context, node) || isGone || isKnown) continue;
        const { changed, outputs } = addToView({ view, print }, node, peer);
        ({ view, print } = changed);
        for (const output of outputs) enqueue.emit(output);
      }
      enqueue.assign({ view, print });
      const there = new Set(event.members.map(({ node }) => node));
      for (const [peer] of context.view) {
        if (partOf(peer) !== event.part || there.has(peer)) continue;
        enqueue.emit({ type: 'membership.doubted', peer });
      }
    }),
    compareContracts: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.contract');
      if (!isOurs(context, event.district)) return;
      const { from: peer, incarnation } = event;
      if (isSelf(context, peer) || lookUp(context.refused, peer) === incarnation) return;
      const differences = contractDifferences(context.contract, event.contract);
      if (differences.length === 0) return;
      if (acceptedBy(context.digests).includes(contractDigest(event.contract))) return;
      enqueue.assign({ refused: remember(context.refused, peer, incarnation) });
      enqueue.emit({
        type: 'membership.refused',
        peer,
        reason: `a different cluster configuration: ${differences.join('; ')}`,
        code: 'contractMismatch',
      });
      // Reply with the local configuration, so that the peer can also report the differing keys.
      enqueue.emit(ourContract(context));
    }),
    removePeer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['membership.goodbye', 'detector.failed']);
      if (event.type === 'membership.goodbye' && isOurs(context, event.district)) {
        const { from, incarnation: life, at: atMs } = event;
        enqueue.assign({ departed: remember(context.departed, from, { life, atMs }) });
      }
      const leaving = departureOf(context, event);
      if (!leaving || valueAt(context.view, leaving.peer) === undefined) return;
      enqueue.assign({
        view: withoutPair(context.view, leaving.peer),
        print: checksumWithout(context, leaving.peer),
      });
      enqueue.emit({ type: 'membership.left', ...leaving });
    }),
    /** Records a report that a higher incarnation of this node exists. */
    noteIncarnation: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['membership.life', 'lamps.outlived', 'holder.outlived']);
      const { id, incarnation, latest, unbelieved, isObserver } = context;
      const life = lifeIn(context, event);
      if (!life || isObserver || life.number < incarnation || life.number <= latest) return;
      if (life.number - incarnation <= INCARNATION_STEP_MAX) {
        enqueue.assign({ latest: life.number });
        return;
      }
      if (life.number === unbelieved) return;
      enqueue.assign({ unbelieved: life.number });
      const claim = `${life.whose} reports incarnation ${life.number} of ${id}`;
      const reason = `${claim}, which is implausibly far ahead of the current incarnation ${incarnation}; ignored`;
      enqueue.emit({ type: 'membership.refused', peer: life.from, reason });
    }),
    reportSuperseded: emit(({ context }) => ({
      type: 'membership.outlived' as const,
      by: context.latest,
    })),
    reportRival: emit(({ context: { id, latest } }) => ({
      type: 'membership.duplicate' as const,
      reason: `another node with the id ${id} is unreachable from this host but keeps raising the incarnation (now ${latest})`,
    })),
    challenge: enqueueActions(({ context, event, enqueue }) => {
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
          presentMs: presentMs(context, event.at),
        },
      });
    }),
    /** Responds to a duplicate-id challenge to show that this node is running. */
    answerChallenge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'membership.challenge');
      if (!isDouble(context, event)) return;
      enqueue.emit({
        type: 'wire.send',
        to: event.reply,
        message: { type: 'membership.present', store: context.store },
      });
    }),
    reportDuplicate: emit(({ context: { id, store }, event }) => {
      assertEvent(event, ['membership.present', 'membership.challenge']);
      const does = event.type === 'membership.challenge' ? 'joined first' : 'is running';
      const whose = event.store === store ? 'a copy of the local store' : event.store;
      return {
        type: 'membership.duplicate' as const,
        reason: `another node with the id ${id} ${does} (its store is ${whose}); give each host its own id and its own store`,
      };
    }),
    noteBeat: assign(({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return { beatAt: event.at, ...(isBreak(context, event.at) && { metAt: event.at }) };
    }),
    takeContract: assign(({ context, event }) => {
      assertEvent(event, 'contract.changed');
      const { timing, former, next = null } = event;
      const contract = { ...context.contract, timing };
      const { filed } = context.digests;
      const digests = digestsOf(contract.discovery, { timing, filed, former, next });
      return { contract, timing, digests };
    }),
    noteLeader: assign(({ context: { ledAt }, event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader, term: event.term, ledAt: ledAt ?? event.at };
    }),
  },
}).createMachine({
  id: 'membership',
  context: ({ input: { filed, agreed, ...input } }) => ({
    ...input,
    timing: input.contract.timing,
    digests: digestsOf(input.contract.discovery, {
      timing: input.contract.timing,
      filed: contractDigest({ ...input.contract, timing: filed }),
      former: agreed?.former ?? [],
      next: agreed?.next?.timing ?? null,
    }),
    group: '',
    term: 0,
    leader: null,
    view: [],
    crowd: 0,
    print: 0,
    differsAt: null,
    refused: {},
    departed: {},
    latest: -1,
    unbelieved: -1,
    ledAt: null,
    metAt: 0,
    beatAt: 0,
  }),
  initial: 'offline',
  on: {
    'contract.changed': { actions: 'takeContract' },
    'membership.announce': { actions: 'handleAnnouncement' },
    'membership.contract': { actions: 'compareContracts' },
    'membership.goodbye': { actions: 'removePeer' },
    'membership.life': { actions: 'noteIncarnation' },
    'lamps.outlived': { actions: 'noteIncarnation' },
    'holder.outlived': { actions: 'noteIncarnation' },
    'detector.failed': { actions: 'removePeer' },
    'election.elected': { actions: 'noteLeader' },
    'election.lost': {
      actions: assign({ leader: null, ledAt: null }),
    },
    // A clock jump means that the host was suspended, which interrupts this node's continuous
    // presence in the cluster.
    'clock.jumped': {
      actions: assign({
        ledAt: ({ context: { leader }, event }) => (leader === null ? null : event.at),
      }),
    },
    'genesis.formed': { actions: assign({ group: ({ event }) => event.group }) },
  },
  states: {
    offline: {
      on: {
        'wire.opened': {
          target: 'joining',
          actions: assign({ address: ({ event }) => ({ host: event.host, port: event.port }) }),
        },
      },
    },
    joining: {
      initial: 'listening',
      entry: 'announceJoining',
      on: {
        'membership.announce': [
          { guard: 'isDouble', target: '.challenging', actions: 'challenge' },
          { actions: 'handleAnnouncement' },
        ],
        'membership.challenge': { guard: 'isFirst', actions: 'answerChallenge' },
        'membership.present': {
          guard: 'isOwnName',
          target: 'duplicate',
          actions: 'reportDuplicate',
        },
        'node.stopping': 'left',
      },
      states: {
        listening: {
          after: {
            listen: [
              { guard: 'isSuperseded', target: '#membership.outlived' },
              { target: '#membership.member' },
            ],
            joinAnnounce: { guard: not('isCrowded'), actions: 'announceJoining' },
          },
        },
        challenging: {
          after: {
            challenge: [
              { guard: 'isSuperseded', target: '#membership.outlived' },
              { target: '#membership.member' },
            ],
          },
        },
      },
    },
    duplicate: {},
    member: {
      initial: 'settled',
      entry: ['reportSettled', 'askAll'],
      on: {
        'membership.challenge': [
          { guard: 'isNewcomer', target: 'duplicate', actions: 'reportDuplicate' },
          { actions: 'answerChallenge' },
        ],
        'membership.present': {
          guard: 'isOwnName',
          target: 'duplicate',
          actions: 'reportDuplicate',
        },
        'membership.compare': { actions: 'sendViewParts' },
        'membership.view': { actions: 'mergeView' },
        'detector.beat': [
          { guard: 'isToCompare', actions: 'compareView' },
          { actions: 'noteBeat' },
        ],
        'genesis.formed': {
          target: '.asking',
          actions: assign({ group: ({ event }) => event.group }),
        },
        'enrolment.refused': 'refused',
        'node.stopping': [{ guard: 'leads', target: 'handingOver' }, { target: 'leaving' }],
      },
      states: {
        settled: {
          always: { guard: 'isSuperseded', target: 'doubting' },
          after: { announce: { target: 'settled', reenter: true, actions: 'announce' } },
          on: {
            'membership.announce': [
              { guard: 'isRival', actions: 'challenge' },
              { guard: 'isAsking', target: 'answering', actions: 'handleAnnouncement' },
              { guard: 'isDouble', target: 'answering' },
              { actions: 'handleAnnouncement' },
            ],
            'detector.beat': [
              { guard: 'isStranger', target: 'asking' },
              { guard: 'isToCompare', actions: 'compareView' },
            ],
            'detector.obituary': { guard: 'isOwnObituary', target: 'answering' },
            // When new timing parameters take effect, the node announces its new configuration
            // digest.
            'contract.changed': [
              { guard: 'isOtherTiming', target: 'answering', actions: 'takeContract' },
              { actions: 'takeContract' },
            ],
            'membership.view': [
              { guard: 'isMissing', target: 'answering', actions: 'mergeView' },
              { actions: 'mergeView' },
            ],
            // The new leader of a large view announces itself, because nodes that joined while
            // there was no leader received no response.
            'election.elected': [
              { guard: 'leadsMany', target: 'answering', actions: 'noteLeader' },
              { actions: 'noteLeader' },
            ],
          },
        },
        /**
         * A higher incarnation of this node has been reported. The node checks whether another node
         * is using its id.
         */
        doubting: {
          entry: 'askAll',
          after: { listen: '#membership.outlived' },
          on: {
            'membership.announce': [
              { guard: 'isRival', actions: 'challenge' },
              { guard: 'isDouble', actions: 'answer' },
              { actions: 'handleAnnouncement' },
            ],
          },
        },
        answering: { after: { answer: { target: 'settled', actions: 'answer' } } },
        asking: { after: { answer: { target: 'settled', actions: 'askAll' } } },
      },
    },
    /**
     * No other node responds under this id, but this incarnation is rejected because a higher one
     * is known.
     */
    outlived: {
      always: [
        { guard: 'mayRestart', target: 'outbidding' },
        { target: 'duplicate', actions: 'reportRival' },
      ],
    },
    /** The process stops this incarnation and restarts the node with a higher one. */
    outbidding: { entry: 'reportSuperseded', on: { 'node.stopping': 'left' } },
    /**
     * The leader rejected this node's enrolment. The leave message is sent twice, because a
     * datagram may be lost.
     */
    refused: {
      initial: 'saying',
      entry: 'sendRefused',
      always: { guard: 'isSuperseded', target: 'outlived' },
      on: { 'node.stopping': 'left' },
      states: {
        saying: { after: { repeat: { target: 'said', actions: 'sendRefused' } } },
        said: {},
      },
    },
    handingOver: {
      on: { 'election.elected': { target: 'leaving', actions: 'noteLeader' } },
      after: { handover: 'leaving' },
    },
    leaving: {
      entry: 'sendGoodbye',
      after: { repeat: { target: 'left', actions: 'sendGoodbye' } },
    },
    left: {},
  },
});

const incarnationMessage = (
  { district }: Context,
  {
    host,
    port,
    ...told
  }: Omit<Only<Message, 'membership.life'>, 'type' | 'district'> & {
    readonly host: string;
    readonly port: number;
  },
): Send => ({
  type: 'wire.send',
  to: { host, port },
  message: { type: 'membership.life', district, ...told },
});

/**
 * Extracts the incarnation reported for this node and the source of the report. Returns undefined
 * if the report is addressed to another node or incarnation.
 */
const lifeIn = (
  context: Context,
  event: HeardAs<'membership.life'> | FactAs<'lamps.outlived' | 'holder.outlived'>,
) => {
  const { id, incarnation } = context;
  if (event.type === 'lamps.outlived')
    return { number: event.by, from: id, whose: 'the lamp driver' };
  if (event.type === 'holder.outlived') return { number: event.by, from: id, whose: 'the log' };
  if (!isOurs(context, event.district)) return undefined;
  if (event.peer !== id || event.announced !== incarnation) return undefined;
  return { number: event.known, from: event.from, whose: event.from };
};

/** Returns the peer that this event removes from the view, and the reason. */
const departureOf = (
  context: Context,
  event: HeardAs<'membership.goodbye'> | FactAs<'detector.failed'>,
) => {
  if (event.type === 'detector.failed') {
    return { peer: event.peer, how: 'failed' as const, reason: event.reason };
  }
  if (!isOurs(context, event.district)) return undefined;
  const { from: peer, why } = event;
  if (valueAt(context.view, peer)?.incarnation !== event.incarnation) return undefined;
  const reason = why === 'goodbye' ? 'graceful shutdown' : 'rejected by the district';
  return { peer, how: why, reason };
};

const remember = <T>(
  lives: Readonly<Record<string, T>>,
  peer: string,
  what: T,
): Record<string, T> => {
  const kept = Object.entries(withoutKey(lives, peer)).slice(-REMEMBERED_MAX + 1);
  return { ...Object.fromEntries(kept), [peer]: what };
};

/**
 * Returns the incarnation in a peer's last leave message, and whether the given message predates
 * that leave. A reordered announcement must not restore the peer. If the same incarnation is still
 * sending after the heartbeat timeout, the leave message is treated as forged.
 */
const checkGoodbye = (
  { departed, timing }: Pick<Context, 'departed' | 'timing'>,
  peer: string,
  { incarnation, at: nowMs }: { readonly incarnation: number; readonly at: number },
) => {
  const { life, atMs } = lookUp(departed, peer) ?? { life: -1, atMs: 0 };
  const isLate = life === incarnation && nowMs - atMs <= timing.heartbeatTimeoutMs;
  return { gone: life, isGone: life > incarnation || isLate };
};

type Viewing = Pick<Context, 'view' | 'print'>;

interface ViewUpdate {
  readonly changed: Viewing;
  readonly outputs: Only<Emitted, 'membership.joined' | 'membership.left'>[];
}

/**
 * Returns the updated view and the events to emit after a peer has joined, restarted or changed its
 * address.
 */
const addToView = ({ view, print }: Viewing, peer: string, entry: Peer): ViewUpdate => {
  const { incarnation, store, host, port } = entry;
  const known = valueAt(view, peer);
  const isSame = known?.incarnation === incarnation && known.store === store;
  const isKnown = isSame && known.host === host && known.port === port;
  const outputs: ViewUpdate['outputs'] = [];
  if (isKnown || (!known && view.length >= VIEW_MAX)) {
    return { changed: { view, print }, outputs };
  }
  if (known && !isSame) {
    const reason = `restarted as incarnation ${incarnation}`;
    outputs.push({ type: 'membership.left', peer, how: 'restarted', reason });
  }
  const joined = { peer, peerIncarnation: incarnation, store, host, port };
  outputs.push({ type: 'membership.joined', ...joined });
  const before = known ? entryOf(peer, known.incarnation).print : 0;
  const after = entryOf(peer, incarnation).print;
  return {
    changed: { view: withPair(view, peer, entry), print: (print - before + after) >>> 0 },
    outputs,
  };
};

/** Returns the checksum of the view without `peer`. */
const checksumWithout = ({ view, print }: Viewing, peer: string): number => {
  const known = valueAt(view, peer);
  return known ? (print - entryOf(peer, known.incarnation).print) >>> 0 : print;
};

/**
 * Returns the checksum that the leader would send if both views matched. Each node's own checksum
 * excludes that node, so the leader is subtracted and this node is added.
 */
const expectedChecksum = (context: Context, leader: string): number =>
  (checksumWithout(context, leader) + entryOf(context.id, context.incarnation).print) >>> 0;

/** Returns all nodes in the view, including this node. */
const membersOf = ({ id: node, incarnation, store, address, view }: Context) => {
  const { host = '', port = 0 } = address ?? {};
  const others = view.map(([name, peer]) => ({ node: name, ...peer }));
  return [{ node, incarnation, store, host, port }, ...others];
};

const livesOf = (context: Context) =>
  membersOf(context).map(({ node, incarnation }) => entryOf(node, incarnation));

/**
 * Returns how long a view mismatch is tolerated before the node queries the leader, since updates
 * may still be in flight. The delay has a per-node jitter, so that nodes do not all query at once.
 */
const toleranceMs = (context: Context): number => {
  const { retryMs, announceMs } = context.timing;
  return retryMs + announceMs * shareOf(context.id) * (sizeOf(context) / VIEW_MAX);
};
