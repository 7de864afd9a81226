/**
 * Chooses the stage of a free signal with rings, by the rules of a NEMA controller (NTCIP 1202):
 *
 * - A phase stays green while vehicles extend it, at most for its maximum green from the first
 *   conflicting call. Without such a call it rests.
 * - The rings advance as `ring-choice.ts` describes. No clock gives their position in the cycle, so
 *   it follows from the phases that are green.
 * - A leading turn that has its permissive green waits for the side street (backup prevention).
 * - A phase without a call is not skipped once half of its waiting limit has run. Otherwise the limit
 *   would often serve it out of turn, and cut another green short. A quiet signal has no green to cut.
 *
 * The maximum greens and the waiting limit bound every wait, so a long wait ends no extension.
 * Departures: it lifts the backup prevention. With `pedestrianPriority`, that of a crossing does end
 * the extensions of all conflicting phases but the arrows of opposed turns.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Group, Stage } from '../../../../protocol/district/district.ts';
import { type EndOf, forceOff, MAX_OUT } from '../../intersection-model/green-reasons.ts';
import {
  type GreenTimes,
  lampIn,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import { findContinuingGroups } from '../../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import { hasArrow, isOpposedTurn } from '../../intersection-model/turn-index.ts';
import { withoutGroups } from '../../intersection-model/walks.ts';
import { MAX_WAIT_AT_RED_S } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import type { TrafficView } from '../planner/planner-input.ts';
import {
  type ActuatedChoice,
  computeRemainingMs,
  findEarlyEnd,
  listWaitingGroups,
  type Timers,
} from './actuation.ts';
import { createCallTest } from './detector-calls.ts';
import type { FreeCycle } from './free-operation.ts';
import {
  areCompatible,
  lastOpenedWindow,
  nextWindow,
  type PlannedGroup,
  type PlannedPhase,
} from './plan-windows.ts';
import {
  advanceRings,
  findEnd,
  findFollowingWindow,
  findHold,
  isBeyondBarrier,
  isOnlyPermitted,
  type LitTurn,
  type RingSituation,
  servingGreenOf,
  type Turn,
} from './ring-choice.ts';

export interface FreeSignal {
  readonly view: TrafficView;
  readonly cycle: FreeCycle;
  /** The current stage, including the crossings that have no call. */
  readonly stage: Stage;
  readonly times: GreenTimes;
  /** The earliest time at which a lamp can change. */
  readonly atMs: number;
  readonly timers: Timers;
  /** The signal groups that have used half of the waiting limit, unless the signal is quiet. */
  readonly due: readonly string[];
}

/** The turn of a phase that has a call. */
interface CalledTurn extends Turn {
  /** The phase or its overlaps, as far as they have a call. */
  readonly callers: readonly string[];
  /** True if a long wait changes how the call is served. */
  readonly hasLongWait: boolean;
}

/** Decides whether a ring advances now, and names the rule that decided. */
export const chooseFreeStage = (signal: FreeSignal): ActuatedChoice => {
  const { cycle, atMs } = signal;
  const { situation, lit, called, following } = assessPhases(signal);
  const holding = lit.filter(({ holdsUntilMs }) => holdsUntilMs > atMs);
  const waiting = called.filter(({ group }) => !holding.some((turn) => turn.group === group));
  const isPassed = ({ group, window }: Turn) =>
    waiting.some(
      (other) =>
        other.window.fromMs > window.fromMs &&
        !areCompatible(group, other.group) &&
        !servingGreenOf(situation, other.group),
    );
  // A crossing of the current stage gets no walk by staying in it, and would hold every green.
  const due = following
    .filter(({ group }) => !group.timing.isCrossing || !lampIn(signal.stage, idOf(group)))
    .filter(({ group }) => group.dependants.some((one) => signal.due.includes(idOf(one))))
    .filter(isPassed);
  // The only stage that keeps a green, such as a through overlap, may lie beyond a waiting phase.
  const skipsCall = (to: Stage) =>
    following.some(
      ({ group, window }) =>
        group.stages.has(to) &&
        !group.timing.isCrossing &&
        !servingGreenOf(situation, group) &&
        waiting.some(
          (call) => call.window.fromMs < window.fromMs && !areCompatible(group, call.group),
        ),
    );
  const { stage } = advanceRings(situation, {
    stages: cycle.stages.filter(
      (to) =>
        holding.every(({ group }) => canContinue(signal, group, to)) &&
        (to.id === signal.stage.id || !skipsCall(to)),
    ),
    holding,
    waiting: [...waiting, ...due],
    listPossible: () => [...lit, ...following],
  });
  if (stage.id !== signal.stage.id)
    return { stage, rule: called.some(({ hasLongWait }) => hasLongWait) ? 'longWait' : 'call' };
  const opposed = holding.filter(({ group }) =>
    called.some((turn) => isEndedBy(signal, group, turn)),
  );
  return { stage: null, ...findHold(opposed) };
};

