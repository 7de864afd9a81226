/**
 * Finds where vehicles waited to enter the network. Without that wait, the delay of an approach
 * would stop growing as soon as its queue reaches the edge of the network.
 */

import type { SumoScenario } from '../../../formats/sumo/scenario.ts';
import type { Discards, TripDetails } from '../summary/output-figures.ts';
import { readPlannedRoutes } from './planned-routes.ts';

export interface EntryWait {
  readonly delayS: number;
  /** The number of vehicles that never entered. */
  readonly vehicles: number;
}

/**
 * Returns the waits by edge. Vehicles of unknown origin, such as those that SUMO discarded, are
 * shared among the edges in proportion to the known waits.
 */
export const locateEntryWaits = async (
  { additional, routes }: Pick<SumoScenario, 'additional' | 'routes'>,
  { entryDelaysS, undepartedS }: TripDetails,
  discards: Discards,
): Promise<Map<string, EntryWait>> => {
  const waits = new Map([...entryDelaysS].map(([edge, delayS]) => [edge, { delayS, vehicles: 0 }]));
  const unknown = { delayS: discards.timedOutDelayS, vehicles: discards.timedOut };
  // SUMO reports no lane for a vehicle that never departed.
  const routeOf = await readPlannedRoutes(undepartedS.size > 0 ? [...additional, ...routes] : []);
  for (const [id, delayS] of undepartedS) {
    const [edge] = routeOf(id);
    const wait = edge === undefined ? unknown : (waits.get(edge) ?? { delayS: 0, vehicles: 0 });
    if (edge !== undefined) waits.set(edge, wait);
    wait.delayS += delayS;
    wait.vehicles += 1;
  }
  const totalS = [...waits.values()].reduce((sum, { delayS }) => sum + delayS, 0);
  for (const wait of waits.values()) {
    const vehicles = Math.round((unknown.vehicles * wait.delayS) / (totalS || 1));
    wait.vehicles += vehicles;
    wait.delayS += (unknown.delayS * vehicles) / (unknown.vehicles || 1);
  }
  return waits;
};
