/**
 * Validates the rules for intersections and plans that a schema cannot express. The same rules apply
 * to district files (`check-district.ts`) and to what machines receive in messages.
 */
import type { Problem } from '../assert.ts';
import type { Group, Intersection, Stage } from './district.ts';
import type { IntersectionPlan, Plan } from './plan.ts';
import { litBy } from './queries.ts';
import { timetableProblems } from './timetable.ts';

export type Path = readonly (string | number)[];
export type Report = (path: Path, message: string) => void;

/** The intersections of each list by their ids. The state of a district has the same list for long. */
const indexes = new WeakMap<readonly Intersection[], ReadonlyMap<string, Intersection>>();

const byId = (intersections: readonly Intersection[]): ReadonlyMap<string, Intersection> => {
  const known = indexes.get(intersections);
  if (known) return known;
  const index = new Map(intersections.map((intersection) => [intersection.id, intersection]));
  indexes.set(intersections, index);
  return index;
};

/** Why these intersections cannot run the plan. Empty when they can. */
export const checkPlan = (plan: Plan, intersections: readonly Intersection[]): Problem[] => {
  const problems: Problem[] = [];
  const known = byId(intersections);
  repeats(plan.intersections.map(({ id }) => id)).forEach((k) => {
    problems.push({ path: ['intersections', k, 'id'], message: 'is planned twice' });
  });
  plan.intersections.forEach((planned, k) => {
    const report: Report = (path, message) =>
      problems.push({ path: ['intersections', k, ...path], message });
    const intersection = known.get(planned.id);
    if (intersection) checkPlanned(planned, { intersection, cycleS: plan.cycleS }, report);
    else report(['id'], `no intersection ${planned.id}`);
  });
  return problems;
};

const checkPlanned = (
  planned: IntersectionPlan,
  { intersection, cycleS }: { readonly intersection: Intersection; readonly cycleS: number },
  report: Report,
): void => {
  repeats(planned.splits.map(({ stage }) => stage)).forEach((s) => {
    report(['splits', s, 'stage'], 'is planned twice');
  });
  planned.splits.forEach(({ stage, splitS }, s) => {
    const found = intersection.stages.find(({ id }) => id === stage);
    const least = found ? stageSecondsMin(intersection, found) : 0;
    if (!found) report(['splits', s, 'stage'], `no stage ${stage}`);
    if (splitS < least - 1e-6) {
      report(
        ['splits', s, 'splitS'],
        `${splitS} s is less than minimum green, amber and red clearance need (${least} s)`,
      );
    }
  });
  const total = planned.splits.reduce((sum, { splitS }) => sum + splitS, 0);
  if (Math.abs(total - cycleS) > 1e-6) {
    report(['splits'], `add up to ${total} s, but the cycle is ${cycleS} s`);
  }
  if (planned.offsetS >= cycleS) {
    report(['offsetS'], `${planned.offsetS} s is not within the cycle of ${cycleS} s`);
  }
};

interface Shortest {
  readonly intersection: Intersection;
  readonly seconds: number;
}

/** The last result for each stage, because every plan is checked against it. */
const shortest = new WeakMap<Stage, Shortest>();

/**
 * The shortest duration of a stage, in seconds: the longest minimum green of its groups plus the
 * longest amber with red clearance.
 */
export const stageSecondsMin = (intersection: Intersection, stage: Stage): number => {
  const known = shortest.get(stage);
  if (known?.intersection === intersection) return known.seconds;
  const seconds = shortestOf(intersection, stage);
  shortest.set(stage, { intersection, seconds });
  return seconds;
};

const shortestOf = (intersection: Intersection, stage: Stage): number => {
  const lit = new Set(litBy(stage));
  const groups = intersection.groups.filter(({ id }) => lit.has(id));
  const longest = (of: (group: Group) => number) => Math.max(0, ...groups.map(of));
  return (
    longest(({ minGreenS }) => minGreenS) +
    longest(({ amberS, redClearanceS }) => amberS + redClearanceS)
  );
};

const key = (a: string, b: string) => `${a} ${b}`;

/** The conflict table of an intersection. */
export const conflictsOf = (intersection: Pick<Intersection, 'conflicts' | 'yields'>) => {
  const yields = new Set(intersection.yields.map(([a, b]) => key(a, b)));
  const conflicts = new Set(intersection.conflicts.flatMap(([a, b]) => [key(a, b), key(b, a)]));
  return {
    /** Whether `a` and `b` may never be green together, not even with a permissive green. */
    forbids: (a: string, b: string) =>
      conflicts.has(key(a, b)) && !yields.has(key(a, b)) && !yields.has(key(b, a)),
    /** Whether `a` may be green together with `b` while the green of `a` is permissive. */
    yields: (a: string, b: string) => yields.has(key(a, b)),
    /** Whether two greens may overlap, given which of them are permissive. */
    allows: (a: string, aPermissive: boolean, b: string, bPermissive: boolean) => {
      const aYields = yields.has(key(a, b));
      const bYields = yields.has(key(b, a));
      if (!aYields && !bYields) return !conflicts.has(key(a, b));
      return (aYields && aPermissive) || (bYields && bPermissive);
    },
  };
};

