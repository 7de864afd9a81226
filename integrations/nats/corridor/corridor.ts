/**
 * A district's part in a corridor that runs through several: it tells the others of its streets, and
 * one of them, the first by name of those that are heard, proposes a plan for all. Each district
 * checks and adopts it through its own log.
 *
 * Nobody waits for anybody. Everybody repeats the latest plan, so it reaches districts that do not
 * hear its proposer. When others are gone, those who are left keep its offsets, and the next one by
 * name renews it: what a district has told stays known, so the plan is the same. A district that is
 * left alone, or does not know the time of day, no longer renews it. Then the plan ends after half an
 * hour, and the district's leader chooses again (`machines/coordination/coordination.ts`).
 *
 * Two proposers, on two sides of a broken link, do no harm: the later plan counts, and both propose
 * the same from the same streets. An operator's plan is never replaced.
 *
 * Rejected: an election among districts. It would be needed only if two plans were dangerous.
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import { type Pairs, withPair } from '../../../machines/collections/immutable-map.ts';
import { isOfCorridor, isOwnChoice } from '../../../machines/coordination/plan-selection.ts';
import { problemsOf } from '../../../machines/replicated-state/apply-command.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import {
  type CorridorMessage,
  type CorridorPart,
  type CorridorPlan,
  DISTRICTS_MAX,
} from './corridor-messages.ts';
import { planCorridor } from './corridor-plan.ts';
import {
  differenceS,
  districtPlan,
  type Filed,
  ownPlan,
  type Present,
  partOf,
} from './district-plan.ts';
import { isGoodReference } from './time-reference.ts';

/** How often a district tells of itself, and for how long it counts as there. In milliseconds. */
const TELL_MS = 60_000;
const SILENCE_MS = 150_000;
/** How long a plan is valid, and how long before its end it is renewed. In milliseconds. */
const VALID_MS = 1_800_000;
const RENEW_MS = 1_200_000;
/**
 * A new plan waits until nobody has told anything new for this long: an intersection whose node is
 * restarted is soon back. In milliseconds.
 */
const SETTLE_MS = 120_000;
/** By how much clocks of districts may differ without being wrong. In milliseconds. */
const AHEAD_MS_MAX = 1_000;
/** Smaller corrections of offsets are not worth an entry in the log. In seconds. */
const TOLERANCE_S = 0.2;

export interface CorridorInput {
  /** The name of the corridor, the same in all its districts. */
  readonly corridor: string;
  readonly filed: Filed;
}

interface Context extends CorridorInput {
  /** The last message of each other district. */
  readonly heard: Pairs<CorridorMessage>;
  readonly plan: CorridorPlan | null;
  /** What the district would do by itself, and what it tells of that. */
  readonly own: Plan | null;
  readonly part: CorridorPart | null;
  /** What that depends on: it takes long in a large district, and seldom changes. */
  readonly basis: readonly unknown[];
  /** A digest of all parts that are known, and since when it is the same. */
  readonly known: { readonly digest: string; readonly sinceMs: number } | null;
  /** What was told last, and when. */
  readonly told: { readonly digest: string; readonly atMs: number } | null;
}

/** How the district is now. It comes every ten seconds. */
export interface Look extends Present {
  readonly type: 'corridor.look';
  /** Unix time, and its greatest error; null if that is not known. */
  readonly atMs: number;
  readonly boundMs: number | null;
  /** The cluster's time minus Unix time; null while the gateway does not know it. */
  readonly aheadMs: number | null;
}

type Events =
  | Look
  /** Another district, or another gateway of this one, has told something. */
  | { readonly type: 'corridor.told'; readonly atMs: number; readonly message: CorridorMessage };

export type CorridorRequest =
  | { readonly type: 'corridor.tell'; readonly message: CorridorMessage }
  | { readonly type: 'corridor.adopt'; readonly plan: Plan }
  | { readonly type: 'corridor.refuse'; readonly by: string; readonly problems: readonly string[] };

const othersThere = ({ heard }: Context, atMs: number): string[] =>
  heard.flatMap(([district, message]) =>
    Math.abs(atMs - message.atMs) < SILENCE_MS ? [district] : [],
  );

/** All districts of the corridor that were ever heard of, because they may come back. */
const othersKnown = ({ heard, plan, filed }: Context): string[] => {
  const named = [...heard.map(([one]) => one), ...(plan?.districts ?? []).map((d) => d.district)];
  return [...new Set(named)].filter((one) => one !== filed.name).sort();
};

/** All that the district's own plan and its part depend on. */
const basisOf = (context: Context, { state, minute }: Look): readonly unknown[] => {
  const { members, timetable } = state;
  const isTimed = timetable !== undefined || context.filed.plans.some(({ hours }) => hours);
  return [members, timetable, isTimed && minute, ...othersKnown(context)];
};

const ownPart = (context: Context, look: Look): Pick<Context, 'own' | 'part'> => {
  const own = ownPlan(context.filed, look);
  const { state } = look;
  return { own, part: partOf(context.filed, own, { state, others: othersKnown(context) }) };
};

const partsOf = ({ heard, filed, part }: Context) => [
  ...heard.map(([district, message]) => [district, message.part] as const),
  ...(part ? [[filed.name, part] as const] : []),
];

const isValid = (plan: CorridorPlan | null, atMs: number): plan is CorridorPlan =>
  plan !== null && atMs < plan.untilMs;

