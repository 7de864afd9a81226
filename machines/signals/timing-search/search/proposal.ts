/**
 * Searches each system of signals, and decides whether its new timing is required or worth proposing.
 * The search for the least delay runs first, because its result is the measure of what progression
 * costs. A second search follows if that result loses progression, or if the user named a street.
 * Systems that share a protected band are joined for that second search.
 * If the proposal shortens a green of an approach whose queue then overflows, the searches are
 * repeated with that green reserved.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import { type ServedTiming, serveTiming } from '../model/capacity-profiles.ts';
import { listOverflowing } from '../model/link-storage.ts';
import { type Approach, runsFree, type Signal } from '../model/network.ts';
import { assessSignal } from '../model/performance.ts';
import { selectPhases, wrapToCycle } from '../model/phases.ts';
import { computeTraffic, type Timings } from '../model/platoons.ts';
import type { CycleRange, KeptReason, Timing } from '../model/search-input.ts';
import { searchSystem } from './cycle-search.ts';
import { HillClimb, type SignalSystem, shiftTiming } from './hill-climb.ts';
import {
  countBrokenGoals,
  listBandSignals,
  listFavoured,
  measureFavouredGainPercent,
} from './progression.ts';
import {
  compareViolations,
  countViolations,
  listUnmetLimits,
  type SignalRequirements,
} from './requirements.ts';
import { measureCycleS, splitsOf } from './rings.ts';
import {
  countAddedRisks,
  findRiskLimits,
  listRisenRisks,
  PLATOON_ERROR_FACTOR,
  RISK_NAMES,
} from './risk-limits.ts';
import { findGuardedGroups } from './service-level.ts';
import { buildSignalTrees, type SignalTree } from './signal-tree.ts';
import { computeReservesS, listApproachPhases } from './split-reserves.ts';
import { type AdjustableSignal, SplitSearch } from './split-search.ts';

export interface SignalStudy extends AdjustableSignal, SignalRequirements {
  readonly isMaster: boolean;
}

export type Decision =
  | { readonly retimed: Timing; readonly kept?: never }
  | { readonly retimed?: never; readonly kept: KeptReason };

/** A smaller predicted gain is within the error of the method. */
export const GAIN_MIN_PERCENT = 5;

const ENDS_COORDINATION =
  'the timing found would end the coordination with a neighbour; --break-coordination allows that';

const LOSES_PROGRESSION =
  'every timing found makes through traffic worse; --least-delay allows that';

const NO_BETTER_PROGRESSION = `no timing was found that improves the progression of the named street by ${GAIN_MIN_PERCENT} %`;

/** The queues of an impossible volume would outweigh the delay of all other signals. */
export const joinsSearch = (signal: Signal): boolean =>
  !runsFree(signal) && !signal.hasImpossibleCounts;

const isMovable = ({ signal, mayChange }: SignalStudy): boolean =>
  mayChange !== 'nothing' && joinsSearch(signal);

type Decisions = readonly (readonly [SignalStudy, Decision])[];

export interface Proposal {
  /** A decision for each signal that may change. */
  readonly decisions: ReadonlyMap<SignalStudy, Decision>;
  /** The timings of all signals if progression does not count. */
  readonly leastDelay: Timings;
}

interface ProposalOptions extends Pick<SignalSystem, 'streets' | 'goals' | 'onProgress'> {
  readonly cycles: CycleRange | undefined;
}

interface SearchRound extends ProposalOptions {
  readonly overflowing: ReadonlySet<Approach>;
}

export const proposeTimings = (
  studies: readonly SignalStudy[],
  options: ProposalOptions,
): Proposal => {
  const existing: Timings = new Map(studies.map((one) => [one.signal, one.existing]));
  if (!studies.some(isMovable)) return { decisions: new Map(), leastDelay: existing };
  const overflowing = new Set(listOverflowing(computeTraffic(existing)));
  // Each round but the last adds an approach, so the number of approaches bounds the loop.
  for (;;) {
    const proposal = searchSystems(studies, { ...options, overflowing });
    const timings = applyDecisions(existing, [...proposal.decisions]);
    const added = listOverflowing(computeTraffic(timings)).filter((one) => !overflowing.has(one));
    if (!added.some((approach) => losesGreen(approach, existing, timings))) return proposal;
    for (const approach of added) overflowing.add(approach);
  }
};

