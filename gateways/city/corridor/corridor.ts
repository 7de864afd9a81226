/**
 * Coordinates one district with the other districts of a corridor. Each district publishes its part
 * of the corridor's streets. The reachable district whose name sorts first proposes a plan for all
 * districts. Each district validates the plan and adopts it through its own replicated log.
 *
 * No district waits for another. Every district republishes the latest plan, so the plan also
 * reaches districts that cannot reach the proposer. If districts fail, the remaining districts keep
 * the plan's offsets, and the next district by name renews the plan. The renewed plan is identical,
 * because the parts of failed districts are retained. A district that is isolated or has no
 * accurate wall-clock time stops renewing the plan. The plan then expires after 30 minutes, and the
 * district's leader chooses its own plan again (`machines/signals/coordination/coordination.ts`).
 *
 * Two proposers on opposite sides of a network partition are harmless: the newer plan wins, and
 * both compute the same plan from the same streets. An operator's plan is never replaced.
 *
 * Rejected alternative: an election among districts. It would be necessary only if two concurrent
 * plans were unsafe.
 */

import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import { type Pairs, withPair } from '../../../machines/collections/immutable-map.ts';
import { hasCorridorPlan, isAutomaticPlan } from '../../../machines/district/commands/plan-ids.ts';
import { validateCommand } from '../../../machines/district/replicated-state/apply-command.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { agreedPlansOf } from '../../../protocol/district/log/agreed-plans.ts';
import { createAdoptCommand, planOf } from '../../../protocol/district/log/free-plans.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { resolveSchedule } from '../../../protocol/district/schedule.ts';
import {
  type CorridorMessage,
  type CorridorPart,
  type CorridorPlan,
  DISTRICTS_MAX,
} from './corridor-messages.ts';
import { planCorridor } from './corridor-plan.ts';
import {
  computeCorridorPart,
  computeOwnPlan,
  type DistrictConfig,
  deriveDistrictPlan,
  maxOffsetDifferenceS,
  type PlanningInputs,
} from './district-plan.ts';
import { isAccurateEnough } from './time-reference.ts';

/**
 * The interval at which a district publishes its corridor message, and the timeout after which
 * other districts consider it unreachable.
 */
const PUBLISH_INTERVAL_MS = 60_000;
const PEER_TIMEOUT_MS = 150_000;
/** Validity period of a plan, and how long before its expiry the plan is renewed. */
const PLAN_VALIDITY_MS = 1_800_000;
const RENEW_BEFORE_EXPIRY_MS = 1_200_000;
/**
 * Debounce time for replanning: the streets and timings that the districts publish must be
 * unchanged for this long before a new plan is proposed. A brief node restart therefore causes no
 * replanning.
 */
const SETTLE_MS = 120_000;
/** Maximum tolerated clock skew between districts. */
const CLOCK_SKEW_MS_MAX = 1_000;
/**
 * New signal offsets are committed to the replicated log only if they differ from the current
 * offsets by more than this amount.
 */
const TOLERANCE_S = 0.2;

export interface CorridorInput {
  /** The name of the corridor. All its districts must use the same name. */
  readonly corridor: string;
  readonly config: DistrictConfig;
}

interface Context extends CorridorInput {
  /** The latest message from each other district. */
  readonly peerMessages: Pairs<CorridorMessage>;
  readonly plan: CorridorPlan | null;
  /**
   * The signal plan that the district would use without the corridor, and the description of its
   * section of the corridor, which the district publishes.
   */
  readonly own: Plan | null;
  readonly part: CorridorPart | null;
  /**
   * Cache key for the district's standalone signal plan and for the description of its section of
   * the corridor. Both are slow to compute in a large district and rarely change.
   */
  readonly basis: readonly unknown[];
  /**
   * A hash of the street and signal timing data that all districts have published, and the time at
   * which that hash last changed.
   */
  readonly known: { readonly digest: string; readonly sinceMs: number } | null;
  /** The hash and send time of the last message that this gateway published. */
  readonly lastPublished: { readonly digest: string; readonly atMs: number } | null;
}

/** The current status of the district. The gateway sends this event every ten seconds. */
export interface CorridorTick extends PlanningInputs {
  readonly type: 'corridor.look';
  /** Unix time and its error bound. The bound is null if it is unknown. */
  readonly atMs: number;
  readonly boundMs: number | null;
  /**
   * The offset of the cluster's synchronised clock from Unix time. Null until the gateway has
   * synchronised with the cluster.
   */
  readonly aheadMs: number | null;
}

