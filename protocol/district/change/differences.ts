/**
 * Lists the differences between two descriptions of an intersection, and classifies each by its
 * effect on safety. Rules are compared with their defaults applied, so removing a field or adding a
 * matrix is judged by what it permits. The tables name every field of the schema, so a new field
 * does not compile until it is classified.
 */

import { contractDifferences } from '../../cluster/timing.ts';
import { canonicalJson } from '../../digest.ts';
import { formatSeconds } from '../../time-span.ts';
import type { Group, Intersection } from '../district.ts';
import { greenGroupsOf } from '../queries.ts';
import {
  DEFAULT_MAX_WAIT_S,
  DEFAULT_MIN_RED_S,
  DEFAULT_PASSAGE_S,
  type GroupPair,
  hasPair,
  intergreenS,
  opposingPairsOf,
  statedIntergreenS,
} from '../signal-rules.ts';

/**
 * - `relaxing`: removes a conflict or a rule, or shortens a time. Needs a separate confirmation.
 * - `tightening`: adds a conflict or a rule, or lengthens a safety time.
 * - `other`: neither, such as a new stage or signal group.
 */
export type Effect = 'relaxing' | 'tightening' | 'other';

export interface Difference {
  readonly effect: Effect;
  readonly text: string;
}

/** Maximum number of differences that are listed for one nested field, such as `lanes`. */
const NESTED_DIFFERENCES_MAX = 8;
/** Sums of times are compared to the microsecond. */
const ROUNDING_S = 1e-6;

type Judge<T> = (before: T, after: T) => Effect;

const other = (): Effect => 'other';

/** A time that protects road users. Removing the field also stops the driver from enforcing it. */
const safetyTime =
  (defaultS = 0): Judge<number | undefined> =>
  (before = defaultS, after) =>
    after === undefined || after < before ? 'relaxing' : 'tightening';

const controlTime =
  (defaultS = 0): Judge<number | undefined> =>
  (before = defaultS, after = defaultS) =>
    after < before ? 'relaxing' : 'other';

const GROUP_FIELDS: { readonly [K in keyof Required<Group>]: Judge<Group[K]> } = {
  id: other,
  kind: () => 'relaxing',
  minGreenS: safetyTime(),
  maxGreenS: controlTime(),
  assumedMaxGreenS: other,
  amberS: safetyTime(),
  // Within a stated intergreen, a longer amber leaves a shorter red clearance.
  permissiveAmberS: () => 'relaxing',
  redClearanceS: safetyTime(),
  redAmberS: safetyTime(),
  minRedS: safetyTime(DEFAULT_MIN_RED_S),
  flashingGreenS: safetyTime(),
  passageS: controlTime(DEFAULT_PASSAGE_S),
  head: other,
  leadingIntervalS: safetyTime(),
  restInWalk: other,
  crossingLengthM: other,
  speedMps: other,
  skipWhenEmpty: (_, after) => (after ? 'relaxing' : 'other'),
  skipWithoutCall: (_, after) => (after ? 'relaxing' : 'other'),
  singleEntry: other,
  preemptRanks: other,
  onCall: other,
  recall: other,
  flash: (_, after = 'red') => (after === 'red' ? 'other' : 'relaxing'),
  faultDisplay: (_, after) => (after === 'red' ? 'other' : 'relaxing'),
  latchDisplay: (_, after = 'red') => (after === 'red' ? 'other' : 'relaxing'),
  movements: other,
};

/** Null marks the fields that the functions below compare rule by rule. */
const INTERSECTION_FIELDS: {
  readonly [K in keyof Required<Intersection>]: Judge<Intersection[K]> | null;
} = {
  id: other,
  node: other,
  nodes: other,
  position: other,
  groups: null,
  conflicts: null,
  yields: null,
  intergreensS: null,
  opposing: (_, after) => (after === undefined ? 'relaxing' : 'other'),
  yellowTraps: other,
  flashYields: (before = [], after = []) =>
    after.every(([a, b]) => hasPair(before, a, b)) ? 'tightening' : 'relaxing',
  flashSequence: (before, after) => {
    const times: Readonly<Record<string, number>> = after ?? {};
    const isKept = Object.entries(before ?? {}).every(([key, s]) => (times[key] ?? 0) >= s);
    return isKept ? 'tightening' : 'relaxing';
  },
  stageAfterFlash: other,
  // A lower limit is a shortened time, and a higher one weakens the rule.
  maxWaitS: (before = DEFAULT_MAX_WAIT_S, after = DEFAULT_MAX_WAIT_S) =>
    before === after ? 'other' : 'relaxing',
  merges: other,
  lanes: other,
  control: other,
  forecasts: other,
  hasRings: other,
  keepsStageOrder: other,
  dilemmaExtensionS: other,
  limitsRequests: other,
  weigh: other,
  pedestrianPriority: other,
  mainStreetPriority: other,
  stages: other,
  adaptiveStages: other,
  programs: other,
};

