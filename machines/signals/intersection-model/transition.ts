/**
 * Times a stage change. A stage only says which signal groups are wanted; this pure function
 * computes when each group ends and starts. Every kind of control uses it.
 *
 *     end[g]   ≥ start[g] + minGreen[g]
 *     start[h] ≥ end[g] + intergreen[g][h]   for the last green of every conflicting group g
 *     start[g] ≥ end[g] + amber[g] + minRed[g] + redAmber[g]
 *     start[turn] ≥ start[crossing] + leadingInterval[crossing]
 *     end[turn]   ≥ end[oncoming]            for a permitted turn (no yellow trap)
 *     start[oncoming] ≥ end[turn] + amber    once the end of that turn is scheduled
 *     end[turn]   ≤ end[through] + amber     for a permissive turn without a flashing yellow arrow
 *     start[arrow] ≥ start[parent], end[arrow] ≤ end[parent]   for the overlaps of a plan
 *
 * Every group starts as early as these rules allow, except as `holdWalks` states. Every group then
 * ends as late as it can without delaying a start. That is why a pedestrian clearance runs during
 * the parallel vehicle green, and why phases with different clearances reach a barrier together.
 *
 * A change may begin before the previous one is complete, as the changes of two rings do.
 */
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import type { Overlap } from '../../../protocol/district/overlaps.ts';
import { statedIntergreenS } from '../../../protocol/district/signal-rules.ts';
import { type EndingOptions, findEndingGroups } from './ending-groups.ts';
import {
  type GreenLamp,
  type GreenTime,
  type GreenTimes,
  hasGreenAfter,
  lampIn,
  lastGreenOf,
  mapGreenTimes,
  openGreenOf,
  withLast,
} from './green-times.ts';
import {
  type GroupTiming,
  listOncomingGroups,
  type TimingTable,
  timingAfter,
  timingTableOf,
} from './timing-table.ts';

export interface TransitionOptions extends EndingOptions {
  /** No lamp changes before this time. */
  readonly atMs: number;
  /** The planned start of the new stage. Ending groups stay green for as long as it allows. */
  readonly startMs?: number;
  /** Time that is added to every minimum green, to allow for late timers. */
  readonly marginMs?: number;
  /** True if each green ends as early as it can, instead of as late. */
  readonly endsAtOnce?: boolean;
  /** Overlaps whose arrow is on only while a parent is green, or between two parents. */
  readonly arrows?: readonly Overlap[];
}

export interface Transition {
  readonly times: GreenTimes;
  /** Time of the first lamp change. */
  readonly beginMs: number;
  /** Time at which the new stage is green, apart from turns that a leading interval holds. */
  readonly startMs: number;
  /** The signal groups whose green ends, including those that start again. */
  readonly ending: ReadonlySet<string>;
}

/** The stage without any green. */
export const ALL_RED: Stage = { id: '', green: [] };

/** The inputs of one stage change. */
interface Change extends TransitionOptions {
  readonly intersection: Intersection;
  readonly table: TimingTable;
  readonly times: GreenTimes;
  readonly wanted: Stage;
  readonly ending: ReadonlySet<string>;
}

/** A time for each of several signal groups. */
type Instants = Map<string, number>;