const losesGreen = (approach: Approach, before: Timings, after: Timings): boolean => {
  const [old = [], current = []] = [before, after].map((timings) =>
    selectPhases(timings.get(approach.signal)?.phases ?? [], listApproachPhases(approach)),
  );
  return old.some(({ splitS }, k) => (current[k]?.splitS ?? 0) < splitS);
};

const searchSystems = (
  studies: readonly SignalStudy[],
  { cycles, streets, goals, overflowing, onProgress }: SearchRound,
): Proposal => {
  // Offsets spread from the root of a tree, so it should be a signal whose offset is given.
  const rank = (one: SignalStudy) => (isMovable(one) ? (one.isMaster ? 1 : 2) : 0);
  const ordered = studies
    .filter(({ signal }) => joinsSearch(signal))
    .sort((a, b) => rank(a) - rank(b));
  let timings: Timings = new Map(studies.map(({ signal, existing }) => [signal, existing]));
  let leastDelay = timings;
  const signals = ordered.map(({ signal }) => signal);
  const listMembers = (tree: SignalTree) => ordered.filter(({ signal }) => tree.has(signal));
  const ids = new Set(studies.map(({ signal }) => signal.id));
  const systems = buildSignalTrees(signals).map((tree) =>
    buildSystem(tree, listMembers(tree), { streets, overflowing, onProgress, ids }),
  );
  const decide = (system: SignalSystem, found: Timings): Decisions =>
    decideSystem(system, listMembers(system.tree), { found, timings });
  // A band needs a common cycle, also where no platoon is followed from one signal to the next.
  const decisions = buildSignalTrees(signals, listBandSignals(goals)).flatMap((tree) => {
    const members = listMembers(tree);
    const parts = systems.filter((part) => members.some(({ signal }) => part.tree.has(signal)));
    const results = parts.map((part) => {
      if (part.searches.size === 0) return { found: part.existing, decided: [] };
      const found = searchSystem(part, cycles);
      return { found, decided: decide(part, found) };
    });
    let decided: Decisions = results.flatMap((one) => one.decided);
    if (decided.length === 0) return [];
    leastDelay = applyDecisions(leastDelay, decided);
    const bound: SignalSystem = {
      tree,
      existing: joinMaps(parts.map(({ existing }) => existing)),
      searches: joinMaps(parts.map(({ searches }) => searches)),
      requirements: joinMaps(parts.map(({ requirements }) => requirements)),
      streets,
      riskLimits: joinMaps(parts.map(({ riskLimits }) => riskLimits)),
      guarded: new Set(parts.flatMap((part) => [...part.guarded])),
      goals: goals.filter(({ stops }) => stops.some(({ signal }) => tree.has(signal))),
      surroundings: computeTraffic(timings),
      onProgress,
    };
    if (favoursStreet(bound) || addsLosses(bound, timings, decided))
      decided = decide(
        bound,
        searchSystem(bound, cycles, [joinMaps(results.map(({ found }) => found))]),
      );
    timings = applyDecisions(timings, decided);
    return decided;
  });
  return { decisions: new Map(decisions), leastDelay };
};

const joinMaps = <K, V>(maps: readonly ReadonlyMap<K, V>[]): Map<K, V> =>
  new Map(maps.flatMap((map) => [...map]));

const buildSystem = (
  tree: SignalTree,
  members: readonly SignalStudy[],
  {
    streets,
    overflowing,
    onProgress,
    ids,
  }: Omit<SearchRound, 'cycles' | 'goals'> & { ids: ReadonlySet<string> },
): SignalSystem => {
  const movable = members.filter(isMovable);
  const isForced = movable.some((one) => listUnmetLimits(one, one.existing).length > 0);
  const searches = new Map(
    movable.map((one) => {
      const listReservesS = (cycleS: number) =>
        computeReservesS(one.signal, { cycleS, isForced, overflowing });
      return [one.signal, new SplitSearch(one, { isForced, listReservesS })];
    }),
  );
  const existing = new Map(members.map((one) => [one.signal, one.existing]));
  const traffic = computeTraffic(existing);
  return {
    tree,
    existing,
    riskLimits: findRiskLimits(traffic),
    guarded: findGuardedGroups(traffic),
    searches,
    requirements: listRequirements(movable, { ids, isForced }),
    streets,
    goals: [],
    onProgress,
  };
};

