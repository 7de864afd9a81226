/**
 * Relates the timing plans in UTDF files to the first plan, which defines the intersections. All
 * plans of a district share the signal groups and their safety times, whereas each Synchro plan
 * defines its own. Every district plan covers every intersection.
 */
import { PLANS_MAX } from '../../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { numberDuplicates } from '../../import/group-names.ts';
import type { Warn } from '../utdf/cells.ts';
import type { Controller } from '../utdf/controller.ts';
import { readControllers } from '../utdf/controller-reader.ts';
import { areConcurrent, type Phase } from '../utdf/phases.ts';
import { SynchroError, type Tables } from '../utdf/tables.ts';
import { findUnreadColumns } from '../utdf/unread-columns.ts';
import { buildTimeline, findTimelineProblem } from './timeline.ts';

const ID_CHARACTERS_MAX = 64;
const LISTED_IDS_MAX = 10;

/** The tables of a UTDF file with one timing plan selected. */
export interface TimingPlan {
  readonly id: string;
  readonly tables: Tables;
}

/** Returns the place of the warnings about a whole timing plan. */
export const locatePlan = (id: string): string => `timing plan ${id}`;

/** Lists the timing plans of a file. A single plan without an id is given the id `name`. */
export const listTimingPlans = (tables: Tables, name: string): TimingPlan[] =>
  tables.plans.length === 0
    ? [{ id: name, tables }]
    : tables.plans.map((id) => ({ id, tables: tables.withPlan(id) }));

/** Truncates plan ids to the maximum length, and numbers any duplicates. */
export const makeIdsUnique = (plans: readonly TimingPlan[]): TimingPlan[] => {
  const truncate = (length: number) => plans.map(({ id }) => id.slice(0, length));
  const whole = truncate(ID_CHARACTERS_MAX);
  const ids =
    new Set(whole).size === whole.length
      ? whole
      : numberDuplicates(truncate(ID_CHARACTERS_MAX - `${PLANS_MAX}`.length));
  return plans.map((plan, k) => ({ ...plan, id: ids[k] ?? '' }));
};

/** A timing plan after the first. `controllers` has those that are compatible with the first. */
export interface LaterPlan extends TimingPlan {
  readonly controllers: ReadonlyMap<string, Controller>;
}

interface FirstPlan {
  /** Its imported controllers. `knownIds` also has the ids of those that were skipped. */
  readonly first: readonly Controller[];
  readonly knownIds: ReadonlySet<string>;
  /** The messages about its unread columns, which later plans do not repeat. */
  readonly reported: ReadonlySet<string>;
}

/** Reads the timing plans after the first. */
export const readLaterPlans = (
  plans: readonly TimingPlan[],
  { first, knownIds, reported }: FirstPlan,
  onWarning: Warn,
): LaterPlan[] =>
  plans.flatMap(({ id, tables }, k) => {
    const warn = (message: string) => onWarning({ place: locatePlan(id), message });
    if (k + 1 >= PLANS_MAX) {
      warn(`skipped because a district can have at most ${PLANS_MAX} plans`);
      return [];
    }
    for (const { message } of findUnreadColumns(tables)) if (!reported.has(message)) warn(message);
    const own = tryReadControllers(tables, warn);
    if (!own) return [];
    const controllers = new Map<string, Controller>();
    const idsByReason = new Map<string, string[]>();
    for (const base of first) {
      const result = checkCompatibility(base, own.get(base.id));
      if (typeof result !== 'string') controllers.set(base.id, result);
      else idsByReason.getOrInsert(result, []).push(base.id);
    }
    for (const [reason, ids] of idsByReason) {
      warn(`uses the first plan's timing at ${formatIds(ids)}: ${reason}`);
    }
    const unknownIds = [...own.keys()].filter((other) => !knownIds.has(other));
    if (unknownIds.length > 0) {
      warn(
        `omits ${formatIds(unknownIds)}: these controllers are not in the first plan; to import them, name a file that has them first`,
      );
    }
    if (controllers.size > 0) return { id, tables, controllers };
    warn('skipped because no part of the plan is compatible with the district');
    return [];
  });

const tryReadControllers = (tables: Tables, warn: (message: string) => void) => {
  try {
    const controllers = readControllers(tables, ({ message }) => warn(message));
    return new Map(controllers.map((one) => [one.id, one]));
  } catch (error) {
    if (!(error instanceof SynchroError)) throw error;
    warn(`skipped because ${error.message}`);
    return undefined;
  }
};