type Events =
  | CorridorTick
  /** A message arrived from another district, or from another gateway of this district. */
  | { readonly type: 'corridor.told'; readonly atMs: number; readonly message: CorridorMessage };

export type CorridorRequest =
  | { readonly type: 'corridor.tell'; readonly message: CorridorMessage }
  | { readonly type: 'corridor.adopt'; readonly plan: Plan }
  | { readonly type: 'corridor.refuse'; readonly by: string; readonly problems: readonly string[] };

const reachablePeers = ({ peerMessages }: Context, atMs: number): string[] =>
  peerMessages.flatMap(([district, message]) =>
    Math.abs(atMs - message.atMs) < PEER_TIMEOUT_MS ? [district] : [],
  );

/**
 * Returns all other districts that have ever joined the corridor. Unreachable districts are
 * included, because they may reconnect.
 */
const knownPeers = ({ peerMessages, plan, config }: Context): string[] => {
  const named = [
    ...peerMessages.map(([one]) => one),
    ...(plan?.districts ?? []).map((d) => d.district),
  ];
  return [...new Set(named)].filter((one) => one !== config.name).sort();
};

/**
 * Returns the inputs for computing the district's standalone signal plan and its section of the
 * corridor.
 */
const buildCacheKey = (context: Context, { state, minute }: CorridorTick): readonly unknown[] => {
  const { members, timetable, planSet } = state;
  const isTimed = resolveSchedule(agreedPlansOf(state, context.config)).some(({ hours }) => hours);
  return [members, timetable, planSet?.settings, isTimed && minute, ...knownPeers(context)];
};

const computeOwnPart = (context: Context, tick: CorridorTick): Pick<Context, 'own' | 'part'> => {
  const own = computeOwnPlan(context.config, tick);
  const { state } = tick;
  return {
    own,
    part: computeCorridorPart(context.config, own, { state, others: knownPeers(context) }),
  };
};

const collectParts = ({ peerMessages, config, part }: Context) => [
  ...peerMessages.map(([district, message]) => [district, message.part] as const),
  ...(part ? [[config.name, part] as const] : []),
];

const isValid = (plan: CorridorPlan | null, atMs: number): plan is CorridorPlan =>
  plan !== null && atMs < plan.untilMs;

/**
 * Returns the newer of two plans. A plan with a future timestamp is ignored, because it would
 * supersede all later proposals.
 */
const pickNewerPlan = (
  current: CorridorPlan | null,
  received: CorridorPlan | undefined,
  atMs: number,
): CorridorPlan | null => {
  if (!received || received.number * 1000 > atMs + CLOCK_SKEW_MS_MAX) return current;
  if (received.untilMs > atMs + PLAN_VALIDITY_MS + CLOCK_SKEW_MS_MAX) return current;
  if (!current || received.number > current.number) return received;
  return received.number === current.number && received.by < current.by ? received : current;
};

/**
 * True if the plan is up to date with the streets and timings that all reachable districts have
 * published.
 */
const matchesCurrentParts = (plan: CorridorPlan, context: Context, atMs: number): boolean => {
  const reachable = new Set([...reachablePeers(context, atMs), context.config.name]);
  return collectParts(context)
    .filter(([district]) => reachable.has(district))
    .every(([district, part]) =>
      plan.districts.some((one) => one.district === district && one.digest === digestOf(part)),
    );
};

/** Returns a new or renewed corridor plan to propose, or undefined if no proposal is due. */
const proposePlan = (context: Context, atMs: number): CorridorPlan | undefined => {
  const { plan, config, known } = context;
  const number = Math.max(Math.floor(atMs / 1000), (plan?.number ?? 0) + 1);
  const header = { number, by: config.name, untilMs: atMs + PLAN_VALIDITY_MS };
  if (isValid(plan, atMs) && matchesCurrentParts(plan, context, atMs)) {
    return plan.untilMs - atMs < RENEW_BEFORE_EXPIRY_MS ? { ...plan, ...header } : undefined;
  }
  if (!known || atMs - known.sinceMs < SETTLE_MS) return undefined;
  const parts = collectParts(context);
  const isJoined = parts.some(([, { borders }]) => borders.length > 0);
  return isJoined ? { ...header, ...planCorridor(parts) } : undefined;
};

