/**
 * Estimates the share of fast through traffic that meets the amber in its dilemma zone, on the
 * approaches whose sensors do not reach that far. Pure helper functions for `estimate-completion.ts`.
 *
 * An amber catches three seconds of the mean flow. The stop line says nothing about these arrivals:
 * in SUMO, an amber caught as many drivers after a gap there as during a moving queue.
 *
 * A low count is evidence of light traffic only if every lane has sensors that have shown that they
 * work. Any other group is *unmeasured*, and counts as busy.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { DILEMMA_ZONE } from '../../../../protocol/district/signal-rules.ts';
import { DILEMMA_ZONE_S, fastMovementsOf } from '../../intersection-model/fast-movements.ts';
import { freeSpeedOf } from '../../intersection-model/lane-index.ts';
import {
  DILEMMA_DECAY_S,
  DILEMMA_REACH_SHARE,
  UNMEASURED_APPROACH_VPH,
} from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import { type Diagnosis, isMeasuring } from '../readings/sensor-diagnostics.ts';
import { findRangeM } from '../readings/sensor-range.ts';

/** A flow is known after this time, in which a busy approach has about 100 vehicles. */
const FLOW_KNOWN_AFTER_S = 300;

export interface DilemmaExposure {
  /** The drivers that an amber would now catch, for each green signal group. */
  readonly exposed: readonly { readonly group: string; readonly drivers: number }[];
  /** The caught drivers and all fast through vehicles. Both sums decay exponentially. */
  readonly drivers: number;
  readonly vehicles: number;
}

export const initialDilemmaExposure: DilemmaExposure = { exposed: [], drivers: 0, vehicles: 0 };

interface Observation {
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  readonly expected: Pick<TrafficEstimate, 'flows'>;
  readonly diagnosis: Pick<Diagnosis, 'sensors' | 'forced' | 'recalled'>;
  /** The time over which the flows have been averaged. */
  readonly observedS: number;
}

/** Returns the exposure after one sensor update, and the field of the estimate that describes it. */
export const updateDilemmaExposure = (
  previous: DilemmaExposure,
  intersection: Intersection,
  observation: Observation,
): { exposure: DilemmaExposure; estimate: Pick<TrafficEstimate, 'dilemma'> } => {
  const { groups, unmeasured } = listUnseenGroups(intersection, observation);
  const flowPerS = sumOf(groups.map(({ perS }) => perS));
  if (flowPerS === 0) return { exposure: initialDilemmaExposure, estimate: {} };
  const { read, lamps } = observation;
  const ended = previous.exposed.filter(({ group }) => !isGreen(lamps[group]));
  const kept = 1 - read.stepS / DILEMMA_DECAY_S;
  const drivers = kept * previous.drivers + sumOf(ended.map((one) => one.drivers));
  const vehicles = kept * previous.vehicles + read.stepS * flowPerS;
  const exposed = groups
    .filter(({ group }) => isGreen(lamps[group]))
    .map(({ group, perS }) => ({ group, drivers: perS * DILEMMA_ZONE_S }));
  return {
    exposure: { exposed, drivers, vehicles },
    estimate: {
      dilemma: { share: drivers / vehicles, groups, ...(unmeasured.length > 0 && { unmeasured }) },
    },
  };
};

/**
 * Lists the fast through groups whose sensors do not cover the dilemma zone, and those among them whose
 * flow is unknown.
 */
const listUnseenGroups = (intersection: Intersection, observation: Observation) => {
  const { read, expected, observedS } = observation;
  const reachS = DILEMMA_REACH_SHARE * DILEMMA_ZONE.untilS;
  const unseen = new Set<string>();
  const unmeasured = new Set<string>();
  for (const { lane, group } of fastMovementsOf(intersection)) {
    const isMeasured = isLaneMeasured(lane, group, observation);
    // A loop covers only its own lanes. A camera need not report an empty lane.
    const readings = read.readings.filter((one) => one.kind !== 'loop' || one.lanes.includes(lane));
    const rangeM = findRangeM({ ...read, readings }, [group]);
    if (isMeasured && rangeM >= reachS * freeSpeedOf(intersection, lane)) continue;
    unseen.add(group);
    if (!isMeasured || observedS < FLOW_KNOWN_AFTER_S) unmeasured.add(group);
  }
  const groups = expected.flows
    .filter(({ group }) => unseen.has(group))
    .map(({ group, perS }) => ({
      group,
      perS: unmeasured.has(group) ? Math.max(perS, UNMEASURED_APPROACH_VPH / 3600) : perS,
    }));
  return { groups, unmeasured: [...unmeasured] };
};

/** True if the lane has a sensor, all of its sensors are measuring, and none of its group has failed. */
const isLaneMeasured = (lane: string, group: string, { read, diagnosis }: Observation): boolean => {
  const { sensors, forced, recalled } = diagnosis;
  // The state of an advance loop names no lanes.
  const loops = read.readings.flatMap((one) =>
    one.kind === 'loop' && one.lanes.includes(lane) ? one.loop : [],
  );
  const own = sensors.filter((one) => one.lanes.includes(lane) || loops.includes(one.sensor));
  const lost = [...sensors.filter(({ fault }) => fault !== null), ...forced];
  return (
    own.length > 0 &&
    own.every(isMeasuring) &&
    !recalled.includes(group) &&
    !lost.some(({ groups }) => groups.includes(group))
  );
};
