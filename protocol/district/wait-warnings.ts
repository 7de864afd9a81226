/** Timing warnings about a waiting limit that the stages, a program or a plan cannot keep. */
import { sumOf } from '../arithmetic.ts';
import type { Problem } from '../assert.ts';
import { formatSeconds } from '../time-span.ts';
import { conflictsOf } from './check-intersection.ts';
import { computeGreenRuns } from './cycle-greens.ts';
import type { CycleGreens, Group, Intersection } from './district.ts';
import type { IntersectionPlan } from './plan.ts';
import { greenGroupsOf } from './queries.ts';
import { DEFAULT_MAX_WAIT_S, intergreenS } from './signal-rules.ts';
import type { TimingWarning } from './timing-warning.ts';

type Path = Problem['path'];
type Splits = IntersectionPlan['splits'];

/** Returns the warnings about the stages and the first program. */
export const findWaitWarnings = (intersection: Intersection): TimingWarning[] => {
  const { groups, stages, adaptiveStages = [], maxWaitS = DEFAULT_MAX_WAIT_S } = intersection;
  const served = new Set([...stages, ...adaptiveStages].flatMap(greenGroupsOf));
  const warnings = groups.flatMap(({ id }, g): TimingWarning[] => {
    const message = `no stage serves ${id}, so its calls wait for ever; add it to a stage, or remove it`;
    return served.has(id) ? [] : [{ code: 'waitingLimit', path: ['groups', g], message }];
  });
  const { rivals, waitS } = findSlowestRivals(intersection, served);
  if (waitS > maxWaitS) {
    warnings.push({
      code: 'waitingLimit',
      path: intersection.maxWaitS === undefined ? ['stages'] : ['maxWaitS'],
      message: `the minimum greens and intergreens of ${rivals.map(({ id }) => id).join(', ')} cause a wait of ${formatSeconds(waitS)}, more than the waiting limit of ${maxWaitS} s; raise maxWaitS`,
    });
  }
  return [...warnings, ...findProgramWarnings(intersection)];
};

export const findPlanWaitWarnings = (
  intersection: Intersection,
  { splits }: IntersectionPlan,
  path: Path,
): TimingWarning[] =>
  reportLongestWait(intersection, path, (group) => computeSplitWaitS(intersection, splits, group));

const findProgramWarnings = (intersection: Intersection): TimingWarning[] => {
  const [program] = intersection.programs ?? [];
  if (!program) return [];
  const { timetable, steps } = program;
  const splits = steps.map(({ stage, greenS, splitS = greenS }) => ({ stage, splitS }));
  return reportLongestWait(intersection, ['programs', 0], (group) =>
    timetable
      ? computeCycleWaitS(intersection, timetable, group)
      : computeSplitWaitS(intersection, splits, group),
  );
};

/** Reports the signal group that waits longest in a cycle, if it exceeds the limit. */
const reportLongestWait = (
  { groups, stages, maxWaitS = DEFAULT_MAX_WAIT_S }: Intersection,
  path: Path,
  computeWaitS: (group: Group) => number,
): TimingWarning[] => {
  const served = new Set(stages.flatMap(greenGroupsOf));
  const waits = groups
    .filter(({ id }) => served.has(id))
    .map((group) => ({ id: group.id, waitS: computeWaitS(group) }));
  const longestS = Math.max(...waits.map(({ waitS }) => waitS));
  const { id } = waits.find(({ waitS }) => waitS === longestS) ?? {};
  if (longestS <= maxWaitS) return [];
  const message = Number.isFinite(longestS)
    ? `${id} waits ${formatSeconds(longestS)} in this cycle, more than the waiting limit of ${maxWaitS} s; shorten the cycle, or raise maxWaitS`
    : `this cycle never serves ${id}, so it cannot keep the waiting limit; give ${id} a green`;
  return [{ code: 'waitingLimit', path, message }];
};

/** Returns the longest run of splits without a green for the signal group. */
const computeSplitWaitS = ({ stages }: Intersection, splits: Splits, { id }: Group): number => {
  const serving = stages.filter((stage) => greenGroupsOf(stage).includes(id));
  const isServed = ({ stage }: Splits[number]) => serving.some((one) => one.id === stage);
  if (!splits.some(isServed)) return Number.POSITIVE_INFINITY;
  let [waitS, longestS] = [0, 0];
  // Two cycles include the run that crosses the end of the cycle.
  for (const split of [...splits, ...splits]) {
    waitS = isServed(split) ? 0 : waitS + split.splitS;
    longestS = Math.max(longestS, waitS);
  }
  return longestS;
};

/** A crossing without green intervals walks with the next parallel green if it is called or on recall. */
const holdsParallelGreen = (
  { stages }: Intersection,
  { greens }: CycleGreens,
  { id, kind, onCall, recall }: Group,
): boolean =>
  kind === 'pedestrian' &&
  Boolean(onCall || recall) &&
  stages.map(greenGroupsOf).some((lit) => lit.includes(id) && lit.some((one) => greens[one]));

const computeCycleWaitS = (
  intersection: Intersection,
  timetable: CycleGreens,
  group: Group,
): number => {
  const runs = computeGreenRuns(timetable, group);
  const [first] = runs;
  if (!first)
    return holdsParallelGreen(intersection, timetable, group)
      ? timetable.cycleS
      : Number.POSITIVE_INFINITY;
  const nextCycleS = first.fromS + timetable.cycleS;
  return Math.max(...runs.map(({ untilS }, k) => (runs[k + 1]?.fromS ?? nextCycleS) - untilS));
};

/** Each pair is tried too, because one long intergreen does not bind a larger set of groups. */
const findSlowestRivals = (intersection: Intersection, served: ReadonlySet<string>) => {
  const table = conflictsOf(intersection);
  const groups = intersection.groups.filter(({ id }) => served.has(id));
  const pairs = groups.flatMap((a, k) =>
    groups.slice(k + 1).flatMap((b) => (table.forbids(a.id, b.id) ? [[a, b]] : [])),
  );
  return [findMutualConflicts(intersection, served), ...pairs]
    .map((rivals) => ({ rivals, waitS: computeMinWaitS(intersection, rivals) }))
    .reduce((slowest, one) => (one.waitS > slowest.waitS ? one : slowest));
};

/**
 * Returns signal groups that all conflict with each other, and therefore have to take turns. The
 * search is greedy, so it may miss a slower set, but it never reports a limit that can be kept.
 */
const findMutualConflicts = (intersection: Intersection, served: ReadonlySet<string>): Group[] => {
  const table = conflictsOf(intersection);
  const durationS = (group: Group) => group.minGreenS + group.amberS + group.redClearanceS;
  const candidates = intersection.groups
    .filter(({ id }) => served.has(id))
    .sort((a, b) => durationS(b) - durationS(a));
  const rivals: Group[] = [];
  for (const group of candidates) {
    if (rivals.every(({ id }) => table.forbids(id, group.id))) rivals.push(group);
  }
  return rivals;
};

/** Returns a lower bound for the longest wait if each of the conflicting groups is served once. */
const computeMinWaitS = (intersection: Intersection, rivals: readonly Group[]): number => {
  if (rivals.length < 2) return 0;
  const turnsS = rivals.map((ending) => {
    const others = rivals.filter((group) => group !== ending);
    const intergreensS = others.map((starting) => intergreenS(intersection, ending, starting));
    return ending.minGreenS + Math.min(...intergreensS);
  });
  const cycleS = sumOf(turnsS);
  return cycleS - Math.min(...rivals.map(({ minGreenS }) => minGreenS));
};
