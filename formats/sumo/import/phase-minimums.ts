/**
 * Rewrites an actuated program so that its phases state the minimums that SUMO enforces in other
 * ways (`trySwitch` in MSActuatedTrafficLightLogic.cpp). The rest of the import reads only `duration`
 * and `minDur`. A rule that depends on traffic cannot be evaluated, and causes a warning.
 */

import { parseSumoTime } from '../io/time.ts';
import {
  isYellow,
  orderPhases,
  type SumoPhase,
  type SumoProgram,
} from '../programs/signal-programs.ts';

const hasMinimums = ({ type }: SumoProgram): boolean => type !== 'static' && type !== 'NEMA';
const shortestOf = ({ minS, durationS }: SumoPhase): number => minS ?? durationS;
const sumShortest = (phases: readonly SumoPhase[]): number =>
  phases.reduce((sum, phase) => sum + shortestOf(phase), 0);
const startsGreen = ({ state }: SumoPhase, before: SumoPhase | undefined): boolean =>
  [...state].some((signal, link) => /g/i.test(signal) && !/g/i.test(before?.state[link] ?? ''));

/** Reads a condition or parameter. Returns undefined unless it is a constant. */
const readConstant = ({ limits }: SumoProgram, key: string): number | undefined => {
  const seconds = parseSumoTime(limits?.get(key) ?? '');
  return Number.isFinite(seconds) ? seconds : undefined;
};

/** Returns the time for which SUMO shows a phase at least. */
export const computeShortestS = (program: SumoProgram, phase: SumoPhase): number =>
  hasMinimums(program) ? shortestOf(phase) : phase.durationS;

export const linkMinimumOf = (program: SumoProgram, link: number): number =>
  hasMinimums(program) ? (readConstant(program, `linkMinDur:${link}`) ?? 0) : 0;

/** Returns the program with its phases in execution order, none of them below its minimum. */
export const withPhaseMinimums = (original: SumoProgram): SumoProgram => {
  if (!hasMinimums(original)) return orderPhases(original);
  const resolved = original.phases.map((phase, k) => {
    if (shortestOf(phase) >= 0) return phase;
    const minS =
      readConstant(original, `minDur:${k}`) ?? Math.max(phase.durationS, phase.maxS ?? 0);
    return { ...phase, minS };
  });
  const program = orderPhases({ ...original, phases: resolved });
  const phases = withLinkMinimums(program).map((phase, k, all) => {
    const { rules = [] } = all[(k + 1) % all.length] ?? phase;
    // SUMO checks a `finalTarget` only when the previous phase reaches `maxDur`. An `earlyTarget`
    // may never hold, so a clearance before it also counts in full.
    const runsToMax = rules.includes('earlyTarget')
      ? !startsGreen(phase, all.at(k - 1))
      : rules.includes('finalTarget');
    const earliestEndS = readConstant(original, `earliestEnd:${k}`) ?? phase.earliestEndS ?? 0;
    const heldS = earliestEndS - sumShortest(all.slice(0, k));
    const durationS = Math.max(
      phase.durationS,
      shortestOf(phase),
      heldS,
      runsToMax ? (phase.maxS ?? 0) : 0,
    );
    return { ...phase, durationS };
  });
  return { ...program, phases };
};

/** SUMO holds the last stage of a link's green until the link has had its `linkMinDur`. */
const withLinkMinimums = (program: SumoProgram): SumoPhase[] =>
  program.phases.map((phase, k, all) => {
    const isStage = ({ state }: SumoPhase) => /g/i.test(state) && ![...state].some(isYellow);
    if (!program.limits?.size || !isStage(phase)) return phase;
    const others = [...all.slice(k + 1), ...all.slice(0, k)];
    const target = others.find(isStage);
    const neededS = [...phase.state].map((_, link) => {
      const isGreen = (one?: SumoPhase) => one?.state[link]?.toLowerCase() === 'g';
      if (!isGreen(phase) || isGreen(target)) return 0;
      const earlier = others.slice(others.findLastIndex((one) => !isGreen(one)) + 1);
      return linkMinimumOf(program, link) - sumShortest(earlier);
    });
    const minS = Math.max(...neededS);
    return minS > shortestOf(phase) ? { ...phase, minS } : phase;
  });

/** Returns a warning if the program has timing rules that the import cannot evaluate. */
export const describeUnknownRules = (program: SumoProgram): string | undefined => {
  if (!hasMinimums(program)) return undefined;
  const names = program.phases.flatMap((phase, k) => {
    const isVariable = shortestOf(phase) < 0 && readConstant(program, `minDur:${k}`) === undefined;
    return [...(phase.rules ?? []), ...(isVariable ? [`minDur:${k}`] : [])];
  });
  if (names.length === 0) return undefined;
  return (
    `has timing rules that are not evaluated (${[...new Set(names)].join(', ')}); ` +
    'compare the intergreens and minimum greens with SUMO'
  );
};
