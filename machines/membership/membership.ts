/**
 * Maintains the view, the list of nodes that are here. The node announces itself by multicast and
 * receives the announcements of others, so it needs no list of addresses.
 *
 * A peer enters the view when it announces the same district, a compatible contract
 * (`compatible-contracts.ts`) and the same group. It leaves when it says goodbye or when the
 * detector fails it. A node with another contract is rejected, and both sides report which keys
 * differ.
 *
 * **Duplicates.** Two hosts may run one node: by mistake, or because a disk was copied, and then
 * they share even the store. The one that is there stays. A node that joins challenges every other
 * node with its id, and is the *duplicate* if one answers. Two members with one id have missed each
 * other's arrival, because one was stopped or cut off. The earlier incarnation then challenges the
 * later one and says for how long it has had a leader and peers. Whoever had none until lately is
 * the duplicate. Only the challenged node decides, so exactly one of the two goes on.
 *
 * **Superseded incarnations.** A node that lost its disk while its host's clock was set back has a
 * lower incarnation than before. Whoever remembers the higher one rejects it: its peers, its lamp
 * driver and the log. Each of them reports the higher number. The node then checks whether another
 * node answers to its id. If not, it ends this incarnation, and its process starts the next one
 * above the known number, without a supervisor, because there may be none at the kerb. Two nodes
 * with one id that cannot reach each other would raise the number again and again. So a process
 * restarts only a few times for this reason and then counts itself as a duplicate. A number farther
 * ahead than any clock could be wrong is not believed (`protocol/cluster/incarnation.ts`).
 *
 * **Traffic.** The cost must not grow with the square of the district. So settled members announce
 * themselves less often the more they are: all together a few times in each period. All members of
 * a small view answer a newcomer; in a large view only the leader does. When many nodes start at
 * once, each leaves out one announcement that a single newcomer repeats against packet loss; a node
 * that misses it learns of the sender once that has settled.
 *
 * **Repair.** Missed messages are repaired by comparison. The leader's heartbeat carries a checksum
 * of its view. A node whose view differs for a while sends the leader checksums of sixteen parts of
 * its own view, and the leader returns the parts that differ. Nodes that only the leader has are
 * added. Nodes that the leader lacks are probed by the detector. A node that is itself missing
 * announces itself. The leader may be wrong too: if others take over a dead peer from its view, the
 * peer's monitors fail it again. Rejected: announcements at a fixed period with answers from all,
 * which cost the square of the district; and sending the whole view at every difference.
 *
 * Views as in SWIM (Das, Gupta, Motivala, DSN 2002), incarnations as in its section 4.2.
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

/** Announcements of all settled members together in one period. */
const ANNOUNCE_MAX = 4;
/**
 * When this many announcements arrived since the node's own last one, many nodes are starting at
 * once, and each sends fewer.
 */
const CROWD = 2 * ALL_TO_ALL_MAX;
/**
 * Rejected or departed peers that are remembered, so that each is reported once and not at every
 * announcement.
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
   * The timing in the node's file, and what its store knows of contract changes, if there were any.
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
  /** Announcements received since the node's own last one. */
  readonly crowd: number;
  /** The checksum of the incarnations in the view. */
  readonly print: number;
  /**
   * Since when the leader's view has differed from ours, or when we last asked for the difference.
   */
  readonly differsAt: number | null;
  /** Rejected peers with their incarnation. */
  readonly refused: Readonly<Record<string, number>>;
  /** Peers that said goodbye, with their incarnation and the time. */
  readonly departed: Readonly<Record<string, Departed>>;
  /** The highest incarnation of this node that others reported; -1 if none is above its own. */
  readonly latest: number;
  /** The last reported incarnation that was not believed, so that it is logged once. */
  readonly unbelieved: number;
  /** Since when this node has had a leader without a break; null if it has none. */
  readonly ledAt: number | null;
  /** Since when this node has heard peers without a break. */
  readonly metAt: number;
  /** When it last heard the heartbeat of a peer. */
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
/** Whether another running node sends this under our id. It may have a copy of our store. */
const isDouble = (
  context: Context,
  { from, district, store, incarnation }: Announce | HeardAs<'membership.challenge'>,
) =>
  isSelf(context, from) &&
  isOurs(context, district) &&
  (store !== context.store || incarnation !== context.incarnation);
/**
 * For how long this node has had a leader and peers without a break. A node that votes alone leads
 * itself, even while it is cut off.
 */
