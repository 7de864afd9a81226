/**
 * Delays a starting node's first lamp command until it knows its district's overrides and the agreed
 * description of its intersection. It knows both once it has applied everything that the leader had
 * committed. `description.ts` has seen the same entries by then, and blocks a wrong description.
 *
 * - A node with a *verified* description (`description-choice.ts`) waits for at most
 *   `ORDER_CHECK_MS` and then relies on its store.
 * - Any other node may be a replacement board with a wrong file, so it first listens for a cluster.
 *   One that it has bootstrapped itself does not count. If it finds one, it waits for the log. If
 *   the log does not arrive, because there is no leader or the clusters cannot merge, it asks its
 *   peers for the description and the overrides, until every cluster that it has seen has answered.
 *   The answers bind it until its own log has overtaken them (`peer-answers.ts`).
 * - A node that must wait needs a peer that already holds its intersection. A cluster that does not
 *   know the intersection is not its district, whoever leads it. Its own log proves nothing, because
 *   it may come from a bench, and neither does a newcomer that has copied that log. Once the node is
 *   supplied, and no other cluster has an answer outstanding, it stores that and never waits again.
 * - A node that reaches nobody follows its file, unless it must wait, and asks at first contact.
 * - Any other node at a shared intersection starts at once, because it needs the log for every
 *   green. It asks at first contact too, in case its file only makes the intersection look shared.
 *
 * The machine reads announcements instead of `membership.sighted`, because a wrong file may also
 * have a cluster configuration for which membership rejects every peer.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import {
  ALL,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
  VIEW_MAX,
} from '../../protocol/cluster/event.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import { orderedLamps } from '../../protocol/cluster/orders.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';
import { keyOf } from '../orders/countdowns.ts';
import { isTimed } from '../replicated-state/orders.ts';
import { findAssignment, isConfirmedIn } from './description-choice.ts';
import {
  type Answer,
  hasMerged,
  type LogPosition,
  summariseAnswers,
  withAnswer,
  withoutApplied,
} from './peer-answers.ts';

/** How long a starting node waits for the log of a leader. */
export const ORDER_CHECK_MS = 10_000;
/**
 * How long a node with an unverified description listens for its district. With seed peers and keys,
 * the first announcement is accepted after up to four round trips, which may take 1 s each.
 */
export const DISTRICT_WAIT_MS = 5_000;
const ASK_INTERVAL_MS = 2_000;
/** Number of requests without any announcement after which the district counts as unreachable. */
const SILENT_REQUESTS_MAX = 15;

export interface StartupInput {
  readonly id: string;
  readonly store: string;
  readonly district: string;
  readonly intersection: Intersection | null;
  /** The other nodes of the district file. */
  readonly peers: readonly string[];
  readonly hasStoredLog: boolean;
  /** The members in the stored log. */
  readonly storedRoster: readonly Voter[];
  /** The stored remaining time of each override that has a duration, in milliseconds. */
  readonly countdowns: Readonly<Record<string, number>>;
  /** True if the description was verified when the node started. */
  readonly isVerified: boolean;
  /** True if the node sends no lamp command until a peer has supplied it. */
  readonly mustWait: boolean;
  readonly districtWaitMs: number;
}

export interface Context extends StartupInput {
  readonly cluster: string;
  /** True if this incarnation took part in bootstrapping its cluster. */
  readonly isFounder: boolean;
  /** The peers that have announced themselves. */
  readonly announced: readonly string[];
  /** Every cluster that was announced, until the log shows that it has merged. */
  readonly sighted: readonly string[];
  readonly answers: readonly Answer[];
  /** True if this node is not the only source of its cluster's log. */
  readonly hasSupplier: boolean;
  /** True if the applied log holds the node's intersection. */
  readonly isHeld: boolean;
  /** True once the applied log has verified the description. */
  readonly isConfirmed: boolean;
  readonly applied: LogPosition;
  /** The leader's term and commit index. */
  readonly target: LogPosition | null;
  /** True if a flash or dark order outlasts the wait for the log. */
  readonly hasLastingOrder: boolean;
  readonly silentRequests: number;
}

export type Events =
  | InboundMessageOf<'membership.announce' | 'detector.beat' | 'startup.answer'>
  | FactOf<'membership.settled' | 'genesis.formed' | 'election.elected' | 'orders.changed'>
  | FactOf<'replica.committed' | 'replica.restored'>;

/** A leader's commit index is final only once it covers an entry of the leader's own term. */
const isCurrent = ({ applied, target }: Context): boolean =>
  target !== null && applied.term === target.term && applied.index >= target.index;

