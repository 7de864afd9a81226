/**
 * Retimes the signal programs of a scenario: searches for a better timing, and then judges it
 * against the existing programs on seeds that the search did not use. Only one candidate is judged,
 * so the confidence interval needs no correction for selection.
 */

import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { DEFAULT_MAX_WAIT_S } from '../../protocol/district/signal-rules.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { computeWarmUpS, isShort, listPeriodWarnings } from '../comparison/short-period.ts';
import { describeUnservedCounts, findUnservedCounts } from '../comparison/unserved-counts.ts';
import { recordPrograms } from '../drive/program-recording.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';
import { type ExistingLight, listExistingLights } from './existing-lights.ts';
import { findDemandPeriod } from './measured-trips.ts';
import { runWithTrips } from './plain-run.ts';
import { buildRetimedDistrict, importExistingDistrict } from './retimed-district.ts';
import { formatRetimedPrograms, isRetimed } from './retimed-programs.ts';
import { BudgetExhausted, RunBudget } from './run-budget.ts';
import { type SearchResult, searchTiming } from './search.ts';
import { type CycleRange, cycleOf, type LightTiming, minCycleOf, type Timing } from './timing.ts';
import type { RetimedLight } from './timing-sheet.ts';
import { findBrokenLimit, type UserLimits } from './user-limits.ts';
import { findObjection } from './verdict.ts';

export interface RetimeOptions extends UserLimits {
  /** The seeds on which the result is judged. */
  readonly seeds: readonly number[];
  readonly teleportS: number;
  readonly jobs: number;
  /** The time by which the last run must have ended, on the clock of `performance.now()`. */
  readonly deadlineMs?: number | undefined;
  /** The largest number of SUMO runs of candidates. */
  readonly searchRunsMax?: number | undefined;
  /** The number of runs for which the caller needs time before the deadline. */
  readonly laterRuns?: number;
  /** Stops all runs. The retiming then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called once with a function that returns the current progress. */
  readonly watch?: (read: () => RetimeProgress) => void;
}

export interface RetimeProgress {
  readonly step: 'measuring' | 'searching' | 'judging';
  readonly searchRuns: number;
  readonly judgingRuns: number;
  /**
   * The mean delay of the existing programs and of the best candidate, on the first search seed.
   */
  readonly existingDelayS?: number;
  readonly bestDelayS?: number;
}

export interface Retiming {
  /** The outputs have a new timing if it is better, or if the existing one breaks a user's limit. */
  readonly outcome: 'improved' | 'limits-met' | 'nothing-better' | 'out-of-time';
  /** Why the existing programs are kept, or what speaks against a timing that a limit forces. */
  readonly reason: string | undefined;
  /** The time at the start of the demand that the figures leave out. */
  readonly warmUpS: number;
  /** Warnings about the whole study. */
  readonly warnings: readonly string[];
  readonly searchSeeds: readonly number[];
  readonly searchRuns: number;
  /** The results on the judging seeds. A list is empty if those runs were not completed. */
  readonly existingRuns: readonly RunFigures[];
  readonly candidateRuns: readonly RunFigures[];
  readonly lights: readonly RetimedLight[];
  readonly existingDistrict: DistrictFile;
  readonly district: DistrictFile;
  /** The text of an additional file for SUMO. */
  readonly programs: string;
}

export const DEFAULT_CYCLES: CycleRange = { minS: 30, maxS: 150 };
const SEARCH_SEED_FIRST = 1001;
/** A judging run follows every vehicle to count the risks, and takes as long as this many of the search. */
const JUDGING_COST = 3;

/** Widens the usual range to the existing cycles, as far as the default waiting limit allows. */
const findDefaultCycles = (lights: readonly ExistingLight[]): CycleRange => {
  const usedS = lights
    .filter(({ keptBecause }) => keptBecause === undefined)
    .map(({ existing }) => Math.round(cycleOf(existing)));
  return {
    minS: Math.min(DEFAULT_CYCLES.minS, ...usedS),
    maxS: Math.min(DEFAULT_MAX_WAIT_S, Math.max(DEFAULT_CYCLES.maxS, ...usedS)),
  };
};

