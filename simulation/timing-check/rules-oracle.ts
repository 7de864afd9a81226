/**
 * An oracle for the timing rules of `docs/reference/signal-rules.md`. It reads only the lamp states
 * and the intersection. Unlike the safety checker, it also applies the rules that a file does not
 * state: the default intergreens and minimum red, derived opposing pairs, and walk before turn.
 */
import { isGreen, isOutOfService, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { adjacentPairsOf, hasPair, opposingPairsOf } from '../../protocol/district/signal-rules.ts';

export interface LampChange {
  readonly atMs: number;
  readonly lamps: Lamps;
}

export interface Interval {
  readonly fromMs: number;
  /** Infinity if the interval lasts until the end of the record. */
  readonly untilMs: number;
}

interface LampInterval extends Interval {
  readonly lamp: Lamp;
}

/** An uninterrupted green, with its protected and permissive parts. */
export interface ShownGreen extends Interval {
  readonly parts: readonly (Interval & { readonly isPermissive: boolean })[];
}

export interface OracleOptions {
  /** Error allowed in every duration, for late timers. */
  readonly toleranceMs: number;
  /** True if the traps that the file accepts may occur. */
  readonly allowsAcceptedTraps: boolean;
}

const listIntervals = (changes: readonly LampChange[], group: string): LampInterval[] =>
  changes
    .filter(({ lamps }, k) => lamps[group] !== changes[k - 1]?.lamps[group])
    .map(({ atMs, lamps }, k, all) => ({
      lamp: lamps[group] ?? 'red',
      fromMs: atMs,
      untilMs: all[k + 1]?.atMs ?? Number.POSITIVE_INFINITY,
    }));

export const listGreens = (changes: readonly LampChange[], group: string): ShownGreen[] => {
  const runs: ShownGreen['parts'][number][][] = [];
  listIntervals(changes, group).forEach(({ lamp, fromMs, untilMs }, k, all) => {
    if (!isGreen(lamp)) return;
    if (!isGreen(all[k - 1]?.lamp)) runs.push([]);
    const parts = runs.at(-1) ?? [];
    const steady = lamp === 'flashingGreen' ? parts.pop() : undefined;
    parts.push({ fromMs, isPermissive: lamp === 'greenPermissive', ...steady, untilMs });
  });
  return runs.map((parts) => ({
    parts,
    fromMs: parts[0]?.fromMs ?? 0,
    untilMs: parts.at(-1)?.untilMs ?? 0,
  }));
};

/** Returns the intergreen of two conflicting signal groups: the matrix entry, or its default. */
export const requiredIntergreenMs = ({ intergreensS }: Intersection, from: Group, to: Group) =>
  1000 *
  (intergreensS?.[from.id]?.[to.id] ?? from.amberS + from.redClearanceS + (to.redAmberS ?? 0));

export const formatTime = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

interface Observation extends OracleOptions {
  readonly intersection: Intersection;
  readonly greensOf: (group: string) => readonly ShownGreen[];
}

/** Returns a description of every broken rule. */
export const findBrokenRules = (
  intersection: Intersection,
  changes: readonly LampChange[],
  options: OracleOptions,
): string[] => {
  const { groups } = intersection;
  const greens = new Map(groups.map(({ id }) => [id, listGreens(changes, id)]));
  const greensOf = (id: string) => greens.get(id) ?? [];
  const observation = { ...options, intersection, greensOf };
  return [
    ...groups.flatMap((group) => [
      ...checkLampOrder(group, listIntervals(changes, group.id), observation),
      ...checkMinGreen(group, observation),
      ...groups.flatMap((other) => checkIntergreens(group, other, observation)),
    ]),
    ...checkMutualClearance(observation),
    ...checkFlashingAmber(intersection, changes),
    ...checkYellowTraps(observation),
    ...checkAdjacentSignals(observation),
    ...checkWalkOrder(observation),
  ];
};

/** An interval in which every signal is red, between two greens. */
export interface AllRed extends Interval {
  /** The time by which the signal groups that end the interval could have started earlier. */
  readonly excessMs: number;
}

/** Lists the all-reds of normal operation. Those of a start-up, a flash or dark are omitted. */
export const listAllReds = (
  intersection: Intersection,
  changes: readonly LampChange[],
): AllRed[] => {
  const { groups, conflicts, yields } = intersection;
  const pairs = [...conflicts, ...yields];
  const greenEndsMs = new Map<string, number>();
  const computeEarliestMs = (starting: Group): number =>
    Math.max(
      ...groups.map((other) => {
        const { id, amberS, minRedS = 1 } = other;
        const endMs = greenEndsMs.get(id) ?? Number.NEGATIVE_INFINITY;
        if (id === starting.id) return endMs + (amberS + minRedS) * 1000;
        if (!hasPair(pairs, id, starting.id) && !hasPair(pairs, starting.id, id)) return 0;
        const redAmberMs = (starting.redAmberS ?? 0) * 1000;
        return endMs + requiredIntergreenMs(intersection, other, starting) - redAmberMs;
      }),
    );
  const allReds: AllRed[] = [];
  let fromMs: number | undefined;
  for (const [k, { atMs, lamps }] of changes.entries()) {
    if (Object.values(lamps).some(isOutOfService)) greenEndsMs.clear();
    const lit = groups.filter(({ id }) => lamps[id] !== 'red');
    if (lit.length > 0 && fromMs !== undefined && greenEndsMs.size > 0) {
      const requiredMs = Math.max(fromMs, Math.min(...lit.map(computeEarliestMs)));
      allReds.push({ fromMs, untilMs: atMs, excessMs: atMs - requiredMs });
    }
    fromMs = lit.length > 0 ? undefined : (fromMs ?? atMs);
    for (const { id } of groups)
      if (isGreen(changes[k - 1]?.lamps[id]) && !isGreen(lamps[id])) greenEndsMs.set(id, atMs);
  }
  return allReds;
};

const checkLampOrder = (
  { id, amberS, redAmberS = 0, flashingGreenS = 0, minRedS = 1 }: Group,
  intervals: readonly LampInterval[],
  { intersection, toleranceMs }: Observation,
): string[] => {
  const greens: Lamp[] = ['green', 'greenPermissive'];
  const idle: Lamp[] = ['flashingRed', 'flashingAmber', 'dark'];
  const afterGreen: Lamp[] = [...greens, flashingGreenS > 0 ? 'flashingGreen' : 'amber'];
  const successors: Partial<Record<Lamp, Lamp[]>> = {
    red: [...idle, ...(redAmberS > 0 ? ['redAmber' as const] : greens)],
    redAmber: greens,
    green: afterGreen,
    greenPermissive: afterGreen,
    flashingGreen: ['amber'],
    amber: ['red'],
    ...(intersection.flashSequence && {
      flashingAmber: ['amber', 'dark'],
      dark: ['amber', 'red', ...idle],
    }),
  };
  return intervals.flatMap(({ lamp, fromMs, untilMs }, k) => {
    const next = intervals[k + 1]?.lamp;
    if (next === undefined) return [];
    if (!(successors[lamp] ?? ['red', ...idle]).includes(next))
      return [`order: ${id} changes from ${lamp} to ${next} at ${formatTime(untilMs)}`];
    const isRevert = intervals[k - 1]?.lamp === 'amber' && !idle.includes(next);
    const minimumsS: Partial<Record<Lamp, number>> = {
      amber: amberS,
      redAmber: redAmberS,
      flashingGreen: flashingGreenS,
      red: isRevert ? minRedS : 0,
    };
    return untilMs - fromMs < (minimumsS[lamp] ?? 0) * 1000 - toleranceMs
      ? [`short ${lamp}: ${id} from ${formatTime(fromMs)} to ${formatTime(untilMs)}`]
      : [];
  });
};

const checkMinGreen = ({ id, minGreenS }: Group, { greensOf, toleranceMs }: Observation) =>
  greensOf(id)
    .filter(({ fromMs, untilMs }) => untilMs - fromMs < minGreenS * 1000 - toleranceMs)
    .map(({ fromMs }) => `short green: ${id} from ${formatTime(fromMs)}`);

/** Checks every green of `second` against every earlier green of `first`, not only the last. */
const checkIntergreens = (first: Group, second: Group, observation: Observation): string[] => {
  const { intersection, greensOf, toleranceMs } = observation;
  const { conflicts, yields } = intersection;
  const pairs = [...conflicts, ...yields];
  if (!hasPair(pairs, first.id, second.id) && !hasPair(pairs, second.id, first.id)) return [];
  const conflictingParts = (id: string, other: string) =>
    greensOf(id)
      .flatMap(({ parts }) => parts)
      .filter(({ isPermissive }) => !(isPermissive && hasPair(yields, id, other)));
  const gapMs = requiredIntergreenMs(intersection, first, second) - toleranceMs;
  const earlier = conflictingParts(first.id, second.id);
  return conflictingParts(second.id, first.id)
    .filter(({ fromMs }) =>
      earlier.some((one) => one.fromMs <= fromMs && fromMs < one.untilMs + gapMs),
    )
    .map(({ fromMs }) => `intergreen: ${first.id} to ${second.id} at ${formatTime(fromMs)}`);
};

/**
 * Of two groups that yield to each other, neither starts just after the other's protected green. One
 * that a stage shows beside that green yields to all of its traffic, and may start during its amber.
 */
const checkMutualClearance = ({ intersection, greensOf, toleranceMs }: Observation): string[] =>
  intersection.yields.flatMap((pair) => {
    const [first, second] = pair.map((id) => intersection.groups.find((group) => group.id === id));
    if (!first || !second || !hasPair(intersection.yields, second.id, first.id)) return [];
    const gapMs = requiredIntergreenMs(intersection, first, second) - toleranceMs;
    const runsBeside = [...intersection.stages, ...(intersection.adaptiveStages ?? [])].some(
      ({ green, permissive }) => green.includes(first.id) && permissive?.includes(second.id),
    );
    const endsMs = greensOf(first.id)
      .flatMap(({ parts }) => (runsBeside ? parts.slice(0, -1) : parts))
      .flatMap(({ isPermissive, untilMs }) => (isPermissive ? [] : [untilMs]));
    return greensOf(second.id)
      .filter(({ fromMs }) => endsMs.some((endMs) => endMs <= fromMs && fromMs < endMs + gapMs))
      .map(({ fromMs }) => `no clearance: ${first.id} to ${second.id} at ${formatTime(fromMs)}`);
  });

/** Conflicting groups flash amber together only if one yields. */
const checkFlashingAmber = (
  { conflicts, yields, flashYields = [] }: Intersection,
  changes: readonly LampChange[],
): string[] => {
  const allowed = [...yields, ...flashYields];
  return conflicts
    .filter(([a, b]) => !hasPair(allowed, a, b) && !hasPair(allowed, b, a))
    .filter((pair) =>
      changes.some(({ lamps }) => pair.every((id) => lamps[id] === 'flashingAmber')),
    )
    .map((pair) => `conflicting flash: ${pair.join(' and ')} both flash amber`);
};

const checkYellowTraps = (observation: Observation): string[] => {
  const { intersection, greensOf, toleranceMs, allowsAcceptedTraps } = observation;
  const accepted = allowsAcceptedTraps ? (intersection.yellowTraps ?? []) : [];
  return opposingPairsOf(intersection)
    .filter(([turn, oncoming]) => !hasPair(accepted, turn, oncoming))
    .flatMap(([turn, oncoming]) =>
      greensOf(turn)
        .filter(({ parts }) => parts.at(-1)?.isPermissive)
        .filter(({ untilMs: endMs }) =>
          greensOf(oncoming).some(
            (one) => one.fromMs <= endMs && one.untilMs > endMs + toleranceMs,
          ),
        )
        .map(({ untilMs }) => `yellow trap: ${turn} facing ${oncoming} at ${formatTime(untilMs)}`),
    );
};

/** Only a flashing yellow arrow may be permissive beside its own red through signal. */
const checkAdjacentSignals = ({ intersection, greensOf, toleranceMs }: Observation): string[] =>
  adjacentPairsOf(intersection).flatMap(([turn, through]) => {
    const amberMs = (intersection.groups.find(({ id }) => id === through)?.amberS ?? 0) * 1000;
    const isCovered = ({ fromMs, untilMs }: Interval) =>
      greensOf(through).some(
        (one) =>
          one.fromMs <= fromMs + toleranceMs && untilMs <= one.untilMs + amberMs + toleranceMs,
      );
    return greensOf(turn)
      .flatMap(({ parts }) => parts)
      .filter((part) => part.isPermissive && Number.isFinite(part.untilMs) && !isCovered(part))
      .map(({ fromMs }) => `red through signal: beside ${turn} from ${formatTime(fromMs)}`);
  });

/** Walk starts no later than a turn that yields to it, and a leading interval holds the turn. */
const checkWalkOrder = ({ intersection, greensOf, toleranceMs }: Observation): string[] =>
  intersection.yields.flatMap(([turn, id]) => {
    const crossing = intersection.groups.find((group) => group.id === id);
    if (crossing?.kind !== 'pedestrian') return [];
    const leadMs = (crossing.leadingIntervalS ?? 0) * 1000;
    return greensOf(id)
      .filter(({ fromMs }) =>
        greensOf(turn).some(
          (one) => one.fromMs < fromMs + leadMs - toleranceMs && one.untilMs > fromMs,
        ),
      )
      .map(({ fromMs }) => `late walk: ${id} at ${formatTime(fromMs)} does not lead ${turn}`);
  });
