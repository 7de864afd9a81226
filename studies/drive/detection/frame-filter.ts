/**
 * Turns the perfect sensor frames of one intersection into imperfect ones. The frames never reveal
 * an error: a dead sensor keeps reporting an empty road. A source of connected vehicles says that it
 * is one, but not their share. Push buttons are not affected. The range is applied where the
 * sensors are placed.
 *
 * Each sensor and each vehicle has its own random stream. The same vehicles are therefore connected
 * under every control mode.
 */
import {
  type LaneReading,
  type Reading,
  SENSOR_RANGE_M,
  type SensorFrame,
  type VehicleReading,
} from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { createRandom, type Random } from '../../../simulation/district/random.ts';
import { sensingOf } from '../simulator/detection-levels.ts';
import type { Detection } from './detection-spec.ts';
import type { SimulatedFailure } from './failed-sensors.ts';
import { createLoopErrors, type ErrorRates, type LoopOutput } from './loop-errors.ts';

export interface FilterSetup {
  readonly intersection: Pick<Intersection, 'id' | 'groups'>;
  readonly detection: Detection;
  readonly failures: readonly SimulatedFailure[];
  readonly seed: number;
}

/** Time for which a camera reports a stopped vehicle that does not exist. */
const FALSE_VEHICLE_S = 3;
const SECONDS_PER_HOUR = 3600;

/** Returns a filter for successive frames. It returns undefined until the latency has passed. */
export const createFrameFilter = (
  setup: FilterSetup,
): ((frame: SensorFrame) => SensorFrame | undefined) => {
  const { level, latencyS = 0 } = setup.detection;
  const degrade = {
    loops: createLoopFilter,
    lanes: createLaneFilter,
    vehicles: createVehicleFilter,
  }[sensingOf(level)](createContext(setup));
  const delayed: SensorFrame[] = [];
  return (frame) => {
    delayed.push(degrade(frame));
    if (delayed.length <= Math.ceil(latencyS / frame.stepS - 1e-9)) return undefined;
    const due = delayed.shift();
    return due && { ...due, ...(frame.people && { people: frame.people }) };
  };
};

interface Context extends FilterSetup, ErrorRates {
  /** Returns the random stream of a sensor of this intersection. */
  readonly createStream: (sensor: string) => Random;
  readonly failureOf: (lanes: readonly string[], loop?: string) => SimulatedFailure | undefined;
}

const createContext = (setup: FilterSetup): Context => {
  const { intersection, detection, seed } = setup;
  const failures = setup.failures.filter((one) => one.intersection === intersection.id);
  return {
    ...setup,
    missedShare: (detection.missedPercent ?? 0) / 100,
    falsePerS: (detection.falsePerHour ?? 0) / SECONDS_PER_HOUR,
    createStream: (sensor) => createRandom(seed, `detection ${intersection.id} ${sensor}`),
    failureOf: (lanes, loop) =>
      failures.find((one) =>
        one.scope === 'loop' ? one.name === loop : one.lanes.some((lane) => lanes.includes(lane)),
      ),
  };
};

type Filter = (frame: SensorFrame) => SensorFrame;

/** Returns a function that creates the state of a sensor at its first use. */
const memoise = <T>(create: (sensor: string) => T): ((sensor: string) => T) => {
  const states = new Map<string, T>();
  return (sensor) => {
    return states.getOrInsertComputed(sensor, () => create(sensor));
  };
};

const createLoopFilter = (context: Context): Filter => {
  const { detection, failureOf, missedShare, falsePerS } = context;
  const errorsOf = memoise((loop) => createLoopErrors(context, context.createStream(loop)));
  let elapsedS = 0;
  return (frame) => {
    const { stepS } = frame;
    const isFirst = elapsedS === 0;
    elapsedS += stepS;
    const outputs = frame.readings.flatMap((reading): LoopOutput[] => {
      if (reading.kind !== 'loop') return [];
      if (detection.isStopLineOnly && reading.place !== 'stopLine') return [];
      const { loop, lanes } = reading;
      const mode = failureOf(lanes, loop)?.mode;
      if (mode === 'dead')
        return [{ reading: { ...reading, passed: 0, occupancy: 0, gapS: elapsedS }, edges: [] }];
      if (mode === 'stuck') {
        const edges = isFirst ? [{ loop, isOn: true, agoS: stepS }] : [];
        return [{ reading: { ...reading, passed: 0, occupancy: 1, gapS: 0 }, edges }];
      }
      const actual = { reading, edges: frame.edges?.filter((edge) => edge.loop === loop) ?? [] };
      return [missedShare + falsePerS > 0 ? errorsOf(loop)(actual, stepS) : actual];
    });
    return {
      ...frame,
      readings: outputs.map(({ reading }) => reading),
      edges: outputs.flatMap(({ edges }) => edges),
    };
  };
};

