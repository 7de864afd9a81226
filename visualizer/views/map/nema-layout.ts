/**
 * The layout of a controller that reports phase numbers but no lanes, as over NTCIP or in an event
 * log. It follows the usual numbering of NEMA phases: even
 * phases are through movements, odd phases are left turns, and a pedestrian phase runs beside the
 * through phase with its number. Overlaps and phases above 8 have no usual place, and are not drawn.
 */
import type { Group } from '../../../protocol/district/district.ts';
import type { Surroundings } from '../../../simulation/traffic/approaches.ts';

const PHASE_ID_PATTERN = /^(?:phase|ped)?(\d+)(?: walk)?$/;
/** The bearing of the arm by which the vehicles of phases 1 to 8 enter. Phase 2 is eastbound. */
const ARMS_DEG = [90, 270, 180, 0, 270, 90, 0, 180];

interface Placement {
  /** The bearing of the arm by which the vehicles enter, or that the pedestrians cross. */
  readonly armDeg: number;
  readonly direction: 's' | 'l';
}

export const placePhase = ({ id, kind }: Group): Placement | undefined => {
  const number = Number(PHASE_ID_PATTERN.exec(id)?.[1]);
  const armDeg = ARMS_DEG[number - 1];
  if (armDeg === undefined) return undefined;
  return {
    armDeg: kind === 'pedestrian' ? armDeg - 90 : armDeg,
    direction: number % 2 === 0 ? 's' : 'l',
  };
};

/** True if phase numbers are all that is known about the layout of an intersection. */
export const hasOnlyPhaseNumbers = ({
  intersection: { id, groups },
  links,
}: Pick<Surroundings, 'intersection' | 'links'>): boolean =>
  !links.some(({ to }) => to === id) &&
  groups.some((group) => placePhase(group)) &&
  groups.every(
    (group) =>
      (PHASE_ID_PATTERN.test(group.id) || group.id.startsWith('overlap')) &&
      !group.movements?.some(({ direction }) => direction !== undefined),
  );