const formatIds = (ids: readonly string[]): string => formatList(ids, LISTED_IDS_MAX);

/** Returns the controller of a later plan, or the reason why its timing cannot be used. */
const checkCompatibility = (
  first: Controller,
  other: Controller | undefined,
): Controller | string => {
  if (!other) return 'their timing is missing';
  if (`${other.nodes}` !== `${first.nodes}`) return 'they control different nodes';
  if (describeConcurrency(first) !== describeConcurrency(other))
    return 'they have different phases, rings or barriers';
  if (!servesSameMovements(first, other)) return 'their phases serve different movements';
  const problem = findTimelineProblem(other);
  if (problem) return problem;
  const holds = listHoldPhases(first, first);
  if (!listHoldPhases(other, first).every((number) => holds.includes(number)))
    return 'they have another dummy phase that holds all traffic';
  return other;
};

const describeConcurrency = ({ phases }: Controller): string =>
  JSON.stringify(phases.map((a) => [a.number, phases.map((b) => areConcurrent(a, b))]));

/** Lists the phases of `timed` that run while no movement or crossing of `first` is served. */
const listHoldPhases = (timed: Controller, { movements, phases }: Controller): number[] => {
  const used = new Set([
    ...movements.flatMap(({ protectedBy, permittedBy }) => [...protectedBy, ...permittedBy]),
    ...phases.filter(({ walkS }) => walkS > 0).map(({ number }) => number),
  ]);
  return buildTimeline(timed)
    .map((interval) => interval.phases.map(({ number }) => number))
    .filter((numbers) => numbers.every((number) => !used.has(number)))
    .flat();
};

/**
 * True if the movements common to both controllers have the same phases. Only common movements are
 * compared, because UTDF files omit unused turns.
 */
const servesSameMovements = (first: Controller, other: Controller): boolean => {
  const [ours, theirs] = [phasesByMovement(first), phasesByMovement(other)];
  const common = [...ours.keys()].filter((movement) => theirs.has(movement));
  if (common.length === 0) return ours.size + theirs.size === 0;
  return common.every((movement) => ours.get(movement) === theirs.get(movement));
};

const phasesByMovement = ({ movements }: Controller) =>
  new Map(
    movements.map(({ node, heading, to, protectedBy, permittedBy }) => [
      `${node} ${heading} ${to}`,
      `${protectedBy.toSorted()} ${permittedBy.toSorted()}`,
    ]),
  );

/** The times of a phase that protect road users, with the names of their UTDF records. */
const SAFETY_TIMES = [
  ['minGreenS', 'MinGreen'],
  ['amberS', 'Yellow'],
  ['redClearanceS', 'AllRed'],
  ['walkS', 'Walk'],
  ['flashingDontWalkS', 'DontWalk'],
] as const;

/** Gives each phase of `controller` the longest safety times that any of `versions` has for it. */
export const withLongestTimes = (
  controller: Controller,
  versions: readonly Controller[],
): Controller => ({
  ...controller,
  phases: controller.phases.map((phase): Phase => {
    const same = versions.flatMap(({ phases }) => phases.filter((p) => p.number === phase.number));
    const times = SAFETY_TIMES.map(([key]) => [key, Math.max(...same.map((one) => one[key]))]);
    return { ...phase, ...Object.fromEntries(times) };
  }),
});

/** Returns the names of the safety times that differ between the timing plans of a controller. */
export const findDifferingTimes = (versions: readonly Controller[]): string[] =>
  SAFETY_TIMES.filter(
    ([key]) => new Set(versions.map(({ phases }) => `${phases.map((one) => one[key])}`)).size > 1,
  ).map(([, record]) => record);

/**
 * Builds a district plan. Its cycle is the most frequent one, and only others are stated. Free
 * intersections count only if all are free.
 */
export const buildPlan = (id: string, parts: readonly IntersectionPlan[]): Plan => {
  const counts = new Map<number, number>();
  const cycling = parts.filter(({ free }) => !free);
  for (const { cycleS = 0 } of cycling.length > 0 ? cycling : parts)
    counts.set(cycleS, (counts.get(cycleS) ?? 0) + 1);
  const [cycleS] = [...counts].reduce((a, b) => (b[1] > a[1] ? b : a));
  const intersections = parts.map((part) => {
    const { cycleS: ownS, ...rest } = part;
    return ownS === cycleS ? rest : part;
  });
  return { id, cycleS, intersections };
};