const hasContact = ({ sighted, cluster, isFounder }: Context): boolean =>
  sighted.some((other) => !(isFounder && other === cluster));

const hasAnswered = (context: Context, other: string): boolean =>
  context.answers.some(({ cluster }) => cluster === other) ||
  (other === context.cluster && (context.isFounder || isCurrent(context)));

/** True if a peer that holds the intersection has supplied its description and its overrides. */
const isSupplied = (context: Context): boolean => {
  const { answers, cluster, hasSupplier, isHeld } = context;
  if (hasSupplier && isHeld && isCurrent(context)) return true;
  return answers.some((one) => one.orders && (hasSupplier || one.cluster !== cluster));
};

const mayStart = (context: Context): boolean => !context.mustWait || isSupplied(context);

/** Returns the event that reports the answers, if they say something else than before. */
const reportAnswers = (
  { answers: before, intersection }: Context,
  answers: readonly Answer[],
): Emitted[] => {
  if (before.length + answers.length === 0) return [];
  const summary = summariseAnswers(answers, intersection);
  const isSame = canonicalJson(summary) === canonicalJson(summariseAnswers(before, intersection));
  return isSame ? [] : [{ type: 'startup.supplied', ...summary }];
};

/** Emits `orders.checked` once, when the node may send its first lamp command. */
export const startupMachine = setup({
  types: {} as { input: StartupInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    districtWait: ({ context }) => context.districtWaitMs,
    logWait: ORDER_CHECK_MS,
    ask: ASK_INTERVAL_MS,
  },
  guards: {
    hasNoIntersection: ({ context }) => context.intersection === null,
    reliesOnLeases: ({ context: { intersection, mustWait } }) =>
      intersection !== null && isShared(intersection) && !mustWait,
    isVerified: ({ context }) => context.isVerified,
    mustWait: ({ context }) => context.mustWait,
    isSettledByLog: ({ context }) => context.isConfirmed && context.answers.length === 0,
    canBeVerified: ({ context }) => !context.isVerified && hasContact(context),
    isCurrent: ({ context }) => isCurrent(context),
    hasLastingOrder: ({ context }) => context.hasLastingOrder,
    expectsLog: ({ context }) => context.hasStoredLog || hasContact(context),
    isCurrentInOnlyCluster: ({ context }) =>
      isCurrent(context) &&
      mayStart(context) &&
      context.sighted.every((other) => other === context.cluster),
    isAnsweredByAll: ({ context }) =>
      mayStart(context) && context.sighted.every((other) => hasAnswered(context, other)),
    /** Checked after `canBeVerified`, so none of the announced peers has an older cluster. */
    isNewDistrict: ({ context: { peers, announced, hasStoredLog, districtWaitMs, mustWait } }) => {
      if (mustWait || hasStoredLog) return false;
      if (districtWaitMs === 0) return true;
      if (peers.length === 0 || announced.length < peers.length) return false;
      return peers.every((peer) => announced.includes(peer));
    },
    mayGiveUp: ({ context }) => mayStart(context) && context.silentRequests >= SILENT_REQUESTS_MAX,
    /** A node announces its stored cluster only once it is a member. */
    isFromMember: ({ context, event }) => {
      assertEvent(event, 'membership.announce');
      return event.phase === 'member' && event.from !== context.id;
    },
    isFromCluster: ({ event }) => {
      assertEvent(event, 'membership.announce');
      return event.phase === 'member' && event.group !== '';
    },
    isFromLeader: ({ event }) => {
      assertEvent(event, 'detector.beat');
      return event.leader === event.from;
    },
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isOwnAnswer: ({ context, event }) => {
      assertEvent(event, 'startup.answer');
      return event.node === context.id;
    },
    expectsNoLog: not('expectsLog'),
  },
  actions: {
    recordAnnouncement: assign(({ context, event }) => {
      assertEvent(event, 'membership.announce');
      const announced = [...new Set([...context.announced, event.from])].slice(-VIEW_MAX);
      if (event.group === '') return { announced };
      const sighted = [...new Set([...context.sighted, event.group])].slice(-VIEW_MAX);
      const isFormerPeer = context.storedRoster.some(
        ({ node, store }) => node === event.from && store === event.store,
      );
      return {
        announced,
        sighted,
        hasSupplier: context.hasSupplier || isFormerPeer,
        ...(!hasAnswered(context, event.group) && { silentRequests: 0 }),
      };
    }),
    recordCluster: assign(({ context, event }) => {
      assertEvent(event, 'genesis.formed');
      return {
        cluster: event.group,
        isFounder: !context.hasStoredLog && event.voters !== undefined,
      };
    }),
    recordTarget: assign(({ context, event }) => {
      assertEvent(event, ['detector.beat', 'election.elected']);
      return {
        hasSupplier: context.hasSupplier || event.leader !== context.id,
        target: { term: event.term, index: event.type === 'detector.beat' ? event.commit : 0 },
      };
    }),
    recordState: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { id: node, store, intersection } = context;
      const { index, term, state } = event;
      const applied = { index, term };
      const answers = withoutApplied(context.answers, context.cluster, applied).filter(
        ({ cluster }) => !hasMerged(state, cluster),
      );
      for (const report of reportAnswers(context, answers)) enqueue.emit(report);
      enqueue.assign({
        applied,
        answers,
        sighted: context.sighted.filter((other) => !hasMerged(state, other)),
        isHeld: !!state && findAssignment(state, node, intersection?.id ?? '') !== undefined,
        isConfirmed: context.isConfirmed || (!!state && isConfirmedIn(state, { node, store })),
      });
    }),
    recordAnswer: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'startup.answer');
      const { cluster, applied } = context;
      const answers = withoutApplied(withAnswer(context.answers, event), cluster, applied);
      for (const report of reportAnswers(context, answers)) enqueue.emit(report);
      enqueue.assign({ answers });
    }),
    recordOrders: assign(({ context: { countdowns }, event }) => {
      assertEvent(event, 'orders.changed');
      const lasting = event.orders.filter(
        (order) => !isTimed(order) || (countdowns[keyOf(order)] ?? 0) > ORDER_CHECK_MS,
      );
      return { hasLastingOrder: orderedLamps(lasting) !== undefined };
    }),
    countRequest: assign({ silentRequests: ({ context }) => context.silentRequests + 1 }),
    askPeers: emit(({ context: { district, intersection } }) => ({
      type: 'wire.send' as const,
      to: ALL,
      message: { type: 'startup.ask' as const, district, intersection: intersection?.id ?? '' },
    })),
    recordSupply: enqueueActions(({ context, enqueue }) => {
      if (!context.mustWait) return;
      const puts = [{ key: 'supplied', value: true }];
      enqueue.emit({ type: 'storage.write', owner: 'startup', ticket: 1, puts, removes: [] });
    }),
    reportHeld: emit({ type: 'startup.held' as const }),
    reportChecked: emit(({ context }) => ({
      type: 'orders.checked' as const,
      isCurrent: isCurrent(context),
    })),
  },
}).createMachine({
  id: 'startup',
  description: 'Delays the first lamp command until overrides and description are known.',
  context: ({ input }) => ({
    ...input,
    cluster: '',
    isFounder: false,
    announced: [],
    sighted: [],
    answers: [],
    hasSupplier: !input.hasStoredLog,
    isHeld: false,
    isConfirmed: input.isVerified,
    applied: { index: 0, term: 0 },
    target: null,
    hasLastingOrder: false,
    silentRequests: 0,
  }),
  initial: 'holding',
  states: {
    holding: {
      description: 'The node sends no lamp command.',
      initial: 'unsettled',
      on: {
        'membership.announce': {
          description: 'Records the cluster that a peer belongs to.',
          guard: 'isFromMember',
          actions: 'recordAnnouncement',
        },
        'genesis.formed': {
          description: 'Records the cluster, and whether this node bootstrapped it.',
          actions: 'recordCluster',
        },
        'detector.beat': {
          description: 'Leader heartbeat: records the commit index to catch up to.',
          guard: 'isFromLeader',
          actions: 'recordTarget',
        },
        'election.elected': {
          description: 'Elected: must commit an entry of its own term.',
          guard: 'isSelfElected',
          actions: 'recordTarget',
        },
        'replica.committed': {
          description: 'Records whether the applied log verifies the description.',
          actions: 'recordState',
        },
        'replica.restored': {
          description: 'Records whether the applied log verifies the description.',
          actions: 'recordState',
        },
        'startup.answer': {
          description: 'Records what a peer holds for the intersection.',
          guard: 'isOwnAnswer',
          actions: 'recordAnswer',
        },
        'orders.changed': {
          description: 'Records whether a flash or dark override outlasts the wait.',
          actions: 'recordOrders',
        },
      },
      states: {
        unsettled: {
          description: 'The duplicate id check is running.',
          always: {
            description: 'The node controls no intersection.',
            guard: 'hasNoIntersection',
            target: '#startup.idle',
          },
          on: {
            'membership.settled': [
              {
                description: 'At a shared intersection, every green needs the log anyway.',
                guard: 'reliesOnLeases',
                target: '#startup.released',
              },
              {
                description: 'The stored description is verified.',
                guard: 'isVerified',
                target: 'syncing',
              },
              { description: 'The description is unverified.', target: 'listening' },
            ],
          },
        },
        listening: {
          description: 'The description is unverified, and the district may be in reach.',
          always: [
            {
              description: 'An existing cluster can verify the description.',
              guard: 'canBeVerified',
              target: 'contacted',
            },
            {
              description: 'The district is new, so the file applies.',
              guard: 'isNewDistrict',
              target: '#startup.released.checked',
            },
          ],
          after: {
            districtWait: [
              {
                description: 'Discovery timeout: reports that the node must keep waiting.',
                guard: 'mustWait',
                actions: 'reportHeld',
              },
              { description: 'Discovery timeout: continues with the file.', target: 'syncing' },
            ],
          },
        },
        syncing: {
          description: 'Waits a limited time for the current overrides.',
          always: [
            {
              description: 'An existing cluster can verify the description.',
              guard: 'canBeVerified',
              target: 'contacted',
            },
            {
              description: 'There is neither a stored log nor a cluster in reach.',
              guard: 'expectsNoLog',
              target: '#startup.released',
            },
            {
              description: 'The node has applied all that the leader committed.',
              guard: 'isCurrent',
              target: '#startup.released',
            },
            {
              description: 'A stored flash or dark override outlasts the wait.',
              guard: 'hasLastingOrder',
              target: '#startup.released',
            },
          ],
          after: {
            logWait: {
              description: 'Catch-up timeout: relies on the store.',
              target: '#startup.released',
            },
          },
        },
        contacted: {
          description:
            'The district is in reach, so the file must be compared with its description.',
          initial: 'fetching',
          always: {
            description: 'The node has applied all that the leader committed.',
            guard: 'isCurrentInOnlyCluster',
            target: '#startup.released',
          },
          states: {
            fetching: {
              description: "Waits for the leader's log.",
              after: {
                logWait: {
                  description: 'Catch-up timeout: asks the peers.',
                  target: 'asking',
                },
              },
            },
            asking: {
              description: 'Asks the peers for the description and the overrides.',
              entry: ['askPeers', 'countRequest'],
              after: {
                ask: [
                  {
                    description: 'Request timeout: every cluster in reach has answered.',
                    guard: 'isAnsweredByAll',
                    target: '#startup.released',
                  },
                  {
                    description: 'Request timeout: the district is no longer in reach.',
                    guard: 'mayGiveUp',
                    target: '#startup.released',
                  },
                  {
                    description: 'Request timeout: reports the wait and asks again.',
                    target: 'asking',
                    reenter: true,
                    actions: 'reportHeld',
                  },
                ],
              },
            },
          },
        },
      },
    },
    released: {
      description: 'The node may command its lamps.',
      entry: 'reportChecked',
      initial: 'unchecked',
      states: {
        unchecked: {
          description: 'The node asks its peers until its own log has verified the description.',
          initial: 'alone',
          always: {
            description: 'The node’s own log has verified the description.',
            guard: 'isSettledByLog',
            target: 'checked',
          },
          on: {
            'replica.committed': {
              description: 'Records whether the applied log verifies the description.',
              actions: 'recordState',
            },
            'replica.restored': {
              description: 'Records whether the applied log verifies the description.',
              actions: 'recordState',
            },
            'startup.answer': {
              description: 'Records what a peer holds for the intersection.',
              guard: 'isOwnAnswer',
              actions: 'recordAnswer',
            },
            'genesis.formed': {
              description: 'Records the cluster, and whether this node bootstrapped it.',
              actions: 'recordCluster',
            },
          },
          states: {
            alone: {
              description: 'Waits for an announcement from a cluster.',
              on: {
                'membership.announce': {
                  description: 'A cluster member is in reach.',
                  guard: 'isFromCluster',
                  target: 'fetching',
                },
              },
            },
            fetching: {
              description: "Waits for the leader's log.",
              after: {
                ask: {
                  description: 'Catch-up timeout: asks the peers.',
                  target: 'alone',
                  actions: 'askPeers',
                },
              },
            },
          },
        },
        checked: { description: 'The start-up check is complete.', entry: 'recordSupply' },
      },
    },
    idle: { description: 'The node has no lamps.' },
  },
});
