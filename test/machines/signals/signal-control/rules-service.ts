/**
 * An oracle for the rules that demand a green: the waiting limit, preemption by rank, and no
 * fail-safe flashing while the node and its driver work.
 */
import { isFlashing } from '../../../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import {
  formatTime,
  listGreens,
  requiredIntergreenMs,
} from '../../../../simulation/timing-check/rules-oracle.ts';
import type { RandomRun, Second } from './random-run.ts';

/** Covers the sampling of calls once per second, and late timers. */
const TOLERANCE_MS = 1500;
/** Covers the lead time of a sequence, and a green that waits for a vehicle to clear. */
const REACTION_MS = 10_000;

/** Returns the longest time in which any green can start, run its minimum and clear. */
const longestServiceMs = (intersection: Intersection): number => {
  const { groups } = intersection;
  const longest = (of: (group: Group) => number) => Math.max(...groups.map(of));
  const clearMs = (group: Group) =>
    Math.max(
      1000 * (group.amberS + (group.minRedS ?? 1) + (group.redAmberS ?? 0)),
      longest((other) => requiredIntergreenMs(intersection, group, other)),
    );
  return (
    1000 * longest(({ leadingIntervalS = 0 }) => leadingIntervalS) +
    1000 * longest(({ minGreenS }) => minGreenS) +
    longest(clearMs)
  );
};

export const findMissingService = (run: RandomRun): string[] => [
  ...run.intersection.groups.flatMap((group) => checkWaitingLimit(run, group)),
  ...checkPreemptions(run),
  ...checkFlashing(run),
];

const isSuspended = ({ isOutOfService, hasManualStage, preempted }: Second) =>
  isOutOfService || hasManualStage || preempted.length > 0;

/**
 * A wait counts from the call, or from the end of the last suspension if that is later. An outage
 * suspends the limit until the first stage after it.
 */
const checkWaitingLimit = ({ intersection, cabinet, seconds }: RandomRun, group: Group) => {
  const { id, onCall } = group;
  // The checker of journals judges whether a group with `skipWithoutCall` is served without a call.
  const skipWhenEmpty = group.skipWhenEmpty || group.skipWithoutCall;
  const limitMs = (intersection.maxWaitS ?? 180) * 1000 + TOLERANCE_MS;
  const greens = listGreens(cabinet.changes, id);
  let sinceMs: number | undefined;
  let startUpMs = cabinet.stages[0]?.atMs ?? 0;
  for (const second of seconds) {
    const { atMs, called, isOutOfService } = second;
    const isCalled = called.includes(id) || !(onCall || skipWhenEmpty);
    const isServed = greens.some(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs + 1);
    if (isOutOfService) startUpMs = cabinet.stages.find((stage) => stage.atMs > atMs)?.atMs ?? 0;
    // A node forgets the buttons that were pressed before it restarted.
    // The call of a group with `skipWhenEmpty` is not latched: it ends when the lane is empty.
    if (isServed || isOutOfService || (skipWhenEmpty && !isCalled)) sinceMs = undefined;
    else if (isCalled || sinceMs !== undefined)
      sinceMs = isSuspended(second) || atMs < startUpMs + 1000 ? atMs : (sinceMs ?? atMs);
    if (atMs - (sinceMs ?? atMs) > limitMs)
      return [`waiting limit: ${id} waits from ${formatTime(sinceMs ?? 0)} to ${formatTime(atMs)}`];
  }
  return [];
};

/** Once the calls of the best rank have been unchanged for long enough, one of them has green. */
const checkPreemptions = ({ intersection, cabinet, seconds }: RandomRun): string[] => {
  const boundMs = 2 * longestServiceMs(intersection) + REACTION_MS;
  const greens = new Map(
    intersection.groups.map(({ id }) => [id, listGreens(cabinet.changes, id)]),
  );
  let sinceMs = 0;
  const missed = seconds.find(({ atMs, preempted, isOutOfService }, k) => {
    const previous = seconds[k - 1];
    const hasChanged = preempted.join() !== previous?.preempted.join();
    if (hasChanged || isOutOfService || previous?.isOutOfService) sinceMs = atMs;
    const isServed = (id: string) =>
      greens.get(id)?.some(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs);
    return preempted.length > 0 && atMs - sinceMs > boundMs && !preempted.some(isServed);
  });
  return missed
    ? [`preemption: no green for ${missed.preempted} at ${formatTime(missed.atMs)}`]
    : [];
};

/** Flashing may begin after an outage has ended, when the last sequence before it runs out. */
const checkFlashing = ({ intersection, cabinet, seconds }: RandomRun): string[] =>
  cabinet.changes
    .filter(({ lamps }) => Object.values(lamps).some(isFlashing))
    .filter(({ atMs }) => {
      const fromMs = atMs - 2 * longestServiceMs(intersection) - REACTION_MS;
      const recent = seconds.filter((one) => one.atMs > fromMs && one.atMs < atMs + 1000);
      return fromMs > 0 && !recent.some(({ isOutOfService }) => isOutOfService);
    })
    .map(({ atMs }) => `flashing: without a fault at ${formatTime(atMs)}`);
