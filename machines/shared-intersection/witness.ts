/**
 * Reports to operators which stage the lamps of a shared intersection are showing. Each node
 * reports on its own signal groups. Where one node serves a whole intersection, `phases.ts` reports
 * instead.
 *
 * The stage order comes from the grants in the log, and the lamp state comes from the lamp driver.
 * A stage is reported as lit once its start time has passed and the driver shows green for one of
 * this node's signal groups. The report therefore reflects what the cabinet actually shows, not
 * what was commanded. No lamp depends on this machine, and it sets no timers unless it has
 * subscribers.
 *
 * Rejected alternatives:
 * - Reporting from `holder.ts`. That machine knows only what it commanded.
 * - Timing the stages on the operator's clock. The operator's client would have to track the
 *   timescale.
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Emitted, FactAs, HeardAs } from '../../protocol/cluster/event.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';
import {
  acknowledgementOf,
  type StatusMessage,
  type Subscriber,
  statusMessages,
  subscriberOf,
  withSubscriber,
} from '../signal-control/status-subscribers.ts';

/**
 * Maximum numbers of stages and timescales to retain: enough for the current and upcoming stages,
 * plus a margin.
 */
const TURNS_MAX = 8;
const TIMESCALES_MAX = 4;
/** Tolerance for a lamp that turns green before its stage starts, because of clock error. */
const EARLY_MS = 100;

export interface WitnessInput {
  readonly id: string;
  readonly intersection: Intersection | null;
}

/** A granted stage, with the signal groups of this node that it includes. */
interface Turn {
  readonly term: number;
  /** The stage's start time on the timescale of `term`. */
  readonly fromMs: number;
  readonly groups: readonly string[];
  readonly words: Pick<StatusMessage, 'stage' | 'plan' | 'call'>;
  readonly isTold: boolean;
}

export interface Context extends WitnessInput {
  readonly subscribers: readonly Subscriber[];
  readonly turns: readonly Turn[];
  /** The offset of each timescale from the node's clock, with the newest last. */
  readonly offsets: readonly { readonly term: number; readonly offsetMs: number }[];
  /** The lamp state that the lamp driver last reported. */
  readonly shown: Lamps | null;
}

export type Events =
  | HeardAs<'phases.ask'>
  | FactAs<'replica.committed' | 'timekeeper.synced' | 'lamps.shown' | 'lamps.lost' | 'clock.due'>;

type GrantRights = Extract<Command, { kind: 'right.grant' }>;

const WAKE_TURN = 'witness:turn';
const WAKE_OVER = 'witness:over';

const isOwn = ({ id, intersection }: Context, group: string): boolean =>
  intersection?.nodes?.[group] === id;

/** Updates the granted stages for a grant that starts or extends a stage. */
const withGrant = (context: Context, { term, last, grants }: GrantRights): readonly Turn[] => {
  const { stage, plan, call, fromMs } = last;
  const own = grants.map(({ group }) => group).filter((group) => isOwn(context, group));
  if (own.length === 0) return context.turns;
  const is = (turn: Turn) => turn.term === term && turn.fromMs === fromMs;
  const before = context.turns.find(is);
  const words = { stage, ...(plan !== undefined && { plan }), ...(call !== undefined && { call }) };
  const isSaid = before?.isTold === true && before.words.call === call;
  const groups = [...new Set([...(before?.groups ?? []), ...own])].sort();
  const turn: Turn = { term, fromMs, groups, words, isTold: isSaid };
  return [...context.turns.filter((one) => !is(one)), turn].slice(-TURNS_MAX);
};

/**
 * Returns a stage's start time on the node's clock, or undefined if this node has no offset for its
 * timescale.
 */
const startOf = ({ offsets }: Context, { term, fromMs }: Turn): number | undefined => {
  const known = offsets.find((offset) => offset.term === term);
  return known && fromMs - known.offsetMs;
};

/** Returns the granted stage that this node's lamps are currently showing, if any. */
const litTurn = (context: Context, at: number): Turn | undefined => {
  const begun = context.turns
    .map((turn) => ({ turn, startMs: startOf(context, turn) ?? Number.POSITIVE_INFINITY }))
    .filter(({ startMs }) => startMs <= at + EARLY_MS)
    .sort((a, b) => a.startMs - b.startMs);
  const last = begun.at(-1)?.turn;
  return last?.groups.some((group) => isGreen(context.shown?.[group])) ? last : undefined;
};

const markReported = (turns: readonly Turn[], told: Turn | undefined): readonly Turn[] =>
  turns.map((turn): Turn => (turn === told ? { ...turn, isTold: true } : turn));

const reportsOf = (
  context: Context,
  at: number,
  said: Omit<StatusMessage, 'type' | 'intersection' | 'mode'>,
) =>
  statusMessages(context.subscribers, at, {
    intersection: context.intersection?.id ?? '',
    mode: 'shared',
    ...said,
  });

/**
 * True if the called signal group is already green. For a preemption, the green must also have been
 * granted for that preemption.
 */
const isServedNow = (context: Context, command: Command, call: string | undefined): boolean => {
  if (command.kind !== 'priority.call' && command.kind !== 'preempt.call') return false;
  if (!isOwn(context, command.group) || !isGreen(context.shown?.[command.group])) return false;
  return command.kind === 'priority.call' || command.id === call;
};

