/**
 * The schema of the district file: the intersections with their signal groups and conflicts, the
 * links between them, and the cluster configuration. The schema is public: editors use
 * `protocol/schema/district.json` for completion and validation of files that refer to it.
 */

import { idSchema, NAME_PATTERN } from '../cluster/id.ts';
import { discoverySchema, timingSchema } from '../cluster/timing.ts';
import { extendSchema, partialSchema, recordOf, type Static, Type } from '../schema.ts';
import { laneSchema, numberedLaneSchema, numberField } from './lane.ts';
import { INTERSECTION_NUMBER_MAX } from './number-limits.ts';
import { holidaysField, numberedPlanSchema } from './plan.ts';
import { configuredTimetableSchema } from './plan-timetable.ts';

export const CONTROLS = ['fixed', 'actuated', 'coordinated', 'adaptive'] as const;
export type Control = (typeof CONTROLS)[number];

export const WEIGHINGS = ['vehicles', 'people'] as const;
export type Weighing = (typeof WEIGHINGS)[number];

export const DRIVING_SIDES = ['left', 'right'] as const;
export type DrivingSide = (typeof DRIVING_SIDES)[number];

export const INTERSECTIONS_MAX = 1000;
/**
 * Maximum number of intersections in a city file, which `greenwave split` divides into districts.
 */
export const CITY_INTERSECTIONS_MAX = 20_000;
export const GROUPS_MAX = 64;
export const STAGES_MAX = 32;
/** Maximum number of signal group pairs in a list such as an intersection's conflict list. */
const PAIRS_MAX = GROUPS_MAX * GROUPS_MAX;
export const PROGRAMS_MAX = 64;
export const LINKS_MAX = 10_000;
export const INTERSECTION_LINKS_MAX = 64;
export const PLANS_MAX = 100;
/** Maximum number of movements per signal group. */
export const MOVEMENTS_MAX = 200;
export const LANES_MAX = 128;

/** The id of an intersection or a signal group in a message. */
export const entityId = Type.String({ maxLength: 200 });

const nodeSchema = (description?: string) =>
  Type.String({
    minLength: 1,
    maxLength: 64,
    pattern: NAME_PATTERN,
    ...(description !== undefined && { description }),
  });

const seconds = (description: string) =>
  Type.Number({ exclusiveMinimum: 0, maximum: 600, description: `${description}, in seconds.` });

/** Signal heads for pedestrians. They differ in how they display the clearance interval. */
export const PEDESTRIAN_HEADS = ['flashingGreen', 'flashingDontWalk', 'steadyRed'] as const;

const rank = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum: 99, description }));

const display = (description: string) =>
  Type.Optional(Type.Enum(['red', 'amber', 'dark'], { description }));

const flashSequenceSchema = Type.Object(
  {
    entryRedS: Type.Number({
      minimum: 0,
      maximum: 10,
      description:
        'Minimum all-red before flash or dark, in seconds. Every clearance is also completed. A latch does not wait.',
    }),
    exitAmberS: Type.Number({
      exclusiveMinimum: 0,
      maximum: 10,
      description:
        'Steady amber after flashing amber, and after dark unless the signal group’s `flash` is red, in seconds. The longest `amberS` of a vehicle signal applies if it is longer.',
    }),
    exitRedS: Type.Number({
      minimum: 0,
      maximum: 15,
      description:
        'Minimum all-red after start-up, flash or dark, in seconds. The longest intergreen applies if it is longer.',
    }),
    startUpFlashS: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 60,
        description:
          'Minimum time for which a starting lamp driver shows `faultDisplay`, in seconds. By default, and at a shared intersection, it starts with all-red.',
      }),
    ),
  },
  {
    additionalProperties: false,
    title: 'Flash sequence',
    description:
      'The sequences into and out of flash and dark. Without this field, flash and dark change directly to red.',
  },
);

