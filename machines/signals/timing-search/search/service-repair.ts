/**
 * Gives up a part of a timing's gain, so that fewer lane groups fall to level of service F. Each is
 * first tried alone, at its own signal, so that one that cannot be helped costs nothing and does not
 * hold back the others. Unless that helps all at little cost, the whole search runs again, because
 * another cycle may now be better.
 */

import type { GroupPerformance } from '../model/performance.ts';
import type { Timings } from '../model/platoons.ts';
import type { CycleRange } from '../model/search-input.ts';
import { countBrokenRules, listRefinements, searchSystem, TIE_SHARE } from './cycle-search.ts';
import { HillClimb, type Settled, type SignalSystem } from './hill-climb.ts';
import { compareViolations, countViolations } from './requirements.ts';

/** The share of the gain that may be given up. A loss that a requirement forces may grow by as much. */
const GAIN_SHARE_MAX = 0.25;

/** Returns `found` itself unless a timing with fewer failing lane groups keeps the other rules. */
export const repairServiceLevels = (
  system: SignalSystem,
  found: Timings,
  cycles: CycleRange | undefined,
): Timings => {
  const settle = (timings: Timings) => new HillClimb(system, timings).settle();
  const weigh = ({ delay, favouredCost }: Settled) => delay + favouredCost;
  const rank = (one: Settled) => [
    ...countViolations(system.requirements, one.timings),
    ...countBrokenRules(system, one),
  ];
  const compare = (a: Settled, b: Settled) => compareViolations(rank(a), rank(b));
  const start = settle(found);
  if (start.failing.length === 0) return found;
  const gain = weigh(settle(system.existing)) - weigh(start);
  const limit = weigh(start) + GAIN_SHARE_MAX * Math.abs(gain);
  /** Returns the best affordable candidate that breaks fewer rules than `current`, or else that. */
  const choose = (current: Settled, candidates: readonly Timings[]): Settled =>
    candidates
      .map(settle)
      .filter((one) => weigh(one) <= limit && compare(one, current) < 0)
      .sort((a, b) => compare(a, b) || weigh(a) - weigh(b))[0] ?? current;
  let local = start;
  for (const target of start.failing.toSorted((a, b) => b.flowVph - a.flowVph)) {
    if (local.failing.some(({ group }) => group === target.group))
      local = choose(local, listRefinements(narrowSystem(system, target, local), local.timings));
  }
  const isCheap = weigh(local) - weigh(start) <= TIE_SHARE * start.delay;
  if (local.failing.length === 0 && isCheap) return local.timings;
  const best = choose(start, [local.timings, searchSystem(system, cycles, [local.timings])]);
  return best === start ? found : best.timings;
};

/** Lets only the signal of `target` change, and ignores the other lane groups that fail already. */
const narrowSystem = (
  system: SignalSystem,
  target: GroupPerformance,
  { failing }: Settled,
): SignalSystem => {
  const guarded = new Set(system.guarded);
  for (const { group } of failing) if (group !== target.group) guarded.delete(group);
  const searches = [...system.searches].filter(([signal]) => signal === target.approach.signal);
  return { ...system, guarded, searches: new Map(searches) };
};
