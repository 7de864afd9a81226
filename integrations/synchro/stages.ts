/**
 * Converts a controller's ring-and-barrier structure into stages (sets of concurrent phases), and
 * its timing into a program that specifies when each signal group is green.
 */
import type { Program, Stage, Timetable } from '../../protocol/district/district.ts';
import { RED_S_MIN } from '../../protocol/district/timetable.ts';
import { type Controller, type Phase, roundToMs, wrapToCycle } from './controllers.ts';
import type { PhasedGroup } from './signal-groups.ts';

/**
 * Concurrent phases that form a stage. The stage starts at `startS`, the time at which the last of
 * its phases turns green.
 */
interface Column {
  readonly stage: Stage;
  readonly phases: readonly Phase[];
  readonly startS: number;
}

export interface Staging {
  readonly stages: Stage[];
  readonly adaptiveStages: Stage[];
  readonly program: Program;
  /** The start time of the first stage, measured from the start of the signal cycle. */
  readonly startS: number;
}

/**
 * Builds the stages and the signal program. Phases that have the same position in their rings form
 * a stage of the program. Every other combination of compatible phases becomes an extra stage,
 * which only adaptive control uses.
 */
export const buildStaging = (controller: Controller, lamps: readonly PhasedGroup[]): Staging => {
  const columns = new Map<string, Column>();
  const others = new Map<string, Stage>();
  for (const rings of groupByBarrier(controller.phases)) {
    const length = Math.max(...rings.map((ring) => ring.length));
    for (let position = 0; position < length; position += 1) {
      const phases = rings.flatMap((ring) => ring[Math.min(position, ring.length - 1)] ?? []);
      const beginning = rings.flatMap((ring) => ring[position] ?? []);
      const stage = buildStage(phases, lamps);
      const last = beginning.reduce((a, b) => (b.startS > a.startS ? b : a));
      if (stage) columns.set(stage.id, { stage, phases, startS: last.startS });
    }
    for (const phases of combinePhases(rings)) {
      const stage = buildStage(phases, lamps);
      if (stage) others.set(stage.id, stage);
    }
  }
  const sorted = [...columns.values()].sort((a, b) => a.startS - b.startS);
  return {
    stages: sorted.map(({ stage }) => stage),
    adaptiveStages: [...others.values()].filter(({ id }) => !columns.has(id)),
    program: buildProgram(controller, sorted, lamps),
    startS: sorted[0]?.startS ?? 0,
  };
};

/** Groups phases by barrier and then by ring. The phases of each ring are sorted by position. */
const groupByBarrier = (phases: readonly Phase[]): Phase[][][] => {
  const sides = new Map<number, Map<number, Phase[]>>();
  for (const phase of [...phases].sort((a, b) => a.position - b.position)) {
    const rings = sides.get(phase.barrier) ?? new Map<number, Phase[]>();
    rings.set(phase.ring, [...(rings.get(phase.ring) ?? []), phase]);
    sides.set(phase.barrier, rings);
  }
  return [...sides.values()].map((rings) => [...rings.values()]);
};

/** Returns every combination of one phase from each ring. */
const combinePhases = (rings: readonly (readonly Phase[])[]): Phase[][] =>
  rings.reduce<Phase[][]>(
    (chosen, ring) => chosen.flatMap((some) => ring.map((phase) => [...some, phase])),
    [[]],
  );

/**
 * Builds the stage for concurrent phases. Returns undefined if they serve no signal group, as in an
 * all-red phase.
 */
const buildStage = (phases: readonly Phase[], lamps: readonly PhasedGroup[]): Stage | undefined => {
  const numbers = phases.map(({ number }) => number).sort((a, b) => a - b);
  const has = (list: readonly number[]) => list.some((number) => numbers.includes(number));
  const green = lamps.filter(({ protectedBy }) => has(protectedBy));
  const permissive = lamps.filter((one) => has(one.permittedBy) && !green.includes(one));
  if (green.length + permissive.length === 0) return undefined;
  const ids = (some: readonly PhasedGroup[]) => some.map(({ group }) => group.id);
  return {
    id: numbers.join('+'),
    green: ids(green),
    ...(permissive.length > 0 && { permissive: ids(permissive) }),
  };
};

const buildProgram = (
  { cycleS, offsetS, phases }: Controller,
  columns: readonly Column[],
  lamps: readonly PhasedGroup[],
): Program => {
  const steps = columns.map(({ stage, phases: running, startS }, k) => {
    const next = columns[(k + 1) % columns.length]?.startS ?? 0;
    const splitS = wrapToCycle(next - startS, cycleS) || cycleS;
    const changeS = Math.max(...running.map((one) => one.amberS + one.redClearanceS));
    return { stage: stage.id, greenS: Math.max(1, roundToMs(splitS - changeS)), splitS };
  });
  return { id: 'synchro', offsetS, steps, timetable: buildTimetable({ cycleS, phases }, lamps) };
};

const buildTimetable = (
  { cycleS, phases }: Pick<Controller, 'cycleS' | 'phases'>,
  lamps: readonly PhasedGroup[],
): Timetable => ({
  cycleS,
  greens: Object.fromEntries(
    lamps.flatMap((one) => {
      const greens = computeGreens(one, phases, cycleS);
      return greens.length > 0 ? [[one.group.id, greens]] : [];
    }),
  ),
});

