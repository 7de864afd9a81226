/**
 * Finds cycles, splits and offsets for the flows of some signals. `greenwave retime` and the leader
 * of a district both use this search. It is a pure function: the same input gives the same result.
 */

import { assert } from '../../../protocol/assert.ts';
import { serveTiming } from './model/capacity-profiles.ts';
import {
  connectSignals,
  createSignal,
  findLanes,
  type Route,
  type Signal,
} from './model/network.ts';
import { changeOf } from './model/phases.ts';
import { followTimings, timingOf } from './model/platoons.ts';
import { predictTotals } from './model/prediction.ts';
import type {
  CycleRange,
  KeptReason,
  Phase,
  Prediction,
  RouteInput,
  SearchInput,
  SearchResult,
  SignalInput,
  Timing,
} from './model/search-input.ts';
import { DEGREE_TARGET } from './search/objective.ts';
import { listGoals } from './search/progression.ts';
import { proposeTimings, type SignalStudy } from './search/proposal.ts';
import { readRings } from './search/rings.ts';

/** Returns the new timings, or why a signal keeps its own. It takes about a second for a street. */
export const searchTimings = (input: SearchInput): SearchResult => {
  const { cycles, onProgress, keepsProgression } = input;
  const studies = input.signals.map((one) => prepareStudy(one, cycles));
  const signals = studies.map(({ signal }) => signal);
  connectSignals(signals);
  const streets = (input.streets ?? []).map((routes) =>
    routes.map((one) => readRoute(one, signals)),
  );
  const before = followTimings(signals, new Map());
  const { decisions, leastDelay } = proposeTimings(
    studies.map((one) => ({ ...one, existing: timingOf(one.signal, before) })),
    { cycles, onProgress, streets, goals: keepsProgression ? listGoals(streets, before) : [] },
  );
  const [retimed, kept] = [new Map<string, Timing>(), new Map<string, KeptReason>()];
  for (const [{ signal }, decision] of decisions) {
    if (decision.retimed) retimed.set(signal.id, decision.retimed);
    else kept.set(signal.id, decision.kept);
  }
  return {
    retimed,
    kept,
    before: predictTotals(before),
    after: predictTotals(retimed.size > 0 ? followTimings(signals, retimed) : before),
    leastDelay: new Map(
      [...leastDelay].map(([{ id }, { cycleS, offsetS, phases }]) => [
        id,
        { cycleS, offsetS, phases },
      ]),
    ),
  };
};

/** A signal that is not in `timings` has its configured timing. */
export const predictTimings = (
  input: Pick<SearchInput, 'signals'>,
  timings: ReadonlyMap<string, Timing>,
): Prediction => {
  const signals = input.signals.map(createSignal);
  connectSignals(signals);
  return predictTotals(followTimings(signals, timings));
};

/** True if the configured timing leaves a lane group less spare capacity than the search aims at. */
export const isNearCapacity = (signal: SignalInput): boolean =>
  serveTiming(createSignal(signal), signal.timing)
    .services.values()
    .some(({ degree }) => degree > DEGREE_TARGET);

const prepareStudy = (
  input: SignalInput,
  cycles: CycleRange | undefined,
): Omit<SignalStudy, 'existing'> => {
  const {
    timing: { phases },
    mayChange,
    rules,
    requiredSplits = [],
    partners = [],
    swappable = [],
  } = input;
  return {
    signal: createSignal(input),
    rings: readRings(phases),
    floorsS: input.floorsS ?? phases.map(computeFloorS),
    swappable: mayChange === 'everything' ? swappable : [],
    isMaster: input.isMaster === true,
    mayChange,
    rules,
    cycles,
    requiredSplits,
    partners,
  };
};

const computeFloorS = (phase: Phase): number =>
  Math.min(
    phase.splitS,
    Math.max(phase.minGreenS, phase.walkS + phase.flashingDontWalkS) + changeOf(phase),
  );

const readRoute = (route: RouteInput, signals: readonly Signal[]): Route => ({
  ...route,
  stops: route.stops.map(({ signal: id, group, ...stop }) => {
    const signal = signals.find((one) => one.id === id);
    assert(signal !== undefined, 'a street passes only signals of the input');
    return { ...stop, signal, lanes: findLanes(signal, group) };
  }),
});
