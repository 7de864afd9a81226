/**
 * Reports to operators which stage the lamps of a shared intersection are showing. Each node
 * reports on its own signal groups. If one node controls a whole intersection, `phases.ts` reports
 * instead.
 *
 * The stage sequence comes from the log, and the lamp state comes from the lamp driver. A stage is
 * reported as green (`lit`) once its start time has passed and the driver shows green for one of
 * this node's signal groups. The report therefore reflects the actual output of the cabinet, not
 * the commanded state. This machine does not affect the lamps, and sets no timers unless it has
 * subscribers.
 *
 * Rejected alternatives:
 * - Reporting from `holder.ts`. That machine knows only the commanded state.
 * - Timing the stages on the operator's clock. The operator's client would have to synchronise with
 *   the leader's clock.
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import {
  acknowledgementOf,
  createSubscriber,
  type StatusMessage,
  type Subscriber,
  statusMessages,
  withSubscriber,
} from '../../district/operator/status-subscribers.ts';

/**
 * Limits both the number of scheduled stages and the number of leaders' clock offsets that are
 * retained. The value is large enough for the current and upcoming stages, with a margin.
 */
const TRACKED_STAGES_MAX = 8;
const TIMESCALES_MAX = 4;
/** Tolerance for a lamp that turns green before its stage starts, because of clock error. */
const EARLY_TOLERANCE_MS = 100;

export interface WitnessInput {
  readonly id: string;
  readonly intersection: Intersection | null;
}

/**
 * A stage that the leader has scheduled, with those of its signal groups that this node controls.
 */
interface GrantedStage {
  readonly term: number;
  /** The stage's start time on the clock of the leader of `term`. */
  readonly fromMs: number;
  readonly groups: readonly string[];
  readonly status: Pick<StatusMessage, 'stage' | 'plan' | 'call'>;
  readonly isReported: boolean;
}

export interface Context extends WitnessInput {
  readonly subscribers: readonly Subscriber[];
  readonly stages: readonly GrantedStage[];
  /** The offset of each recent leader's clock from the node's clock, newest last. */
  readonly offsets: readonly { readonly term: number; readonly offsetMs: number }[];
  /** The lamp state that the lamp driver last reported. */
  readonly shown: Lamps | null;
  /** The latest reason for the control mode. */
  readonly reason?: string | undefined;
}

export type Events =
  | InboundMessageOf<'phases.ask'>
  | FactOf<
      | 'replica.committed'
      | 'timekeeper.synced'
      | 'lamps.shown'
      | 'lamps.lost'
      | 'clock.due'
      | 'mode.changed'
    >;

type GrantCommand = Extract<Command, { kind: 'right.grant' }>;

const STAGE_TIMER = 'witness:turn';
const SUBSCRIPTION_TIMER = 'witness:over';

const isOwnGroup = ({ id, intersection }: Context, group: string): boolean =>
  intersection?.nodes?.[group] === id;

/** Updates the list of scheduled stages after a committed command starts or extends a stage. */
const applyGrant = (
  context: Context,
  { term, last, grants }: GrantCommand,
): readonly GrantedStage[] => {
  const { stage, plan, call, fromMs } = last;
  const own = grants.map(({ group }) => group).filter((group) => isOwnGroup(context, group));
  if (own.length === 0) return context.stages;
  const isSameStage = (granted: GrantedStage) => granted.term === term && granted.fromMs === fromMs;
  const existing = context.stages.find(isSameStage);
  const status = {
    stage,
    ...(plan !== undefined && { plan }),
    ...(call !== undefined && { call }),
  };
  const isReported = existing?.isReported === true && existing.status.call === call;
  const groups = [...new Set([...(existing?.groups ?? []), ...own])].sort();
  const granted: GrantedStage = { term, fromMs, groups, status, isReported };
  return [...context.stages.filter((one) => !isSameStage(one)), granted].slice(-TRACKED_STAGES_MAX);
};

