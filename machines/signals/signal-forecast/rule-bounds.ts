/**
 * Bounds the end of a lamp state by what holds under every plan and every traffic: the sequence that
 * has been sent to the lamp driver, the timing rules and the waiting limit. As time passes, each of
 * these can only become tighter.
 */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { restsInWalk } from '../../../protocol/district/signal-rules.ts';
import { lampIn, openGreenOf } from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { type GroupTiming, timingTableOf } from '../intersection-model/timing-table.ts';
import { isSensorDriven } from '../signal-control/adaptive/sensor-control.ts';
import { GREEN_DELAY_MS_MAX } from '../signal-control/stages/clearance-hold.ts';
import { activePreemption } from '../signal-control/stages/preemption-calls.ts';
import { TIMER_MARGIN_MS } from '../signal-control/stages/splits.ts';
import { COMMAND_LEAD_MS } from '../signal-control/stages/stage-change.ts';
import { findDeadlines } from '../signal-control/stages/waiting-limit.ts';
import {
  blockingGroupsOf,
  computeEarliestEndMs,
  computeEarliestStartMs,
  type Outlook,
} from './earliest-changes.ts';
import { computeFixedLatestEndMs } from './fixed-bounds.ts';
import type { Change, ForecastInput } from './forecast-types.ts';
import type { LampStep } from './lamp-steps.ts';
import { computeLatestStarts } from './latest-starts.ts';

type Bounds = Pick<Change, 'earliestMs' | 'latestMs'>;

/** `last` is the last green that was sent. */
export const createRuleBounds = (
  input: ForecastInput,
  last: Green,
  at: number,
): ((timing: GroupTiming, step: LampStep) => Bounds) => {
  const { intersection, calls } = input;
  // Without sensors or calls, the controller does not act before the planned end of the stage.
  const mayActNow =
    isSensorDriven(input) || calls.length > 0 || (input.hasActuatedPlan && input.expected);

  const atMs = mayActNow ? Math.min(at + COMMAND_LEAD_MS, last.untilMs) : last.untilMs;
  const outlook = { intersection, times: last.times, atMs };
  // Fixed control serves every group in turn, whatever the sensors report.
  const served = intersection.control === 'fixed' ? { ...input, expected: null } : input;
  const latest = activePreemption(calls, at) ? undefined : computeLatestStarts(served, last, at);
  const postponed = findPostponedStarts(input, at);

  /** A green ends before any group that conflicts with it must start. */
  const findLatestEndMs = ({ id }: GroupTiming): number | null => {
    const blockedMs = (blockingGroupsOf(intersection).get(id) ?? []).flatMap(
      (other) => latest?.get(other.id) ?? [],
    );
    return blockedMs.length > 0 ? Math.min(...blockedMs) : null;
  };

  /** A stage change can cut a walk short, and a walk lasts until its turns have started. */
  const boundWalk = (timing: GroupTiming, untilMs: number): Bounds => {
    const turnsMs = timingTableOf(intersection).crossings.flatMap(([turn, crossing]) => {
      const start = crossing === timing.id ? postponed.get(turn) : undefined;
      return start && start.fromMs <= untilMs ? start.latestMs + TIMER_MARGIN_MS : [];
    });
    const isCancellable = untilMs - timing.flashingMs > at && lampIn(last.stage, timing.id);
    const mayBeActuated =
      input.sensorMode || input.keepsCycle || (input.hasFreePlan && input.expected);
    const mayRest = isCancellable && mayBeActuated && canRestInWalk(intersection, timing);
    return {
      earliestMs: Math.min(untilMs, computeEarliestEndMs(outlook, timing)),
      latestMs: mayRest ? findLatestEndMs(timing) : Math.max(untilMs, ...turnsMs),
    };
  };

  const boundScheduled = (timing: GroupTiming, { lamp, untilMs }: LampStep): Bounds => {
    if (lamp === 'amber' || untilMs <= at) return { earliestMs: untilMs, latestMs: untilMs };
    if (timing.isCrossing && isGreen(lamp)) return boundWalk(timing, untilMs);
    const start = postponed.get(timing.id);
    const delayMs = start && untilMs >= start.noticeMs ? start.latestMs - start.fromMs : 0;
    return { earliestMs: untilMs, latestMs: untilMs + delayMs };
  };

  return (timing, step) => {
    if (Number.isFinite(step.untilMs)) return boundScheduled(timing, step);
    if (step.lamp === 'red') {
      const startMs = latest?.get(timing.id);
      return {
        earliestMs: computeEarliestStartMs(outlook, timing) - timing.redAmberMs,
        latestMs: startMs ?? null,
      };
    }

    const fixedMs =
      latest && intersection.control === 'fixed' && !input.program
        ? computeFixedLatestEndMs(input, { group: timing.id, lamp: step.lamp, last }, latest)
        : Infinity;
    const latestMs = Math.min(findLatestEndMs(timing) ?? Infinity, fixedMs);
    return {
      earliestMs: Math.min(
        computeEarliestEndMs(outlook, timing),
        computeEarliestSwitchMs(outlook, timing, step),
      ),
      latestMs: Number.isFinite(latestMs) ? latestMs : null,
    };
  };
};

