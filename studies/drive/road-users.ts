/** Selects the road users whose waits at red are measured, under any control. */
import { SENSOR_RANGE_M } from '../../protocol/cabinet/sensor-readings.ts';
import type { RoadUser } from '../../simulation/traffic/longest-red.ts';
import type { ScenarioStep } from './simulator/running-scenario.ts';
import { STOPPED_MPS } from './simulator/sightings.ts';

/**
 * Returns the waiting pedestrians and the vehicles within sensor range of their next signal,
 * regardless of which sensors are simulated. A vehicle at a planned stop does not wait for a signal.
 */
export const findApproaching = ({ sightings, people, atPlannedStop }: ScenarioStep): RoadUser[] => [
  ...sightings
    .filter(({ vehicle, distanceM }) => distanceM <= SENSOR_RANGE_M && !atPlannedStop.has(vehicle))
    .map(({ vehicle, speedMps, intersection, group }) => {
      return { id: vehicle, intersection, group, isStopped: speedMps < STOPPED_MPS };
    }),
  // Append a suffix to pedestrian ids, because a vehicle and a person may have the same id in SUMO.
  ...people.map(({ person, ...signal }) => ({
    id: `${person} on foot`,
    ...signal,
    isStopped: true,
  })),
];
