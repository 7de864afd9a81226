/** The messages between a node and the operators and gateways that monitor it. */

import { ALARMS_MAX, alarmSchema, ENDED_ALARMS_MAX, endedAlarmSchema } from '../../alarms.ts';
import { lampSchema } from '../../cabinet/lamp.ts';
import { CHUNK_CHARS_MAX, SNAPSHOT_CHARS_MAX } from '../../cluster/consensus-messages.ts';
import { milliseconds } from '../../cluster/event-fields.ts';
import { nameSchema } from '../../cluster/log-commands.ts';
import {
  district,
  type MessageDefinition,
  optional,
  reply,
  required,
} from '../../cluster/message-definition.ts';
import { timeBaseStatusSchema } from '../../cluster/time-base.ts';
import { quorumStatusSchema } from '../../quorum-status.ts';
import { count, recordOf, Type } from '../../schema.ts';
import { alarmRecordsSchema } from '../alarms/alarm-history.ts';
import { entityId, GROUPS_MAX } from '../district.ts';
import { CALLS_MAX, callStatusSchema } from '../log/calls.ts';
import { descriptionStatusSchema } from '../log/intersection-change.ts';
import { ORDERS_MAX, orderSchema } from '../log/operator-orders.ts';
import { planSetStatusSchema, scheduleStatusSchema } from '../schedule-status.ts';
import { modeReportSchema } from '../status/control-mode.ts';
import { retimingExclusionsSchema } from '../status/retiming-exclusion.ts';
import { groupForecastSchema } from '../status/signal-forecast.ts';
import { statusProperties } from './status-fields.ts';

/** Maximum number of overrides in a leader's status report. */
export const REPORTED_ORDERS_MAX = 500;

/**
 * Limit on both the number of sensors in a node's status report and the length of each sensor name.
 */
export const REPORTED_SENSORS_MAX = 500;
export const SENSOR_CHARS_MAX = 210;
const sensorName = Type.String({ maxLength: SENSOR_CHARS_MAX });

