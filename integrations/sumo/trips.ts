/**
 * Reads SUMO's results at the end of a run: trips (`--tripinfo-output`) and statistics
 * (`--statistic-output`). Mean delay is defined as in RESCO (Ault and Sharon 2021): the time that a
 * vehicle lost on its way and before it could start, over all vehicles, including those that are
 * still driving and those that never started.
 */
import { SumoError } from './error.ts';
import { secondsOf } from './time.ts';
import { type XmlReader, xmlReader } from './xml.ts';

export interface Trips {
  /** All vehicles that should have driven. */
  readonly vehicles: number;
  readonly arrived: number;
  /** Vehicles that could not start. */
  readonly waitingOutside: number;
  readonly meanDelayS: number;
  /** Means over the vehicles that started. */
  readonly meanTripS: number;
  readonly meanWaitingS: number;
  readonly meanStops: number;
  /** The emissions of all vehicles until the end of the run. */
  readonly co2Kg: number;
  /** Those who walk, and what each lost on the ways that they have completed. */
  readonly people: number;
  readonly meanPeopleDelayS: number;
}

export interface Statistics {
  readonly teleports: number;
  readonly collisions: number;
  readonly emergencyStops: number;
}

type Attributes = Record<string, string | undefined>;

const readerOf = (open: (name: string, attributes: Attributes) => void): XmlReader =>
  xmlReader({
    open,
    fail: (message) => {
      throw new SumoError(message);
    },
  });

/** Times may be written with hours and minutes. */
const numberOf = (attributes: Attributes, name: string): number => {
  const value = secondsOf(attributes[name] ?? '');
  return Number.isFinite(value) ? value : 0;
};

/** Reads the trips of a run in pieces: those of a large town are longer than any string. */
export interface TripsReader {
  write(text: string): void;
  /** The means over all trips. To be called once, after the last piece. */
  end(): Trips;
}

export const readTrips = (text: string): Trips => {
  const reader = tripsReader();
  reader.write(text);
  return reader.end();
};

export const tripsReader = (): TripsReader => {
  const sums = { vehicles: 0, arrived: 0, began: 0, delayS: 0, tripS: 0, waitingS: 0, stops: 0 };
  let co2Mg = 0;
  const walkers = { count: 0, arrived: 0, delayS: 0, isNew: false, isOnTheWay: false };
  const { write, end } = readerOf((name, attributes) => {
    const of = (key: string) => numberOf(attributes, key);
    if (name === 'emissions') co2Mg += of('CO2_abs');
    if (name === 'personinfo') {
      walkers.isNew = true;
      walkers.isOnTheWay = true;
    }
    if (name === 'walk') {
      if (walkers.isNew) walkers.count += 1;
      walkers.isNew = false;
      // SUMO does not say what those lost who are still walking.
      if (of('arrival') < 0) return;
      if (walkers.isOnTheWay) walkers.arrived += 1;
      walkers.isOnTheWay = false;
      walkers.delayS += Math.max(0, of('timeLoss'));
    }
    if (name !== 'tripinfo') return;
    sums.vehicles += 1;
    sums.delayS += Math.max(0, of('departDelay'));
    if (of('depart') < 0) return;
    sums.began += 1;
    sums.delayS += of('timeLoss');
    sums.tripS += of('duration');
    sums.waitingS += of('waitingTime');
    sums.stops += of('waitingCount');
    if (of('arrival') >= 0) sums.arrived += 1;
  });
  const mean = (sum: number, count: number) => (count > 0 ? sum / count : 0);
  const means = (): Trips => ({
    vehicles: sums.vehicles,
    arrived: sums.arrived,
    waitingOutside: sums.vehicles - sums.began,
    meanDelayS: mean(sums.delayS, sums.vehicles),
    meanTripS: mean(sums.tripS, sums.began),
    meanWaitingS: mean(sums.waitingS, sums.began),
    meanStops: mean(sums.stops, sums.began),
    co2Kg: co2Mg / 1e6,
    people: walkers.count,
    meanPeopleDelayS: mean(walkers.delayS, walkers.arrived),
  });
  return {
    write,
    end: () => {
      end();
      return means();
    },
  };
};

/** Teleports, collisions and emergency stops of a run. */
export const readStatistics = (text: string): Statistics => {
  let [teleports, collisions, emergencyStops] = [0, 0, 0];
  const reader = readerOf((name, attributes) => {
    if (name === 'teleports') teleports = numberOf(attributes, 'total');
    if (name !== 'safety') return;
    collisions = numberOf(attributes, 'collisions');
    emergencyStops = numberOf(attributes, 'emergencyStops');
  });
  reader.write(text);
  reader.end();
  return { teleports, collisions, emergencyStops };
};
