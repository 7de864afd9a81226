/**
 * The protocol between a node and a lamp driver: one JSON object a line, over a Unix socket or TCP
 * on loopback.
 *
 * A node sends timelines: for each signal group a list of lamps and instants that ends in red. It
 * never sends "show this now", because a line that arrives late, or from a node that has died, must
 * do no harm. All instants are on the driver's monotonic clock, which a node learns through
 * `lamps.time`.
 *
 * Rejected: a list of states of the whole intersection, because a shared intersection has several
 * nodes.
 */
import { GROUPS_MAX, idSchema } from '../district/district.ts';
import { processFiguresSchema } from '../host-status.ts';
import { recordOf, type Static, Type } from '../schema.ts';
import { schemaCheck } from '../schema-check.ts';
import { lampSchema } from './lamp.ts';
import { LATCHED_PREFIX } from './latch-refusal.ts';

/** The most bytes of one line, in either direction. */
export const LAMP_LINE_BYTES_MAX = 65_536;
/** The most steps in the timeline of one group. */
export const TIMELINE_STEPS_MAX = 64;

const closed = { additionalProperties: false };

export const clearSchema = Type.Object(
  {
    type: Type.Literal('lamps.clear'),
    intersection: idSchema,
    proof: Type.Optional(
      Type.String({
        maxLength: 128,
        description: 'The operator’s signature of the number in `lamps.prove`: Ed25519, base64url.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Asks to clear a latch. Only an operator who has inspected the intersection sends this, never a node.',
  },
);
export type LampsClear = Static<typeof clearSchema>;

/**
 * The text that an operator signs to clear a latch. Where operators have a key, the driver draws a
 * random number for each attempt.
 */
export const clearWord = (intersection: string, nonce: string): string =>
  `lamps.clear ${nonce} ${intersection}`;

export const proveSchema = Type.Object(
  {
    type: Type.Literal('lamps.prove'),
    intersection: idSchema,
    nonce: Type.String({
      maxLength: 64,
      description: 'A new random number, valid for one attempt.',
    }),
  },
  {
    ...closed,
    description:
      'Answers `lamps.clear` where operators have a key: the operator has to sign the number and ask again.',
  },
);

export const clearedSchema = Type.Object(
  {
    type: Type.Literal('lamps.cleared'),
    intersection: idSchema,
    reason: Type.Optional(
      Type.String({ description: 'Why the intersection was latched. Absent if it was not.' }),
    ),
    refused: Type.Optional(Type.String({ description: 'Why the latch was not cleared.' })),
  },
  { ...closed, description: 'Answers `lamps.clear`.' },
);

const nodeSchema = Type.String({ minLength: 1, maxLength: 64 });
const instantSchema = Type.Number({
  description: 'Time on the monotonic clock of the driver. In milliseconds.',
});
const incarnationSchema = Type.Integer({
  minimum: 0,
  description: 'Incarnation of the node. A higher one is later.',
});
const lifeSchema = Type.Object(
  { incarnation: incarnationSchema, counter: Type.Integer({ minimum: 0 }) },
  {
    ...closed,
    description:
      'The last sequence that was accepted from this node, in any incarnation. Only later ones are accepted. A node with a lower incarnation has to restart with a higher one.',
  },
);
const lampsSchema = recordOf(lampSchema, {
  description: 'What each signal group of the intersection shows.',
});

export const timelineSchema = Type.Array(
  Type.Object({ lamp: lampSchema, untilMs: instantSchema }, closed),
  {
    minItems: 1,
    maxItems: TIMELINE_STEPS_MAX,
    description:
      'Successive lamps, each with the time at which it ends. The last lamp is red. Steps that are already over may be left out.',
  },
);
export type Timeline = Static<typeof timelineSchema>;
/** Timelines by signal group id. */
export type Timelines = Record<string, Timeline>;

export const enterSchema = Type.Object(
  {
    type: Type.Literal('lamps.enter'),
    node: nodeSchema,
    intersection: idSchema,
    incarnation: incarnationSchema,
  },
  { ...closed, description: 'A node introduces itself as serving this intersection.' },
);
export type LampsEnter = Static<typeof enterSchema>;

export const askTimeSchema = Type.Object(
  { type: Type.Literal('lamps.time'), id: Type.Integer({ minimum: 0 }) },
  { ...closed, description: 'A node asks for the driver’s time.' },
);

export const askProcessSchema = Type.Object(
  { type: Type.Literal('lamps.process') },
  {
    ...closed,
    description:
      'Asks which process drives the lamps. A lamp driver that finds the socket taken sends this.',
  },
);

export const askStatusSchema = Type.Object(
  { type: Type.Literal('lamps.status') },
  {
    ...closed,
    description: 'Asks how the lamps and their driver are. `greenwave metrics` sends it.',
  },
);

export const sequenceSchema = Type.Object(
  {
    type: Type.Literal('lamps.sequence'),
    intersection: idSchema,
    incarnation: incarnationSchema,
    counter: Type.Integer({
      minimum: 0,
      description:
        'Grows with every sequence of one incarnation. A sequence with a lower value is rejected.',
    }),
    notAfterMs: Type.Number({ description: 'The sequence is rejected after this time.' }),
    timelines: recordOf(timelineSchema, {
      minProperties: 1,
      maxProperties: GROUPS_MAX,
      description:
        'One timeline for each signal group of the sending node. If nothing follows, the lamps flash after the end.',
    }),
  },
  { ...closed, description: 'What the signal groups of one node will show.' },
);
export type LampsSequence = Static<typeof sequenceSchema>;

export const flashSchema = Type.Object(
  {
    type: Type.Literal('lamps.flash'),
    intersection: idSchema,
    incarnation: incarnationSchema,
    counter: Type.Integer({ minimum: 0, description: 'As in `lamps.sequence`.' }),
    lamps: Type.Enum(['amber', 'dark', 'red'], {
      description:
        '`red`: flashing red, until the other cabinets of the intersection are ready. `amber`: yellow flash. Groups show what the description says of flashing; if it says it of none, vehicles flash amber and pedestrian signals are dark.',
    }),
    untilMs: Type.Number({
      description:
        'Afterwards the lamps flash as without a command. At most five minutes ahead: the node repeats the line. In milliseconds on the driver’s clock.',
    }),
  },
  {
    ...closed,
    description:
      'By order of people, all lamps flash or are dark. Greens end first, with their minimum, amber and clearance. The next `lamps.sequence` ends it. Answered like that one.',
  },
);
export type LampsFlash = Static<typeof flashSchema>;

export const leaveSchema = Type.Object(
  {
    type: Type.Literal('lamps.leave'),
    intersection: idSchema,
    incarnation: incarnationSchema,
  },
  {
    ...closed,
    description:
      'A clean stop. The accepted sequence continues to its end, and no further one is accepted.',
  },
);

export const inputSchema = Type.Object(
  {
    type: Type.Literal('lamps.input'),
    intersection: idSchema,
    input: Type.Enum(['preempt', 'call'], {
      description: '`preempt`: a preemption, such as rail or fire. `call`: a pedestrian call.',
    }),
    group: Type.String({ minLength: 1, maxLength: 200 }),
    active: Type.Boolean(),
    forMs: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 3_600_000,
        description:
          'A preemption ends after this time if it is not cleared before. In milliseconds.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'An input of the cabinet. The cabinet’s hardware sends it to the driver, which passes it on to every connected node. The sender gets `lamps.showing` from then on.',
  },
);
export type LampsInput = Static<typeof inputSchema>;

export const watchSchema = Type.Object(
  { type: Type.Literal('lamps.watch'), intersection: idSchema },
  {
    ...closed,
    description:
      'The sender gets `lamps.showing` from now on. For programs beside the nodes, which change nothing.',
  },
);

export const enteredSchema = Type.Object(
  {
    type: Type.Literal('lamps.entered'),
    intersection: idSchema,
    digest: Type.String({
      description:
        'Digest of the driver’s description of the intersection. The node compares it with its own.',
    }),
    nowMs: instantSchema,
    last: Type.Optional(lifeSchema),
  },
  { ...closed, description: 'Answers `lamps.enter`.' },
);
export type LampsEntered = Static<typeof enteredSchema>;

export const timeSchema = Type.Object(
  { type: Type.Literal('lamps.time'), id: Type.Integer(), nowMs: instantSchema },
  { ...closed, description: 'Answers `lamps.time` of a node.' },
);

export const processSchema = Type.Object(
  {
    type: Type.Literal('lamps.process'),
    pid: Type.Integer({ description: 'The process id of the driver, as the driver sees it.' }),
    isEnding: Type.Boolean({
      description: 'Whether it accepts nothing more and ends as soon as the lamps are red.',
    }),
  },
  { ...closed, description: 'Answers `lamps.process`.' },
);

/** What a driver does: see `docs/lamp-driver.md`. */
export const DRIVER_MODES = ['steady', 'flashing', 'latched', 'ending', 'ended'] as const;
export type DriverMode = (typeof DRIVER_MODES)[number];

export const statusSchema = Type.Object(
  {
    type: Type.Literal('lamps.status'),
    process: processFiguresSchema,
    intersections: Type.Array(
      Type.Object({
        intersection: idSchema,
        mode: Type.Enum(DRIVER_MODES, {
          description:
            '`steady`: it follows commands. `flashing`: it has none. `latched`: it flashes red after a fault, until an operator clears that.',
        }),
        reason: Type.Optional(Type.String({ description: 'Why it is latched.' })),
        ordered: Type.Optional(
          Type.Enum(['amber', 'dark', 'red'], {
            description: 'What is shown by order of people, as in `lamps.flash`.',
          }),
        ),
      }),
    ),
  },
  { description: 'Answers `lamps.status`.' },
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
        description: `Why the sequence was rejected. The lamps continue as before. Starts with \`${LATCHED_PREFIX}\` if the driver is latched.`,
      }),
    ),
    last: Type.Optional(lifeSchema),
  },
  { ...closed, description: 'Answers `lamps.sequence`.' },
);
export type LampsAnswer = Static<typeof answerSchema>;

