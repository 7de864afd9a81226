/**
 * The rules by which a NEMA controller (NTCIP 1202) advances its rings, with or without a cycle:
 *
 * - Windows are served in the order of the plan. A group may start early if everything that
 *   conflicts with it and comes before it has ended or was skipped. Groups that do not conflict
 *   advance independently, as rings do, if a stage for the combination exists.
 * - An overlap has no turn of its own. Its vehicles call and extend its parents.
 * - A ring without a call runs its through phase (dual entry), but no phase with `singleEntry`.
 *
 * `window-choice.ts` times the greens under coordination, and `free-choice.ts` in free operation.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { forceOff, GAP_OUT } from '../../intersection-model/green-reasons.ts';
import {
  type GreenEnd,
  type GreenTime,
  type GreenTimes,
  hasGreenAfter,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import type { GreenHold } from '../../intersection-model/stage-sequence.ts';
import { hasOnlyTurnLanes } from '../../intersection-model/turn-index.ts';
import {
  areCompatible,
  type Cycle,
  nextWindow,
  type PlannedGroup,
  type PlannedPhase,
  type Window,
} from './plan-windows.ts';

export interface RingDemand {
  /** True if the group is waiting for green. */
  readonly isCalled: (group: PlannedGroup) => boolean;
  /** True if vehicles extend the group's green. */
  readonly isExtended: (group: PlannedGroup) => boolean;
}

export interface RingSituation {
  readonly intersection: Intersection;
  readonly cycle: Cycle;
  readonly demand: RingDemand;
  /** Id of the current stage. */
  readonly stage: string;
  readonly times: GreenTimes;
  readonly atMs: number;
}

/** A signal group and the window in which it is served. */
export interface Turn {
  readonly group: PlannedPhase;
  readonly window: Window;
}

/** A signal group that is green. */
export interface LitTurn extends Turn {
  /** Time until which the group must stay green, given the current demand. */
  readonly holdsUntilMs: number;
  /** The rule that keeps it green until then, and the reason for its end afterwards. */
  readonly rule: string;
  readonly end: GreenEnd;
}

interface Turns {
  /** The stages to choose from. */
  readonly stages: readonly Stage[];
  /** The greens that must go on, and the turns of the other groups that need one. */
  readonly holding: readonly Turn[];
  readonly waiting: readonly Turn[];
  /** Lists the turns that would suit the groups if they ran without a call. */
  readonly listPossible: () => readonly Turn[];
  /** The greens that are to end even if they could go on. */
  readonly expired?: readonly Turn[];
  /** True if a turn must not start yet, although it could run beside those that are served. */
  readonly isEarly?: (turn: Turn, served: readonly Turn[]) => boolean;
}