/**
 * Reports to subscribed operators (`phases.ask`) which stage a node's lamps are showing at a shared
 * intersection, and acknowledges their committed commands. Does not control any lamps, and does
 * nothing unless the node's intersection is shared.
 *
 * @example
 * ```ts
 * const [start] = initialTransition(witnessMachine, { id: 'n1', intersection });
 * ```
 */
export const witnessMachine = setup({
  types: {} as { input: WitnessInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isShared: ({ context: { intersection } }) => intersection !== null && isShared(intersection),
    isTurnDue: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE_TURN;
    },
    isUnsubscribed: ({ context, event }) => {
      assertEvent(event, 'clock.due');
      return (
        event.id === WAKE_OVER && context.subscribers.every(({ untilMs }) => untilMs <= event.at)
      );
    },
  },
  actions: {
    noteGrant: assign(({ context, event }) => {
      assertEvent(event, 'replica.committed');
      const { command } = event;
      const isHere =
        command.kind === 'right.grant' && command.intersection === context.intersection?.id;
      return isHere ? { turns: withGrant(context, command) } : {};
    }),
    noteTime: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.synced');
      const { term, offsetMs } = event;
      const others = context.offsets.filter((known) => known.term !== term);
      return { offsets: [...others, { term, offsetMs }].slice(-TIMESCALES_MAX) };
    }),
    noteShown: assign(({ event }) => ({
      shown: event.type === 'lamps.shown' ? event.lamps : null,
    })),
    /**
     * Replies to an operator immediately, and subscribes the operator to changes for the requested
     * duration.
     */
    addSubscriber: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'phases.ask');
      const { at } = event;
      const subscriber = subscriberOf(event);
      const subscribers = withSubscriber(context.subscribers, subscriber, at);
      const lit = litTurn(context, at);
      const words = lit?.words ?? {};
      // Send the report to existing subscribers before marking the stage as reported.
      if (lit && !lit.isTold) {
        for (const told of reportsOf(context, at, { moment: 'lit', ...words })) enqueue.emit(told);
      }
      enqueue.assign({ subscribers, turns: markReported(context.turns, lit) });
      for (const told of reportsOf({ ...context, subscribers: [subscriber] }, at, {
        moment: 'asked',
        ...words,
      }))
        enqueue.emit(told);
      const atMs = Math.max(...subscribers.map(({ untilMs }) => untilMs));
      enqueue.emit({ type: 'clock.wake', id: WAKE_OVER, atMs });
    }),
    acknowledge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'replica.committed');
      if (!context.intersection) return;
      const words = acknowledgementOf(event, context.intersection);
      if (!words) return;
      const tell = (said: Parameters<typeof reportsOf>[2]) => {
        for (const told of reportsOf(context, event.at, said)) enqueue.emit(told);
      };
      tell({ moment: 'taken', ...words });
      const lit = litTurn(context, event.at)?.words;
      if (!isServedNow(context, event.command, lit?.call)) return;
      tell({ moment: 'lit', ...lit, ...words });
    }),
    /**
     * Reports a lit stage once. Also sets a timer for the next stage, because the lamps may stay
     * green across the stage change without any lamp event.
     */
    reportLitStage: enqueueActions(({ context, event, enqueue }) => {
      const { at } = event;
      const lit = litTurn(context, at);
      if (lit && !lit.isTold) {
        enqueue.assign({ turns: markReported(context.turns, lit) });
        const said = { moment: 'lit' as const, ...lit.words };
        for (const told of reportsOf(context, at, said)) enqueue.emit(told);
      }
      const coming = context.turns.flatMap((turn) => startOf(context, turn) ?? []);
      const atMs = Math.min(...coming.filter((startMs) => startMs > at));
      if (Number.isFinite(atMs)) enqueue.emit({ type: 'clock.wake', id: WAKE_TURN, atMs });
    }),
  },
}).createMachine({
  id: 'witness',
  context: ({ input }) => ({ ...input, subscribers: [], turns: [], offsets: [], shown: null }),
  initial: 'absent',
  states: {
    /** The intersection is not shared, or this node serves no intersection. */
    absent: { always: { guard: 'isShared', target: 'present' } },
    present: {
      initial: 'unwatched',
      on: {
        'timekeeper.synced': { actions: 'noteTime' },
        'lamps.shown': { actions: 'noteShown' },
        'lamps.lost': { actions: 'noteShown' },
        'replica.committed': { actions: 'noteGrant' },
        'phases.ask': { target: '.watched', actions: 'addSubscriber' },
      },
      states: {
        unwatched: {},
        watched: {
          entry: 'reportLitStage',
          on: {
            'lamps.shown': { actions: ['noteShown', 'reportLitStage'] },
            'replica.committed': { actions: ['acknowledge', 'noteGrant', 'reportLitStage'] },
            'clock.due': [
              { guard: 'isTurnDue', actions: 'reportLitStage' },
              { guard: 'isUnsubscribed', target: 'unwatched' },
            ],
          },
        },
      },
    },
  },
});
