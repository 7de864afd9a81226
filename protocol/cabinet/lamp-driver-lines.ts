/**
 * The protocol between a node and a lamp driver: one JSON object per line, over a Unix socket or
 * loopback TCP.
 *
 * For each signal group, a node sends a schedule of lamp states with end times. The last state is
 * always red. No command changes the lamps immediately, because a message must be harmless even if
 * it arrives late or its sender has crashed. All timestamps refer to the driver's monotonic clock,
 * which a node reads with `lamps.time`.
 *
 * Rejected alternative: a single schedule for the whole intersection. It does not work for a shared
 * intersection, which has several nodes.
 */

import { idSchema } from '../cluster/id.ts';
import { GROUPS_MAX } from '../district/district.ts';
import { processMetricsSchema } from '../host-status.ts';
import { tryParseJson } from '../json.ts';
import { recordOf, type Static, Type } from '../schema.ts';
import { schemaCheck } from '../schema-check.ts';
import {
  DRIVER_COMMANDS,
  DRIVER_FEATURES,
  HAS_RUN,
  REAL_LAMPS,
  STORE_VERSION,
  UNREAD,
} from './driver-features.ts';
import { lampSchema } from './lamp.ts';
import { LATCHED_PREFIX } from './latch-refusal.ts';

/**
 * Maximum size of one line in either direction, in bytes. It fits three greens for each of the
 * maximum number of signal groups.
 */
export const LAMP_LINE_BYTES_MAX = 131_072;
/** Maximum number of lamp states per signal group in a single command to the lamp driver. */
export const TIMELINE_STEPS_MAX = 64;
/** Maximum length of one part of the key records, which holds about ten signatures to verify. */
export const KEY_PART_CHARS_MAX = 4_096;

const closed = { additionalProperties: false };

