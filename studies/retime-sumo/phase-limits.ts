/**
 * Decides which phases of a program a retiming may change, and how short they may become. It starts
 * from the classes of the phases, and the signal timing rules then have the last word.
 */

import { classifyPhases, linksOf, WALK_S } from '../../formats/sumo/import/phase-classes.ts';
import { BUFFER_S, WALK_MPS } from '../../formats/sumo/import/signal-times.ts';
import { listRuns } from '../../formats/sumo/programs/phase-runs.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import { roundToMs, sumOf } from '../../protocol/arithmetic.ts';
import type { Group } from '../../protocol/district/district.ts';
import type { PhaseLimits } from './timing.ts';
import type { UnstatedCrossings } from './unstated-crossings.ts';

interface LimitsInput {
  readonly program: SumoProgram;
  readonly groups: readonly Group[];
  readonly unstatedCrossings: UnstatedCrossings;
  /** A minimum that the operator sets for every adjustable phase that starts a green. */
  readonly minGreenS: number | undefined;
  /** True if the program keeps the signal timing rules with these phase durations. */
  readonly keepsRules: (durationsS: readonly number[]) => boolean;
}

export const findPhaseLimits = (input: LimitsInput): PhaseLimits => {
  const { program, groups, minGreenS = 0 } = input;
  const existingS = program.phases.map(({ durationS }) => durationS);
  const classes = classifyPhases(program, groups);
  const roles = classes.map(({ role }) => role);
  const adjustable = roles.flatMap((role, k) => (role === 'fixed' ? [] : [k]));
  const minimumsS = classes.map(({ minS }) => minS);
  // A green that is already shorter than it needs to be keeps its length.
  for (const { phases, neededS } of listNeeds(input)) {
    for (const k of phases.toSorted((a, b) => (existingS[b] ?? 0) - (existingS[a] ?? 0))) {
      const minS = minimumsS[k] ?? 0;
      const missingS = neededS - sumOf(phases.map((phase) => minimumsS[phase] ?? 0));
      minimumsS[k] = Math.max(minS, Math.min(existingS[k] ?? 0, roundToMs(minS + missingS)));
    }
  }
  const safeS = input.keepsRules(minimumsS)
    ? minimumsS
    : shortenInTurn(existingS, minimumsS, input);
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

/** Returns the standard walk interval, plus the crossing time that `changeS` after it lacks. */
export const computeWalkS = ({ crossingLengthM = 0, minGreenS }: Group, changeS: number): number =>
  Math.max(WALK_S, minGreenS) + Math.max(0, crossingLengthM / WALK_MPS + BUFFER_S - changeS);

/** Lists the time that consecutive phases need for walks and stated minimums, fewest phases first. */
const listNeeds = ({ program: { phases, stated }, groups, unstatedCrossings }: LimitsInput) => {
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
    ...[...unstatedCrossings].flatMap(([link, neededS]) => listForLink(link, /g/i, neededS)),
  ].sort((a, b) => a.phases.length - b.phases.length);
};

/** Shortens one existing phase after another towards its minimum, as far as the rules allow. */
const shortenInTurn = (
  existingS: readonly number[],
  minimumsS: readonly number[],
  { keepsRules }: LimitsInput,
): number[] => {
  let safeS = existingS.map((durationS, k) => Math.max(durationS, minimumsS[k] ?? 0));
  for (const [k, minS] of minimumsS.entries()) {
    let lowS = Math.ceil(minS);
    for (let trialS = lowS; lowS < (safeS[k] ?? 0);) {
      if (keepsRules(safeS.with(k, trialS))) safeS = safeS.with(k, trialS);
      else lowS = trialS + 1;
      trialS = Math.floor((lowS + (safeS[k] ?? 0)) / 2);
    }
  }
  return safeS;
};
