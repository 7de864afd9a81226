/** Finds the problems of an intersection’s fallback cycle. */

import { fallbackCycleOf } from '../../../../machines/signals/fallback/fallback-cycle.ts';
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { setUpDriver } from '../../../cabinet/crossing.ts';

const ALL_RED = { lamp: 'red', untilMs: 1000 } as const;

/** Joins the cycle at evenly spaced positions, plays it twice from each, and lists what went wrong. */
export const findProblems = (
  intersection: Intersection,
  plan: Plan | null,
  joins: number,
): string[] => {
  const { id, node = '', groups } = intersection;
  const cycle = fallbackCycleOf(intersection, plan);
  if (!cycle) return [`${id}: no cycle`];
  return Array.from({ length: joins }, (_, k) => {
    const { driver, clock, checker, reports, lit } = setUpDriver({ intersection });
    const shifted = { ...cycle, originMs: (cycle.cycleMs * k) / joins };
    const { refused } = driver.setFallback(node, { incarnation: 1, counter: 1, cycle: shifted });
    if (refused !== undefined) return [`${id}: ${refused}`];
    // The cycle plays only after a node's sequence.
    const timelines = Object.fromEntries(groups.map((group) => [group.id, [ALL_RED]]));
    driver.accept({ incarnation: 1, counter: 2, notAfterMs: ALL_RED.untilMs, timelines });
    while (clock.step(60_000 + 2 * cycle.cycleMs));
    const unserved = groups.filter((group) => !lit.some(({ lamps }) => isGreen(lamps[group.id])));
    return [
      ...reports,
      ...checker.verdict().unsafe.map(({ message }) => message),
      ...unserved.map((group) => `${group.id} is not served`),
    ].map((problem) => `${id}: ${problem}`);
  }).flat();
};
