/**
 * Applies operator overrides that force a sensor to occupied or empty. Pure helper functions for
 * `arrivals.ts`.
 *
 * An override identifies a sensor by the name used in alarms and the journal. It can also name a
 * lane or an approach, which selects all sensors there.
 *
 * The readings of a forced sensor are ignored. A sensor that is forced empty places no calls. A
 * sensor that is forced occupied puts its signal groups on recall (`recall.ts`), so they are called
 * at every red. Rejected alternative: synthetic readings. A permanently occupied loop looks like a
 * vehicle that does not move at green, so its signal group would soon be treated as blocked.
 *
 * Diagnostics still use the real readings of a forced sensor, so its alarm clears once it is
 * repaired.
 */
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Order } from '../../../../protocol/district/log/operator-orders.ts';
import { namesLane } from '../../../../protocol/district/queries.ts';
import { crossingSensor, type SensorState } from './sensor-diagnostics.ts';

export interface ForcedSensor {
  /** Name of the forced sensor, lane or approach. */
  readonly of: string;
  readonly on: boolean;
}

export const extractForcedSensors = (orders: readonly Order[]): ForcedSensor[] =>
  orders.flatMap(({ order, of, on = false }) =>
    order === 'sensor' && of !== undefined ? [{ of, on }] : [],
  );

const matchesSensor =
  ({ sensor, lanes }: SensorState) =>
  ({ of }: ForcedSensor): boolean =>
    of === sensor || lanes.some((lane) => namesLane(of, lane));

type Groups = Pick<Intersection, 'groups'>;

/**
 * Returns the signal groups whose movements start at the given lane or approach, according to the
 * district file.
 */
const groupsFrom = ({ groups }: Groups, from: string): string[] =>
  groups
    .filter(({ movements = [] }) => movements.some((movement) => namesLane(from, movement.from)))
    .map(({ id }) => id);

/**
 * Returns the sensors that an operator override applies to. The district file and the sensors may
 * use different names for the same lane. If no sensor matches the name in the override, returns the
 * sensors that serve only the signal groups of the named lane.
 */
const findSelectedSensors = (
  intersection: Groups,
  sensors: readonly SensorState[],
  order: ForcedSensor,
): SensorState[] => {
  const named = sensors.filter((sensor) => matchesSensor(sensor)(order));
  if (named.length > 0) return named;
  const laneGroups = groupsFrom(intersection, order.of);
  return sensors.filter(
    ({ groups }) => groups.length > 0 && groups.every((group) => laneGroups.includes(group)),
  );
};

/** Returns a function that selects the sensors affected by an operator override. */
export const selectForcedSensors =
  (intersection: Groups, forced: readonly ForcedSensor[]) =>
  (sensors: readonly SensorState[]): ReadonlySet<SensorState> =>
    new Set(forced.flatMap((order) => findSelectedSensors(intersection, sensors, order)));

/**
 * Returns the vehicle signal groups that have a call because an operator has forced a sensor to
 * read occupied. `withForcedPedestrians` handles crossings. If the sensor has never sent a reading,
 * its signal groups are looked up from its lane in the district file.
 */
export const findForcedCalls = (
  intersection: Groups,
  sensors: readonly SensorState[],
  forced: readonly ForcedSensor[],
): string[] => {
  const isCrossing = ({ of }: ForcedSensor) =>
    intersection.groups.some(({ id }) => of === crossingSensor(id));
  const called = forced.flatMap((order) => {
    if (!order.on || isCrossing(order)) return [];
    const sensorGroups = findSelectedSensors(intersection, sensors, order).flatMap(
      ({ groups }) => groups,
    );
    return sensorGroups.length > 0 ? sensorGroups : groupsFrom(intersection, order.of);
  });
  return [...new Set(called)];
};

/** Applies operator overrides of push buttons and pedestrian detectors to the sensor readings. */
export const withForcedPedestrians = (
  read: SensorFrame,
  { groups }: Pick<Intersection, 'groups'>,
  forced: readonly ForcedSensor[],
): SensorFrame => {
  const people = groups.flatMap(({ id: group }) => {
    const order = forced.find(({ of }) => of === crossingSensor(group));
    return order ? [{ group, waiting: order.on ? 1 : 0 }] : [];
  });
  return people.length === 0 ? read : { ...read, people: [...(read.people ?? []), ...people] };
};
