/**
 * Decides which arm each pedestrian signal group crosses. Movements that name the arm are trusted.
 * Otherwise a crossing lies on an arm with conflicting through traffic, preferably on one that its
 * id names and that has no crossing yet.
 */
import { recoverGeometry } from '../../../protocol/district/movement-geometry.ts';
import { dot, findApproaches, type Surroundings } from '../../../simulation/traffic/approaches.ts';
import { type Arm, listSignals } from './arm.ts';
import { findBest, toScreen } from './curve.ts';
import { areInConflict, fromBearing } from './junction-approaches.ts';
import { hasOnlyPhaseNumbers, placePhase } from './nema-layout.ts';

export const assignCrossings = (arms: readonly Arm[], surroundings: Surroundings): void => {
  const { intersection } = surroundings;
  const { crossings } = recoverGeometry(intersection);
  for (const group of intersection.groups.filter(({ kind }) => kind === 'pedestrian')) {
    if (hasOnlyPhaseNumbers(surroundings)) {
      const placement = placePhase(group);
      const arm = placement && findBest(arms, ({ out }) => dot(out, fromBearing(placement.armDeg)));
      arm?.crossings.push(group.id);
      continue;
    }
    const placed = crossings.filter((crossing) => crossing.group === group);
    const hints =
      placed.length > 0
        ? placed.map(({ armDeg }) => fromBearing(armDeg))
        : findApproaches(group, surroundings).map(toScreen);
    const hintWeight = placed.some(({ passedBy }) => passedBy !== 'through') ? 20 : 1;
    const hasConflict = (arm: Arm) =>
      arms.some((entry) =>
        listSignals(entry).some(
          (signal) =>
            signal.turns.some(
              ({ direction, exit }) => direction === 's' && (entry === arm || exit === arm),
            ) && areInConflict(intersection, group.id, signal.group),
        ),
      );
    const score = (arm: Arm) =>
      hintWeight * Math.max(0, ...hints.map((hint) => dot(hint, arm.out))) +
      4 * Number(hasConflict(arm)) -
      2 * arm.crossings.length;
    findBest(arms, score)?.crossings.push(group.id);
  }
};
