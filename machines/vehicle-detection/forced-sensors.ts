/**
 * Applies operator orders that force a sensor to occupied or empty, overriding its readings. Pure
 * helper functions for `arrivals.ts`.
 *
 * An order identifies a sensor by the name used in alarms and the journal. It can also name a lane
 * or an approach, which selects all sensors there.
 *
 * The readings of a forced sensor are ignored. A sensor that is forced empty places no calls. A
 * sensor that is forced occupied puts its signal groups on recall (`recall.ts`), so they are called
 * at every red. Rejected alternative: synthetic readings. A permanently occupied loop looks like a
 * vehicle that does not move at green, so its signal group would soon be treated as blocked.
 *
 * Diagnostics still use the real readings of a forced sensor, so its alarm clears once it is
 * repaired.
 */
import type { Read } from '../../protocol/cabinet/sensor-readings.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { streetOf } from '../../protocol/district/queries.ts';
import { crossingSensor, type SensorState } from './sensor-diagnostics.ts';

export interface ForcedSensor {
  /** Name of the forced sensor, lane or approach. */
  readonly of: string;
  readonly on: boolean;
}

export const forcedSensorsIn = (orders: readonly Order[]): ForcedSensor[] =>
  orders.flatMap(({ order, of, on = false }) =>
    order === 'sensor' && of !== undefined ? [{ of, on }] : [],
  );

const isOf =
  ({ sensor, lanes }: SensorState) =>
  ({ of }: ForcedSensor): boolean =>
    of === sensor || lanes.some((lane) => lane === of || streetOf(lane) === of);

type Groups = Pick<Intersection, 'groups'>;

/**
 * Returns the signal groups whose movements start at the given lane or approach, according to the
 * district file.
 */
const groupsFrom = ({ groups }: Groups, from: string): string[] =>
  groups
    .filter(({ movements = [] }) => movements.some((movement) => movement.from === from))
    .map(({ id }) => id);

/**
 * Returns the sensors that an order selects. The district file and the sensors may use different
 * names for a lane. If no name matches, returns the sensors that serve only that lane's signal
 * groups.
 */
const sensorsOf = (
  intersection: Groups,
  sensors: readonly SensorState[],
  order: ForcedSensor,
): SensorState[] => {
  const named = sensors.filter((sensor) => isOf(sensor)(order));
  if (named.length > 0) return named;
  const own = groupsFrom(intersection, order.of);
  return sensors.filter(
    ({ groups }) => groups.length > 0 && groups.every((group) => own.includes(group)),
  );
};

/** Returns a function that selects the sensors overridden by an operator order. */
export const forcedAmong =
  (intersection: Groups, forced: readonly ForcedSensor[]) =>
  (sensors: readonly SensorState[]): ReadonlySet<SensorState> =>
    new Set(forced.flatMap((order) => sensorsOf(intersection, sensors, order)));

/**
 * Returns the signal groups called by sensors that are forced occupied, excluding crossings (see
 * `withForcedPedestrians`). A sensor that has never reported is resolved through its lane in the
 * district file.
 */
export const calledByForce = (
  intersection: Groups,
  sensors: readonly SensorState[],
  forced: readonly ForcedSensor[],
): string[] => {
  const isCrossing = ({ of }: ForcedSensor) =>
    intersection.groups.some(({ id }) => of === crossingSensor(id));
  const called = forced.flatMap((order) => {
    if (!order.on || isCrossing(order)) return [];
    const own = sensorsOf(intersection, sensors, order).flatMap(({ groups }) => groups);
    return own.length > 0 ? own : groupsFrom(intersection, order.of);
  });
  return [...new Set(called)];
};

/** Adds the forced states of push buttons and pedestrian detectors to the readings. */
export const withForcedPeople = (
  read: Read,
  { groups }: Pick<Intersection, 'groups'>,
  forced: readonly ForcedSensor[],
): Read => {
  const people = groups.flatMap(({ id: group }) => {
    const order = forced.find(({ of }) => of === crossingSensor(group));
    return order ? [{ group, waiting: order.on ? 1 : 0 }] : [];
  });
  return people.length === 0 ? read : { ...read, people: [...(read.people ?? []), ...people] };
};
