/**
 * Determines how much each vehicle's delay counts in the adaptive planner: once, once for each
 * occupant, or many times for a transit vehicle with priority. All count more on a link that is
 * filling up. Pure helper functions for `planner-input.ts`.
 *
 * A priority call adds a virtual vehicle behind the traffic that precedes it, so priority works
 * with every kind of sensor, and the planner also discharges the queue ahead of the vehicle.
 * Rejected alternative: shortening and extending greens as under a plan. Adaptive greens have no
 * spare time to give, and the stages would have to run in their fixed order.
 */
import { CROSSING_SENSOR_PREFIX } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import {
  PEDESTRIAN_WEIGHT,
  PRIORITY_WEIGHT,
  STORAGE_WEIGHT,
  TRANSIT_ETA_S_MIN,
} from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';

/** A transit vehicle that has called for priority. */
export interface TransitArrival {
  readonly group: string;
  readonly etaS: number;
}

type Lane = TrafficEstimate['lanes'][number];
type WeightedVehicle = Lane['vehicles'][number] & { readonly weight?: number };

export interface WeightedLane extends Omit<Lane, 'vehicles'> {
  /** A vehicle without `weight` counts once. */
  readonly vehicles: readonly WeightedVehicle[];
}

/** Returns the lanes with the weight of each vehicle, including the transit vehicles. */
export const weighVehicles = (
  { weigh, pedestrianPriority }: Intersection,
  lanes: readonly Lane[],
  transit: readonly TransitArrival[] = [],
): readonly WeightedLane[] => {
  const counted = weigh === 'people' ? lanes.map(weighOccupants) : lanes;
  const favoured = pedestrianPriority ? counted.map(favourPedestrians) : counted;
  return transit.reduce(insertTransitVehicle, favoured);
};

/** Represents the call of a signal group as a lane with one vehicle. */
export const weighCall = (
  { groups, pedestrianPriority }: Intersection,
  group: string,
): WeightedLane => {
  const isFavoured =
    pedestrianPriority && groups.some(({ id, kind }) => id === group && kind === 'pedestrian');
  const weight = isFavoured ? PEDESTRIAN_WEIGHT : 1;
  return { lane: '', vehicles: [{ groups: [group], etaS: 0, waitedS: 0, weight }] };
};

const favourPedestrians = (row: WeightedLane): WeightedLane =>
  row.lane.startsWith(CROSSING_SENSOR_PREFIX)
    ? {
        ...row,
        vehicles: row.vehicles.map((one) => ({
          ...one,
          weight: PEDESTRIAN_WEIGHT * (one.weight ?? 1),
        })),
      }
    : row;

/** Returns the factor for the weights of all vehicles on a lane. */
export const weighLane = ({ storageRatio = 0 }: WeightedLane): number => {
  const { fromRatio, full } = STORAGE_WEIGHT;
  return 1 + (full - 1) * Math.max(0, (storageRatio - fromRatio) / (1 - fromRatio));
};

const weighOccupants = ({ vehicles, ...lane }: Lane): WeightedLane => ({
  ...lane,
  vehicles: vehicles.map((vehicle) => ({ ...vehicle, weight: vehicle.occupants ?? 1 })),
});

/** Inserts a transit vehicle behind the last vehicle of its signal group that arrives before it. */
const insertTransitVehicle = (
  lanes: readonly WeightedLane[],
  arrival: TransitArrival,
): readonly WeightedLane[] => {
  const { group } = arrival;
  const etaS = Math.max(arrival.etaS, TRANSIT_ETA_S_MIN);
  const added = { groups: [group], etaS, waitedS: 0, weight: PRIORITY_WEIGHT };
  const [ahead] = lanes
    .flatMap((lane) => lane.vehicles.map((vehicle, index) => ({ lane, index, vehicle })))
    .filter(({ vehicle }) => vehicle.groups.includes(group) && vehicle.etaS <= etaS)
    .sort((a, b) => b.vehicle.etaS - a.vehicle.etaS || b.index - a.index);
  if (!ahead) return [...lanes, { lane: '', vehicles: [added] }];
  const { vehicles } = ahead.lane;
  const joined = [...vehicles.slice(0, ahead.index + 1), added, ...vehicles.slice(ahead.index + 1)];
  return lanes.map((other) => (other === ahead.lane ? { ...other, vehicles: joined } : other));
};
