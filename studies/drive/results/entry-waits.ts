/**
 * Finds where vehicles waited to enter the network. Without that wait, the delay of an approach
 * would stop growing as soon as its queue reaches the edge of the network.
 */
import { splitList } from '../../../formats/sumo/io/element.ts';
import { SumoError } from '../../../formats/sumo/io/error.ts';
import { streamNetworkText } from '../../../formats/sumo/io/files.ts';
import { createXmlReader } from '../../../formats/sumo/io/xml.ts';
import type { SumoScenario } from '../../../formats/sumo/scenario.ts';
import type { Discards, TripDetails } from '../summary/output-figures.ts';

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
  const origins = await readOrigins(undepartedS.size > 0 ? [...additional, ...routes] : []);
  for (const [id, delayS] of undepartedS) {
    const edge = origins.get(id) ?? origins.get(id.replace(/\.\d+$/, ''));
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

/** Returns the first edge of each vehicle, trip and flow that states one. */
const readOrigins = async (files: readonly string[]) => {
  const origins = new Map<string, string | undefined>();
  const routes = new Map<string, string | undefined>();
  for (const file of files) {
    let vehicle: string | undefined;
    const reader = createXmlReader({
      open: (name, { id = '', from, route = '', edges = '' }) => {
        if (name === 'route')
          (vehicle === undefined ? routes : origins).set(vehicle ?? id, splitList(edges)[0]);
        if (!VEHICLE_ELEMENTS.has(name)) return;
        vehicle = id;
        origins.set(id, from ?? routes.get(route));
      },
      content: (name) => {
        if (VEHICLE_ELEMENTS.has(name)) vehicle = undefined;
      },
      fail: (message) => {
        throw new SumoError(`${file}: ${message}`);
      },
    });
    for await (const chunk of streamNetworkText(file)) reader.write(chunk);
    reader.end();
  }
  return origins;
};

const VEHICLE_ELEMENTS = new Set(['vehicle', 'trip', 'flow']);
