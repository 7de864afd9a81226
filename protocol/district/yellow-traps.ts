/**
 * Finds the yellow traps for which real lamps refuse a district file.
 *
 * The controller avoids every trap that `yellowTraps` does not accept, by interrupting the oncoming
 * green. A sequence that is written with a trap would therefore not run as it was designed, and its
 * engineer must decide. Listing the pair in `opposing` is that decision.
 */
import type { NumberedIntersection } from './district.ts';
import { findDrivingSide } from './near-side-turns.ts';
import { isConfiguredTrap, isStageTrap, listPermittedTurns } from './permitted-turns.ts';
import type { Plan } from './plan.ts';
import { resolvePlanStages } from './plan-windows.ts';
import { greenGroupsOf } from './queries.ts';
import { sharedFacesOf } from './shared-faces.ts';
import { type GroupPair, hasPair, opposingPairsOf } from './signal-rules.ts';

export const findUnacceptedTraps = (
  intersection: NumberedIntersection,
  plans: readonly Plan[],
): GroupPair[] => {
  const { id, opposing = [], stages, adaptiveStages = [] } = intersection;
  const {
    drivingSide = findDrivingSide(intersection),
    yieldsByLaw: _,
    ...description
  } = intersection;
  const planOrders = plans
    .flatMap((plan) => plan.intersections.filter((planned) => planned.id === id))
    .map((planned) => resolvePlanStages(intersection, planned) ?? []);
  const listed = opposingPairsOf(intersection);
  const known = listPermittedTurns(description);
  const faces = sharedFacesOf(intersection);
  const lit = [...stages, ...adaptiveStages].map(greenGroupsOf);
  return listPermittedTurns({ ...intersection, drivingSide })
    .filter((rule) => {
      const { turn, oncoming, isAccepted } = rule;
      const isDecided =
        hasPair(opposing, turn, oncoming) ||
        faces.some(([head, through]) => through === turn && hasPair(listed, head, oncoming));
      if (isAccepted || isDecided) return false;
      // Nodes receive neither `drivingSide` nor `yieldsByLaw`, so they miss a pair that only those show.
      const isUnguarded =
        !known.some((one) => one.turn === turn && one.oncoming === oncoming) &&
        lit.some((groups) => groups.includes(turn) && groups.includes(oncoming));
      const isPlanned =
        !hasPair(listed, turn, oncoming) && planOrders.some((order) => isStageTrap(rule, order));
      return isUnguarded || isPlanned || isConfiguredTrap(rule, intersection);
    })
    .map(({ turn, oncoming }) => [turn, oncoming]);
};

export const isListedByLaw = (
  { yieldsByLaw = [] }: NumberedIntersection,
  [a, b]: GroupPair,
): boolean => hasPair(yieldsByLaw, a, b) || hasPair(yieldsByLaw, b, a);
