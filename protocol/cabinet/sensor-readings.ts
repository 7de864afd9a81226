/**
 * Sensor readings: what the sensors of an intersection report for one step, as plain JSON. They may
 * be induction loops, cameras, radar, or vehicles that report their own position. A controller gets
 * nothing else about the traffic, so that it can be judged by what it is allowed to know.
 */
import { idSchema } from '../district/district.ts';
import { type Static, Type } from '../schema.ts';

/**
 * How much the sensors see. `loops`: whether a vehicle is at the stop line, and how many pass there
 * and upstream, as most cities have it. `lanes`: how many vehicles are on a lane within
 * `SENSED_M_MAX`, and how many of them stand, as cameras report it and as the published comparisons
 * assume. `vehicles`: position and speed of each vehicle within `SENSED_M_MAX`, and the signal
 * group it will need, as connected vehicles report it.
 */
export const SENSING = ['loops', 'lanes', 'vehicles'] as const;
export type Sensing = (typeof SENSING)[number];

/** The most readings of one intersection in one step. */
export const READINGS_MAX = 5000;

/** How far upstream of the stop line sensors see, in metres. */
export const SENSED_M_MAX = 200;

const metres = Type.Number({
  minimum: 0,
  description: 'Distance upstream of the stop line. In metres.',
});
const groups = Type.Array(idSchema, {
  description: 'Signal groups that may serve the vehicles here.',
});
const lane = Type.String({ description: 'The vehicle’s lane at the stop line.' });
const lanes = Type.Array(Type.String(), {
  description: 'Lanes at the stop line that the vehicles here may reach.',
});

export const loopReadingSchema = Type.Object(
  {
    kind: Type.Literal('loop'),
    loop: Type.String({ description: 'Name of the loop.' }),
    place: Type.Enum(['stopLine', 'advance']),
    distanceM: metres,
    lanes,
    groups,
    passed: Type.Integer({
      minimum: 0,
      description: 'Vehicles that left the loop during the step.',
    }),
    occupancy: Type.Number({
      minimum: 0,
      maximum: 1,
      description: 'Share of the step in which the loop was occupied.',
    }),
    gapS: Type.Number({
      minimum: 0,
      description: 'Time since the last vehicle left; 0 while one is there. In seconds.',
    }),
  },
  { additionalProperties: false, title: 'Loop reading' },
);

export const laneReadingSchema = Type.Object(
  {
    kind: Type.Literal('lane'),
    nearM: metres,
    farM: metres,
    lanes,
    groups,
    vehicles: Type.Integer({ minimum: 0 }),
    queue: Type.Integer({
      minimum: 0,
      description: 'How many of these stand: slower than 1.39 m/s for a second.',
    }),
  },
  {
    additionalProperties: false,
    title: 'Lane reading',
    description: 'Reading for a section of a lane.',
  },
);

export const vehicleReadingSchema = Type.Object(
  {
    kind: Type.Literal('vehicle'),
    vehicle: Type.String(),
    place: Type.Enum(['approach', 'inside'], {
      description:
        '`approach`: before the stop line. `inside`: past it, but still in the intersection.',
    }),
    lane,
    group: idSchema,
    distanceM: metres,
    speedMps: Type.Number({ minimum: 0 }),
  },
  { additionalProperties: false, title: 'Vehicle reading' },
);

export const readingSchema = Type.Union([
  loopReadingSchema,
  laneReadingSchema,
  vehicleReadingSchema,
]);

export type LoopReading = Static<typeof loopReadingSchema>;
export type LaneReading = Static<typeof laneReadingSchema>;
export type VehicleReading = Static<typeof vehicleReadingSchema>;
export type Reading = Static<typeof readingSchema>;

export const peopleReadingSchema = Type.Object(
  {
    group: idSchema,
    waiting: Type.Integer({
      minimum: 0,
      description:
        'How many people stand there and want to cross; 1 where a push button tells no more.',
    }),
  },
  {
    additionalProperties: false,
    title: 'People reading',
    description: 'Reading of a push button or a detector at a crossing.',
  },
);
export type PeopleReading = Static<typeof peopleReadingSchema>;

export const edgeSchema = Type.Object(
  {
    loop: Type.String({ description: 'Name of the loop.' }),
    isOn: Type.Boolean({ description: 'Whether a vehicle came onto the loop, or left it.' }),
    agoS: Type.Number({ minimum: 0, description: 'Time before the end of the step. In seconds.' }),
  },
  {
    additionalProperties: false,
    title: 'Detector edge',
    description: 'When a vehicle came onto a loop, or left it.',
  },
);
export type DetectorEdge = Static<typeof edgeSchema>;

/** All readings of one intersection for one step. A place that is not mentioned has no vehicles. */
export const readFields = {
  sensing: Type.Enum(SENSING),
  stepS: Type.Number({ exclusiveMinimum: 0, description: 'Length of the step. In seconds.' }),
  readings: Type.Array(readingSchema, { maxItems: READINGS_MAX }),
  // Beside the readings, and not one of their kinds: an older node refuses a kind that it does not
  // know, together with all others, but skips a field.
  people: Type.Optional(
    Type.Array(peopleReadingSchema, {
      maxItems: READINGS_MAX,
      description:
        'One for each crossing that has a push button or a detector, whether somebody waits or not.',
    }),
  ),
  edges: Type.Optional(
    Type.Array(edgeSchema, {
      maxItems: READINGS_MAX,
      description:
        'For event logs, from sensors that know these times, in order of time. Nodes control nothing by them.',
    }),
  ),
};
export const readSchema = Type.Object(readFields);
/** All readings of one intersection for one step. */
export type Read = Static<typeof readSchema>;

/**
 * Faults of a sensor: it reports nothing, always the same, or impossible values. The names are
 * those of the detector diagnostics in NTCIP 1202.
 */
export const SENSOR_FAULTS = ['noActivity', 'maxPresence', 'erraticCounts'] as const;
export type SensorFault = (typeof SENSOR_FAULTS)[number];

/** The readings of all sensors, by intersection. */
export type Readings = ReadonlyMap<string, readonly Reading[]>;

/**
 * Protocol constant: do not reword. The name of a pedestrian detector is this prefix followed by its
 * signal group. Nodes send the name in alarms, and RSMP gateways parse it.
 */
export const CROSSING_SENSOR_PREFIX = 'people ';
