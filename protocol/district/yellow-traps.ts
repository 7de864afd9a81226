/**
 * Finds the yellow traps that the lamps can show, although `yellowTraps` does not accept them.
 *
 * The controller avoids a trap for every pair that it knows, except in the configured sequence, so
 * only that sequence counts for such a pair. For any other pair, every order of stages counts,
 * because detectors, preemptions and operators choose the next stage. Only the first program ever runs.
 */
import type { CycleGreens, NumberedIntersection } from './district.ts';
import { angleDeg, directionOf, inferSide, recoverGeometry } from './movement-geometry.ts';
import { findUnstatedNearSidePairs } from './near-side-turns.ts';
import type { Plan } from './plan.ts';
import { resolvePlanStages } from './plan-windows.ts';
import { greenGroupsOf } from './queries.ts';
import {
  acceptedTrapsOf,
  findConfiguredTraps,
  findCycleGreenTraps,
  findStageTraps,
  type GroupPair,
  hasPair,
  opposingPairsOf,
} from './signal-rules.ts';

/** Two approaches are opposite if their bearings differ by more than this. */
const ONCOMING_DEG = 135;

export const findUnacceptedTraps = (
  intersection: NumberedIntersection,
  plans: readonly Plan[],
): GroupPair[] => {
  const { id, opposing } = intersection;
  const planOrders = plans
    .flatMap((plan) => plan.intersections.filter((planned) => planned.id === id))
    .map((planned) => resolvePlanStages(intersection, planned) ?? []);
  const isConfiguredTrap = (pair: GroupPair) =>
    findConfiguredTraps([pair], intersection).length > 0 ||
    planOrders.some((order) => findStageTraps([pair], order).length > 0);
  const trapped = [
    ...(opposing ? [] : acceptedTrapsOf(intersection)),
    ...findUnknownPairs(intersection).filter((pair) => canTrap(intersection, pair)),
    ...findUnstatedNearSidePairs(intersection).filter(isConfiguredTrap),
  ];
  return trapped.filter(([turn, oncoming], k) => !hasPair(trapped.slice(0, k), turn, oncoming));
};

export const isListedByLaw = (
  { yieldsByLaw = [] }: NumberedIntersection,
  [a, b]: GroupPair,
): boolean => hasPair(yieldsByLaw, a, b) || hasPair(yieldsByLaw, b, a);

/** Returns the pairs that the controller does not know, although a turn crosses oncoming traffic. */
const findUnknownPairs = (intersection: NumberedIntersection): GroupPair[] => {
  const { groups, yields, yieldsByLaw = [] } = intersection;
  const routes = recoverGeometry(intersection).routes.map((route) => ({
    ...route,
    direction: directionOf(route),
  }));
  const throughs = routes.filter(({ direction }) => direction === 's');
  const side = intersection.drivingSide ?? inferSide(routes) ?? 'right';
  const turns = routes.filter(
    ({ direction }) => direction?.toLowerCase() === (side === 'right' ? 'l' : 'r'),
  );
  const isOncoming = ([turn, oncoming]: GroupPair) =>
    turns.some(
      (own) =>
        own.group.id === turn &&
        throughs.some(
          ({ group, junction, entryDeg }) =>
            group.id === oncoming &&
            junction === own.junction &&
            angleDeg(entryDeg, own.entryDeg) > ONCOMING_DEG,
        ),
    );
  const byLaw = yieldsByLaw.flatMap(([a, b]): GroupPair[] => [
    [a, b],
    [b, a],
  ]);
  const known = opposingPairsOf(intersection);
  return [...opposingPairsOf({ groups, yields }), ...byLaw].filter(
    (pair) => !hasPair(known, ...pair) && isOncoming(pair),
  );
};

/** Such a turn yields during every green that it shares, even one that is not marked as permissive. */
const canTrap = (
  { stages, adaptiveStages = [], programs }: NumberedIntersection,
  [turn, oncoming]: GroupPair,
): boolean => {
  const lit = [...stages, ...adaptiveStages]
    .map(greenGroupsOf)
    .filter((groups) => groups.includes(oncoming));
  const withTurn = lit.filter((groups) => groups.includes(turn));
  if (withTurn.length > 0 && withTurn.length < lit.length) return true;
  const timetable = programs?.[0]?.timetable;
  return (
    timetable !== undefined &&
    findCycleGreenTraps([[turn, oncoming]], markPermissive(timetable, turn)).length > 0
  );
};

const markPermissive = ({ cycleS, greens }: CycleGreens, turn: string): CycleGreens => ({
  cycleS,
  greens: { ...greens, [turn]: greens[turn]?.map((one) => ({ ...one, permissive: true })) ?? [] },
});
