/** Finds the splits of one signal for a given cycle, by moving time between its phases. */
import { roundToMs } from '../../../integrations/synchro/cycle-time.ts';
import { sumOf } from '../../retime/timing.ts';
import { createServiceModel } from '../analysis/capacity-profiles.ts';
import type { Signal } from '../analysis/network.ts';
import type { ServedTiming } from '../analysis/platoons.ts';
import { computeApproachCost, isOverloaded } from './objective.ts';
import {
  fillCycle,
  findMainPhase,
  layOutSplits,
  measureCycleS,
  measureStaggersS,
  type Rings,
  type Splits,
  splitsOf,
} from './rings.ts';
import type { TimingRules } from './timing-rules.ts';

/** A signal whose timing may change. */
export interface AdjustableSignal {
  readonly signal: Signal;
  readonly existing: ServedTiming;
  readonly rings: Rings;
  readonly floorsS: Splits;
  readonly rules: TimingRules;
}

const STEPS_S = [6, 2];
const SWEEPS_MAX = 12;
/** Phase changes in two rings that are further apart than this do not affect each other. */
const STAGGER_MAX_S = 8;

export class SplitSearch {
  readonly #adjustable: AdjustableSignal;
  readonly #computeServices: ReturnType<typeof createServiceModel>;
  /** Above the floors, the rules depend on how the rings overlap, so verdicts are cached by that. */
  readonly #verdicts = new Map<string, boolean>();
  /** The best splits for each cycle so far. */
  readonly #best = new Map<number, Splits | undefined>();

  constructor(adjustable: AdjustableSignal) {
    this.#adjustable = adjustable;
    this.#computeServices = createServiceModel(adjustable.signal);
  }

  get transfers(): readonly Splits[] {
    return this.#adjustable.rings.transfers;
  }

  get shortestCycleS(): number {
    const { rings, floorsS } = this.#adjustable;
    return measureCycleS(rings, floorsS.map(Math.ceil));
  }

  /** Returns the best timing for even arrivals, or undefined if none is allowed at this cycle. */
  findTiming(cycleS: number): ServedTiming | undefined {
    if (!this.#best.has(cycleS)) this.#best.set(cycleS, this.#optimise(cycleS));
    const splitsS = this.#best.get(cycleS);
    return splitsS && this.#serve(splitsS, 0);
  }

  /** Returns the existing timing as a starting point, or another with its cycle if it is not allowed. */
  findExistingTiming(): ServedTiming | undefined {
    const { rings, floorsS, existing } = this.#adjustable;
    const raised = splitsOf(existing).map((splitS, k) => Math.max(splitS, floorsS[k] ?? 0));
    const splitsS = fillCycle(rings, raised, existing.cycleS);
    const timing = splitsS && this.#serve(splitsS, existing.offsetS);
    return timing && this.isAllowed(timing) ? timing : this.findTiming(existing.cycleS);
  }

  /** Applies a transfer. Returns undefined if a split would fall below its floor. */
  transfer(timing: ServedTiming, transfer: Splits, stepS: number): ServedTiming | undefined {
    const splitsS = timing.phases.map(({ splitS }, k) =>
      roundToMs(splitS + stepS * (transfer[k] ?? 0)),
    );
    const fits = this.#adjustable.floorsS.every((floorS, k) => (splitsS[k] ?? 0) >= floorS);
    return fits ? this.#serve(splitsS, timing.offsetS) : undefined;
  }

  isAllowed(timing: ServedTiming): boolean {
    return (
      !isOverloaded(timing.services, this.#adjustable.existing.services) &&
      this.#keepsRules(splitsOf(timing))
    );
  }

  computeIsolatedCost(timing: ServedTiming): number {
    const { signal, existing } = this.#adjustable;
    return sumOf(
      signal.approaches.map((approach) =>
        computeApproachCost(approach, timing, { existing: existing.services }),
      ),
    );
  }

  #serve(splitsS: Splits, offsetS: number): ServedTiming {
    const timing = layOutSplits(this.#adjustable.rings, splitsS, offsetS);
    return { ...timing, services: this.#computeServices(timing) };
  }

  #keepsRules(splitsS: Splits): boolean {
    const { rings, rules } = this.#adjustable;
    const key = `${measureStaggersS(rings, splitsS, STAGGER_MAX_S)}`;
    const verdict =
      this.#verdicts.get(key) ?? rules.check(layOutSplits(rings, splitsS, 0)) === undefined;
    this.#verdicts.set(key, verdict);
    return verdict;
  }

  #optimise(cycleS: number): Splits | undefined {
    const { rings, existing } = this.#adjustable;
    const [, shorter] =
      [...this.#best]
        .filter(([otherS, splitsS]) => splitsS && otherS < cycleS)
        .sort(([a], [b]) => b - a)[0] ?? [];
    const start = [...(shorter ? [shorter] : []), ...listStartingSplits(this.#adjustable)]
      .map((splitsS) => fillCycle(rings, splitsS.map(Math.ceil), cycleS))
      .find((splitsS) => splitsS && this.#keepsRules(splitsS));
    if (!start) return undefined;
    let timing = this.#serve(start, 0);
    for (const stepS of shorter ? STEPS_S.slice(-1) : STEPS_S)
      timing = this.#descend(timing, stepS);
    if (isOverloaded(timing.services, existing.services)) timing = this.#descend(timing, 1);
    return this.isAllowed(timing) ? splitsOf(timing) : undefined;
  }

  #descend(start: ServedTiming, stepS: number): ServedTiming {
    const { transfers } = this;
    let best = { timing: start, cost: this.computeIsolatedCost(start) };
    let [next, failures] = [0, 0];
    for (
      let trial = 0;
      failures < transfers.length && trial < SWEEPS_MAX * (transfers.length + 1);
      trial += 1
    ) {
      const timing = this.transfer(best.timing, transfers[next % transfers.length] ?? [], stepS);
      const cost = timing ? this.computeIsolatedCost(timing) : best.cost;
      if (timing && cost < best.cost && this.#keepsRules(splitsOf(timing)))
        [best, failures] = [{ timing, cost }, 0];
      else [next, failures] = [next + 1, failures + 1];
    }
    return best.timing;
  }
}

/**
 * Lists short splits from which to fill a cycle. The floors alone may overlap the rings in a way that
 * breaks a rule. Turn phases of equal length, or of their existing length, rarely do.
 */
const listStartingSplits = ({ rings, floorsS }: AdjustableSignal): Splits[] => {
  const [equal, kept] = [[...floorsS], [...floorsS]];
  for (const barrier of rings.barriers) {
    const minor = barrier.flatMap((ring) => ring.filter((k) => k !== findMainPhase(rings, ring)));
    for (const k of minor) {
      equal[k] = Math.max(...minor.map((other) => floorsS[other] ?? 0));
      kept[k] = Math.max(floorsS[k] ?? 0, rings.phases[k]?.splitS ?? 0);
    }
  }
  return [floorsS, equal, kept];
};
