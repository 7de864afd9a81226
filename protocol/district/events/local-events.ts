/** Adds a district's local events to those of the cluster (`cluster/local-events.ts`). */

import { lampSchema } from '../../cabinet/lamp.ts';
import { driverScheduleSchema, fallbackCycleSchema } from '../../cabinet/lamp-driver-lines.ts';
import { SENSING, SENSOR_FAULTS, sensorFrameFields } from '../../cabinet/sensor-readings.ts';
import { milliseconds, text } from '../../cluster/event-fields.ts';
import { facts as clusterFacts, INTERNAL_FACTS, readBy } from '../../cluster/local-events.ts';
import { nameSchema } from '../../cluster/log-commands.ts';
import { count, recordOf, Type } from '../../schema.ts';
import { intersectionSchema } from '../district.ts';
import { detectorAssignmentSchema } from '../lane.ts';
import { proposedAdjustmentSchema } from '../log/adjustments.ts';
import { stateSchema } from '../log/log-commands.ts';
import { orderSchema } from '../log/operator-orders.ts';
import { configuredPlanSchema, holidaysField, runningPlanSchema } from '../plan.ts';
import { timetableSchema } from '../plan-timetable.ts';
import { modeReportSchema } from '../status/control-mode.ts';
import { terminationSchema } from '../status/green-reasons.ts';
import { command, flowFields } from './event-fields.ts';

const reason = text;

const expectedLanes = Type.Array(
  Type.Object({
    lane: text,
    /** The share of the link from a neighbouring intersection that the vehicles fill, up to 1. */
    storageRatio: Type.Optional(Type.Number()),
    /** True if a vehicle has just left the lane. */
    isDischarging: Type.Optional(Type.Boolean()),
    /** The measured discharge headway while one of these signal groups has a permissive green. */
    permissive: Type.Optional(Type.Object({ groups: Type.Array(text), headwayS: Type.Number() })),
    vehicles: Type.Array(
      Type.Object({
        groups: Type.Array(text),
        etaS: Type.Number(),
        waitedS: Type.Number(),
        occupants: Type.Optional(Type.Number()),
      }),
    ),
  }),
);
const loopGap = { groups: Type.Array(text), gapS: Type.Number() };

