/** Decides whether one timing is better than another, from the results of SUMO runs. */

import { computeMean, estimateDifference } from '../comparison/statistics.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';

export type JudgedRun = Pick<
  RunFigures,
  'vehicles' | 'meanDelayS' | 'people' | 'meanPeopleDelayS' | 'teleports' | 'collisions'
>;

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
  if (!findChange(({ meanDelayS }) => meanDelayS).isLower)
    return 'the best candidate does not clearly lower the delay';
  if (!findChange(computeOverallDelayS).isLower)
    return 'the best candidate costs pedestrians about as much time as it saves vehicles, or more';
  const teleportsOf = (runs: readonly JudgedRun[]) => computeMean(runs.map((run) => run.teleports));
  if (teleportsOf(retimed) > Math.max(TELEPORTS_TOLERATED, teleportsOf(existing)))
    return 'more vehicles get stuck and are teleported under the best candidate';
  if (findChange(({ collisions }) => collisions).isHigher)
    return 'SUMO reports more collisions under the best candidate';
  return undefined;
};