/** Returns the times of all signal groups after a change to the stage `wanted`. */
export const transition = (
  intersection: Intersection,
  times: GreenTimes,
  wanted: Stage,
  options: TransitionOptions,
): Transition => {
  const table = withOverlapPairs(timingTableOf(intersection), options);
  const ending = findEndingGroups(intersection, times, wanted, options);
  const change: Change = { ...options, intersection, table, times, wanted, ending };
  const earliestEnds = computeEarliestEnds(change);
  const starts = computeStarts(change, earliestEnds);
  const lastStartMs = Math.max(options.atMs, options.startMs ?? options.atMs, ...starts.values());
  if (options.startMs === undefined) holdWalks(change, starts);
  holdTurns(change, starts);
  holdArrows(change, starts);
  const ends = options.endsAtOnce
    ? earliestEnds
    : computeLatestEnds(change, { earliestEnds, starts, lastStartMs });
  const outlasting = findOutlastingTurns(change, ends, starts);
  if (outlasting.length > 0) {
    const interrupted = [...(options.interrupted ?? []), ...outlasting];
    return transition(intersection, times, wanted, { ...options, interrupted });
  }
  const timingOf = (id: string) => table.groups.get(id) as GroupTiming;
  const clearedMs = [...ends]
    .filter(([id]) => starts.size === 0 && ending.has(id) && !timingOf(id).isCrossing)
    .map(([id, endMs]) => endMs + timingAfter(timingOf(id), lastGreenOf(times, id)).clearanceMs);
  const edgesMs = [
    ...[...ends].filter(([id]) => ending.has(id)).map(([id, ms]) => ms - timingOf(id).flashingMs),
    ...[...starts].map(([id, ms]) => ms - timingOf(id).redAmberMs),
  ];
  const isImmediate =
    edgesMs.length === 0 ||
    [...ends].some(([id, ms]) => ms < (lastGreenOf(times, id)?.untilMs ?? ms)) ||
    [...table.groups.keys()].some((id) => isLosingProtection(change, id));
  return {
    times: applyChange(change, ends, starts),
    beginMs: isImmediate ? options.atMs : Math.max(options.atMs, Math.min(...edgesMs)),
    startMs: Math.max(lastStartMs, ...clearedMs),
    ending,
  };
};

/** Makes the permissive green of each overlap depend on its through signal, as that of a left turn. */
const withOverlapPairs = (table: TimingTable, { arrows = [] }: TransitionOptions): TimingTable => {
  const pairs = arrows.flatMap(({ id, permittedBeside }) =>
    permittedBeside.map((through): [string, string] => [id, through]),
  );
  return pairs.length > 0 ? { ...table, adjacent: [...table.adjacent, ...pairs] } : table;
};

/** Returns the continuing turns that would be permissive beside a red through signal. */
const findOutlastingTurns = (change: Change, ends: Instants, starts: Instants): string[] => {
  const { table, times, ending, atMs } = change;
  const isOutlasting = ([turn, through]: readonly [string, string]) => {
    if (!openGreenOf(times, turn) || ending.has(turn)) return false;
    if (isLosingProtection(change, turn)) return (starts.get(through) ?? atMs) > atMs;
    const [protectedMs, endMs] = [starts.get(turn), ends.get(through)];
    if (protectedMs === undefined || endMs === undefined) return false;
    return protectedMs > endMs + (table.groups.get(through)?.amberMs ?? 0);
  };
  return table.adjacent.filter(isOutlasting).map(([turn]) => turn);
};

/** True if a protected green turns permissive without amber, because nothing conflicts with it. */
const isLosingProtection = ({ times, wanted, ending }: Change, id: string): boolean =>
  !ending.has(id) &&
  openGreenOf(times, id)?.lamp === 'green' &&
  lampIn(wanted, id) === 'greenPermissive';

/** Returns the earliest end of each ending green, and of each unwanted walk that is still on. */
const computeEarliestEnds = (change: Change): Instants => {
  const { table, times, wanted, ending, atMs, marginMs = 0 } = change;
  const ends: Instants = new Map();
  for (const { id, isCrossing, minGreenMs, flashingMs } of table.groups.values()) {
    const last = lastGreenOf(times, id);
    const isUnwantedWalk = isCrossing && !lampIn(wanted, id) && hasGreenAfter(times, id, atMs);
    if (!last || !(ending.has(id) || isUnwantedWalk)) continue;
    const endMs = Math.max(
      Math.max(atMs, last.fromMs) + flashingMs,
      last.sinceMs + minGreenMs + marginMs,
    );
    ends.set(id, Math.min(endMs, last.untilMs ?? endMs));
  }
  // A through green also outlasts a permissive green whose end an earlier change has scheduled.
  for (const [turn, through] of table.adjacent) {
    const permissive = times[turn]?.findLast(({ lamp }) => lamp === 'greenPermissive');
    const amberMs = table.groups.get(through)?.amberMs ?? 0;
    raise(ends, through, (permissive?.untilMs ?? atMs) - amberMs);
  }
  repeatUntilStable(findEndOrders(change), ({ first, second, slackMs }) => {
    const firstMs = ends.get(first) ?? lastGreenOf(times, first)?.untilMs ?? atMs;
    return raise(ends, second, firstMs - slackMs);
  });
  return ends;
};

