/** Finds the splits of one signal for a given cycle, by moving time between its phases. */

import { roundToMs, sumOf } from '../../../../protocol/arithmetic.ts';
import { createServiceModel, type ServedTiming, withOffset } from '../model/capacity-profiles.ts';
import type { Signal } from '../model/network.ts';
import type { SignalInput, Timing, TimingRules } from '../model/search-input.ts';
import { computeApproachCost, isOverloaded } from './objective.ts';
import {
  fillCycle,
  findCoordinatedPhases,
  findMainPhase,
  layOutSplits,
  measureCycleS,
  measureStaggersS,
  type PhasePair,
  type Rings,
  type Splits,
  splitsOf,
  swapPhases,
} from './rings.ts';

/** A signal whose timing may change. */
export interface AdjustableSignal {
  readonly signal: Signal;
  readonly existing: ServedTiming;
  readonly rings: Rings;
  readonly floorsS: Splits;
  readonly mayChange: SignalInput['mayChange'];
  readonly rules: TimingRules | undefined;
  /** The phases that may change places, grouped by barrier. */
  readonly swappable: readonly (readonly PhasePair[])[];
}

interface SearchOptions {
  /** True if a requirement forces a change. An overload then only adds to the cost. */
  readonly isForced: boolean;
  /** Returns the splits that the phases keep at a cycle, beyond their floors. */
  readonly listReservesS?: (cycleS: number) => Splits;
}

const STEPS_S = [6, 2];
const SWEEPS_MAX = 12;
/** Phase changes in two rings that are further apart than this do not affect each other. */
const STAGGER_MAX_S = 8;

export class SplitSearch {
  readonly #adjustable: AdjustableSignal;
  readonly #serveTiming: (timing: Timing) => ServedTiming;
  readonly #options: SearchOptions;
  /** The floors with the reserves, for each cycle so far. */
  readonly #floors = new Map<number, Splits>();
  /** Above the floors, the rules depend on how the rings overlap, so verdicts are cached by that. */
  readonly #verdicts = new Map<string, boolean>();
  /** The best splits for each cycle so far. */
  readonly #best = new Map<number, Splits | undefined>();

  constructor(adjustable: AdjustableSignal, options: SearchOptions) {
    this.#adjustable = adjustable;
    this.#serveTiming = createServiceModel(adjustable.signal);
    this.#options = options;
  }

  get transfers(): readonly Splits[] {
    const { rings, mayChange } = this.#adjustable;
    return mayChange === 'everything' ? rings.transfers : [];
  }

  /** The transfers by which only coordinated phases grow, and only other phases shrink. */
  get transfersToCoordinated(): Splits[] {
    const { rings, signal } = this.#adjustable;
    const coordinated = findCoordinatedPhases(rings, signal.referencePhases);
    return this.transfers.filter((transfer) =>
      transfer.every((change, k) => (coordinated.includes(k) ? change >= 0 : change <= 0)),
    );
  }

  get shortestCycleS(): number {
    const { rings, floorsS, existing, mayChange } = this.#adjustable;
    return mayChange === 'offset' ? existing.cycleS : measureCycleS(rings, floorsS.map(Math.ceil));
  }

