/** The input, context and events of the `phases` machine, and the controller state that follows. */
import { isLit, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { followsPlan, greenGroupsOf } from '../../../protocol/district/queries.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import type { Subscriber } from '../../district/operator/status-subscribers.ts';
import type { CallTiming } from '../../district/orders/active-calls.ts';
import type { CycleTime, CycleTimeEvent } from '../../district/time-base/cycle-time.ts';
import { openGreenOf } from '../intersection-model/green-times.ts';
import { type Green, withLateStart } from '../intersection-model/stage-sequence.ts';
import type { TrafficEstimate } from '../vehicle-detection/lanes/traffic-estimate.ts';
import type { ForecastCheck } from './adaptive/forecast-check.ts';
import type { ModeDecision } from './mode.ts';
import type { Conditions } from './mode-conditions.ts';
import { plannedProgramOf } from './plans/existing-timing.ts';
import { ownProgramOf } from './plans/own-program.ts';
import type { Call, CallEvent } from './stages/preemption-calls.ts';
import { type ControllerState, planFromProgram } from './stages/splits.ts';

export interface PhasesInput extends CallTiming {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
  /** The initial plan, loaded from the node's store at startup. */
  readonly plan?: Plan | null;
  /** The end of the stored log. The plans and calls before it have been superseded. */
  readonly storedEnd?: LogPosition;
  /** True if the lamp driver may be playing a fallback cycle when the node starts. */
  readonly fallbackCycle?: boolean;
}

export interface Context extends PhasesInput, CycleTime {
  readonly plan: Plan | null;
  /** The current green, or the most recent one during a stage change. */
  readonly current: Green | null;
  /**
   * The next green interval. It is set after its lamp sequence has been sent to the lamp driver.
   */
  readonly next: Green | null;
  /** The time at which the running sequence was cut, if it exceeded the lamp driver's horizon. */
  readonly cutMs?: number | undefined;
  /** The signal states last reported by the lamp driver. */
  readonly shown: Lamps | null;
  /** The active operator overrides for this intersection. */
  readonly orders: readonly Order[];
  readonly calls: readonly Call[];
  /**
   * The preemption being served, and the transit call for which the current green still has to be
   * extended or shortened. A zero-delay timer selects both, after all queued events have been
   * processed. The delay matters during log replay, when the node receives old calls followed by
   * their cancellations and must not end a green for those calls.
   */
  readonly preemption: Call | null;
  readonly priority: Call | null;
  /** Signal groups with a pedestrian call. */
  readonly walks: readonly string[];
  /** Time of each call in `walks`. */
  readonly walkCallsMs: Readonly<Record<string, number>>;
  /** Under actuated control, the time since which each signal group has had a detected call. */
  readonly vehicleCallsMs?: Readonly<Record<string, number>> | undefined;
  /** Time at which the lamp driver connected. */
  readonly connectedMs: number;
  /** Time of the last amber that the lamp driver showed before this node's first sequence. */
  readonly takeoverAmberMs?: number;
  /** What the lamp driver's schedule means for this start. Set only between its report and its use. */
  readonly resumption?: Resumption | undefined;
  /** Time of the first green after the last start-up. */
  readonly startedMs: number;
  /** The latest traffic estimate, or null without sensors. */
  readonly expected: TrafficEstimate | null;
  /** Tracks the prediction accuracy of the adaptive planner. */
  readonly forecasts: ForecastCheck;
  /** True once vehicle detection has failed, as opposed to never having worked. */
  readonly hasLostSensors: boolean;
  /** How far this node controls the lamps. */
  readonly lampControl: Conditions['lampControl'];
  readonly mode: ModeDecision;
  /** Operators who have subscribed to the lamp status. */
  readonly subscribers: readonly Subscriber[];
}

/** The running green, or the end of all clearances if no green follows, or the need to ask again. */
export type Resumption =
  | { readonly kind: 'running'; readonly green: Green; readonly notAfterMs: number }
  | { readonly kind: 'cleared'; readonly atMs: number }
  | { readonly kind: 'changing' };

export type Events =
  | CallEvent
  | InboundMessageOf<'phases.ask'>
  | FactOf<'arrivals.expected' | 'arrivals.lost'>
  | FactOf<'lamps.ready' | 'lamps.refused' | 'lamps.shown' | 'lamps.scheduleReported' | 'clock.due'>
  | CycleTimeEvent
  | FactOf<'timetable.selected' | 'node.stopping' | 'contract.changed'>;

/** Returns the signal groups that should be green, but that the lamp driver has not reported. */
export const findUnconfirmedGroups = (
  { shown }: Context,
  { stage, times, fromMs }: Green,
): string[] =>
  greenGroupsOf(stage).filter(
    (group) =>
      (openGreenOf(times, group)?.fromMs ?? Number.POSITIVE_INFINITY) <= fromMs &&
      !isLit(shown?.[group] ?? 'red'),
  );

/** True if the lamp driver reports that all signal groups of the stage have turned green. */
export const isConfirmedLit = (context: Context, green: Green): boolean =>
  findUnconfirmedGroups(context, green).length === 0;

/**
 * Returns the current green interval. If the lamp driver has not yet confirmed that all signal
 * groups of the stage are green, the start time is postponed to `at`. This happens when the
 * previous stage ended late or the driver's report is still in transit. The driver measures each
 * minimum green from the time at which it switched the lamp on.
 */
export const confirmedGreen = (context: Context, at: number): Green | null => {
  const { current } = context;
  if (!current || isConfirmedLit(context, current)) return current;
  return withLateStart(current, findUnconfirmedGroups(context, current), at);
};

export const activePlanOf = (intersection: Intersection, plan: Plan | null): Plan | null =>
  followsPlan(intersection) ? plan : planFromProgram(intersection);

export const controllerStateOf = (context: Context, at: number): ControllerState | null => {
  const { intersection, plan, mode } = context;
  if (!intersection) return null;
  const activePlan = activePlanOf(intersection, plan);
  const planned = mode.followsPlannedProgram && plannedProgramOf(intersection, activePlan);
  return {
    ...context,
    intersection,
    plan: activePlan,
    current: confirmedGreen(context, at),
    sensorMode: mode.sensorMode,
    keepsCycle: mode.keepsCycle,
    program: mode.runsProgram ? planned || ownProgramOf(intersection) : null,
    expected: mode.ignoresSensors ? null : context.expected,
  };
};
