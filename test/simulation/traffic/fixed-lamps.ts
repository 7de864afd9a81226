/**
 * Fixed-time lamps with amber and red clearance, for tests of the queue model. A test can look up
 * the lamp states at any time.
 */

import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';

export interface FixedLamps {
  /**
   * The lamp states, each with its start time. The first starts at time 0, and there are no gaps.
   */
  readonly changes: readonly { readonly atMs: number; readonly lamps: Lamps }[];
  at(atMs: number): Lamps;
}

const AMBER_MS = 3000;
const CLEAR_MS = 1000;

/**
 * Creates lamps that cycle through the stages. Green times come from the plan, otherwise from the
 * intersection's program, otherwise from `greenMs`.
 */
export const fixedLamps = (
  intersection: Intersection,
  { untilMs, plan, greenMs = 20_000 }: { untilMs: number; plan?: Plan; greenMs?: number },
): FixedLamps => {
  const { stages, groups, programs } = intersection;
  const own = plan?.intersections.find(({ id }) => id === intersection.id);
  const changes: { atMs: number; lamps: Lamps }[] = [];
  const lampsOf = (stage: number, isEnding: boolean, next: number): Lamps => {
    const lamp = (id: string): Lamp => {
      const is = (k: number) =>
        stages[k]?.green.includes(id) || stages[k]?.permissive?.includes(id);
      if (!is(stage)) return 'red';
      if (isEnding && !is(next)) return 'amber';
      return stages[stage]?.green.includes(id) ? 'green' : 'greenPermissive';
    };
    return Object.fromEntries(groups.map(({ id }) => [id, lamp(id)]));
  };
  let atMs = (own?.offsetS ?? 0) * 1000 - (plan ? plan.cycleS * 1000 : 0);
  for (let turn = 0; atMs < untilMs; turn += 1) {
    const stage = turn % stages.length;
    const next = (stage + 1) % stages.length;
    const id = stages[stage]?.id;
    const splitMs = (own?.splits?.find((one) => one.stage === id)?.splitS ?? 0) * 1000;
    const programS = programs?.[0]?.steps.find((step) => step.stage === id)?.greenS;
    const free = programS === undefined ? greenMs : programS * 1000;
    const greenEndMs = atMs + (splitMs > 0 ? splitMs - AMBER_MS - CLEAR_MS : free);
    const amberEndMs = greenEndMs + AMBER_MS;
    const both = lampsOf(stage, true, next);
    const clear = Object.fromEntries(
      Object.entries(both).map(([group, lamp]): [string, Lamp] => [
        group,
        lamp === 'amber' ? 'red' : lamp,
      ]),
    );
    changes.push({ atMs, lamps: lampsOf(stage, false, next) });
    changes.push({ atMs: greenEndMs, lamps: both }, { atMs: amberEndMs, lamps: clear });
    atMs = amberEndMs + CLEAR_MS;
  }
  return {
    changes,
    at: (instantMs) => changes.findLast((change) => change.atMs <= instantMs)?.lamps ?? {},
  };
};
