/**
 * Parses SUMO's outputs at the end of a run: trips (`--tripinfo-output`) and statistics
 * (`--statistic-output`). Mean delay is defined as in RESCO (Ault and Sharon 2021): time loss plus
 * departure delay, averaged over all vehicles, including those that are still running and those
 * that never departed.
 */

import { Fleet } from '../../../formats/sumo/fleet.ts';
import { parseSumoTime } from '../../../formats/sumo/io/time.ts';
import { createXmlReader, type XmlReader } from '../../../formats/sumo/io/xml.ts';
import type {
  ClassSums,
  CompletedTrip,
  Statistics,
  TripDetails,
  Trips,
  VehicleCounts,
} from '../summary/output-figures.ts';

const createClassSums = (): ClassSums => ({
  vehicles: 0,
  departed: 0,
  delayS: 0,
  stops: 0,
  occupants: 0,
  occupantDelayS: 0,
  removed: 0,
  removalTimesS: 0,
  removedOccupants: 0,
  occupantRemovalTimesS: 0,
});

interface TripsOptions {
  readonly fleet?: Fleet | undefined;
  /** The values of `vaporized` that mean that SUMO removed a vehicle before its destination. */
  readonly removals?: readonly string[];
  /** Trips that were due before this time are left out, unless they never began. */
  readonly measuredFromS?: number | undefined;
  /** Fills `departures` of the details. */
  readonly listsDepartures?: boolean;
  /** Called for each measured vehicle that has arrived. */
  readonly onArrival?: ((trip: CompletedTrip) => void) | undefined;
}

type Attributes = Record<string, string | undefined>;

const createReader = (open: (name: string, attributes: Attributes) => void): XmlReader =>
  createXmlReader({
    open,
  });

/**
 * Parses a numeric attribute, which may be a time in `HH:MM:SS` format. Returns 0 if it is missing
 * or invalid.
 */
const parseNumber = (attributes: Attributes, name: string): number => {
  const value = parseSumoTime(attributes[name] ?? '');
  return Number.isFinite(value) ? value : 0;
};

/**
 * Parses tripinfo output in chunks, because the output of a large scenario exceeds the maximum
 * string length.
 */
export interface TripsReader {
  write(text: string): void;
  /** Ends one file, so that another can be written. */
  nextFile(): void;
  /** Returns the statistics of all trips. Call this once, after the last chunk. */
  end(): Trips;
  readonly details: TripDetails;
}

export const readTrips = (text: string): Trips => {
  const reader = createTripsReader();
  reader.write(text);
  return reader.end();
};

export const createTripsReader = ({
  fleet = new Fleet(),
  removals = [],
  measuredFromS = Number.NEGATIVE_INFINITY,
  onArrival,
  listsDepartures = false,
}: TripsOptions = {}): TripsReader => {
  const details: TripDetails = {
    classes: new Map(),
    rides: 0,
    rideDelayS: 0,
    hasOccupancy: false,
    entryDelaysS: new Map(),
    undepartedS: new Map(),
    departures: new Map(),
    warmUpVehicles: 0,
  };
  const sums = { vehicles: 0, arrived: 0, began: 0, delayS: 0, tripS: 0, waitingS: 0, stops: 0 };
  let co2Mg = 0;
  const pedestrians = { count: 0, arrived: 0, delayS: 0, isNew: false, isOnTheWay: false };
  let isWarmUp = false;
  const readElement = (name: string, attributes: Attributes) => {
    const attribute = (key: string) => parseNumber(attributes, key);
    if (name === 'tripinfo' || name === 'personinfo') {
      const departS = attribute('depart');
      isWarmUp = departS >= 0 && departS - attribute('departDelay') < measuredFromS;
      if (listsDepartures && name === 'tripinfo') {
        const dueS = departS >= 0 ? departS - attribute('departDelay') : undefined;
        details.departures.set(attributes['id'] ?? '', {
          dueS,
          hasArrived: attribute('arrival') >= 0,
        });
      }
      if (isWarmUp && name === 'tripinfo') details.warmUpVehicles += 1;
    }
    if (isWarmUp) return;
    if (name === 'emissions') co2Mg += attribute('CO2_abs');
    if (name === 'personinfo') {
      pedestrians.isNew = true;
      pedestrians.isOnTheWay = true;
    }
    if (name === 'walk') {
      if (pedestrians.isNew) pedestrians.count += 1;
      pedestrians.isNew = false;
      // SUMO does not report the time loss of unfinished walks.
      if (attribute('arrival') < 0) return;
      if (pedestrians.isOnTheWay) pedestrians.arrived += 1;
      pedestrians.isOnTheWay = false;
      pedestrians.delayS += Math.max(0, attribute('timeLoss'));
    }
    if (name === 'ride' && attribute('depart') >= 0) {
      details.hasOccupancy = true;
      details.rides += 1;
      details.rideDelayS += Math.max(0, attribute('timeLoss'));
    }
    if (name !== 'tripinfo') return;
    const { vaporized = '' } = attributes;
    const isRemoved = removals.includes(vaporized);
    addToClass(details, attributes, { fleet, isRemoved });
    addEntryDelay(details, attributes);
    sums.vehicles += 1;
    sums.delayS += Math.max(0, attribute('departDelay'));
    if (attribute('depart') < 0) return;
    sums.began += 1;
    sums.delayS += attribute('timeLoss');
    sums.tripS += attribute('duration');
    sums.waitingS += attribute('waitingTime');
    sums.stops += attribute('waitingCount');
    if (attribute('arrival') < 0 || isRemoved) return;
    sums.arrived += 1;
    onArrival?.({
      departEdge: edgeOf(attributes['departLane']),
      arrivalEdge: edgeOf(attributes['arrivalLane']),
      durationS: attribute('duration') + Math.max(0, attribute('departDelay')),
      stops: attribute('waitingCount'),
    });
  };
  let reader = createReader(readElement);
  const mean = (sum: number, count: number) => (count > 0 ? sum / count : 0);
  const computeMeans = (): Trips => ({
    vehicles: sums.vehicles,
    arrived: sums.arrived,
    waitingOutside: sums.vehicles - sums.began,
    meanDelayS: mean(sums.delayS, sums.vehicles),
    meanTripS: mean(sums.tripS, sums.began),
    meanWaitingS: mean(sums.waitingS, sums.began),
    meanStops: mean(sums.stops, sums.began),
    co2Kg: co2Mg / 1e6,
    people: pedestrians.count,
    meanPeopleDelayS: mean(pedestrians.delayS, pedestrians.arrived),
  });
  return {
    write: (text) => reader.write(text),
    nextFile: () => {
      reader.end();
      reader = createReader(readElement);
    },
    details,
    end: () => {
      reader.end();
      return computeMeans();
    },
  };
};

