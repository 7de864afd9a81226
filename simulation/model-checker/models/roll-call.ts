/**
 * Models the roll call of a locked-out board with two peers. It runs the real `startup` machine, and
 * the functions with which a peer answers. Every answer that a peer could ever have sent stays in
 * flight, so answers are lost, repeated, reordered and stale without any limit.
 */
import { NO_ROLL_CALL, nonceOf } from '../../../machines/district/description/roll-call.ts';
import { startupMachine } from '../../../machines/district/description/startup.ts';
import {
  buildRollCallAnswer,
  buildStartupAnswer,
} from '../../../machines/district/description/startup-answer.ts';
import type { Context } from '../../../machines/district/description/startup-state.ts';
import type { StoreStatus } from '../../../machines/district/description/startup-status.ts';
import { canonicalText } from '../../../protocol/canonical-text.ts';
import type {
  BusEvent,
  Emitted,
  InboundMessageOf,
} from '../../../protocol/district/events/event.ts';
import type { Snapshot } from '../../../protocol/district/log/stored-log.ts';
import { noLog } from '../abstract-log.ts';
import type { Model } from '../model.ts';
import { type Environment, type NodeView, storeOf, type Transition } from '../node-model.ts';
import { votersOf } from './election.ts';
import { crossing } from './start-up-crossing.ts';

const [BOARD, CLUSTER, INCARNATION] = ['b', 'g', 2];
const MOVES_MAX = 2;

const snapshotOf = (index: number, has: { description?: true; order?: true }): Snapshot => {
  const member = { node: BOARD, store: storeOf(BOARD), links: [], intersection: crossing };
  const orders = has.order ? [{ intersection: crossing.id, order: 'dark' as const }] : [];
  const members = has.description ? [member] : [];
  return { index, term: 1, state: { voters: votersOf([BOARD]), members, orders } };
};

/** The logs of one cluster. The board may have founded it before it was locked out. */
const LOGS = {
  unrelated: snapshotOf(1, {}),
  described: snapshotOf(2, { description: true }),
  ordered: snapshotOf(3, { description: true, order: true }),
  orderedEarly: snapshotOf(3, { order: true }),
};

interface Peer {
  readonly id: string;
  readonly incarnation: number;
  readonly status: StoreStatus;
  readonly log?: keyof typeof LOGS;
  /** True if the peer ignores the nonce, and reports no status. */
  readonly omitsStatus?: true;
}

/** The second peer, and whether a dark order was in force before the board started. */
const SITUATIONS = {
  'a new board': { hasOrder: false, peer: { status: 'emptyStore' } },
  'a locked-out board': { hasOrder: false, peer: { status: 'lockedOut' } },
  'a peer with a log of its own': {
    hasOrder: false,
    peer: { status: 'unverified', log: 'unrelated' },
  },
  'a peer with the board’s log': {
    hasOrder: false,
    peer: { status: 'verified', log: 'described' },
  },
  'a peer with the order': { hasOrder: true, peer: { status: 'verified', log: 'ordered' } },
  'a locked-out peer with the order': {
    hasOrder: true,
    peer: { status: 'lockedOut', log: 'ordered' },
  },
  'a peer with only the order': {
    hasOrder: true,
    peer: { status: 'verified', log: 'orderedEarly' },
  },
  'a damaged store': { hasOrder: true, peer: { status: 'damagedStore' } },
  'an unreadable store': { hasOrder: true, peer: { status: 'unreadableStore' } },
  'a replacement board': { hasOrder: true, peer: { status: 'awaitingDistrict', log: 'unrelated' } },
  'a peer without a status': {
    hasOrder: true,
    peer: { status: 'damagedStore', log: 'unrelated', omitsStatus: true },
  },
} satisfies Record<string, { hasOrder: boolean; peer: Omit<Peer, 'id' | 'incarnation'> }>;
type Situation = keyof typeof SITUATIONS;

interface World {
  /** Null until the model has chosen it, which precedes every other event. */
  readonly situation: Situation | null;
  readonly peers: readonly Peer[];
  readonly moves: number;
  /** The nonces of all requests so far. */
  readonly nonces: readonly string[];
  /** Every answer so far, by its canonical text. */
  readonly answers: Readonly<Record<string, Emitted>>;
}

const answer = ({ id, incarnation, status, log, omitsStatus }: Peer, nonce: string): Emitted => {
  const fields = {
    district: 'd',
    from: BOARD,
    intersection: crossing.id,
    ...(!omitsStatus && { nonce }),
  };
  const request = fields as InboundMessageOf<'startup.ask'>;
  const message = log
    ? buildStartupAnswer(request, LOGS[log], {}, { status })
    : buildRollCallAnswer(request, status);
  return { ...message, from: id, incarnation, group: log ? CLUSTER : '' } as unknown as Emitted;
};

const withAnswers = (world: World, peers = world.peers, nonces = world.nonces): World => {
  const sent = peers.flatMap((peer) => nonces.map((nonce) => answer(peer, nonce)));
  const added = Object.fromEntries(sent.map((one) => [canonicalText(one), one]));
  return { ...world, answers: { ...world.answers, ...added } };
};

const newBoard = (id: string, incarnation = 1): Peer => ({ id, incarnation, status: 'emptyStore' });

