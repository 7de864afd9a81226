/**
 * Compiles an intersection's configured fixed-time program into the steps that `program-run.ts` runs.
 *
 * The program specifies green times per signal group, but the controller is stage-based. The cycle
 * is therefore divided into *steps*: intervals in which no signal changes and at least one signal
 * group is green. The signal states between two steps come from the program, including staggered
 * ends of green, all-red intervals and brief greens.
 */
import { mod } from '../../../../protocol/arithmetic.ts';
import type { Lamp } from '../../../../protocol/cabinet/lamp.ts';
import { computeGreenRuns, type GreenRun } from '../../../../protocol/district/cycle-greens.ts';
import type {
  CycleGreens,
  Intersection,
  Program,
  Stage,
} from '../../../../protocol/district/district.ts';
import { isProgramTrap } from '../../../../protocol/district/permitted-turns.ts';
import { memoise } from '../../../../protocol/memoise.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import type { Edge, OwnProgram, Step } from '../stages/splits.ts';

/**
 * Minimum duration of a program step (an interval with constant signal states). A shorter interval
 * becomes part of the surrounding stage change.
 */
export const MIN_STEP_MS = 3000;
/**
 * Maximum duration of a program step (an interval with constant signal states). A longer green is
 * split, because a lamp sequence may only extend a limited time ahead.
 */
const MAX_STEP_MS = 120_000;

/** Tolerance of the lamp driver for an intergreen time, which clock corrections may use up. */
export const INTERGREEN_TOLERANCE_MS = 40;

/**
 * Returns the intersection's fixed-time program if the controller can reproduce its timings
 * exactly, or null otherwise. The program is cached, so that it is not recompiled for every green.
 */
export const ownProgramOf = memoise((intersection: Intersection): OwnProgram | null => {
  const [program] = intersection.programs ?? [];
  return program ? compileProgram(intersection, program) : null;
});

/** A signal state, or `clearing` for red during the signal group's red clearance. */
type SignalState = Lamp | 'clearing';

/** The signal states of all groups during one interval of the cycle. */
interface Interval {
  readonly lamps: Readonly<Record<string, SignalState>>;
  readonly fromMs: number;
  readonly untilMs: number;
}

const isLit = (shown: SignalState): boolean => shown === 'green' || shown === 'greenPermissive';

/**
 * True if a protected green turns permissive without clearance before the start of a group that it
 * yields to, and that yields to it. Such a program runs stage by stage, which adds the clearance.
 */
const lacksMutualClearance = (
  intersection: Intersection,
  runs: readonly GreenRun[],
  { cycleS }: CycleGreens,
): boolean => {
  const { groups, conflicts } = timingTableOf(intersection);
  return runs.some(({ group, parts }) => {
    const switches = parts.filter(
      (part, k) => k > 0 && part.permissive && !parts[k - 1]?.permissive,
    );
    return runs.some(({ group: other, fromS, isEndless }) => {
      if (isEndless || !conflicts.yields(group, other) || !conflicts.yields(other, group))
        return false;
      const clearMs = (groups.get(group)?.intergreensMs.get(other) ?? 0) - INTERGREEN_TOLERANCE_MS;
      return switches.some((part) => mod(fromS - part.fromS, cycleS) * 1000 < clearMs);
    });
  });
};

/** True if a program has a yellow trap that the file does not accept. Its stages avoid the trap. */
const hasUnacceptedTrap = (intersection: Intersection, timetable: CycleGreens): boolean =>
  [...timingTableOf(intersection).permitted.values()]
    .flat()
    .some((rule) => !rule.isAccepted && isProgramTrap(rule, timetable));