const applyDecisions = (timings: Timings, decisions: Decisions): Timings =>
  new Map([
    ...timings,
    ...decisions.flatMap(([{ signal }, { retimed }]) =>
      retimed ? [[signal, serveTiming(signal, retimed)] as const] : [],
    ),
  ]);

/** `timings` are those of all signals, so that the figures are those of the report. */
const addsLosses = ({ goals }: SignalSystem, timings: Timings, decisions: Decisions): boolean => {
  const count = (some: Timings) => countBrokenGoals(goals, computeTraffic(some));
  return goals.length > 0 && count(applyDecisions(timings, decisions)) > count(timings);
};

/**
 * The analysis cannot see what a new cycle costs the neighbours that were not chosen. They therefore
 * hold the cycle, unless a chosen signal breaks a user's limit, or is over capacity and stays so with
 * the best splits for that cycle. Those ignore the reserves, which are no reason to leave a neighbour.
 */
const listRequirements = (
  movable: readonly SignalStudy[],
  { ids, ...options }: { ids: ReadonlySet<string>; isForced: boolean },
): SignalSystem['requirements'] => {
  const isOverCapacity = ({ services }: ServedTiming) =>
    [...services.values()].some(({ degree }) => degree > 1);
  const needsOtherCycle = (one: SignalStudy) =>
    isOverCapacity(one.existing) &&
    isOverCapacity(new SplitSearch(one, options).findTiming(one.existing.cycleS) ?? one.existing);
  const mayLeave = movable.some(
    (one) =>
      needsOtherCycle(one) ||
      listUnmetLimits(one, one.existing).some(({ code }) => code !== 'crossing'),
  );
  return new Map(
    movable.map((one) => [
      one.signal,
      { ...one, partners: one.partners.filter(({ id }) => ids.has(id) || !mayLeave) },
    ]),
  );
};

/** `timings` are those of all signals before this decision. */
const decideSystem = (
  system: SignalSystem,
  members: readonly SignalStudy[],
  { found, timings: all }: { found: Timings; timings: Timings },
): Decisions => {
  const shifted = keepFirstOffset(found, members, system);
  const decisions = members
    .filter(isMovable)
    .map((study) => [study, decideSignal(study, shifted)] as const);
  const timings = applyDecisions(system.existing, decisions);
  const keepAll = (kept: KeptReason): Decisions =>
    decisions.map(([study, decision]) => [study, decision.retimed ? { kept } : decision]);
  const violations = compareViolations(
    countViolations(system.requirements, timings),
    countViolations(system.requirements, system.existing),
  );
  if (violations < 0) return decisions;
  if (violations > 0) return keepAll({ code: 'no-allowed-timing', message: ENDS_COORDINATION });
  const signals = members.map(({ signal }) => signal);
  const limits = findRiskLimits(computeTraffic(all));
  const added = countAddedRisks(signals, computeTraffic(applyDecisions(all, decisions)), limits);
  const risen = listRisenRisks(added).map((risk) => RISK_NAMES[risk]);
  if (risen.length > 0)
    return keepAll({
      code: 'adds-risk',
      message: `the best timing found has more ${risen.join(' and ')}`,
    });
  if (addsLosses(system, all, decisions))
    return keepAll({ code: 'no-allowed-timing', message: LOSES_PROGRESSION });
  const objection = checkDelayGain(system, members, timings);
  if (!favoursStreet(system))
    return objection ? keepAll({ code: 'no-clear-gain', message: objection }) : decisions;
  const traffic = computeTraffic(timings, system.surroundings);
  return measureFavouredGainPercent(system.goals, traffic) >= (objection ? GAIN_MIN_PERCENT : 0)
    ? decisions
    : keepAll({ code: 'no-clear-gain', message: NO_BETTER_PROGRESSION });
};

const favoursStreet = ({ goals }: SignalSystem): boolean => listFavoured(goals).length > 0;

/**
 * Returns why the saving in delay is not worth a change, if it is not. The platoons at a signal without
 * counts are included, because an offset could otherwise gain by stopping them there.
 */
