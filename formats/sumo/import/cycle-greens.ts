/**
 * Derives the green intervals of each signal group from a program. Network files often omit
 * intervals that real signals need: a yellow, a red between two greens, or pedestrian clearance.
 * The import makes room for a missing interval by shortening the preceding green, so the cycle
 * length and all other greens are unchanged. A green is not shortened if the red after it is long
 * enough to hold the interval.
 */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { Problem } from '../../../protocol/assert.ts';
import {
  checkCycleGreens,
  computeGreenRuns,
  type GreenPart,
  RED_S_MIN,
} from '../../../protocol/district/cycle-greens.ts';
import type {
  CycleGreens,
  Group,
  Intersection,
  Program,
} from '../../../protocol/district/district.ts';
import { DEFAULT_MIN_RED_S, intergreenS } from '../../../protocol/district/signal-rules.ts';
import type { SumoProgram } from '../programs/signal-programs.ts';
import {
  clipParts,
  type Gap,
  type GreenInterval,
  modToMs,
  type ProgramGreens,
} from './program-greens.ts';
import { lowerMinGreen, type TimingOverrides } from './signal-times.ts';

type Rules = Pick<Intersection, 'groups' | 'conflicts' | 'yields' | 'intergreensS'>;

interface SourceProgram {
  readonly course: ProgramGreens;
  readonly programs: readonly SumoProgram[];
  /** The imported program. Undefined if the SUMO program cannot be run. */
  readonly program: Program | undefined;
}

export interface Schedule {
  readonly groups: Group[];
  readonly timetable: CycleGreens;
  /** False if the green intervals are too short for the times of the signal groups. */
  readonly isValid: boolean;
  /**
   * True if the green intervals are invalid because the program's pedestrian clearance is too
   * short.
   */
  readonly lacksPedestrianClearance?: boolean;
  /** The first rule that invalid green intervals break. */
  readonly problem?: Problem;
  /** The differences from the SUMO program. */
  readonly messages: readonly string[];
}

/**
 * Builds the green intervals of a traffic light's program. If they are valid, any minimum green
 * that is longer than the signal group's green intervals is reduced.
 */
export const buildSchedule = (
  { course, programs, program }: SourceProgram,
  rules: Rules,
  overrides: TimingOverrides,
): Schedule => {
  const { groups } = rules;
  const leadS = program ? program.offsetS - (programs[0]?.offsetS ?? 0) : 0;
  const timetable = buildCycleGreens(course, { rules, leadS, overrides });
  if (!program) return { groups, timetable, isValid: false, messages: [] };
  const timedGroups = groups.map((group) => {
    // Derive the minimum green from the program's original green intervals. Otherwise, shortening a
    // green to extend pedestrian clearance would also lower the minimum.
    const greens = overrides.keepsExistingTimes
      ? computeGreenRuns(timetable, group)
      : course.shown.filter((green) => green.group === group.id).map(spanOf);
    const lengths = greens.map(({ fromS, untilS, isEndless }) =>
      isEndless ? Number.POSITIVE_INFINITY : roundToMs(untilS - fromS),
    );
    return lowerMinGreen(group, { programs, shortestS: Math.min(...lengths) }, overrides);
  });
  const [problem] = checkCycleGreens({ ...rules, groups: timedGroups }, timetable);
  if (problem) {
    const message = describeInvalidCycleGreens(problem);
    const crossing = groups.find(({ id, kind }) => kind === 'pedestrian' && id === problem.path[1]);
    const lacksPedestrianClearance =
      crossing !== undefined &&
      !overrides.keepsExistingTimes &&
      hasShortfall(course, crossing, rules);
    const messages = [lacksPedestrianClearance ? describeMissingClearance(crossing) : message];
    return { groups, timetable, isValid: false, lacksPedestrianClearance, problem, messages };
  }
  return {
    groups: timedGroups,
    timetable,
    isValid: true,
    messages: describeChanges(course, rules),
  };
};

export const describeInvalidCycleGreens = ({ message }: Problem): string =>
  `cannot be run with its exact timing because ${message}; its stages are run instead`;

const hasShortfall = ({ shown }: ProgramGreens, group: Group, rules: Rules): boolean =>
  shown.some((one) => one.group === group.id && computeShortfallS(one.gaps, group, rules) > 0);

const describeMissingClearance = ({ id, amberS }: Group): string =>
  `has no room for walk and ${amberS} s of pedestrian clearance at ${id}, so its cycle becomes ` +
  'longer; --as-filed keeps the program’s clearance';

const spanOf = ({ parts, isEndless }: GreenInterval) => ({
  fromS: parts[0]?.fromS ?? 0,
  untilS: parts.at(-1)?.untilS ?? 0,
  isEndless,
});

