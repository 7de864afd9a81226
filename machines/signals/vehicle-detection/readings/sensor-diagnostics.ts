/**
 * Detects failed sensors with the vehicle detector diagnostics of NTCIP 1202
 * (`vehicleDetectorNoActivity`, `…MaxPresence`, `…ErraticCounts`) and removes their readings.
 * Arrivals on the affected lanes are then unknown, so their signal groups are put on recall
 * (`recall.ts`). The same applies to a sensor that its source reports as failed. A loop that seems
 * stuck on also extends its green (`actuations.ts`). Pure helper functions for `arrivals.ts`.
 *
 * No fixed inactivity threshold suits both a main street and a lane with ten vehicles per hour, so
 * each sensor is compared with its own history. After twenty observed gaps, a sensor fails if it is
 * inactive for five times its longest gap and for at least five minutes. (With independent
 * arrivals, one gap in 60 million would be that long, because the longest of twenty gaps is 3.6
 * times the mean.) The mean gap is unsuitable, because gaps are short within a platoon and long
 * between platoons. In one hour of SUMO's ingolstadt7 scenario, a threshold based on the mean gap
 * reported eight loop failures. The longest gap reported three, each after more than five minutes
 * without a vehicle.
 *
 * A false alarm costs an unused green, whereas a missed failure leaves a driver waiting. Missing
 * readings are not substituted from another sensor, because the substitutes would be
 * indistinguishable from measurements.
 */