export const groupSchema = Type.Object(
  {
    id: idSchema,
    kind: Type.Enum(['vehicle', 'pedestrian', 'bicycle', 'transit'], {
      description: 'Type of road user that the signal group controls.',
    }),
    minGreenS: seconds(
      'Minimum green (for pedestrians, the walk interval), counted from the signal group’s own start',
    ),
    maxGreenS: seconds('Maximum green time while there is demand for another stage'),
    assumedMaxGreenS: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 600,
        description:
          'The value that an import assumed for `maxGreenS` because its source states no limit or inhibits it, in seconds. While the two are equal, adaptive control may exceed `maxGreenS`. To make `maxGreenS` a limit, change it or remove this field.',
      }),
    ),
    amberS: seconds('Duration of amber (for pedestrians, the clearance interval)'),
    permissiveAmberS: Type.Optional(
      seconds('Duration of amber after a permissive green (needed only if longer than `amberS`)'),
    ),
    redClearanceS: Type.Number({
      minimum: 0,
      maximum: 60,
      description:
        'Red clearance (for pedestrians, the buffer): the time from the end of amber until a conflicting group may start, in seconds. An entry in `intergreensS` takes precedence.',
    }),
    redAmberS: Type.Optional(
      Type.Number({
        minimum: 0,
        maximum: 10,
        description: 'Duration of red-amber before green, in seconds, for countries that use it.',
      }),
    ),
    minRedS: Type.Optional(
      Type.Number({
        minimum: 0.25,
        maximum: 60,
        description:
          'Minimum red (red revert) before the signal group returns to red-amber or green, in seconds. Default: 1.',
      }),
    ),
    flashingGreenS: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 10,
        description:
          'Duration of flashing green before amber, in seconds, for countries that use it. Flashing green is the last part of the green and counts towards the minimum green.',
      }),
    ),
    passageS: Type.Optional(
      Type.Number({
        minimum: 0,
        maximum: 30,
        description:
          'Passage time (vehicle extension), in seconds. An actuated green gaps out when no loop was occupied and no vehicle arrives within this time. Default: 3, but 1 after a loop if all lanes have advance loops.',
      }),
    ),
    head: Type.Optional(
      Type.Enum([...PEDESTRIAN_HEADS, 'flashingYellowArrow', 'fiveSection'], {
        description:
          'Type of signal head. A pedestrian head displays the clearance interval as `flashingGreen` (the default), `flashingDontWalk` (United States) or `steadyRed` (Germany). A `flashingYellowArrow` head displays the permissive green of a turn on a bulb of its own, so the turn can continue while the adjacent through signal is red. A `fiveSection` head displays the protected turn with a green and an amber arrow, and repeats the circular bulbs of the adjacent through signal.',
      }),
    ),
    leadingIntervalS: Type.Optional(
      Type.Number({
        minimum: 0,
        maximum: 30,
        description:
          'Leading pedestrian interval: the time from the start of walk until a turn that yields to this crossing may start, in seconds. Default: 0 (walk starts no later than the turn).',
      }),
    ),
    restInWalk: Type.Optional(
      Type.Boolean({
        description:
          'If true, walk continues until the stage is about to end. If false, walk ends after `minGreenS` whenever sensors determine the end of the stage. Default: the intersection’s `pedestrianPriority`.',
      }),
    ),
    crossingLengthM: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 200,
        description:
          'Length of a pedestrian crossing, in metres. Used only to check that the pedestrian clearance is plausible.',
      }),
    ),
    speedMps: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 70,
        description:
          'Approach speed, in metres per second. Used to check that the amber is plausible, and to find the roads whose dilemma zone the controller protects. Default: the speed limit of the signal group’s lanes.',
      }),
    ),
    skipWhenEmpty: Type.Optional(
      Type.Boolean({
        description:
          'If true, the waiting limit (`maxWaitS`) applies only while a vehicle is detected or there are no working sensors. By default, the signal group gets its minimum green at the limit even if none is, and even if the plan or program omits the group. Unlike `skipWithoutCall`, this also skips a group whose detector is dead without an alarm.',
      }),
    ),
    skipWithoutCall: Type.Optional(
      Type.Boolean({
        description:
          'If true, the signal group is skipped while no vehicle is detected, as long as its detectors are known to work. The waiting limit (`maxWaitS`) still serves it while a lane has no detector, or one that has failed, has seen nothing yet, or has been silent for half an hour. `recall`, `onCall` and `skipWhenEmpty` take precedence.',
      }),
    ),
    singleEntry: Type.Optional(
      Type.Boolean({
        description:
          'If true, the signal group does not start without a call beside a phase of another ring (dual entry off). This needs a stage in which its ring is idle, or runs another phase.',
      }),
    ),
    preemptRanks: Type.Optional(
      Type.Object(
        {
          local: rank('Rank of the cabinet’s preemption contact. Default: 10.'),
          remote: rank('Rank of a preemption that arrives over the network. Default: 20.'),
        },
        {
          additionalProperties: false,
          description:
            'Ranks of the preemptions for this signal group. A lower number interrupts a higher one. Equal ranks are served in order of arrival.',
        },
      ),
    ),
    onCall: Type.Optional(
      Type.Boolean({
        description:
          'If true, the signal group stays red until it receives a call, for example from a push button. The green intervals of a fixed-time program are shown regardless of calls. By default, the signal group is served in every cycle.',
      }),
    ),
    recall: Type.Optional(
      Type.Enum(['minimum', 'maximum'], {
        description:
          'Recall mode under sensor-based control. `minimum`: the signal group is always served as if traffic were waiting (pedestrian recall for a crossing). `maximum`: the signal group is always served, and its green runs to the maximum instead of gapping out while other signal groups wait. Adaptive control treats `maximum` recall as `minimum` recall.',
      }),
    ),
    flash: display(
      'Display during a flash order: flashing red, flashing amber or dark. Default: red.',
    ),
    faultDisplay: display(
      'Display while the lamp driver has no commands. A shared intersection always flashes red. Default: `flash`, or else red.',
    ),
    latchDisplay: display(
      'Display while the lamp driver is latched after a lamp fault. A shared intersection always flashes red. Default: red.',
    ),
    movements: Type.Optional(
      Type.Array(
        Type.Object(
          {
            link: Type.Integer({
              minimum: 0,
              description: 'Link index of the movement in the SUMO traffic light program.',
            }),
            from: Type.String({
              maxLength: 200,
              description: 'Lane or edge where the movement starts.',
            }),
            to: Type.String({
              maxLength: 200,
              description: 'Lane or edge where the movement ends.',
            }),
            direction: Type.Optional(
              Type.String({
                description: 'Direction in SUMO: s (straight), l, r, L, R (turns), t (U-turn).',
              }),
            ),
            stopThenTurn: Type.Optional(
              Type.Boolean({
                description: 'True if vehicles may turn on red after stopping (`s` in SUMO).',
              }),
            ),
          },
          { additionalProperties: false },
        ),
        {
          maxItems: MOVEMENTS_MAX,
          description:
            'Traffic movements that the signal group controls. They are the geometry from which unlisted conflicts are found.',
        },
      ),
    ),
  },
  { additionalProperties: false, title: 'Signal group' },
);
/**
 * A signal group: a set of lamps that always show the same indication, with its minimum green,
 * amber and red clearance times in seconds.
 */
