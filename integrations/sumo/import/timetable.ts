/**
 * Derives the timetable of a program: the green intervals of each signal group within the cycle.
 * Network files often omit intervals that real signals need: a yellow, a red between two greens, or
 * pedestrian clearance. The import makes room for a missing interval by shortening the preceding
 * green, so the cycle length and all other greens are unchanged. A green is not shortened if the
 * red after it is long enough to hold the interval.
 */
import type { Problem } from '../../../protocol/assert.ts';
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Group, Program, Timetable } from '../../../protocol/district/district.ts';
import {
  checkTimetable,
  computeGreenRuns,
  type GreenPart,
  RED_S_MIN,
} from '../../../protocol/district/timetable.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { isYellow, type SumoProgram } from '../signal-programs.ts';
import type { CheckedPhase } from './phases.ts';
import type { GroupRelations, SignalGroup } from './signal-groups.ts';
import { lowerMinGreen, type ProgramChangeTimes, type TimingOverrides } from './signal-times.ts';

/** One green interval of a signal group in the SUMO program. */
interface GreenInterval {
  readonly group: string;
  readonly parts: readonly GreenPart[];
  /** Duration of the yellow that follows the green. */
  readonly yellowS: number;
  readonly isEndless: boolean;
  /**
   * True if the importer ends this green early. This is necessary when the SUMO program keeps a
   * protected turn green after oncoming traffic has received green.
   */
  readonly isCut?: true;
}

/** The green intervals of a program, as defined in the SUMO file. */
export interface ProgramGreens {
  readonly cycleS: number;
  readonly shown: readonly GreenInterval[];
  /**
   * Returns the time from the end of a green to the next conflicting green, or the cycle length if
   * there is none.
   */
  readonly gapS: (green: GreenInterval) => number;
}

/** Extracts the green intervals of each signal group from the phases of a SUMO program. */
export const extractGreens = (
  groups: readonly SignalGroup[],
  phases: readonly CheckedPhase[],
  pairs: GroupRelations,
): ProgramGreens => {
  const cycleS = roundToMs(phases.reduce((sum, { phase }) => sum + phase.durationS, 0));
  const table = conflictsOf(pairs);
  const intervals = groups.flatMap((group) => findGroupGreens(group, phases, cycleS));
  const starts = intervals.flatMap(({ group, parts, isEndless }) =>
    parts.flatMap(({ permissive, fromS }, k) => {
      const isStart = k === 0 ? !isEndless : !permissive && parts[k - 1]?.permissive;
      return isStart ? [{ group, permissive, atS: fromS }] : [];
    }),
  );
  /** Returns the time from `atS` until the next green that conflicts with a signal group. */
  const nextFoeS: NextFoe = (group, permissive, atS) =>
    Math.min(
      cycleS,
      ...starts.flatMap((start) =>
        start.group === group || table.allows(group, permissive, start.group, start.permissive)
          ? []
          : [mod(start.atS - atS, cycleS)],
      ),
    );
  return {
    cycleS,
    shown: intervals.flatMap((green) => splitAtLostProtection(green, cycleS, nextFoeS)),
    gapS: ({ group, parts, isCut }) => {
      const last = parts.at(-1) as GreenPart;
      return isCut ? 0 : nextFoeS(group, last.permissive, last.untilS);
    },
  };
};

/**
 * Returns a signal group's uninterrupted greens, with times relative to the start of the program.
 */
const findGroupGreens = (
  { id, signals: [first] }: SignalGroup,
  phases: readonly CheckedPhase[],
  cycleS: number,
): GreenInterval[] => {
  if (!first || phases.length === 0) return [];
  const { link } = first;
  const at = (k: number) => phases[k % phases.length] as CheckedPhase;
  const isYellowAt = (k: number) => isYellow(at(k).phase.state[link]);
  const isGreenAt = (k: number) => !isYellowAt(k) && at(k).lit.has(link);
  const numbers = phases.map((_, k) => k);
  const starts = numbers.filter((k) => isGreenAt(k) && !isGreenAt(k + phases.length - 1));
  const isEndless = starts.length === 0 && isGreenAt(0);
  return (isEndless ? [0] : starts).map((start) => {
    const parts: GreenPart[] = [];
    let atS = roundToMs(numbers.slice(0, start).reduce((sum, k) => sum + at(k).phase.durationS, 0));
    let k = start;
    for (; isGreenAt(k) && k < start + phases.length; k++) {
      const permissive = at(k).lit.get(link) === true;
      const fromS = atS;
      atS = roundToMs(atS + at(k).phase.durationS);
      const last = parts.at(-1);
      if (last?.permissive === permissive) parts.splice(-1, 1, { ...last, untilS: atS });
      else parts.push({ permissive, fromS, untilS: atS });
    }
    let yellowS = 0;
    for (; !isEndless && isYellowAt(k); k++) yellowS += at(k).phase.durationS;
    return { group: id, parts, yellowS: Math.min(yellowS, cycleS), isEndless };
  });
};

type NextFoe = (group: string, permissive: boolean, atS: number) => number;

