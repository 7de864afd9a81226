/**
 * Builds the green intervals of each signal group for a program that has none. It records one cycle
 * of the controller's own decisions under fixed-time control, so the export has the same
 * intergreens, pedestrian clearances and short splits as the street.
 */
import type { GreenTime } from '../../../machines/signals/intersection-model/green-times.ts';
import {
  changeDurationMs,
  shortestGreenMs,
} from '../../../machines/signals/intersection-model/stage-sequence.ts';
import {
  decideNext,
  firstGreen,
} from '../../../machines/signals/signal-control/plans/stage-choice.ts';
import {
  planFromProgram,
  TIMER_MARGIN_MS,
} from '../../../machines/signals/signal-control/stages/splits.ts';
import type {
  CycleGreens,
  Intersection,
  Program,
  Stage,
} from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';

/** Number of cycles after start-up before the controller is expected to repeat itself. */
const SETTLING_CYCLES = 3;
const DECISIONS_MAX = 10_000;

export interface RecordedProgram {
  readonly timetable: CycleGreens;
  /** True if splits had to be lengthened to hold the minimum greens and intergreens. */
  readonly isLengthened: boolean;
}

interface Split {
  readonly stage: Stage;
  readonly splitMs: number;
}

/** Returns undefined if the controller finds no cycle that repeats and serves every stage. */
export const recordCycleGreens = (
  intersection: Intersection,
  { steps }: Program,
): RecordedProgram | undefined => {
  // A plan lists each stage once, but a program may repeat one.
  const stages = steps.map((step, k) => ({
    ...(intersection.stages.find(({ id }) => id === step.stage) as Stage),
    id: `${k}`,
  }));
  const splits = steps.map(({ greenS, splitS }, k) => {
    const from = stages[k] as Stage;
    const change = { from, to: stages[(k + 1) % stages.length] as Stage, keepsAcceptedTraps: true };
    const changeMs = changeDurationMs(intersection, change);
    return {
      stage: from,
      splitMs: Math.round(splitS === undefined ? greenS * 1000 + changeMs : splitS * 1000),
      shortestMs: shortestGreenMs(intersection, change) + TIMER_MARGIN_MS + changeMs,
    };
  });
  const existing = recordCycle(intersection, splits);
  if (existing) return { timetable: existing, isLengthened: false };
  const lengthened = recordCycle(
    intersection,
    splits.map((split) => ({ ...split, splitMs: Math.max(split.splitMs, split.shortestMs) })),
  );
  return lengthened && { timetable: lengthened, isLengthened: true };
};

/** Returns one cycle of greens, or undefined if the next cycle differs or a group is skipped. */
const recordCycle = (intersection: Intersection, splits: readonly Split[]) => {
  const cycleMs = splits.reduce((sum, { splitMs }) => sum + splitMs, 0);
  const recorded = runController(intersection, splits, (SETTLING_CYCLES + 3) * cycleMs);
  const served = new Set(splits.flatMap(({ stage }) => greenGroupsOf(stage)));
  const listCycle = (cycle: number) =>
    [...served].map((id) => {
      const greens = [...(recorded.get(id)?.values() ?? [])];
      return [id, toGreenIntervals(greens, { originMs: cycle * cycleMs, cycleMs })] as const;
    });
  const rows = listCycle(SETTLING_CYCLES);
  const isRepeating = JSON.stringify(rows) === JSON.stringify(listCycle(SETTLING_CYCLES + 1));
  if (!isRepeating || rows.some(([, greens]) => greens.length === 0)) return undefined;
  return { cycleS: cycleMs / 1000, greens: Object.fromEntries(rows) };
};

/** Returns the greens that start in one cycle, or a green for the whole cycle if one never ends. */
const toGreenIntervals = (
  greens: readonly GreenTime[],
  { originMs, cycleMs }: { readonly originMs: number; readonly cycleMs: number },
): CycleGreens['greens'][string] =>
  greens.flatMap(({ lamp, fromMs, untilMs }) => {
    const type = lamp === 'greenPermissive' && { permissive: true };
    if (untilMs === null) {
      return fromMs < originMs ? [{ fromS: 0, untilS: cycleMs / 1000, ...type }] : [];
    }
    const [startMs, endMs] = [Math.round(fromMs - originMs), Math.round(untilMs - originMs)];
    const isInCycle = startMs >= 0 && startMs < cycleMs && endMs > startMs;
    return isInCycle ? [{ fromS: startMs / 1000, untilS: endMs / 1000, ...type }] : [];
  });

/** Runs the splits from time 0. Returns the greens of each signal group by their start. */
const runController = (source: Intersection, splits: readonly Split[], untilMs: number) => {
  const steps = splits.map(({ stage, splitMs }) => ({
    stage: stage.id,
    greenS: splitMs / 1000,
    splitS: splitMs / 1000,
  }));
  const intersection: Intersection = {
    ...source,
    control: 'fixed',
    // SUMO's fixed-time programs have no calls.
    groups: source.groups.map(({ onCall: _, ...group }) => group),
    stages: splits.map(({ stage }) => stage),
    adaptiveStages: [...source.stages, ...(source.adaptiveStages ?? [])],
    programs: [{ id: 'export', offsetS: 0, steps }],
  };
  const plan = planFromProgram(intersection);
  const state = { intersection, plan, offsetMs: 0, current: null, calls: [], walks: [] };
  const recorded = new Map(source.groups.map(({ id }) => [id, new Map<number, GreenTime>()]));
  let current = firstGreen(state, 0);
  for (let k = 0; k < DECISIONS_MAX && current.fromMs < untilMs; k += 1) {
    for (const [id, greens] of recorded) {
      for (const green of current.times[id] ?? []) greens.set(green.fromMs, green);
    }
    current = decideNext({ ...state, current }, null, current.untilMs).next;
  }
  return recorded;
};
