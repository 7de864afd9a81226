/**
 * Chooses the stage under actuated coordination, by the rules of a NEMA controller (NTCIP 1202):
 *
 * - A coordinated group stays green until its yield point, and is served in every cycle.
 * - Any other group stays green while vehicles extend it, at most until its force-off. It is served
 *   only if it has a call and its minimum green still fits into its window.
 * - The rings advance as `ring-choice.ts` describes.
 * - A green that runs out of turn, only because its stage contains it, counts as a late green of its
 *   previous window. It neither advances the cycle nor makes a stage preferable.
 *
 * The choice depends only on the time, the calls and each group's last green. After a preemption, a
 * long crossing or a change of plan, the windows that no longer fit are skipped, and the coordinated
 * groups dwell until their yield point. No separate transition mode is needed.
 */

import type { Stage } from '../../../../protocol/district/district.ts';
import { forceOff, GAP_OUT, MAX_OUT } from '../../intersection-model/green-reasons.ts';
import {
  type GreenEnd,
  type GreenTime,
  hasGreenAfter,
  lampIn,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import type { GreenHold } from '../../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import { EARLY_END_S } from '../../intersection-model/tuning.ts';
import {
  areCompatible,
  lastOpenedWindow,
  nextWindow,
  type PlannedGroup,
  type PlannedPhase,
  type Window,
} from './plan-windows.ts';
import {
  advanceRings,
  findEnd,
  findFollowingWindow,
  findHold,
  isBeyondBarrier,
  isOnlyPermitted,
  type LitTurn,
  type RingDemand,
  type RingSituation,
  servingGreenOf,
  type Turn,
} from './ring-choice.ts';

/** Tolerance for comparing a time with the plan, because cycle time is corrected now and then. */
const TOLERANCE_MS = 300;
/** An earlier gap-out was the planner's, before the signal began to keep its cycle. */
const EARLY_YIELD_MS_MAX = (EARLY_END_S.coordinated + 1) * 1000;

/** How fixed, actuated or adaptive control times the greens within their windows. */
export interface GreenTimers extends Pick<RingDemand, 'isExtended'> {
  /** True if a green gaps out, although its force-off has yet to come. */
  readonly hasGap: (phase: PlannedPhase, window: Window) => boolean;
  /** True if a walk that would interrupt a green waits for the next one. */
  readonly defersLateWalks: boolean;
  /** True if a phase may use the time that earlier ones have left. */
  readonly hasFixedForceOff: (phase: PlannedPhase) => boolean;
  /** Returns the limit of a green that is not coordinated, besides its force-off. */
  readonly maxGreenMs: (phase: PlannedPhase) => number;
}

/** The demand of each signal group. */
export interface Demand extends RingDemand, GreenTimers {
  /** True if a transit vehicle is waiting for the group's green to end. */
  readonly isCutShort: (group: PlannedGroup) => boolean;
  /** Returns the latest start of the group that keeps the waiting limit. */
  readonly deadlineMs: (group: PlannedGroup) => number;
}

export interface Situation extends RingSituation {
  readonly demand: Demand;
}

interface TimedTurn extends LitTurn {
  /** Planned start of the following stage, if the group runs until its force-off. */
  readonly followedAtMs: number | undefined;
}

export interface WindowChoice {
  readonly stage: Stage;
  /** The signal groups that the stage was chosen for. */
  readonly served: readonly string[];
  /** Planned start of the stage, if a force-off rather than a gap causes the change. */
  readonly startMs: number | undefined;
  /** Next time at which a signal group stops holding its green. */
  readonly reviewMs: number;
  /** Why the current stage goes on until then. */
  readonly hold: GreenHold;
  /** Returns the reason for a signal group whose green the change to `stage` ends. */
  readonly endOf: (group: string) => GreenEnd;
}

export const chooseWindowStage = (situation: Situation): WindowChoice => {
  const { cycle, atMs } = situation;
  const lit = listLitTurns(situation);
  const holding = lit.filter(({ holdsUntilMs }) => holdsUntilMs > atMs);
  const waiting = cycle.phases
    .filter((group) => !holding.some((turn) => turn.group === group))
    .flatMap((group) => findWaitingTurn(situation, group, lit) ?? []);
  const { stage, served } = advanceRings(situation, {
    stages: cycle.stages,
    holding,
    waiting,
    listPossible: () => [
      ...lit.filter(({ group }) => !facesPermissiveTurn(situation, group)),
      ...cycle.phases.map((group) => findFittingTurn(situation, group)),
    ],
    expired: lit.filter(({ window }) => window.endsAlone && window.forceOffMs <= atMs),
    isEarly: ({ window }, earlier) =>
      window.startsAlone &&
      window.opensMs > atMs &&
      earlier.some((other) => other.window.fromMs < window.fromMs),
  });
  const plannedMs = [
    ...lit.flatMap(({ group, followedAtMs }) =>
      group.stages.has(stage) ? [] : (followedAtMs ?? []),
    ),
    ...served.flatMap(({ group, window }) =>
      window.startsAlone && window.opensMs <= atMs && !lit.some((turn) => turn.group === group)
        ? [window.fromMs]
        : [],
    ),
  ];
  return {
    stage,
    served: served.map(({ group }) => group.timing.id),
    startMs: plannedMs.length > 0 ? Math.max(...plannedMs) : undefined,
    reviewMs: Math.min(...holding.map(({ holdsUntilMs }) => holdsUntilMs)),
    hold: findHold(holding),
    endOf: (id) => findEnd(situation, lit, { to: stage }, id),
  };
};

/** True if a change may interrupt a green, to keep an oncoming turn out of a yellow trap. */
const facesPermissiveTurn = ({ intersection, times }: Situation, { timing }: PlannedPhase) =>
  [...timingTableOf(intersection).permitted].some(
    ([turn, rules]) =>
      openGreenOf(times, turn)?.lamp === 'greenPermissive' &&
      rules.some(({ oncoming }) => oncoming === timing.id),
  );

/** Returns the first window into which the minimum green of a signal group still fits. */
const findFittingTurn = (situation: Situation, group: PlannedPhase): Turn => {
  const endMs = estimateStartMs(situation, group) + group.timing.minGreenMs - TOLERANCE_MS;
  return { group, window: nextWindow(situation.cycle, group, 'greenUntilMs', endMs) };
};

/** Returns the window of a green that started at `startMs`. */
export const findServedWindow = (
  { cycle, times, atMs }: Pick<Situation, 'cycle' | 'times' | 'atMs'>,
  group: PlannedGroup,
  startMs: number,
): Window => {
  const opened = lastOpenedWindow(cycle, group, atMs);
  const afterMs = Math.max(startMs, findYieldedWindow({ cycle, times }, group)?.untilMs ?? startMs);
  const window = nextWindow(cycle, group, 'untilMs', afterMs + TOLERANCE_MS);
  // A green that started out of turn, for example for a preemption, must not delay a coordinated
  // group that comes first. It counts as a late green of its previous window.
  const isOutOfTurn = cycle.phases.some((other) => {
    if (!other.isCoordinated || areCompatible(group, other)) return false;
    const due = nextWindow(cycle, other, 'forceOffMs', startMs + TOLERANCE_MS);
    return due.untilMs <= window.fromMs + 1 && !hasGreenAfter(times, other.timing.id, due.fromMs);
  });
  return isOutOfTurn || opened.untilMs > window.untilMs ? opened : window;
};

/** Returns the window that a coordinated group has left early, for a gap or for a transit vehicle. */
const findYieldedWindow = (
  { cycle, times }: Pick<Situation, 'cycle' | 'times'>,
  group: PlannedGroup,
): Window | undefined => {
  if (!cycle.yieldsOnce || !group.isCoordinated) return undefined;
  const [{ end, untilMs } = {}, last] = times[group.timing.id]?.slice(-2) ?? [];
  if (!last || !untilMs || untilMs === last.fromMs) return undefined;
  const window = nextWindow(cycle, group, 'untilMs', untilMs);
  const isGap = end?.reason === GAP_OUT.reason && window.forceOffMs - untilMs < EARLY_YIELD_MS_MAX;
  return isGap || end?.rule === 'earlyGreen' ? window : undefined;
};

/**
 * Returns the phases that are green. One that is a barrier ahead of another runs out of turn, unless
 * it has started after the other's force-off, as a leading turn does if the side street has no call.
 */
const listLitTurns = (situation: Situation): TimedTurn[] => {
  const { cycle, atMs } = situation;
  const turns = cycle.phases.flatMap((group) => {
    const green = servingGreenOf(situation, group);
    return green
      ? [{ group, green, window: findServedWindow(situation, group, green.fromMs) }]
      : [];
  });
  const vehicles = turns.filter(({ group }) => !group.timing.isCrossing);
  return turns.map(({ green, ...turn }) => {
    const { group } = turn;
    const isAhead = vehicles.some(
      (other) =>
        isBeyondBarrier(cycle, turn, other) &&
        (group.isCoordinated || green.fromMs < other.window.forceOffMs),
    );
    const window = isAhead ? lastOpenedWindow(cycle, group, atMs) : turn.window;
    return timeLitTurn(situation, { group, window }, green);
  });
};

const timeLitTurn = (
  situation: Situation,
  { group, window }: Turn,
  green: GreenTime,
): TimedTurn => {
  const { isCrossing, minGreenMs, flashingMs } = group.timing;
  const minimumMs = green.sinceMs + minGreenMs - flashingMs;
  const unplanned = { group, window, followedAtMs: undefined };
  if (isCrossing) {
    const holdsUntilMs = Math.min(green.untilMs ?? minimumMs, window.forceOffMs);
    return { ...unplanned, holdsUntilMs, rule: 'walkTime', end: forceOff('plan') };
  }
  const { isCoordinated } = group;
  const hasFixedForceOff = situation.demand.hasFixedForceOff(group);
  if (situation.demand.hasGap(group, window))
    return { ...unplanned, holdsUntilMs: minimumMs, rule: 'minimumGreen', end: GAP_OUT };
  // A floating force-off moves forward with an early start, so unused time goes to the coordinated
  // groups.
  const earlyMs = isCoordinated || hasFixedForceOff ? 0 : window.fromMs - green.fromMs;
  const shiftMs = earlyMs > TOLERANCE_MS ? earlyMs : 0;
  if (situation.demand.isCutShort(group)) {
    const halfwayMs = (minimumMs + window.forceOffMs - shiftMs) / 2;
    const rule = 'earlyGreen';
    return { ...unplanned, holdsUntilMs: halfwayMs, rule, end: forceOff(rule) };
  }
  const maximumMs = green.fromMs + situation.demand.maxGreenMs(group);
  if (!isCoordinated && maximumMs < window.greenUntilMs - shiftMs - TOLERANCE_MS)
    return { ...unplanned, holdsUntilMs: maximumMs, rule: 'extension', end: MAX_OUT };
  const isRecalled = [group, ...group.overlaps].some(
    ({ timing }) => timing.group.recall === 'maximum',
  );
  return {
    group,
    window,
    // A minimum green that outlasts the force-off is kept by `transition`.
    holdsUntilMs: window.forceOffMs - shiftMs,
    followedAtMs: window.untilMs - shiftMs,
    rule: isCoordinated ? 'yieldPoint' : isRecalled ? 'maximumRecall' : 'extension',
    end: forceOff(isCoordinated ? 'yieldPoint' : 'plan'),
  };
};

/** Returns the next window in which a signal group can be served, if the group needs it. */
const findWaitingTurn = (
  situation: Situation,
  group: PlannedPhase,
  lit: readonly LitTurn[],
): Turn | undefined => {
  const { cycle, demand, times, atMs } = situation;
  const { id, isCrossing, minGreenMs } = group.timing;
  const last = lastGreenOf(times, id);
  let window = findFollowingWindow(cycle, group, { lit, afterMs: atMs });
  const startMs = estimateStartMs(situation, group);
  const following = nextWindow(cycle, group, 'untilMs', window.untilMs + 1);
  const deadlineMs = Math.min(...group.dependants.map(demand.deadlineMs));
  const isUrgent = deadlineMs < following.fromMs;
  // A crossing that is longer than its window gets a walk only at the start of the window.
  const latestStartMs = Math.max(window.fromMs, window.greenUntilMs - minGreenMs) + TOLERANCE_MS;
  const hasWalked =
    isCrossing &&
    last !== undefined &&
    nextWindow(cycle, group, 'untilMs', last.fromMs + TOLERANCE_MS).untilMs >= window.untilMs - 1 &&
    (!group.timing.group.onCall || window.greenUntilMs - minGreenMs < startMs);
  const fits =
    group.isCoordinated || (isUrgent && isCrossing)
      ? startMs <= Math.max(window.forceOffMs, latestStartMs)
      : startMs <= latestStartMs;
  // A walk that starts late interrupts the turns that yield to it, and with them their oncoming
  // traffic. It therefore waits for the start of a window.
  const waitsForWindow = !isUrgent && wouldInterruptTurn(situation, id);
  const isLate = waitsForWindow && (demand.defersLateWalks || atMs > window.fromMs + TOLERANCE_MS);
  if (!fits || hasWalked || isLate) window = following;
  if (waitsForWindow && window.opensMs > atMs) return undefined;
  const isDue = deadlineMs < nextWindow(cycle, group, 'untilMs', window.untilMs + 1).fromMs;
  const isCalled = [group, ...group.overlaps].some(demand.isCalled);
  if (!group.isCoordinated && !isCalled && !isDue) return undefined;
  // A leading turn that has a permissive green waits for the side street (backup prevention).
  const wouldBackUp =
    lit.some((turn) => turn.group.isCoordinated) &&
    isOnlyPermitted(situation, group) &&
    !window.followsPermissive &&
    window.opensMs > atMs;
  return wouldBackUp ? undefined : { group, window };
};

/** True if a turn that yields to a crossing has a permissive green. */
const wouldInterruptTurn = ({ intersection, times }: Situation, id: string): boolean =>
  timingTableOf(intersection).crossings.some(
    ([turn, crossing]) => crossing === id && openGreenOf(times, turn)?.lamp === 'greenPermissive',
  );

/** Returns the earliest start of a signal group if all conflicting greens ended now. */
const estimateStartMs = ({ intersection, times, atMs }: Situation, group: PlannedGroup): number => {
  const startsMs = [...timingTableOf(intersection).groups.values()].flatMap((other) => {
    const [last, waitMs] = [lastGreenOf(times, other.id), other.intergreensMs.get(group.timing.id)];
    if (!last || waitMs === undefined) return [];
    if (last.untilMs !== null) return [last.untilMs + waitMs];
    const canStay = [...group.stages].some((stage) => lampIn(stage, other.id) === last.lamp);
    return canStay ? [] : [Math.max(atMs, last.sinceMs + other.minGreenMs) + waitMs];
  });
  return Math.max(atMs, ...startsMs);
};