export type Group = Static<typeof groupSchema>;

export const stageSchema = Type.Object(
  {
    id: idSchema,
    green: Type.Array(idSchema, {
      maxItems: GROUPS_MAX,
      description: 'Signal groups with a protected green.',
    }),
    permissive: Type.Optional(
      Type.Array(idSchema, {
        maxItems: GROUPS_MAX,
        description:
          'Signal groups with a permissive green, on which traffic must yield (filter turn).',
      }),
    ),
  },
  { additionalProperties: false, title: 'Stage' },
);
/**
 * A stage: a set of signal groups that are green at the same time, either protected (`green`) or
 * `permissive`.
 */
export type Stage = Static<typeof stageSchema>;

const pair = (first: string, second: string) =>
  Type.Tuple([idSchema, idSchema], { description: `[${first}, ${second}]` });

/** Maximum number of greens per signal group and cycle. */
const GREENS_MAX = 64;
const CYCLE_S_MAX = 3600;

export const greenSchema = Type.Object(
  {
    fromS: Type.Number({
      minimum: 0,
      maximum: CYCLE_S_MAX,
      description: 'Start of the green, in seconds from the start of the program.',
    }),
    untilS: Type.Number({
      exclusiveMinimum: 0,
      maximum: 2 * CYCLE_S_MAX,
      description:
        'End of the green (start of amber), in seconds. Greater than `cycleS` if the green continues into the next cycle.',
    }),
    permissive: Type.Optional(
      Type.Boolean({ description: 'True if traffic must yield during this green.' }),
    ),
    amberS: Type.Optional(
      seconds(
        'Duration of the amber after this green (needed only if longer than the signal group’s `amberS`)',
      ),
    ),
  },
  { additionalProperties: false, title: 'Green' },
);

