/** Reads routes from a scenario's input, because SUMO reports none for a vehicle that never departed. */
import { splitList } from '../../../formats/sumo/io/element.ts';
import { SumoError } from '../../../formats/sumo/io/error.ts';
import { streamNetworkText } from '../../../formats/sumo/io/files.ts';
import { createXmlReader } from '../../../formats/sumo/io/xml.ts';

const VEHICLE_ELEMENTS = new Set(['vehicle', 'trip', 'flow']);

/** Returns a function that looks up a vehicle's edges. Of a trip, only the first edge is known. */
export const readPlannedRoutes = async (
  files: readonly string[],
): Promise<(vehicle: string) => readonly string[]> => {
  const vehicles = new Map<string, readonly string[] | undefined>();
  const routes = new Map<string, readonly string[] | undefined>();
  for (const file of files) {
    let vehicle: string | undefined;
    const reader = createXmlReader({
      open: (name, { id = '', from, route = '', edges = '' }) => {
        if (name === 'route')
          (vehicle === undefined ? routes : vehicles).set(vehicle ?? id, splitList(edges));
        if (!VEHICLE_ELEMENTS.has(name)) return;
        vehicle = id;
        vehicles.set(id, from === undefined ? routes.get(route) : [from]);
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
  // SUMO numbers the vehicles of a flow.
  return (id) => vehicles.get(id) ?? vehicles.get(id.replace(/\.\d+$/, '')) ?? [];
};
