/**
 * Turns the readings of push buttons and detectors at crossings into what every control by sensors
 * serves. All who wait at a crossing go at once, and count together as one vehicle that has waited
 * as long as the first of them. Pure helper functions for `arrivals.ts`.
 *
 * *Not taken:* counting each of them as a vehicle. At a crossroads made by SUMO's netgenerate (326
 * people, 651 vehicles) people then lost 43 s instead of 48 s, and vehicles 195 s instead of 147 s,
 * since those who turn wait for those who walk.
 */
import { CROSSING_SENSOR_PREFIX, type Read } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { GroupState, TrafficEstimate } from './traffic-estimate.ts';

const calledIn = ({ people = [] }: Pick<Read, 'people'>): Set<string> =>
  new Set(people.flatMap(({ group, waiting }) => (waiting > 0 ? [group] : [])));

/** One row for each crossing at which somebody waits for green. */
export const waitingPeople = (
  read: Pick<Read, 'people'>,
  known: readonly GroupState[],
): TrafficEstimate['lanes'] => {
  const called = calledIn(read);
  return known
    .filter(({ group, heldS }) => heldS > 0 && called.has(group))
    .map(({ group, heldS }) => ({
      lane: `${CROSSING_SENSOR_PREFIX}${group}`,
      vehicles: [{ groups: [group], etaS: 0, waitedS: heldS }],
    }));
};

/**
 * The crossings served on call at which somebody has begun to wait: they stay red without a call,
 * whatever the control.
 */
export const newCalls = (
  read: Pick<Read, 'people'>,
  { groups }: Pick<Intersection, 'groups'>,
  { before, now }: { before: readonly GroupState[]; now: readonly GroupState[] },
): string[] => {
  const called = calledIn(read);
  const isHeld = (states: readonly GroupState[], id: string) =>
    states.some(({ group, heldS }) => group === id && heldS > 0);
  return groups
    .filter(({ id, onCall }) => onCall && called.has(id) && isHeld(now, id) && !isHeld(before, id))
    .map(({ id }) => id);
};