export const statusMessages = {
  /**
   * Reports the node's active alarms and operator overrides to an observer (a monitoring client).
   * The node sends this report with its control mode, also if it has neither.
   */
  'node.alarms': {
    scope: 'open',
    from: 'a member',
    to: 'an observer that requested alarms in its announcement, or an operator who acknowledged an alarm',
    via: 'one',
    when: 'Sent immediately on request. Also sent after each change of an alarm, if the request set `alarmChanges`. A node that waits at start-up also sends it in response to every announcement of an observer.',
    readBy: 'greenwave status',
    payload: Type.Object({
      district,
      alarms: required(
        Type.Array(alarmSchema, { maxItems: ALARMS_MAX }),
        'Active alarms, oldest first. Each alarm has a kind (`alarm`), a subject (`about`), a `reason`, a start time (`sinceMs`) and the name of the operator who acknowledged it (`by`).',
      ),
      ended: optional(
        Type.Array(endedAlarmSchema, { maxItems: ENDED_ALARMS_MAX }),
        'The most recent alarms that have ended, oldest first, each with its end time (`untilMs`).',
      ),
      history: optional(
        alarmRecordsSchema,
        'The ended alarms that the node keeps across restarts. Included only if the request set `alarmHistory`.',
      ),
      orders: optional(
        Type.Array(orderSchema, { maxItems: ORDERS_MAX }),
        'Active operator overrides at the node’s intersection, if any.',
      ),
      areOrdersStored: optional(
        Type.Boolean(),
        'Whether the node would follow `orders` again after a power cut.',
      ),
      committedOrders: optional(
        Type.Array(orderSchema, { maxItems: REPORTED_ORDERS_MAX }),
        'All operator overrides in the replicated state. The leader, or a node that knows of none, includes them in response to an announcement.',
      ),
      calls: optional(
        Type.Array(callStatusSchema, { maxItems: CALLS_MAX }),
        'The calls over the network at the node’s intersection. The leader includes those of the whole district.',
      ),
      notRetimed: optional(
        retimingExclusionsSchema,
        'The `intersections` that automatic retiming leaves alone, by `reason`. Only the leader includes them, in response to an announcement or a status request.',
      ),
      schedule: optional(
        scheduleStatusSchema,
        'The plan that is `due`, the one that is `running`, and the intersections whose control takes precedence. Only the leader includes it, with `notRetimed`, if a schedule is in force.',
      ),
      plans: optional(
        planSetStatusSchema,
        'The nodes whose files have other plans (`otherFiles`), and the plan that an operator runs `byHand`. Only the leader includes it, with `notRetimed`.',
      ),
      commit: optional(
        count,
        'The commit index. Sent by the followers in a star or a ring, whose heartbeats do not reach observers.',
      ),
      quorum: optional(
        quorumStatusSchema,
        'The voters, and whether each is in the view. Sent by voters and by nodes without a leader.',
      ),
      control: optional(
        modeReportSchema,
        'The control `mode` of the intersection, and the `reason` why it is not adaptive.',
      ),
      preemption: optional(
        Type.Object({ id: Type.String({ maxLength: 210 }), group: entityId }),
        'The `id` and `group` of the preemption that the node serves, also of a cabinet input. Sent with `lamps`.',
      ),
      ...statusProperties,
      wallMs: optional(
        milliseconds,
        'The time on which most hosts agree, in milliseconds since the Unix epoch.',
      ),
      timeBase: optional(
        timeBaseStatusSchema,
        'The node’s local time and its `source`, and the plan that it has selected without a leader.',
      ),
      lamps: optional(
        recordOf(lampSchema),
        'Current lamp states of the intersection. The lamp states are included only in response to a status request (`phases.ask`).',
      ),
      sensors: optional(
        Type.Array(sensorName, { maxItems: REPORTED_SENSORS_MAX }),
        'Names of the sensors that have sent readings. The names are included only in response to a status request (`phases.ask`).',
      ),
      servesEventLog: optional(Type.Boolean(), 'True if the node responds to `node.fetchLog`.'),
      description: optional(
        descriptionStatusSchema,
        'Which description of its intersection the node runs. Included only in response to a status request (`phases.ask`).',
      ),
    }),
  },
  'node.state': {
    scope: 'group',
    from: 'the node that `stateFrom` names',
    to: 'an operator’s CLI command that finds no leader',
    via: 'one',
    when: 'Sent in response to `phases.ask`, once for each chunk.',
    readBy: 'the operator command that requested the state',
    payload: Type.Object({
      offset: required(count, 'Position of the chunk, in characters.'),
      total: required(
        Type.Integer({ minimum: 0, maximum: SNAPSHOT_CHARS_MAX }),
        'Length of the whole text.',
      ),
      data: required(
        Type.String({ maxLength: CHUNK_CHARS_MAX }),
        'A part of the JSON text of the state after the node’s whole log.',
      ),
    }),
  },
  'node.forecast': {
    scope: 'open',
    from: 'a node that is currently controlling the lamps through its lamp driver',
    to: 'an observer that requested forecasts in its announcement, or the `reply` address of `phases.ask`',
    via: 'one',
    when: 'Sent immediately on request. For `forMs` milliseconds after a status request (`phases.ask`), the node also sends a new forecast whenever the lamps change or a new lamp sequence is scheduled.',
    readBy: 'the operator command or gateway that requested the forecast',
    payload: Type.Object({
      district,
      intersection: required(entityId, 'Id of the intersection.'),
      groups: required(
        Type.Array(groupForecastSchema, { maxItems: GROUPS_MAX }),
        'For each signal group of the node: whether it is green (`isGreen`), the next start of green (`greenStart`) and the end of green (`greenEnd`). Each forecast time has the bounds `earliestMs` and `latestMs`, an estimate `likelyMs`, and a `confidence` in percent. Forecast times are in milliseconds after the message was sent. Lower bounds are rounded down, and upper bounds up, to a multiple of 100 ms.',
      ),
    }),
  },
  /**
   * An operator multicasts this message to acknowledge the alarms of one intersection, sensor or
   * node, which the `about` field identifies. Nodes that have a matching alarm respond with
   * `node.alarms`.
   */
  'node.acknowledge': {
    scope: 'open',
    from: 'an operator’s CLI command, which signs the message if an operator key is configured',
    to: 'every node',
    via: 'all',
    when: 'Sent every 500 ms until a node responds.',
    readBy: 'the alarm list',
    payload: Type.Object({
      district,
      about: required(
        entityId,
        'Subject of the alarms to acknowledge: an intersection, a sensor or a node.',
      ),
      alarm: optional(
        nameSchema,
        'Kind of alarm to acknowledge. If absent, all alarms of the subject are acknowledged.',
      ),
      by: required(nameSchema, 'Name of the acknowledging operator.'),
      reply,
    }),
  },
} satisfies Record<string, MessageDefinition>;
