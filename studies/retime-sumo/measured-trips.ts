/** Reads SUMO's route output (`--vehroute-output`): where each vehicle drove, and when. */
import { splitList } from '../../formats/sumo/io/element.ts';
import { SumoError } from '../../formats/sumo/io/error.ts';
import { streamNetworkText } from '../../formats/sumo/io/files.ts';
import { parseSumoTime } from '../../formats/sumo/io/time.ts';
import { createXmlReader } from '../../formats/sumo/io/xml.ts';
import type { Period } from '../comparison/short-period.ts';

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

/** Demand that starts or ends within this fraction of its length from a scenario's limit reaches it. */
const PERIOD_TOLERANCE = 0.1;

/** Returns the part of a scenario's period in which vehicles are due. */
export const findDemandPeriod = (
  { beginS, endS }: { readonly beginS: number; readonly endS?: number },
  {
    trips,
    results,
  }: {
    readonly trips: readonly MeasuredTrip[];
    readonly results: { readonly waitingOutside: number };
  },
): Period => {
  const [firstS = beginS, lastS = beginS] = [trips[0]?.departS, trips.at(-1)?.departS];
  const toleranceS = PERIOD_TOLERANCE * (lastS - firstS);
  const reachesEnd =
    endS !== undefined && (results.waitingOutside > 0 || endS - lastS <= toleranceS);
  return {
    beginS: firstS - beginS <= toleranceS ? beginS : firstS,
    endS: reachesEnd ? endS : lastS,
  };
};