/** Returns a function that is true in the steps in which a sensor reports a false vehicle. */
const createFalseVehicle = ({ falsePerS }: ErrorRates, random: Random) => {
  let remainingS = 0;
  return (stepS: number): boolean => {
    remainingS = random.chance(falsePerS * stepS) ? FALSE_VEHICLE_S : remainingS - stepS;
    return remainingS > 0;
  };
};

/** Lane readings identify no vehicles, so vehicles are assumed to leave in their order of arrival. */
const createLaneFilter = (context: Context): Filter => {
  const sectionOf = memoise((section) => {
    const random = context.createStream(section);
    const detected: boolean[] = [];
    return { random, detected, hasFalseVehicle: createFalseVehicle(context, random) };
  });
  const degrade = (reading: LaneReading, index: number, stepS: number): LaneReading => {
    const isAtStopLine = reading.nearM === 0;
    const mode = context.failureOf(reading.lanes)?.mode;
    if (mode) {
      const count = mode === 'stuck' && isAtStopLine ? 1 : 0;
      return { ...reading, vehicles: count, queue: count };
    }
    const { random, detected, hasFalseVehicle } = sectionOf(`section ${index}`);
    while (detected.length > reading.vehicles) detected.shift();
    while (detected.length < reading.vehicles) detected.push(!random.chance(context.missedShare));
    const extra = isAtStopLine && hasFalseVehicle(stepS) ? 1 : 0;
    const countAmongFirst = (n: number) => detected.slice(0, n).filter(Boolean).length + extra;
    return {
      ...reading,
      vehicles: countAmongFirst(reading.vehicles),
      queue: countAmongFirst(reading.queue),
    };
  };
  return (frame) => ({
    ...frame,
    readings: frame.readings.map((one, k) =>
      one.kind === 'lane' ? degrade(one, k, frame.stepS) : one,
    ),
  });
};

const createVehicleFilter = (context: Context): Filter => {
  const { intersection, detection, seed, failureOf, createStream } = context;
  const connectedShare = (detection.connectedPercent ?? 100) / 100;
  const groupsByLane = new Map(
    intersection.groups
      .filter(({ kind }) => kind !== 'pedestrian')
      .flatMap(({ id, movements = [] }) => movements.map(({ from }) => [from, id] as const)),
  );
  const lanes = [...groupsByLane].map(([lane, group]) => {
    const random = createStream(lane);
    return { lane, group, random, hasFalseVehicle: createFalseVehicle(context, random) };
  });
  const isDetected = (reading: Reading) =>
    reading.kind === 'vehicle' &&
    !failureOf([reading.lane]) &&
    createRandom(seed, `connected ${reading.vehicle}`).chance(connectedShare) &&
    !createStream(`vehicle ${reading.vehicle}`).chance(context.missedShare);
  let previous = new Map<string, VehicleReading>();
  let falseCount = 0;
  return (frame) => {
    const invented = lanes.flatMap(({ lane, group, random, hasFalseVehicle }): VehicleReading[] => {
      const mode = failureOf([lane])?.mode;
      if (mode === 'dead' || (mode === undefined && !hasFalseVehicle(frame.stepS))) return [];
      const known = previous.get(lane);
      if (known) return [known];
      falseCount += 1;
      const distanceM = mode ? 1 : random.between(1, detection.rangeM ?? SENSOR_RANGE_M);
      const vehicle = `greenwave~false~${falseCount}`;
      return [{ kind: 'vehicle', vehicle, place: 'approach', lane, group, distanceM, speedMps: 0 }];
    });
    previous = new Map(invented.map((reading) => [reading.lane, reading]));
    const readings = [...frame.readings.filter(isDetected), ...invented];
    return { ...frame, readings, ...(connectedShare < 1 && { connectedOnly: true }) };
  };
};
