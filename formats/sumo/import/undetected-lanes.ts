/**
 * Puts signal groups on recall if no loop can detect the first vehicle on one of their lanes.
 * Networks from OpenStreetMap often have lanes of less than a metre before a stop line. The first
 * vehicle then waits inside the previous junction, and would never place a call.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Warning } from '../../import/imported-district.ts';
import { canDetectFirstVehicle } from '../detectors.ts';
import { findApproachLanes } from '../network/approach.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';

export const recallUndetectedLanes = <T extends Intersection>(
  intersections: readonly T[],
  network: SumoNetwork,
): { intersections: T[]; warnings: Warning[] } => {
  const sensed = intersections.filter(({ control }) => control !== 'fixed');
  const lanes = findApproachLanes(sensed, network).filter((lane) => !canDetectFirstVehicle(lane));
  const recalled = new Set(
    lanes.flatMap(({ intersection, groups }) => groups.map((id) => `${intersection} ${id}`)),
  );
  return {
    intersections: intersections.map((intersection) => ({
      ...intersection,
      groups: intersection.groups.map((group) =>
        recalled.has(`${intersection.id} ${group.id}`) ? { ...group, recall: 'minimum' } : group,
      ),
    })),
    warnings: [...Map.groupBy(lanes, ({ intersection }) => intersection)].map(([place, own]) => {
      const groups = [...new Set(own.flatMap((lane) => lane.groups))];
      const ids = own.map(({ id }) => id).join(', ');
      const subject = own.length === 1 ? `lane ${ids} is` : `lanes ${ids} are`;
      return {
        place,
        message: `${subject} too short for a loop to detect the first vehicle; ${groups.join(', ')} ${groups.length === 1 ? 'is' : 'are'} on recall`,
      };
    }),
  };
};
