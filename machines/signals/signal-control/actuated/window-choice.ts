/**
 * Chooses the stage under actuated coordination, by the rules of a NEMA controller (NTCIP 1202):
 *
 * - A coordinated group stays green until its yield point, and is served in every cycle.
 * - Any other group stays green while vehicles extend it, at most until its force-off. It is served
 *   only if it has a call and its minimum green still fits into its window.
 * - Windows are served in the order of the plan. A group may start early if everything that
 *   conflicts with it and comes before it has ended or was skipped. Groups that do not conflict
 *   advance independently, as rings do, if a stage for the combination exists.
 * - An overlap has no turn of its own. Its vehicles call and extend its parents.
 * - A green that runs out of turn, only because its stage contains it, counts as a late green of its
 *   previous window. It neither advances the cycle nor makes a stage preferable.
 *
 * The choice depends only on the time, the calls and each group's last green. After a preemption, a
 * long crossing or a change of plan, the windows that no longer fit are skipped, and the coordinated
 * groups dwell until their yield point. No separate transition mode is needed.
 */

import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { forceOff, GAP_OUT } from '../../intersection-model/green-reasons.ts';
import {
  type GreenEnd,
  type GreenTime,
  type GreenTimes,
  hasGreenAfter,
  lampIn,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import type { GreenHold } from '../../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import {
  areCompatible,
  type Cycle,
  lastOpenedWindow,
  nextWindow,
  type PlannedGroup,
  type PlannedPhase,
  type Window,
} from './plan-windows.ts';

/** Tolerance for comparing a time with the plan, because cycle time is corrected now and then. */
const TOLERANCE_MS = 300;

/** The demand of each signal group. */
export interface Demand {
  /** True if the group is waiting for green. */
  readonly isCalled: (group: PlannedGroup) => boolean;
  /** True if vehicles extend the group's green. */
  readonly isExtended: (group: PlannedGroup) => boolean;
  /** True if a transit vehicle is waiting for the group's green to end. */
  readonly isCutShort: (group: PlannedGroup) => boolean;
  /** Returns the latest start of the group that keeps the waiting limit. */
  readonly deadlineMs: (group: PlannedGroup) => number;
}

export interface Situation {
  readonly intersection: Intersection;
  readonly cycle: Cycle;
  readonly demand: Demand;
  /** Id of the current stage. */
  readonly stage: string;
  readonly times: GreenTimes;
  readonly atMs: number;
}

/** A signal group and the window in which it is served. */
interface Turn {
  readonly group: PlannedPhase;
  readonly window: Window;
}

/** A signal group that is green. */
interface LitTurn extends Turn {
  /** Time until which the group must stay green, given the current demand. */
  readonly holdsUntilMs: number;
  /** The rule that keeps it green until then, and the reason for its end afterwards. */
  readonly rule: string;
  readonly end: GreenEnd;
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
    .flatMap((group) => findWaitingTurn(situation, group, lit) ?? [])
    .sort((a, b) => a.window.fromMs - b.window.fromMs);
  let candidates = cycle.stages;
  const narrow = (matches: (stage: Stage) => boolean): boolean => {
    const isPossible = candidates.some(matches);
    if (isPossible) candidates = candidates.filter(matches);
    return isPossible;
  };
  const served: Turn[] = holding.filter(({ group }) => narrow((stage) => group.stages.has(stage)));
  const blocked: PlannedGroup[] = [];
  const avoided: Turn[] = lit.filter(({ window }) => window.endsAlone && window.forceOffMs <= atMs);
  for (const turn of waiting) {
    const { group, window } = turn;
    const isEarly =
      window.startsAlone &&
      window.opensMs > atMs &&
      served.some((other) => other.window.fromMs < window.fromMs);
    if (isEarly) avoided.push(turn);
    else if (
      blocked.every((other) => areCompatible(group, other)) &&
      narrow((stage) => group.stages.has(stage))
    )
      served.push(turn);
    else blocked.push(group);
  }
  for (const { group } of avoided) narrow((stage) => !group.stages.has(stage));
  for (const overlap of served.flatMap(({ group }) => group.overlaps))
    narrow((stage) => overlap.stages.has(stage));
  const stage = preferStage(situation, candidates, served);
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
    endOf: (id) => findEnd(situation, lit, stage, id),
  };
};

/** Returns the rule of the vehicle green that stops holding first. */
const findHold = (holding: readonly LitTurn[]): GreenHold => {
  const vehicles = holding.filter(({ group }) => !group.timing.isCrossing);
  const turns = vehicles.length > 0 ? vehicles : holding;
  const firstMs = Math.min(...turns.map(({ holdsUntilMs }) => holdsUntilMs));
  const first = turns.find(({ holdsUntilMs }) => holdsUntilMs === firstMs);
  if (!first) return { rule: 'rest' };
  const { rule } = first;
  return {
    rule,
    groups: turns.flatMap((turn) => (turn.rule === rule ? turn.group.timing.id : [])),
  };
};

/**
 * A phase ends for its own reason. A green that holds nothing, such as an overlap or a permissive
 * turn, gaps out only if it has no vehicles and all phases that end beside it have gapped out.
 */
const findEnd = (
  { cycle, demand, atMs }: Situation,
  lit: readonly LitTurn[],
  to: Stage,
  id: string,
): GreenEnd => {
  const own = lit.find(({ group }) => group.timing.id === id);
  if (own && (own.holdsUntilMs <= atMs || own.end === GAP_OUT)) return own.end;
  const ending = lit.filter(({ group }) => !group.timing.isCrossing && !group.stages.has(to));
  const planned = cycle.groups.find(({ timing }) => timing.id === id);
  const isEmpty = !own && planned !== undefined && !demand.isExtended(planned);
  const hasGappedOut = ending.length > 0 && ending.every(({ end }) => end === GAP_OUT);
  return isEmpty && hasGappedOut ? GAP_OUT : forceOff('stageChange');
};