/**
 * Splits a green interval in two if it changes from protected to permissive at the moment when a
 * conflicting green starts.
 */
const splitAtLostProtection = (
  green: GreenInterval,
  cycleS: number,
  nextFoeS: NextFoe,
): GreenInterval[] => {
  const { group, isEndless } = green;
  const parts = isEndless ? clipParts(green.parts, [0, 2 * cycleS], cycleS) : green.parts;
  const index = parts.findIndex((part, k) => part.permissive && parts[k - 1]?.permissive === false);
  const [firstPermissive, last] = [parts[index], parts.at(-1)];
  if (!firstPermissive || !last) return [green];
  const foeS = roundToMs(firstPermissive.fromS + nextFoeS(group, false, firstPermissive.fromS));
  if (foeS >= (isEndless ? firstPermissive.untilS : last.untilS)) return [green];
  const after = isEndless
    ? clipParts(parts, [foeS, foeS + cycleS], cycleS)
    : clipParts(parts, [foeS, last.untilS]);
  const rest: GreenInterval = { ...green, parts: after, isEndless: false };
  if (isEndless) return splitAtLostProtection({ ...rest, isCut: true }, cycleS, nextFoeS);
  const before = clipParts(parts, [(parts[0] as GreenPart).fromS, foeS]);
  return [
    { ...green, parts: before, yellowS: 0, isCut: true },
    ...splitAtLostProtection(rest, cycleS, nextFoeS),
  ];
};

/**
 * Clips the protected and permissive parts of a green to a time range. If `cycleS` is given, the
 * parts repeat with that period.
 */
const clipParts = (
  parts: readonly GreenPart[],
  [fromS, untilS]: readonly [number, number],
  cycleS?: number,
): GreenPart[] => {
  const shifts = cycleS === undefined ? [0] : [0, cycleS, 2 * cycleS];
  const clipped: GreenPart[] = [];
  for (const shiftS of shifts) {
    for (const part of parts) {
      const shifted = {
        ...part,
        fromS: Math.max(part.fromS + shiftS, fromS),
        untilS: Math.min(part.untilS + shiftS, untilS),
      };
      const last = clipped.at(-1);
      if (shifted.untilS <= Math.max(shifted.fromS, last?.untilS ?? 0)) continue;
      if (last?.permissive === shifted.permissive)
        clipped[clipped.length - 1] = { ...last, untilS: shifted.untilS };
      else clipped.push(shifted);
    }
  }
  return clipped;
};

/**
 * Returns a signal group's shortest yellow time and intergreen time in the program. Returns
 * undefined if the group never changes from green to another state.
 */
export const findChangeTimes = (
  { shown, gapS }: ProgramGreens,
  group: string,
): ProgramChangeTimes | undefined => {
  const greens = shown.filter((one) => one.group === group && !one.isEndless && !one.isCut);
  if (greens.length === 0) return undefined;
  return {
    yellowS: Math.min(...greens.map(({ yellowS }) => yellowS)),
    gapS: Math.min(...greens.map(gapS)),
  };
};

interface SourceProgram {
  readonly light: string;
  readonly course: ProgramGreens;
  readonly pairs: GroupRelations;
  readonly programs: readonly SumoProgram[];
}

interface TimedPrograms {
  readonly groups: Group[];
  readonly programs: readonly Program[];
}

/**
 * Adds a timetable (the green intervals within the cycle) to a traffic light's program. Any minimum
 * green time that is longer than the signal group's green intervals is reduced. No timetable is
 * added if the green intervals are too short for the timing parameters of the signal groups.
 */
export const withTimetable = (
  { light, course, pairs, programs }: SourceProgram,
  { groups, programs: [first, ...others] }: TimedPrograms,
  overrides: TimingOverrides,
): TimedPrograms & { readonly warnings: Warning[] } => {
  if (!first) return { groups, programs: [], warnings: [] };
  const leadS = first.offsetS - (programs[0]?.offsetS ?? 0);
  const timetable = buildTimetable(course, { groups, leadS, amberS: overrides.amberS });
  const timedGroups = groups.map((group) => {
    // Derive the minimum green from the program's original green intervals. Otherwise, shortening a
    // green to extend pedestrian clearance would also lower the minimum.
    const greens = overrides.asFiled
      ? computeGreenRuns(timetable, group)
      : course.shown.filter((green) => green.group === group.id).map(spanOf);
    const lengths = greens.map(({ fromS, untilS, isEndless }) =>
      isEndless ? Number.POSITIVE_INFINITY : roundToMs(untilS - fromS),
    );
    return lowerMinGreen(group, { programs, shortestS: Math.min(...lengths) }, overrides);
  });
  const [problem] = checkTimetable({ groups: timedGroups, ...pairs }, timetable);
  // Warn about deviations from the SUMO program only if the user asked to keep the program's
  // original timing.
  const messages = overrides.asFiled
    ? problem
      ? [formatTimetableProblem(problem)]
      : describeInsertedAmbers(course, groups)
    : [];
  const warnings = messages.map((message) => ({ place: `${light} program ${first.id}`, message }));
  if (problem) return { groups, programs: [first, ...others], warnings };
  return { groups: timedGroups, programs: [{ ...first, timetable }, ...others], warnings };
};