/**
 * Returns a stage's start time on the node's clock. Returns undefined if the node does not know its
 * clock offset from the leader that scheduled the stage.
 */
const localStartOf = ({ offsets }: Context, { term, fromMs }: GrantedStage): number | undefined => {
  const entry = offsets.find((offset) => offset.term === term);
  return entry && fromMs - entry.offsetMs;
};

/** Returns the scheduled stage that this node's lamps are currently showing, if any. */
const findLitStage = (context: Context, at: number): GrantedStage | undefined => {
  const started = context.stages
    .map((granted) => ({
      turn: granted,
      startMs: localStartOf(context, granted) ?? Number.POSITIVE_INFINITY,
    }))
    .filter(({ startMs }) => startMs <= at + EARLY_TOLERANCE_MS)
    .sort((a, b) => a.startMs - b.startMs);
  const last = started.at(-1)?.turn;
  return last?.groups.some((group) => isGreen(context.shown?.[group])) ? last : undefined;
};

const markReported = (
  stages: readonly GrantedStage[],
  reported: GrantedStage | undefined,
): readonly GrantedStage[] =>
  stages.map(
    (granted): GrantedStage => (granted === reported ? { ...granted, isReported: true } : granted),
  );

const createReports = (
  context: Context,
  at: number,
  fields: Omit<StatusMessage, 'type' | 'intersection' | 'mode'>,
) =>
  statusMessages(context.subscribers, at, {
    intersection: context.intersection?.id ?? '',
    mode: 'shared',
    reason: context.reason ?? 'sharedIntersection',
    ...fields,
  });

/**
 * True if the signal group requested by a priority or preemption call is already green. If the call
 * is a preemption, the green must also have been scheduled in response to that call.
 */
