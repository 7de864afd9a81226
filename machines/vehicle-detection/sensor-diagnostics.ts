/**
 * Finds failed sensors by the diagnostics of vehicle detectors in NTCIP 1202
 * (`vehicleDetectorNoActivity`, `…MaxPresence`, `…ErraticCounts`), and removes their readings.
 * Arrivals there are then unknown, so the groups of the affected lanes are put on recall
 * (`recall.ts`). Pure helper functions for `arrivals.ts`.
 *
 * No fixed time fits both a main street and a lane that ten drivers use in an hour. So each sensor
 * is measured by its own past: it has failed when it is inactive for five times its longest pause,
 * once twenty pauses were seen, and for at least five minutes. (If vehicles arrived independently,
 * one pause in 60 million would be so long: the longest of twenty is 3.6 times the mean.) The mean
 * pause would not do: within a platoon pauses are short, and between two platoons long. With it
 * loops failed eight times in an hour of SUMO's ingolstadt7; with the longest pause three times,
 * when no vehicle came for more than five minutes.
 *
 * A false alarm costs a green that no vehicle uses; a missed failure makes a driver wait. Readings
 * of another sensor are not put in place of the missing ones: nobody would see that they are a
 * guess.
 */
import { isLit, type Lamps } from '../../protocol/cabinet/lamp.ts';
import {
  CROSSING_SENSOR_PREFIX,
  type LaneReading,
  type LoopReading,
  type PeopleReading,
  type Read,
  type Reading,
  type SensorFault,
} from '../../protocol/cabinet/sensor-readings.ts';
import { COVERED_OCCUPANCY } from './loop-counts.ts';

/** The state of one sensor. Times are in seconds. */
export interface SensorState {
  readonly sensor: string;
  /** The lanes on which vehicles are not detected while this sensor has failed. */
  readonly lanes: readonly string[];
  readonly groups: readonly string[];
  readonly fault: SensorFault | null;
  /** How long the sensor has been inactive, and its longest inactivity, slowly forgotten. */
  readonly idleS: number;
  readonly longestIdleS: number;
  readonly pauses: number;
  /** How long the sensor has been covered without a break, and how much of that was at green. */
  readonly coveredS: number;
  readonly coveredLitS: number;
  /** How long it has not been covered. */
  readonly clearS: number;
  /** How many implausible readings it sent of late. */
  readonly implausible: number;
}

/**
 * An inactivity counts as a failure only beyond this time, and beyond `IDLE_TIMES` its longest
 * pause of at least `PAUSES_MIN`.
 */
const IDLE_S_MIN = 300;
const IDLE_TIMES = 5;
const PAUSES_MIN = 20;
/** The part of the longest pause that is kept at each further pause. */
const KEPT = 0.995;
/** No queue stands on a loop for this long, with this much of it at green. In seconds. */
const COVERED_S_MAX = 300;
const COVERED_LIT_S_MAX = 60;
/** A covered sensor is trusted again after it was free for this long. In seconds. */
const CLEAR_S = 10;
/**
 * This many implausible readings make a sensor erratic; each is forgotten after `IMPLAUSIBLE_S`
 * seconds.
 */
const IMPLAUSIBLE_MAX = 3;
const IMPLAUSIBLE_S = 60;
/**
 * No lane lets more vehicles pass in a second, and no vehicle takes less room (two motorcycles side
 * by side). In metres.
 */
const PASSED_PER_S_MAX = 1.5;
const CAR_M_MIN = 1.5;
/** Counts may be off by this much, because they are not all taken at one instant. */
const COUNT_SLACK = 2;
/** In m/s: 288 km/h. */
const SPEED_MPS_MAX = 80;
/** Further sensors are not watched. */
const SENSORS_MAX = 500;

/** What one sensor reported in a step. */
interface SensorReport {
  readonly sensor: string;
  readonly lanes: readonly string[];
  readonly groups: readonly string[];
  readonly isActive: boolean;
  readonly isCovered: boolean;
  readonly isImplausible: boolean;
}

/** The readings of the sensors that work and are not forced, and the state of all sensors. */
export interface Diagnosis {
  readonly sensors: readonly SensorState[];
  readonly read: Read;
  /** Groups that have a lane without a working sensor. */
  readonly recalled: readonly string[];
  /** Sensors that have failed or recovered in this step, for the journal. */
  readonly changed: readonly SensorState[];
}

