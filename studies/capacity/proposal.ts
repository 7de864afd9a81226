/** Searches each system of signals, and decides whether its new timing is required or worth proposing. */
import type { Controller } from '../../integrations/synchro/controllers.ts';
import type { CycleRange } from '../retime/timing.ts';
import type { Timing } from './analysis/capacity-profiles.ts';
import { runsFree, type Signal } from './analysis/network.ts';
import { assessSignal, averageDelayS } from './analysis/performance.ts';
import { computeTraffic } from './analysis/platoons.ts';
import { searchSystem } from './search/cycle-search.ts';
import { HillClimb, type SignalSystem, shiftTiming, type Timings } from './search/hill-climb.ts';
import { compareViolations, countViolations, listUnmetLimits } from './search/requirements.ts';
import { measureCycleS, splitsOf } from './search/rings.ts';
import { buildSignalTrees } from './search/signal-tree.ts';
import { SplitSearch } from './search/split-search.ts';
import { type KeptReason, type SignalStudy, serveTiming } from './signal-study.ts';

export type Decision =
  | { readonly retimed: Controller; readonly kept?: never }
  | { readonly retimed?: never; readonly kept: KeptReason };

/** A smaller predicted gain is within the error of the method. */
export const GAIN_MIN_PERCENT = 5;

const ENDS_COORDINATION =
  'the timing found would end the coordination with a neighbour; --break-coordination allows that';

/** The queues of an impossible volume would outweigh the delay of all other signals. */
export const joinsSearch = ({ signal, kept }: SignalStudy): boolean =>
  !runsFree(signal.controller) && kept?.code !== 'impossible-volume';

/** Returns a decision for each signal that may change. */
export const proposeTimings = (
  studies: readonly SignalStudy[],
  cycles: CycleRange | undefined,
): Map<SignalStudy, Decision> => {
  // Offsets spread from the root of a tree, so it should be a signal whose offset is given.
  const rank = ({ kept, isMaster }: SignalStudy) => (kept ? 0 : isMaster ? 1 : 2);
  const ordered = studies.filter(joinsSearch).sort((a, b) => rank(a) - rank(b));
  return new Map(
    buildSignalTrees(ordered.map(({ signal }) => signal)).flatMap((tree) => {
      const members = ordered.filter(({ signal }) => tree.has(signal));
      const movable = members.filter(({ kept }) => !kept);
      const mayOverload = movable.some((one) => listUnmetLimits(one, one.existing).length > 0);
      const system: SignalSystem = {
        tree,
        existing: new Map(members.map(({ signal, existing }) => [signal, existing])),
        searches: new Map(
          movable.map((one) => [one.signal, new SplitSearch(one, { mayOverload })]),
        ),
        requirements: listRequirements(movable),
      };
      return movable.length > 0 ? decideSystem(system, members, cycles) : [];
    }),
  );
};

/**
 * The analysis cannot see what a new cycle costs the neighbours that were not chosen. They therefore
 * hold the cycle, unless a chosen signal is over capacity or breaks a user's limit.
 */
const listRequirements = (movable: readonly SignalStudy[]): SignalSystem['requirements'] => {
  const mayLeave = movable.some(
    (one) =>
      [...one.existing.services.values()].some(({ degree }) => degree > 1) ||
      listUnmetLimits(one, one.existing).some(({ code }) => code !== 'crossing'),
  );
  return new Map(
    movable.map((one) => [
      one.signal,
      { ...one, partners: one.partners.filter(({ isChosen }) => isChosen || !mayLeave) },
    ]),
  );
};

const decideSystem = (
  system: SignalSystem,
  members: readonly SignalStudy[],
  cycles: CycleRange | undefined,
): [SignalStudy, Decision][] => {
  const found = keepFirstOffset(searchSystem(system, cycles), members);
  const decisions = members
    .filter(({ kept }) => !kept)
    .map((study): [SignalStudy, Decision] => [study, decideSignal(study, found)]);
  const timings = new Map(system.existing);
  for (const [{ signal }, { retimed }] of decisions)
    if (retimed) timings.set(signal, serveTiming(signal, retimed));
  const keepAll = (kept: KeptReason): [SignalStudy, Decision][] =>
    decisions.map(([study, decision]) => [study, decision.retimed ? { kept } : decision]);
  const violations = compareViolations(
    countViolations(system.requirements, timings),
    countViolations(system.requirements, system.existing),
  );
  if (violations < 0) return decisions;
  if (violations > 0) return keepAll({ code: 'no-allowed-timing', message: ENDS_COORDINATION });
  const counted = members.filter((one) => one.hasUsableCounts).map(({ signal }) => signal);
  const existingS = computeDelayS(counted, system.existing);
  const gainPercent = existingS > 0 ? 100 * (1 - computeDelayS(counted, timings) / existingS) : 0;
  const computeCost = (some: Timings) => new HillClimb(system, some).settle().cost;
  const hasGain = gainPercent >= GAIN_MIN_PERCENT;
  if (hasGain && computeCost(timings) < computeCost(system.existing)) return decisions;
  const effect =
    gainPercent < 0
      ? `adds ${(-gainPercent).toFixed(1)} % to the delay`
      : `saves ${gainPercent.toFixed(1)} % of the delay`;
  const objection = hasGain
    ? 'but has more stops or longer queues'
    : `and a change must save ${GAIN_MIN_PERCENT} %`;
  return keepAll({
    code: 'no-clear-gain',
    message: `the best timing found ${effect}, ${objection}`,
  });
};

const computeDelayS = (signals: readonly Signal[], timings: Timings): number => {
  const traffic = computeTraffic(timings);
  return averageDelayS(signals.flatMap((signal) => assessSignal(signal, traffic)));
};

const toController = (
  { signal, reference }: SignalStudy,
  { cycleS, offsetS, phases }: Timing,
): Controller => reference.align({ ...signal.controller, cycleS, offsetS, phases });

/** If all signals change, they are shifted together so that the master, or the first, keeps its offset. */
const keepFirstOffset = (timings: Timings, members: readonly SignalStudy[]): Timings => {
  const [first] = members;
  const timing = first && timings.get(first.signal);
  if (!timing || members.some(({ signal, existing }) => timings.get(signal) === existing))
    return timings;
  const byS = first.signal.controller.offsetS - toController(first, timing).offsetS;
  return new Map([...timings].map(([signal, one]) => [signal, shiftTiming(one, byS)]));
};

const decideSignal = (study: SignalStudy, found: Timings): Decision => {
  const { signal, existing, rules } = study;
  const timing = found.get(signal) ?? existing;
  const retimed = toController(study, timing);
  const violation = rules.checkLamps(retimed);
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
  return describe(retimed) === describe(signal.controller)
    ? { kept: { code: 'no-clear-gain', message: 'no better timing was found' } }
    : { retimed };
};
