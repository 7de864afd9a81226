/**
 * Measures the time that intersections spend below their preferred control mode. It samples the
 * stage controllers directly, because a journal would slow the run down.
 */
import { followsPhases } from '../../../actors/observability/node-forecast.ts';
import type { Context as Phases } from '../../../machines/signal-control/phases.ts';
import { CONTROLS, type Intersection } from '../../../protocol/district/district.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';

export class FallbackTime {
  #samples = 0;
  #fallbackSamples = 0;

  /** Samples every intersection that has a single node. Call this at regular intervals. */
  sample(simulations: readonly Simulation[]): void {
    for (const simulation of simulations) {
      for (const intersection of simulation.district.intersections) {
        if (intersection.node === undefined) continue;
        const node = simulation.node(intersection.node);
        const phases = node.getSnapshot('phases');
        const isRunning = phases !== undefined && followsPhases(phases);
        const mode = isRunning && (phases.context as Phases).mode.report.mode;
        this.#samples += 1;
        if (!mode || isFallback(intersection, mode)) this.#fallbackSamples += 1;
      }
    }
  }

  /** The share of intersection-seconds in fallback, including those without a running node. */
  get percent(): number {
    return this.#samples > 0 ? (100 * this.#fallbackSamples) / this.#samples : 0;
  }
}

/** Preemption and external control are not control modes of the district file, and do not count. */
const isFallback = ({ control = 'adaptive' }: Intersection, mode: string): boolean => {
  const lowerModes: readonly string[] = CONTROLS.slice(0, CONTROLS.indexOf(control));
  return lowerModes.includes(mode === 'free' ? 'fixed' : mode);
};

/** Formats the line of the summary. Returns no line if no intersection fell back. */
export const formatFallback = (percent: number): string[] =>
  percent > 0
    ? [`fallback: intersections ran below their control mode ${percent.toFixed(1)} % of the time`]
    : [];