/** Describes the ambers and pedestrian buffers that the SUMO program does not have. */
const describeChanges = ({ shown }: ProgramGreens, rules: Rules): string[] => {
  const listGroups = (
    isCrossing: boolean,
    predicate: (green: ProgramGreens['shown'][number], group: Group) => boolean,
  ) =>
    rules.groups
      .filter(({ kind }) => (kind === 'pedestrian') === isCrossing)
      .filter((group) => shown.some((one) => one.group === group.id && predicate(one, group)))
      .map(({ id }) => id)
      .join(', ');
  const cut = listGroups(false, ({ isCut }) => isCut === true);
  const withoutYellow = listGroups(
    false,
    ({ yellowS, isCut, isEndless }) => yellowS === 0 && !isCut && !isEndless,
  );
  const shortened = listGroups(
    true,
    ({ gaps }, group) => computeShortfallS(gaps, group, rules) > 0,
  );
  return [
    ...(cut
      ? [`changes ${cut} from protected to permissive without yellow; amber is inserted`]
      : []),
    ...(withoutYellow
      ? [`has no yellow after the green of ${withoutYellow}; amber is inserted`]
      : []),
    ...(shortened
      ? [`has no room for pedestrian clearance and buffer after ${shortened}; walk ends earlier`]
      : []),
  ];
};

/** Returns by how much a green must end earlier to keep its intergreens. */
const computeShortfallS = (gaps: readonly Gap[], ending: Group, rules: Rules): number => {
  const shortfallsS = gaps.flatMap(({ to, gapS }) =>
    rules.groups.filter(({ id }) => id === to).map((foe) => intergreenS(rules, ending, foe) - gapS),
  );
  return roundToMs(Math.max(0, ...shortfallsS));
};

interface CycleGreensOptions {
  readonly rules: Rules;
  /**
   * Time from the start of the SUMO program to the start of its first stage. Green intervals are
   * measured from the start of that stage.
   */
  readonly leadS: number;
  readonly overrides: TimingOverrides;
}

/** Lower limit for a green that is shortened to make room for missing clearance time. */
const GREEN_S_MIN = 1;

const buildCycleGreens = (course: ProgramGreens, options: CycleGreensOptions): CycleGreens => {
  const { cycleS } = course;
  const greens: CycleGreens['greens'] = {};
  for (const group of options.rules.groups) {
    const rows = fitGreens(course, group, options).flatMap(({ parts, amberS }) =>
      parts.map(({ permissive, fromS, untilS }, k) => {
        const startS = modToMs(fromS - options.leadS, cycleS);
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
  return { cycleS, greens };
};

/**
 * Adjusts a signal group's green intervals, so that each interval is preceded by red and is
 * followed by its intergreens.
 */
const fitGreens = (
  { cycleS, shown }: ProgramGreens,
  group: Group,
  { rules, overrides }: CycleGreensOptions,
): { readonly parts: GreenPart[]; readonly amberS: number }[] => {
  const { amberS } = group;
  const minRedS = overrides.keepsExistingTimes ? RED_S_MIN : DEFAULT_MIN_RED_S;
  const groupGreens = shown.filter((green) => green.group === group.id);
  const ends = groupGreens.map(({ parts, gaps, yellowS }) => {
    const leastS = (parts.at(-1)?.permissive && group.permissiveAmberS) || amberS;
    const shortfallS = computeShortfallS(gaps, { ...group, amberS: leastS }, rules);
    const existingS = shortfallS > 0 ? 0 : Math.min(yellowS, overrides.amberS ?? yellowS);
    const endS = roundToMs((parts.at(-1) as GreenPart).untilS - shortfallS);
    return { endS, amberS: Math.max(existingS, leastS) };
  });
  return groupGreens.map((green, k) => {
    const { endS, amberS: lastS } = ends[k] as (typeof ends)[number];
    if (green.isEndless) return { parts: [...green.parts], amberS };
    const before = ends.at(k - 1) as (typeof ends)[number];
    const redS = before.endS + before.amberS + minRedS - (k === 0 ? cycleS : 0);
    const startS = Math.max((green.parts[0] as GreenPart).fromS, roundToMs(redS));
    const untilS = Math.max(endS, startS + GREEN_S_MIN);
    const parts = clipParts(green.parts, [startS, untilS]);
    // Keep a green interval even if shortening has left it with no duration, so that validation
    // reports the problem.
    const last = { ...(green.parts.at(-1) as GreenPart), fromS: startS, untilS };
    return { parts: parts.length > 0 ? parts : [last], amberS: lastS };
  });
};
