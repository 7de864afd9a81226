/**
 * Decides which phases of a program a retiming may change, and how short they may become.
 *
 * A SUMO program does not say what a phase is for, so a phase that could be a safety time is left
 * as it is: a phase with amber or red-amber, a phase without a vehicle green, a brief phase, and a
 * phase that only lets traffic clear. The signal timing rules then have the last word.
 */

import { roundToMs } from '../../integrations/sumo/import/program-greens.ts';
import { type SumoPhase, withOffAsGreen } from '../../integrations/sumo/signal-programs.ts';
import type { Group } from '../../protocol/district/district.ts';
import { type PhaseLimits, sumOf } from './timing.ts';

/** The minimum green of a phase without `minDur`. A shorter phase is part of a stage change. */
export const MIN_GREEN_S = 5;
/** A phase that starts no green may be a clearance interval, unless it is longer than this. */
const CLEARANCE_S_MAX = 10;
/** Walk interval, walking speed and buffer of the MUTCD 2009, section 4E.06. */
const WALK_S = 7;
export const WALK_MPS = 1.2;
const BUFFER_S = 3;

interface LimitsInput {
  readonly phases: readonly SumoPhase[];
  readonly groups: readonly Group[];
  /** A minimum that the operator sets for every adjustable phase that starts a green. */
  readonly minGreenS: number | undefined;
  /** True if the program keeps the signal timing rules with these phase durations. */
  readonly keepsRules: (durationsS: readonly number[]) => boolean;
}

export const linksOf = ({ movements = [] }: Group): number[] =>
  movements.flatMap(({ link }) => link ?? []);

export const isGreen = (state: string, link: number): boolean => /[GgOo]/.test(state[link] ?? '');

export const findPhaseLimits = (input: LimitsInput): PhaseLimits => {
  const { phases, groups, minGreenS = 0 } = input;
  const filedS = phases.map(({ durationS }) => durationS);
  const roles = phases.map((_, k) => classifyPhase(phases, k, groups));
  const adjustable = roles.flatMap((role, k) => (role === 'fixed' ? [] : [k]));
  const minimumsS = phases.map(({ durationS, minS }, k) => {
    if (roles[k] === 'fixed') return durationS;
    const defaultS = roles[k] === 'start' ? MIN_GREEN_S : CLEARANCE_S_MAX;
    return Math.max(Math.min(durationS, MIN_GREEN_S), minS ?? Math.min(durationS, defaultS));
  });
  for (const crossing of groups.filter(({ kind }) => kind === 'pedestrian'))
    reserveWalks(crossing, phases, minimumsS);
  const safeS = input.keepsRules(minimumsS) ? minimumsS : shortenInTurn(filedS, minimumsS, input);
  const wholeS = safeS.map((s, k) =>
    roles[k] === 'fixed' ? s : Math.ceil(Math.max(s, roles[k] === 'start' ? minGreenS : 0)),
  );
  // The first adjustable phase makes up for fractions in the fixed phases.
  const fractionS = Math.ceil(roundToMs(sumOf(wholeS))) - sumOf(wholeS);
  return {
    adjustable,
    minimumsS: wholeS.map((s, k) => (k === adjustable[0] ? roundToMs(s + fractionS) : s)),
  };
};

/** A phase either starts a vehicle green, continues greens after others have ended, or is fixed. */
type Role = 'start' | 'continuation' | 'fixed';

const classifyPhase = (phases: readonly SumoPhase[], k: number, groups: readonly Group[]): Role => {
  const at = (index: number) => phases.at(index % phases.length) as SumoPhase;
  const phase = at(k);
  const isPedestrian = ({ kind }: Group) => kind === 'pedestrian';
  // A signal that is always green says nothing about a phase.
  const vehicleLinks = groups
    .filter((group) => !isPedestrian(group))
    .flatMap(linksOf)
    .filter((link) => phases.some((other) => !isGreen(other.state, link)));
  const state = withOffAsGreen(phase.state);
  if (/[yu]/i.test(state) || !vehicleLinks.some((link) => isGreen(state, link))) return 'fixed';
  // Consecutive phases with one state often time a crossing that the network does not show.
  let [first, last] = [k, k];
  while (last - first < phases.length - 1 && at(first - 1).state === phase.state) first -= 1;
  while (last - first < phases.length - 1 && at(last + 1).state === phase.state) last += 1;
  const before = withOffAsGreen(at(first - 1).state);
  const startsGreen = vehicleLinks.some(
    (link) =>
      (isGreen(state, link) && !isGreen(before, link)) ||
      (state[link] === 'G' && before[link] === 'g'),
  );
  const crossingLinks = groups.filter(isPedestrian).flatMap(linksOf);
  if (crossingLinks.some((link) => isGreen(before, link) && !isGreen(state, link)) && !startsGreen)
    return 'fixed';
  const startsWalk = crossingLinks.some((link) => isGreen(state, link) && !isGreen(before, link));
  const role = startsGreen || startsWalk ? 'start' : 'continuation';
  const { minS, maxS, durationS } = phase;
  if (minS !== undefined && maxS !== undefined) return minS < maxS ? role : 'fixed';
  const run = Array.from({ length: last - first + 1 }, (_, n) => at(first + n));
  if (run.reduce((a, b) => (b.durationS > a.durationS ? b : a)) !== phase) return 'fixed';
  const isBrief = role === 'start' ? durationS < MIN_GREEN_S : durationS <= CLEARANCE_S_MAX;
  return isBrief ? 'fixed' : role;
};

/**
 * Raises the minimums until every walk of a crossing lasts the standard walk interval, plus the
 * crossing time that its clearance lacks. A walk that is shorter in the filed program is kept.
 */
const reserveWalks = (crossing: Group, phases: readonly SumoPhase[], minimumsS: number[]): void => {
  const { crossingLengthM = 0, amberS, redClearanceS, minGreenS } = crossing;
  const lackingS = Math.max(0, crossingLengthM / WALK_MPS + BUFFER_S - amberS - redClearanceS);
  const requiredS = Math.max(WALK_S, minGreenS) + lackingS;
  const [link = 0] = linksOf(crossing);
  const isWalk = (k: number) => isGreen(phases.at(k % phases.length)?.state ?? '', link);
  for (const start of phases.keys()) {
    if (!isWalk(start) || isWalk(start - 1)) continue;
    const walk: number[] = [];
    for (let k = start; isWalk(k); k += 1) walk.push(k % phases.length);
    for (const k of walk) {
      const [minS = 0, filedS = 0] = [minimumsS[k], phases[k]?.durationS];
      const missingS = requiredS - sumOf(walk.map((phase) => minimumsS[phase] ?? 0));
      minimumsS[k] = Math.max(minS, Math.min(filedS, minS + missingS));
    }
  }
};

/** Shortens one filed phase after another towards its minimum, as far as the rules allow. */
const shortenInTurn = (
  filedS: readonly number[],
  minimumsS: readonly number[],
  { keepsRules }: LimitsInput,
): number[] => {
  let safeS = filedS.map((durationS, k) => Math.max(durationS, minimumsS[k] ?? 0));
  for (const [k, minS] of minimumsS.entries()) {
    let lowS = Math.ceil(minS);
    for (let trialS = lowS; lowS < (safeS[k] ?? 0); ) {
      if (keepsRules(safeS.with(k, trialS))) safeS = safeS.with(k, trialS);
      else lowS = trialS + 1;
      trialS = Math.floor((lowS + (safeS[k] ?? 0)) / 2);
    }
  }
  return safeS;
};