/**
 * Prefers the current stage, and otherwise the stage whose phases have the longest windows beside
 * the served ones. A through movement without a call therefore runs beside a called one (dual entry).
 */
const preferStage = (
  situation: Situation,
  candidates: readonly Stage[],
  served: readonly Turn[],
): Stage => {
  const { cycle, stage: id } = situation;
  const current = candidates.find((stage) => stage.id === id);
  if (current) return current;
  const turns = cycle.phases
    .filter(({ timing }) => !timing.isCrossing)
    .map((group) => {
      const endMs = estimateStartMs(situation, group) + group.timing.minGreenMs - TOLERANCE_MS;
      return { group, window: nextWindow(cycle, group, 'greenUntilMs', endMs) };
    })
    .filter((turn) =>
      served.every(
        (other) => !isBeyondBarrier(cycle, turn, other) && !isBeyondBarrier(cycle, other, turn),
      ),
    );
  const weigh = (stage: Stage) =>
    turns
      .filter(({ group }) => group.stages.has(stage))
      .reduce((sum, { window }) => sum + window.untilMs - window.fromMs, 0);
  return candidates.reduce((best, stage) => (weigh(stage) > weigh(best) ? stage : best));
};

/** True if the plan serves a group that conflicts with both after `earlier` and before `later`. */
const isBeyondBarrier = (cycle: Cycle, later: Turn, earlier: Turn): boolean =>
  earlier.window.untilMs < later.window.fromMs &&
  cycle.phases.some(
    (other) =>
      nextWindow(cycle, other, 'untilMs', earlier.window.untilMs + 1).untilMs <=
        later.window.fromMs + 1 &&
      !areCompatible(other, earlier.group) &&
      !areCompatible(other, later.group),
  );

/** Returns the green with which a signal group is being served, if any. */
const servingGreenOf = ({ times, atMs }: Situation, group: PlannedGroup): GreenTime | undefined => {
  const { id, isCrossing } = group.timing;
  if (isCrossing) return hasGreenAfter(times, id, atMs) ? lastGreenOf(times, id) : undefined;
  const open = openGreenOf(times, id);
  return group.isProtected && open?.lamp !== 'green' ? undefined : open;
};

/** Returns the window of a green that started at `startMs`. */
export const findServedWindow = (
  { cycle, times, atMs }: Pick<Situation, 'cycle' | 'times' | 'atMs'>,
  group: PlannedGroup,
  startMs: number,
): Window => {
  const opened = lastOpenedWindow(cycle, group, atMs);
  const window = nextWindow(cycle, group, 'untilMs', startMs + TOLERANCE_MS);
  // A green that started out of turn, for example for a preemption, must not delay a coordinated
  // group that comes first. It counts as a late green of its previous window.
  const isOutOfTurn = cycle.phases.some((other) => {
    if (!other.isCoordinated || areCompatible(group, other)) return false;
    const due = nextWindow(cycle, other, 'forceOffMs', startMs + TOLERANCE_MS);
    return due.untilMs <= window.fromMs + 1 && !hasGreenAfter(times, other.timing.id, due.fromMs);
  });
  return isOutOfTurn || opened.untilMs > window.untilMs ? opened : window;
};

/** Returns the phases that are green. One that is a barrier ahead of another runs out of turn. */
const listLitTurns = (situation: Situation): LitTurn[] => {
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
    const isAhead = vehicles.some((other) => isBeyondBarrier(cycle, turn, other));
    const window = isAhead ? lastOpenedWindow(cycle, group, atMs) : turn.window;
    return timeLitTurn(situation, { group, window }, green);
  });
};

const timeLitTurn = (situation: Situation, { group, window }: Turn, green: GreenTime): LitTurn => {
  const { isCrossing, minGreenMs, flashingMs } = group.timing;
  const minimumMs = green.sinceMs + minGreenMs - flashingMs;
  const unplanned = { group, window, followedAtMs: undefined };
  if (isCrossing) {
    const holdsUntilMs = Math.min(green.untilMs ?? minimumMs, window.forceOffMs);
    return { ...unplanned, holdsUntilMs, rule: 'walkTime', end: forceOff('plan') };
  }
  const { isCoordinated, hasFixedForceOff } = group;
  if (!isCoordinated && ![group, ...group.overlaps].some(situation.demand.isExtended))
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
  // The window of a conflicting green, or the group's own, is the earliest point in the cycle.
  const passedMs = Math.max(
    atMs,
    ...lit
      .filter((turn) => turn.group === group || !areCompatible(group, turn.group))
      .map(({ window }) => window.untilMs + 1),
  );
  let window = nextWindow(cycle, group, 'untilMs', passedMs);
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
  const isLate = waitsForWindow && atMs > window.fromMs + TOLERANCE_MS;
  if (!fits || hasWalked || isLate) window = following;
  if (waitsForWindow && window.opensMs > atMs) return undefined;
  const isDue = deadlineMs < nextWindow(cycle, group, 'untilMs', window.untilMs + 1).fromMs;
  const isCalled = [group, ...group.overlaps].some(demand.isCalled);
  if (!group.isCoordinated && !isCalled && !isDue) return undefined;
  // A leading turn that has a permissive green waits for the side street (backup prevention).
  const wouldBackUp =
    lit.some((turn) => turn.group.isCoordinated) &&
    !servingGreenOf(situation, group) &&
    openGreenOf(times, id) !== undefined &&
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