/** Returns the differences between two descriptions. The list is empty only if they are equal. */
export const listDifferences = (before: Intersection, after: Intersection): Difference[] => {
  if (canonicalJson(before) === canonicalJson(after)) return [];
  const differences = [
    ...compareGroups(before, after),
    ...compareConflicts(before, after),
    ...compareIntergreens(before, after),
    ...compareYellowTraps(before, after),
    ...compareCycleAmbers(before, after),
    ...compareFields(INTERSECTION_FIELDS, { before, after, prefix: '' }),
  ];
  return differences.length > 0
    ? differences
    : [{ effect: 'other', text: 'entries are reordered or restated, with the same rules' }];
};

const compareFields = <T extends object>(
  judges: { readonly [K in keyof Required<T>]: Judge<T[K]> | null },
  { before, after, prefix }: { before: T; after: T; prefix: string },
): Difference[] =>
  (Object.keys(judges) as (keyof T & string)[]).flatMap((field) => {
    const judge = judges[field];
    if (!judge || canonicalJson(before[field]) === canonicalJson(after[field])) return [];
    const effect = judge(before[field], after[field]);
    const texts = describeField(`${prefix}${field}`, before[field], after[field]);
    return texts.map((text) => ({ effect, text }));
  });

const describeField = (name: string, before: unknown, after: unknown): string[] => {
  if (typeof before !== 'object' && typeof after !== 'object') {
    return [`${name}: ${before ?? 'not set'} → ${after ?? 'not set'}`];
  }
  const lines = contractDifferences({ [name]: before }, { [name]: after });
  if (lines.length === 0) return [`${name}: ${after === undefined ? 'removed' : 'changed'}`];
  const omitted = lines.length - NESTED_DIFFERENCES_MAX;
  return omitted > 0
    ? [...lines.slice(0, NESTED_DIFFERENCES_MAX), `${name}: ${omitted} more differences`]
    : lines;
};

const findGroup = ({ groups }: Intersection, id: string) => groups.find((one) => one.id === id);

/** Removing a group is relaxing, because a renamed group could otherwise lose its conflicts. */
const compareGroups = (before: Intersection, after: Intersection): Difference[] => [
  ...before.groups.flatMap((group): Difference[] => {
    const next = findGroup(after, group.id);
    return next
      ? compareFields(GROUP_FIELDS, { before: group, after: next, prefix: `${group.id}.` })
      : [{ effect: 'relaxing', text: `signal group ${group.id} removed, with its conflicts` }];
  }),
  ...after.groups
    .filter(({ id }) => !findGroup(before, id))
    .map(({ id, ...fields }): Difference => {
      const values = Object.entries(fields).filter(([, value]) => typeof value !== 'object');
      const summary = values.map(([field, value]) => `${field} ${value}`).join(', ');
      return { effect: 'other', text: `signal group ${id} added: ${summary}` };
    }),
];

const listOrderedPairs = ({ groups }: Intersection): GroupPair[] =>
  groups.flatMap((a) => groups.filter((b) => b !== a).map((b): GroupPair => [a.id, b.id]));

const isListed = ({ conflicts, yields }: Intersection, [a, b]: GroupPair): boolean =>
  [conflicts, yields].some((pairs) => hasPair(pairs, a, b) || hasPair(pairs, b, a));

/** An entry in `yields` permits a simultaneous green, and takes precedence over `conflicts`. */
const compareConflicts = (before: Intersection, after: Intersection): Difference[] =>
  listOrderedPairs(after).flatMap((pair): Difference[] => {
    const [a, b] = pair;
    const [wasListed, isStillListed] = [isListed(before, pair), isListed(after, pair)];
    const [didYield, doesYield] = [hasPair(before.yields, a, b), hasPair(after.yields, a, b)];
    if (wasListed && !isStillListed) {
      return a < b ? [{ effect: 'relaxing', text: `conflict of ${a} and ${b} removed` }] : [];
    }
    if (doesYield && !didYield) {
      const effect = wasListed ? 'relaxing' : 'tightening';
      return [{ effect, text: `${a} may be green with ${b} if it yields` }];
    }
    if (didYield && !doesYield) {
      return [{ effect: 'tightening', text: `${a} may no longer be green by yielding to ${b}` }];
    }
    const isNewConflict =
      !wasListed && isStillListed && !doesYield && !hasPair(after.yields, b, a) && a < b;
    return isNewConflict ? [{ effect: 'tightening', text: `conflict of ${a} and ${b} added` }] : [];
  });