export const cycleGreensSchema = Type.Object(
  {
    cycleS: Type.Number({
      exclusiveMinimum: 0,
      maximum: CYCLE_S_MAX,
      description: 'Cycle length, in seconds.',
    }),
    greens: recordOf(Type.Array(greenSchema, { minItems: 1, maxItems: GREENS_MAX }), {
      description:
        'The green intervals of each signal group. Two adjacent intervals form one continuous green that is partly protected and partly permissive. A crossing without intervals holds the parallel green if it is called or on recall. Any other signal group without intervals gets green only at the waiting limit.',
    }),
  },
  {
    additionalProperties: false,
    title: 'Green intervals',
    description:
      'The green intervals of each signal group in a fixed-time program. Under `fixed` control, the lamps follow these intervals exactly. A program without them runs the stages in its `steps` field.',
  },
);
/** The green times of each signal group within a cycle, in seconds. */
export type CycleGreens = Static<typeof cycleGreensSchema>;

export const programSchema = Type.Object(
  {
    id: idSchema,
    offsetS: Type.Number({
      description: 'Offset of the program’s start within the cycle, in seconds.',
    }),
    steps: Type.Array(
      Type.Object(
        {
          stage: idSchema,
          greenS: seconds('Green time of the stage'),
          splitS: Type.Optional(
            seconds('Split: the time from the start of this green to the start of the next'),
          ),
        },
        { additionalProperties: false },
      ),
      {
        minItems: 1,
        maxItems: STAGES_MAX,
        description: 'The stages in the order in which they run.',
      },
    ),
    timetable: Type.Optional(cycleGreensSchema),
    actuated: Type.Optional(
      Type.Boolean({
        description:
          'True if detectors varied the greens of this program, so that its times are only nominal. Adaptive control does not fall back to it because few vehicles are detected. A `coordinated` intersection runs actuated control until a configured or operator plan gives it other times.',
      }),
    ),
  },
  {
    additionalProperties: false,
    title: 'Program',
    description: 'A fixed-time signal program that was imported with the road network.',
  },
);
export type Program = Static<typeof programSchema>;

const lanesOptions = {
  maxItems: LANES_MAX,
  description: 'Lanes with sensors. Omitted lane properties default to typical urban values.',
};

