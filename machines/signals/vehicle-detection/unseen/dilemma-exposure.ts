/**
 * Estimates the share of fast through traffic that meets the amber in its dilemma zone, on the
 * approaches whose sensors do not reach that far. Pure helper functions for `estimate-completion.ts`.
 *
 * An amber catches the arrivals of three seconds. They are the mean flow, unless the upstream
 * neighbour has announced a platoon or a gap. The stop line says nothing about them: in SUMO, an
 * amber caught as many drivers after a gap there as during a moving queue.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import { DILEMMA_ZONE } from '../../../../protocol/district/signal-rules.ts';
import { DILEMMA_ZONE_S, fastMovementsOf } from '../../intersection-model/fast-movements.ts';
import { freeSpeedOf } from '../../intersection-model/lane-index.ts';
import {
  ANNOUNCED_S_MAX,
  DILEMMA_DECAY_S,
  DILEMMA_REACH_SHARE,
  UNANNOUNCED_SHARE,
} from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import {
  forecastArrivalFactors,
  type Neighbourhood,
  type Platoon,
} from '../links/platoon-forecast.ts';
import { findRangeM } from '../readings/sensor-range.ts';

export interface DilemmaExposure {
  /** The drivers that an amber would now catch, for each green signal group. */
  readonly exposed: readonly { readonly group: string; readonly drivers: number }[];
  /** The caught drivers and all fast through vehicles. Both sums decay exponentially. */
  readonly drivers: number;
  readonly vehicles: number;
}

export const initialDilemmaExposure: DilemmaExposure = { exposed: [], drivers: 0, vehicles: 0 };

interface Observation {
  readonly at: number;
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  readonly expected: Pick<TrafficEstimate, 'flows'>;
  readonly platoons: readonly Platoon[];
}

/** The arrival times of the drivers that an amber would catch now, and in each further second. */
const ARRIVALS_S = Array.from(
  { length: ANNOUNCED_S_MAX },
  (_, inS) => inS + DILEMMA_ZONE.fromS + DILEMMA_ZONE_S / 2,
);

/** Returns the exposure after one sensor update, and the field of the estimate that describes it. */
export const updateDilemmaExposure = (
  previous: DilemmaExposure,
  neighbourhood: Neighbourhood,
  observation: Observation,
): { exposure: DilemmaExposure; estimate: Pick<TrafficEstimate, 'dilemma'> } => {
  const groups = listUnseenGroups(neighbourhood, observation);
  const flowPerS = sumOf(groups.map(({ perS }) => perS));
  if (flowPerS === 0) return { exposure: initialDilemmaExposure, estimate: {} };
  const { read, lamps } = observation;
  const ended = previous.exposed.filter(({ group }) => !isGreen(lamps[group]));
  const kept = 1 - read.stepS / DILEMMA_DECAY_S;
  const drivers = kept * previous.drivers + sumOf(ended.map((one) => one.drivers));
  const vehicles = kept * previous.vehicles + read.stepS * flowPerS;
  const announced = listAnnouncedGroups(neighbourhood, observation);
  const exposed = groups
    .filter(({ group }) => isGreen(lamps[group]))
    .map(({ group, perS }) => ({
      group,
      drivers: perS * DILEMMA_ZONE_S * (findFactors({ announced }, group)?.[0] ?? 1),
    }));
  return {
    exposure: { exposed, drivers, vehicles },
    estimate: { dilemma: { share: drivers / vehicles, groups, announced } },
  };
};

type Dilemma = NonNullable<TrafficEstimate['dilemma']>;

/** Returns the announced arrivals of a signal group, if a neighbour announces them. */
export const findFactors = ({ announced }: Pick<Dilemma, 'announced'>, group: string) =>
  announced.find((one) => one.group === group)?.factors;

/** Lists the fast through groups whose sensors do not cover the dilemma zone. */
const listUnseenGroups = ({ intersection }: Neighbourhood, { read, expected }: Observation) => {
  const reachS = DILEMMA_REACH_SHARE * DILEMMA_ZONE.untilS;
  const unseen = fastMovementsOf(intersection).filter(
    ({ lane, group }) => findRangeM(read, [group]) < reachS * freeSpeedOf(intersection, lane),
  );
  return expected.flows.filter(({ group }) => unseen.some((one) => one.group === group));
};

/** A link that is shorter than the dilemma zone announces nothing in time. */
const listAnnouncedGroups = (neighbourhood: Neighbourhood, observation: Observation) =>
  [...forecastArrivalFactors(observation.platoons, neighbourhood, observation, ARRIVALS_S)]
    .filter(([, factors]) => factors.length > 0)
    .map(([group, factors]) => ({
      group,
      factors: factors.map((factor) => UNANNOUNCED_SHARE + (1 - UNANNOUNCED_SHARE) * factor),
    }));