const presentMs = (context: Context, now: number) => {
  const { ledAt, metAt, view } = context;
  return ledAt === null || view.length === 0 || isBreak(context, now)
    ? 0
    : now - Math.max(ledAt, metAt);
};
/**
 * Whether this node has heard no heartbeat for so long that its peers have done without it: it was cut
 * off, or its process stood still. A process that goes on may hear others before its own timers ring.
 */
const isBreak = ({ beatAt, timing }: Context, now: number) =>
  now - beatAt > timing.heartbeatTimeoutMs;

export const membershipMachine = setup({
  types: {} as { input: MembershipInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    joinAnnounce: ({ context }) => context.timing.joinAnnounceMs,
    listen: ({ context }) => context.timing.joinAnnounceMs * 2,
    announce: ({ context }) =>
      context.timing.announceMs * Math.max(1, sizeOf(context) / ANNOUNCE_MAX),
    // The more nodes talk at once, the longer each waits, so that one answer serves all that asked
    // until then.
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
     * Another node with our id and a later incarnation is a member. One of us has missed the arrival
     * of the other. If both incarnations are equal, the node with the greater store challenges.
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
    /** The other node was here while this one was stopped, cut off or not yet started. */
    isNewcomer: ({ context, event }) => {
      assertEvent(event, 'membership.challenge');
      return (
        isDouble(context, event) &&
        (event.presentMs ?? 0) - presentMs(context, event.at) > context.timing.heartbeatTimeoutMs
      );
    },
    /** Of two nodes that join, the one with the lesser store stays, or else the earlier one. */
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
        // Nodes without a group announce themselves often enough without being asked.
        (context.group !== '' || event.group !== '' || event.phase !== 'member') &&
        // An observer needs the answers of all nodes, and there are few observers.
        (isSmall(context) || context.leader === context.id || event.phase === 'observer')
      );
    },
    /**
     * A node that is not in the view yet. In a large view, comparison with the leader finds missing
     * nodes.
     */
    isStranger: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        valueAt(context.view, event.from) === undefined &&
        (isSmall(context) || event.leader === event.from)
      );
    },
    /** The leader's view differs from ours, or did until now. */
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
    /** The leader's view lacks this node. */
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
    /** A node that had our address before us may still get answers there. */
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
    /** The regular announcement. A node without a group also asks for answers. */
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
    /** Handles an announcement: rejects the peer, reports it, or updates the view. */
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
        const reason = `protocol versions ${oldest}–${newest} there, ${context.versions.join('–')} here`;
        enqueue.assign({ refused: remember(context.refused, peer, incarnation) });
        enqueue.emit({ type: 'membership.refused', peer, reason });
        return;
      }
      const { gone, isGone } = checkGoodbye(context, peer, event);
      const seen = valueAt(context.view, peer)?.incarnation ?? -1;
      // A late message of an earlier incarnation must not bring back its old address.
      const isLate = seen > incarnation;
      if (isGone || isLate) {
        enqueue.assign({ crowd });
        // Or the message is not late, and its sender has lost the count of its incarnations.
        const known = Math.max(gone, seen);
        if (known <= incarnation || !(isSmall(context) || context.leader === context.id)) return;
        enqueue.emit(
          incarnationMessage(context, { peer, announced: incarnation, known, host, port }),
        );
        return;
      }
      const led = leader !== undefined && { leader };
      enqueue.emit({ type: 'membership.sighted', peer, store, group, phase, ...led, host, port });
      // An observer takes no part in the group, so nobody watches it.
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
     * Compares the checksum in the leader's heartbeat with our view, and asks for the difference
     * when it has lasted for a while.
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
    /** As leader, sends the parts of the view that differ. */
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
     * Adds the nodes of one part of the leader's view, and has the detector probe those that the
     * leader lacks.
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
        reason: `another contract: ${differences.join('; ')}`,
        code: 'contractMismatch',
      });
      // The answer lets the other side report the keys too.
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
    /** Notes a later incarnation of this node that others know. */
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
      const claim = `${life.whose} claims the life ${life.number} of ${id}`;
      const reason = `${claim}, farther ahead of ${incarnation} than any clock: not believed`;
      enqueue.emit({ type: 'membership.refused', peer: life.from, reason });
    }),
    reportSuperseded: emit(({ context }) => ({
      type: 'membership.outlived' as const,
      by: context.latest,
    })),
    reportRival: emit(({ context: { id, latest } }) => ({
      type: 'membership.duplicate' as const,
      reason: `another node with the id ${id} is not heard here, but goes on to begin later lives (${latest})`,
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
    /** Answers a challenge: this node is running. */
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
      const does = event.type === 'membership.challenge' ? 'was here first' : 'answers';
      const whose = event.store === store ? 'a copy of the one here' : event.store;
      return {
        type: 'membership.duplicate' as const,
        reason: `another node with the id ${id} ${does} (its store is ${whose}); give each host an id and a store of its own`,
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
    // Others did without this node while its host stood still.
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
            // All nodes announce a changed contract, because the leader waits until each has it.
            'contract.changed': [
              { guard: 'isOtherTiming', target: 'answering', actions: 'takeContract' },
              { actions: 'takeContract' },
            ],
            'membership.view': [
              { guard: 'isMissing', target: 'answering', actions: 'mergeView' },
              { actions: 'mergeView' },
            ],
            // Nodes that arrived while there was no leader got no answer.
            'election.elected': [
              { guard: 'leadsMany', target: 'answering', actions: 'noteLeader' },
              { actions: 'noteLeader' },
            ],
          },
        },
        /** Others know a later incarnation of this node. Does another node with this id exist? */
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
     * No other node answers to this id, but others reject this incarnation because they know a
     * later one.
     */
    outlived: {
      always: [
        { guard: 'mayRestart', target: 'outbidding' },
        { target: 'duplicate', actions: 'reportRival' },
      ],
    },
    /** The process ends this incarnation and starts the next one. */
    outbidding: { entry: 'reportSuperseded', on: { 'node.stopping': 'left' } },
    /** Sent twice, like every goodbye, because a datagram may be lost. */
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
 * The incarnation of this node that another party knows, and who reports it. An answer to another
 * incarnation is ignored.
 */
const lifeIn = (
  context: Context,
  event: HeardAs<'membership.life'> | FactAs<'lamps.outlived' | 'holder.outlived'>,
) => {
  const { id, incarnation } = context;
  if (event.type === 'lamps.outlived')
    return { number: event.by, from: id, whose: 'its lamp driver' };
  if (event.type === 'holder.outlived') return { number: event.by, from: id, whose: 'the log' };
  if (!isOurs(context, event.district)) return undefined;
  if (event.peer !== id || event.announced !== incarnation) return undefined;
  return { number: event.known, from: event.from, whose: event.from };
};

/** The peer that leaves the view because of this event, and how. */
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
  const reason = why === 'goodbye' ? 'said goodbye' : 'was refused by the district';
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
 * The incarnation of a peer that said goodbye last, and whether a message of the peer is older than
 * that. An announcement that the goodbye has overtaken must not bring the peer back. But a peer
 * that still sends long after that has not said goodbye: somebody else did in its name.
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

/** The view after a peer joined, restarted or changed its address, with the facts to report. */
const addToView = ({ view, print }: Viewing, peer: string, entry: Peer) => {
  const { incarnation, store, host, port } = entry;
  const known = valueAt(view, peer);
  const isSame = known?.incarnation === incarnation && known.store === store;
  const isKnown = isSame && known.host === host && known.port === port;
  const outputs: Only<Emitted, 'membership.joined' | 'membership.left'>[] = [];
  if (isKnown || (!known && view.length >= VIEW_MAX)) {
    return { changed: { view, print }, outputs };
  }
  if (known && !isSame) {
    const reason = `started anew as incarnation ${incarnation}`;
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

/** The checksum of the view without this peer. */
const checksumWithout = ({ view, print }: Viewing, peer: string): number => {
  const known = valueAt(view, peer);
  return known ? (print - entryOf(peer, known.incarnation).print) >>> 0 : print;
};

/**
 * The checksum that the leader sends if both views agree. The leader's leaves out the leader, ours
 * leaves out this node.
 */
const expectedChecksum = (context: Context, leader: string): number =>
  (checksumWithout(context, leader) + entryOf(context.id, context.incarnation).print) >>> 0;

/** All nodes that are here, including this one. */
const membersOf = ({ id: node, incarnation, store, address, view }: Context) => {
  const { host = '', port = 0 } = address ?? {};
  const others = view.map(([name, peer]) => ({ node: name, ...peer }));
  return [{ node, incarnation, store, host, port }, ...others];
};

const livesOf = (context: Context) =>
  membersOf(context).map(({ node, incarnation }) => entryOf(node, incarnation));

/**
 * How long views may differ before this node asks the leader, because news may still be on their
 * way. The time differs by node, so that not all ask at once.
 */
const toleranceMs = (context: Context): number => {
  const { retryMs, announceMs } = context.timing;
  return retryMs + announceMs * shareOf(context.id) * (sizeOf(context) / VIEW_MAX);
};
