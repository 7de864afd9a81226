/**
 * States the optional rules that the lamp driver enforces: opposing
 * pairs, minimum reds and leading intervals. Each rule is stated as far as the existing program
 * keeps it, so that the program still runs and no control mode does worse.
 */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { computeGreenRuns, RED_S_MIN } from '../../../protocol/district/cycle-greens.ts';
import type {
  CycleGreens,
  Group,
  Intersection,
  Program,
  Stage,
} from '../../../protocol/district/district.ts';
import {
  DEFAULT_MAX_WAIT_S,
  DEFAULT_MIN_RED_S,
  findCycleGreenTraps,
  findStageTraps,
} from '../../../protocol/district/signal-rules.ts';
import { turnOf } from './lights.ts';
import { modToMs } from './program-greens.ts';
import type { GroupedLight, Pair } from './signal-groups.ts';

const LEADING_INTERVAL_S_MAX = 30;
const MAX_WAIT_S_MAX = 3600;
/** Control by sensors needs time to decide, and serves a call shortly before the waiting limit. */
const MAX_WAIT_MARGIN = 0.05;

/** Returns the pairs of `yields` in which a far-side turn crosses oncoming through traffic. */
export const findOpposingPairs = ({ light, groups, pairs }: GroupedLight): Pair[] => {
  const listLinks = (id: string, turn: ReturnType<typeof turnOf>) =>
    (groups.find((group) => group.id === id)?.signals ?? [])
      .filter(({ movements }) => movements.some((movement) => turnOf(light, movement) === turn))
      .map(({ link }) => link);
  return pairs.yields.filter(([turn, oncoming]) =>
    listLinks(turn, 'farSide').some((a) =>
      listLinks(oncoming, 'straight').some((b) => light.relation(a, b).isOncoming),
    ),
  );
};

/** Returns the opposing pairs for which the program contains a yellow trap. */
export const findExistingTraps = (
  opposing: readonly Pair[],
  stages: readonly Stage[],
  { steps, timetable }: Program,
): Pair[] => {
  const order = steps.flatMap(({ stage }) => stages.filter(({ id }) => id === stage));
  const traps = timetable
    ? findCycleGreenTraps(opposing, timetable)
    : findStageTraps(opposing, order);
  return opposing.filter((pair) => traps.includes(pair));
};

/**
 * Adds the minimum red and the leading interval that the green intervals keep to each signal group.
 */
export const withStatedRules = (
  { groups, yields }: Pick<Intersection, 'groups' | 'yields'>,
  timetable: CycleGreens,
): Group[] =>
  groups.map(({ movements, ...group }) => {
    const turns = groups.filter(({ id }) => yields.some(([a, b]) => a === id && b === group.id));
    const leadingIntervalS =
      group.kind === 'pedestrian' ? findLeadingIntervalS(group, turns, timetable) : undefined;
    const redsS = listWaitsS(group, timetable).map(({ redS }) => redS);
    return {
      ...group,
      minRedS: Math.max(RED_S_MIN, Math.min(DEFAULT_MIN_RED_S, ...redsS)),
      ...(leadingIntervalS !== undefined && { leadingIntervalS }),
      ...(movements && { movements }),
    };
  });

/** Returns a waiting limit if the program's longest wait and a margin exceed the default limit. */
export const findMaxWait = (
  groups: readonly Group[],
  timetable: CycleGreens,
): Pick<Intersection, 'maxWaitS'> => {
  const waitsS = groups.flatMap((group) => listWaitsS(group, timetable).map(({ waitS }) => waitS));
  const neededS = roundToMs(Math.max(0, ...waitsS) * (1 + MAX_WAIT_MARGIN));
  const maxWaitS = Math.min(Math.ceil(neededS), MAX_WAIT_S_MAX);
  return maxWaitS > DEFAULT_MAX_WAIT_S ? { maxWaitS } : {};
};

/** Returns the time before each green since the previous green, and the red within that time. */
const listWaitsS = (group: Group, timetable: CycleGreens) =>
  computeGreenRuns(timetable, group).flatMap((run, k, runs) => {
    const before = runs.at(k - 1) ?? run;
    const waitS = modToMs(run.fromS - before.untilS, timetable.cycleS);
    return run.isEndless ? [] : [{ waitS, redS: roundToMs(waitS - before.amberS - run.redAmberS) }];
  });

/**
 * Returns the shortest time from the start of walk to the start of a yielding turn within that
 * walk. Returns undefined if no turn yields, or if a walk starts while a turn is green or amber.
 */
const findLeadingIntervalS = (
  crossing: Group,
  turns: readonly Group[],
  timetable: CycleGreens,
): number | undefined => {
  const { cycleS } = timetable;
  const greens = turns.flatMap((turn) => computeGreenRuns(timetable, turn));
  const starts = computeGreenRuns(timetable, crossing).flatMap((walk) =>
    greens.map((green) => {
      const leadS = modToMs(green.fromS - walk.fromS, cycleS);
      const isLit = leadS > 0 && cycleS - leadS < green.untilS + green.amberS - green.fromS;
      return {
        leadS,
        isLate: walk.isEndless || green.isEndless || isLit,
        isDuringWalk: leadS < walk.untilS - walk.fromS,
      };
    }),
  );
  if (starts.length === 0 || starts.some(({ isLate }) => isLate)) return undefined;
  if (!starts.some(({ isDuringWalk }) => isDuringWalk)) return 0;
  return Math.min(LEADING_INTERVAL_S_MAX, ...starts.map(({ leadS }) => leadS));
};
