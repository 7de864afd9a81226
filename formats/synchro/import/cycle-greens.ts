/** Converts a controller's timeline into the green intervals of a fixed-time program. */

import { changeOf, wrapToCycle } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { CycleGreens, Group } from '../../../protocol/district/district.ts';
import { DEFAULT_MIN_RED_S } from '../../../protocol/district/signal-rules.ts';
import { sumSplits } from '../utdf/cycle-time.ts';
import type { PhasedGroup } from './signal-groups.ts';
import { findRuns, type Run, type Timeline } from './timeline.ts';

type Green = CycleGreens['greens'][string][number];

/** Builds the green intervals. Omits any green that is shorter than its signal group's minimum. */
export const buildCycleGreens = (
  timeline: Timeline,
  lamps: readonly PhasedGroup[],
): CycleGreens => {
  const cycleS = sumSplits(timeline);
  const rows = lamps.map((one) => [one.group.id, computeGreens(timeline, one, cycleS)] as const);
  return { cycleS, greens: Object.fromEntries(rows.filter(([, greens]) => greens.length > 0)) };
};

/**
 * Returns the amber that ends a green, and the time from the end of that green to the end of its
 * split. Neither is shorter than the signal group's or the ending phase's.
 */
export const computeEnding = (group: Group, { endingPhases, protectedIntervals }: Run) => {
  if (endingPhases.length === 0) return { amberS: group.amberS, changeS: 0 };
  const timings = group.kind === 'pedestrian' ? [group] : [group, ...endingPhases];
  const permissiveS = protectedIntervals.length === 0 ? (group.permissiveAmberS ?? 0) : 0;
  const existingS = Math.max(...timings.map(({ amberS }) => amberS));
  const amberS = Math.max(existingS, permissiveS);
  return { amberS, changeS: Math.max(...timings.map(changeOf)) + (amberS - existingS) };
};

const computeGreens = (timeline: Timeline, phased: PhasedGroup, cycleS: number): Green[] => {
  const { group } = phased;
  const runs = findRuns(timeline, phased);
  const greens = runs.flatMap((run, k) => {
    const { amberS, changeS } = computeEnding(group, run);
    const fromS =
      run.startS + computeRedRevertS(group, { run, previous: runs.at(k - 1) ?? run, cycleS });
    const untilS = run.startS + run.splitS - changeS;
    if (roundToMs(untilS - fromS) < group.minGreenS) return [];
    const protectedFromS = run.startS + run.splitS - sumSplits(run.protectedIntervals);
    const parts: Green[] = [
      { fromS, untilS: Math.min(protectedFromS, untilS), permissive: true },
      { fromS: Math.max(protectedFromS, fromS), untilS },
    ].filter((part) => roundToMs(part.untilS - part.fromS) > 0);
    return parts.map((part) =>
      part === parts.at(-1) && amberS > group.amberS ? { ...part, amberS } : part,
    );
  });
  return greens.map((green) => wrapGreen(green, cycleS)).sort((a, b) => a.fromS - b.fromS);
};

interface Succession {
  readonly previous: Run;
  readonly run: Run;
  readonly cycleS: number;
}

/** Returns the time by which a green must start late to leave the minimum red before it. */
const computeRedRevertS = (group: Group, { previous, run, cycleS }: Succession): number => {
  if (previous.endingPhases.length === 0) return 0;
  const { amberS, changeS } = computeEnding(group, previous);
  const gapS = wrapToCycle(run.startS - previous.startS - previous.splitS, cycleS);
  return Math.max(0, (group.minRedS ?? DEFAULT_MIN_RED_S) - (changeS - amberS + gapS));
};

/**
 * Shifts a green interval by whole cycles so that it starts within the first cycle. The interval
 * may end in the next cycle.
 */
const wrapGreen = (green: Green, cycleS: number): Green => {
  const fromS = wrapToCycle(green.fromS, cycleS);
  return { ...green, fromS, untilS: roundToMs(fromS + green.untilS - green.fromS) };
};
