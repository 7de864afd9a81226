/**
 * Validates the rules for intersections and plans that a schema cannot express. The same rules
 * apply to district files (`check-district.ts`) and to descriptions and plans that machines receive
 * in messages.
 */

import type { Problem } from '../assert.ts';
import { memoise } from '../memoise.ts';
import { checkFlash } from './check-flash.ts';
import { checkSignalRules } from './check-signal-rules.ts';
import { checkCycleGreens } from './cycle-greens.ts';
import type { Group, Intersection, NumberedIntersection, Stage } from './district.ts';
import type { IntersectionPlan, Plan } from './plan.ts';
import { computeLeadS, describeShortWindow, findShortWindows } from './plan-windows.ts';
import { greenGroupsOf } from './queries.ts';

export type Path = readonly (string | number)[];
export type Report = (path: Path, message: string) => void;

/**
 * Caches the index by intersection id for each list of intersections. The cache is effective
 * because the list in the replicated state rarely changes.
 */
const indexById = memoise(
  (intersections: readonly Intersection[]): ReadonlyMap<string, Intersection> =>
    new Map(intersections.map((intersection) => [intersection.id, intersection])),
);

/**
 * Checks that intersections can run a plan: every planned intersection, stage and signal group
 * exists, the consecutive stages of each signal group cover its minimum green and intergreen, the
 * splits add up to the cycle, and each offset is within the cycle.
 *
 * @param plan - The plan to check. It must already match the plan schema.
 * @param intersections - The intersections of the district.
 * @returns All problems, with paths relative to the plan. Empty if the plan is valid.
 */
export const checkPlan = (plan: Plan, intersections: readonly Intersection[]): Problem[] => {
  const problems: Problem[] = [];
  const intersectionsById = indexById(intersections);
  findDuplicateIndexes(plan.intersections.map(({ id }) => id)).forEach((k) => {
    problems.push({ path: ['intersections', k, 'id'], message: 'appears twice in the plan' });
  });
  plan.intersections.forEach((planned, k) => {
    const report: Report = (path, message) =>
      problems.push({ path: ['intersections', k, ...path], message });
    const intersection = intersectionsById.get(planned.id);
    const cycleS = planned.cycleS ?? plan.cycleS;
    if (intersection) checkIntersectionPlan(planned, { intersection, cycleS }, report);
    else report(['id'], `no intersection ${planned.id}`);
  });
  return problems;
};

const checkIntersectionPlan = (
  planned: IntersectionPlan,
  { intersection, cycleS }: { readonly intersection: Intersection; readonly cycleS: number },
  report: Report,
): void => {
  findDuplicateIndexes(planned.splits.map(({ stage }) => stage)).forEach((s) => {
    report(['splits', s, 'stage'], 'appears twice in the plan');
  });
  const stages = planned.splits.map(({ stage }, s) => {
    const found = intersection.stages.find(({ id }) => id === stage);
    if (!found) report(['splits', s, 'stage'], `no stage ${stage}`);
    return found;
  });
  for (const field of ['coordinated', 'fixedForceOffs'] as const) {
    if (planned.free && planned[field]) report([field], 'conflicts with free; remove one of them');
    planned[field]?.forEach((id, g) => {
      if (stages.some((stage) => stage && greenGroupsOf(stage).includes(id))) return;
      const exists = intersection.groups.some((group) => group.id === id);
      report([field, g], exists ? `${id} is not green in any stage of the plan` : `no group ${id}`);
    });
  }
  if (planned.free && intersection.nodes) report(['free'], 'a shared intersection cannot run free');
  // Most plans give every stage its stand-alone minimum, which is cached and covers every window.
  const hasShortSplit = planned.splits.some(({ splitS }, s) => {
    const stage = stages[s];
    return stage && splitS < stageSecondsMin(intersection, stage) - 1e-6;
  });
  // Actuated coordination skips a signal group whose minimum does not fit, which is only a warning.
  if (hasShortSplit && !planned.coordinated) {
    // Stored plans must stay valid. The controller adds that clearance, and the file gets a warning.
    for (const window of findShortWindows(intersection, planned, { clearsMutualYields: false })) {
      report(['splits', window.splits[0] ?? 0, 'splitS'], describeShortWindow(window, planned));
    }
  }
  const total = planned.splits.reduce((sum, { splitS }) => sum + splitS, 0);
  if (Math.abs(total - cycleS) > 1e-6) {
    report(['splits'], `add up to ${total} s, but the cycle is ${cycleS} s`);
  }
  if (planned.offsetS >= cycleS) {
    report(['offsetS'], `${planned.offsetS} s is not within the cycle of ${cycleS} s`);
  }
};

