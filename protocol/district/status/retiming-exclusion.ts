/** The reasons for which automatic retiming leaves an intersection alone, as a leader reports them. */
import { type Static, Type } from '../../schema.ts';

const DESCRIPTIONS = {
  operatorPlan: 'an operator or a control centre has set the plan',
  operatorTiming: 'an operator has set its timing',
  outdatedMembers: 'a node of the district has yet to be upgraded',
  timeOfDayPlan: 'a time-of-day plan is active',
  actuatedCoordination: 'the plan has actuated coordination',
  freePlan: 'the plan has free intersections',
  controlMode: 'its control mode follows no plan, or several nodes share it',
  noCycle: 'adaptive control keeps no cycle there',
  border: 'it has a link into another district',
  actuatedProgram: 'it runs an actuated program',
  innerStopLines: 'vehicles pass two stop lines in a row',
  unstretchableTimetable: 'its program cannot be stretched, and stages would lose green',
  noMeasurements: 'the leader has no recent measurements of its traffic',
  unmeasuredNeighbour: 'the leader has no recent measurements of a neighbour',
} as const;
export type ExclusionReason = keyof typeof DESCRIPTIONS;

const name = Type.String({ minLength: 1, maxLength: 200 });

export const retimingExclusionsSchema = Type.Array(
  Type.Object({ reason: name, intersections: Type.Array(name) }),
  { maxItems: 64 },
);
export type RetimingExclusion = Static<typeof retimingExclusionsSchema>[number];

/** Formats one reason with its intersections. A reason of a later release is printed as it is. */
export const formatExclusion = ({ reason, intersections }: RetimingExclusion): string => {
  const description = Object.entries(DESCRIPTIONS).find(([known]) => known === reason)?.[1];
  return `${intersections.join(', ')}: ${description ?? reason}`;
};
