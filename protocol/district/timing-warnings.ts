/**
 * Finds signal timing that is valid but doubtful. A warning does not stop a simulation. `hazards.ts`
 * decides which of these findings a file must accept before real lamps run it.
 */

import { formatSeconds } from '../time-span.ts';
import { findFlashWarnings } from './check-flash.ts';
import { findConflictingFlashes, findConflictWarnings } from './conflict-warnings.ts';
import type { Group, Intersection, NumberedIntersection } from './district.ts';
import { hasCoordinatedGroups, type Plan } from './plan.ts';
import { describeShortWindow, findShortWindows, resolvePlanStages } from './plan-windows.ts';
import { findPlausibilityWarnings } from './plausibility-warnings.ts';
import { findFallbackWarnings, findSequenceWarnings } from './sequence-limit.ts';
import { intergreenS, statedIntergreenS } from './signal-rules.ts';
import type { TimingWarning } from './timing-warning.ts';
import { findTurnWarnings, type StageOrder } from './turn-warnings.ts';
import { findPlanWaitWarnings, findWaitWarnings } from './wait-warnings.ts';

/** Minimum buffer after the pedestrian clearance (MUTCD 2009, figure 4E-2). */
const BUFFER_S_MIN = 3;
/** A brisk design walking speed, so that only a clearance that is clearly too short is reported. */
const WALKING_SPEED_MPS = 1.2;
/**
 * Parameters of the ITE formula for amber, t + v / 2a. The deceleration is higher than the 3 m/s²
 * that is usual in North America, so that the European 3 s at 50 km/h passes.
 */
const REACTION_S = 1;
const DECELERATION_MPS2 = 3.5;
/** Durations are compared to the tenth of a second to which messages round them. */
const ROUNDING_S = 0.05;

/**
 * Returns the timing warnings of a valid intersection.
 *
 * @param plans - The plans of the district. Those that omit the intersection are ignored.
 */
export const findTimingWarnings = (
  intersection: NumberedIntersection,
  plans: readonly Plan[] = [],
): TimingWarning[] => {
  const entries = plans.flatMap(({ id, intersections }, p) => {
    const k = intersections.findIndex((one) => one.id === intersection.id);
    const planned = intersections[k];
    return planned ? [{ id, planned, path: ['plans', p, 'intersections', k, 'splits'] }] : [];
  });
  const orders = entries.map(
    ({ id, planned, path }): StageOrder => ({
      name: `plan ${id}`,
      path,
      stages: resolvePlanStages(intersection, planned) ?? [],
    }),
  );
  return [
    ...findConflictWarnings(intersection),
    ...findTurnWarnings(intersection, orders),
    ...intersection.groups.flatMap((group, g) =>
      group.kind === 'pedestrian'
        ? findCrossingWarnings(intersection, group, g)
        : findAmberWarnings(intersection, group, g),
    ),
    ...findPlausibilityWarnings(intersection),
    ...findSequenceWarnings(intersection),
    ...findFallbackWarnings(intersection),
    ...findWaitWarnings(intersection),
    ...findMainStreetWarnings(intersection, plans),
    ...findFlashWarnings(intersection),
    ...findConflictingFlashes(intersection).map(({ pair: _, ...warning }) => warning),
    ...entries.flatMap(({ planned, path }) => [
      ...findPlanWaitWarnings(intersection, planned, path),
      ...findShortWindows(intersection, planned).map(
        (window): TimingWarning => ({
          code: 'shortSplit',
          path: [...path, window.splits[0] ?? 0, 'splitS'],
          message: describeShortWindow(window, planned),
        }),
      ),
    ]),
  ];
};