/** Divides a program into steps. Returns null if it must run stage by stage. */
export const compileProgram = (intersection: Intersection, program: Program): OwnProgram | null => {
  const { timetable } = program;
  if (!timetable || hasUnacceptedTrap(intersection, timetable)) return null;
  const cycleMs = timetable.cycleS * 1000;
  const runs = intersection.groups.flatMap((group) => computeGreenRuns(timetable, group));
  if (lacksMutualClearance(intersection, runs, timetable)) return null;
  const spans = buildIntervals(intersection, runs, cycleMs);
  const steady = spans.filter(({ lamps }) => {
    const shown = Object.values(lamps);
    return shown.some(isLit) && shown.every((lamp) => isLit(lamp) || lamp === 'red');
  });
  const durationMs = ({ fromMs, untilMs }: Interval) => untilMs - fromMs;
  const longestMs = Math.max(0, ...steady.map(durationMs));
  const chosen = steady
    .filter((span) => durationMs(span) >= Math.min(MIN_STEP_MS, longestMs))
    .flatMap(splitLongInterval);
  if (chosen.length === 0) return null;
  const stages = chosen.map((span) => resolveStage(intersection, program, span));
  const steps = chosen.map((span, k): Step => {
    const before = chosen.at(k - 1) as Interval;
    const startMs = k === 0 ? before.untilMs - cycleMs : before.untilMs;
    const changeMs = span.fromMs - startMs;
    const edges = extractEdges(intersection, runs, { fromMs: startMs, changeMs, cycleMs });
    return {
      stage: stages[k] as Stage,
      fromMs: span.fromMs,
      untilMs: span.untilMs,
      changeMs,
      edges,
    };
  });
  return { cycleMs, offsetMs: program.offsetS * 1000, steps };
};

/**
 * Divides a cycle into intervals of constant signal states, in time order. The last interval may
 * wrap into the next cycle.
 */
const buildIntervals = (
  { groups }: Intersection,
  runs: readonly GreenRun[],
  cycleMs: number,
): Interval[] => {
  const clearMs = new Map(groups.map(({ id, redClearanceS }) => [id, redClearanceS * 1000]));
  const flashMs = new Map(groups.map(({ id, flashingGreenS = 0 }) => [id, flashingGreenS * 1000]));
  const changes = runs.flatMap((run) => {
    const parts = run.parts.map(({ permissive, fromS }) => ({
      lamp: permissive ? ('greenPermissive' as const) : ('green' as const),
      atMs: fromS * 1000,
    }));
    const [first] = parts;
    const fromMs = (first?.atMs ?? 0) - run.redAmberS * 1000;
    const endMs = run.untilS * 1000;
    const redMs = endMs + run.amberS * 1000;
    // A signal group may turn green again before its own red clearance has ended, because a group
    // does not conflict with itself.
    const nextMs = Math.min(
      ...runs.flatMap((one) => {
        const startMs = (one.fromS - one.redAmberS) * 1000;
        return one.group === run.group ? [redMs + mod(startMs - redMs, cycleMs)] : [];
      }),
    );
    const all: { lamp: SignalState; atMs: number }[] = run.isEndless
      ? parts
      : [
          { lamp: 'redAmber', atMs: fromMs },
          ...parts,
          { lamp: 'flashingGreen', atMs: endMs - (flashMs.get(run.group) ?? 0) },
          { lamp: 'amber', atMs: endMs },
          { lamp: 'clearing', atMs: redMs },
          { lamp: 'red', atMs: Math.min(redMs + (clearMs.get(run.group) ?? 0), nextMs) },
        ];
    return all.map(({ lamp, atMs }) => ({
      group: run.group,
      lamp,
      atMs: Math.round(mod(atMs, cycleMs)) % cycleMs,
    }));
  });
  // If a signal group has several changes at the same time, a green takes precedence. Otherwise the
  // last change wins.
  const lamps: Record<string, SignalState> = Object.fromEntries(
    groups.map(({ id }) => [id, 'red']),
  );
  const instants = [...new Set(changes.map(({ atMs }) => atMs))].sort((a, b) => a - b);
  const applyChangesAt = (atMs: number) => {
    const simultaneous = changes.filter((change) => change.atMs === atMs);
    const [greens, others] = [simultaneous.filter(({ lamp }) => isLit(lamp)), simultaneous];
    for (const { group, lamp } of [...others, ...greens]) lamps[group] = lamp;
  };
  // Run through the cycle once beforehand, to find the signal states that carry over from the end
  // of one cycle to the start of the next.
  for (const atMs of instants) applyChangesAt(atMs);
  if (instants.length === 0) return [];
  const spans = instants.map((atMs, k): Interval => {
    applyChangesAt(atMs);
    const untilMs = instants[k + 1] ?? (instants[0] ?? 0) + cycleMs;
    return { lamps: { ...lamps }, fromMs: atMs, untilMs };
  });
  return mergeIntervals(spans);
};

