/**
 * The lamp driver's tables for the optional timing rules of an intersection: intergreens, yellow
 * traps and leading pedestrian intervals. The tables deliberately share no code with the machines,
 * except the choice of the five-section heads that repeat their through signal, and of the pairs for
 * which the district file states no rule.
 */

import { withDefaultRules } from '../../protocol/district/default-rules.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { circularPairsOf } from '../../protocol/district/shared-faces.ts';
import { commanderOf } from './command-fence.ts';
import type { Priority } from './lamp-priority.ts';

/** A permissive turn whose green must not end while the oncoming green continues. */
export interface OpposingPair {
  readonly turn: string;
  readonly oncoming: string;
  /** True if `turn` is a through group, whose every green a five-section head repeats to a turn. */
  readonly isCircular?: boolean;
}

/** A crossing whose walk must start at least `leadMs` before a turn that yields to it. */
export interface LeadingInterval {
  readonly crossing: string;
  readonly turn: string;
  readonly leadMs: number;
  /** False if different nodes command the two groups. Their sequences arrive in any order. */
  readonly hasOneCommander: boolean;
}

export interface TimingRules {
  /** Returns the entry of the intergreen matrix, or undefined if the file states none. */
  readonly intergreenMs: (ending: string, starting: string) => number | undefined;
  /** Returns the longest entry for an ending signal group, or 0 if it has none. */
  readonly longestIntergreenMs: (ending: string) => number;
  /**
   * Omits accepted traps, and pairs that different nodes command: a driver must not hold a turn
   * beyond its lease because of another node's green.
   */
  readonly opposing: readonly OpposingPair[];
  /**
   * The vehicles that yield to vehicles, if the file has no `opposing`. Such a turn waits only for
   * an oncoming green that is overdue, so that a late timer does not trap it.
   */
  readonly unstatedOpposing: readonly OpposingPair[];
  /** The pairs of `opposing` again, for the circular greens of shared faces. */
  readonly circular: readonly OpposingPair[];
  readonly leadingIntervals: readonly LeadingInterval[];
}

export const createTimingRules = (intersection: Intersection): TimingRules => {
  const { yields, intergreensS = {} } = intersection;
  const { groups, opposing = [], yellowTraps = [] } = withDefaultRules(intersection);
  const matrix = new Map(
    Object.entries(intergreensS).map(([ending, row]) => [
      ending,
      new Map(Object.entries(row).map(([starting, seconds]) => [starting, seconds * 1000])),
    ]),
  );
  const hasOneCommander = (a: string, b: string) =>
    commanderOf(intersection, a) === commanderOf(intersection, b);
  const isVehicle = (id: string) => groups.some((one) => one.id === id && one.kind === 'vehicle');
  const enforced = opposing
    .filter(([turn, oncoming]) => !yellowTraps.some(([a, b]) => a === turn && b === oncoming))
    .filter(([turn, oncoming]) => hasOneCommander(turn, oncoming));
  const unstated = (intersection.opposing || intersection.nodes ? [] : yields).filter((pair) =>
    pair.every(isVehicle),
  );
  const listCircular = (pairs: typeof enforced) =>
    circularPairsOf(intersection, pairs).map(([turn, oncoming]) => ({
      turn,
      oncoming,
      isCircular: true,
    }));
  return {
    intergreenMs: (ending, starting) => matrix.get(ending)?.get(starting),
    longestIntergreenMs: (ending) => Math.max(0, ...(matrix.get(ending)?.values() ?? [])),
    opposing: enforced.map(([turn, oncoming]) => ({ turn, oncoming })),
    unstatedOpposing: [
      ...unstated.map(([turn, oncoming]) => ({ turn, oncoming })),
      ...listCircular(unstated),
    ],
    circular: listCircular(enforced),
    leadingIntervals: yields.flatMap(([turn, crossing]) => {
      const leadS = groups.find(({ id }) => id === crossing)?.leadingIntervalS;
      const isWalk = groups.some(({ id, kind }) => id === turn && kind === 'pedestrian');
      if (leadS === undefined || isWalk) return [];
      const leadMs = leadS * 1000;
      return [{ crossing, turn, leadMs, hasOneCommander: hasOneCommander(turn, crossing) }];
    }),
  };
};

/** Returns the times of a signal group in milliseconds. A time that is not stated is 0. */
export const durationsOf = (group: Group) => ({
  minGreenMs: group.minGreenS * 1000,
  flashingGreenMs: (group.flashingGreenS ?? 0) * 1000,
  amberMs: group.amberS * 1000,
  redClearanceMs: group.redClearanceS * 1000,
  minRedMs: (group.minRedS ?? 0) * 1000,
  redAmberMs: (group.redAmberS ?? 0) * 1000,
});

/** Returns the amber that must follow a green with this priority. */
export const amberMsOf = (
  { amberS, permissiveAmberS = amberS }: Group,
  priority: Priority,
): number => (priority === 'yielding' ? permissiveAmberS : amberS) * 1000;

/** Returns the time from the end of a green until every conflicting group may start. */
const computeLongestClearanceMs = (rules: TimingRules, group: Group): number =>
  Math.max(
    ((group.permissiveAmberS ?? group.amberS) + group.redClearanceS) * 1000,
    rules.longestIntergreenMs(group.id),
  );

/**
 * Returns how long a driver shows all-red when the previous lamp states are unknown: long enough
 * for every vehicle to clear the junction.
 */
export const computeStartUpRedMs = (intersection: Intersection): number => {
  const rules = createTimingRules(intersection);
  return Math.max(
    (intersection.flashSequence?.exitRedS ?? 0) * 1000,
    ...intersection.groups.map((group) => computeLongestClearanceMs(rules, group)),
  );
};

/** Returns how long all signals stay red when a driver changes from or to this description. */
export const computeChangeoverRedMs = (intersection: Intersection): number =>
  Math.max(
    computeStartUpRedMs(intersection),
    ...intersection.groups.map((group) => durationsOf(group).minRedMs),
  );

/**
 * Returns the maximum time that a lamp driver needs to shut down: a red-amber, a minimum green and
 * the longest clearance. Vehicles wait for each other's minimum greens.
 */
export const computeMaxShutdownMs = (intersection: Intersection): number => {
  const { groups } = intersection;
  const rules = createTimingRules(intersection);
  const shortestGreenMs = ({ minGreenS, flashingGreenS = 0, redAmberS = 0 }: Group) =>
    (redAmberS + Math.max(minGreenS, flashingGreenS)) * 1000;
  return Math.max(
    (intersection.flashSequence?.exitAmberS ?? 0) * 1000,
    ...groups.map((group) => {
      const awaited = group.kind === 'pedestrian' ? [group] : groups;
      return Math.max(...awaited.map(shortestGreenMs)) + computeLongestClearanceMs(rules, group);
    }),
  );
};
