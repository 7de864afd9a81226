/** Reads SUMO's route output (`--vehroute-output`): where each vehicle drove, and when. */
import { splitList } from '../../integrations/sumo/element.ts';
import { SumoError } from '../../integrations/sumo/error.ts';
import { streamNetworkText } from '../../integrations/sumo/files.ts';
import { parseSumoTime } from '../../integrations/sumo/time.ts';
import { createXmlReader } from '../../integrations/sumo/xml.ts';

export interface MeasuredTrip {
  /** The time at which the vehicle was due to depart. */
  readonly departS: number;
  readonly type: string;
  /** The index of the lane on which it departed. Undefined for SUMO's default, the first lane. */
  readonly departLane: string | undefined;
  readonly edges: readonly string[];
  /** The time at which it left each edge. Edges that it had not left by the end are omitted. */
  readonly exitsS: readonly number[];
}

/** The options that make SUMO write what `readMeasuredTrips` needs, whatever the scenario sets. */
export const buildRouteOutputArguments = (file: string): string[] => [
  '--vehroute-output',
  file,
  '--device.vehroute.probability',
  '1',
  ...['exit-times', 'last-route', 'intended-depart', 'write-unfinished'].flatMap((name) => [
    `--vehroute-output.${name}`,
    'true',
  ]),
  ...['dua', 'internal', 'sorted', 'skip-ptlines'].flatMap((name) => [
    `--vehroute-output.${name}`,
    'false',
  ]),
];

/** Returns the trips in the order of their departure. */
export const readMeasuredTrips = async (file: string): Promise<MeasuredTrip[]> => {
  const trips: MeasuredTrip[] = [];
  let vehicle: Omit<MeasuredTrip, 'edges' | 'exitsS'> | undefined;
  const reader = createXmlReader({
    open: (name, attributes) => {
      const { type = '', depart = '', departLane, edges = '', exitTimes = '' } = attributes;
      if (name === 'vehicle') vehicle = { type, departLane, departS: parseSumoTime(depart) };
      if (name !== 'route' || !vehicle) return;
      const exitsS = splitList(exitTimes).map(parseSumoTime);
      const end = exitsS.findIndex((exitS) => !(exitS >= 0));
      // A vehicle that waits for a passenger has no departure time.
      if (Number.isFinite(vehicle.departS)) {
        const left = end < 0 ? exitsS : exitsS.slice(0, end);
        trips.push({ ...vehicle, edges: splitList(edges), exitsS: left });
      }
      vehicle = undefined;
    },
    fail: (message) => {
      throw new SumoError(`SUMO's route output is unreadable: ${message}`);
    },
  });
  for await (const chunk of streamNetworkText(file)) reader.write(chunk);
  reader.end();
  return trips.sort((a, b) => a.departS - b.departS);
};