/**
 * Returns the intergreen of a pair, or undefined if none applies. Without a matrix, groups that
 * share no stage are separated even if no conflict is listed.
 */
const findIntergreenS = (intersection: Intersection, pair: GroupPair): number | undefined => {
  const { stages, adaptiveStages = [], intergreensS } = intersection;
  const [ending, starting] = pair.map((id) => findGroup(intersection, id));
  const sharesStage = () =>
    [...stages, ...adaptiveStages].some((stage) =>
      pair.every((id) => greenGroupsOf(stage).includes(id)),
    );
  const isSeparated = isListed(intersection, pair) || (!intergreensS && !sharesStage());
  return ending && starting && isSeparated
    ? intergreenS(intersection, ending, starting)
    : undefined;
};

const formatOptionalSeconds = (seconds: number | undefined): string =>
  seconds === undefined ? 'none' : formatSeconds(seconds, 3);

/** Default intergreens are not listed, because their parts are listed with the signal groups. */
const compareIntergreens = (before: Intersection, after: Intersection): Difference[] =>
  listOrderedPairs(after).flatMap((pair): Difference[] => {
    const [a, b] = pair;
    const [fromS, toS] = [findIntergreenS(before, pair), findIntergreenS(after, pair)];
    const text = `intergreen from ${a} to ${b}: ${formatOptionalSeconds(fromS)} → ${formatOptionalSeconds(toS)}`;
    if (toS === undefined) return fromS === undefined ? [] : [{ effect: 'relaxing', text }];
    const isStated = [before, after].some((one) => statedIntergreenS(one, a, b) !== undefined);
    if (!isStated) return [];
    if (fromS === undefined) return [{ effect: 'tightening', text }];
    if (toS < fromS - ROUNDING_S) return [{ effect: 'relaxing', text }];
    // A longer amber within the same intergreen leaves a shorter red clearance.
    const fromRedS = fromS - (findGroup(before, a)?.amberS ?? 0);
    const toRedS = toS - (findGroup(after, a)?.amberS ?? 0);
    if (toRedS < fromRedS - ROUNDING_S) {
      const times = `${formatOptionalSeconds(fromRedS)} → ${formatOptionalSeconds(toRedS)}`;
      return [{ effect: 'relaxing', text: `red clearance from ${a} to ${b}: ${times}` }];
    }
    return toS > fromS + ROUNDING_S ? [{ effect: 'tightening', text }] : [];
  });

const listGuardedTurns = (intersection: Intersection): GroupPair[] => {
  const accepted = intersection.yellowTraps ?? [];
  return opposingPairsOf(intersection).filter(([a, b]) => !hasPair(accepted, a, b));
};

const compareYellowTraps = (before: Intersection, after: Intersection): Difference[] => {
  const guarded = listGuardedTurns(after);
  return listGuardedTurns(before)
    .filter(([a, b]) => hasPair(after.yields, a, b) && !hasPair(guarded, a, b))
    .map(([a, b]) => ({ effect: 'relaxing', text: `a yellow trap of ${a} by ${b} is allowed` }));
};

/** Returns the ambers that the green intervals state for a signal group, longest first. */
const listCycleAmbersS = ({ programs = [] }: Intersection, group: string): number[] =>
  programs
    .flatMap(({ timetable }) => Object.entries(timetable?.greens ?? {}))
    .flatMap(([id, greens]) => (id === group ? greens.flatMap(({ amberS }) => amberS ?? []) : []))
    .sort((a, b) => b - a);

const compareCycleAmbers = (before: Intersection, after: Intersection): Difference[] =>
  after.groups.flatMap(({ id, amberS }): Difference[] => {
    const next = listCycleAmbersS(after, id);
    const isShortened = listCycleAmbersS(before, id).some(
      (fromS, k) => Math.max(amberS, next[k] ?? 0) < fromS,
    );
    const text = `an amber of ${id} in a program is shortened`;
    return isShortened ? [{ effect: 'relaxing', text }] : [];
  });