import { isLit, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import {
  CROSSING_SENSOR_PREFIX,
  type FailedSensor,
  type LaneReading,
  type LoopReading,
  type PedestrianReading,
  type Reading,
  type SensorFault,
  type SensorFrame,
} from '../../../../protocol/cabinet/sensor-readings.ts';
import { COVERED_OCCUPANCY } from '../../intersection-model/tuning.ts';

/** The diagnostic state of one sensor. Times are in seconds. */
export interface SensorState {
  readonly sensor: string;
  /** The lanes that lose vehicle detection while this sensor is faulty. */
  readonly lanes: readonly string[];
  readonly groups: readonly string[];
  readonly fault: SensorFault | null;
  /**
   * Time since the sensor's last detection, and the longest gap between detections so far. The
   * stored longest gap decays slowly.
   */
  readonly idleS: number;
  readonly longestIdleS: number;
  readonly pauses: number;
  /** True once the sensor has detected a vehicle. One that is stuck from its start has not. */
  readonly hasDetected: boolean;
  /**
   * How long the sensor has been continuously occupied, and how much of that time its signal was
   * green.
   */
  readonly coveredS: number;
  readonly coveredLitS: number;
  /**
   * Seconds for which the sensor has been unoccupied, capped at `CLEAR_S`. Used to clear a maximum
   * presence fault.
   */
  readonly clearS: number;
  /** Number of recent implausible readings. */
  readonly implausible: number;
}

/**
 * A sensor has a no-activity fault if it detects nothing for longer than both this many seconds and
 * `IDLE_FACTOR` times its longest gap between detections. The check applies only after `PAUSES_MIN`
 * gaps have been observed.
 */
const MIN_IDLE_S = 300;
const IDLE_FACTOR = 5;
const PAUSES_MIN = 20;
/** The same limits for silence that is no longer evidence of an empty road. */
const DOUBTFUL_IDLE = { minS: 120, factor: 2 };
/**
 * A loop that has never detected anything has no history to compare with. It fails after the longest
 * no-activity time of NTCIP 1202. Control allows for it much earlier (`presumed-flows.ts`).
 */
const NEVER_ACTIVE_S_MAX = 255 * 60;
/**
 * After each new gap between detections, the stored longest gap is multiplied by this factor, so
 * that an old maximum decays over time.
 */
const LONGEST_IDLE_DECAY = 0.995;
/**
 * A loop detector is considered stuck on (a maximum presence fault) once it has been continuously
 * occupied for `COVERED_S_MAX` seconds, including at least `COVERED_LIT_S_MAX` seconds of green. A
 * real queue would have moved during that much green, although a long zone need not show that.
 */
const COVERED_S_MAX = 300;
const COVERED_LIT_S_MAX = 60;
/** A sensor with a maximum presence fault recovers after being unoccupied for this many seconds. */
const CLEAR_S = 10;
/**
 * A sensor is considered erratic when its count of implausible readings reaches this value. The
 * count decreases by one every `IMPLAUSIBLE_DECAY_S` seconds.
 */
const IMPLAUSIBLE_MAX = 3;
const IMPLAUSIBLE_DECAY_S = 60;
/**
 * Plausibility limits: the maximum vehicles per second on one lane, and the minimum lane length per
 * vehicle in metres (two motorcycles side by side).
 */
const PASSED_PER_S_MAX = 1.5;
const CAR_M_MIN = 1.5;
/**
 * Tolerance, in vehicles, for the plausibility checks on a sensor's counts. The counts are not all
 * sampled at the same instant.
 */
const COUNT_SLACK = 2;
/** Maximum plausible speed in m/s (288 km/h). */
const SPEED_MPS_MAX = 80;
/** Maximum number of monitored sensors. Additional sensors are not diagnosed. */
const SENSORS_MAX = 500;

/** Summary of one sensor's readings in one update. */
interface SensorReport {
  readonly sensor: string;
  readonly lanes: readonly string[];
  readonly groups: readonly string[];
  readonly isActive: boolean;
  readonly isCovered: boolean;
  readonly isImplausible: boolean;
  readonly isLoop?: true;
}

/** The state of all sensors, and the readings of the sensors that are neither faulty nor forced. */
export interface Diagnosis {
  readonly sensors: readonly SensorState[];
  readonly read: SensorFrame;
  /** Signal groups that have a lane without a working sensor. */
  readonly recalled: readonly string[];
  /** Sensors that an operator has overridden. */
  readonly forced: readonly SensorState[];
  /** Sensors that failed or recovered in this update. They are recorded in the journal. */
  readonly changed: readonly SensorState[];
}

/** Selects the sensors that an operator has overridden. */
type ForcedSensorSelector = (sensors: readonly SensorState[]) => ReadonlySet<SensorState>;

export const diagnoseSensors = (
  before: readonly SensorState[],
  read: SensorFrame,
  { lamps, forcedAmong }: { lamps: Lamps; forcedAmong: ForcedSensorSelector },
): Diagnosis => {
  const previousStates = new Map(before.map((one) => [one.sensor, one]));
  const reports = new Map(summariseReadings(read).map((report) => [report.sensor, report]));
  const failures = new Map(read.failed?.map((failure) => [failure.sensor, failure]));
  for (const failure of failures.values()) reports.set(failure.sensor, inactiveReport(failure));
  const step = { lamps, stepS: read.stepS };
  const next = (previous: SensorState | typeof initialSensorState, report: SensorReport) =>
    withFailure(nextSensorState(previous, report, step), failures.get(report.sensor));
  const sensors = before.map((previous) =>
    next(previous, reports.get(previous.sensor) ?? inactiveReport(previous)),
  );
  const newReports = [...reports.values()].filter(({ sensor }) => !previousStates.has(sensor));
  if (newReports.length > 0) {
    sensors.push(...newReports.map((report) => next(initialSensorState, report)));
    sensors.sort((a, b) => (a.sensor < b.sensor ? -1 : 1));
    sensors.splice(SENSORS_MAX);
  }
  // An implausible reading is dropped immediately, even before the sensor is declared faulty.
  const isExcluded = ({ sensor, fault }: SensorState) =>
    fault !== null || reports.get(sensor)?.isImplausible === true;
  const forced = forcedAmong(sensors);
  const excluded = sensors.filter((one) => forced.has(one) || isExcluded(one));
  const failed = excluded.filter((one) => one.lanes.length > 0 && !forced.has(one));
  return {
    sensors,
    read: excluded.length === 0 ? read : withoutFailed(read, excluded),
    recalled: [...new Set([...failed.flatMap(({ groups }) => groups), ...(read.undetected ?? [])])],
    forced: [...forced],
    changed: sensors.filter(
      ({ sensor, fault }) => fault !== (previousStates.get(sensor)?.fault ?? null),
    ),
  };
};

/**
 * Applies a failure that the source reports. The diagnostic timers are reset, so that the sensor is
 * restored as soon as the source says so.
 */
const withFailure = (state: SensorState, failure: FailedSensor | undefined): SensorState =>
  failure ? { ...state, fault: failure.fault, idleS: 0, clearS: CLEAR_S, implausible: 0 } : state;

type SensorIdentity = Pick<SensorReport, 'sensor' | 'lanes' | 'groups'>;
const inactiveReport = ({ sensor, lanes, groups }: SensorIdentity): SensorReport => {
  return { sensor, lanes, groups, isActive: false, isCovered: false, isImplausible: false };
};
const initialSensorState = {
  fault: null,
  idleS: 0,
  longestIdleS: 0,
  pauses: 0,
  hasDetected: false,
  coveredS: 0,
  coveredLitS: 0,
  clearS: 0,
  implausible: 0,
};

const summariseReadings = ({
  sensing,
  stepS,
  readings,
  people = [],
  placesCalls = false,
}: SensorFrame): SensorReport[] => {
  // A source that monitors its own buttons is trusted. Otherwise every quiet night would put a busy
  // crossing on recall.
  const crossings = people
    .map(pedestrianReport)
    .map((one) => (placesCalls ? inactiveReport(one) : one));
  if (sensing === 'vehicles') return [...vehicleReports(readings), ...crossings];
  const lanes = readings.flatMap((one) => {
    if (one.kind === 'loop') return [loopReport(one, stepS)];
    return one.kind === 'lane' ? [laneReport(one)] : [];
  });
  return [...lanes, ...crossings];
};

/**
 * Summarises a push button reading. A push button can fail by never activating or by sticking on.
 */
const pedestrianReport = ({ group, waiting }: PedestrianReading): SensorReport => {
  const sensor = crossingSensor(group);
  const isActive = waiting > 0;
  const identity = { sensor, lanes: [sensor], groups: [group] };
  return { ...identity, isActive, isCovered: isActive, isImplausible: false };
};

/** Returns the sensor name of the push button or pedestrian detector at a crossing. */
export const crossingSensor = (group: string): string => `${CROSSING_SENSOR_PREFIX}${group}`;

/**
 * Summarises a loop detector reading. If an advance loop fails, its lane still has detection from
 * the stop-line loop.
 */
const loopReport = (reading: LoopReading, stepS: number): SensorReport => {
  const { loop, place, lanes, groups, passed, occupancy } = reading;
  return {
    sensor: loop,
    isLoop: true,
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
  // Cameras are not checked for maximum presence, because a stopped queue is not a fault. A failed
  // camera counts either too many vehicles or none.
  isCovered: false,
  isImplausible:
    queue > vehicles + COUNT_SLACK ||
    vehicles > ((farM - nearM) / CAR_M_MIN) * lanes.length + COUNT_SLACK,
});

/** Summarises the readings of individually tracked vehicles, treating each lane as one sensor. */
const vehicleReports = (readings: readonly Reading[]): SensorReport[] => {
  const summaries = new Map<string, { groups: Set<string>; isImplausible: boolean }>();
  for (const reading of readings) {
    if (reading.kind !== 'vehicle' || reading.place !== 'approach') continue;
    const { lane, group, speedMps } = reading;
    const summary = summaries.get(lane) ?? { groups: new Set(), isImplausible: false };
    summary.groups.add(group);
    if (speedMps > SPEED_MPS_MAX) summary.isImplausible = true;
    summaries.set(lane, summary);
  }
  return [...summaries].map(([lane, { groups, isImplausible }]) => {
    const [sensor, lanes] = [lane, [lane]];
    return { sensor, lanes, groups: [...groups], isActive: true, isCovered: false, isImplausible };
  });
};

/**
 * Returns the union of the known and newly reported signal groups. Returns the same array if no
 * group is new.
 */
const mergeGroups = (known: readonly string[], reported: readonly string[]): readonly string[] =>
  reported.every((group) => known.includes(group))
    ? known
    : [...new Set([...known, ...reported])].sort();

const nextSensorState = (
  previous: typeof initialSensorState | SensorState,
  report: SensorReport,
  { lamps, stepS }: { lamps: Lamps; stepS: number },
): SensorState => {
  const { sensor, lanes, isActive, isCovered, isImplausible } = report;
  const known = 'groups' in previous ? previous.groups : [];
  const groups = mergeGroups(known, report.groups);
  const isGreen = groups.some((group) => isLit(lamps[group] ?? 'red'));
  const isPauseOver = isActive && previous.idleS > 0 && previous.fault === null;
  const pauses = previous.pauses + (isPauseOver ? 1 : 0);
  const state = {
    sensor,
    lanes,
    groups,
    fault: null,
    idleS: isActive ? 0 : previous.idleS + stepS,
    longestIdleS: isPauseOver
      ? Math.max(previous.longestIdleS * LONGEST_IDLE_DECAY, previous.idleS)
      : previous.longestIdleS,
    pauses: Math.min(pauses, PAUSES_MIN),
    hasDetected: previous.hasDetected || (isActive && !isCovered),
    coveredS: isCovered ? previous.coveredS + stepS : 0,
    coveredLitS: isCovered ? previous.coveredLitS + (isGreen ? stepS : 0) : 0,
    clearS: isCovered ? 0 : Math.min(CLEAR_S, previous.clearS + stepS),
    implausible: Math.min(
      IMPLAUSIBLE_MAX + 1,
      Math.max(0, previous.implausible + (isImplausible ? 1 : -stepS / IMPLAUSIBLE_DECAY_S)),
    ),
  };
  const isUnused = report.isLoop && state.pauses === 0 && state.idleS > NEVER_ACTIVE_S_MAX;
  const fault = isUnused ? 'noActivity' : classifyFault(previous.fault, state);
  return fault === null ? state : { ...state, fault };
};

const classifyFault = (
  previous: SensorFault | null,
  state: Omit<SensorState, 'fault'>,
): SensorFault | null => {
  const { idleS, longestIdleS, pauses, coveredS, coveredLitS, clearS, implausible } = state;
  if (implausible >= IMPLAUSIBLE_MAX || (previous === 'erraticCounts' && implausible > 0))
    return 'erraticCounts';
  const isLong = coveredS >= COVERED_S_MAX && coveredLitS >= COVERED_LIT_S_MAX;
  if (isLong || (previous === 'maxPresence' && clearS < CLEAR_S)) return 'maxPresence';
  const idleMax = Math.max(MIN_IDLE_S, IDLE_FACTOR * longestIdleS);
  return pauses >= PAUSES_MIN && idleS > idleMax ? 'noActivity' : null;
};

/**
 * True if a sensor has shown that it works. A fault takes minutes to declare, and meanwhile looks like
 * an empty road, so this gives up on a sensor earlier than `classifyFault` does.
 */
export const isMeasuring = (state: SensorState): boolean =>
  state.fault === null &&
  state.hasDetected &&
  state.coveredLitS < COVERED_LIT_S_MAX &&
  state.idleS <= Math.max(DOUBTFUL_IDLE.minS, DOUBTFUL_IDLE.factor * state.longestIdleS);

const withoutFailed = (read: SensorFrame, excluded: readonly SensorState[]): SensorFrame => {
  const excludedNames = new Set(excluded.map(({ sensor }) => sensor));
  const undetectedLanes = new Set(excluded.flatMap(({ lanes }) => lanes));
  const readings = read.readings.flatMap((one): Reading[] => {
    if (one.kind === 'vehicle')
      return one.place === 'approach' && undetectedLanes.has(one.lane) ? [] : [one];
    if (one.kind === 'loop' && excludedNames.has(one.loop)) return [];
    const lanes = one.lanes.filter((lane) => !undetectedLanes.has(lane));
    return lanes.length > 0 ? [{ ...one, lanes }] : [];
  });
  if (!read.people) return { ...read, readings };
  const people = read.people.filter(({ group }) => !excludedNames.has(crossingSensor(group)));
  return { ...read, readings, people };
};
