/** The schema of a lane with sensors, including its free-flow speed and saturation flow. */
import { extendSchema, type Static, Type } from '../schema.ts';
import { NUMBER_MAX } from './number-limits.ts';

/**
 * Creates an optional schema field for a number that identifies an item in event logs and field
 * protocols, such as a detector channel.
 */
export const numberField = (description: string, maximum = NUMBER_MAX) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum, description }));

const options = {
  additionalProperties: false,
  title: 'Lane',
  description:
    'A lane that ends at a stop line. Movements refer to the lane in their `from` field.',
};

/** The largest number of signal groups that one detector may call or extend. */
const ASSIGNED_GROUPS_MAX = 64;

const assignedGroups = (description: string) =>
  Type.Array(Type.String({ minLength: 1, maxLength: 200 }), {
    maxItems: ASSIGNED_GROUPS_MAX,
    description,
  });

export const detectorAssignmentSchema = Type.Object(
  {
    calls: assignedGroups('Signal groups that the loop calls. Empty if it only extends.'),
    extends: assignedGroups('Signal groups whose green the loop extends. Empty if it only calls.'),
  },
  {
    additionalProperties: false,
    title: 'Detector assignment',
    description:
      'What a loop does under actuated and coordinated control. By default, it calls and extends the signal groups of its lane.',
  },
);
export type DetectorAssignment = Static<typeof detectorAssignmentSchema>;

export const laneSchema = Type.Object(
  {
    id: Type.String({
      minLength: 1,
      maxLength: 200,
      description: 'Name by which movements and sensor readings refer to the lane.',
    }),
    speedMps: Type.Number({
      exclusiveMinimum: 0,
      maximum: 100,
      description: 'Free-flow speed, in metres per second.',
    }),
    saturationVph: Type.Optional(
      Type.Number({
        minimum: 100,
        maximum: 5000,
        description:
          'Saturation flow: the number of vehicles that leave a queue per hour of green.',
      }),
    ),
    approach: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 200,
        description:
          'Name of the approach, shared by adjacent lanes between which vehicles can change. Loop detector counts are pooled across the lanes of an approach.',
      }),
    ),
    lengthM: Type.Optional(
      Type.Number({
        minimum: 0,
        description:
          'Length of the lane, in metres. Specify the length for a short lane between two junctions of the same intersection, because such a lane has little queue storage.',
      }),
    ),
    stopLineDetector: Type.Optional(detectorAssignmentSchema),
    advanceDetector: Type.Optional(detectorAssignmentSchema),
  },
  options,
);
export type Lane = Static<typeof laneSchema>;

/** A lane as written in a district file, including its detector channel numbers. */
export const numberedLaneSchema = extendSchema(
  laneSchema,
  {
    number: numberField('Detector channel of the loop at the stop line.'),
    advanceNumber: numberField('Detector channel of the upstream (advance) loop.'),
  },
  options,
);
