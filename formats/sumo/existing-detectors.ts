/**
 * Lays the detectors that a Synchro file states. A cabinet has two inputs for a lane: one at the stop
 * line, and one advance loop, which it accepts only together with the first. Detectors that do not
 * fit these inputs are replaced by the nearest layout that does.
 */
import { roundToHundredths } from '../../protocol/arithmetic.ts';
import { farEndOf, isAdvanceDetector } from '../synchro/utdf/lane-detectors.ts';
import {
  computeLoopSites,
  LANE_START_MARGIN_M,
  type LoopPart,
  type LoopSite,
} from './detectors.ts';
import type { RecordedDetector, RecordedLane } from './io/street-record.ts';
import type { ApproachLane } from './network/approach.ts';

/** A shorter zone would miss the first vehicle, which SUMO stops one metre before the line. */
const ZONE_M_MIN = 1.8;
/** SUMO aborts if the floating-point sum of a loop's position and length exceeds its lane's length. */
const LANE_END_GAP_M = 0.01;
const TOLERANCE_M = 0.5;
/**
 * After a lane change or an insertion, a loop ignores a vehicle whose rear is past the loop's start
 * (`MSInductLoop::notifyEnter`). A zone therefore consists of loops that are shorter than a car.
 */
const LOOP_M_MAX = 4;

export interface LaidLane {
  readonly recorded: RecordedLane;
  /** The nearest layout to the recorded one that a cabinet can use. */
  readonly fitted: readonly RecordedDetector[];
  /** True if the lane gets an added advance loop, which replaces any among `fitted`. */
  readonly getsLoop: boolean;
}

export const isSameLayout = (
  one: readonly RecordedDetector[],
  other: readonly RecordedDetector[],
): boolean =>
  one.length === other.length &&
  one.every((own, k) => {
    const twin = other[k];
    return (
      twin !== undefined &&
      Math.abs(own.positionM - twin.positionM) <= TOLERANCE_M &&
      Math.abs(farEndOf(own) - farEndOf(twin)) <= TOLERANCE_M
    );
  });

/** Returns no detector, the stop-line zone, or that zone and the farthest advance loop. */
export const fitToCabinet = (
  detectors: readonly RecordedDetector[],
  laneM: number,
): RecordedDetector[] => {
  const near = detectors.filter((one) => !isAdvanceDetector(one));
  if (near.length === 0) return [];
  const zoneM = Math.min(laneM, Math.max(ZONE_M_MIN, ...near.map(farEndOf)));
  const advance = detectors
    .filter((one) => isAdvanceDetector(one) && farEndOf(one) <= laneM + TOLERANCE_M)
    .sort((a, b) => b.positionM - a.positionM);
  return [{ positionM: 0, lengthM: zoneM }, ...advance.slice(0, 1)];
};

/** Returns adjacent SUMO loops that cover the detector, on each lane of the approach that it touches. */
const divideDetector = (
  id: string,
  { stretches }: ApproachLane,
  detector: RecordedDetector,
): LoopPart[] => {
  const touched = stretches.filter(({ endM }) => endM <= farEndOf(detector));
  const covered = touched.filter(({ endM, lane }) => detector.positionM < endM + lane.lengthM);
  // A short loop inside the junction at the start of a bay moves to the lane that follows.
  return (covered.length > 0 ? covered : touched.slice(-1)).flatMap(({ lane, endM }, k) => {
    const positionAt = (distanceM: number) =>
      roundToHundredths(
        Math.min(
          lane.lengthM - LANE_END_GAP_M,
          Math.max(LANE_START_MARGIN_M, endM + lane.lengthM - distanceM),
        ),
      );
    const [fromM, toM] = [positionAt(farEndOf(detector)), positionAt(detector.positionM)];
    const count = Math.max(1, Math.ceil((toM - fromM) / LOOP_M_MAX));
    const startOf = (part: number) => roundToHundredths(fromM + ((toM - fromM) * part) / count);
    return Array.from({ length: count }, (_, part) => {
      const positionM = startOf(part);
      const lengthM = roundToHundredths(startOf(part + 1) - positionM);
      return {
        id: `${id}~${k}~${part}`,
        lane: lane.id,
        positionM,
        ...(lengthM > 0 && { lengthM }),
      };
    });
  });
};

const placeDetector = (approach: ApproachLane, detector: RecordedDetector): LoopSite[] => {
  const { intersection, id, groups } = approach;
  const place = isAdvanceDetector(detector) ? 'advance' : 'stopLine';
  const [first, ...parallel] = divideDetector(
    `greenwave~${place}~${intersection}~${id}`,
    approach,
    detector,
  );
  const served = { lanes: [id], groups: [...groups] };
  const extent = {
    distanceM: detector.positionM,
    statedLengthM: roundToHundredths(detector.lengthM),
  };
  return first ? [{ ...first, parallel, intersection, place, ...extent, ...served }] : [];
};

/**
 * Lanes without a record get no detector. With `addsAdvanceLoops`, a lane with a stop-line zone gets
 * the advance loop of `computeLoopSites`, unless its own lies at least as far upstream.
 */
export const layExistingDetectors = (
  approaches: readonly ApproachLane[],
  records: readonly RecordedLane[],
  { addsAdvanceLoops }: { readonly addsAdvanceLoops: boolean },
): { sites: LoopSite[]; lanes: LaidLane[] } => {
  const offered = addsAdvanceLoops
    ? computeLoopSites(approaches).filter(({ place }) => place === 'advance')
    : [];
  const lanes = approaches.flatMap((approach) => {
    const recorded = records.find(({ id }) => id === approach.id);
    if (!recorded) return [];
    const { detectors = [], bayM = approach.reachM } = recorded;
    const fitted = fitToCabinet(detectors, Math.min(bayM, approach.reachM));
    const addedM = offered.find((site) => site.lanes.includes(approach.id))?.distanceM ?? 0;
    const last = fitted.at(-1);
    const getsLoop = last !== undefined && addedM > farEndOf(last);
    return { approach, recorded, fitted, getsLoop };
  });
  const added = offered.flatMap((site) => {
    const served = lanes.flatMap(({ approach, getsLoop }) =>
      getsLoop && site.lanes.includes(approach.id) ? approach : [],
    );
    const groups = [...new Set(served.flatMap((one) => one.groups))];
    return served.length > 0 ? { ...site, lanes: served.map(({ id }) => id), groups } : [];
  });
  const own = lanes.flatMap(({ approach, fitted, getsLoop }) =>
    (getsLoop ? fitted.slice(0, 1) : fitted).flatMap((detector) =>
      placeDetector(approach, detector),
    ),
  );
  return { sites: [...own, ...added], lanes };
};
