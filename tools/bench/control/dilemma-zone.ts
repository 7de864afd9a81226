/** Counts the vehicles that an amber catches in the dilemma zone, alike for every kind of control. */
import type { Recording } from '../../../integrations/sumo/drive/recording.ts';
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';

/** Most drivers stop beyond this range of travel times to the stop line, and go on before it. */
const ZONE_S = { from: 2.5, to: 5.5 };
/** A road counts from a speed limit of 40 mph, and a vehicle from 30 mph. */
const ROAD_MPS_MIN = 17.8;
const VEHICLE_MPS_MIN = 13.4;

const isFastThrough = ({ movements = [] }: Group, { lanes = [] }: Intersection): boolean =>
  movements.some(
    ({ from, direction }) =>
      direction === 's' &&
      lanes.some(({ id, speedMps = 0 }) => id === from && speedMps >= ROAD_MPS_MIN),
  );

/** The recording must have the vehicle positions of the whole run. */
export const countInDilemmaZone = (
  recording: Pick<Recording, 'moments' | 'changesOf'>,
  intersections: readonly Intersection[],
): number =>
  intersections.flatMap((intersection) => {
    const fast = intersection.groups.filter((group) => isFastThrough(group, intersection));
    return recording.changesOf(intersection.id).flatMap(({ atMs, lamps }, k, changes) => {
      const ending = fast
        .map(({ id }) => id)
        .filter((id) => lamps?.[id] === 'amber' && isGreen(changes[k - 1]?.lamps?.[id] ?? 'red'));
      const { sightings = [] } = recording.moments.findLast(({ ms }) => ms <= atMs) ?? {};
      return sightings.filter(
        ({ intersection: id, group, distanceM, speedMps }) =>
          id === intersection.id &&
          ending.includes(group) &&
          speedMps >= VEHICLE_MPS_MIN &&
          distanceM >= ZONE_S.from * speedMps &&
          distanceM <= ZONE_S.to * speedMps,
      );
    });
  }).length;