/** The local events of a district's node. */
export const facts = {
  ...clusterFacts,
  'replica.committed': Type.Object({ ...clusterFacts['replica.committed'].properties, command }),
  'replica.restored': Type.Object({
    ...clusterFacts['replica.restored'].properties,
    state: stateSchema,
  }),
  /**
   * The time of day in the district's time zone, in minutes since midnight. It stands still while
   * the clocks repeat an hour. Response to `clock.ask`.
   */
  'clock.told': Type.Object({
    minute: Type.Integer({ minimum: 0, maximum: 1439 }),
    today: Type.Optional(Type.Array(text)),
    yesterday: Type.Optional(Type.Array(text)),
    /** After the clocks have gone forward: the time without that change, and the skipped range. */
    skipped: Type.Optional(
      Type.Object({
        minute: Type.Integer(),
        fromMinute: Type.Integer(),
        toMinute: Type.Integer(),
        today: Type.Array(text),
        yesterday: Type.Array(text),
      }),
    ),
    /** The majority time, in milliseconds since the Unix epoch. */
    wallMs: Type.Optional(Type.Number()),
    /** True if the time is the host's own, because no majority of the clocks has confirmed one. */
    isUnconfirmed: Type.Optional(Type.Boolean()),
  }),
  /**
   * A machine needs a reading of the host's clock. `utcAheadMs` is its UTC minus the node's clock, and
   * `suspendedMs` is the length of a suspension that has just ended.
   */
  'clock.sampleRequested': Type.Object({
    utcAheadMs: Type.Optional(milliseconds),
    suspendedMs: Type.Optional(milliseconds),
  }),
  /**
   * A starting node may now command its lamps. `isCurrent` is false if it did not get the current
   * operator overrides from a leader, and relies on those in its store.
   */
  'orders.checked': Type.Object({ isCurrent: Type.Boolean() }),
  /**
   * The time of day disagrees with the measured duration of the overrides in `orders`. An empty
   * list means that the doubt has ended.
   */
  'orders.doubted': readBy('the alarm list', { orders: Type.Array(orderSchema) }),
  /**
   * The operator overrides at this node's intersection have changed. The `orders` field lists the
   * active overrides.
   */
  'orders.changed': Type.Object({ orders: Type.Array(orderSchema) }),
  /**
   * The node knows the age of a committed preemption or priority call, so it may serve the
   * remainder. A preemption starts at `fromMs` on the node's clock, which a renewal does not postpone.
   */
  'calls.started': Type.Object({
    command,
    ageMs: milliseconds,
    fromMs: Type.Optional(milliseconds),
  }),
  /** The leader clears a preemption, because no node that it reaches knows its age. */
  'calls.dropped': readBy('the alarm list', { id: nameSchema, intersection: text, group: text }),
  /** The lamp driver reported the current lamp states. */
  'lamps.shown': Type.Object({ lamps: recordOf(lampSchema) }),
  /**
   * The lamp driver rejected a lamp sequence, or refused to accept this node as a controller.
   * `code` is set if the driver is latched in flashing mode after a fault.
   */
  'lamps.refused': Type.Object({ reason, code: Type.Optional(Type.Enum(['latched'])) }),
  /**
   * The lamp driver accepted the lamp sequence with this request id (`ticket`). An accepted
   * sequence replaces all earlier sequences.
   */
  'lamps.accepted': Type.Object({ ticket: count }),
  /** The lamp driver is to report its recent and scheduled lamp states. */
  'lamps.scheduleRequested': Type.Object({}),
  /**
   * The lamp driver's recent and scheduled lamp states, on the node's clock. `schedule` is absent
   * if the driver cannot report them, or if the node must start with the start-up all-red.
   */
  'lamps.scheduleReported': Type.Object({ schedule: Type.Optional(driverScheduleSchema) }),
  /** The lamp driver is to arm this fallback cycle, or to withdraw its cycle if `cycle` is absent. */
  'fallback.requested': Type.Object({ cycle: Type.Optional(fallbackCycleSchema) }),
  /** The lamp driver has accepted the fallback cycle, unless `reason` says why it has none. */
  'fallback.checked': readBy('the alarm list', { reason: Type.Optional(reason) }),
  /**
   * The lamp driver is connected. `boundMs` is the maximum error of the node's estimate of the
   * driver's clock. The event is emitted again whenever `boundMs` changes.
   * `canOverride` is false if the driver cannot carry out flash and dark orders.
   */
  'lamps.ready': Type.Object({
    boundMs: Type.Optional(milliseconds),
    canOverride: Type.Optional(Type.Boolean()),
  }),
  /**
   * The connection to the lamp driver was lost. `code` is set if the driver is reachable but its
   * intersection configuration differs from the node's.
   */
  'lamps.lost': Type.Object({
    reason,
    code: Type.Optional(Type.Enum(['descriptionMismatch', 'missingFeatures'])),
  }),
  /**
   * The lamp driver has said whether its lamps are real, and whether a node has commanded such lamps
   * before. `isStoreOutdated` is set if it has seen a newer version of the node's store. The event
   * precedes `lamps.ready`.
   */
  'lamps.identified': Type.Object({
    isReal: Type.Boolean(),
    hasRun: Type.Boolean(),
    isStoreOutdated: Type.Optional(Type.Boolean()),
  }),
  /**
   * A cabinet input changed: either a preemption input (such as a fire station's) or a pedestrian
   * call. Pedestrian detectors also place their calls with this event.
   */
  'lamps.input': Type.Object({
    input: Type.Enum(['preempt', 'call']),
    group: text,
    active: Type.Boolean(),
    /** True if nobody has just pressed a button: the node places the call itself, as for a recall. */
    isInternal: Type.Optional(Type.Boolean()),
  }),
  /** The readings of all sensors of the intersection for one sampling interval. */
  'sensors.read': Type.Object(sensorFrameFields),
  /**
   * A sensor has failed: it reports no activity (`noActivity`), permanent occupancy (`maxPresence`)
   * or implausible counts (`erraticCounts`). The signal groups that serve the sensor's lanes are
   * placed on recall until the sensor recovers. `reason` is the cause that its source reported.
   */
  'sensors.failed': readBy('operators', {
    sensor: text,
    fault: Type.Enum(SENSOR_FAULTS),
    reason: Type.Optional(reason),
    groups: Type.Array(text),
  }),
  /** A failed sensor has recovered. */
  'sensors.restored': readBy('operators', { sensor: text }),
  /**
   * A stop-line loop without a stated length behaves like a long zone. The node reports this once
   * after each start, and still treats the loop as a short one. `reason` includes the remedy.
   */
  'sensors.undercounting': readBy('operators', { sensor: text, reason }),
  /**
   * The traffic estimate for this intersection, derived from its sensors.
   *
   * - `lanes`: the vehicles on each lane, from the stop line upstream. Each has its earliest
   *   arrival time at the stop line, its waiting time, and the signal groups that can serve it (any
   *   one suffices). The pedestrians at a crossing form a separate lane with one entry.
   * - `coming`: vehicles that are approaching from neighbours but are not yet within sensor range.
   * - `flows`: the recent flow of each signal group, in vehicles per second.
   * - `inside`: the number of vehicles inside the intersection.
   * - `stuck`: signal groups whose first vehicle does not move on green.
   * - `barred`: signal groups whose first vehicle does not move on a permissive green.
   * - `overdue`: signal groups that must be served next, most urgent first.
   */
  'arrivals.expected': Type.Object({
    sensing: Type.Enum(SENSING),
    stepS: Type.Number(),
    lanes: expectedLanes,
    coming: Type.Optional(expectedLanes),
    /** The stage that an external controller has requested in the sensor frame. */
    requestedStage: Type.Optional(text),
    /** True if the sensors detect few of the vehicles, or none. `detection` has the details. */
    isUnreliable: Type.Optional(Type.Boolean()),
    detection: Type.Optional(
      Type.Object({
        /** How many of the vehicles the sensors detect. */
        level: Type.Enum(['unproven', 'complete', 'partial', 'poor']),
        /** True if no approach has reported a vehicle for minutes. */
        isSilent: Type.Boolean(),
        /** True if a recent queue was much longer than the program serves in a cycle. */
        isOverloaded: Type.Boolean(),
      }),
    ),
    /** Time since the last vehicle, for each stop-line loop whose lanes have no advance loop. */
    gaps: Type.Optional(Type.Array(Type.Object(loopGap))),
    /**
     * The same for every loop, and 0 if it seems stuck on. It calls and extends its `groups`, unless
     * the district file gives it an `assignment`.
     */
    actuations: Type.Optional(
      Type.Array(Type.Object({ ...loopGap, assignment: Type.Optional(detectorAssignmentSchema) })),
    ),
    /** The lanes that have such a loop, each with the signal groups that its stopped vehicles call. */
    assignedLanes: Type.Optional(Type.Array(Type.Object({ lane: text, calls: Type.Array(text) }))),
    /** Accepted for compatibility, and ignored. */
    discharging: Type.Optional(Type.Array(text)),
    /** The time until each waiting signal group is `overdue`, earliest first. */
    due: Type.Optional(Type.Array(Type.Object({ group: text, inS: Type.Number() }))),
    /**
     * For signal groups with `skipWithoutCall`: the time on the node's clock until which their
     * detectors prove that nobody waits. A group without an entry is never skipped.
     */
    trusted: Type.Optional(Type.Array(Type.Object({ group: text, untilMs: Type.Number() }))),
    /**
     * The fast through groups whose sensors do not cover the dilemma zone, and the share of their
     * drivers that recent ambers have caught there. `unmeasured` lists the groups whose flow is
     * unknown, and therefore presumed to be high.
     */
    dilemma: Type.Optional(
      Type.Object({
        share: Type.Number(),
        groups: Type.Array(Type.Object({ group: text, perS: Type.Number() })),
        unmeasured: Type.Optional(Type.Array(text)),
      }),
    ),
    /** The signal groups that have a lane without a working sensor. */
    undetected: Type.Optional(Type.Array(text)),
    /** The green signal groups whose queue has yet to leave. */
    queued: Type.Optional(Type.Array(text)),
    /** The signal groups of which a recent green ended before its queue had left. */
    splitFailures: Type.Optional(Type.Array(text)),
    /** The signal groups that lead only into full links. */
    spillback: Type.Optional(Type.Array(text)),
    /** Accepted for compatibility, and ignored. */
    competing: Type.Optional(Type.Array(text)),
    flows: Type.Array(Type.Object({ group: text, perS: Type.Number() })),
    inside: count,
    /** The signal groups that the vehicles `inside` may belong to. Absent if that is unknown. */
    insideGroups: Type.Optional(Type.Array(text)),
    stuck: Type.Array(text),
    barred: Type.Array(text),
    overdue: Type.Array(text),
  }),
  /**
   * The leader's own sensors have measured new traffic flows. Only the leader emits this event. Its
   * fields are the same as in the flow reports that followers send (`arrivals.tell`).
   */
  'arrivals.counted': Type.Object(flowFields),
  /** Sensor readings are absent or have stopped, so no traffic estimate is available. */
  'arrivals.lost': Type.Object({ reason }),
  /** Another cluster, or the revocation of its key, says that this node is retired. It shows no green. */
  'merge.retired': Type.Object({}),
  /** An intersection was changed, and the node now uses the plans in its current district file. */
  'enrolment.replanned': Type.Object({
    plans: Type.Array(configuredPlanSchema),
    timetable: Type.Optional(timetableSchema),
    holidays: holidaysField,
    intersections: Type.Optional(Type.Array(text)),
  }),
  /** Whether the description that the node runs may show green. Emitted again when that changes. */
  'description.checked': Type.Object({ allowsGreen: Type.Boolean() }),
  /** The file was compared with the agreed description. `reason` is set if they differ. */
  'description.compared': readBy('the alarm list', { reason: Type.Optional(reason) }),
  /** The node must restart to run another description of its intersection. */
  'description.outdated': readBy('the node process', {}),
  /** The district file was replaced, and has this description of the node's intersection. */
  'node.fileChanged': Type.Object({ intersection: intersectionSchema }),
  /** A technician at the cabinet has accepted that an order may be lost. */
  'node.lossAccepted': Type.Object({}),
  /** A starting node still shows no green, because it cannot compare its file with the district. */
  'startup.held': readBy('the alarm list', {}),
  /** The node has started with this start-up status, or has changed to it. */
  'startup.changed': Type.Object({ status: text }),
  /**
   * Whether a flash or dark override is in force that a cabinet without the district's log found
   * and could not verify.
   */
  'verifier.changed': Type.Object({ hasUnverifiedOrder: Type.Boolean() }),
  /** A node with an empty store cannot accept the key of a peer, which is named or is an address. */
  'wire.keyRejected': Type.Object({ peer: text }),
  /**
   * What peers have reported from logs that this node has not applied: the overrides of its
   * intersection, and whether one of them has another description.
   */
  'startup.supplied': Type.Object({
    orders: Type.Array(orderSchema),
    isContradicted: Type.Boolean(),
  }),
  /** Whether the connected lamp driver has another description and could load the node's. */
  'lamps.compared': Type.Object({ needsReload: Type.Boolean() }),
  /** A lamp driver that has another description is to load the node's. */
  'reload.requested': Type.Object({}),
  /**
   * The node's mode at its shared intersection has changed. In `settling` mode, the node waits
   * until its right-of-way leases from a previous cluster have expired. In `entering` mode, the
   * node registers itself in the replicated log. In `following` mode, the node shows green as
   * allowed by the leases that the leader grants.
   */
  'holder.changed': readBy('journal readers', { mode: text }),
  /**
   * The pedestrian calls at this node's cabinet have changed, or its lamps have become available or
   * unavailable. The event has the same fields as the report to the leader (`demand.tell`).
   */
  'demand.changed': Type.Object({
    intersection: text,
    calls: Type.Array(text),
    isDark: Type.Boolean(),
  }),
  /** The search that the leader has requested has found adjustments of the running plan. */
  'search.found': Type.Object({ adjustments: Type.Array(proposedAdjustmentSchema) }),
  /** The node runs a plan that it has selected without a leader, or the committed one again. */
  'timetable.selected': Type.Object({ plan: runningPlanSchema }),
  /**
   * A stage turned green. `plan` and `call` identify the signal plan or the call that the stage
   * serves, if any. `mode` is `adaptive` or `actuated` (timed by sensors), `coordinated` (timed by
   * the plan), `fixed` (timed by the plan, without clock synchronisation), `free` (no plan) or
   * `preempted`. `endedBy` is `maxOut` if a vehicle green of the previous stage maxed out, and
   * `gapOut` if all that ended gapped out. `activity` lines have each signal group's reason.
   */
  'phases.changed': Type.Object({
    stage: text,
    mode: text,
    greenS: Type.Number(),
    plan: Type.Optional(text),
    call: Type.Optional(text),
    endedBy: Type.Optional(Type.Enum(['gapOut', 'maxOut'])),
  }),
  /** The lamp driver has ended these greens as the controller decided. */
  'phases.terminated': readBy('the event log, metrics and the web UI', {
    intersection: text,
    terminations: Type.Array(terminationSchema),
  }),
  /**
   * For several minutes, queues were much longer than adaptive control predicted. The intersection
   * falls back to its imported fixed-time program for `forS` seconds.
   */
  'phases.doubted': readBy('operators', { forS: Type.Number() }),
  /** A condition on which the control mode depends has changed. */
  /**
   * The control mode or its reason has changed. `reason` says why the intersection is not under
   * adaptive control, whatever `mode` says. It is absent while adaptive control runs.
   */
  'mode.changed': modeReportSchema,
} as const;

/**
 * Local events that are not written to the journal as generic `fact` lines, because they have a
 * dedicated line kind or are of no use to readers.
 */
export const UNJOURNALED_FACTS: ReadonlySet<string> = new Set([
  ...INTERNAL_FACTS,
  'clock.sampleRequested',
  'clock.sampled',
  'timebase.changed',
  'timetable.selected',
  'search.found',
  'description.checked',
  'description.compared',
  'node.fileChanged',
  'startup.held',
  'verifier.changed',
  'startup.changed',
  'node.lossAccepted',
  'wire.keyRejected',
  'lamps.compared',
  'reload.requested',
  'lamps.scheduleRequested',
  'lamps.scheduleReported',
  'fallback.requested',
  'fallback.checked',
  'orders.checked',
  'orders.doubted',
  'calls.started',
  'calls.dropped',
  'lamps.shown',
  'sensors.read',
  'arrivals.expected',
  'phases.terminated',
  'mode.changed',
]);