export const intersectionSchema = Type.Object(
  {
    id: idSchema,
    node: Type.Optional(nodeSchema('The node that serves the whole intersection.')),
    nodes: Type.Optional(
      recordOf(nodeSchema(), {
        description: 'The node that serves each signal group of a shared intersection.',
      }),
    ),
    position: Type.Tuple([Type.Number(), Type.Number()], {
      description: 'Position as [x, y], in metres.',
    }),
    groups: Type.Array(groupSchema, { minItems: 1, maxItems: GROUPS_MAX }),
    conflicts: Type.Array(pair('group', 'group'), {
      maxItems: PAIRS_MAX,
      description: 'Pairs of signal groups that must never be green together.',
    }),
    yields: Type.Array(pair('group', 'to'), {
      maxItems: PAIRS_MAX,
      description:
        'Pairs of signal groups in which the first yields to the second. The two may be green together only if the first has a permissive green.',
    }),
    intergreensS: Type.Optional(
      recordOf(recordOf(Type.Number({ minimum: 0, maximum: 660 })), {
        description:
          'Intergreen matrix, by ending and then by starting signal group: the time from the end of green (for pedestrians, of walk) to the start of a conflicting green, in seconds. It includes amber and red-amber. Default for each pair: `amberS` + `redClearanceS` of the ending group + `redAmberS` of the starting group.',
      }),
    ),
    opposing: Type.Optional(
      Type.Array(pair('turn', 'oncoming'), {
        maxItems: PAIRS_MAX,
        description:
          'The pairs of `yields` in which a turn crosses oncoming vehicles, or enters the same street as the oncoming near-side turn. The permissive green of the turn must not end while the oncoming green continues (yellow trap). Default: derived from `yields` and `movements`. The controller also guards every other pair that `movements` show.',
      }),
    ),
    yellowTraps: Type.Optional(
      Type.Array(pair('turn', 'oncoming'), {
        maxItems: PAIRS_MAX,
        description:
          'The pairs of `opposing` for which the configured stage order or program contains a yellow trap that is accepted. Each causes a warning.',
      }),
    ),
    flashYields: Type.Optional(
      Type.Array(pair('group', 'group'), {
        maxItems: PAIRS_MAX,
        description:
          'Pairs of `conflicts` that may flash amber together, because one yields by the rules of the road, as between the two directions of one road. Pairs of `yields` always may.',
      }),
    ),
    flashSequence: Type.Optional(flashSequenceSchema),
    stageAfterFlash: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 200,
        description:
          'Id of the stage in `stages` that gets the first green after start-up, flash or dark, also under a plan. In the United States, this is the major street’s through green. Preemption and manual control take precedence, and a shared intersection ignores the field. Default: the stage that the plan or program has reached, or else the first.',
      }),
    ),
    maxWaitS: Type.Optional(
      Type.Number({
        minimum: 10,
        maximum: 3600,
        description:
          'Waiting limit: every call is served within this time, in seconds. Preemptions and operator overrides suspend the limit. Default: 180.',
      }),
    ),
    merges: Type.Optional(
      Type.Array(pair('group', 'group'), {
        maxItems: PAIRS_MAX,
        description:
          'Pairs of signal groups whose traffic comes from the same SUMO edge and then merges. SUMO marks such merging movements as conflicting (`foes`), but Greenwave allows them to be green together. The list is informational only.',
      }),
    ),
    lanes: Type.Optional(Type.Array(laneSchema, lanesOptions)),
    control: Type.Optional(
      Type.Enum(CONTROLS, {
        description:
          'The most advanced control mode that the intersection may use. `adaptive`: greens are timed by sensors alone. `coordinated`: greens are timed by the district’s plan. `actuated`: greens end at gaps in traffic. `fixed`: greens have fixed durations. If a mode lacks the data it needs, the intersection falls back in the order `adaptive`, `coordinated`, `actuated`, `fixed`. A shared intersection always follows its plan. Default: `adaptive`.',
      }),
    ),
    forecasts: Type.Optional(
      Type.Boolean({
        description:
          'True if the intersection uses its neighbours’ forecasts of arriving vehicles, and their reports of full links. Default: true.',
      }),
    ),
    hasRings: Type.Optional(
      Type.Boolean({
        description:
          'If true, the stages are combinations of NEMA phases, and actuated control advances each ring by itself. Default: true if all stages are named after phase numbers, such as `2+6`.',
      }),
    ),
    keepsStageOrder: Type.Optional(
      Type.Boolean({
        description:
          'If true, adaptive control runs `stages` in their order, skips only those for which nobody waits, and does not use `adaptiveStages`. Long waits and priority calls still come first.',
      }),
    ),
    dilemmaExtensionS: Type.Optional(
      Type.Number({
        minimum: 0,
        maximum: 60,
        description:
          'The longest time by which adaptive or actuated control extends a stage for through vehicles in the dilemma zone of a road of at least 40 mph (64 km/h), in seconds. 0 turns the extension off. Default: 15.',
      }),
    ),
    limitsRequests: Type.Optional(
      Type.Boolean({
        description:
          'If true, an external controller gets the limits of adaptive control: each signal group’s own `maxGreenS`, `keepsStageOrder` and `dilemmaExtensionS`. By default, a requested stage only ends at the shortest `maxGreenS` of its groups.',
      }),
    ),
    weigh: Type.Optional(
      Type.Enum(WEIGHINGS, {
        description:
          'Whose delay adaptive control minimises. With `people`, a vehicle counts once for each of the `occupants` in its sensor reading, and a crossing once for each waiting pedestrian. Default: `vehicles`.',
      }),
    ),
    pedestrianPriority: Type.Optional(
      Type.Boolean({
        description:
          'If true, adaptive control gives waiting pedestrians more weight than vehicles, and crossings rest in walk by default under adaptive and actuated control. A crossing that does not rest in walk is served next after a wait of 30 s. Default: false.',
      }),
    ),
    mainStreetPriority: Type.Optional(
      Type.Boolean({
        description:
          'If true, adaptive control avoids stopping the traffic of the signal groups that the active plan lists as `coordinated`, at a cost to the other groups. Default: false.',
      }),
    ),
    stages: Type.Array(stageSchema, { minItems: 1, maxItems: STAGES_MAX }),
    adaptiveStages: Type.Optional(
      Type.Array(stageSchema, {
        maxItems: STAGES_MAX,
        description:
          'Additional stages that adaptive control may select. Signal plans and fixed-time programs cannot use these stages.',
      }),
    ),
    programs: Type.Optional(Type.Array(programSchema, { maxItems: PROGRAMS_MAX })),
  },
  { additionalProperties: false, title: 'Intersection' },
);
/**
 * The description of an intersection: its signal groups, conflicts and stages, and the node or
 * nodes that serve it.
 */