/** Finds the sensors in whose place an order of people stands. */
type ForcedAmong = (sensors: readonly SensorState[]) => ReadonlySet<SensorState>;

export const diagnoseSensors = (
  before: readonly SensorState[],
  read: Read,
  { lamps, forcedAmong }: { lamps: Lamps; forcedAmong: ForcedAmong },
): Diagnosis => {
  const known = new Map(before.map((one) => [one.sensor, one]));
  const reports = new Map(reportsOf(read).map((word) => [word.sensor, word]));
  const step = { lamps, stepS: read.stepS };
  const sensors = before.map((was) =>
    nextSensorState(was, reports.get(was.sensor) ?? silentReport(was), step),
  );
  const newReports = [...reports.values()].filter(({ sensor }) => !known.has(sensor));
  if (newReports.length > 0) {
    sensors.push(...newReports.map((word) => nextSensorState(newSensor, word, step)));
    sensors.sort((a, b) => (a.sensor < b.sensor ? -1 : 1));
    sensors.splice(SENSORS_MAX);
  }
  // An implausible reading is dropped the first time, before the sensor counts as failed.
  const isLeftOut = ({ sensor, fault }: SensorState) =>
    fault !== null || reports.get(sensor)?.isImplausible === true;
  const forced = forcedAmong(sensors);
  const leftOut = sensors.filter((one) => forced.has(one) || isLeftOut(one));
  const blind = leftOut.filter((one) => one.lanes.length > 0 && !forced.has(one));
  return {
    sensors,
    read: leftOut.length === 0 ? read : withoutFailed(read, leftOut),
    recalled: [...new Set(blind.flatMap(({ groups }) => groups))],
    changed: sensors.filter(({ sensor, fault }) => fault !== (known.get(sensor)?.fault ?? null)),
  };
};

type Named = Pick<SensorReport, 'sensor' | 'lanes' | 'groups'>;
const silentReport = ({ sensor, lanes, groups }: Named): SensorReport => {
  return { sensor, lanes, groups, isActive: false, isCovered: false, isImplausible: false };
};
const newSensor = {
  fault: null,
  idleS: 0,
  longestIdleS: 0,
  pauses: 0,
  coveredS: 0,
  coveredLitS: 0,
  clearS: 0,
  implausible: 0,
};

const reportsOf = ({ sensing, stepS, readings, people = [] }: Read): SensorReport[] => {
  const crossings = people.map(peopleReport);
  if (sensing === 'vehicles') return [...vehicleReports(readings), ...crossings];
  const lanes = readings.flatMap((one) => {
    if (one.kind === 'loop') return [loopReport(one, stepS)];
    return one.kind === 'lane' ? [laneReport(one)] : [];
  });
  return [...lanes, ...crossings];
};

/** A push button may be dead, or stuck. */
const peopleReport = ({ group, waiting }: PeopleReading): SensorReport => {
  const sensor = crossingSensor(group);
  const isActive = waiting > 0;
  const named = { sensor, lanes: [sensor], groups: [group] };
  return { ...named, isActive, isCovered: isActive, isImplausible: false };
};

/** The name of the push button or detector at a crossing. */
export const crossingSensor = (group: string): string => `${CROSSING_SENSOR_PREFIX}${group}`;

/** When an advance loop fails, the lane is still run by its stop-line loop. */
const loopReport = (reading: LoopReading, stepS: number): SensorReport => {
  const { loop, place, lanes, groups, passed, occupancy } = reading;
  return {
    sensor: loop,
    lanes: place === 'stopLine' ? lanes : [],
    groups,
    isActive: passed > 0 || occupancy > 0,
    isCovered: occupancy >= COVERED_OCCUPANCY && passed === 0,
    isImplausible: passed > PASSED_PER_S_MAX * stepS * lanes.length + COUNT_SLACK,
  };
};

const laneReport = ({
  nearM,
  farM,
  lanes,
  groups,
  vehicles,
  queue,
}: LaneReading): SensorReport => ({
  sensor: `${lanes.join(' ')} ${nearM}`,
  lanes,
  groups,
  isActive: vehicles > 0,
  // A standing queue is no fault: a camera that fails counts too many vehicles, or none.
  isCovered: false,
  isImplausible:
    queue > vehicles + COUNT_SLACK ||
    vehicles > ((farM - nearM) / CAR_M_MIN) * lanes.length + COUNT_SLACK,
});

