/**
 * Chooses the stage under coordinated control. The district's plan gives each phase a window that
 * ends at its force-off (`plan-windows.ts`). The phases with demand are taken in the order of their
 * windows, as far as they can be green together. A phase without demand is skipped or gaps out, and
 * the following ones start early. The choice depends on the time alone, so a controller that a
 * pedestrian or a preemption has delayed is back in step at the next force-off.
 */
import { hasActuation } from '../../../machines/signals/signal-control/actuated/detector-calls.ts';
import {
  type Cycle,
  nextWindow,
  type PlannedGroup,
  planWindowsOf,
  type Window,
} from '../../../machines/signals/signal-control/actuated/plan-windows.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { areConflicting, type MappedStage } from '../controller/phase-map.ts';
import {
  elapsedGreenMs,
  findBestStage,
  includesAll,
  listCalls,
  listCommittedPhases,
  listSafeStages,
  type PhaseTimes,
  type Situation,
  scoreStage,
} from './situation.ts';

export interface Schedule {
  readonly plan: IntersectionPlan;
  /** Cycle time minus the local clock. */
  readonly offsetMs: number;
  /** For each phase, the force-off of the window in which it was last served. */
  readonly servedUntilMs: PhaseTimes;
}

interface PhaseWindow extends Window {
  readonly phase: number;
  readonly group: PlannedGroup;
}

/** Returns the current or next window of each phase, in the order in which they open. */
const listWindows = ({ intersection, map, status }: Situation, { plan, offsetMs }: Schedule) => {
  const originMs = Math.round(plan.offsetS * 1000 - offsetMs);
  const cycle: Cycle = { ...planWindowsOf(intersection, plan), originMs };
  const windows = map.phases.flatMap(({ number: phase, options, pedClearS = 0 }): PhaseWindow[] => {
    // A walk that rests ends only on request, so that comes one pedestrian clearance early.
    const isResting =
      options.includes('restInWalk') && [...status.walks, ...status.pedClears].includes(phase);
    const afterMs = status.atMs + (isResting ? pedClearS * 1000 : 0);
    const own = map.groups.filter((one) => one.phase === phase);
    const id = (own.find(({ isPedestrian }) => !isPedestrian) ?? own[0])?.id;
    const group = cycle.groups.find(({ timing }) => timing.id === id);
    return group ? [{ ...nextWindow(cycle, group, 'forceOffMs', afterMs), phase, group }] : [];
  });
  return { cycleMs: cycle.cycleMs, windows: windows.sort((a, b) => a.opensMs - b.opensMs) };
};

export const choosePlannedStage = (
  situation: Situation,
  schedule: Schedule,
): { stage: MappedStage | undefined; servedUntilMs: PhaseTimes } => {
  const { map, status } = situation;
  const { cycleMs, windows } = listWindows(situation, schedule);
  const servedUntilMs = { ...schedule.servedUntilMs };
  for (const { phase, opensMs, forceOffMs } of windows) {
    if (situation.greenSinceMs[phase] !== status.atMs) continue;
    const isLate = opensMs - status.atMs > cycleMs / 2;
    servedUntilMs[phase] = isLate ? status.atMs : forceOffMs;
  }
  const safe = listSafeStages(map, status.greens);
  const taken = [...listCommittedPhases(situation)];
  const waiting: number[] = [];
  for (const window of windows) {
    const { phase } = window;
    if (!hasDemand(situation, window, { windows, servedUntilMs })) continue;
    const fits = safe.some((stage) => includesAll(stage, [...taken, phase]));
    if (fits && !waiting.some((other) => areConflicting(map, phase, other))) taken.push(phase);
    else if (safe.some((stage) => includesAll(stage, [phase]))) waiting.push(phase);
  }
  const matching = safe.filter((stage) => includesAll(stage, taken));
  const score = scoreStage(situation);
  const shareOf = ({ id }: MappedStage) =>
    ((schedule.plan.splits.find(({ stage }) => stage === id)?.splitS ?? 0) * 1000) / cycleMs;
  const stages = matching.length > 0 ? matching : safe;
  return { stage: findBestStage(stages, (one) => score(one) + shareOf(one)), servedUntilMs };
};

const hasDemand = (
  situation: Situation,
  { phase, group, opensMs, fromMs, forceOffMs }: PhaseWindow,
  { windows, servedUntilMs }: { windows: readonly PhaseWindow[]; servedUntilMs: PhaseTimes },
): boolean => {
  const { map, status, expected, target } = situation;
  const isServed = (number: number) => status.atMs < (servedUntilMs[number] ?? status.atMs);
  if (group.isCoordinated) return true;
  if (status.greens.includes(phase)) {
    const { group: described } = group.timing;
    const hasTime =
      group.hasFixedForceOff || elapsedGreenMs(situation, phase) < forceOffMs - fromMs;
    const programmed = map.phases.find(({ number }) => number === phase);
    const isExtended =
      !expected ||
      [described.recall, programmed?.recall].includes('maximum') ||
      hasActuation(expected, described);
    return isServed(phase) && hasTime && isExtended;
  }
  if (target?.stage.phases.includes(phase)) return !isServed(phase);
  const isPassed = windows.some(
    (later) =>
      later.opensMs > opensMs &&
      status.greens.includes(later.phase) &&
      isServed(later.phase) &&
      later.opensMs < (servedUntilMs[later.phase] ?? 0) &&
      areConflicting(map, phase, later.phase),
  );
  const spareMs = Math.max(0, forceOffMs - fromMs - group.timing.minGreenMs);
  const isCalled = listCalls(situation).some((call) => call.phase === phase);
  return isCalled && !isServed(phase) && !isPassed && status.atMs <= opensMs + spareMs + 1_000;
};
