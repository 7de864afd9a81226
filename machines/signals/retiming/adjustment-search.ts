/**
 * Finds the leader's adjustments with the timing search. Each search starts from the plan, so
 * errors do not add up over the day, and the plan's own risks are the limits. No machine imports
 * this module: a node runs it in another process, and a simulation between two events.
 */

import { canonicalJson } from '../../../protocol/digest.ts';
import type { RetimingJob } from '../../../protocol/district/events/retiming-job.ts';
import type {
  AdjustedTiming,
  ProposedAdjustment,
} from '../../../protocol/district/log/adjustments.ts';
import { DEFAULT_MAX_WAIT_S } from '../../../protocol/district/signal-rules.ts';
import { createScope } from '../../district/commands/adjustments.ts';
import type { SignalTiming } from '../signal-control/plans/existing-timing.ts';
import { type DistrictSignal, describeDistrict } from '../timing-search/district-input.ts';
import type { CycleRange } from '../timing-search/model/search-input.ts';
import { GAIN_MIN_PERCENT } from '../timing-search/search/proposal.ts';
import { isNearCapacity, predictTimings, searchTimings } from '../timing-search/timing-search.ts';
import { measureTraffic } from './adjustment-trial.ts';
import { indexNeighbours, isAdaptive, listSignals, type SurveyedSignal } from './retiming-scope.ts';

/** In a shorter cycle, one slow driver costs more than the shorter reds save. A longer one adds little capacity. */
const CYCLES: CycleRange = { minS: 40, maxS: 150 };
/** Counts vary, so two predicted risks clearly differ only by this factor. */
const RISK_NOISE_FACTOR = 1.1;
const RISKS = ['dilemmaDrivers', 'caughtTurns'] as const;

/** Divides the intersections into the sets that links connect. */
const findRegions = (signals: readonly SurveyedSignal[], job: RetimingJob): SurveyedSignal[][] => {
  const neighbours = indexNeighbours(job.links);
  const open = new Map(signals.map((one) => [one.intersection.id, one]));
  const regions: SurveyedSignal[][] = [];
  for (const first of open.keys()) {
    const ids = new Set([first]);
    for (const id of ids) for (const other of neighbours.get(id) ?? []) ids.add(other);
    regions.push(signals.filter(({ intersection: { id } }) => ids.has(id) && open.delete(id)));
  }
  return regions;
};

const toDistrictSignal = (signal: SurveyedSignal): DistrictSignal[] => {
  const { intersection, timing, report, exclusion } = signal;
  if (!timing) return [];
  const flows = report && new Map(report.flows.map((flow) => [flow.group, flow]));
  const scope = isAdaptive(intersection) ? 'cycle' : 'everything';
  return [{ intersection, timing, flows, mayChange: exclusion ? 'nothing' : scope }];
};

/** Only fixed times get a longer cycle than the plan's, and only within every waiting limit. */
const findCycles = (signals: readonly DistrictSignal[]): CycleRange => {
  const cyclesS = signals.map(({ timing }) => timing.cycleS);
  const limitsS = signals.map(({ mayChange, intersection: { maxWaitS = DEFAULT_MAX_WAIT_S } }) =>
    mayChange === 'everything' ? maxWaitS : 0,
  );
  return {
    minS: Math.floor(Math.min(CYCLES.minS, ...cyclesS)),
    maxS: Math.ceil(Math.max(Math.min(CYCLES.maxS, ...limitsS), ...cyclesS)),
  };
};

/**
 * Sensors count departures, so they understate the demand near capacity, where a shorter cycle costs
 * most. Adaptive signals then keep their cycle.
 */
const search = (signals: readonly DistrictSignal[], links: RetimingJob['links']) => {
  const input = describeDistrict(signals, links);
  const cycles = findCycles(signals.filter(({ mayChange }) => mayChange !== 'nothing'));
  const keepsCycle = input.signals.some(isNearCapacity);
  const limited = input.signals.map((one) =>
    keepsCycle && one.mayChange === 'cycle' ? { ...one, mayChange: 'offset' as const } : one,
  );
  return { input, ...searchTimings({ signals: limited, cycles }) };
};

const toAdjusted = (found: SignalTiming, planned: SignalTiming | undefined): AdjustedTiming => {
  const { id, offsetS, cycleS, splits } = found;
  const hasSameSplits = canonicalJson(splits) === canonicalJson(planned?.splits);
  return { id, offsetS, ...(!hasSameSplits && { cycleS, splits }) };
};

const adjustRegion = (
  region: readonly SurveyedSignal[],
  job: RetimingJob,
): ProposedAdjustment[] => {
  const ids = region.map(({ intersection }) => intersection.id);
  const signals = region.flatMap(toDistrictSignal);
  const isFixed = signals.every(({ mayChange }) => mayChange === 'nothing');
  if (isFixed || ids.some((id) => job.skipped.includes(id))) return [];
  const planned = new Map(signals.map(({ timing }) => [timing.id, timing]));
  const { input, retimed, before, after } = search(signals, job.links);
  const adjusted = job.adjusted.flatMap((one) => {
    const timing = planned.get(one.id);
    return timing ? { ...timing, ...one } : [];
  });
  const running = predictTimings(input, input.writeTimings(adjusted));
  const isRisky = RISKS.some((risk) => running[risk] > RISK_NOISE_FACTOR * before[risk]);
  const isBetter = after.delayS < (1 - GAIN_MIN_PERCENT / 100) * running.delayS;
  if (!isRisky && !isBetter) return [];
  const round = (delayS: number) => Math.round(10 * delayS) / 10;
  return [
    {
      ...createScope(job.plan, ids),
      timings: input.readTimings(retimed).map((one) => toAdjusted(one, planned.get(one.id))),
      reason: isRisky ? 'risk' : 'delay',
      predicted: { fromS: round(running.delayS), toS: round(after.delayS) },
      measured: measureTraffic(region.flatMap(({ report }) => report ?? [])),
    },
  ];
};

/** Returns an adjustment for each set of linked intersections at which a change clearly pays. */
export const findAdjustments = (job: RetimingJob): ProposedAdjustment[] =>
  findRegions(listSignals(job), job).flatMap((region) => adjustRegion(region, job));