export const showingSchema = Type.Object(
  {
    type: Type.Literal('lamps.showing'),
    intersection: idSchema,
    t: Type.Number({
      description: 'Time of the change, for people. In milliseconds since the Unix epoch.',
    }),
    nowMs: instantSchema,
    lamps: lampsSchema,
    byOrder: Type.Optional(
      Type.Boolean({ description: 'Whether they flash or are dark because people ordered it.' }),
    ),
  },
  { ...closed, description: 'What the lamps show. Sent after `lamps.enter` and at every change.' },
);
export type LampsShowing = Static<typeof showingSchema>;

export const refusedSchema = Type.Object(
  { type: Type.Literal('lamps.refused'), reason: Type.String() },
  { ...closed, description: 'Answers a line that is invalid or not allowed at this point.' },
);

export const fromNodeSchema = Type.Union([
  enterSchema,
  askTimeSchema,
  askProcessSchema,
  askStatusSchema,
  sequenceSchema,
  flashSchema,
  leaveSchema,
  clearSchema,
  inputSchema,
  watchSchema,
]);
export const fromDriverSchema = Type.Union([
  proveSchema,
  enteredSchema,
  timeSchema,
  processSchema,
  statusSchema,
  answerSchema,
  showingSchema,
  clearedSchema,
  refusedSchema,
  inputSchema,
]);
/** Lines that a node or an operator may send to a driver. */
export type LineFromNode = Static<typeof fromNodeSchema>;
/** Lines that a driver may send to a node. */
export type LineFromDriver = Static<typeof fromDriverSchema>;

const fromNode = schemaCheck(fromNodeSchema);
const fromDriver = schemaCheck(fromDriverSchema);

/** Parses a node's line; undefined when it is invalid. Never throws. */
export const readLineFromNode = (text: string): LineFromNode | undefined => {
  const value = parse(text);
  return fromNode.isValid(value) ? value : undefined;
};

/** Parses a driver's line; undefined when it is invalid. Never throws. */
export const readLineFromDriver = (text: string): LineFromDriver | undefined => {
  const value = parse(text);
  return fromDriver.isValid(value) ? value : undefined;
};

/** The text of a line, with its newline. */
export const lineOf = (said: LineFromNode | LineFromDriver): string => `${JSON.stringify(said)}\n`;

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