const isServedNow = (context: Context, command: Command, call: string | undefined): boolean => {
  if (command.kind !== 'priority.call' && command.kind !== 'preempt.call') return false;
  if (!isOwnGroup(context, command.group) || !isGreen(context.shown?.[command.group])) return false;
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
    isStageTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === STAGE_TIMER;
    },
    haveSubscriptionsExpired: ({ context, event }) => {
      assertEvent(event, 'clock.due');
      return (
        event.id === SUBSCRIPTION_TIMER &&
        context.subscribers.every(({ untilMs }) => untilMs <= event.at)
      );
    },
  },
  actions: {
    recordGrant: assign(({ context, event }) => {
      assertEvent(event, 'replica.committed');
      const { command } = event;
      const isOwnIntersection =
        command.kind === 'right.grant' && command.intersection === context.intersection?.id;
      return isOwnIntersection ? { stages: applyGrant(context, command) } : {};
    }),
    recordClockOffset: assign(({ context, event }) => {
      assertEvent(event, 'timekeeper.synced');
      const { term, offsetMs } = event;
      const others = context.offsets.filter((entry) => entry.term !== term);
      return { offsets: [...others, { term, offsetMs }].slice(-TIMESCALES_MAX) };
    }),
    recordLampState: assign(({ event }) => ({
      shown: event.type === 'lamps.shown' ? event.lamps : null,
    })),
    reportReason: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'mode.changed');
      const { reason, at } = event;
      enqueue.assign({ reason });
      const fields = { moment: 'asked' as const, ...findLitStage(context, at)?.status };
      for (const report of createReports({ ...context, reason }, at, fields)) enqueue.emit(report);
    }),
    /**
     * Replies to an operator immediately, and subscribes the operator to changes for the requested
     * duration.
     */
    addSubscriber: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'phases.ask');
      const { at } = event;
      const subscriber = createSubscriber(event);
      const subscribers = withSubscriber(context.subscribers, subscriber, at);
      const lit = findLitStage(context, at);
      const status = lit?.status ?? {};
      // Send the report to existing subscribers before marking the stage as reported.
      if (lit && !lit.isReported) {
        for (const report of createReports(context, at, { moment: 'lit', ...status }))
          enqueue.emit(report);
      }
      enqueue.assign({ subscribers, stages: markReported(context.stages, lit) });
      for (const report of createReports({ ...context, subscribers: [subscriber] }, at, {
        moment: 'asked',
        ...status,
      }))
        enqueue.emit(report);
      const atMs = Math.max(...subscribers.map(({ untilMs }) => untilMs));
      enqueue.emit({ type: 'clock.wake', id: SUBSCRIPTION_TIMER, atMs });
    }),
    acknowledge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'replica.committed');
      if (!context.intersection) return;
      const status = acknowledgementOf(event, context.intersection);
      if (!status) return;
      const sendReports = (fields: Parameters<typeof createReports>[2]) => {
        for (const report of createReports(context, event.at, fields)) enqueue.emit(report);
      };
      sendReports({ moment: 'taken', ...status });
      const lit = findLitStage(context, event.at)?.status;
      if (!isServedNow(context, event.command, lit?.call)) return;
      sendReports({ moment: 'lit', ...lit, ...status });
    }),
    /**
     * Reports each stage once, when its lamps turn green. Also sets a timer for the next stage,
     * because the lamps may stay green across the stage change without any lamp event.
     */
    reportLitStage: enqueueActions(({ context, event, enqueue }) => {
      const { at } = event;
      const lit = findLitStage(context, at);
      if (lit && !lit.isReported) {
        enqueue.assign({ stages: markReported(context.stages, lit) });
        const fields = { moment: 'lit' as const, ...lit.status };
        for (const report of createReports(context, at, fields)) enqueue.emit(report);
      }
      const startTimes = context.stages.flatMap((granted) => localStartOf(context, granted) ?? []);
      const atMs = Math.min(...startTimes.filter((startMs) => startMs > at));
      if (Number.isFinite(atMs)) enqueue.emit({ type: 'clock.wake', id: STAGE_TIMER, atMs });
    }),
  },
}).createMachine({
  id: 'witness',
  description: 'Reports the stage that a shared intersection shows to subscribed operators.',
  context: ({ input }) => ({ ...input, subscribers: [], stages: [], offsets: [], shown: null }),
  initial: 'absent',
  states: {
    absent: {
      description: 'The intersection is not shared, or this node controls no intersection.',
      always: {
        description: 'Several nodes share the intersection.',
        guard: 'isShared',
        target: 'present',
      },
    },
    present: {
      description: 'Tracks the scheduled stages and the actual signal states.',
      initial: 'unwatched',
      on: {
        'mode.changed': {
          description: 'Reports the new reason for the control mode.',
          actions: 'reportReason',
        },
        'timekeeper.synced': {
          description: 'Records the offset of cluster time.',
          actions: 'recordClockOffset',
        },
        'lamps.shown': {
          description: 'Records the signal states that the lamp driver reports.',
          actions: 'recordLampState',
        },
        'lamps.lost': {
          description: 'The lamp driver has disconnected: the signal states are unknown.',
          actions: 'recordLampState',
        },
        'replica.committed': {
          description: 'Records a stage that the leader has scheduled.',
          actions: 'recordGrant',
        },
        'phases.ask': {
          description: 'Status request: responds, and subscribes the operator.',
          target: '.watched',
          actions: 'addSubscriber',
        },
      },
      states: {
        unwatched: { description: 'There are no subscribers.' },
        watched: {
          description: 'Reports each stage when it turns green.',
          entry: 'reportLitStage',
          on: {
            'lamps.shown': {
              description: 'Reports a stage that has turned green.',
              actions: ['recordLampState', 'reportLitStage'],
            },
            'replica.committed': {
              description: 'Acknowledges commands and records scheduled stages.',
              actions: ['acknowledge', 'recordGrant', 'reportLitStage'],
            },
            'clock.due': [
              {
                description: 'The next stage is due: reports it if it is green.',
                guard: 'isStageTimer',
                actions: 'reportLitStage',
              },
              {
                description: 'All subscriptions have expired.',
                guard: 'haveSubscriptionsExpired',
                target: 'unwatched',
              },
            ],
          },
        },
      },
    },
  },
});
