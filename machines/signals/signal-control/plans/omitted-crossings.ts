/**
 * Serves a crossing for which a fixed-time program has no room, as a NEMA controller does. Its walk
 * starts with the parallel green, which is held for the walk and the clearance. The following steps
 * are then shortened until the signals are back in step. Pure helper functions for `program-run.ts`.
 */
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import type { OwnProgram, Step } from '../stages/splits.ts';

const omittedCache = new WeakMap<OwnProgram, Group[]>();

/** Returns the crossings that a stage serves, but to which the program gives no walk. */
export const listOmittedCrossings = (
  { groups, stages }: Intersection,
  program: OwnProgram,
): Group[] => {
  const isInProgram = (id: string) =>
    program.steps.some(
      ({ stage, edges }) => lampIn(stage, id) || edges.some(({ group }) => group === id),
    );
  const omitted =
    omittedCache.get(program) ??
    groups.filter(
      ({ id, kind }) =>
        kind === 'pedestrian' && !isInProgram(id) && stages.some((stage) => lampIn(stage, id)),
    );
  omittedCache.set(program, omitted);
  return omitted;
};

/** Returns the signal groups whose calls can change the timing, with or without a program. */
export const listCallableGroups = (
  intersection: Intersection,
  program: OwnProgram | null | undefined,
): string[] =>
  (program ? listOmittedCrossings(intersection, program) : intersection.groups).flatMap(
    ({ id, onCall }) => (onCall ? [id] : []),
  );

interface StepOfRun {
  readonly intersection: Intersection;
  readonly program: OwnProgram;
  /** The crossings that have a call. */
  readonly walks: readonly string[];
}

/**
 * Returns the stage of a step together with the omitted crossings that are called or on recall, and
 * whose parallel green starts with this step. Returns null if there is none.
 */
export const addOmittedCrossings = (
  { intersection, program, walks }: StepOfRun,
  index: number,
): Stage | null => {
  const { steps } = program;
  const fits = (stage: Stage, id: string) =>
    intersection.stages.some(
      (one) =>
        lampIn(one, id) &&
        greenGroupsOf(stage).every((lit) => lampIn(one, lit) === lampIn(stage, lit)),
    );
  const isFirstStep = (id: string) =>
    !fits((steps.at(index - 1) as Step).stage, id) ||
    (index === 0 && steps.every(({ stage }) => fits(stage, id)));
  const { stage: own } = steps[index] as Step;
  let stage = own;
  for (const { id, recall } of listOmittedCrossings(intersection, program)) {
    const isDue = (recall || walks.includes(id)) && isFirstStep(id);
    if (isDue && fits(stage, id)) stage = { ...stage, green: [...stage.green, id] };
  }
  return stage === own ? null : stage;
};
