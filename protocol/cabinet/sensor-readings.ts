/**
 * Defines sensor readings: the data that the sensors of an intersection report for one sampling
 * interval, as plain JSON. Sensors may be induction loops, cameras, radar, or vehicles that report
 * their own position. A controller receives no other traffic information, so its evaluation is
 * based on realistic inputs only.
 */
import { idSchema } from '../cluster/id.ts';
import { type Static, Type } from '../schema.ts';

/**
 * Levels of sensor detail.
 *
 * - `loops`: presence at the stop line, and vehicle counts there and upstream. Most cities have
 *   this.
 * - `lanes`: the number of vehicles and of stopped vehicles on each lane within `SENSOR_RANGE_M`.
 *   Cameras report this, and the published benchmarks assume it.
 * - `vehicles`: the position, speed and signal group of each vehicle within `SENSOR_RANGE_M`.
 *   Connected vehicles report this.
 */
export const SENSING = ['loops', 'lanes', 'vehicles'] as const;
export type Sensing = (typeof SENSING)[number];

/** Maximum number of sensor readings per intersection and sampling interval. */
export const READINGS_MAX = 5000;

/** Maximum number of people in one vehicle. */
export const OCCUPANTS_MAX = 2000;

/** Detection range of the sensors, in metres upstream of the stop line. */
export const SENSOR_RANGE_M = 200;

const distanceSchema = Type.Number({
  minimum: 0,
  description: 'Distance upstream of the stop line, in metres.',
});
const groups = Type.Array(idSchema, {
  description: 'Signal groups that may serve the detected vehicles.',
});
const lane = Type.String({ description: 'The vehicle’s lane at the stop line.' });
const lanes = Type.Array(Type.String(), {
  description: 'The lanes that the detected vehicles can use when they reach the stop line.',
});

export const loopReadingSchema = Type.Object(
  {
    kind: Type.Literal('loop'),
    loop: Type.String({ description: 'Name of the loop.' }),
    place: Type.Enum(['stopLine', 'advance']),
    distanceM: distanceSchema,
    lanes,
    groups,
    passed: Type.Integer({
      minimum: 0,
      description: 'Number of vehicles that left the loop during the sampling interval.',
    }),
    occupancy: Type.Number({
      minimum: 0,
      maximum: 1,
      description: 'Fraction of the sampling interval during which the loop was occupied.',
    }),
    gapS: Type.Number({
      minimum: 0,
      description:
        'Time since the last vehicle left the loop, in seconds; 0 while the loop is occupied.',
    }),
  },
  { additionalProperties: false, title: 'Loop reading' },
);

