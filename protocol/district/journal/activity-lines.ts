/**
 * The `activity` journal line: the detectors, calls, reasons and forecast of an intersection. A line
 * contains only the fields that have changed, because the list of detectors is long and rarely
 * changes.
 */

import { isFlashing, type Lamps } from '../../cabinet/lamp.ts';
import type { Reading } from '../../cabinet/sensor-readings.ts';
import { type Static, Type } from '../../schema.ts';
import { holdSchema, terminationSchema } from '../status/green-reasons.ts';
import { groupForecastSchema } from '../status/signal-forecast.ts';

/** Maximum number of detectors in a line. Further detectors are not listed. */
export const LISTED_DETECTORS_MAX = 256;

const detectorSchema = Type.Object({
  id: Type.String(),
  kind: Type.Enum(['stopLine', 'advance', 'loop', 'zone', 'button'], {
    description:
      '`loop`: a detector whose position is unknown. `zone`: a section of a lane that a camera or connected vehicles cover.',
  }),
  groups: Type.Array(Type.String(), { description: 'The signal groups that the detector calls.' }),
});
export type ListedDetector = Static<typeof detectorSchema>;

export type DetectorReading = ListedDetector & { readonly isOccupied: boolean };

/** Detectors have the names that their alarms use. Connected vehicles count as one zone a lane. */
export const readDetector = (reading: Reading): DetectorReading[] => {
  if (reading.kind === 'loop') {
    const { loop: id, place: kind, groups, occupancy, passed } = reading;
    return [{ id, kind, groups, isOccupied: occupancy > 0 || passed > 0 }];
  }
  if (reading.kind === 'lane') {
    const { lanes, nearM, groups, vehicles } = reading;
    return [{ id: [...lanes, nearM].join(' '), kind: 'zone', groups, isOccupied: vehicles > 0 }];
  }
  if (reading.place === 'inside') return [];
  return [{ id: reading.lane, kind: 'zone', groups: [reading.group], isOccupied: true }];
};

const callSchema = Type.Object({
  kind: Type.Enum(['vehicle', 'pedestrian', 'preemption', 'priority']),
  group: Type.Optional(
    Type.String({ description: 'The called signal group. A controller’s preempt may have none.' }),
  ),
});
export type ListedCall = Static<typeof callSchema>;

export const activityFields = {
  intersection: Type.String(),
  detectors: Type.Optional(
    Type.Array(detectorSchema, { description: 'The detectors that currently report.' }),
  ),
  occupied: Type.Optional(
    Type.Array(Type.String(), {
      description: 'The detectors that were occupied during the last sampling interval.',
    }),
  ),
  calls: Type.Optional(Type.Array(callSchema, { description: 'The active calls.' })),
  forecast: Type.Optional(
    Type.Array(groupForecastSchema, {
      description: 'The next green of each signal group, relative to `t`. Empty if unpredictable.',
    }),
  ),
  terminations: Type.Optional(
    Type.Array(terminationSchema, {
      description:
        'The greens that have just ended, each with its `reason`. A node adds the rules that ended it (`rule`) and began it (`startRule`), and marks walks (`isWalk`). Rule names may change between releases.',
    }),
  ),
  holds: Type.Optional(
    Type.Array(holdSchema, {
      description: 'The `rule` that keeps `groups` green. Empty if the node times no green.',
    }),
  ),
};
const activitySchema = Type.Object(activityFields);
export type ActivityRecord = Static<typeof activitySchema>;

/** False if the lamps are unknown, flashing or dark, so that no green can be forecast. */
export const isCycling = (lamps: Lamps): boolean =>
  Object.values(lamps).some((lamp) => !isFlashing(lamp) && lamp !== 'dark');

/** The fields that keep their value until a later line replaces it. */
export type DetectionState = Pick<ActivityRecord, 'detectors' | 'occupied' | 'calls' | 'holds'>;

/** Returns a function that reduces a state to the fields that differ from its previous argument. */
export const createChangeFilter = (): ((state: DetectionState) => DetectionState) => {
  const previous = new Map<string, string>();
  const hasChanged = ([field, value]: [string, unknown]): boolean => {
    const text = JSON.stringify(value);
    if (previous.get(field) === text) return false;
    previous.set(field, text);
    return true;
  };
  return (state) => Object.fromEntries(Object.entries(state).filter(hasChanged));
};
