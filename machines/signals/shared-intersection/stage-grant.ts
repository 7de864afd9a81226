/**
 * Computes the right-of-way leases that start or extend one stage of a shared intersection. Pure
 * helper functions for `next-grant.ts`, which chooses the stage.
 *
 * The greens start as `transition.ts` times them. All starts are then delayed by the same amount,
 * until every conflicting lease has expired on every clock, which keeps the leading intervals. Any
 * command may be the last that the nodes receive, so each one is safe on its own: every green has
 * its minimum, and no permissive turn ends before its oncoming green.
 */

import type { Group, Stage } from '../../../protocol/district/district.ts';
import type { Grant, RightOfWay } from '../../../protocol/district/log/right-of-way.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { findEndingGroups } from '../intersection-model/ending-groups.ts';
import { type GreenTimes, openGreenOf } from '../intersection-model/green-times.ts';
import { minGreenMs } from '../intersection-model/stage-sequence.ts';
import { transition } from '../intersection-model/transition.ts';
import {
  COMMIT_ALLOWANCE_MS,
  chooseUniqueDelayMs,
  computeConflictClearMs,
  computeGreenLimitMs,
  computeNextGreenStartMs,
  createGrantCommand,
  findLatestLease,
  findUsableGroups,
  type GrantCommand,
  type GrantInput,
  greenKindOf,
  isExtendable,
  LATE_MS,
  MIN_LEAD_TIME_MS,
  minLookaheadMs,
  oncomingOf,
  redAmberMs,
  tailMs,
} from './grant.ts';
import type { StageSpan } from './stage-cycle.ts';

/**
 * The leader schedules a stage's green in increments of this many milliseconds. Longer increments
 * need fewer log entries, but make the schedule slower to adapt.
 */
const GRANT_INCREMENT_MS = 4_000;
/** Minimum time between the ends of two consecutive stages. */
const STAGE_MS_MIN = 100;

/** A green of the stage, with the start of its lease and the earliest end of the green. */
export interface StageGreen extends Pick<Grant, 'permissive' | 'fromMs'> {
  readonly group: Group;
  readonly minEndMs: number;
}

export interface StageTiming {
  /** How long before the planned end of the stage each green ends. Empty for a preemption. */
  readonly advancesMs: ReadonlyMap<string, number>;
  /** True if the stage is part of the regular sequence, which keeps its accepted yellow traps. */
  readonly keepsAcceptedTraps: boolean;
}

export interface StageRequest extends StageTiming {
  readonly stage: Stage;
  /** Returns the planned end of the stage. */
  readonly endMs: (span: StageSpan) => number;
  /** The end of the previous stage. */
  readonly fromMs: number;
  /** The id of the preemption that triggered this stage. Such a stage starts immediately. */
  readonly call?: string;
  /** The plan and the transit call that determined the stage's duration. */
  readonly by?: Pick<RightOfWay['last'], 'plan' | 'call'>;
}

/** Returns the stage with only the given signal groups. */
export const restrictStage = (stage: Stage, isKept: (group: string) => boolean): Stage => ({
  id: stage.id,
  green: stage.green.filter(isKept),
  permissive: stage.permissive?.filter(isKept) ?? [],
});

/** Returns the latest green of each signal group. Those in `open` have no end. */
const toGreenTimes = (input: GrantInput, open: ReadonlySet<string>): GreenTimes =>
  Object.fromEntries(
    input.intersection.groups.map((group) => {
      const lease = findLatestLease(input, group.id);
      if (!lease) return [group.id, []];
      const lamp = lease.permissive ? 'greenPermissive' : 'green';
      const fromMs = lease.fromMs + redAmberMs(group);
      const untilMs = open.has(group.id) ? null : lease.untilMs - tailMs(group);
      return [group.id, [{ lamp, fromMs, untilMs, sinceMs: fromMs }]];
    }),
  );

/**
 * Removes from `continuing` the oncoming greens of permitted turns that do not continue. Unlike a
 * single node, the leader never holds a flashing yellow arrow instead, because the turn may be
 * ending for lack of a working node.
 */
const withoutTrappingGreens = (
  input: GrantInput,
  continuing: readonly string[],
  timing: StageTiming,
): Set<string> => {
  const kept = new Set(continuing);
  const ending = new Set(input.intersection.groups.filter(({ id }) => !kept.has(id)));
  // The iteration also visits the signal groups that it adds.
  for (const turn of ending) {
    const lease = findLatestLease(input, turn.id);
    if (!lease) continue;
    const trapping = oncomingOf(input.intersection, lease, timing);
    for (const oncoming of input.intersection.groups) {
      if (!kept.has(oncoming.id) || !trapping.includes(oncoming.id)) continue;
      const fromMs = Math.max(input.view.nowMs, findLatestLease(input, oncoming.id)?.fromMs ?? 0);
      if (lease.untilMs - tailMs(turn) <= fromMs) continue;
      kept.delete(oncoming.id);
      ending.add(oncoming);
    }
  }
  return kept;
};

