/**
 * The hazards that a district file must accept one by one before real lamps run it. This is the one
 * rule for lamp drivers, `greenwave change` and the alarm `hazardUnaccepted`.
 *
 * An acceptance names the very pair or value, so it lapses when that changes. The fields that accept
 * a value are not part of the description (`numbers.ts`), so adding one changes no digest. The rule
 * is never applied to the replicated log, whose old entries must keep their effect.
 */
import type { Problem } from '../assert.ts';
import { findConflictingFlashes, findUnlistedConflicts } from './conflict-warnings.ts';
import { findUnenforcedRules } from './default-rules.ts';
import type { Intersection, NumberedIntersection } from './district.ts';
import { inferDrivingSide } from './near-side-turns.ts';
import { restoreLabels } from './numbers.ts';
import type { Plan } from './plan.ts';
import { lacksConflicts, minAmberSOf, minGreenSOf } from './plausibility-warnings.ts';
import type { District } from './resolved-district.ts';
import { findSequenceWarnings } from './sequence-limit.ts';
import { hasPair } from './signal-rules.ts';
import { findAmberWarnings, findCrossingWarnings, findFirstOpponent } from './timing-warnings.ts';
import { findUnacceptedTraps, isListedByLaw } from './yellow-traps.ts';

/** A hazard that the file does not accept. The path is relative to the intersection. */
export interface Hazard extends Problem {
  readonly code:
    | 'conflict'
    | 'yellowTrap'
    | 'conflictingFlash'
    | 'shortAmber'
    | 'shortClearance'
    | 'shortGreen'
    | 'noConflict'
    | 'greenTooLong'
    | 'unenforcedRule';
  /** The pair, or the signal group and its value, that the file would have to accept. */
  readonly subject: readonly (string | number)[];
}

/** The parts of a district that hold the acceptances and the other stage orders of a description. */
export type HazardContext = Partial<Pick<District, 'numbered' | 'plans'>>;

/** Returns the hazards of a valid description that the district's file does not accept. */
export const findHazards = (description: Intersection, district: HazardContext): Hazard[] => {
  const configured = district.numbered?.intersections.find(({ id }) => id === description.id);
  const intersection = restoreLabels(description, configured);
  return [
    ...findConflicts(intersection),
    ...findYellowTraps(intersection, district.plans ?? []),
    ...findUnacceptedRules(intersection),
    ...findConflictingFlashes(intersection).map(
      ({ pair, path, message }): Hazard => ({
        code: 'conflictingFlash',
        subject: pair,
        path,
        message,
      }),
    ),
    ...intersection.groups.flatMap((group, g) => [
      ...(group.kind === 'pedestrian' ? findShortClearance : findShortAmber)(
        intersection,
        group,
        g,
      ),
      ...findShortGreen(intersection, group, g),
      ...findUnprotectedGroup(intersection, group, g),
    ]),
    ...findUnrunnableGreens(intersection),
  ];
};

/** True if the hazard stops even a cabinet that already runs it. */
export const stopsSignals = ({ code }: Hazard): boolean =>
  code === 'conflict' || code === 'yellowTrap';

/**
 * Returns the hazards for which a driver of real lamps refuses a description.
 *
 * The other hazards that these lamps already run only raise an alarm, because flashing signals would
 * be the greater hazard.
 *
 * @param readInstalled - Returns the description that the lamps ran last. It is called only if that
 * matters, because a driver must also start while its disk does not respond.
 */
export const findRefusedHazards = (
  description: Intersection,
  district: HazardContext,
  readInstalled: () => Intersection | undefined,
): Hazard[] => {
  const hazards = findHazards(description, district);
  const installed = hazards.every(stopsSignals) ? undefined : readInstalled();
  const toKey = ({ code, subject }: Hazard) => [code, ...subject].join(' ');
  const known = new Set(installed ? findHazards(installed, district).map(toKey) : []);
  return hazards.filter((hazard) => stopsSignals(hazard) || !known.has(toKey(hazard)));
};

type NumberedGroup = NumberedIntersection['groups'][number];
type GroupCheck = (intersection: NumberedIntersection, group: NumberedGroup, g: number) => Hazard[];

const findConflicts = (intersection: NumberedIntersection): Hazard[] =>
  findUnlistedConflicts(intersection).map(({ pair, reason }) => ({
    code: 'conflict',
    subject: pair,
    path: ['conflicts'],
    message: `${reason}; add ${JSON.stringify(pair)} to conflicts, or to yieldsByLaw if one gives way by the rules of the road`,
  }));