const hasSameLamps = (a: Interval, b: Interval): boolean =>
  Object.entries(a.lamps).every(([group, lamp]) => b.lamps[group] === lamp);

const mergeIntervals = (spans: readonly Interval[]): Interval[] => {
  const found: Interval[] = [];
  for (const span of spans) {
    const last = found.at(-1);
    if (last && hasSameLamps(last, span))
      found[found.length - 1] = { ...last, untilMs: span.untilMs };
    else found.push(span);
  }
  const [first, last] = [found[0], found.at(-1)];
  if (!first || !last || found.length < 2 || !hasSameLamps(first, last)) return found;
  return [...found.slice(1, -1), { ...last, untilMs: last.untilMs + first.untilMs - first.fromMs }];
};

const splitLongInterval = (span: Interval): Interval[] => {
  const count = Math.ceil((span.untilMs - span.fromMs) / MAX_STEP_MS);
  const partMs = (span.untilMs - span.fromMs) / count;
  return Array.from({ length: count }, (_, k) => ({
    ...span,
    fromMs: span.fromMs + k * partMs,
    untilMs: span.fromMs + (k + 1) * partMs,
  }));
};

/**
 * Returns the configured stage that has the same signal states as a program interval. If there is
 * none, creates a stage named after that interval.
 */
const resolveStage = (
  { stages }: Intersection,
  { steps }: Program,
  { lamps, fromMs }: Interval,
): Stage => {
  const lit = (state: SignalState) => Object.keys(lamps).filter((group) => lamps[group] === state);
  const [green, permissive] = [lit('green'), lit('greenPermissive')];
  const shown: Stage = { id: '', green, ...(permissive.length > 0 && { permissive }) };
  const configured = stages.find((stage) => isSameStage(stage, shown));
  if (configured) return configured;
  let endMs = 0;
  const step = steps.find(({ greenS, splitS = greenS }) => {
    endMs += splitS * 1000;
    return fromMs < endMs;
  });
  return { ...shown, id: (step ?? steps[0])?.stage ?? '' };
};

/** True if two stages have the same protected and permissive signal groups. */
export const isSameStage = (a: Stage, b: Stage): boolean => {
  const isSameSet = (ids: readonly string[] = [], others: readonly string[] = []) =>
    ids.length === others.length && ids.every((id) => others.includes(id));
  return isSameSet(a.green, b.green) && isSameSet(a.permissive, b.permissive);
};

/** Returns the starts and ends of green during the `changeMs` after `fromMs` in the cycle. */
const extractEdges = (
  { groups }: Intersection,
  runs: readonly GreenRun[],
  { fromMs, changeMs, cycleMs }: { fromMs: number; changeMs: number; cycleMs: number },
): Edge[] =>
  runs
    .flatMap(({ group, parts, untilS, amberS, isEndless }): Edge[] => {
      const starts = parts.map(({ permissive, fromS }): Edge => {
        return { group, lamp: permissive ? 'greenPermissive' : 'green', atMs: fromS * 1000 };
      });
      const isLonger = groups.some((one) => one.id === group && one.amberS < amberS);
      const amber = isLonger && { amberMs: Math.round(amberS * 1000) };
      return isEndless ? starts : [...starts, { group, lamp: null, atMs: untilS * 1000, ...amber }];
    })
    .map((edge) => ({ ...edge, atMs: Math.round(mod(edge.atMs - fromMs + 0.5, cycleMs) - 0.5) }))
    .filter(({ atMs }) => atMs <= changeMs + 0.5)
    .sort((a, b) => a.atMs - b.atMs);
