/**
 * Improves the offsets and splits of a system step by step, as TRANSYT does. A step is judged on the
 * approaches near it, so the work grows only in proportion to the number of signals.
 */
import type { ReportActivity } from '../../../../protocol/activity.ts';
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { type ServedTiming, withOffset } from '../model/capacity-profiles.ts';
import type { Approach, Route, Signal } from '../model/network.ts';
import { assessApproach } from '../model/performance.ts';
import {
  computeTraffic,
  dischargeApproach,
  type Timings,
  type Traffic,
  timingOf,
} from '../model/platoons.ts';
import type { LaneGroup, Risks } from '../model/search-input.ts';
import { computeApproachCost, missesTarget } from './objective.ts';
import {
  computeFavouredCost,
  computeRuleCost,
  countBrokenGoals,
  type ProgressionGoal,
} from './progression.ts';
import type { SignalRequirements } from './requirements.ts';
import {
  addRisks,
  computeRiskCost,
  countAddedRisks,
  listRisenRisks,
  type RiskLimits,
} from './risk-limits.ts';
import { computeFailureCost } from './service-level.ts';
import { findBranch, type SignalTree } from './signal-tree.ts';
import type { SplitSearch } from './split-search.ts';
import { listBandTimings } from './street-bands.ts';

export interface SignalSystem {
  readonly tree: SignalTree;
  readonly existing: Timings;
  /** Only signals with a search may change. */
  readonly searches: ReadonlyMap<Signal, SplitSearch>;
  /** The requirements of the signals that may change. */
  readonly requirements: ReadonlyMap<Signal, SignalRequirements>;
  readonly streets: readonly (readonly Route[])[];
  /** Empty if only delay counts. */
  readonly goals: readonly ProgressionGoal[];
  readonly riskLimits: RiskLimits;
  /** The lane groups that should stay better than level of service F. */
  readonly guarded: ReadonlySet<LaneGroup>;
  /** The traffic of the whole study, because a street may lead out of the system. */
  readonly surroundings?: Traffic;
  readonly onProgress?: ReportActivity | undefined;
}

export interface Settled {
  readonly timings: Timings;
  /** The cost of the approaches and of the named directions. Like the next two, in veh-s/h. */
  readonly cost: number;
  /** The cost of missing the targets for risk and progression, at a strictness of 1. */
  readonly ruleCost: number;
  /** The control delay, also at signals without counts. */
  readonly delay: number;
  /** The number of goals that break the rule on progression. */
  readonly broken: number;
  /** The number of risks that exceed their limit. */
  readonly risen: number;
}

/** A branch is shifted as a whole only if few approaches cross its boundary. */
const BOUNDARY_APPROACHES_MAX = 4;
/** A step must save this many vehicle-seconds per hour, so that settings do not change for nothing. */
const SAVING_MIN = 20;
/** A second of split that saves fewer vehicle-seconds per hour than this is spare. */
const SPARE_SAVING_MAX = 5;
const SPARE_STEPS_S = [6, 1];
const PIVOT_STEP_S = 5;
const REPEATS_MAX = 10;
const ORDER_SHIFTS_S = [0, 6, -6, 12, -12, 18, -18];
/** Better platoons cannot make up for splits that cost this much more with even arrivals. */
const ISOLATED_LOSS_MAX = 1.04;

/** Appends the approaches that the traffic of `approaches` reaches next. */
const withDownstream = (approaches: readonly Approach[]): Approach[] => {
  const all = new Set(approaches);
  for (const { downstream } of approaches) for (const next of downstream) all.add(next);
  return [...all];
};

/** Returns the approaches whose platoons enter or leave a set of signals. */
const findBoundary = (moved: ReadonlySet<Signal>): Approach[] =>
  withDownstream([...moved].flatMap(({ approaches }) => approaches)).filter(
    ({ signal, feeder }) => feeder && moved.has(signal) !== moved.has(feeder.signal),
  );

export class HillClimb {
  readonly #system: SignalSystem;
  readonly #strictness: number;
  #traffic: Traffic;
  /** The added risks of the whole system. A step updates the part that is near it. */
  #risks: Risks | undefined;