/** Returns the stage that keeps the holding greens, and serves the earliest waiting turns. */
export const advanceRings = (
  situation: RingSituation,
  { stages, holding, waiting, listPossible, expired = [], isEarly }: Turns,
): { stage: Stage; served: Turn[] } => {
  let candidates = stages;
  const narrow = (matches: (stage: Stage) => boolean): boolean => {
    const isPossible = candidates.some(matches);
    if (isPossible) candidates = candidates.filter(matches);
    return isPossible;
  };
  const served = holding.filter(({ group }) => narrow((stage) => group.stages.has(stage)));
  const blocked: PlannedGroup[] = [];
  const avoided = [...expired];
  for (const turn of waiting.toSorted((a, b) => a.window.fromMs - b.window.fromMs)) {
    const { group } = turn;
    if (isEarly?.(turn, served)) avoided.push(turn);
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
  const stage =
    candidates.find(({ id }) => id === situation.stage) ??
    preferStage(situation, keepSingleEntry(situation, candidates, served), {
      served,
      possible: listPossible(),
    });
  return { stage, served };
};

/** Returns the stages that start the fewest phases with `singleEntry` without a call. */
const keepSingleEntry = (
  situation: RingSituation,
  candidates: readonly Stage[],
  served: readonly Turn[],
): Stage[] => {
  const uncalled = situation.cycle.phases.filter(
    (phase) =>
      phase.timing.group.singleEntry &&
      !servingGreenOf(situation, phase) &&
      served.every(({ group }) => group !== phase),
  );
  const countStarts = (stage: Stage) => uncalled.filter(({ stages }) => stages.has(stage)).length;
  const fewest = Math.min(...candidates.map(countStarts));
  return candidates.filter((stage) => countStarts(stage) === fewest);
};

/**
 * Returns the stage with the most through phases beside the served turns, and among those the one
 * with the longest windows.
 */
const preferStage = (
  { intersection, cycle }: RingSituation,
  candidates: readonly Stage[],
  { served, possible }: { readonly served: readonly Turn[]; readonly possible: readonly Turn[] },
): Stage => {
  const turns = possible.filter(
    (turn) =>
      !turn.group.timing.isCrossing &&
      served.every(
        (other) => !isBeyondBarrier(cycle, turn, other) && !isBeyondBarrier(cycle, other, turn),
      ),
  );
  const weighTurn = ({ group, window }: Turn) =>
    window.untilMs -
    window.fromMs +
    (hasOnlyTurnLanes(intersection, group.timing.id) ? 0 : cycle.cycleMs);
  const weigh = (stage: Stage) =>
    sumOf(turns.filter(({ group }) => group.stages.has(stage)).map(weighTurn));
  return candidates.reduce((best, stage) => (weigh(stage) > weigh(best) ? stage : best));
};

/** Returns the first window of a phase after its own green and after those that conflict with it. */
export const findFollowingWindow = (
  cycle: Cycle,
  group: PlannedPhase,
  { lit, afterMs }: { readonly lit: readonly Turn[]; readonly afterMs: number },
): Window => {
  const passedMs = lit
    .filter((turn) => turn.group === group || !areCompatible(group, turn.group))
    .map(({ window }) => window.untilMs + 1);
  return nextWindow(cycle, group, 'untilMs', Math.max(afterMs, ...passedMs));
};

/** True for a turn with an arrow that has only its permissive green now. */
export const isOnlyPermitted = (situation: RingSituation, group: PlannedGroup): boolean =>
  !servingGreenOf(situation, group) && openGreenOf(situation.times, group.timing.id) !== undefined;

/** Returns the rule of the vehicle green that stops holding first. */
export const findHold = (holding: readonly LitTurn[]): GreenHold => {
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
 * turn, gaps out only if it has no vehicles and all phases that end beside it have gapped out. Any
 * other green is forced off by `rule`.
 */
export const findEnd = (
  { cycle, demand, atMs }: RingSituation,
  lit: readonly LitTurn[],
  { to, rule = 'stageChange' }: { readonly to: Stage; readonly rule?: string },
  id: string,
): GreenEnd => {
  const own = lit.find(({ group }) => group.timing.id === id);
  if (own && (own.holdsUntilMs <= atMs || own.end === GAP_OUT)) return own.end;
  const ending = lit.filter(({ group }) => !group.timing.isCrossing && !group.stages.has(to));
  const planned = cycle.groups.find(({ timing }) => timing.id === id);
  const isEmpty = !own && planned !== undefined && !demand.isExtended(planned);
  const hasGappedOut = ending.length > 0 && ending.every(({ end }) => end === GAP_OUT);
  return isEmpty && hasGappedOut ? GAP_OUT : forceOff(rule);
};

/** True if the plan serves a group that conflicts with both after `earlier` and before `later`. */
export const isBeyondBarrier = (cycle: Cycle, later: Turn, earlier: Turn): boolean =>
  earlier.window.untilMs < later.window.fromMs &&
  cycle.phases.some(
    (other) =>
      nextWindow(cycle, other, 'untilMs', earlier.window.untilMs + 1).untilMs <=
        later.window.fromMs + 1 &&
      !areCompatible(other, earlier.group) &&
      !areCompatible(other, later.group),
  );

/** Returns the green with which a signal group is being served, if any. */
export const servingGreenOf = (
  { times, atMs }: RingSituation,
  group: PlannedGroup,
): GreenTime | undefined => {
  const { id, isCrossing } = group.timing;
  if (isCrossing) return hasGreenAfter(times, id, atMs) ? lastGreenOf(times, id) : undefined;
  const open = openGreenOf(times, id);
  return group.isProtected && open?.lamp !== 'green' ? undefined : open;
};