/** Finds the starts that can still be postponed for vehicles inside the intersection. */
const findPostponedStarts = (input: ForecastInput, at: number) => {
  const { intersection, current, next, expected } = input;
  const starts = new Map<string, { noticeMs: number; fromMs: number; latestMs: number }>();
  const isProgram = next?.step !== undefined && next.call === undefined;
  const remainingMs = GREEN_DELAY_MS_MAX - (next?.postponedMs ?? 0);
  if (!current || !next || !expected || isProgram || remainingMs <= 0) return starts;
  const postponedMs = next.fromMs + remainingMs;
  const deadlines = findDeadlines(input, current.times, at);
  for (const { id, isCrossing, redAmberMs } of timingTableOf(intersection).groups.values()) {
    const fromMs = openGreenOf(next.times, id)?.fromMs;
    if (fromMs === undefined || isCrossing) continue;
    const isSwitch = next.times[id]?.at(-2)?.untilMs === fromMs;
    const noticeMs = isSwitch ? fromMs : fromMs - redAmberMs;
    const deadlineMs = deadlines.find(({ group }) => group === id)?.atMs ?? Infinity;
    const latestMs = Math.max(fromMs, Math.min(postponedMs, deadlineMs));
    if (noticeMs > at) starts.set(id, { noticeMs, fromMs, latestMs });
  }
  return starts;
};

const allStagesOf = ({ stages, adaptiveStages = [] }: Intersection) => [
  ...stages,
  ...adaptiveStages,
];

/** Sensor control cancels the end of a walk that rests, or that has no vehicles beside it. */
const canRestInWalk = (intersection: Intersection, { id, group }: GroupTiming): boolean => {
  const roads = intersection.groups.filter(({ kind, onCall }) => kind !== 'pedestrian' && !onCall);
  const isExclusive = (stage: Stage) => !roads.some((road) => lampIn(stage, road.id));
  return (
    restsInWalk(intersection, group) ||
    allStagesOf(intersection).some((stage) => lampIn(stage, id) && isExclusive(stage))
  );
};

/**
 * Returns the earliest time at which a green can change between protected and permissive. Such a
 * change has no amber, and does not wait for the minimum green.
 */
const computeEarliestSwitchMs = (
  outlook: Outlook,
  { id }: GroupTiming,
  { lamp, fromMs }: LampStep,
): number => {
  const { intersection, atMs } = outlook;
  const stages = allStagesOf(intersection).filter((stage) => (lampIn(stage, id) ?? lamp) !== lamp);
  if (stages.length === 0) return Infinity;
  if (lamp === 'green') return Math.max(atMs, fromMs);
  const { groups, conflicts } = timingTableOf(intersection);
  const clearedMs = [...groups.values()]
    .filter((other) => !other.isCrossing && conflicts.yields(id, other.id))
    .filter((other) => !stages.some((stage) => lampIn(stage, other.id)))
    .map((other) => computeEarliestEndMs(outlook, other) + (other.intergreensMs.get(id) ?? 0));
  return Math.max(atMs, fromMs, ...clearedMs);
};
