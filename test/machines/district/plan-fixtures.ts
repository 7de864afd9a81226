/** Named plans for a generated district, and edits of them. */
import { stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  agreedPlansOf,
  type PlanFields,
  toSignalTiming,
} from '../../../protocol/district/log/agreed-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';

const CYCLE_S = 40;

const createTiming = (id: string, nsS: number): IntersectionPlan => ({
  id,
  offsetS: 0,
  splits: [
    { stage: 'ns', splitS: nsS },
    { stage: 'ew', splitS: CYCLE_S - nsS },
  ],
});

/** Returns a plan in which the stage `ns` has a split of `nsS` at the intersections. */
export const createPlan = (id: string, nsS: number, ids = ['x1', 'x2', 'x3']): Plan => ({
  id,
  cycleS: CYCLE_S,
  intersections: ids.map((one) => createTiming(one, nsS)),
});

export const editSplit = (plan: string, intersection: string, nsS: number, basedOn?: string) =>
  ({
    kind: 'plans.edit',
    settings: [
      {
        kind: 'timing',
        plan,
        intersection,
        value: toSignalTiming(createTiming(intersection, nsS), CYCLE_S),
        ...(basedOn && { basedOn }),
      },
    ],
  }) satisfies Command;

export const findShortestSplitS = (intersection: Intersection, stage: string): number => {
  const found = intersection.stages.find(({ id }) => id === stage);
  return found ? stageSecondsMin(intersection, found) : Number.NaN;
};

export const listSplits = (plan: Plan | null | undefined) =>
  plan?.intersections
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))
    .map(({ splits }) => splits[0]?.splitS);

export const listAgreedSplits = (state: State, id: string, file?: PlanFields) =>
  listSplits(agreedPlansOf(state, file).plans.find((plan) => plan.id === id));
