/**
 * Derives the start of each phase for a file that has only what a timing sheet states: the order of
 * the phases, their splits, and the point to which the offset refers.
 */

import {
  groupByBarrier,
  wrapToCycle,
} from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { Cells } from './cells.ts';
import type { Controller } from './controller.ts';
import { sumSplits } from './cycle-time.ts';
import { findReferencePointS } from './offset-reference.ts';
import type { Phase } from './phases.ts';

/** Timing sheets state times in tenths of a second. */
const ROUNDING_S = 0.05;

type Timing = Pick<Controller, 'control' | 'cycleS' | 'phases' | 'referencePhases'>;

/**
 * `cells` are those of [Timeplans]. The maximum greens of a controller without a fixed cycle need
 * not add up, so they determine its cycle. Throws `SynchroError` if the splits of another do not.
 */
export const deriveStarts = (timing: Timing, cells: Cells): Pick<Timing, 'cycleS' | 'phases'> => {
  const runsFree = timing.control === 'actuated';
  const placed = new Map<number, Phase>();
  let cycleS = 0;
  const barrierOf = (rings: readonly Phase[][]) => rings[0]?.[0]?.barrier ?? 0;
  for (const rings of groupByBarrier(timing.phases).sort((a, b) => barrierOf(a) - barrierOf(b))) {
    const lengthS = Math.max(...rings.map(sumSplits));
    if (!runsFree && rings.some((ring) => lengthS - sumSplits(ring) > ROUNDING_S)) {
      const describe = (ring: Phase[]) =>
        `${sumSplits(ring)} s in phase ${ring.map(({ number }) => number).join(' and ')}`;
      cells.reject(
        `has rings that do not meet at a barrier (MaxGreen, Yellow and AllRed add up to ${rings.map(describe).join(', but ')}), and a fixed cycle`,
      );
    }
    for (const ring of rings) {
      for (const [k, phase] of ring.entries()) {
        const fromS = sumSplits(ring.slice(0, k));
        const splitS = k === ring.length - 1 ? roundToMs(lengthS - fromS) : phase.splitS;
        placed.set(phase.number, { ...phase, startS: cycleS + fromS, splitS });
      }
    }
    cycleS = roundToMs(cycleS + lengthS);
  }
  if (!runsFree && Math.abs(cycleS - timing.cycleS) > ROUNDING_S) {
    cells.reject(
      `has splits (MaxGreen, Yellow and AllRed) that add up to ${cycleS} s, but Cycle Length ${timing.cycleS}`,
    );
  }
  if (timing.control === 'fixed' && timing.referencePhases.length === 0)
    cells.warn('has no Reference Phase', 'its offset refers to its first phase');
  const phases = timing.phases.map((phase) => placed.get(phase.number) ?? phase);
  const pointS = findReferencePointS({ ...timing, cycleS, phases }, cells);
  return {
    cycleS,
    phases: phases.map((phase) => ({
      ...phase,
      startS: wrapToCycle(phase.startS - pointS, cycleS),
    })),
  };
};