/** Warns of main-street priority that has no signal group to favour, or no planner to do so. */
export const findMainStreetWarnings = (
  { id, mainStreetPriority, control = 'adaptive' }: Intersection,
  plans: readonly Plan[] = [],
): TimingWarning[] => {
  if (!mainStreetPriority) return [];
  const remedies = [
    ...(control === 'adaptive' ? [] : [`change the control from ${control} to adaptive`]),
    ...(hasCoordinatedGroups(plans, id)
      ? []
      : ['list the signal groups of the main street under coordinated in a plan']),
  ];
  const message = `mainStreetPriority has no effect; ${remedies.join(', and ')}`;
  return remedies.length > 0
    ? [{ code: 'unusedMainStreet', path: ['mainStreetPriority'], message }]
    : [];
};

/** Returns the conflicting traffic that may start first after a walk, and its intergreen. */
export const findFirstOpponent = (
  intersection: Intersection,
  crossing: Group,
): { starting: string; seconds: number } | undefined => {
  const { groups, conflicts, yields } = intersection;
  const pairs = [...conflicts, ...yields].filter((pair) => pair.includes(crossing.id));
  const opponents = new Set(pairs.flat());
  return groups
    .filter((group) => group.kind !== 'pedestrian' && opponents.has(group.id))
    .map((group) => ({ starting: group.id, seconds: intergreenS(intersection, crossing, group) }))
    .sort((a, b) => a.seconds - b.seconds)[0];
};

export const findCrossingWarnings = (
  intersection: Intersection,
  crossing: Group,
  g: number,
): TimingWarning[] => {
  const { id, amberS, crossingLengthM = 0 } = crossing;
  const first = findFirstOpponent(intersection, crossing);
  if (!first) return [];
  const warnings: TimingWarning[] = [];
  const bufferS = first.seconds - amberS;
  if (bufferS < BUFFER_S_MIN - ROUNDING_S) {
    const isStated = statedIntergreenS(intersection, id, first.starting) !== undefined;
    warnings.push({
      code: 'shortBuffer',
      path: isStated ? ['intergreensS', id, first.starting] : ['groups', g, 'redClearanceS'],
      message: `${first.starting} may start ${formatSeconds(bufferS)} after the pedestrian clearance of ${id}; allow at least ${BUFFER_S_MIN} s`,
    });
  }
  const walkingS = crossingLengthM / WALKING_SPEED_MPS;
  if (first.seconds < walkingS - ROUNDING_S) {
    warnings.push({
      code: 'shortPedestrianClearance',
      path: ['groups', g, 'amberS'],
      message: `${id} has ${formatSeconds(first.seconds)} of clearance and buffer, but ${crossingLengthM} m take ${formatSeconds(walkingS)} at ${WALKING_SPEED_MPS} m/s; lengthen the clearance`,
    });
  }
  return warnings;
};

export const findAmberWarnings = (
  intersection: NumberedIntersection,
  group: Group,
  g: number,
): TimingWarning[] => {
  const speedMps = group.speedMps ?? computeLaneSpeedMps(intersection, group);
  const requiredS = REACTION_S + speedMps / (2 * DECELERATION_MPS2);
  if (group.amberS === intersection.statutoryAmberS) return [];
  if (speedMps === 0 || group.amberS >= requiredS - ROUNDING_S) return [];
  const message = `${group.id} has ${group.amberS} s of amber, but stopping from ${Math.round(speedMps * 3.6)} km/h needs ${formatSeconds(requiredS)}; lengthen the amber, or set speedMps to the approach speed`;
  return [{ code: 'shortAmber', path: ['groups', g, 'amberS'], message }];
};

/**
 * Returns the highest speed limit of a vehicle group's through lanes, or 0 if none is known.
 * Turning vehicles approach more slowly than their lane allows.
 */
const computeLaneSpeedMps = ({ lanes = [] }: Intersection, { kind, movements = [] }: Group) => {
  if (kind !== 'vehicle') return 0;
  const through = movements.filter(({ direction = 's' }) => direction === 's');
  const used = lanes.filter(({ id }) => through.some(({ from }) => from === id));
  return Math.max(0, ...used.map(({ speedMps }) => speedMps));
};