/** The later of two plans. One from the future would silence everybody else. */
const laterPlan = (
  known: CorridorPlan | null,
  told: CorridorPlan | undefined,
  atMs: number,
): CorridorPlan | null => {
  if (!told || told.number * 1000 > atMs + AHEAD_MS_MAX) return known;
  if (told.untilMs > atMs + VALID_MS + AHEAD_MS_MAX) return known;
  if (!known || told.number > known.number) return told;
  return told.number === known.number && told.by < known.by ? told : known;
};

/** Whether the plan was computed for what everybody who is there tells. */
const fitsAll = (plan: CorridorPlan, context: Context, atMs: number): boolean => {
  const there = new Set([...othersThere(context, atMs), context.filed.name]);
  return partsOf(context)
    .filter(([district]) => there.has(district))
    .every(([district, part]) =>
      plan.districts.some((one) => one.district === district && one.digest === digestOf(part)),
    );
};

/** The plan to propose, if another is due. */
const proposal = (context: Context, atMs: number): CorridorPlan | undefined => {
  const { plan, filed, known } = context;
  const number = Math.max(Math.floor(atMs / 1000), (plan?.number ?? 0) + 1);
  const news = { number, by: filed.name, untilMs: atMs + VALID_MS };
  if (isValid(plan, atMs) && fitsAll(plan, context, atMs)) {
    return plan.untilMs - atMs < RENEW_MS ? { ...plan, ...news } : undefined;
  }
  if (!known || atMs - known.sinceMs < SETTLE_MS) return undefined;
  const parts = partsOf(context);
  const isJoined = parts.some(([, { borders }]) => borders.length > 0);
  return isJoined ? { ...news, ...planCorridor(parts) } : undefined;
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
      return !isGoodReference(event.boundMs) || event.aheadMs === null;
    },
    isAlone: ({ context, event }) => othersThere(context, event.atMs).length === 0,
    isFirst: ({ context, event }) =>
      othersThere(context, event.atMs).every((other) => context.filed.name < other),
  },
  actions: {
    hear: assign(({ context, event }) => {
      assertEvent(event, 'corridor.told');
      const { heard, filed } = context;
      const { message, atMs } = event;
      const { district } = message;
      const plan = laterPlan(context.plan, message.plan, atMs);
      const isKnown = heard.some(([one]) => one === district);
      const isOther = district !== filed.name && (isKnown || heard.length < DISTRICTS_MAX - 1);
      return { plan, ...(isOther && { heard: withPair(heard, district, message) }) };
    }),
    notePart: assign(({ context, event }) => {
      assertEvent(event, 'corridor.look');
      const basis = basisOf(context, event);
      const isSame =
        basis.length === context.basis.length && basis.every((one, k) => one === context.basis[k]);
      const next = isSame ? context : { ...context, ...ownPart(context, event), basis };
      const digest = digestOf(partsOf(next));
      if (digest === context.known?.digest) return next;
      return { ...next, known: { digest, sinceMs: event.atMs } };
    }),
    propose: assign(({ context, event }) => ({
      plan: proposal(context, event.atMs) ?? context.plan,
    })),
    adopt: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'corridor.look');
      const { plan, own, filed, corridor } = context;
      const { state, atMs, aheadMs } = event;
      const present = state.plan;
      if (!isValid(plan, atMs) || !own || !present || aheadMs === null) return;
      const isConcerned = plan.districts.some(
        ({ district, intersections }) => district === filed.name && intersections.length > 0,
      );
      if (!isConcerned || !(isOwnChoice(present) || isOfCorridor(state))) return;
      const id = `corridor:${corridor}.${plan.number}`;
      const wanted = districtPlan(id, { plan, own, filed, state, aheadMs });
      if (present.id === id && differenceS(present, wanted) <= TOLERANCE_S) return;
      const problems = problemsOf(state, { kind: 'plan.adopt', plan: wanted });
      if (problems.length > 0) enqueue.emit({ type: 'corridor.refuse', by: plan.by, problems });
      else enqueue.emit({ type: 'corridor.adopt', plan: wanted });
    }),
    tell: enqueueActions(({ context, event, enqueue }) => {
      const { part, plan, filed, told } = context;
      const { atMs } = event;
      if (!part) return;
      const news = { part, ...(isValid(plan, atMs) && { plan }) };
      const digest = digestOf(news);
      if (told?.digest === digest && atMs - told.atMs < TELL_MS) return;
      enqueue.assign({ told: { digest, atMs } });
      enqueue.emit({ type: 'corridor.tell', message: { district: filed.name, atMs, ...news } });
    }),
  },
}).createMachine({
  id: 'corridor',
  context: ({ input }) => ({
    ...input,
    heard: [],
    plan: null,
    own: null,
    part: null,
    basis: [],
    known: null,
    told: null,
  }),
  initial: 'unsure',
  on: {
    'corridor.told': { actions: 'hear' },
    'corridor.look': [
      { guard: 'isUnsure', target: '.unsure' },
      { guard: 'isAlone', target: '.alone', actions: ['notePart', 'adopt', 'tell'] },
      {
        guard: 'isFirst',
        target: '.proposing',
        actions: ['notePart', 'propose', 'adopt', 'tell'],
      },
      { target: '.following', actions: ['notePart', 'adopt', 'tell'] },
    ],
  },
  states: {
    /** The time of day is not known, or not well enough: the district has no part in a corridor. */
    unsure: {},
    /** No other district is heard. The last plan is kept until its end. */
    alone: {},
    /** This district proposes the plan for all. */
    proposing: {},
    /** Another one does. */
    following: {},
  },
});