export type Intersection = Static<typeof intersectionSchema>;

export const linkSchema = Type.Object(
  {
    from: idSchema,
    to: idSchema,
    lengthM: Type.Number({
      exclusiveMinimum: 0,
      description: 'Length from stop line to stop line, in metres.',
    }),
    speedMps: Type.Number({
      exclusiveMinimum: 0,
      description: 'Free-flow speed, in metres per second.',
    }),
    lanes: Type.Optional(Type.Integer({ minimum: 1 })),
    fromGroups: Type.Optional(
      Type.Array(idSchema, {
        maxItems: GROUPS_MAX,
        description:
          'Signal groups of the upstream intersection (`from`) whose traffic enters this link.',
      }),
    ),
    toGroups: Type.Optional(
      Type.Array(idSchema, {
        maxItems: GROUPS_MAX,
        description:
          'Signal groups of the downstream intersection (`to`) whose traffic comes from this link.',
      }),
    ),
  },
  {
    additionalProperties: false,
    title: 'Link',
    description: 'A street between two intersections.',
  },
);
/**
 * A directed street from one intersection to another, with its length in metres and its free-flow
 * speed in metres per second.
 */
export type Link = Static<typeof linkSchema>;

export const borderSchema = extendSchema(
  linkSchema,
  {
    district: Type.String({
      minLength: 1,
      maxLength: 64,
      description: 'Name of the district that contains the other end of the street.',
    }),
  },
  {
    additionalProperties: false,
    title: 'Border',
    description: 'A street to or from an intersection in another district.',
  },
);
/** A street that leaves or enters the district. */
export type Border = Static<typeof borderSchema>;

/*
 * A signal group with the numbers that identify it in event logs and field protocols. The
 * `numbered…` schemas apply only to district files: `numbers.ts` removes the numbers and display
 * names from the intersection descriptions that nodes exchange and compare.
 */

export const numberedGroupSchema = extendSchema(
  groupSchema,
  {
    number: numberField(
      'Phase or signal group number in event logs and field protocols. A pedestrian signal group may have the same number as a vehicle signal group.',
    ),
    callNumber: numberField(
      'Input channel of the signal group’s push button. Default: the signal group’s number.',
    ),
    preemptNumber: numberField(
      'Number of the preemption or emergency route that this signal group serves. Default: the signal group’s number.',
    ),
    acceptedAmberS: Type.Optional(
      seconds('Accepts a short amber for real lamps, as long as `amberS` has this very value'),
    ),
    acceptedClearanceS: Type.Optional(
      seconds(
        'Accepts a short pedestrian clearance for real lamps, as long as the clearance and the shortest buffer add up to this very value',
      ),
    ),
    acceptedMinGreenS: Type.Optional(
      seconds(
        'Accepts a short walk or minimum green for real lamps, as long as `minGreenS` has this very value',
      ),
    ),
    acceptsLateWalk: Type.Optional(
      Type.Boolean({
        description:
          'If true, the real lamps of a shared intersection may run the crossing without `leadingIntervalS`.',
      }),
    ),
    acceptsNoConflict: Type.Optional(
      Type.Boolean({
        description:
          'If true, real lamps may run the signal group although it conflicts with no traffic.',
      }),
    ),
  },
  { additionalProperties: false, title: 'Signal group' },
);

