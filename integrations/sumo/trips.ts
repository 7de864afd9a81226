/**
 * Parses SUMO's outputs at the end of a run: trips (`--tripinfo-output`) and statistics
 * (`--statistic-output`). Mean delay is defined as in RESCO (Ault and Sharon 2021): time loss plus
 * departure delay, averaged over all vehicles, including those that are still running and those
 * that never departed.
 */
import { SumoError } from './error.ts';
import { parseSumoTime } from './time.ts';
import { createXmlReader, type XmlReader } from './xml.ts';

export interface Trips {
  /** Number of vehicles that were scheduled to depart. */
  readonly vehicles: number;
  readonly arrived: number;
  /** Number of vehicles that could not be inserted into the network. */
  readonly waitingOutside: number;
  readonly meanDelayS: number;
  /**
   * Mean trip duration of the vehicles that departed. `meanWaitingS` and `meanStops` cover the same
   * vehicles.
   */
  readonly meanTripS: number;
  readonly meanWaitingS: number;
  readonly meanStops: number;
  /** Total CO₂ emissions of all vehicles up to the end of the run. */
  readonly co2Kg: number;
  /** Number of pedestrians. `meanPeopleDelayS` is their mean time loss on completed walks. */
  readonly people: number;
  readonly meanPeopleDelayS: number;
}

export interface Statistics {
  readonly teleports: number;
  readonly collisions: number;
  readonly emergencyStops: number;
}

type Attributes = Record<string, string | undefined>;

const createReader = (open: (name: string, attributes: Attributes) => void): XmlReader =>
  createXmlReader({
    open,
    fail: (message) => {
      throw new SumoError(message);
    },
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
  /** Returns the statistics of all trips. Call this once, after the last chunk. */
  end(): Trips;
}

export const readTrips = (text: string): Trips => {
  const reader = createTripsReader();
  reader.write(text);
  return reader.end();
};

export const createTripsReader = (): TripsReader => {
  const sums = { vehicles: 0, arrived: 0, began: 0, delayS: 0, tripS: 0, waitingS: 0, stops: 0 };
  let co2Mg = 0;
  const pedestrians = { count: 0, arrived: 0, delayS: 0, isNew: false, isOnTheWay: false };
  const { write, end } = createReader((name, attributes) => {
    const attribute = (key: string) => parseNumber(attributes, key);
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
    if (name !== 'tripinfo') return;
    sums.vehicles += 1;
    sums.delayS += Math.max(0, attribute('departDelay'));
    if (attribute('depart') < 0) return;
    sums.began += 1;
    sums.delayS += attribute('timeLoss');
    sums.tripS += attribute('duration');
    sums.waitingS += attribute('waitingTime');
    sums.stops += attribute('waitingCount');
    if (attribute('arrival') >= 0) sums.arrived += 1;
  });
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
    write,
    end: () => {
      end();
      return computeMeans();
    },
  };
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