export const laneReadingSchema = Type.Object(
  {
    kind: Type.Literal('lane'),
    nearM: distanceSchema,
    farM: distanceSchema,
    lanes,
    groups,
    vehicles: Type.Integer({ minimum: 0 }),
    queue: Type.Integer({
      minimum: 0,
      description:
        'Number of stopped vehicles. A vehicle counts as stopped once its speed has been below 1.39 m/s for one second.',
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
        '`approach`: the location is upstream of the stop line. `inside`: the location is past the stop line, within the intersection.',
    }),
    lane,
    group: idSchema,
    distanceM: distanceSchema,
    speedMps: Type.Number({ minimum: 0 }),
    occupants: Type.Optional(
      Type.Number({
        minimum: 1,
        maximum: OCCUPANTS_MAX,
        description:
          'Number of people on board, for an intersection with `"weigh": "people"`. Omit it while the vehicle has yet to serve a stop before the signal. Default: 1.',
      }),
    ),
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

export const pedestrianReadingSchema = Type.Object(
  {
    group: idSchema,
    waiting: Type.Integer({
      minimum: 0,
      description:
        'Number of pedestrians waiting to cross. A push button cannot count pedestrians, so it reports 1 if anyone is waiting.',
    }),
  },
  {
    additionalProperties: false,
    title: 'Pedestrian reading',
    description: 'Reading of a push button or a pedestrian detector at a crossing.',
  },
);
export type PedestrianReading = Static<typeof pedestrianReadingSchema>;

export const edgeSchema = Type.Object(
  {
    loop: Type.String({ description: 'Name of the loop.' }),
    isOn: Type.Boolean({ description: 'True if a vehicle entered the loop, false if it left.' }),
    agoS: Type.Number({
      minimum: 0,
      description: 'Time from the detector event to the end of the sampling interval, in seconds.',
    }),
  },
  {
    additionalProperties: false,
    title: 'Detector edge',
    description: 'The time at which a vehicle entered or left a loop.',
  },
);
export type DetectorEdge = Static<typeof edgeSchema>;

export const loopLengthSchema = Type.Object(
  {
    loop: Type.String({ description: 'Name of the loop.' }),
    lengthM: Type.Number({
      minimum: 0,
      description: 'Length of its detection zone along the lane, in metres.',
    }),
  },
  { title: 'Loop length' },
);
export type LoopLength = Static<typeof loopLengthSchema>;

/**
 * Sensor faults: no activity, permanent occupancy, or implausible counts. The names are those of
 * the detector diagnostics in NTCIP 1202.
 */
export const SENSOR_FAULTS = ['noActivity', 'maxPresence', 'erraticCounts'] as const;
export type SensorFault = (typeof SENSOR_FAULTS)[number];

/** Maximum length of the text that explains a sensor failure. */
export const FAILURE_REASON_CHARS_MAX = 250;

export const failedSensorSchema = Type.Object(
  {
    sensor: Type.String({
      minLength: 1,
      maxLength: 200,
      description:
        'Name of the sensor: `loop` of a loop, `people GROUP` for a push button, or the lanes and `nearM` of a lane reading, separated by spaces.',
    }),
    fault: Type.Enum(SENSOR_FAULTS, {
      description:
        '`noActivity`: offline or stale. `maxPresence`: stuck on. `erraticCounts`: malformed or too frequent.',
    }),
    reason: Type.Optional(
      Type.String({
        maxLength: FAILURE_REASON_CHARS_MAX,
        description: 'The cause, for operators.',
      }),
    ),
    lanes: Type.Array(Type.String(), {
      description:
        'The lanes that have lost detection. For a push button, the name of the sensor. If empty, the failure only raises an alarm.',
    }),
    groups: Type.Array(idSchema, { description: 'The signal groups to put on recall.' }),
  },
  { title: 'Failed sensor', description: 'A sensor that its source knows to have failed.' },
);
export type FailedSensor = Static<typeof failedSensorSchema>;

/**
 * Fields of a sensor frame: all readings of one intersection for one sampling interval. A location
 * without a reading has no vehicles.
 */
export const sensorFrameFields = {
  sensing: Type.Enum(SENSING),
  stepS: Type.Number({
    exclusiveMinimum: 0,
    description: 'Duration of the sampling interval, in seconds.',
  }),
  readings: Type.Array(readingSchema, { maxItems: READINGS_MAX }),
  // New kinds of data get a field of their own: a node ignores an unknown field of a frame, but
  // rejects the whole frame if a reading has an unknown kind or field.
  people: Type.Optional(
    Type.Array(pedestrianReadingSchema, {
      maxItems: READINGS_MAX,
      description:
        'One reading for each crossing with a push button or pedestrian detector, even if no pedestrian is waiting.',
    }),
  ),
  lengths: Type.Optional(
    Type.Array(loopLengthSchema, {
      maxItems: READINGS_MAX,
      description:
        'The loops whose length is known. Send it in every frame. A long zone counts a whole platoon as one vehicle, but its reading still gives the measured count.',
    }),
  ),
  edges: Type.Optional(
    Type.Array(edgeSchema, {
      maxItems: READINGS_MAX,
      description:
        'Detector on and off times in chronological order, if the sensors record them. These times are used only for event logs, not for signal control.',
    }),
  ),
  endMs: Type.Optional(
    Type.Number({
      description:
        'End of the sampling interval, in milliseconds since the Unix epoch. Used only to date the edges. Default: the time at which the node receives the frame.',
    }),
  ),
  failed: Type.Optional(
    Type.Array(failedSensorSchema, {
      maxItems: READINGS_MAX,
      description:
        'The sensors that have no valid reading. Each raises an alarm until a frame no longer lists it.',
    }),
  ),
  undetected: Type.Optional(
    Type.Array(idSchema, {
      maxItems: READINGS_MAX,
      description:
        'Signal groups that have a lane without any sensor. They are put on recall, without an alarm.',
    }),
  ),
  connectedOnly: Type.Optional(
    Type.Boolean({
      description:
        'True if the source reports only connected vehicles, as a roadside unit does. Under `adaptive` control, the node then runs its program until the queues show that enough vehicles report.',
    }),
  ),
  requestedStage: Type.Optional(
    Type.String({
      maxLength: 200,
      description:
        'The stage that an external controller wants. Under `adaptive` control, it replaces the planner’s choice until the next frame. All timing rules still apply.',
    }),
  ),
  placesCalls: Type.Optional(
    Type.Boolean({
      description:
        'True if the source also sends each button press to the lamp driver (`lamps.input`) and monitors its buttons. The node then does not log the press a second time.',
    }),
  ),
};
export const sensorFrameSchema = Type.Object(sensorFrameFields);
/**
 * All sensor readings of one intersection for one time step of `stepS` seconds. A location without
 * a reading has no vehicles.
 */
export type SensorFrame = Static<typeof sensorFrameSchema>;

/** The readings of all sensors, by intersection. */
export type Readings = ReadonlyMap<string, readonly Reading[]>;

/**
 * Protocol constant: do not reword. The name of a pedestrian detector is this prefix followed by its
 * signal group. Nodes send the name in alarms, and RSMP gateways parse it.
 */
export const CROSSING_SENSOR_PREFIX = 'people ';