export const clearSchema = Type.Object(
  {
    type: Type.Literal('lamps.clear'),
    intersection: idSchema,
    proof: Type.Optional(
      Type.String({
        maxLength: 128,
        description:
          'The operator’s Ed25519 signature of the nonce from `lamps.prove`, in base64url.',
      }),
    ),
    grant: Type.Optional(
      Type.String({
        maxLength: 8_192,
        description:
          'The certificate of the holder who signed `proof`. Absent for the shared operator key. Needs the feature `keys`.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Request to clear a latched fault. Only an operator who has inspected the intersection sends this request, never a node.',
  },
);
export type LampsClear = Static<typeof clearSchema>;

/**
 * Returns the text that an operator signs to clear a latch. If an operator key is configured, the
 * driver generates a new nonce for each attempt. Protocol constant: do not reword.
 */
export const formatClearChallenge = (intersection: string, nonce: string): string =>
  `lamps.clear ${nonce} ${intersection}`;

export const proveSchema = Type.Object(
  {
    type: Type.Literal('lamps.prove'),
    intersection: idSchema,
    nonce: Type.String({
      maxLength: 64,
      description: 'Random nonce, valid for one attempt.',
    }),
  },
  {
    ...closed,
    description:
      'Response to `lamps.clear` if an operator key is configured. The operator must sign the nonce and repeat the request.',
  },
);

export const clearedSchema = Type.Object(
  {
    type: Type.Literal('lamps.cleared'),
    intersection: idSchema,
    reason: Type.Optional(
      Type.String({
        description:
          'The fault that caused the lamp driver to latch in flashing mode. The field is absent if the driver was not latched.',
      }),
    ),
    refused: Type.Optional(Type.String({ description: 'Reason why the latch was not cleared.' })),
  },
  { ...closed, description: 'Response to `lamps.clear`.' },
);

const keysSchema = Type.Object(
  {
    type: Type.Literal('lamps.keys'),
    intersection: idSchema,
    text: Type.String({ maxLength: KEY_PART_CHARS_MAX }),
  },
  {
    ...closed,
    description:
      'The next part of the district’s signed key records, each of which ends with a newline. A registered node sends all records on every connection, and then each new one. It sends a part only after the previous one is acknowledged. Needs the feature `keys`.',
  },
);
export type LampsKeys = Static<typeof keysSchema>;

export const storeVersionSchema = Type.Object(
  {
    store: Type.String({ maxLength: 200, description: 'The id of the node’s store.' }),
    count: Type.Integer({
      minimum: 1,
      description: 'The number of changes of flash and dark orders that are durable in that store.',
    }),
    isExclusive: Type.Optional(
      Type.Boolean({
        description:
          'Set by a driver whose district, node or user has changed since it received this version. Any other store then counts as older.',
      }),
    ),
  },
  closed,
);
export type StoreVersion = Static<typeof storeVersionSchema>;

const storeVersionLineSchema = Type.Object(
  { type: Type.Literal('lamps.storeVersion'), intersection: idSchema, version: storeVersionSchema },
  {
    ...closed,
    description: `The version of a registered node’s store. The driver persists the last one and returns it in \`lamps.features\`, so that the node can detect an older copy of its store. There is no response. Needs the feature \`${STORE_VERSION}\`.`,
  },
);

const keysReceivedSchema = Type.Object(
  { type: Type.Literal('lamps.keysReceived'), intersection: idSchema },
  { ...closed, description: 'Response to `lamps.keys`.' },
);

const keysStoredSchema = Type.Object(
  {
    type: Type.Literal('lamps.keysStored'),
    intersection: idSchema,
    digest: Type.Optional(
      Type.String({
        maxLength: 64,
        description: 'Digest of the stored records. Absent if the driver runs without keys.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Reports the key records that the driver has verified and stored durably. Sent after the first `lamps.keys` of a connection, and after every change.',
  },
);

const nodeSchema = Type.String({ minLength: 1, maxLength: 64 });
const driverTimeSchema = Type.Number({
  description: 'Time on the driver’s monotonic clock, in milliseconds.',
});
const incarnationSchema = Type.Integer({
  minimum: 0,
  description: 'Incarnation of the node. A higher number is newer.',
});
const lastSequenceSchema = Type.Object(
  { incarnation: incarnationSchema, counter: Type.Integer({ minimum: 0 }) },
  {
    ...closed,
    description:
      'The last lamp sequence that the driver accepted from any incarnation of this node. The driver accepts only newer sequences, so a node with a lower incarnation number must restart with a higher number.',
  },
);
const lampsSchema = recordOf(lampSchema, {
  description: 'Lamp state of each signal group of the intersection.',
});

export const timelineSchema = Type.Array(
  Type.Object({ lamp: lampSchema, untilMs: driverTimeSchema }, closed),
  {
    minItems: 1,
    maxItems: TIMELINE_STEPS_MAX,
    description:
      'Successive lamp states of one signal group, each with its end time. The last state is red. States that have already ended may be omitted.',
  },
);
export type Timeline = Static<typeof timelineSchema>;
/** The schedule of lamp states for each signal group, keyed by signal group id. */
export type Timelines = Record<string, Timeline>;

export const enterSchema = Type.Object(
  {
    type: Type.Literal('lamps.enter'),
    node: nodeSchema,
    intersection: idSchema,
    incarnation: incarnationSchema,
  },
  { ...closed, description: 'Registers a node as a controller of this intersection.' },
);
export type LampsEnter = Static<typeof enterSchema>;

export const featuresRequestSchema = Type.Object(
  { type: Type.Literal('lamps.features'), intersection: idSchema },
  {
    ...closed,
    description:
      'Request for the optional features of the driver. A node sends it before `lamps.enter`. A driver that has not answered before `lamps.entered` supports none.',
  },
);

export const loadSchema = Type.Object(
  {
    type: Type.Literal('lamps.load'),
    intersection: idSchema,
    digest: Type.String({ maxLength: 64, description: 'Digest of the node’s description.' }),
  },
  {
    ...closed,
    description:
      'Request from a registered node to change over to another description of the intersection, which the driver must find in its own district file or have shown last. The driver ends every green, loads the description and closes the connections of all nodes.',
  },
);
export type LampsLoad = Static<typeof loadSchema>;

export const loadingSchema = Type.Object(
  {
    type: Type.Literal('lamps.loading'),
    intersection: idSchema,
    refused: Type.Optional(Type.String({ description: 'Reason why nothing is loaded.' })),
  },
  { ...closed, description: 'Response to `lamps.load`.' },
);

export const timeRequestSchema = Type.Object(
  { type: Type.Literal('lamps.time'), id: Type.Integer({ minimum: 0 }) },
  { ...closed, description: 'Request from a node for the driver’s time.' },
);

export const processRequestSchema = Type.Object(
  { type: Type.Literal('lamps.process') },
  {
    ...closed,
    description:
      'Request for the process id and shutdown state of a running lamp driver. A new lamp driver sends this request at start-up if its socket is already in use.',
  },
);

export const statusRequestSchema = Type.Object(
  { type: Type.Literal('lamps.status') },
  {
    ...closed,
    description: 'Request for the status of the lamps and the driver. Sent by `greenwave metrics`.',
  },
);

const originSchema = (description: string) =>
  Type.Number({ minimum: -1e14, maximum: 1e14, description });

const bridgeSchema = Type.Object(
  {
    timelines: Type.Optional(
      recordOf(timelineSchema, {
        minProperties: 1,
        maxProperties: GROUPS_MAX,
        description:
          'Schedules that replace those of the sequence once its last green has ended. The driver checks them at that time, like a sequence.',
      }),
    ),
    originMs: Type.Optional(originSchema('Replaces the `originMs` of the fallback cycle.')),
  },
  {
    ...closed,
    description:
      'The way from the end of this sequence into the fallback cycle. The driver uses it only while a cycle is armed. Needs the feature `handover`.',
  },
);
/** What a lamp driver runs between a node's last sequence and the fallback cycle. */
export type Bridge = Static<typeof bridgeSchema>;

export const sequenceSchema = Type.Object(
  {
    type: Type.Literal('lamps.sequence'),
    intersection: idSchema,
    incarnation: incarnationSchema,
    counter: Type.Integer({
      minimum: 0,
      description:
        'Counter that increases with every lamp sequence that a node incarnation sends. The driver rejects a sequence whose counter is lower than that of an accepted sequence.',
    }),
    notAfterMs: Type.Number({
      description: 'Deadline: the driver rejects the sequence if it arrives after this time.',
    }),
    timelines: recordOf(timelineSchema, {
      minProperties: 1,
      maxProperties: GROUPS_MAX,
      description:
        'The schedule of lamp states for each signal group of the sending node. If no further `lamps.sequence` arrives, the lamps flash or follow the fallback cycle after the schedules end.',
    }),
    bridge: Type.Optional(bridgeSchema),
    resumes: Type.Optional(
      Type.Boolean({
        description:
          'True if the sequence continues from a `lamps.schedule`. Once the incarnation that armed the fallback cycle has missed a deadline, the driver accepts no other sequence from it. Needs the feature `handover`.',
      }),
    ),
  },
  { ...closed, description: 'Schedules the lamp states for the signal groups of one node.' },
);
export type LampsSequence = Static<typeof sequenceSchema>;

export const flashSchema = Type.Object(
  {
    type: Type.Literal('lamps.flash'),
    intersection: idSchema,
    incarnation: incarnationSchema,
    counter: Type.Integer({
      minimum: 0,
      description: 'Command counter. `lamps.flash` and `lamps.sequence` use the same counter.',
    }),
    lamps: Type.Enum(['amber', 'dark', 'red'], {
      description:
        '`red`: flashing red, shown until the other cabinets of a shared intersection have left normal operation. `amber`: yellow flash. In yellow flash, each signal group shows the lamp state configured in its `flash` field. Without that field, it flashes red.',
    }),
    untilMs: Type.Number({
      description:
        'Expiry time of the override on the driver’s clock, in milliseconds. After the override expires, the lamps revert to fail-safe flashing. The expiry time must be within the next five minutes, so the node must renew the override periodically.',
    }),
  },
  {
    ...closed,
    description:
      'Operator override that makes all lamps flash or go dark. Current greens first complete their minimum green, amber and red clearance. The next `lamps.sequence` ends the override. The response is `lamps.answer`.',
  },
);
export type LampsFlash = Static<typeof flashSchema>;

/** The range of cycle lengths that a driver accepts. */
export const FALLBACK_CYCLE_MS = { minimum: 1_000, maximum: 3_600_000 };

export const fallbackCycleSchema = Type.Object(
  {
    cycleMs: Type.Integer(FALLBACK_CYCLE_MS),
    originMs: Type.Optional(
      originSchema(
        'Any time on the driver’s clock at which the cycle starts. Default: that of the previous cycle, or 0.',
      ),
    ),
    timelines: recordOf(
      Type.Array(Type.Object({ lamp: lampSchema, untilMs: Type.Integer() }, closed), {
        minItems: 1,
        maxItems: TIMELINE_STEPS_MAX,
      }),
      {
        minProperties: 1,
        maxProperties: GROUPS_MAX,
        description:
          'The lamp states of every signal group, with end times since the start of the cycle. The last state ends at `cycleMs`, and need not be red.',
      },
    ),
  },
  closed,
);
/** A fixed-time cycle that a lamp driver repeats while its node is gone. */
export type FallbackCycle = Static<typeof fallbackCycleSchema>;

const fallbackSchema = Type.Object(
  {
    type: Type.Literal('lamps.fallback'),
    intersection: idSchema,
    incarnation: incarnationSchema,
    counter: Type.Integer({ minimum: 0, description: 'The counter of `lamps.sequence`.' }),
    cycle: Type.Optional(fallbackCycleSchema),
    continues: Type.Optional(
      Type.Boolean({
        description:
          'True if the node will continue from the running stage, so that a cycle that is playing keeps playing. Has no effect on a withdrawal. Needs the feature `handover`.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Arms the fallback cycle, or withdraws it if `cycle` is absent. Unless the node `continues`, a driver that is playing a cycle ends its greens, and waits in red for the node’s first sequence.',
  },
);
export type LampsFallback = Static<typeof fallbackSchema>;

const scheduleRequestSchema = Type.Object(
  { type: Type.Literal('lamps.schedule'), intersection: idSchema },
  {
    ...closed,
    description:
      'Request for the recent and the scheduled lamp states, from which a returning node continues. Needs the feature `handover`.',
  },
);

export const driverScheduleSchema = Type.Object(
  {
    nowMs: driverTimeSchema,
    timelines: recordOf(
      Type.Array(Type.Object({ lamp: lampSchema, untilMs: driverTimeSchema }, closed), {
        maxItems: TIMELINE_STEPS_MAX,
      }),
      {
        maxProperties: GROUPS_MAX,
        description:
          'For each signal group, the last lamp states with their actual end times, followed by the next scheduled ones. They need not end in red.',
      },
    ),
    isArmed: Type.Boolean({
      description: 'True if the fallback cycle is playing, or will follow these lamp states.',
    }),
  },
  {
    ...closed,
    description:
      'Absent unless the driver is in normal operation and has run a sequence or a cycle since its last start-up, flash or suspension.',
  },
);
/** What a lamp driver has shown recently, and what it will show without further commands. */
export type DriverSchedule = Static<typeof driverScheduleSchema>;

const scheduleSchema = Type.Object(
  {
    type: Type.Literal('lamps.schedule'),
    intersection: idSchema,
    schedule: Type.Optional(driverScheduleSchema),
  },
  { ...closed, description: 'Response to a node’s `lamps.schedule` request.' },
);

const armedSchema = Type.Object(
  {
    type: Type.Literal('lamps.armed'),
    intersection: idSchema,
    refused: Type.Optional(Type.String({ description: 'Reason why the cycle was rejected.' })),
  },
  { ...closed, description: 'Response to a `lamps.fallback` that has a cycle.' },
);

const latchSchema = Type.Object(
  { type: Type.Literal('lamps.latch'), intersection: idSchema },
  {
    ...closed,
    description:
      'Request from a technician to end every green and then flash until `lamps.clear`. The response is `lamps.status`.',
  },
);

export const leaveSchema = Type.Object(
  {
    type: Type.Literal('lamps.leave'),
    intersection: idSchema,
    incarnation: incarnationSchema,
  },
  {
    ...closed,
    description:
      'Notifies the driver that a node is shutting down gracefully. The driver completes the node’s accepted lamp sequence and accepts no further sequences from it.',
  },
);

export const inputSchema = Type.Object(
  {
    type: Type.Literal('lamps.input'),
    intersection: idSchema,
    input: Type.Enum(['preempt', 'call'], {
      description:
        '`preempt`: a preemption input, for example from a fire station. `call`: a pedestrian call.',
    }),
    group: Type.String({ minLength: 1, maxLength: 200 }),
    active: Type.Boolean(),
    forMs: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 3_600_000,
        description:
          'Duration after which a preemption ends unless it is cleared earlier, in milliseconds.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Reports a change of a cabinet input. The cabinet hardware sends the change to the driver, which forwards it to every connected node. A client that sends an input change is also subscribed to `lamps.showing`.',
  },
);
export type LampsInput = Static<typeof inputSchema>;

export const watchSchema = Type.Object(
  { type: Type.Literal('lamps.watch'), intersection: idSchema },
  {
    ...closed,
    description:
      'Subscribes the sender to lamp changes (`lamps.showing`). The subscription is intended for read-only clients other than nodes.',
  },
);

export const enteredSchema = Type.Object(
  {
    type: Type.Literal('lamps.entered'),
    intersection: idSchema,
    digest: Type.String({
      description:
        'Digest of the driver’s intersection configuration. The node compares this digest with the digest of its own configuration.',
    }),
    nowMs: driverTimeSchema,
    last: Type.Optional(lastSequenceSchema),
  },
  { ...closed, description: 'Response to `lamps.enter`.' },
);
export type LampsEntered = Static<typeof enteredSchema>;

export const featuresSchema = Type.Object(
  {
    type: Type.Literal('lamps.features'),
    intersection: idSchema,
    features: Type.Array(Type.String({ maxLength: 64 }), {
      maxItems: 256,
      description: `The displays, timing rules and commands that the driver supports: ${[...DRIVER_FEATURES, ...DRIVER_COMMANDS].map((name) => `\`${name}\``).join(', ')}. A driver that switches real lamps adds \`${REAL_LAMPS}\`, with \`${HAS_RUN}\` if a node has ever commanded them, or \`${UNREAD}\` while it does not know. A node ignores other names.`,
    }),
    storeVersion: Type.Optional(storeVersionSchema),
  },
  { description: 'Response to a node’s `lamps.features` request.' },
);

export const timeSchema = Type.Object(
  { type: Type.Literal('lamps.time'), id: Type.Integer(), nowMs: driverTimeSchema },
  { ...closed, description: 'Response to a node’s `lamps.time` request.' },
);

export const processSchema = Type.Object(
  {
    type: Type.Literal('lamps.process'),
    pid: Type.Integer({ description: 'Process id of the driver, in its own PID namespace.' }),
    isEnding: Type.Boolean({
      description:
        'True if the driver is shutting down: it accepts no more commands and exits once the lamps are red.',
    }),
  },
  { ...closed, description: 'Response to `lamps.process`.' },
);

/** Operating modes of a lamp driver. See `docs/connect/lamps.md`. */
export const DRIVER_MODES = ['steady', 'flashing', 'latched', 'ending', 'ended'] as const;
export type DriverMode = (typeof DRIVER_MODES)[number];

export const statusSchema = Type.Object(
  {
    type: Type.Literal('lamps.status'),
    process: processMetricsSchema,
    intersections: Type.Array(
      Type.Object({
        intersection: idSchema,
        mode: Type.Enum(DRIVER_MODES, {
          description:
            'Operating mode of the lamp driver. `steady`: the lamps follow the commands from a node. `flashing`: the lamps flash because the driver has no command to execute. `latched`: a fault occurred, and the lamps show their `latchDisplay` until an operator clears the fault.',
        }),
        reason: Type.Optional(
          Type.String({ description: 'The fault that latched the driver in flashing mode.' }),
        ),
        fallback: Type.Optional(
          Type.Enum(['armed', 'playing'], {
            description: 'State of the fallback cycle. Absent if the driver has none.',
          }),
        ),
        hasNode: Type.Optional(
          Type.Boolean({ description: 'True if a node of the intersection is connected.' }),
        ),
        ordered: Type.Optional(
          Type.Enum(['amber', 'dark', 'red'], {
            description: 'The lamp state that an operator override has set with `lamps.flash`.',
          }),
        ),
      }),
    ),
  },
  { description: 'Response to `lamps.status`.' },
);
export type LampsStatus = Static<typeof statusSchema>;

export const answerSchema = Type.Object(
  {
    type: Type.Literal('lamps.answer'),
    intersection: idSchema,
    incarnation: incarnationSchema,
    counter: Type.Integer(),
    refused: Type.Optional(
      Type.String({
        description: `Reason why the lamp sequence was rejected. A rejected sequence does not affect the lamps. The reason starts with \`${LATCHED_PREFIX}\` if the driver is latched.`,
      }),
    ),
    last: Type.Optional(lastSequenceSchema),
  },
  { ...closed, description: 'Response to `lamps.sequence` and `lamps.flash`.' },
);
export type LampsAnswer = Static<typeof answerSchema>;

export const showingSchema = Type.Object(
  {
    type: Type.Literal('lamps.showing'),
    intersection: idSchema,
    t: Type.Number({
      description: 'Time of the change, in milliseconds since the Unix epoch. Informational only.',
    }),
    nowMs: driverTimeSchema,
    lamps: lampsSchema,
    byOrder: Type.Optional(
      Type.Boolean({
        description: 'True if the lamps are flashing or dark because of an operator override.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Reports the current lamp states. The driver sends this message after `lamps.enter` and on every lamp change.',
  },
);
export type LampsShowing = Static<typeof showingSchema>;

export const refusedSchema = Type.Object(
  { type: Type.Literal('lamps.refused'), reason: Type.String() },
  {
    ...closed,
    description: 'Error response to a message that is invalid or not allowed in the current state.',
  },
);

export const fromNodeSchema = Type.Union([
  enterSchema,
  featuresRequestSchema,
  loadSchema,
  timeRequestSchema,
  processRequestSchema,
  statusRequestSchema,
  sequenceSchema,
  flashSchema,
  fallbackSchema,
  scheduleRequestSchema,
  latchSchema,
  leaveSchema,
  clearSchema,
  keysSchema,
  storeVersionLineSchema,
  inputSchema,
  watchSchema,
]);
export const fromDriverSchema = Type.Union([
  proveSchema,
  enteredSchema,
  featuresSchema,
  loadingSchema,
  timeSchema,
  processSchema,
  statusSchema,
  answerSchema,
  armedSchema,
  scheduleSchema,
  showingSchema,
  clearedSchema,
  keysReceivedSchema,
  keysStoredSchema,
  refusedSchema,
  inputSchema,
]);
/** The messages that a node or an operator may send to a lamp driver, one per line. */
export type LineFromNode = Static<typeof fromNodeSchema>;
/** The messages that a lamp driver may send to a node, one per line. */
export type LineFromDriver = Static<typeof fromDriverSchema>;

const fromNodeValidator = schemaCheck(fromNodeSchema);
const fromDriverValidator = schemaCheck(fromDriverSchema);

/** Parses a line from a node. Returns undefined if the line is invalid, and never throws. */
export const parseLineFromNode = (text: string): LineFromNode | undefined => {
  const value = tryParseJson(text);
  return fromNodeValidator.isValid(value) ? value : undefined;
};

/** Parses a line from a driver. Returns undefined if the line is invalid, and never throws. */
export const parseLineFromDriver = (text: string): LineFromDriver | undefined => {
  const value = tryParseJson(text);
  return fromDriverValidator.isValid(value) ? value : undefined;
};

/** Serialises a message as one line, including the trailing newline. */
export const serialiseLampLine = (message: LineFromNode | LineFromDriver): string =>
  `${JSON.stringify(message)}\n`;