const findYellowTraps = (intersection: NumberedIntersection, plans: readonly Plan[]): Hazard[] =>
  findUnacceptedTraps(intersection, plans).map(([turn, oncoming]) => {
    const isByLaw = isListedByLaw(intersection, [turn, oncoming]);
    const isListed = hasPair(intersection.yields, turn, oncoming);
    const move = isListed ? '' : `make the green of ${turn} permissive, `;
    const side =
      (intersection.drivingSide ?? inferDrivingSide(intersection))
        ? ''
        : '; if traffic drives on the left, state "drivingSide": "left" instead';
    return {
      code: 'yellowTrap',
      subject: [turn, oncoming],
      path: [isByLaw ? 'yieldsByLaw' : intersection.opposing ? 'opposing' : 'yields'],
      message: `the permissive green of ${turn} can end while the oncoming ${oncoming} stays green (yellow trap); ${move}list ${JSON.stringify([turn, oncoming])} in yields and opposing, and also in yellowTraps to accept the trap${side}`,
    };
  });

const findUnacceptedRules = (intersection: NumberedIntersection): Hazard[] => {
  const accepting = intersection.groups.filter(({ acceptsLateWalk }) => acceptsLateWalk);
  return findUnenforcedRules(intersection)
    .filter(
      ({ code, pair }) =>
        code === 'unstatedOpposing' || !accepting.some(({ id }) => id === pair[1]),
    )
    .map(({ pair, path, message }) => ({ code: 'unenforcedRule', subject: pair, path, message }));
};

const findShortAmber: GroupCheck = (intersection, group, g) => {
  const { id, amberS, acceptedAmberS } = group;
  if (amberS === acceptedAmberS || amberS === intersection.statutoryAmberS) return [];
  const cause =
    findAmberWarnings(intersection, group, g)[0]?.message ?? describeBelowMinimum(group, 'amber');
  if (cause === undefined) return [];
  const message = `${cause}, or accept it with "acceptedAmberS": ${amberS}`;
  return [{ code: 'shortAmber', subject: [id, amberS], path: ['groups', g, 'amberS'], message }];
};

const findShortClearance: GroupCheck = (intersection, group, g) => {
  const { id, amberS, redClearanceS, acceptedClearanceS } = group;
  const exactS = findFirstOpponent(intersection, group)?.seconds ?? amberS + redClearanceS;
  const clearanceS = Math.round(exactS * 1000) / 1000;
  if (clearanceS === acceptedClearanceS) return [];
  const cause =
    findCrossingWarnings(intersection, group, g).find(
      ({ code }) => code === 'shortPedestrianClearance',
    )?.message ?? describeBelowMinimum(group, 'clearance');
  if (cause === undefined) return [];
  const message = `${cause}, or accept it with "acceptedClearanceS": ${clearanceS}`;
  const path = ['groups', g, 'amberS'];
  return [{ code: 'shortClearance', subject: [id, clearanceS], path, message }];
};

const findShortGreen: GroupCheck = (_, group, g) => {
  const { id, kind, minGreenS, acceptedMinGreenS } = group;
  const minS = minGreenSOf(group);
  if (minGreenS >= minS || minGreenS === acceptedMinGreenS) return [];
  const interval = kind === 'pedestrian' ? 'walk' : 'minimum green';
  const message = `${id} has ${minGreenS} s of ${interval}, but needs at least ${minS} s; lengthen the ${interval}, or accept it with "acceptedMinGreenS": ${minGreenS}`;
  const path = ['groups', g, 'minGreenS'];
  return [{ code: 'shortGreen', subject: [id, minGreenS], path, message }];
};

const describeBelowMinimum = (group: NumberedGroup, interval: string): string | undefined => {
  const minS = minAmberSOf(group);
  return group.amberS < minS
    ? `${group.id} has ${group.amberS} s of ${interval}, but needs at least ${minS} s; lengthen the ${interval}`
    : undefined;
};

/** No field accepts these, because the signals would only flash. */
const findUnrunnableGreens = (intersection: Intersection): Hazard[] =>
  findSequenceWarnings(intersection).map(({ path, message }) => ({
    code: 'greenTooLong',
    subject: [path.join('.')],
    path,
    message,
  }));

const findUnprotectedGroup: GroupCheck = (intersection, group, g) => {
  const isListEmpty = intersection.conflicts.length === 0 && intersection.groups.length > 1;
  if (group.acceptsNoConflict || !(isListEmpty || lacksConflicts(intersection, group))) return [];
  const message = `${group.id} conflicts with no traffic; list the signal groups that cross it in conflicts, or accept it with "acceptsNoConflict": true`;
  return [{ code: 'noConflict', subject: [group.id], path: ['groups', g], message }];
};