type Green = Timetable['greens'][string][number];

type Span = readonly [fromS: number, untilS: number];

const computeGreens = (
  { group, protectedBy, permittedBy }: PhasedGroup,
  phases: readonly Phase[],
  cycleS: number,
): Green[] => {
  const own = phases.filter(({ number }) => protectedBy.includes(number));
  const others = phases.filter(({ number }) => permittedBy.includes(number));
  const isWalk = group.kind === 'pedestrian';
  /**
   * Builds a signal group's green interval within a phase. The amber time is the longer of the
   * signal group's amber time and the phase's amber time.
   */
  const green = (phase: Phase, [fromS, untilS]: Span): Green => {
    const amberS = Math.max(phase.amberS, isWalk ? 0 : group.amberS);
    return {
      fromS: phase.startS + fromS,
      untilS: phase.startS + untilS,
      ...(!isWalk && amberS > group.amberS && { amberS }),
    };
  };
  const greenS = (phase: Phase): number =>
    phase.splitS -
    Math.max(phase.amberS, isWalk ? 0 : group.amberS) -
    Math.max(phase.redClearanceS, group.redClearanceS) -
    (isWalk ? phase.flashingDontWalkS : 0);
  const isShort = (phase: Phase) => greenS(phase) < group.minGreenS - 1e-6;
  /**
   * True if an overlap (a signal group served by two consecutive phases) stays green during the
   * phase change. This happens if either phase is too short for a separate green interval.
   */
  const continuesIntoNext = (phase: Phase) =>
    own.some(
      (next) =>
        next !== phase &&
        wrapToCycle(phase.startS + phase.splitS, cycleS) === next.startS &&
        (isShort(phase) || isShort(next)),
    );
  const separate = own
    .toSorted((a, b) => a.startS - b.startS)
    .map((phase) => green(phase, [0, continuesIntoNext(phase) ? phase.splitS : greenS(phase)]));
  const protectedGreens = own.some(continuesIntoNext)
    ? mergeGreens(separate, group.amberS, cycleS)
    : separate;
  const permittedGreens = others.flatMap((phase) =>
    // A signal group's permitted green excludes the time of its protected phases, including their
    // amber and red clearance.
    subtractSpans(
      [0, greenS(phase)],
      own.flatMap((one) => {
        const fromS = wrapToCycle(one.startS - phase.startS, cycleS);
        const durationS = one.splitS + Math.max(0, RED_S_MIN - one.redClearanceS);
        return [fromS, fromS - cycleS].map((at): Span => [at, at + durationS]);
      }),
    ).map((span) => ({ ...green(phase, span), permissive: true })),
  );
  const greens = [...protectedGreens, ...permittedGreens]
    .filter(({ fromS, untilS }) => untilS - fromS >= group.minGreenS - 1e-6)
    .map((one) => wrapGreen(one, cycleS))
    .sort((a, b) => a.fromS - b.fromS);
  return mergeGreens(greens, group.amberS, cycleS);
};

/**
 * Merges consecutive green intervals that are too close together for an amber and a red between
 * them. This can happen when a signal group has phases in both rings. `greens` must be sorted by
 * start time.
 */
const mergeGreens = (greens: readonly Green[], amberS: number, cycleS: number): Green[] => {
  const all = [...greens];
  for (let k = 0; k < all.length && all.length > 1; k += 1) {
    const after = (k + 1) % all.length;
    const [one, next] = [all[k], all[after]] as [Green, Green];
    const wrapS = after === 0 ? cycleS : 0;
    const redS = roundToMs(next.fromS + wrapS - one.untilS - (one.amberS ?? amberS));
    if (redS >= RED_S_MIN) continue;
    if (one.permissive === next.permissive) {
      const untilS = Math.min(Math.max(one.untilS, next.untilS + wrapS), one.fromS + cycleS);
      all[k] = {
        ...(untilS > one.untilS ? next : one),
        fromS: one.fromS,
        untilS: roundToMs(untilS),
      };
      all.splice(after, 1);
      return mergeGreens(all, amberS, cycleS);
    }
    if (one.permissive) all[k] = { ...one, untilS: roundToMs(next.fromS + wrapS) };
  }
  return all;
};

/** Returns the parts of a time span that remain after subtracting other spans. */
const subtractSpans = (span: Span, cuts: readonly Span[]): Span[] =>
  cuts.reduce<Span[]>(
    (left, [cutFrom, cutUntil]) =>
      left
        .flatMap(([from, until]): Span[] => [
          [from, Math.min(until, cutFrom)],
          [Math.max(from, cutUntil), until],
        ])
        .filter(([from, until]) => until > from),
    [span],
  );

/**
 * Shifts a green interval by whole cycles so that it starts within the first cycle. The interval
 * may end in the next cycle.
 */
const wrapGreen = (green: Green, cycleS: number): Green => {
  const fromS = wrapToCycle(green.fromS, cycleS);
  return { ...green, fromS, untilS: roundToMs(fromS + green.untilS - green.fromS) };
};
