/**
 * Estimates the share of vehicles that a vehicle tracker detects, such as the share of connected
 * vehicles. Pure helper functions for `arrivals.ts`.
 *
 * A vehicle that stops behind the head of a queue has another vehicle directly ahead of it. Whether
 * that one is detected is a sample of the detection rate (compare Wong et al. 2019, *On the
 * estimation of connected vehicle penetration rate based on single-source connected vehicle data*).
 * Vehicles also stop for other reasons, such as a side road or a bus stop, so doubtful samples are
 * skipped and a few undetected vehicles do not count against the tracker. That also holds for the
 * first samples: one false sample would multiply all flows by 20, and give long greens to nobody.
 *
 * The rate decides whether the node trusts the readings, adds estimated vehicles
 * (`unseen-demand.ts`), or leaves adaptive control (`estimate-quality.ts`).
 */
import type { SensorFrame, VehicleReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { type Pairs, valueAt, withPair } from '../../../collections/immutable-map.ts';
import {
  BUS_SPACING_M_MAX,
  CAR_SPACING_M_MAX,
  COMPLETE_RATE,
  CONNECTED_SEEN_MIN,
  DETECTION_PRIOR,
  FRONT_M_MAX,
  OUTLIER_SAMPLES,
  PARTIAL,
  PROOF_SAMPLES,
  RATE_MIN,
  SAMPLE_AFTER_S,
  SAMPLE_RANGE_M,
  SAMPLES_MAX,
  SPACING_M_MIN,
  STOPPED_MPS,
  UNSEEN_WEIGHT,
} from '../../intersection-model/tuning.ts';

/**
 * - `unproven`: too few queues have been observed.
 * - `complete`: nearly all vehicles are detected.
 * - `partial`: many are not, but enough to estimate the rest.
 * - `poor`: too few are detected for adaptive control. A source of connected vehicles starts here.
 */
type DetectionLevel = 'unproven' | 'complete' | 'partial' | 'poor';

export interface DetectionRate {
  readonly level: DetectionLevel;
  /** Recent samples in which the vehicle ahead was detected, and those in which it was not. */
  readonly seen: number;
  readonly unseen: number;
  /** Total stopped time of each vehicle in range that has stopped, in seconds. */
  readonly stopsS: Pairs<number>;
  /** The shortest distance from the stop line at which a vehicle has stopped on each lane. */
  readonly frontsM: Pairs<number>;
}

export const initialDetectionRate: DetectionRate = {
  level: 'unproven',
  seen: 0,
  unseen: 0,
  stopsS: [],
  frontsM: [],
};

/** Returns the estimated share of vehicles that are detected. */
export const detectionRateOf = ({ seen, unseen }: Pick<DetectionRate, 'seen' | 'unseen'>): number =>
  Math.max(
    RATE_MIN,
    (seen + DETECTION_PRIOR.rate * DETECTION_PRIOR.samples) /
      (seen + UNSEEN_WEIGHT * unseen + DETECTION_PRIOR.samples),
  );

/** True if the tracker is known to miss many vehicles. */
export const missesVehicles = ({ level }: DetectionRate): boolean =>
  level === 'partial' || level === 'poor';

/** Returns the estimate after one sensor update. Other sensors than trackers count as complete. */
export const updateDetectionRate = (
  { lanes = [] }: Pick<Intersection, 'lanes'>,
  previous: DetectionRate,
  { sensing, readings, stepS, connectedOnly }: SensorFrame,
): DetectionRate => {
  if (sensing !== 'vehicles') return { ...initialDetectionRate, level: 'complete' };
  const vehicles = readings
    .filter((one) => one.kind === 'vehicle')
    .filter(({ place, distanceM }) => place === 'approach' && distanceM <= SAMPLE_RANGE_M);
  const approachOf = (lane: string) => lanes.find(({ id }) => id === lane)?.approach ?? lane;
  const stoppedS = new Map(previous.stopsS);
  const stopsS: [string, number][] = [];
  let { seen, unseen, frontsM } = previous;
  for (const one of vehicles) {
    const beforeS = stoppedS.get(one.vehicle) ?? 0;
    const totalS = beforeS + (one.speedMps < STOPPED_MPS ? stepS : 0);
    if (totalS > 0) stopsS.push([one.vehicle, totalS]);
    if (beforeS >= SAMPLE_AFTER_S || totalS < SAMPLE_AFTER_S) continue;
    const frontM = valueAt(frontsM, one.lane);
    if (lanes.some(({ id }) => id === one.lane) && one.distanceM < (frontM ?? Infinity))
      frontsM = withPair(frontsM, one.lane, one.distanceM);
    const beside = vehicles.filter(({ lane }) => approachOf(lane) === approachOf(one.lane));
    const sample = classifyStop(one, beside, frontM ?? FRONT_M_MAX);
    if (!sample) continue;
    const decay = 1 - 1 / SAMPLES_MAX;
    seen = seen * decay + (sample === 'seen' ? 1 : 0);
    unseen = unseen * decay + (sample === 'unseen' ? 1 : 0);
  }
  const samples = { seen, unseen };
  const isDoubted = connectedOnly && ['unproven', 'poor'].includes(previous.level);
  const level =
    isDoubted && seen < CONNECTED_SEEN_MIN ? 'poor' : classifyLevel(previous.level, samples);
  return { level, ...samples, stopsS, frontsM };
};

/** Returns whether the vehicle ahead of a stopped one is detected, or undefined if in doubt. */
const classifyStop = (
  { lane, distanceM }: VehicleReading,
  approach: readonly VehicleReading[],
  frontM: number,
): 'seen' | 'unseen' | undefined => {
  const hasAhead = (vehicles: readonly VehicleReading[], withinM: number) =>
    vehicles.some((other) => {
      const spacingM = distanceM - other.distanceM;
      return spacingM >= SPACING_M_MIN && spacingM <= withinM;
    });
  const own = approach.filter((other) => other.lane === lane);
  if (hasAhead(own, CAR_SPACING_M_MAX)) return 'seen';
  // Upstream, a vehicle is reported on the lane that it will use, which need not be its own.
  const isDoubtful = hasAhead(own, BUS_SPACING_M_MAX) || hasAhead(approach, CAR_SPACING_M_MAX);
  return isDoubtful || distanceM < frontM + SPACING_M_MIN ? undefined : 'unseen';
};

const classifyLevel = (
  previous: DetectionLevel,
  samples: Pick<DetectionRate, 'seen' | 'unseen'>,
): DetectionLevel => {
  const { seen, unseen } = samples;
  if (seen >= PROOF_SAMPLES && seen >= COMPLETE_RATE * (seen + UNSEEN_WEIGHT * unseen))
    return 'complete';
  if (unseen < OUTLIER_SAMPLES) return previous;
  const rate = detectionRateOf(samples);
  const isPartial =
    previous === 'partial'
      ? rate >= PARTIAL.untilRate
      : seen >= PARTIAL.seen && rate >= PARTIAL.rate;
  return isPartial ? 'partial' : 'poor';
};