export const corridorMachine = setup({
  types: {} as {
    input: CorridorInput;
    context: Context;
    events: Events;
    emitted: CorridorRequest;
  },
  guards: {
    isUnsure: ({ event }) => {
      assertEvent(event, 'corridor.look');
      return !isAccurateEnough(event.boundMs) || event.aheadMs === null;
    },
    isAlone: ({ context, event }) => reachablePeers(context, event.atMs).length === 0,
    isFirst: ({ context, event }) =>
      reachablePeers(context, event.atMs).every((other) => context.config.name < other),
  },
  actions: {
    recordMessage: assign(({ context, event }) => {
      assertEvent(event, 'corridor.told');
      const { peerMessages, config } = context;
      const { message, atMs } = event;
      const { district } = message;
      const plan = pickNewerPlan(context.plan, message.plan, atMs);
      const isKnown = peerMessages.some(([one]) => one === district);
      const isOther =
        district !== config.name && (isKnown || peerMessages.length < DISTRICTS_MAX - 1);
      return { plan, ...(isOther && { peerMessages: withPair(peerMessages, district, message) }) };
    }),
    updatePart: assign(({ context, event }) => {
      assertEvent(event, 'corridor.look');
      const basis = buildCacheKey(context, event);
      const isSame =
        basis.length === context.basis.length && basis.every((one, k) => one === context.basis[k]);
      const next = isSame ? context : { ...context, ...computeOwnPart(context, event), basis };
      const digest = digestOf(collectParts(next));
      if (digest === context.known?.digest) return next;
      return { ...next, known: { digest, sinceMs: event.atMs } };
    }),
    propose: assign(({ context, event }) => ({
      plan: proposePlan(context, event.atMs) ?? context.plan,
    })),
    adopt: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'corridor.look');
      const { plan, own, config, corridor } = context;
      const { state, atMs, aheadMs } = event;
      const active = planOf(state);
      if (!isValid(plan, atMs) || !own || !active || aheadMs === null) return;
      const isIncluded = plan.districts.some(
        ({ district, intersections }) => district === config.name && intersections.length > 0,
      );
      if (!isIncluded || !(isAutomaticPlan(active) || hasCorridorPlan(state))) return;
      const id = `corridor:${corridor}.${plan.number}`;
      const desired = deriveDistrictPlan(id, { plan, own, config, state, aheadMs });
      if (active.id === id && maxOffsetDifferenceS(active, desired) <= TOLERANCE_S) return;
      const problems = validateCommand(state, createAdoptCommand(desired));
      if (problems.length > 0) enqueue.emit({ type: 'corridor.refuse', by: plan.by, problems });
      else enqueue.emit({ type: 'corridor.adopt', plan: desired });
    }),
    publish: enqueueActions(({ context, event, enqueue }) => {
      const { part, plan, config, lastPublished } = context;
      const { atMs } = event;
      if (!part) return;
      const content = { part, ...(isValid(plan, atMs) && { plan }) };
      const digest = digestOf(content);
      if (lastPublished?.digest === digest && atMs - lastPublished.atMs < PUBLISH_INTERVAL_MS)
        return;
      enqueue.assign({ lastPublished: { digest, atMs } });
      enqueue.emit({ type: 'corridor.tell', message: { district: config.name, atMs, ...content } });
    }),
  },
}).createMachine({
  id: 'corridor',
  description: 'Agrees on one signal plan with the other districts of a corridor.',
  context: ({ input }) => ({
    ...input,
    peerMessages: [],
    plan: null,
    own: null,
    part: null,
    basis: [],
    known: null,
    lastPublished: null,
  }),
  initial: 'unsure',
  on: {
    'corridor.told': {
      description: "Records another district's streets, and its plan if that is newer.",
      actions: 'recordMessage',
    },
    'corridor.look': [
      {
        description: 'Wall-clock time or cluster time is not known accurately enough.',
        guard: 'isUnsure',
        target: '.unsure',
      },
      {
        description: 'No other district is reachable: keeps the last plan.',
        guard: 'isAlone',
        target: '.alone',
        actions: ['updatePart', 'adopt', 'publish'],
      },
      {
        description: "This district's name sorts first: proposes a plan when one is due.",
        guard: 'isFirst',
        target: '.proposing',
        actions: ['updatePart', 'propose', 'adopt', 'publish'],
      },
      {
        description: 'Adopts and republishes the latest plan.',
        target: '.following',
        actions: ['updatePart', 'adopt', 'publish'],
      },
    ],
  },
  states: {
    unsure: { description: 'Does not take part, because the time is unknown or too inaccurate.' },
    alone: {
      description: 'No other district is reachable. The last plan remains in use until it expires.',
    },
    proposing: { description: 'This district proposes the plan for the whole corridor.' },
    following: { description: 'Another district proposes the plan.' },
  },
});