/** Returns the reasons for the greens that end as `rule` changes to the stage `to`. */
export const explainFreeEnds = (
  signal: FreeSignal,
  change: { readonly to: Stage; readonly rule: string },
): EndOf => {
  const { situation, lit } = assessPhases(signal);
  return (id) => findEnd(situation, lit, change, id);
};

const assessPhases = (signal: FreeSignal) => {
  const situation = describeSituation(signal);
  const { cycle } = signal;
  const { turns, positionMs } = locateGreens(signal, situation);
  const following = cycle.phases.map((group) => ({
    group,
    window: findFollowingWindow(cycle, group, { lit: turns, afterMs: positionMs }),
  }));
  const overdue = listLongWaits(signal);
  const called = following.flatMap((turn): CalledTurn[] => {
    const { group } = turn;
    const callers = [group, ...group.overlaps].filter(situation.demand.isCalled).map(idOf);
    const wouldBackUp =
      isOnlyPermitted(situation, group) && turns.some((lit) => isBeyondBarrier(cycle, turn, lit));
    const hasLongWait =
      (wouldBackUp || group.timing.isCrossing) &&
      !servingGreenOf(situation, group) &&
      callers.some((id) => overdue.includes(id));
    return callers.length > 0 && (hasLongWait || !wouldBackUp)
      ? [{ ...turn, callers, hasLongWait }]
      : [];
  });
  const lit = [
    ...turns.map((turn) => timePhase(signal, turn, called)),
    ...timeCrossings(signal, positionMs),
  ];
  return { situation, lit, called, following };
};

const idOf = ({ timing }: PlannedGroup): string => timing.id;

/** A free plan has its own maximum greens, which only the view holds. */
const timedGroupOf = ({ view }: FreeSignal, { timing }: PlannedGroup): Group =>
  view.intersection.groups.find(({ id }) => id === timing.id) ?? timing.group;

/** An overlap that is green calls no further parent, and a crossing of the stage waits for its recycle. */
const describeSituation = (signal: FreeSignal): RingSituation => {
  const { view, cycle, stage, times, atMs } = signal;
  const hasCall = createCallTest(cycle, view);
  const isServed = ({ timing: { id, isCrossing } }: PlannedGroup) =>
    isCrossing
      ? lampIn(stage, id) !== undefined
      : openGreenOf(times, id) !== undefined && !cycle.phases.some((one) => idOf(one) === id);
  const demand = {
    isCalled: (group: PlannedGroup) => hasCall(group) && !isServed(group),
    isExtended: ({ timing }: PlannedGroup) => !findEarlyEnd(view, timing.group),
  };
  return { intersection: view.intersection, cycle, demand, stage: stage.id, times, atMs };
};

/**
 * Lists the signal groups at which somebody has waited long. A zone that stays occupied seems to hold
 * one vehicle for ever, so a wait counts only from the last protected green.
 */
const listLongWaits = ({ view, times, atMs, timers }: FreeSignal): string[] => {
  const waitedMsOf = (id: string) => {
    const served = times[id]?.findLast(
      ({ lamp }) => lamp === 'green' || !hasArrow(view.intersection, id),
    );
    return Math.min(
      timers.calledMsOf(id),
      served ? atMs - (served.untilMs ?? atMs) : Number.POSITIVE_INFINITY,
    );
  };
  const { groups, pedestrianPriority } = view.intersection;
  const isFavoured = (id: string) =>
    pedestrianPriority &&
    groups.some((one) => one.id === id && one.kind === 'pedestrian' && !one.recall);
  return [
    ...listWaitingGroups(view, MAX_WAIT_AT_RED_S).filter(
      (id) => waitedMsOf(id) > MAX_WAIT_AT_RED_S * 1000,
    ),
    ...view.expected.overdue.filter(isFavoured),
  ];
};

/**
 * Places the vehicle phases that are green in the cycle. If the cycle lacks the current stage, the
 * shortest phase gives the position, and the others get their windows on its side of the barrier.
 */
const locateGreens = ({ cycle, stage }: FreeSignal, situation: RingSituation) => {
  const greens = cycle.phases.filter(
    (one) => !one.timing.isCrossing && servingGreenOf(situation, one),
  );
  const lengthMsOf = ({ windows }: PlannedGroup) =>
    sumOf(windows.map((one) => one.untilMs - one.fromMs));
  const [shortest] = greens.toSorted(
    (a, b) => a.windows.length - b.windows.length || lengthMsOf(a) - lengthMsOf(b),
  );
  const positionMs = cycle.startsMs.get(stage.id) ?? shortest?.windows[0]?.fromMs ?? 0;
  const nextTurnOf = (group: PlannedPhase): Turn => ({
    group,
    window: nextWindow(cycle, group, 'untilMs', positionMs),
  });
  const turns = greens
    .map(nextTurnOf)
    .map((turn) =>
      shortest && isBeyondBarrier(cycle, turn, nextTurnOf(shortest))
        ? { ...turn, window: lastOpenedWindow(cycle, turn.group, positionMs) }
        : turn,
    );
  return { turns, positionMs };
};