/** Returns the signal groups whose lease is extended into the requested stage. */
const findContinuingGroups = (input: GrantInput, request: StageRequest, atMs: number) => {
  const { intersection, view, right } = input;
  const { stage, call, keepsAcceptedTraps } = request;
  const lit = intersection.groups.flatMap((group) => {
    const lease = findLatestLease(input, group.id);
    if (!lease || !isExtendable(input, lease, group)) return [];
    // The nodes release all leases that have not begun when a preemption arrives.
    const isCurrent =
      call === undefined
        ? lease.untilMs >= (right?.last.greenUntilMs ?? 0)
        : lease.fromMs <= view.nowMs;
    return isCurrent ? [lease] : [];
  });
  const times = toGreenTimes(input, new Set(lit.map(({ group }) => group)));
  const ending = findEndingGroups(intersection, times, stage, { atMs, keepsAcceptedTraps });
  // A lease cannot change between protected and permissive green.
  const continuing = lit
    .filter(({ group, permissive }) =>
      (permissive ? stage.permissive : stage.green)?.includes(group),
    )
    .flatMap(({ group }) => (ending.has(group) ? [] : [group]));
  return withoutTrappingGreens(input, continuing, request);
};

/** Returns the command that starts a stage, or undefined if the horizon is too close for it. */
export const grantStage = (input: GrantInput, request: StageRequest): GrantCommand | undefined => {
  const { view, intersection } = input;
  const { stage, call, by = {}, advancesMs } = request;
  const soonMs = call === undefined ? COMMIT_ALLOWANCE_MS : MIN_LEAD_TIME_MS;
  const atMs = Math.max(request.fromMs, view.nowMs + soonMs);
  const continuing = findContinuingGroups(input, request, atMs);
  const change = transition(intersection, toGreenTimes(input, continuing), stage, { atMs });
  const starts = intersection.groups.flatMap((group) => {
    const green = continuing.has(group.id) ? undefined : openGreenOf(change.times, group.id);
    return green ? [{ group, fromMs: green.fromMs - redAmberMs(group) }] : [];
  });
  const delayMs = computeStartDelayMs(input, stage, starts);
  const starting = starts.map(({ group, fromMs: dueMs }): StageGreen => {
    const fromMs = dueMs + delayMs;
    const minEndMs = fromMs + redAmberMs(group) + group.minGreenS * 1000 + LATE_MS;
    return { group, permissive: greenKindOf(stage, group).permissive, fromMs, minEndMs };
  });
  const extended = intersection.groups.flatMap((group): StageGreen[] => {
    const lease = continuing.has(group.id) && findLatestLease(input, group.id);
    if (!lease) return [];
    const { permissive, fromMs, untilMs } = lease;
    return [{ group, permissive, fromMs, minEndMs: untilMs - tailMs(group) }];
  });
  const startMs = change.startMs + delayMs;
  const minEndsMs = [...starting, ...extended].map(({ group, fromMs, minEndMs }) => {
    const ownMinMs = fromMs + redAmberMs(group) + group.minGreenS * 1000 + LATE_MS;
    const advanceMs =
      advancesMs.get(group.id) ?? (call === undefined ? Number.NEGATIVE_INFINITY : 0);
    return Math.min(minEndMs, ownMinMs) + advanceMs;
  });
  // Every stage takes time, or the leader would schedule stages endlessly.
  const isChanged = starting.length > 0 || hasEndingGreen(input, continuing, atMs);
  const shortestMs = isChanged ? STAGE_MS_MIN : minGreenMs(intersection, stage);
  const minEndMs = Math.max(atMs + shortestMs, ...minEndsMs);
  const plannedMs = Math.max(minEndMs, request.endMs({ startMs, minEndMs }));
  const fromMs = starting.length > 0 ? Math.min(...starting.map((one) => one.fromMs)) : atMs;
  const last = { stage: stage.id, fromMs, plannedMs, ...by, ...(call !== undefined && { call }) };
  const firstEndMs = Math.min(plannedMs, Math.max(atMs, ...starting.map((one) => one.minEndMs)));
  const greens = intersection.groups.flatMap(
    (group) => [...starting, ...extended].find((one) => one.group === group) ?? [],
  );
  return grantGreens(input, { ...last, greenUntilMs: firstEndMs }, { ...request, greens });
};

/** True if a green of the previous stage ends instead of continuing. */
const hasEndingGreen = (input: GrantInput, continuing: ReadonlySet<string>, atMs: number) =>
  input.intersection.groups.some((group) => {
    const lease = continuing.has(group.id) ? undefined : findLatestLease(input, group.id);
    return lease !== undefined && Math.abs(lease.untilMs - tailMs(group) - atMs) < STAGE_MS_MIN / 2;
  });

