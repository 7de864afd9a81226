/** Decides whether one timing is better than another, from the results of SUMO runs. */

import { computeMean, estimateDifference } from '../comparison/statistics.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';

export type JudgedRun = Pick<
  RunFigures,
  | 'vehicles'
  | 'meanDelayS'
  | 'people'
  | 'meanPeopleDelayS'
  | 'teleports'
  | 'collisions'
  | 'riskCounts'
>;

/** The risks that no timing may raise, besides collisions. */
export const LIMITED_RISKS = {
  dilemmaDrivers: 'drivers in the dilemma zone',
  caughtChanges: 'changes that catch a turn',
  strandedTurns: 'stranded left turns',
} as const;

export type LimitedRisk = keyof typeof LIMITED_RISKS;

/** The number of teleports that a run may have even if the existing programs have fewer. */
const TELEPORTS_TOLERATED = 2;
/** The fraction by which each further teleport or collision raises the score of a run. */
const INCIDENT_PENALTY = 0.02;

/** The mean delay of vehicles and pedestrians together. */
const computeOverallDelayS = ({ vehicles, meanDelayS, people, meanPeopleDelayS }: JudgedRun) =>
  (vehicles * meanDelayS + people * meanPeopleDelayS) / (vehicles + people || 1);

/** Returns what the search minimises: the overall delay, with a penalty for more incidents. */
export const scoreRun = (run: JudgedRun, existing: JudgedRun): number => {
  const incidents =
    Math.max(0, run.teleports - Math.max(TELEPORTS_TOLERATED, existing.teleports)) +
    Math.max(0, run.collisions - existing.collisions);
  const usual = 1 + (existing.teleports + existing.collisions) / TELEPORTS_TOLERATED;
  return computeOverallDelayS(run) * (1 + (INCIDENT_PENALTY * incidents) / usual);
};

/**
 * Returns why a timing must not replace the existing programs, or undefined if it is better. Runs
 * with the same index have the same seed.
 */
export const findObjection = (
  existing: readonly JudgedRun[],
  retimed: readonly JudgedRun[],
): string | undefined => {
  const findChange = (select: (run: JudgedRun) => number) => {
    const { mean, margin = Number.POSITIVE_INFINITY } = estimateDifference(
      existing.map(select),
      retimed.map(select),
    );
    return { isLower: mean + margin < 0, isHigher: mean - margin > 0 };
  };
  // A limit may force the timing, and its user must then see a risk before any other objection.
  for (const [risk, name] of Object.entries(LIMITED_RISKS))
    if (findChange(({ riskCounts }) => riskCounts?.[risk as LimitedRisk] ?? 0).isHigher)
      return `there are more ${name} under the best candidate`;
  if (findChange(({ collisions }) => collisions).isHigher)
    return 'SUMO reports more collisions under the best candidate';
  if (!findChange(({ meanDelayS }) => meanDelayS).isLower)
    return 'the best candidate does not clearly lower the delay';
  if (!findChange(computeOverallDelayS).isLower)
    return 'the best candidate costs pedestrians about as much time as it saves vehicles, or more';
  const teleportsOf = (runs: readonly JudgedRun[]) => computeMean(runs.map((run) => run.teleports));
  if (teleportsOf(retimed) > Math.max(TELEPORTS_TOLERATED, teleportsOf(existing)))
    return 'more vehicles get stuck and are teleported under the best candidate';
  return undefined;
};