/** Where vehicles are sensed one by one, each lane counts as one sensor. */
const vehicleReports = (readings: readonly Reading[]): SensorReport[] => {
  const words = new Map<string, { groups: Set<string>; isImplausible: boolean }>();
  for (const reading of readings) {
    if (reading.kind !== 'vehicle' || reading.place !== 'approach') continue;
    const { lane, group, speedMps } = reading;
    const word = words.get(lane) ?? { groups: new Set(), isImplausible: false };
    word.groups.add(group);
    if (speedMps > SPEED_MPS_MAX) word.isImplausible = true;
    words.set(lane, word);
  }
  return [...words].map(([lane, { groups, isImplausible }]) => {
    const [sensor, lanes] = [lane, [lane]];
    return { sensor, lanes, groups: [...groups], isActive: true, isCovered: false, isImplausible };
  });
};

/** All groups that were ever named. The array stays the same when none is new. */
const joined = (known: readonly string[], more: readonly string[]): readonly string[] =>
  more.every((group) => known.includes(group)) ? known : [...new Set([...known, ...more])].sort();

const nextSensorState = (
  was: typeof newSensor | SensorState,
  word: SensorReport,
  { lamps, stepS }: { lamps: Lamps; stepS: number },
): SensorState => {
  const { sensor, lanes, isActive, isCovered, isImplausible } = word;
  const known = 'groups' in was ? was.groups : [];
  const groups = joined(known, word.groups);
  const isGreen = groups.some((group) => isLit(lamps[group] ?? 'red'));
  const isPauseOver = isActive && was.idleS > 0 && was.fault === null;
  const pauses = was.pauses + (isPauseOver ? 1 : 0);
  const now = {
    sensor,
    lanes,
    groups,
    fault: null,
    idleS: isActive ? 0 : was.idleS + stepS,
    longestIdleS: isPauseOver ? Math.max(was.longestIdleS * KEPT, was.idleS) : was.longestIdleS,
    pauses: Math.min(pauses, PAUSES_MIN),
    coveredS: isCovered ? was.coveredS + stepS : 0,
    coveredLitS: isCovered ? was.coveredLitS + (isGreen ? stepS : 0) : 0,
    clearS: isCovered ? 0 : Math.min(CLEAR_S, was.clearS + stepS),
    implausible: Math.min(
      IMPLAUSIBLE_MAX + 1,
      Math.max(0, was.implausible + (isImplausible ? 1 : -stepS / IMPLAUSIBLE_S)),
    ),
  };
  const fault = faultOf(was.fault, now);
  return fault === null ? now : { ...now, fault };
};

const faultOf = (was: SensorFault | null, now: Omit<SensorState, 'fault'>): SensorFault | null => {
  const { idleS, longestIdleS, pauses, coveredS, coveredLitS, clearS, implausible } = now;
  if (implausible >= IMPLAUSIBLE_MAX || (was === 'erraticCounts' && implausible > 0))
    return 'erraticCounts';
  const isLong = coveredS >= COVERED_S_MAX && coveredLitS >= COVERED_LIT_S_MAX;
  if (isLong || (was === 'maxPresence' && clearS < CLEAR_S)) return 'maxPresence';
  const idleMax = Math.max(IDLE_S_MIN, IDLE_TIMES * longestIdleS);
  return pauses >= PAUSES_MIN && idleS > idleMax ? 'noActivity' : null;
};

const withoutFailed = (read: Read, leftOut: readonly SensorState[]): Read => {
  const silenced = new Set(leftOut.map(({ sensor }) => sensor));
  const blind = new Set(leftOut.flatMap(({ lanes }) => lanes));
  const readings = read.readings.flatMap((one): Reading[] => {
    if (one.kind === 'vehicle') return one.place === 'approach' && blind.has(one.lane) ? [] : [one];
    if (one.kind === 'loop' && silenced.has(one.loop)) return [];
    const lanes = one.lanes.filter((lane) => !blind.has(lane));
    return lanes.length > 0 ? [{ ...one, lanes }] : [];
  });
  if (!read.people) return { ...read, readings };
  const people = read.people.filter(({ group }) => !silenced.has(crossingSensor(group)));
  return { ...read, readings, people };
};