/** A permitted turn without an arrow has the maximum timer of the phase in which it runs. */
const withPhaseRecall = (signal: FreeSignal, group: PlannedPhase): Group => {
  const isOwnPhase = ({ stages }: PlannedPhase) =>
    stages.size === group.stages.size && stages.isSubsetOf(group.stages);
  const isRecalled =
    !group.isProtected &&
    signal.cycle.phases.some((one) => one.timing.group.recall === 'maximum' && isOwnPhase(one));
  const timed = timedGroupOf(signal, group);
  return isRecalled ? { ...timed, recall: 'maximum' } : timed;
};

/** A change is decided at the last sensor update before a minimum green or a clearance ends. */
const timePhase = (signal: FreeSignal, turn: Turn, called: readonly CalledTurn[]): LitTurn => {
  const { view, times, atMs, timers } = signal;
  const { group } = turn;
  const { id, minGreenMs, flashingMs } = group.timing;
  const sinceMs = lastGreenOf(times, id)?.sinceMs ?? atMs;
  const minimumMs = sinceMs + minGreenMs - flashingMs - view.expected.stepS * 1000;
  const ending = (end: LitTurn['end']) => ({
    ...turn,
    holdsUntilMs: minimumMs,
    rule: 'minimumGreen',
    end,
  });
  const timed = [group, ...group.overlaps].map((one) => timedGroupOf(signal, one));
  const [earlyEnd, ...others] = timed.map((one) => findEarlyEnd(view, one));
  if (earlyEnd && others.every(Boolean)) return ending(earlyEnd);
  const conflicting = called.filter((other) => isEndedBy(signal, group, other));
  const callers = conflicting.flatMap((other) => other.callers);
  const remainingMs = computeRemainingMs(withPhaseRecall(signal, group), callers, timers);
  if (remainingMs <= 0) return ending(MAX_OUT);
  const isArrow = group.isProtected && isOpposedTurn(view.intersection, id);
  if (!isArrow && conflicting.some((other) => other.hasLongWait && other.group.timing.isCrossing))
    return ending(forceOff('longWait'));
  const rule = timed.some(({ recall }) => recall === 'maximum') ? 'maximumRecall' : 'extension';
  return { ...turn, holdsUntilMs: atMs + remainingMs, rule, end: MAX_OUT };
};

/** A crossing holds its ring until the end of its clearance. A walk that rests ends with the change. */
const timeCrossings = ({ view, cycle, stage, times }: FreeSignal, positionMs: number): LitTurn[] =>
  cycle.phases.flatMap((group) => {
    const { id, isCrossing, minGreenMs, amberMs } = group.timing;
    const walk = isCrossing && lampIn(stage, id) ? lastGreenOf(times, id) : undefined;
    if (!walk) return [];
    const untilMs = walk.untilMs === null ? walk.sinceMs + minGreenMs : walk.untilMs + amberMs;
    const window = nextWindow(cycle, group, 'untilMs', positionMs);
    const holdsUntilMs = untilMs - view.expected.stepS * 1000;
    return { group, window, holdsUntilMs, rule: 'minimumGreen', end: forceOff('walkTime') };
  });

/** True if no stage serves a call without ending a green, or interrupting it to avoid a yellow trap. */
const isEndedBy = (signal: FreeSignal, green: PlannedPhase, { group }: Turn): boolean =>
  ![...group.stages].some((to) => canContinue(signal, green, to));

const canContinue = ({ view, stage }: FreeSignal, group: PlannedPhase, to: Stage): boolean =>
  group.stages.has(to) &&
  (group.timing.isCrossing ||
    to.id === stage.id ||
    continuingGroupsOf(view, stage, to).has(idOf(group)));

const cache = new WeakMap<Stage, Map<Stage, ReadonlySet<string>>>();

/** Returns the vehicle groups that stay green through a change that starts no walk. */
const continuingGroupsOf = ({ intersection }: TrafficView, from: Stage, to: Stage) => {
  const changes = cache.get(from) ?? new Map<Stage, ReadonlySet<string>>();
  const isCrossing = (id: string) =>
    timingTableOf(intersection).groups.get(id)?.isCrossing === true;
  const continuing =
    changes.get(to) ??
    findContinuingGroups(intersection, { from, to: withoutGroups(to, isCrossing) });
  cache.set(from, changes.set(to, continuing));
  return continuing;
};
