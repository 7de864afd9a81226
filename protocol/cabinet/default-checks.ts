/**
 * The safety checker's rules that hold without being stated in a file: red-amber leads to green, no
 * yellow trap, and clearance between groups that yield to each other. A lamp
 * driver latches only on what the file states.
 */
import type { Intersection } from '../district/district.ts';
import { hasPair } from '../district/signal-rules.ts';
import { GREEN_TOLERANCE_MS, type GroupHistory, TIMESTAMP_TOLERANCE_MS } from './lamp-history.ts';
import { createUnstatedTrapChecks } from './trap-checks.ts';
import { type LampCheck, resolvePairs } from './turn-checks.ts';

export const createDefaultChecks = (
  intersection: Intersection,
  histories: ReadonlyMap<string, GroupHistory>,
): LampCheck[] => {
  const { yields, stages, adaptiveStages = [], intergreensS, nodes } = intersection;
  const trapChecks = createUnstatedTrapChecks(intersection, histories);
  // At a shared intersection, the end of a lease takes precedence over the other rules.
  if (nodes) return trapChecks;
  const runsBeside = (first: string, second: string) =>
    [...stages, ...adaptiveStages].some(
      ({ green, permissive }) => green.includes(first) && permissive?.includes(second),
    );
  const mutual = yields.filter(([a, b]) => hasPair(yields, b, a) && !runsBeside(a, b));
  return [
    ...[...histories.values()].filter(({ group }) => group.redAmberS).map(createRedAmberCheck),
    ...trapChecks,
    ...resolvePairs(mutual, histories).map(({ turn, other }) =>
      createClearanceCheck(turn, other, intergreensS?.[turn.group.id]?.[other.group.id]),
    ),
  ];
};

/** Detects a cancelled red-amber. One that a stalled host has left on for too long must end in red. */
const createRedAmberCheck = (history: GroupHistory): LampCheck => {
  const { id, redAmberS = 0 } = history.group;
  let sinceMs: number | undefined;
  return (atMs) => {
    const lastedMs = atMs - (sinceMs ?? Number.NEGATIVE_INFINITY);
    sinceMs = history.lamp === 'redAmber' ? (sinceMs ?? atMs) : undefined;
    return history.lamp === 'red' && lastedMs <= redAmberS * 1000 + TIMESTAMP_TOLERANCE_MS
      ? `${id}: changed from redAmber to red without green`
      : undefined;
  };
};

/** Detects a permissive green that starts too soon after the other group has lost its protection. */
const createClearanceCheck = (
  turn: GroupHistory,
  oncoming: GroupHistory,
  requiredS = turn.group.amberS + turn.group.redClearanceS,
): LampCheck => {
  let checkedMs: number | undefined;
  return (atMs) => {
    const hasStarted = oncoming.greenSinceMs !== checkedMs && oncoming.wasPermissive;
    checkedMs = oncoming.greenSinceMs;
    const clearMs = atMs - (turn.permissiveSinceMs ?? Number.NEGATIVE_INFINITY);
    return hasStarted && clearMs < requiredS * 1000 - GREEN_TOLERANCE_MS
      ? `${oncoming.group.id} shows ${oncoming.lamp} ${Math.round(clearMs)} ms after the green of ${turn.group.id} became permissive without amber, less than the required ${requiredS} s`
      : undefined;
  };
};