interface CachedDuration {
  readonly intersection: Intersection;
  readonly seconds: number;
}

/** Cache of the minimum duration of each stage, which every plan is checked against. */
const minDurationCache = new WeakMap<Stage, CachedDuration>();

/**
 * Returns a split that is long enough for a stage whichever stages precede and follow it, in
 * seconds: the longest minimum green of its signal groups, including any leading interval and
 * flashing green, plus their longest clearance or entry in the intergreen matrix.
 */
export const stageSecondsMin = (intersection: Intersection, stage: Stage): number => {
  const cached = minDurationCache.get(stage);
  if (cached?.intersection === intersection) return cached.seconds;
  const seconds = computeMinStageS(intersection, stage);
  minDurationCache.set(stage, { intersection, seconds });
  return seconds;
};

const computeMinStageS = (intersection: Intersection, stage: Stage): number => {
  const lit = greenGroupsOf(stage);
  const groups = intersection.groups.filter(({ id }) => lit.includes(id));
  const rows = Object.entries(intersection.intergreensS ?? {}).filter(([id]) => lit.includes(id));
  const longest = (of: (group: Group) => number) => Math.max(0, ...groups.map(of));
  return (
    longest((group) => computeLeadS(intersection, group, lit) + group.minGreenS) +
    Math.max(
      longest(({ amberS, redClearanceS }) => amberS + redClearanceS),
      ...rows.flatMap(([, row]) => Object.values(row)),
    )
  );
};

/** Builds the conflict table of an intersection. */
export const conflictsOf = (intersection: Pick<Intersection, 'conflicts' | 'yields'>) => {
  const yields = indexPairs(intersection.yields);
  const listed = indexPairs(intersection.conflicts);
  const conflicts = (a: string, b: string) => listed(a, b) || listed(b, a);
  return {
    /**
     * Returns true if signal groups `a` and `b` may never be green together, even if one of the
     * greens is permissive.
     */
    forbids: (a: string, b: string) => conflicts(a, b) && !yields(a, b) && !yields(b, a),
    /**
     * Returns true if signal group `a` may have a permissive green while signal group `b` is green.
     */
    yields,
    /**
     * Returns true if signal groups `a` and `b` may be green at the same time, taking into account
     * whether each green is protected or permissive.
     */
    allows: (a: string, aPermissive: boolean, b: string, bPermissive: boolean) => {
      const aYields = yields(a, b);
      const bYields = yields(b, a);
      if (!aYields && !bYields) return !conflicts(a, b);
      return (aYields && aPermissive) || (bYields && bPermissive);
    },
  };
};

/** Returns a function that tells whether an ordered pair is in a list. */
const indexPairs = (pairs: readonly (readonly [string, string])[]) => {
  const rows = new Map<string, string[]>();
  for (const [a, b] of pairs) rows.getOrInsert(a, []).push(b);
  return (a: string, b: string): boolean => rows.get(a)?.includes(b) ?? false;
};

/** Returns the indexes of all names that duplicate an earlier name. */
export const findDuplicateIndexes = (names: readonly string[]): number[] => {
  const duplicates: number[] = [];
  names.forEach((name, k) => {
    if (names.indexOf(name) < k) duplicates.push(k);
  });
  return duplicates;
};

/**
 * Returns the reasons why an intersection cannot be run safely. The result is empty if the
 * intersection is valid.
 */
