/** Converts concurrent phases into stages. A stage is named after its phases, such as `2+6`. */
import type { Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { listRunningPhases, type Phase } from '../utdf/phases.ts';
import type { PhasedGroup } from './signal-groups.ts';
import type { Interval, Timeline } from './timeline.ts';

export interface Step extends Interval {
  readonly stage: Stage;
}

/**
 * Builds the stage for each interval of a timeline. The same phases run twice in a cycle if a ring
 * is idle both before and after a phase. The second stage then gets a suffix, because a plan may use
 * each stage only once.
 */
export const buildSteps = (timeline: Timeline, lamps: readonly PhasedGroup[]): Step[] => {
  const counts = new Map<string, number>();
  return timeline.map((interval) => {
    const stage = buildStage(interval.phases, lamps);
    const count = (counts.get(stage.id) ?? 0) + 1;
    counts.set(stage.id, count);
    return { ...interval, stage: count > 1 ? { ...stage, id: `${stage.id}.${count}` } : stage };
  });
};

/** Builds a stage for every combination of the rings in which a signal group is green. */
export const buildRingStages = (phases: readonly Phase[], lamps: readonly PhasedGroup[]): Stage[] =>
  listRunningPhases(phases)
    .map((running) => buildStage(running, lamps))
    .filter((stage) => greenGroupsOf(stage).length > 0);

const buildStage = (phases: readonly Phase[], lamps: readonly PhasedGroup[]): Stage => {
  const numbers = phases.map(({ number }) => number).sort((a, b) => a - b);
  const has = (list: readonly number[]) => list.some((number) => numbers.includes(number));
  const green = lamps.filter(({ protectedBy }) => has(protectedBy));
  const permissive = lamps.filter((one) => has(one.permittedBy) && !green.includes(one));
  const ids = (some: readonly PhasedGroup[]) => some.map(({ group }) => group.id);
  return {
    id: numbers.join('+'),
    green: ids(green),
    ...(permissive.length > 0 && { permissive: ids(permissive) }),
  };
};