const edgeOf = (lane = ''): string => lane.replace(/_\d+$/, '');

const addEntryDelay = (
  { entryDelaysS, undepartedS }: TripDetails,
  attributes: Attributes,
): void => {
  const { id = '', departLane } = attributes;
  const delayS = Math.max(0, parseNumber(attributes, 'departDelay'));
  const edge = edgeOf(departLane);
  if (parseNumber(attributes, 'depart') < 0) undepartedS.set(id, delayS);
  else entryDelaysS.set(edge, (entryDelaysS.get(edge) ?? 0) + delayS);
};

const addToClass = (
  details: TripDetails,
  attributes: Attributes,
  { fleet, isRemoved }: { fleet: Fleet; isRemoved: boolean },
): void => {
  const { id = '', vType = '' } = attributes;
  const vehicleClass = fleet.classOf(vType);
  const sums = details.classes.getOrInsertComputed(vehicleClass, () => createClassSums());
  const hasDeparted = parseNumber(attributes, 'depart') >= 0;
  const delayS =
    Math.max(0, parseNumber(attributes, 'departDelay')) +
    (hasDeparted ? parseNumber(attributes, 'timeLoss') : 0);
  const stated = fleet.occupantsOf(id);
  const occupants = stated ?? 1;
  details.hasOccupancy ||= stated !== undefined;
  sums.vehicles += 1;
  sums.departed += hasDeparted ? 1 : 0;
  sums.delayS += delayS;
  sums.stops += parseNumber(attributes, 'waitingCount');
  sums.occupants += occupants;
  sums.occupantDelayS += occupants * delayS;
  if (!isRemoved) return;
  const removalS = parseNumber(attributes, 'arrival');
  sums.removed += 1;
  sums.removalTimesS += removalS;
  sums.removedOccupants += occupants;
  sums.occupantRemovalTimesS += occupants * removalS;
};

/** Parses the vehicle totals from SUMO's statistic output. */
export const readVehicleCounts = (text: string): VehicleCounts => {
  let counts: VehicleCounts = { loaded: 0, inserted: 0, waiting: 0 };
  const reader = createReader((name, attributes) => {
    if (name !== 'vehicles') return;
    const read = (key: string) => parseNumber(attributes, key);
    counts = { loaded: read('loaded'), inserted: read('inserted'), waiting: read('waiting') };
  });
  reader.write(text);
  reader.end();
  return counts;
};

/** Parses the numbers of teleports, collisions and emergency stops from SUMO's statistic output. */
export const readStatistics = (text: string): Statistics => {
  let [teleports, collisions, emergencyStops] = [0, 0, 0];
  const reader = createReader((name, attributes) => {
    if (name === 'teleports') teleports = parseNumber(attributes, 'total');
    if (name !== 'safety') return;
    collisions = parseNumber(attributes, 'collisions');
    emergencyStops = parseNumber(attributes, 'emergencyStops');
  });
  reader.write(text);
  reader.end();
  return { teleports, collisions, emergencyStops };
};