export const checkIntersection = (intersection: NumberedIntersection): Problem[] => {
  const problems: Problem[] = [];
  const report: Report = (path, message) => problems.push({ path, message });
  const {
    groups,
    node,
    nodes,
    conflicts,
    yields,
    merges = [],
    yieldsByLaw = [],
    stages,
  } = intersection;
  const groupIds = new Set(groups.map(({ id }) => id));
  if ((node === undefined) === (nodes === undefined)) {
    report(
      [],
      'must have either node (one node for all signal groups) or nodes (one node per signal group)',
    );
  }
  for (const id of Object.keys(nodes ?? {})) {
    if (!groupIds.has(id)) report(['nodes', id], `no group ${id}`);
  }
  if (nodes) {
    for (const id of groupIds)
      if (!Object.hasOwn(nodes, id)) report(['nodes'], `no node for ${id}`);
  }
  findDuplicateIndexes(groups.map(({ id }) => id)).forEach((g) => {
    report(['groups', g, 'id'], `duplicate id ${groups[g]?.id}`);
  });
  groups.forEach(({ kind, minGreenS, maxGreenS, onCall, recall }, g) => {
    if (recall && onCall)
      report(['groups', g, 'recall'], 'conflicts with onCall; remove one of them');
    if (recall === 'maximum' && kind === 'pedestrian') {
      report(['groups', g, 'recall'], 'must be minimum for a pedestrian group (pedestrian recall)');
    }
    if (minGreenS > maxGreenS) {
      report(['groups', g, 'minGreenS'], `${minGreenS} s exceeds maxGreenS (${maxGreenS} s)`);
    }
  });
  for (const [name, pairs] of Object.entries({ conflicts, yields, merges, yieldsByLaw })) {
    pairs.forEach(([a, b], p) => {
      if (!groupIds.has(a)) report([name, p, 0], `no group ${a}`);
      if (!groupIds.has(b)) report([name, p, 1], `no group ${b}`);
      if (a === b) report([name, p], `${a} is paired with itself`);
    });
  }
  problems.push(...checkSignalRules(intersection));
  reportStages(intersection, groupIds, report);
  problems.push(...checkFlash(intersection));
  intersection.programs?.forEach(({ steps, timetable }, p) => {
    // Only the first fixed-time program of an intersection is ever run.
    if (timetable && p === 0) {
      for (const { path, message } of checkCycleGreens(intersection, timetable)) {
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

const reportStages = (intersection: Intersection, groupIds: Set<string>, report: Report) => {
  const table = conflictsOf(intersection);
  const { stages, adaptiveStages = [] } = intersection;
  const all = [
    ...stages.map((stage, s) => ({ stage, at: ['stages', s] as Path })),
    ...adaptiveStages.map((stage, s) => ({ stage, at: ['adaptiveStages', s] as Path })),
  ];
  findDuplicateIndexes(all.map(({ stage }) => stage.id)).forEach((s) => {
    const duplicate = all[s];
    if (duplicate) report([...duplicate.at, 'id'], `duplicate id ${duplicate.stage.id}`);
  });
  const { stageAfterFlash } = intersection;
  if (stageAfterFlash !== undefined && !stages.some(({ id }) => id === stageAfterFlash))
    report(['stageAfterFlash'], `no stage ${stageAfterFlash} in stages`);
  for (const { stage, at } of all) {
    const lit = [
      ...stage.green.map((id, g) => ({ id, permissive: false, path: ['green', g] as Path })),
      ...(stage.permissive ?? []).map((id, g) => ({
        id,
        permissive: true,
        path: ['permissive', g] as Path,
      })),
    ];
    if (lit.length === 0) report(at, 'has no green signal group');
    lit.forEach((a, k) => {
      if (!groupIds.has(a.id)) report([...at, ...a.path], `no group ${a.id}`);
      for (const b of lit.slice(0, k)) {
        if (b.id === a.id) {
          report([...at, ...a.path], `${a.id} is listed twice`);
        } else if (!table.allows(a.id, a.permissive, b.id, b.permissive)) {
          report([...at, ...a.path], `${a.id} conflicts with ${b.id} in the same stage`);
        }
      }
    });
  }
};