/** The board's previous incarnation called the roll when both peers were new. */
const createWorld = (): World => {
  const nonces = [1, 2].map((round) =>
    nonceOf({
      store: storeOf(BOARD),
      incarnation: INCARNATION - 1,
      rollCall: { ...NO_ROLL_CALL, round },
    }),
  );
  const world = { situation: null, peers: [], moves: 0, nonces: [], answers: {} };
  return withAnswers(world, [newBoard('p'), newBoard('q')], nonces);
};

/** As in a merge, one peer takes over the log, and the other restarts with an empty store. */
const moveLog = (world: World): World => {
  const { log, status } = world.peers.find((peer) => peer.log) as Required<Peer>;
  const peers = world.peers.map((peer) =>
    peer.log ? newBoard(peer.id, peer.incarnation + 1) : { ...peer, log, status },
  );
  return { ...world, peers, moves: world.moves + 1 };
};

const update = (world: World, event: BusEvent): World => {
  if (event.type === 'wire.send' && event.message.type === 'startup.ask' && event.message.nonce)
    return { ...world, nonces: [...new Set([...world.nonces, event.message.nonce])] };
  if (event.type !== 'replica.request') return world;
  if (world.situation !== null) return moveLog(world);
  const situation = event.owner as Situation;
  return {
    ...world,
    situation,
    peers: [newBoard('p'), { ...newBoard('q'), ...SITUATIONS[situation].peer }],
  };
};

const environment: Environment = {
  receives: ['wire.send', 'replica.request'],
  initial: createWorld(),
  handle: (world, event) => ({
    environment: withAnswers(update(world as World, event)),
    emits: [],
  }),
  advance: (world) => world,
};

const worldOf = ({ local }: NodeView) => local.environment as World;
const appliedIndexOf = (view: NodeView) => (view.contextOf('startup') as Context).applied.index;

/** The model's own steps travel as requests that no machine handles. */
const step = (owner: string) => ({ type: 'replica.request', owner }) as Emitted;

const listRequests = (view: NodeView): Emitted[] => {
  const { situation, peers, moves, answers } = worldOf(view);
  if (situation === null) return Object.keys(SITUATIONS).map(step);
  if (!view.stateOf('startup').startsWith('holding.callingRoll')) return [];
  const { hasOrder, peer } = SITUATIONS[situation];
  const canMove = hasOrder && peer.status === 'verified' && moves < MOVES_MAX;
  const ownLogs = peers.some(({ log }) => log === 'ordered' || log === 'described')
    ? [LOGS.described, ...(hasOrder ? [LOGS.ordered] : [])]
    : [];
  return [
    ...Object.values(answers),
    ...(canMove ? [step('move')] : []),
    ...ownLogs
      .filter(({ index }) => index > appliedIndexOf(view))
      .map((log): Emitted => ({ type: 'replica.restored', ...log })),
  ];
};

const endsWait = ({ events }: Transition): boolean =>
  events.some(
    (event) =>
      event.type === 'storage.write' && event.puts.some(({ value }) => value === 'accepted'),
  );

const noWaitEndsUnderLostOrder = (transition: Transition): string | undefined => {
  const { situation } = worldOf(transition.after);
  if (!endsWait(transition) || (situation && !SITUATIONS[situation].hasOrder)) return undefined;
  return appliedIndexOf(transition.after) < LOGS.ordered.index
    ? `the wait ends although the board lacks an order, beside ${situation}`
    : undefined;
};

export const startupLockedOut: Model = {
  name: 'startup-locked-out',
  title: 'a locked-out board calls the roll of two peers',
  setup: {
    machines: { startup: startupMachine },
    nodes: [BOARD],
    inputs: (id) => ({
      startup: {
        id,
        store: storeOf(id),
        incarnation: INCARNATION,
        district: 'd',
        intersection: crossing,
        peers: ['p', 'q'],
        // With a log of its own, the board is not supplied by its cluster, and must judge each answer.
        hasStoredLog: true,
        storedRoster: [],
        countdowns: {},
        status: 'lockedOut',
        districtWaitMs: 1,
      },
    }),
    startEvents: () => [{ type: 'genesis.formed', group: CLUSTER }, { type: 'membership.settled' }],
    environment,
  },
  bounds: { crashes: 0, drops: 0, duplicates: 0, timeouts: 2, beats: 0, requests: 7, letters: 0 },
  limits: [
    `one of ${Object.keys(SITUATIONS).length} situations at one peer, and a new board as the other`,
    `the order was given before the board started; its log moves between the peers up to ${MOVES_MAX} times`,
    'the choice of the situation, each move and each delivery count as a request',
  ],
  counts: { states: 6_492, transitions: 18_128, depth: 10 },
  requests: listRequests,
  abstractLog: noLog,
  // With one node, the analysis of local states would already explore the whole state space.
  reachabilityStepsMax: 0,
  summary: () => null,
  stepProperties: [noWaitEndsUnderLostOrder],
  sometimes: Object.fromEntries(
    Object.entries(SITUATIONS)
      .filter(([, { hasOrder }]) => !hasOrder)
      .map(([name]) => [
        `the wait ends beside ${name}`,
        (transition: Transition) =>
          endsWait(transition) && worldOf(transition.after).situation === name,
      ]),
  ),
};
