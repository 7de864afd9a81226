/** The figures of one run that a table can show. A run without such a figure gives undefined. */
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { StudyFigures } from '../../../studies/comparison/study-run.ts';
import type { Network } from './networks.ts';

/** The delay per vehicle on all side approaches together. */
const computeSideDelayS = ({ intersections }: StudyFigures, network: Network) => {
  if (!('mainApproaches' in network)) return undefined;
  const sides = intersections
    .flatMap(({ approaches }) => approaches)
    .filter(({ name }) => !network.mainApproaches?.includes(name));
  const delayS = sumOf(sides.map(({ vehicles, meanDelayS }) => vehicles * meanDelayS));
  return delayS / sumOf(sides.map(({ vehicles }) => vehicles));
};

export const RUN_FIGURES = {
  delayS: (run) => run.meanDelayS,
  sideDelayS: computeSideDelayS,
  stops: (run) => run.meanStops,
  endToEndStops: (run) => run.endToEnd?.meanStops,
  strandedTurns: (run) => run.riskCounts?.strandedTurns,
  caughtChanges: (run) => run.riskCounts?.caughtChanges,
  signalCollisions: (run) => run.riskCounts?.signalCollisions,
  dilemmaDrivers: (run) => run.riskCounts?.dilemmaDrivers,
  collisions: (run) => run.collisions,
  teleports: (run) => run.teleports,
  keptLights: ({ lightCount, controlledLights }) =>
    lightCount && controlledLights && lightCount - controlledLights.length,
  leaderlessS: (run) => run.leaderlessS,
  flashingS: ({ flashing }) => flashing && sumOf(flashing.map(({ forS }) => forS)),
  longestRedS: (run) => run.longestRedS,
} satisfies Record<string, (run: StudyFigures, network: Network) => number | undefined>;

export type RunFigure = keyof typeof RUN_FIGURES;

/** Returns each figure for all seeds, and omits one that a run lacks. */
export const listFigures = (
  runs: readonly StudyFigures[],
  network: Network,
  names: readonly RunFigure[],
): Partial<Record<RunFigure, number[]>> =>
  Object.fromEntries(
    names
      .map((name) => [name, runs.flatMap((run) => RUN_FIGURES[name](run, network) ?? [])] as const)
      .filter(([, values]) => values.length === runs.length),
  );