/** The green of `first` may end at most `slackMs` after the green of `second`. */
interface EndOrder {
  readonly first: string;
  readonly second: string;
  readonly slackMs: number;
}

/**
 * A permitted turn ends after its oncoming green, and a permissive one before its through signal
 * turns red. An overlap's arrow ends no later than its parent.
 */
const findEndOrders = (change: Change): EndOrder[] => [
  ...[...change.ending].flatMap((second) =>
    listOncoming(change, second).map((first) => ({ first, second, slackMs: 0 })),
  ),
  ...change.table.adjacent
    .filter(([turn, through]) => isEndingPermissive(change, turn) && change.ending.has(through))
    .map(([first, second]) => {
      return { first, second, slackMs: change.table.groups.get(second)?.amberMs ?? 0 };
    }),
  ...(change.arrows ?? []).flatMap(({ id: first, parents }) =>
    parents
      .filter((second) => isEndingProtected(change, first) && isEndingProtected(change, second))
      .map((second) => ({ first, second, slackMs: 0 })),
  ),
];

const isEndingProtected = ({ ending, times }: Change, id: string): boolean =>
  ending.has(id) && openGreenOf(times, id)?.lamp === 'green';

const isEndingPermissive = ({ ending, times }: Change, id: string): boolean =>
  ending.has(id) && openGreenOf(times, id)?.lamp === 'greenPermissive';

/** Returns the signal groups whose green must not outlast the open green of `turn`. */
const listOncoming = (change: Change, turn: string): string[] =>
  listOncomingGroups(change.table, turn, openGreenOf(change.times, turn), change);

/** Sets a group's time to at least `atMs`. Returns true if the time changed. */
const raise = (instants: Instants, id: string, atMs: number): boolean => {
  const isRaised = (instants.get(id) ?? atMs) < atMs;
  if (isRaised) instants.set(id, atMs);
  return isRaised;
};

/** Applies `adjust` to all items until it changes nothing. A chain has at most all the items. */
const repeatUntilStable = <T>(items: readonly T[], adjust: (item: T) => boolean): void => {
  for (let round = 0; round < items.length; round += 1) {
    if (items.filter(adjust).length === 0) return;
  }
};

/** Returns the start of each wanted green that is not on yet, or that becomes protected. */
const computeStarts = (change: Change, ends: Instants): Instants => {
  const { table, times, wanted, ending, atMs } = change;
  const starting = [...table.groups.values()].filter(({ id, isCrossing }) => {
    const [lamp, open] = [lampIn(wanted, id), openGreenOf(times, id)];
    if (!lamp || ending.has(id)) return lamp !== undefined;
    if (open) return lamp === 'green' && open.lamp !== 'green';
    return !(isCrossing && hasGreenAfter(times, id, atMs));
  });
  const recent = listRecentEnds(change, ends);
  const starts = new Map(
    starting.map((one) => [one.id, computeEarliestStart(change, one, recent)]),
  );
  const { startMs } = change;
  if (startMs === undefined) return starts;
  // Under a plan, each ending group ends its longest intergreen before the planned start. A group
  // with a shorter intergreen may then start before the others.
  const plannedEnds = [...ending].map((id) => {
    const gaps = new Map(starting.map((one) => [one.id, gapMs(change, id, one)]));
    return { gaps, endMs: startMs - Math.max(0, ...[...gaps.values()].map((ms) => ms ?? 0)) };
  });
  for (const { id } of starting) {
    const planned = plannedEnds.flatMap(({ gaps, endMs }) => {
      const ms = gaps.get(id);
      return ms === undefined ? [] : [endMs + ms];
    });
    raise(starts, id, planned.length > 0 ? Math.max(...planned) : startMs);
  }
  return starts;
};

/** Returns the time from the end of a green to the start of `starting`, if that has to wait. */
const gapMs = (
  change: Change,
  id: string,
  starting: GroupTiming,
  green = lastGreenOf(change.times, id),
): number | undefined => {
  const ending = timingAfter(change.table.groups.get(id) as GroupTiming, green);
  if (id === starting.id) return ending.restartMs;
  const waitMs = ending.intergreensMs.get(starting.id);
  if (waitMs !== undefined) return waitMs;
  // Oncoming traffic that started before the turn is red would trap it.
  const isOncoming = listOncomingGroups(change.table, id, green, change).includes(starting.id);
  return isOncoming ? ending.amberMs : undefined;
};