/** Returns the time by which all starts must be delayed until the earlier leases have expired. */
const computeStartDelayMs = (
  input: GrantInput,
  stage: Stage,
  starts: readonly Pick<StageGreen, 'group' | 'fromMs'>[],
): number => {
  const delaysMs = starts.map(({ group, fromMs }) => {
    const clearMs = computeConflictClearMs(input, greenKindOf(stage, group));
    return Math.max(clearMs, computeNextGreenStartMs(input, group)) - fromMs;
  });
  // Rounding up keeps a rounding error in the sum from placing a start just before its limit.
  const delayMs = Math.max(
    0,
    ...delaysMs.map((ms) => (Number.isInteger(ms) ? ms : Math.ceil(ms) + 1)),
  );
  return chooseUniqueDelayMs(input, starts, delayMs);
};

/**
 * Returns the greens of the most recently scheduled stage that can be extended. After a leader
 * change, a green is extended by a new lease that overlaps the previous leader's lease.
 */
export const findExtendableGreens = (
  input: GrantInput,
  stage: Stage,
  timing: StageTiming,
): StageGreen[] => {
  const { right, timescale } = input;
  const greens = findUsableGroups(input, stage).flatMap((group): StageGreen[] => {
    const lease = findLatestLease(input, group.id);
    const green = greenKindOf(stage, group);
    if (!lease || lease.released || lease.permissive !== green.permissive) return [];
    if (lease.untilMs < (right?.last.greenUntilMs ?? 0)) return [];
    const minEndMs = lease.untilMs - tailMs(group);
    const isOwnTerm = lease.term === timescale.term;
    const fromMs = Math.max(
      lease.fromMs,
      isOwnTerm ? lease.fromMs : computeConflictClearMs(input, green),
    );
    const isUsable = isExtendable(input, { ...lease, term: timescale.term, fromMs }, group);
    return isUsable && fromMs < minEndMs ? [{ ...green, group, fromMs, minEndMs }] : [];
  });
  const ids = greens.map(({ group }) => group.id);
  const continuing = withoutTrappingGreens(input, ids, timing);
  return greens.filter(({ group }) => continuing.has(group.id));
};

/**
 * Returns the command that schedules the greens of a stage as far ahead as needed, and at least
 * until `last.greenUntilMs`. Returns undefined if the horizon does not allow that.
 */
export const grantGreens = (
  input: GrantInput,
  last: GrantCommand['last'],
  { greens, ...timing }: StageTiming & { readonly greens: readonly StageGreen[] },
): GrantCommand | undefined => {
  const { view, intersection } = input;
  const plannedEndOf = ({ group }: StageGreen) =>
    last.plannedMs - Math.max(0, timing.advancesMs.get(group.id) ?? 0);
  const lookaheadEndMs =
    view.nowMs + minLookaheadMs(intersection, view.timing) + GRANT_INCREMENT_MS;
  const limitsMs = greens.flatMap((green) => {
    const limitMs = computeGreenLimitMs(input, green.group);
    return limitMs < plannedEndOf(green) ? [limitMs] : [];
  });
  const targetMs = Math.max(last.greenUntilMs, Math.min(last.plannedMs, lookaheadEndMs));
  const greenUntilMs = Math.min(targetMs, ...limitsMs);
  const ends = new Map(
    greens.map((one) => [one, Math.max(one.minEndMs, Math.min(greenUntilMs, plannedEndOf(one)))]),
  );
  // A turn can be the oncoming traffic of another turn, so each round follows one link of a chain.
  const turns = greens.flatMap((turn) => {
    const ids = oncomingOf(intersection, { ...turn, group: turn.group.id }, timing);
    return ids.length > 0
      ? { turn, oncoming: greens.filter(({ group }) => ids.includes(group.id)) }
      : [];
  });
  for (const _ of turns) {
    for (const { turn, oncoming } of turns) {
      ends.set(turn, Math.max(...[turn, ...oncoming].map((one) => ends.get(one) ?? greenUntilMs)));
    }
  }
  const fits = [...ends].every(([{ group }, endMs]) => endMs <= computeGreenLimitMs(input, group));
  if (!fits || greenUntilMs < last.greenUntilMs || greens.length === 0) return undefined;
  const grants = [...ends].map(([{ group, permissive, fromMs }, endMs]): Grant => {
    const lease = findLatestLease(input, group.id);
    // A rounding error must not shorten a lease.
    const untilMs = Math.max(
      endMs + tailMs(group),
      lease?.fromMs === fromMs ? lease.untilMs : fromMs,
    );
    return {
      group: group.id,
      permissive,
      fromMs,
      untilMs,
      ...(last.call !== undefined && { call: last.call }),
    };
  });
  return createGrantCommand(input, { ...last, greenUntilMs }, grants);
};

/** Returns the stage without the signal groups whose node cannot show them. */
export const withoutUnusable = (input: GrantInput, stage: Stage): Stage | undefined => {
  const usable = findUsableGroups(input, stage).map(({ id }) => id);
  const restricted = restrictStage(stage, (id) => usable.includes(id));
  return greenGroupsOf(restricted).length > 0 ? restricted : undefined;
};
