/**
 * Decides which arm each pedestrian signal group crosses. Movements that name the arm are trusted.
 * Otherwise a crossing never lies across through traffic that may have green with it, and is left
 * out if every arm has such traffic. It prefers an arm with conflicting through traffic, then one
 * that its id names and that has no crossing yet.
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
  // A signal group without movements is only drawn as through traffic.
  const guessed = new Set(
    intersection.groups.flatMap(({ id, movements }) => (movements?.length ? [] : id)),
  );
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
    const isNamed = placed.some(({ passedBy }) => passedBy !== 'through');
    const isConflicting = (other: string) => areInConflict(intersection, group.id, other);
    const isSafe = (arm: Arm) =>
      listThroughGroups(arm, arms).every((other) => isConflicting(other) || guessed.has(other));
    const candidates = isNamed ? arms : arms.filter(isSafe);
    const score = (arm: Arm) =>
      (isNamed ? 20 : 1) * Math.max(0, ...hints.map((hint) => dot(hint, arm.out))) +
      4 * Number(listThroughGroups(arm, arms).some(isConflicting)) -
      2 * arm.crossings.length;
    findBest(candidates, score)?.crossings.push(group.id);
  }
};

/** Lists the signal groups whose through traffic enters or leaves by an arm. */
const listThroughGroups = (arm: Arm, arms: readonly Arm[]): string[] =>
  arms.flatMap((entry) =>
    listSignals(entry)
      .filter(({ turns }) =>
        turns.some(({ direction, exit }) => direction === 's' && (entry === arm || exit === arm)),
      )
      .map(({ group }) => group),
  );