/** The end of a green, or its change to the other type of green. */
interface RecentEnd {
  readonly id: string;
  readonly green: GreenTime;
  readonly isSwitch: boolean;
  readonly endMs: number;
  /** The time by which its amber is longer than usual. */
  readonly extraMs: number;
}

/** Lists the ends that can still delay a start. At a large intersection, most are too old. */
const listRecentEnds = (change: Change, ends: Instants): RecentEnd[] => {
  const { table, times, atMs } = change;
  const recent: RecentEnd[] = [];
  for (const timing of table.groups.values()) {
    const { id } = timing;
    times[id]?.forEach((green, k, greens) => {
      const isLast = k === greens.length - 1;
      const isSwitch = isLast
        ? isLosingProtection(change, id)
        : greens[k + 1]?.fromMs === green.untilMs;
      const endMs = isLast ? (ends.get(id) ?? (isSwitch ? atMs : green.untilMs)) : green.untilMs;
      const { amberMs, longestMs } = timingAfter(timing, green);
      const extraMs = Math.max(0, (green.amberMs ?? 0) - amberMs);
      if (endMs !== null && endMs + longestMs + extraMs > atMs)
        recent.push({ id, green, isSwitch, endMs, extraMs });
    });
  }
  return recent;
};

const computeEarliestStart = (
  change: Change,
  starting: GroupTiming,
  recent: readonly RecentEnd[],
): number => {
  const { times, ending, atMs } = change;
  const open = ending.has(starting.id) ? undefined : openGreenOf(times, starting.id);
  let startMs = open ? Math.max(atMs, open.fromMs) : atMs + starting.redAmberMs;
  for (const end of recent) {
    const waitMs = gapMs(change, end.id, starting, end.green);
    if (waitMs === undefined || (open && end.id === starting.id)) continue;
    const clearedMs = end.endMs + waitMs + end.extraMs;
    if (clearedMs > startMs && !mayOverlap(change, end, starting.id)) startMs = clearedMs;
  }
  return startMs;
};

/**
 * True if the end of a green does not delay the start of `starting`. That is so if the green only
 * changes its type and keeps its priority over `starting`, or if a turn starts during a pedestrian
 * clearance that was already scheduled and that it must yield to anyway.
 */
const mayOverlap = (
  { intersection, table, wanted, ending }: Change,
  { id, green, isSwitch }: { id: string; green: GreenTime; isSwitch: boolean },
  starting: string,
): boolean => {
  const isScheduledWalk =
    table.groups.get(id)?.isCrossing === true &&
    !ending.has(id) &&
    table.conflicts.yields(starting, id) &&
    statedIntergreenS(intersection, id, starting) === undefined;
  const isPermissive = lampIn(wanted, starting) === 'greenPermissive';
  const losesPriority = green.lamp === 'green' && table.conflicts.yields(id, starting);
  return (
    ((isSwitch && !losesPriority) || isScheduledWalk) &&
    table.conflicts.allows(id, green.lamp === 'greenPermissive', starting, isPermissive)
  );
};

/**
 * Holds each starting walk that would cut a vehicle green short while the change waits for the
 * clearance of a resting walk. It then starts with the last vehicle green, less its leading interval.
 */
const holdWalks = ({ table, ending }: Change, starts: Instants): void => {
  const timingOf = (id: string) => table.groups.get(id) as GroupTiming;
  const isCrossing = (id: string) => timingOf(id).isCrossing;
  if (![...ending].some(isCrossing)) return;
  const endingVehicles = [...ending].filter((id) => !isCrossing(id)).map(timingOf);
  const vehiclesMs = Math.max(...[...starts].flatMap(([id, ms]) => (isCrossing(id) ? [] : ms)));
  for (const id of [...starts.keys()].filter(isCrossing)) {
    const { leadingIntervalS = 0 } = timingOf(id).group;
    if (endingVehicles.some(({ intergreensMs }) => intergreensMs.has(id)))
      raise(starts, id, vehiclesMs - leadingIntervalS * 1000);
  }
};

/**
 * Holds each starting turn until the walks that it yields to have had their leading interval, and
 * until its adjacent through signal is green.
 */
