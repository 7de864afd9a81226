/**
 * Decides which phases of a program a retiming may change, and how short they may become.
 *
 * A SUMO program does not say what a phase is for, so a phase that could be a safety time is left
 * as it is: a phase with amber or red-amber, a phase without a vehicle green, a brief phase, and a
 * phase that only lets traffic clear. The signal timing rules then have the last word.
 */

import { listRuns } from '../../integrations/sumo/phase-runs.ts';
import {
  type SumoPhase,
  type SumoProgram,
  withOffAsGreen,
} from '../../integrations/sumo/signal-programs.ts';
import { roundToMs, sumOf } from '../../protocol/arithmetic.ts';
import type { Group } from '../../protocol/district/district.ts';
import type { PhaseLimits } from './timing.ts';

/** The minimum green of a phase without `minDur`. A shorter phase is part of a stage change. */
export const MIN_GREEN_S = 5;
/** A phase that starts no green may be a clearance interval, unless it is longer than this. */
const CLEARANCE_S_MAX = 10;
/** Walk interval, walking speed and buffer of the MUTCD 2009, section 4E.06. */
const WALK_S = 7;
export const WALK_MPS = 1.2;
const BUFFER_S = 3;

/** The names of phases that time pedestrians or a clearance. */
const SAFETY_NAME = /walk|fdw|clear/i;

interface LimitsInput {
  readonly program: SumoProgram;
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
  const { program, groups, minGreenS = 0 } = input;
  const filedS = program.phases.map(({ durationS }) => durationS);
  const classes = classifyPhases(program, groups);
  const roles = classes.map(({ role }) => role);
  const adjustable = roles.flatMap((role, k) => (role === 'fixed' ? [] : [k]));
  const minimumsS = classes.map(({ minS }) => minS);
  // A green that is already shorter than it needs to be keeps its length.
  for (const { phases, neededS } of listNeeds(program, groups)) {
    for (const k of phases.toSorted((a, b) => (filedS[b] ?? 0) - (filedS[a] ?? 0))) {
      const minS = minimumsS[k] ?? 0;
      const missingS = neededS - sumOf(phases.map((phase) => minimumsS[phase] ?? 0));
      minimumsS[k] = Math.max(minS, Math.min(filedS[k] ?? 0, roundToMs(minS + missingS)));
    }
  }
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

interface PhaseClass {
  /** A phase starts a vehicle green, continues greens after others have ended, or is fixed. */
  readonly role: 'start' | 'continuation' | 'fixed';
  readonly minS: number;
}

const isTransition = ({ state }: SumoPhase): boolean => /[yu]/i.test(state);

export const classifyPhases = (program: SumoProgram, groups: readonly Group[]): PhaseClass[] => {
  const phases = program.phases.map((phase) => ({ ...phase, state: withOffAsGreen(phase.state) }));
  const at = (k: number) => phases.at(k % phases.length) as SumoPhase;
  const listGreens = (links: readonly number[], signal = /g/i) =>
    links.flatMap((link) => listRuns(phases, ({ state }) => signal.test(state[link] ?? '')));
  const walks = listGreens(groups.filter(({ kind }) => kind === 'pedestrian').flatMap(linksOf));
  // A signal that is always green says nothing about a phase.
  const links = groups
    .filter(({ kind }) => kind !== 'pedestrian')
    .flatMap(linksOf)
    .filter((link) => phases.some(({ state }) => !isGreen(state, link)));
  const greens = listGreens(links);
  const runs = [...greens, ...listGreens(links, /G/)];
  // Groups often start a little apart, so a stage begins with the first long phase of a green.
  const isLong = (k: number) => !isTransition(at(k)) && at(k).durationS >= MIN_GREEN_S;
  const starts = new Set([...runs, ...walks].flatMap((run) => [run[0], run.find(isLong)]));
  const followsWalk = (k: number) => walks.some((walk) => at((walk.at(-1) ?? 0) + 1) === at(k));
  const isLocked = (k: number) => {
    const { minS = 0, maxS = Number.POSITIVE_INFINITY } = at(k);
    const isPedestrianClearance = followsWalk(k) && !runs.some(([first]) => first === k);
    return (
      isTransition(at(k)) ||
      minS >= maxS ||
      isPedestrianClearance ||
      !greens.some((run) => run.includes(k))
    );
  };
  // Consecutive phases with one state often time a crossing that the network does not show. In an
  // exported program, which states its crossings, the start of the cycle may divide a phase.
  const repeatsState = (k: number) =>
    at(k).state === at(k - 1).state && !(program.stated && k % phases.length === 0);

  const classes = phases.map(({ durationS, minS, maxS, name = '' }, k): PhaseClass => {
    const fixed = { role: 'fixed', minS: durationS } as const;
    if (isLocked(k)) return fixed;
    const role = starts.has(k) || repeatsState(k) ? 'start' : 'continuation';
    const isBrief = role === 'start' ? durationS < MIN_GREEN_S : durationS <= CLEARANCE_S_MAX;
    if (isBrief && (minS === undefined || maxS === undefined)) return fixed;
    if (minS !== undefined) return { role, minS: Math.max(minS, Math.min(durationS, MIN_GREEN_S)) };
    if (repeatsState(k)) return fixed;
    const isWalk = repeatsState(k + 1);
    if (SAFETY_NAME.test(name) || (isWalk && durationS <= at(k + 1).durationS))
      return { role, minS: durationS };
    const startS = isWalk ? WALK_S : MIN_GREEN_S;
    return { role, minS: Math.min(durationS, role === 'start' ? startS : CLEARANCE_S_MAX) };
  });
  // A green that consists only of brief phases can still become longer.
  for (const run of greens.toSorted((a, b) => a.length - b.length)) {
    if (run.some((k) => classes[k]?.role !== 'fixed')) continue;
    const [k] = run
      .filter((one) => !isLocked(one) && !repeatsState(one))
      .sort((a, b) => at(b).durationS - at(a).durationS);
    if (k !== undefined) classes[k] = { role: 'start', minS: at(k).durationS };
  }
  return classes;
};

/** Returns the standard walk interval, plus the crossing time that `changeS` after it lacks. */
export const computeWalkS = ({ crossingLengthM = 0, minGreenS }: Group, changeS: number): number =>
  Math.max(WALK_S, minGreenS) + Math.max(0, crossingLengthM / WALK_MPS + BUFFER_S - changeS);

/** Lists the time that consecutive phases need for walks and stated minimums, fewest phases first. */
const listNeeds = ({ phases, stated }: SumoProgram, groups: readonly Group[]) => {
  const listForLink = (link: number, signal: RegExp, neededS: number) =>
    listRuns(phases, ({ state }) => signal.test(state[link] ?? '')).map((run) => ({
      phases: run,
      neededS,
    }));
  return [
    ...groups
      .filter(({ kind, movements }) => kind === 'pedestrian' && movements)
      .flatMap((one) =>
        listForLink(
          linksOf(one)[0] ?? 0,
          /[go]/i,
          computeWalkS(one, one.amberS + one.redClearanceS),
        ),
      ),
    // The protected part of a green is a phase of the controller, and has the minimum by itself.
    ...(stated?.minGreensS ?? []).flatMap((minS, link) =>
      [/G/, /g/i].flatMap((signal) => listForLink(link, signal, minS)),
    ),
    ...(stated?.crossings ?? []),
  ].sort((a, b) => a.phases.length - b.phases.length);
};

/** Shortens one existing phase after another towards its minimum, as far as the rules allow. */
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