/** The places of names that stand there already. */
export const repeats = (names: readonly string[]): number[] => {
  const places: number[] = [];
  names.forEach((name, k) => {
    if (names.indexOf(name) < k) places.push(k);
  });
  return places;
};

/** Why an intersection cannot be run safely. Empty when it can. */
export const checkIntersection = (intersection: Intersection): Problem[] => {
  const problems: Problem[] = [];
  const report: Report = (path, message) => problems.push({ path, message });
  const { groups, node, nodes, conflicts, yields, merges = [], stages } = intersection;
  const known = new Set(groups.map(({ id }) => id));
  if ((node === undefined) === (nodes === undefined)) {
    report([], 'needs either node (one serves all groups) or nodes (one for each group)');
  }
  for (const id of Object.keys(nodes ?? {})) {
    if (!known.has(id)) report(['nodes', id], `no group ${id}`);
  }
  if (nodes) {
    for (const id of known) if (!Object.hasOwn(nodes, id)) report(['nodes'], `no node for ${id}`);
  }
  repeats(groups.map(({ id }) => id)).forEach((g) => {
    report(['groups', g, 'id'], `${groups[g]?.id} is there twice`);
  });
  groups.forEach(({ kind, minGreenS, maxGreenS, onCall, recall }, g) => {
    if (recall && onCall) report(['groups', g, 'recall'], 'contradicts onCall: leave one out');
    if (recall === 'maximum' && kind === 'pedestrian') {
      report(['groups', g, 'recall'], 'must be minimum for pedestrians: that is their recall');
    }
    if (minGreenS > maxGreenS) {
      report(['groups', g, 'minGreenS'], `${minGreenS} s is more than maxGreenS (${maxGreenS} s)`);
    }
  });
  for (const [name, pairs] of Object.entries({ conflicts, yields, merges })) {
    pairs.forEach(([a, b], p) => {
      if (!known.has(a)) report([name, p, 0], `no group ${a}`);
      if (!known.has(b)) report([name, p, 1], `no group ${b}`);
      if (a === b) report([name, p], `${a} with itself`);
    });
  }
  reportStages(intersection, known, report);
  reportFlash(intersection, report);
  intersection.programs?.forEach(({ steps, timetable }, p) => {
    // Only the first one is run.
    if (timetable && p === 0) {
      for (const { path, message } of timetableProblems(intersection, timetable)) {
        report(['programs', p, 'timetable', ...path], message);
      }
    }
    steps.forEach(({ stage }, s) => {
      if (!stages.some(({ id }) => id === stage)) {
        report(['programs', p, 'steps', s, 'stage'], `no stage ${stage}`);
      }
    });
  });
  return problems;
};

const reportStages = (intersection: Intersection, known: Set<string>, report: Report) => {
  const table = conflictsOf(intersection);
  const { stages, adaptiveStages = [] } = intersection;
  const all = [
    ...stages.map((stage, s) => ({ stage, at: ['stages', s] as Path })),
    ...adaptiveStages.map((stage, s) => ({ stage, at: ['adaptiveStages', s] as Path })),
  ];
  repeats(all.map(({ stage }) => stage.id)).forEach((s) => {
    const again = all[s];
    if (again) report([...again.at, 'id'], `${again.stage.id} is there twice`);
  });
  for (const { stage, at } of all) {
    const lit = [
      ...stage.green.map((id, g) => ({ id, permissive: false, path: ['green', g] as Path })),
      ...(stage.permissive ?? []).map((id, g) => ({
        id,
        permissive: true,
        path: ['permissive', g] as Path,
      })),
    ];
    if (lit.length === 0) report(at, 'lights no group');
    lit.forEach((a, k) => {
      if (!known.has(a.id)) report([...at, ...a.path], `no group ${a.id}`);
      for (const b of lit.slice(0, k)) {
        if (b.id === a.id) {
          report([...at, ...a.path], `${a.id} is there twice`);
        } else if (!table.allows(a.id, a.permissive, b.id, b.permissive)) {
          report([...at, ...a.path], `${a.id} conflicts with ${b.id} of the same stage`);
        }
      }
    });
  }
};

const reportFlash = ({ groups, conflicts, yields }: Intersection, report: Report) => {
  const flashesAmber = (id: string) => groups.find((group) => group.id === id)?.flash === 'amber';
  for (const [a, b] of [...conflicts, ...yields]) {
    if (flashesAmber(a) && flashesAmber(b)) {
      report(
        ['groups', groups.findIndex(({ id }) => id === b), 'flash'],
        `amber, but so does ${a}, which conflicts`,
      );
    }
  }
};
