/**
 * Finds the movements whose delay rises. Only a scenario from a Synchro file measures movements, so
 * in any other an approach takes their place.
 */
import type { RunFigures } from '../drive/summary/run-figures.ts';
import { type Comparison, comparePaired, computeMean } from './statistics.ts';

/** A smaller increase in delay is not reported as a loss. */
export const LOSS_S_MIN = 1;
/** The delay of fewer vehicles a run is mostly chance. */
export const VEHICLES_MIN = 10;

export interface MovementLoss {
  /** The traffic light, or the node of the Synchro file. */
  readonly light: string;
  /** Such as `NBL`, or `approach N`. */
  readonly movement: string;
  readonly delay: Comparison;
}

const indexMovements = ({ movements, intersections }: RunFigures) => {
  const all =
    movements?.map((one) => ({ ...one, light: one.node })) ??
    intersections.flatMap(({ id, approaches }) =>
      approaches.map((one) => ({ ...one, light: id, movement: `approach ${one.name}` })),
    );
  const used = all.filter(({ vehicles }) => vehicles > 0);
  return new Map(used.map((one) => [`${one.light} ${one.movement}`, one]));
};

/** Returns the largest loss first. Both lists have the same seeds in the same order. */
export const listMovementLosses = (
  before: readonly RunFigures[],
  after: readonly RunFigures[],
): MovementLoss[] => {
  const [old, fresh] = [before.map(indexMovements), after.map(indexMovements)];
  return [...new Map(old.flatMap((run) => [...run]))]
    .flatMap(([key, { light, movement }]) => {
      const delaysOf = (runs: typeof old) => runs.map((run) => run.get(key)?.meanDelayS);
      const delay = comparePaired(delaysOf(old), delaysOf(fresh));
      const vehicles = computeMean(old.map((run) => run.get(key)?.vehicles ?? 0));
      const isLoss = delay && delay.change.mean >= LOSS_S_MIN && vehicles >= VEHICLES_MIN;
      return isLoss ? { light, movement, delay } : [];
    })
    .sort((a, b) => b.delay.change.mean - a.delay.change.mean);
};

export const nameMovement = ({ light, movement }: Omit<MovementLoss, 'delay'>): string =>
  `${movement} at ${light}`;