const checkDelayGain = (
  system: SignalSystem,
  members: readonly SignalStudy[],
  timings: Timings,
): string | undefined => {
  const settle = (some: Timings) => new HillClimb({ ...system, goals: [] }, some).settle();
  const [before, after] = [settle(system.existing), settle(timings)];
  const gainPercent = before.delay > 0 ? 100 * (1 - after.delay / before.delay) : 0;
  const signals = members.map(({ signal }) => signal);
  const hasGain = gainPercent >= GAIN_MIN_PERCENT;
  const isRobust = computeCautiousSaving(signals, system.existing, timings) > 0;
  if (hasGain && isRobust && after.cost < before.cost) return undefined;
  const effect =
    gainPercent < 0
      ? `adds ${(-gainPercent).toFixed(1)} % to the delay`
      : `saves ${(Math.floor(10 * gainPercent) / 10).toFixed(1)} % of the delay`;
  const drawback = isRobust
    ? 'has more stops or longer queues'
    : 'delays other traffic by so much that the gain is uncertain';
  const objection = hasGain ? `but ${drawback}` : `and a change must save ${GAIN_MIN_PERCENT} %`;
  const subject = system.goals.length > 0 ? ' and keeps the progression' : '';
  return `the best timing that adds no risk${subject} ${effect}, ${objection}`;
};

/** Returns the vehicle-seconds per hour that are saved if every platoon fares worse than predicted. */
const computeCautiousSaving = (
  signals: readonly Signal[],
  before: Timings,
  after: Timings,
): number => {
  const [old = [], current = []] = [before, after].map((timings) => {
    const traffic = computeTraffic(timings);
    return signals.flatMap((signal) => assessSignal(signal, traffic));
  });
  return sumOf(
    old.map(({ approach, flowVph, delayS }, k) => {
      const saving = flowVph * (delayS - (current[k]?.delayS ?? delayS));
      if (!approach.feeder) return saving;
      return saving > 0 ? saving / PLATOON_ERROR_FACTOR : saving * PLATOON_ERROR_FACTOR;
    }),
  );
};

const normalise = ({ rules }: SignalStudy, { cycleS, offsetS, phases }: Timing): Timing =>
  rules?.normalise({ cycleS, offsetS, phases }) ?? {
    cycleS,
    offsetS: wrapToCycle(offsetS, cycleS),
    phases,
  };

/**
 * If all signals change, they are shifted together so that the master, or the first, keeps its
 * offset. A band that leads out of the system would not survive that.
 */
const keepFirstOffset = (
  timings: Timings,
  members: readonly SignalStudy[],
  { tree, goals }: SignalSystem,
): Timings => {
  const [first] = members;
  const timing = first && timings.get(first.signal);
  const isHeld =
    members.some(({ signal, existing }) => timings.get(signal) === existing) ||
    goals.some(
      ({ stops, before }) =>
        before.bandwidthS !== undefined && stops.some(({ signal }) => !tree.has(signal)),
    );
  if (!timing || isHeld) return timings;
  const byS = first.signal.timing.offsetS - normalise(first, timing).offsetS;
  return new Map([...timings].map(([signal, one]) => [signal, shiftTiming(one, byS)]));
};

const decideSignal = (study: SignalStudy, found: Timings): Decision => {
  const { signal, existing, rules } = study;
  const timing = found.get(signal) ?? existing;
  const retimed = normalise(study, timing);
  const violation = rules?.checkResult(retimed);
  if (violation)
    return {
      kept: {
        code: 'no-allowed-timing',
        message: `no timing was found that keeps its rules: ${violation}`,
      },
    };
  if (timing === existing) {
    const neededS = measureCycleS(study.rings, study.floorsS);
    const isHeld = neededS > existing.cycleS && study.partners.length > 0;
    const message = isHeld
      ? `its minimum splits need a cycle of ${neededS} s, which would end the coordination with a neighbour; choose the neighbours too, or add --break-coordination`
      : 'no splits at the chosen cycle keep its rules and minimums without overloading a lane group';
    return { kept: { code: 'no-allowed-timing', message } };
  }
  const describe = (one: Timing) =>
    `${one.offsetS} ${splitsOf(one)} ${one.phases.map(({ position }) => position)}`;
  return describe(retimed) === describe(signal.timing)
    ? { kept: { code: 'no-clear-gain', message: 'no better timing was found' } }
    : { retimed };
};
