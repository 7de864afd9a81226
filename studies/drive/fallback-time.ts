/**
 * Measures the time that intersections spend below their preferred control mode. It samples the
 * stage controllers directly, because a journal would slow the run down.
 */
import { followsPhases } from '../../actors/district/observability/node-forecast.ts';
import { CONTROLS, type Intersection } from '../../protocol/district/district.ts';
import { MODE_REASONS, type ModeReport } from '../../protocol/district/status/control-mode.ts';
import { formatList } from '../../protocol/list-text.ts';
import type { Simulation } from '../../simulation/district/simulation.ts';

/** The intersections that were in fallback for one reason, which is a key of `REASON_TEXTS`. */
export interface FallbackReason {
  readonly reason: string;
  readonly intersections: readonly string[];
}

const REASON_TEXTS: Readonly<Record<string, string>> = {
  ...MODE_REASONS,
  notCycling: 'the node was down, starting or in flash',
};

export class FallbackTime {
  readonly #idsByReason = new Map<string, Set<string>>();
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
        const report = isRunning ? phases.context.mode.report : undefined;
        this.#samples += 1;
        if (report && !isFallback(intersection, report)) continue;
        this.#fallbackSamples += 1;
        const reason = report?.reason ?? 'notCycling';
        const ids = this.#idsByReason.get(reason) ?? new Set();
        this.#idsByReason.set(reason, ids.add(intersection.id));
      }
    }
  }

  /** The share of intersection-seconds in fallback, including those without a running node. */
  get percent(): number {
    return this.#samples > 0 ? (100 * this.#fallbackSamples) / this.#samples : 0;
  }

  get reasons(): FallbackReason[] {
    return [...this.#idsByReason].map(([reason, ids]) => ({ reason, intersections: [...ids] }));
  }
}

/** Preemption, external control and running free under a plan are intended, and do not count. */
const isFallback = (
  { control = 'adaptive' }: Intersection,
  { mode, reason }: ModeReport,
): boolean => {
  if (reason === 'freePlan' && control === 'coordinated') return false;
  const lowerModes: readonly string[] = CONTROLS.slice(0, CONTROLS.indexOf(control));
  return lowerModes.includes(mode === 'free' ? 'fixed' : mode);
};

interface RunWithFallback {
  readonly fallbackReasons?: readonly FallbackReason[];
}

/** Returns one text for each reason that occurred in any of the runs. */
export const describeFallbackReasons = (runs: readonly RunWithFallback[]): string[] => {
  const all = runs.flatMap(({ fallbackReasons = [] }) => fallbackReasons);
  return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, same]) => {
    const ids = new Set(same.flatMap(({ intersections }) => intersections));
    return `at ${formatList([...ids])}: ${REASON_TEXTS[reason] ?? reason}`;
  });
};

/** Formats the lines of the summary. Returns none if no intersection fell back. */
export const formatFallback = (
  run: RunWithFallback & { readonly fallbackPercent: number },
): string[] =>
  run.fallbackPercent > 0
    ? [
        `fallback: intersections ran below their control mode ${run.fallbackPercent.toFixed(1)} % of the time`,
        ...describeFallbackReasons([run]).map((text) => `  ${text}`),
      ]
    : [];
