/**
 * Reports what a NEMA controller would see of the loop detectors: the signal groups that each one
 * extends, and the time since it was last occupied. Nothing here is estimated. Pure helper functions
 * for `estimate-completion.ts`.
 *
 * A detector that seems stuck on counts as occupied, because a long zone under a saturated approach
 * looks the same. An advance loop before a turn bay extends only the through traffic, which would
 * otherwise hold the turn's arrow until its maximum.
 */
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { hasOnlyTurnLanes } from '../../intersection-model/turn-index.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import { crossingSensor, type Diagnosis } from '../readings/sensor-diagnostics.ts';

/** `read` must not contain the readings of failed or overridden sensors. */
export const listActuations = (
  intersection: Intersection,
  read: SensorFrame,
  { sensors, forced }: Pick<Diagnosis, 'sensors' | 'forced'>,
): NonNullable<TrafficEstimate['actuations']> => {
  const findExtended = (groups: readonly string[], isAdvance: boolean): string[] => {
    const through = isAdvance ? groups.filter((id) => !hasOnlyTurnLanes(intersection, id)) : [];
    return through.length > 0 ? through : [...groups];
  };
  const stuckOn = sensors
    .filter((one) => one.fault === 'maxPresence' && !forced.includes(one))
    .filter(({ sensor, groups }) => !groups.some((group) => sensor === crossingSensor(group)));
  return [
    ...read.readings
      .filter((reading) => reading.kind === 'loop')
      .map(({ groups, place, gapS }) => ({
        groups: findExtended(groups, place === 'advance'),
        gapS,
      })),
    ...stuckOn.map(({ groups, lanes }) => ({
      groups: findExtended(groups, lanes.length === 0),
      gapS: 0,
    })),
  ];
};