const spanOf = ({ parts, isEndless }: GreenInterval) => ({
  fromS: parts[0]?.fromS ?? 0,
  untilS: parts.at(-1)?.untilS ?? 0,
  isEndless,
});

const formatTimetableProblem = ({ message }: Problem): string =>
  `cannot be run with its exact timing because ${message}; its stages are run instead`;

/** Returns warnings for the signal groups that show amber where the SUMO program has no yellow. */
const describeInsertedAmbers = ({ shown }: ProgramGreens, groups: readonly Group[]): string[] => {
  const listGroups = (predicate: (green: GreenInterval) => boolean) =>
    groups
      .filter(
        ({ id, kind }) =>
          kind !== 'pedestrian' && shown.some((g) => g.group === id && predicate(g)),
      )
      .map(({ id }) => id)
      .join(', ');
  const cut = listGroups(({ isCut }) => isCut === true);
  const withoutYellow = listGroups(
    ({ yellowS, isCut, isEndless }) => yellowS === 0 && !isCut && !isEndless,
  );
  return [
    ...(cut
      ? [`changes ${cut} from protected to permissive without yellow; amber is inserted`]
      : []),
    ...(withoutYellow
      ? [`has no yellow after the green of ${withoutYellow}; amber is inserted`]
      : []),
  ];
};

interface TimetableOptions {
  readonly groups: readonly Group[];
  /**
   * Time from the start of the SUMO program to the start of its first stage. Green intervals are
   * measured from the start of that stage.
   */
  readonly leadS: number;
  /** The amber time for all signal groups, if the operator has set one. */
  readonly amberS?: number | undefined;
}

/** Lower limit for a green that is shortened to make room for missing clearance time. */
const GREEN_S_MIN = 1;

/**
 * Builds the program's timetable (the green intervals within the cycle), using the timing
 * parameters of the given signal groups.
 */
const buildTimetable = (
  { cycleS, shown: original, gapS }: ProgramGreens,
  { groups, leadS, amberS: amberSMax = Number.POSITIVE_INFINITY }: TimetableOptions,
): Timetable => {
  const shown = original.map((green) => ({
    ...green,
    yellowS: Math.min(green.yellowS, amberSMax),
  }));
  const greens: Timetable['greens'] = {};
  for (const group of groups) {
    const groupGreens = shown.filter((green) => green.group === group.id);
    const rows = fitGreens({ cycleS, shown, gapS }, group, groupGreens, groups).flatMap(
      ({ parts, amberS }) =>
        parts.map(({ permissive, fromS, untilS }, k) => {
          const startS = mod(fromS - leadS, cycleS);
          return {
            fromS: startS,
            untilS: roundToMs(startS + untilS - fromS),
            ...(permissive && { permissive }),
            ...(k === parts.length - 1 && amberS > group.amberS && { amberS }),
          };
        }),
    );
    if (rows.length > 0) greens[group.id] = rows;
  }
  return { cycleS: roundToMs(cycleS), greens };
};

/**
 * Adjusts a signal group's green intervals, so that each interval is preceded by red and is
 * followed by enough clearance time.
 */
const fitGreens = (
  { cycleS, gapS }: ProgramGreens,
  { amberS, redClearanceS }: Group,
  groupGreens: readonly GreenInterval[],
  groups: readonly Group[],
): { readonly parts: GreenPart[]; readonly amberS: number }[] => {
  const clearS = redClearanceS + Math.max(0, ...groups.map((group) => group.redAmberS ?? 0));
  const ends = groupGreens.map((green) => {
    const { untilS } = green.parts.at(-1) as GreenPart;
    if (green.isEndless) return { endS: untilS, amberS };
    const gap = green.isCut ? 0 : gapS(green);
    const endS =
      gap < cycleS ? Math.min(untilS, roundToMs(untilS + gap - clearS - amberS)) : untilS;
    return { endS, amberS: endS < untilS ? amberS : Math.max(green.yellowS, amberS) };
  });
  return groupGreens.map((green, k) => {
    const { endS, amberS: lastS } = ends[k] as (typeof ends)[number];
    if (green.isEndless) return { parts: [...green.parts], amberS };
    const before = ends.at(k - 1) as (typeof ends)[number];
    const redS = before.endS + before.amberS + RED_S_MIN - (k === 0 ? cycleS : 0);
    const startS = Math.max((green.parts[0] as GreenPart).fromS, roundToMs(redS));
    const untilS = Math.max(endS, startS + GREEN_S_MIN);
    const parts = clipParts(green.parts, [startS, untilS]);
    // Keep a green interval even if shortening has left it with no duration, so that validation
    // reports the problem.
    const last = { ...(green.parts.at(-1) as GreenPart), fromS: startS, untilS };
    return { parts: parts.length > 0 ? parts : [last], amberS: lastS };
  });
};

const roundToMs = (seconds: number): number => Math.round(seconds * 1000) / 1000;
const mod = (value: number, modulus: number): number =>
  roundToMs(((roundToMs(value) % modulus) + modulus) % modulus) % modulus;