export const numberedIntersectionSchema = extendSchema(
  intersectionSchema,
  {
    number: numberField('The intersection’s `DeviceId` in event logs.', INTERSECTION_NUMBER_MAX),
    name: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 100,
        pattern: '^[^\\u0000-\\u001f\\u007f-\\u009f]+$',
        description: 'Display name, such as Main St / 1st.',
      }),
    ),
    unreviewed: Type.Optional(
      Type.Boolean({
        description:
          'If true, drivers of real lamps refuse the intersection. Every command that generates an intersection sets this mark, and a traffic engineer removes it after checking the conflicts and times.',
      }),
    ),
    drivingSide: Type.Optional(
      Type.Enum(DRIVING_SIDES, {
        description:
          'Side of the road on which traffic drives. Used only to find unlisted conflicts and yellow traps. Default: inferred from the lanes and conflicts.',
      }),
    ),
    yieldsByLaw: Type.Optional(
      Type.Array(pair('turn', 'other'), {
        maxItems: PAIRS_MAX,
        description:
          'Pairs of signal groups whose movements meet, but in which a turn on a circular green yields by the rules of the road. Real lamps may show both green, and the controller avoids a yellow trap.',
      }),
    ),
    statutoryAmberS: Type.Optional(
      seconds(
        'Amber that the law prescribes at any speed, as in the United Kingdom. Used only to accept such an amber, for real lamps and without a warning',
      ),
    ),
    groups: Type.Array(numberedGroupSchema, { minItems: 1, maxItems: GROUPS_MAX }),
    lanes: Type.Optional(Type.Array(numberedLaneSchema, lanesOptions)),
  },
  { additionalProperties: false, title: 'Intersection' },
);
/**
 * An intersection as written in a district file, including its display name and the numbers used in
 * event logs and field protocols.
 */
export type NumberedIntersection = Static<typeof numberedIntersectionSchema>;

export const districtSchema = Type.Object(
  {
    $schema: Type.Optional(Type.String()),
    name: Type.String({
      minLength: 1,
      maxLength: 64,
      description: 'Name of the district. Only nodes with the same district name form a cluster.',
    }),
    expect: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: INTERSECTIONS_MAX,
        description:
          'Initial number of nodes in the district. The cluster is bootstrapped once a majority of the initial nodes is running. Default: the number of nodes in the file, but after two minutes without a majority, those that are running suffice.',
      }),
    ),
    intersections: Type.Array(numberedIntersectionSchema, {
      minItems: 1,
      maxItems: INTERSECTIONS_MAX,
    }),
    links: Type.Optional(Type.Array(linkSchema, { maxItems: LINKS_MAX })),
    borders: Type.Optional(
      Type.Array(borderSchema, {
        maxItems: LINKS_MAX,
        description: 'Streets to and from other districts.',
      }),
    ),
    plans: Type.Optional(Type.Array(numberedPlanSchema, { maxItems: PLANS_MAX })),
    timetable: Type.Optional(configuredTimetableSchema),
    timeZone: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 64,
        description:
          'IANA time zone for time-of-day plans and for the midnight from which offsets count, such as Europe/Berlin. A command that adds a timetable requires it. Default: the time zone of most hosts.',
      }),
    ),
    lengthUnit: Type.Optional(
      Type.Enum(['m', 'ft'], {
        description:
          'With `ft`, the web UI shows feet and mph. The file itself is always in metres. Default: `m`.',
      }),
    ),
    holidays: holidaysField,
    forcedHoursMax: Type.Optional(
      Type.Number({
        exclusiveMinimum: 0,
        maximum: 744,
        description:
          'Maximum duration of an operator override (`greenwave order`) that forces a sensor or an input on or off, in hours. Default: 24.',
      }),
    ),
    fallbackCycle: Type.Optional(
      Type.Boolean({
        description:
          'If true, a lamp driver whose node is gone keeps cycling on fixed times instead of flashing. Shared intersections always flash. Default: false.',
      }),
    ),
    timing: Type.Optional(partialSchema(timingSchema)),
    discovery: Type.Optional(partialSchema(discoverySchema)),
  },
  {
    additionalProperties: false,
    title: 'Greenwave district',
    $id: 'https://greenwave.example/schema/district.json',
  },
);
/**
 * The content of a district file, before defaults are filled in. Lengths are in metres, signal
 * times in seconds, and speeds in metres per second. `docs/reference/district-file.md` describes the format.
 */
export type DistrictFile = Static<typeof districtSchema>;

/** The schema of a file that contains only the timing keys to change. */
export const timingFileSchema = Type.Object(
  {
    $schema: Type.Optional(Type.String()),
    timing: partialSchema(timingSchema),
  },
  { additionalProperties: false, title: 'Greenwave timing' },
);

/** The parts of a district file that can have numbers for use in event logs and field protocols. */
export type Numbered = Pick<DistrictFile, 'intersections' | 'plans'>;