  /** Returns the best timing for even arrivals, or undefined if none is allowed at this cycle. */
  findTiming(cycleS: number): ServedTiming | undefined {
    const { existing, mayChange } = this.#adjustable;
    if (mayChange !== 'everything' && cycleS === existing.cycleS)
      return withOffset(existing, existing.offsetS);
    if (mayChange === 'offset') return undefined;
    if (!this.#best.has(cycleS)) this.#best.set(cycleS, this.#optimise(cycleS));
    const splitsS = this.#best.get(cycleS);
    return splitsS && this.#serve(splitsS, 0);
  }

  /** Returns the existing timing as a starting point, or another with its cycle if it is not allowed. */
  findExistingTiming(): ServedTiming | undefined {
    const { rings, floorsS, existing, mayChange } = this.#adjustable;
    if (mayChange !== 'everything') return this.findTiming(existing.cycleS);
    const splitsS = fillCycle(rings, raiseSplits(splitsOf(existing), floorsS), existing.cycleS);
    const timing = splitsS && this.#serve(splitsS, existing.offsetS);
    return timing && this.isAllowed(timing) ? timing : this.findTiming(existing.cycleS);
  }

  /** Applies a transfer. Returns undefined if a split would fall below its floor. */
  transfer(timing: ServedTiming, transfer: Splits, stepS: number): ServedTiming | undefined {
    const splitsS = timing.phases.map(({ splitS }, k) =>
      roundToMs(splitS + stepS * (transfer[k] ?? 0)),
    );
    const fits = this.#floorsAt(timing.cycleS).every((floorS, k) => (splitsS[k] ?? 0) >= floorS);
    return fits ? this.#serve(splitsS, timing.offsetS, this.#ringsOf(timing)) : undefined;
  }

  /** Returns the timings that differ from `timing` only in the order within one barrier. */
  listReorderings(timing: ServedTiming): ServedTiming[] {
    const current = this.#ringsOf(timing);
    const listOrders = ([pair, ...others]: readonly PhasePair[]): Rings[] =>
      pair ? listOrders(others).flatMap((rings) => [rings, swapPhases(rings, pair)]) : [current];
    return this.#adjustable.swappable
      .flatMap((pairs) => listOrders(pairs).slice(1))
      .map((rings) => this.#serve(splitsOf(timing), timing.offsetS, rings));
  }

  overloads({ services }: ServedTiming): boolean {
    return isOverloaded(services, this.#adjustable.existing.services);
  }

  isAllowed(timing: ServedTiming): boolean {
    return (
      (this.#options.isForced || !this.overloads(timing)) &&
      this.#keepsRules(splitsOf(timing), this.#ringsOf(timing))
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

  /** A reserve is no safety time, so it yields to a requirement if the cycle cannot hold both. */
  #floorsAt(cycleS: number): Splits {
    const known = this.#floors.get(cycleS);
    if (known) return known;
    const { rings, floorsS } = this.#adjustable;
    const reservedS = raiseSplits(floorsS, this.#options.listReservesS?.(cycleS) ?? []);
    const yields =
      this.#options.isForced && measureCycleS(rings, reservedS.map(Math.ceil)) > cycleS;
    const chosenS = yields ? floorsS : reservedS;
    this.#floors.set(cycleS, chosenS);
    return chosenS;
  }

  /** Returns the rings in the order that a timing has. */
  #ringsOf({ phases }: Timing): Rings {
    const { rings, swappable } = this.#adjustable;
    if (swappable.length === 0) return rings;
    return swappable
      .flat()
      .filter(([k]) => phases[k]?.position !== rings.phases[k]?.position)
      .reduce(swapPhases, rings);
  }

  #serve(splitsS: Splits, offsetS: number, rings = this.#adjustable.rings): ServedTiming {
    return this.#serveTiming(layOutSplits(rings, splitsS, offsetS));
  }

  #keepsRules(splitsS: Splits, rings = this.#adjustable.rings): boolean {
    const { rules } = this.#adjustable;
    const key = `${rings.barriers} ${measureStaggersS(rings, splitsS, STAGGER_MAX_S)}`;
    return this.#verdicts.getOrInsertComputed(
      key,
      () => rules?.check(layOutSplits(rings, splitsS, 0)) === undefined,
    );
  }

  #optimise(cycleS: number): Splits | undefined {
    const { rings, mayChange } = this.#adjustable;
    if (mayChange === 'cycle') {
      const splitsS = scaleSplits(rings, this.#floorsAt(cycleS), cycleS);
      return splitsS && this.isAllowed(this.#serve(splitsS, 0)) ? splitsS : undefined;
    }
    const [, shorter] =
      [...this.#best]
        .filter(([otherS, splitsS]) => splitsS && otherS < cycleS)
        .sort(([a], [b]) => b - a)[0] ?? [];
    const floorsS = this.#floorsAt(cycleS);
    const start = [
      ...(shorter ? [raiseSplits(shorter, floorsS)] : []),
      ...listStartingSplits(rings, floorsS),
    ]
      .map((splitsS) => fillCycle(rings, splitsS.map(Math.ceil), cycleS))
      .find((splitsS) => splitsS && this.#keepsRules(splitsS));
    if (!start) return undefined;
    let timing = this.#serve(start, 0);
    for (const stepS of shorter ? STEPS_S.slice(-1) : STEPS_S)
      timing = this.#descend(timing, stepS);
    if (this.overloads(timing)) timing = this.#descend(timing, 1);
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

/** Scales the time that each phase has beyond its floor. Returns undefined if the cycle is too short. */
const scaleSplits = (rings: Rings, floorsS: Splits, cycleS: number): Splits | undefined => {
  const splitsS = raiseSplits(splitsOf(rings), floorsS);
  const shortestS = measureCycleS(rings, floorsS);
  const factor = Math.max(0, cycleS - shortestS) / (measureCycleS(rings, splitsS) - shortestS || 1);
  const scaledS = splitsS.map((splitS, k) =>
    Math.floor((floorsS[k] ?? 0) * (1 - factor) + factor * splitS),
  );
  return fillCycle(rings, raiseSplits(scaledS, floorsS), cycleS);
};

const raiseSplits = (splitsS: Splits, floorsS: Splits): Splits =>
  splitsS.map((splitS, k) => Math.max(splitS, floorsS[k] ?? 0));

/**
 * Lists short splits from which to fill a cycle. The floors alone may overlap the rings in a way that
 * breaks a rule. Turn phases of equal length, or of their existing length, rarely do.
 */
const listStartingSplits = (rings: Rings, floorsS: Splits): Splits[] => {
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
