/**
 * The schema of the wiring table of `greenwave inputs`, which maps the channels of a cabinet's
 * input sources to detectors, push buttons and preemption contacts. It is separate from the
 * district file, which describes streets and not hosts.
 */
import { idSchema } from '../cluster/id.ts';
import { recordOf, type Static, Type } from '../schema.ts';
import { SENSOR_RANGE_M } from './sensor-readings.ts';

export const CHANNELS_MAX = 256;
const LANES_PER_CHANNEL_MAX = 8;

const text = (description: string) =>
  Type.Optional(Type.String({ minLength: 1, maxLength: 500, description }));
const integer = (minimum: number, maximum: number, description: string) =>
  Type.Optional(Type.Integer({ minimum, maximum, description }));
const seconds = (description: string) =>
  Type.Optional(Type.Number({ minimum: 1, maximum: 604_800, description }));
const metres = (description: string) =>
  Type.Optional(
    Type.Unsafe<number | string>({
      type: ['number', 'string'],
      minimum: 0,
      maximum: SENSOR_RANGE_M,
      description: `${description} In metres, or as text with a unit, such as "50 ft".`,
    }),
  );

const sourceSchema = Type.Object(
  {
    url: Type.String({
      maxLength: 500,
      description: '`modbus://HOST[:502]`, `mqtt://HOST[:1883]` or `mqtts://HOST[:8883]`.',
    }),
    unit: integer(0, 255, 'Modbus: the unit identifier. Default: 1.'),
    username: text('MQTT: the user name.'),
    passwordFile: text('MQTT: the file that contains the password.'),
    caFile: text('MQTT over TLS: the file with the CA certificates to trust.'),
    availabilityTopic: text('MQTT: the topic on which the device publishes `online` or `offline`.'),
    heartbeatTopic: text('MQTT: a topic on which the device publishes regularly.'),
    heartbeatTimeoutS: seconds(
      'MQTT: the time without a heartbeat after which the source fails, in seconds. Default: 3.',
    ),
  },
  { additionalProperties: false, title: 'Source' },
);
export type SourceEntry = Static<typeof sourceSchema>;

const channelSchema = Type.Object(
  {
    kind: Type.Enum(['loop', 'zone', 'button', 'preempt'], {
      description:
        '`loop`: a presence detector. `zone`: a camera’s vehicle count. `button`: a push button. `preempt`: a preemption contact.',
    }),
    name: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 60,
        pattern: '^[^\\u0000-\\u001f\\u007f-\\u009f]+$',
        description: 'Label in the live view and in alarms, such as the terminal number.',
      }),
    ),
    group: Type.Optional(
      Type.String({
        ...idSchema,
        description:
          'The signal group that the channel calls or preempts, or that serves its lane.',
      }),
    ),
    groups: Type.Optional(
      Type.Array(idSchema, {
        minItems: 1,
        maxItems: 16,
        description:
          'Loop or zone: the signal groups that serve its lanes. Default: those whose movements start on the lanes.',
      }),
    ),
    lane: Type.Optional(
      Type.String({ minLength: 1, maxLength: 100, description: 'Loop or zone: its lane.' }),
    ),
    lanes: Type.Optional(
      Type.Array(Type.String({ minLength: 1, maxLength: 100 }), {
        minItems: 1,
        maxItems: LANES_PER_CHANNEL_MAX,
        description: 'Loop or zone: its lanes, if it spans several.',
      }),
    ),
    distanceM: metres('Advance loop: its distance from the stop line. Omit it at the stop line.'),
    lengthM: metres(
      'Loop: the length of its detection zone along the lane. For several loops in a row on one channel, the length of the row.',
    ),
    nearM: metres('Zone: the distance of its near end from the stop line. Default: 0.'),
    farM: metres('Zone: the distance of its far end from the stop line.'),
    file: text('The file to read, such as `/sys/class/gpio/gpio17/value`.'),
    maxAgeS: seconds(
      'File: the channel fails if the file was not written for this many seconds. Not for GPIO pins. Default: 3, once the file has been rewritten with one value for 5 s.',
    ),
    source: text('The name of a Modbus or MQTT source.'),
    input: integer(0, 65_535, 'Modbus: the address of a discrete input, counted from 0.'),
    coil: integer(0, 65_535, 'Modbus: the address of a coil, counted from 0.'),
    topic: text('MQTT: the topic with the state or the count.'),
    movingTopic: text('MQTT zone: the topic with the count of moving vehicles.'),
    availabilityTopic: text(
      'MQTT: the topic with `online` or `offline` for this channel’s own device, such as one camera of a server.',
    ),
    invert: Type.Optional(Type.Boolean({ description: 'True if the contact is active low.' })),
    debounceMs: integer(
      0,
      49,
      'Time for which a change must last to count. Default: 20, and 0 for MQTT.',
    ),
    maxPresenceS: seconds(
      'The channel fails if it stays on for this many seconds. Default: 120 for buttons and preemption contacts.',
    ),
    noActivityS: seconds(
      'The channel fails after this many seconds without a change (MQTT: without a message). Default: 300 for MQTT without a heartbeat.',
    ),
  },
  { additionalProperties: false, title: 'Channel' },
);
export type ChannelEntry = Static<typeof channelSchema>;

export const wiringSchema = Type.Object(
  {
    $schema: Type.Optional(Type.String()),
    intersection: text('The intersection. Optional if the district has only one.'),
    sources: Type.Optional(
      recordOf(sourceSchema, { description: 'The Modbus and MQTT sources, by name.' }),
    ),
    channels: Type.Array(channelSchema, { minItems: 1, maxItems: CHANNELS_MAX }),
  },
  { additionalProperties: false, title: 'Greenwave wiring table' },
);
export type WiringFile = Static<typeof wiringSchema>;