const holdTurns = ({ table, times, wanted, atMs }: Change, starts: Instants): void => {
  for (const [turn, crossing] of table.crossings) {
    const walking = hasGreenAfter(times, crossing, atMs) ? lastGreenOf(times, crossing) : undefined;
    const walkMs = starts.get(crossing) ?? walking?.fromMs;
    const { leadingIntervalS = 0 } = table.groups.get(crossing)?.group ?? {};
    if (walkMs !== undefined) raise(starts, turn, walkMs + leadingIntervalS * 1000);
  }
  for (const [turn, through] of table.adjacent) {
    if (lampIn(wanted, turn) !== 'greenPermissive') continue;
    const throughMs = starts.get(through) ?? openGreenOf(times, through)?.fromMs;
    if (throughMs === undefined) continue;
    // The turn's red-amber must not come first, because only the through start could be cancelled.
    const [turnMs = 0, ownMs = 0] = [turn, through].map((id) => table.groups.get(id)?.redAmberMs);
    raise(starts, turn, throughMs + Math.max(0, turnMs - ownMs));
  }
};

/** Holds each starting arrow of an overlap until one of its parents is green. */
const holdArrows = ({ arrows = [], times, wanted }: Change, starts: Instants): void => {
  for (const { id, parents } of arrows) {
    const startsMs = parents
      .filter((parent) => lampIn(wanted, parent) === 'green')
      .flatMap((parent) => starts.get(parent) ?? openGreenOf(times, parent)?.fromMs ?? []);
    if (startsMs.length > 0) raise(starts, id, Math.min(...startsMs));
  }
};

/** Moves each end as late as it can be without delaying a start. */
const computeLatestEnds = (
  change: Change,
  timed: { earliestEnds: Instants; starts: Instants; lastStartMs: number },
): Instants => {
  const { table, times, wanted } = change;
  const { earliestEnds, starts, lastStartMs } = timed;
  const ends: Instants = new Map();
  for (const [id, earliestMs] of earliestEnds) {
    const last = lastGreenOf(times, id) as GreenTime;
    const { clearanceMs, amberMs } = timingAfter(table.groups.get(id) as GroupTiming, last);
    const limitsMs = [...starts].flatMap(([other, startMs]) => {
      const waitMs = gapMs(change, id, table.groups.get(other) as GroupTiming);
      if (waitMs === undefined) return [];
      if (mayOverlap(change, { id, green: last, isSwitch: false }, other)) return [];
      return [startMs - waitMs - Math.max(0, (last.amberMs ?? 0) - amberMs)];
    });
    if (last.untilMs !== null && wanted !== ALL_RED) limitsMs.push(last.untilMs);
    if (limitsMs.length === 0) limitsMs.push(lastStartMs - clearanceMs);
    ends.set(id, Math.max(earliestMs, Math.min(...limitsMs)));
  }
  repeatUntilStable(findEndOrders(change), ({ first, second, slackMs }) => {
    const latestMs = (ends.get(second) as number) + slackMs;
    const isLate = (ends.get(first) ?? latestMs) > latestMs;
    if (isLate) ends.set(first, latestMs);
    return isLate;
  });
  // A permissive turn and its oncoming traffic end together.
  for (const turn of [...change.ending].filter((id) => isEndingPermissive(change, id))) {
    const oncomingMs = listOncoming(change, turn).flatMap((id) => ends.get(id) ?? []);
    if (oncomingMs.length > 0)
      ends.set(turn, Math.max(earliestEnds.get(turn) as number, ...oncomingMs));
  }
  return ends;
};

const applyChange = (change: Change, ends: Instants, starts: Instants): GreenTimes =>
  mapGreenTimes(change.times, (greens, id) => {
    const [endMs, startMs] = [ends.get(id), starts.get(id)];
    const lamp = lampIn(change.wanted, id) as GreenLamp;
    const open = openGreenOf(change.times, id);
    if (open && isLosingProtection(change, id)) {
      const fromMs = Math.max(change.atMs, open.fromMs);
      return [...withLast(greens, { untilMs: fromMs }), { ...open, lamp, fromMs }];
    }
    const untilMs = endMs ?? (open && startMs);
    const ended = untilMs === undefined ? greens : withLast(greens, { untilMs });
    if (startMs === undefined) return ended;
    return [...ended, { lamp, fromMs: startMs, untilMs: null, sinceMs: startMs }];
  });