/** Rejects with `SumoError` if SUMO fails, and with `OperatorError` if the scenario is unsuitable. */
export const retime = async (scenario: SumoScenario, options: RetimeOptions): Promise<Retiming> => {
  const { seeds, teleportS, jobs, deadlineMs, searchRunsMax, signal } = options;
  const first = seeds.some((seed) => Math.abs(seed - SEARCH_SEED_FIRST - 1) <= 1)
    ? Math.max(...seeds) + 1
    : SEARCH_SEED_FIRST;
  const searchSeeds = [first, first + 1, first + 2] as const;
  const budget = new RunBudget({
    jobs,
    deadlineMs,
    searchRunsMax,
    signal,
    judgingRuns: JUDGING_COST * seeds.length + jobs * (options.laterRuns ?? 0),
  });
  let progress: Omit<RetimeProgress, 'searchRuns'> = { step: 'measuring', judgingRuns: 0 };
  options.watch?.(() => ({ ...progress, searchRuns: budget.searchRuns }));
  const judge = (measuredFromS?: number, programs?: string) =>
    seeds.map((seed) =>
      budget.run(async (signal) => {
        const { figures } = await recordPrograms(
          scenario,
          { intersections: [], span: undefined },
          { seed, teleportS, programs, measuredFromS, signal },
        );
        progress = { ...progress, judgingRuns: progress.judgingRuns + 1 };
        return figures;
      }),
    );
  try {
    const existingLights = listExistingLights(scenario.roads, options.minGreenS);
    const cycles = options.cycles ?? findDefaultCycles(existingLights);
    const lights = existingLights.map((light) =>
      light.keptBecause === undefined && minCycleOf(light) > cycles.maxS
        ? {
            ...light,
            adjustable: [],
            keptBecause: `its shortest cycle is ${minCycleOf(light)} s, which exceeds the limit`,
          }
        : light,
    );
    const forced = lights.flatMap((light, k) =>
      light.keptBecause === undefined && findBrokenLimit(light, light.existing, options) ? k : [],
    );
    const existingDistrict = importExistingDistrict(scenario, lights);
    let period: Pick<Retiming, 'warmUpS' | 'warnings'> = { warmUpS: 0, warnings: [] };
    let searched: SearchResult | undefined;
    let existingRuns: RunFigures[] = [];
    let candidateRuns: RunFigures[] = [];
    const conclude = (outcome: Retiming['outcome'], reason?: string, found?: Timing): Retiming => {
      const existing = lights.map((light) => light.existing);
      const timing = found ?? existing;
      const base = lights.some(({ rings }) => rings)
        ? importExistingDistrict(scenario, lights, timing)
        : existingDistrict;
      const district = buildRetimedDistrict(base, lights, timing);
      const [before, after] = [existing, timing].map((one) => searched?.guard.listLinkLoads(one));
      const unmet = lights.flatMap((light, k) => {
        const limit = findBrokenLimit(light, timing[k] ?? light.existing, options);
        return limit ? `${light.id} does not meet ${limit}` : [];
      });
      return {
        ...period,
        warnings: [
          ...period.warnings,
          ...describeUnservedCounts(findUnservedCounts(existingRuns)),
          ...unmet,
        ],
        outcome,
        reason,
        searchSeeds,
        searchRuns: budget.searchRuns,
        existingRuns,
        candidateRuns,
        existingDistrict,
        district,
        programs: formatRetimedPrograms(scenario.roads, lights, timing),
        lights: lights.map((light, k) => ({
          light,
          timing: timing[k] as LightTiming,
          loads: { before: before?.[k], after: after?.[k] },
          studyWarnings: period.warnings,
          before: existingDistrict.intersections[k] as Intersection,
          after: district.intersections[k] as Intersection,
        })),
      };
    };
    try {
      const measure = (measuredFromS?: number) =>
        budget.run((signal) =>
          runWithTrips(scenario, { seed: first, teleportS, measuredFromS, signal }),
        );
      const measuring = measure();
      // The existing programs are judged while the model, which needs only one processor, is
      // searched.
      let judging = isShort(scenario) ? [] : judge();
      let existingRun = await measuring;
      if (existingRun.results.vehicles === 0)
        throw new OperatorError(
          `${scenario.file} has no vehicles in its period; retiming needs demand`,
        );
      const demand = findDemandPeriod(scenario, existingRun);
      const warmUpS = computeWarmUpS(demand);
      const measuredFromS = warmUpS > 0 ? demand.beginS + warmUpS : undefined;
      period = { warmUpS, warnings: listPeriodWarnings(demand, warmUpS) };
      // Only a run shows when the demand begins and ends, so a short one is repeated.
      if (isShort(demand)) {
        await Promise.all(judging);
        progress = { ...progress, judgingRuns: 0 };
        existingRun = await measure(measuredFromS);
        judging = judge(measuredFromS);
      }
      progress = { ...progress, step: 'searching', existingDelayS: existingRun.results.meanDelayS };
      const onLeader = (bestDelayS: number) => {
        progress = { ...progress, bestDelayS };
      };
      const isRetimable = lights.some(({ keptBecause }) => keptBecause === undefined);
      const search = { scenario, lights, cycles, forced, teleportS, budget, existingRun, onLeader };
      searched = await searchTiming({ ...search, demand, measuredFromS, seeds: searchSeeds });
      const best = searched?.best;
      progress = { ...progress, step: 'judging' };
      existingRuns = await Promise.all(judging);
      if (!isRetimable) return conclude('nothing-better', 'no program may be changed');
      if (budget.searchRuns === 0 && budget.hasSearchEnded) throw new BudgetExhausted();
      if (!best && searched?.hasRejectedGain)
        return conclude(
          'nothing-better',
          'every candidate with less delay overloads a movement that the existing timing serves',
        );
      if (!best || !lights.some((light, k) => isRetimed(light, best[k])))
        return conclude('nothing-better', 'no candidate of the search had less delay');
      const improved = conclude('improved', undefined, best);
      candidateRuns = await Promise.all(judge(measuredFromS, improved.programs));
      const objection = findObjection(existingRuns, candidateRuns);
      if (!objection) return { ...improved, candidateRuns };
      return forced.some((k) => lights[k] && isRetimed(lights[k], best[k]))
        ? conclude('limits-met', objection, best)
        : conclude('nothing-better', objection);
    } catch (error) {
      if (!(error instanceof BudgetExhausted)) throw error;
      const runs = 2 * Math.ceil(seeds.length / jobs) + 4;
      const needed =
        budget.runMs > 0
          ? `; it needs at least ${Math.ceil((runs * budget.runMs * 1.25) / 1000)} s`
          : '';
      return conclude(
        'out-of-time',
        `the time budget is too short to find and judge a timing${needed}`,
      );
    }
  } finally {
    await budget.close();
  }
};
