/**
 * The safety checker's rules for permissive turns: no yellow trap, and the leading pedestrian
 * interval. Each rule applies only where the intersection states it.
 */
import type { Intersection } from '../district/district.ts';
import { circularPairsOf } from '../district/shared-faces.ts';
import { GREEN_TOLERANCE_MS, type GroupHistory, isGreenLamp } from './lamp-history.ts';

/** Checks the histories after an observation at `atMs`, and returns the new violations. */
export type LampCheck = (atMs: number) => string | undefined;

export const resolvePairs = (
  pairs: readonly (readonly [string, string])[],
  histories: ReadonlyMap<string, GroupHistory>,
) =>
  pairs.flatMap(([first, second]) => {
    const [turn, other] = [histories.get(first), histories.get(second)];
    return turn && other ? [{ turn, other }] : [];
  });

export const createTurnChecks = (
  intersection: Intersection,
  histories: ReadonlyMap<string, GroupHistory>,
): LampCheck[] => {
  const { yields, opposing = [], yellowTraps = [] } = intersection;
  const enforced = opposing.filter(([a, b]) => !yellowTraps.some(([x, y]) => x === a && y === b));
  return [
    ...createTrapChecks(intersection, enforced, histories),
    ...resolvePairs(yields, histories)
      .filter(({ other }) => other.group.leadingIntervalS !== undefined)
      .map(({ turn, other }) => createLeadCheck(turn, other)),
  ];
};

/** Checks each pair [turn, oncoming], and the circular green of a turn that has a shared face. */
const createTrapChecks = (
  intersection: Intersection,
  pairs: readonly (readonly [string, string])[],
  histories: ReadonlyMap<string, GroupHistory>,
): LampCheck[] => [
  ...resolvePairs(pairs, histories).map(({ turn, other }) =>
    createTrapCheck(turn, other, { greens: 'permissive' }),
  ),
  ...resolvePairs(circularPairsOf(intersection, pairs), histories).map(({ turn, other }) =>
    createTrapCheck(turn, other, { greens: 'all' }),
  ),
];

/**
 * Detects an oncoming green that continues after one of the turn's `greens` has ended. Two
 * greens that end together may be observed a moment apart, so a trap is reported at the first
 * observation that proves it lasted longer than the tolerance.
 */
export const createTrapCheck = (
  turn: GroupHistory,
  oncoming: GroupHistory,
  { greens }: { readonly greens: 'permissive' | 'protected' | 'all' },
): LampCheck => {
  let wasPermitted = false;
  let wasOncomingGreen = false;
  let trapSinceMs: number | undefined;
  return (atMs) => {
    const isOncomingGreen = isGreenLamp(oncoming.lamp);
    if (wasPermitted && turn.lamp === 'amber' && wasOncomingGreen) trapSinceMs = atMs;
    wasPermitted =
      isGreenLamp(turn.lamp) && greens !== (turn.wasPermissive ? 'protected' : 'permissive');
    wasOncomingGreen = isOncomingGreen;
    const trapMs = atMs - (trapSinceMs ?? atMs);
    const isTrap = trapMs > GREEN_TOLERANCE_MS;
    if (isTrap || !isOncomingGreen) trapSinceMs = undefined;
    return isTrap
      ? `${oncoming.group.id} was still green ${Math.round(trapMs)} ms after the ${greens === 'permissive' ? greens : 'circular'} green of ${turn.group.id} ended (yellow trap)`
      : undefined;
  };
};

/** Detects a walk that starts during the green of a turn, or too shortly before it. */
const createLeadCheck = (turn: GroupHistory, crossing: GroupHistory): LampCheck => {
  const { id, leadingIntervalS = 0 } = crossing.group;
  let checked: readonly (number | undefined)[] = [];
  return () => {
    const [turnMs, walkMs] = [turn.greenSinceMs, crossing.greenSinceMs];
    const hasStarted = turnMs !== checked[0] || walkMs !== checked[1];
    checked = [turnMs, walkMs];
    if (!hasStarted || walkMs === undefined || !isGreenLamp(turn.lamp)) return undefined;
    const leadMs = (turnMs ?? Number.NEGATIVE_INFINITY) - walkMs;
    if (leadMs >= leadingIntervalS * 1000 - GREEN_TOLERANCE_MS) return undefined;
    return leadMs < 0
      ? `${id} shows walk although ${turn.group.id}, which yields to it, is already green`
      : `${turn.group.id} shows ${turn.lamp} ${Math.round(leadMs)} ms after the walk of ${id} started, less than the leading interval of ${leadingIntervalS} s`;
  };
};