  /**
   * A signal that has its existing timing object in `start` stays as it is. `strictness` scales the
   * `ruleCost`: low values let the climb pass timings that break a rule.
   */
  constructor(system: SignalSystem, start: Timings, strictness = 1) {
    this.#strictness = strictness;
    const searches = new Map(
      [...system.searches].filter(([signal]) => start.get(signal) !== system.existing.get(signal)),
    );
    this.#system = { ...system, searches };
    this.#traffic = computeTraffic(start, system.surroundings);
  }

  /** Follows all platoons anew, and returns the timings with their total cost. */
  settle(): Settled {
    const { existing, goals, guarded, surroundings } = this.#system;
    const timings = new Map([...existing.keys()].map((one) => [one, this.#timingOf(one)]));
    this.#traffic = computeTraffic(timings, surroundings);
    const approaches = [...timings.keys()].flatMap((signal) => signal.approaches);
    const favouredCost = computeFavouredCost(goals, this.#traffic);
    const risks = this.#countAdded(timings.keys());
    this.#risks = risks;
    return {
      timings,
      cost:
        this.#computeCost(approaches) +
        favouredCost +
        computeFailureCost(guarded, approaches, this.#traffic),
      ruleCost: computeRuleCost(goals, this.#traffic) + computeRiskCost(risks),
      delay: this.#computeDelay(approaches),
      broken: countBrokenGoals(goals, this.#traffic),
      risen: listRisenRisks(risks).length,
    };
  }

  /**
   * Tries the widest bands of each street. Shifts of single signals rarely find them, because a band
   * needs all signals at once. One signal keeps its offset, preferably one that must.
   */
  improveBands(): void {
    const { existing, searches, streets } = this.#system;
    const listOrders = (signal: Signal, timing: ServedTiming) => {
      const search = searches.get(signal);
      return search?.listReorderings(timing).filter((one) => search.isAllowed(one)) ?? [];
    };
    for (const routes of streets) {
      const street = (routes[0]?.stops ?? []).flatMap(({ signal }) =>
        existing.has(signal) ? signal : [],
      );
      const moved = street.filter((signal) => searches.has(signal));
      const anchor = street.find((signal) => !searches.has(signal)) ?? moved[0];
      if (!anchor || moved.length === 0 || street.length < 2) continue;
      const attempt = this.#prepareSteps(withDownstream(moved.flatMap((one) => one.approaches)));
      const current = new Map(street.map((signal) => [signal, this.#timingOf(signal)]));
      for (const timings of listBandTimings(routes, current, listOrders)) {
        const byS = this.#timingOf(anchor).offsetS - (timings.get(anchor)?.offsetS ?? 0);
        const changes = [...timings].filter(([signal]) => searches.has(signal));
        attempt(
          changes.map(([signal, timing]) => {
            const { offsetS } = this.#timingOf(signal);
            return [
              signal,
              withOffset(timing, offsetS + Math.round(timing.offsetS + byS - offsetS)),
            ];
          }),
        );
      }
    }
  }

  /**
   * Tries offsets all round the cycle, as Link Pivot does (Day and Bullock 2011), because the best
   * one is often half a cycle away, and timings that break a rule may lie between.
   */
  pivotOffsets(): void {
    for (const { moved, attempt } of this.#listMoves()) {
      const starts = moved.map((one) => [one, this.#timingOf(one)] as const);
      const cycleS = Math.max(...starts.map(([, timing]) => timing.cycleS));
      for (let byS = PIVOT_STEP_S; byS < cycleS; byS += PIVOT_STEP_S)
        attempt(starts.map(([one, timing]) => [one, shiftTiming(timing, byS)]));
    }
  }

  /** Tries each shift in both directions. */
  improveOffsets(shiftsS: readonly number[]): void {
    for (const { moved, attempt } of this.#listMoves()) {
      for (const byS of shiftsS.flatMap((shiftS) => [shiftS, -shiftS]))
        repeat(() => attempt(moved.map((one) => [one, shiftTiming(this.#timingOf(one), byS)])));
    }
  }

  /** Yields every branch and every single signal whose offset can be shifted. */
  *#listMoves() {
    const { tree, searches } = this.#system;
    for (const signal of searches.keys()) {
      const branch = findBranch(tree, signal, (other) => searches.has(other));
      for (const moved of branch.size > 1 ? [branch, new Set([signal])] : [branch]) {
        const boundary = findBoundary(moved);
        if (boundary.length > 0 && (moved.size === 1 || boundary.length <= BOUNDARY_APPROACHES_MAX))
          yield { moved: [...moved], attempt: this.#prepareSteps(withDownstream(boundary)) };
      }
    }
  }

  improveSplits(stepS: number): void {
    for (const [signal, search] of this.#system.searches) {
      const nearby = withDownstream(signal.approaches);
      const attempt = this.#prepareSteps(nearby);
      const isGoalAtStake =
        this.#computeGoalCost(this.#findGoals(nearby), nearby, this.#countRisks()) !== 0;
      const lossMax = isGoalAtStake ? Number.POSITIVE_INFINITY : ISOLATED_LOSS_MAX;
      for (const transfer of search.transfers) {
        repeat(() => {
          const current = this.#timingOf(signal);
          const next = search.transfer(current, transfer, stepS);
          if (!next || (search.overloads(next) && !search.overloads(current))) return false;
          const limit = lossMax * search.computeIsolatedCost(current);
          if (search.computeIsolatedCost(next) > limit) return false;
          return listPlacements(next, stepS).some((timing) =>
            attempt([[signal, timing]], () => search.isAllowed(next)),
          );
        });
      }
    }
  }

  /**
   * Tries the other orders of each signal's phases. A new order moves the greens of one direction,
   * so it is tried with shifts of the signal and of the signals beyond it.
   */
  improveOrders(): void {
    const { tree, searches } = this.#system;
    for (const [signal, search] of searches) {
      const reorderings = search.listReorderings(this.#timingOf(signal));
      if (reorderings.length === 0) continue;
      const branch = findBranch(tree, signal, (other) => searches.has(other));
      const beyond = [...branch].filter((other) => other !== signal);
      const boundary = findBoundary(new Set(beyond));
      const followers = boundary.length > BOUNDARY_APPROACHES_MAX ? [] : beyond;
      const starts = followers.map((one) => [one, this.#timingOf(one)] as const);
      const attempt = this.#prepareSteps(
        withDownstream(withDownstream([...signal.approaches, ...boundary])),
      );
      for (const next of reorderings.filter((one) => search.isAllowed(one))) {
        for (const ownS of ORDER_SHIFTS_S) {
          for (const beyondS of followers.length > 0 ? ORDER_SHIFTS_S : [0]) {
            const shifted = starts.map(
              ([one, timing]) => [one, shiftTiming(timing, ownS + beyondS)] as const,
            );
            attempt([[signal, shiftTiming(next, ownS)], ...shifted]);
          }
        }
      }
    }
  }

  /**
   * Gives the coordinated phases the time that no other phase needs, as far as that adds no delay.
   * The cost rewards any reserve, but a stuck detector would hold a phase for its whole split.
   */
  releaseSpareTime(): void {
    for (const [signal, search] of this.#system.searches) {
      for (const stepS of SPARE_STEPS_S) {
        const attempt = this.#prepareSteps(withDownstream(signal.approaches), {
          measure: (approaches) => this.#computeDelay(approaches),
          savingMin: -SPARE_SAVING_MAX * stepS,
        });
        for (const transfer of search.transfersToCoordinated) {
          repeat(() => {
            const current = this.#timingOf(signal);
            const next = search.transfer(current, transfer, stepS);
            if (!next || missesTarget(next.services, current.services)) return false;
            return listPlacements(next, stepS).some((timing) =>
              attempt([[signal, timing]], () => search.isAllowed(next)),
            );
          });
        }
      }
    }
  }

  #timingOf(signal: Signal): ServedTiming {
    return timingOf(signal, this.#traffic);
  }

  /** Returns a function that makes a change if it lowers the cost of `nearby`, and says whether it did. */
  #prepareSteps(
    nearby: readonly Approach[],
    {
      measure = (approaches: readonly Approach[]) => this.#computeCost(approaches),
      savingMin = SAVING_MIN,
    } = {},
  ) {
    const { timings, discharges } = this.#traffic;
    const affected = nearby.filter(({ signal }) => this.#system.existing.has(signal));
    const goals = this.#findGoals(affected);
    // The rules only add cost, so a step that fails without them need not be checked against them.
    const isRuleOnly = goals.every(({ kind }) => kind !== 'favoured');
    // A risk also changes with the platoons that `affected` sends on, and with oncoming ones.
    const reached = withDownstream(affected).filter(({ signal }) =>
      this.#system.existing.has(signal),
    );
    const exposed = new Set(reached.map(({ signal }) => signal));
    const discharge = (approaches: readonly Approach[]) => {
      for (const approach of approaches)
        discharges.set(approach, dischargeApproach(approach, this.#traffic));
    };
    let risks = this.#countRisks();
    const elsewhere = addRisks(risks, this.#countAdded(exposed), -1);
    const update = (limit = Number.POSITIVE_INFINITY) => {
      discharge(affected);
      const cost = measure(affected);
      if (cost >= limit && isRuleOnly) return cost;
      discharge(reached.slice(affected.length));
      risks = addRisks(elsewhere, this.#countAdded(exposed));
      return cost + this.#computeGoalCost(goals, affected, risks);
    };
    let lowest = update();
    this.#risks = risks;
    return (
      changes: readonly (readonly [Signal, ServedTiming])[],
      isAllowed = () => true,
    ): boolean => {
      const oldTimings = changes.map(([signal]) => [signal, this.#timingOf(signal)] as const);
      const oldDischarges = reached.map((approach) => discharges.get(approach));
      for (const [signal, timing] of changes) timings.set(signal, timing);
      const cost = update(lowest - savingMin);
      if (cost < lowest - savingMin && isAllowed()) {
        lowest = cost;
        this.#risks = risks;
        return true;
      }
      for (const [signal, timing] of oldTimings) timings.set(signal, timing);
      reached.forEach((approach, k) => {
        const old = oldDischarges[k];
        if (old) discharges.set(approach, old);
      });
      return false;
    };
  }

  #countRisks(): Risks {
    const { existing } = this.#system;
    this.#risks ??= this.#countAdded(existing.keys());
    return this.#risks;
  }

  #countAdded(signals: Iterable<Signal>): Risks {
    return countAddedRisks(signals, this.#traffic, this.#system.riskLimits);
  }

  #findGoals(approaches: readonly Approach[]): ProgressionGoal[] {
    const signals = new Set(approaches.map(({ signal }) => signal));
    return this.#system.goals.filter(({ stops }) =>
      stops.some(({ signal }) => signals.has(signal)),
    );
  }

  #computeGoalCost(
    goals: readonly ProgressionGoal[],
    approaches: readonly Approach[],
    risks: Risks,
  ): number {
    const { guarded } = this.#system;
    return (
      computeFavouredCost(goals, this.#traffic) +
      computeFailureCost(guarded, approaches, this.#traffic) +
      this.#strictness * (computeRuleCost(goals, this.#traffic) + computeRiskCost(risks))
    );
  }

  #computeCost(approaches: readonly Approach[]): number {
    return sumOf(
      approaches.map((approach) => {
        const timing = this.#timingOf(approach.signal);
        const existing = (this.#system.existing.get(approach.signal) ?? timing).services;
        return computeApproachCost(approach, timing, {
          existing,
          discharges: this.#traffic.discharges.get(approach),
        });
      }),
    );
  }

  #computeDelay(approaches: readonly Approach[]): number {
    let delay = 0;
    for (const approach of approaches) {
      for (const { flowVph, delayS } of assessApproach(approach, this.#traffic))
        delay += flowVph * delayS;
    }
    return delay;
  }
}

/** A green may gain its time at either end. */
const listPlacements = (timing: ServedTiming, stepS: number): ServedTiming[] =>
  [0, stepS, -stepS].map((byS) => shiftTiming(timing, byS));

export const shiftTiming = (timing: ServedTiming, byS: number): ServedTiming =>
  withOffset(timing, timing.offsetS + byS);

const repeat = (step: () => boolean): void => {
  for (let count = 0; count < REPEATS_MAX; count += 1) if (!step()) return;
};
