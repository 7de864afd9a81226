/** The last check before anything is written. It judges the new file as it was parsed again. */
import type { Controller } from '../../formats/synchro/utdf/controller.ts';
import { sumSplits } from '../../formats/synchro/utdf/cycle-time.ts';
import type { Phase } from '../../formats/synchro/utdf/phases.ts';
import { groupByBarrier } from '../../machines/signals/timing-search/model/phases.ts';
import { listUnmetLimits } from '../../machines/signals/timing-search/search/requirements.ts';
import { roundToMs } from '../../protocol/arithmetic.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { toTiming } from './analysis/network.ts';
import type { PreparedSignal } from './signal-study.ts';

/** Throws `OperatorError` if a timing breaks a rule of the existing one. */
export const assertSafeTiming = (study: PreparedSignal, written: Controller): void => {
  const problem =
    findPhaseProblem(study, written) ??
    study.rules.checkLamps(written) ??
    listUnmetLimits(study, toTiming(study.signal, written))[0]?.message;
  if (problem === undefined) return;
  throw new OperatorError(
    `the new timing of signal ${written.id} is unsafe, so nothing was written: ${problem}`,
  );
};

const findPhaseProblem = (
  { limits, swappable }: PreparedSignal,
  { phases }: Controller,
): string | undefined => {
  const describeSettings = (phase: Phase | undefined, k: number) =>
    JSON.stringify({
      ...phase,
      startS: 0,
      splitS: 0,
      ...(swappable.flat(2).includes(k) && { position: 0 }),
    });
  for (const [k, { phase, minimumS }] of limits.entries()) {
    if (describeSettings(phase, k) !== describeSettings(phases[k], k))
      return `a setting of phase ${phase.number} has changed`;
    const shortS = roundToMs(Math.min(phase.splitS, minimumS) - (phases[k]?.splitS ?? 0));
    if (shortS > 0) return `the split of phase ${phase.number} is ${shortS} s too short`;
  }
  const isUneven = groupByBarrier(phases).some((rings) => new Set(rings.map(sumSplits)).size > 1);
  return isUneven ? 'its rings do not meet at a barrier' : undefined;
};
