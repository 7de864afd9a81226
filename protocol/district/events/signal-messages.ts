/** The messages about traffic: calls, demand, arrivals and the control status. */

import { omitsHistory } from '../../cluster/consensus-messages.ts';
import { milliseconds, text } from '../../cluster/event-fields.ts';
import { nameSchema } from '../../cluster/log-commands.ts';
import {
  type MessageDefinition,
  optional,
  reply,
  required,
} from '../../cluster/message-definition.ts';
import { count, Type } from '../../schema.ts';
import { entityId, GROUPS_MAX } from '../district.ts';
import { CALLS_MAX, callKindSchema } from '../log/calls.ts';
import { flowFields } from './event-fields.ts';

/** Maximum duration of an operator's subscription to lamp status, in milliseconds. */
export const SUBSCRIPTION_MS_MAX = 3_600_000;

/**
 * How far ahead vehicle departures are forecast, in seconds. The forecast assumes that a current
 * green continues for at least this long.
 */
export const FORECAST_S_MAX = 10;
/**
 * Size limits of a vehicle departure forecast: the maximum number of streets per intersection, and
 * the maximum number of vehicles per street.
 */
const STREETS_MAX = 32;
export const DEPARTING_MAX = 64;

export const signalMessages = {
  /** Asks for the remaining time of the preemption and priority calls. */
  'calls.ask': {
    scope: 'group',
    from: 'a voter, the node of a call’s intersection, a node that does not know a call’s age, or a leader that has inherited a call',
    to: 'the leader, or from the leader to other members',
    via: 'one',
    when: 'Sent when the call is applied, and repeated every 250 ms until its age is settled.',
    payload: Type.Object({
      sentMs: required(milliseconds, 'Time on the sender’s monotonic clock, in milliseconds.'),
    }),
  },
  'calls.tell': {
    scope: 'group',
    from: 'any member',
    to: 'the node that asked',
    via: 'one',
    when: 'Sent immediately. The receiver ignores a response that takes more than 2 s.',
    payload: Type.Object({
      sentMs: required(milliseconds, 'Copied from the request.'),
      commit: required(count, 'Commit index of the sender.'),
      calls: required(
        Type.Array(
          Type.Object({
            kind: callKindSchema,
            id: nameSchema,
            index: count,
            leftMs: Type.Optional(count),
            startsInMs: Type.Optional(milliseconds),
          }),
          { maxItems: CALLS_MAX },
        ),
        'The calls over the network. Each has been in force without a renewal from `index` to `commit`, and expires in `leftMs` milliseconds, if the sender knows. A preemption starts in `startsInMs` milliseconds, which is negative once it has begun, and which a renewal does not postpone.',
      ),
    }),
  },
  /**
   * Reports to the leader which pedestrian calls are pending at a cabinet and whether the cabinet's
   * lamps are out of service. Only nodes at shared intersections send this report. The report
   * expires unless it is repeated.
   */
  'demand.tell': {
    scope: 'group',
    from: 'a follower at a shared intersection',
    to: 'the leader',
    via: 'one',
    when: 'Sent as soon as pedestrians are waiting or the node’s lamps become unavailable. The report is repeated every `retryMs` and after each leader change. A final report is sent when no pedestrians are waiting and the lamps are available.',
    payload: Type.Object({
      intersection: required(Type.String({ maxLength: 200 }), 'Id of the intersection.'),
      calls: required(
        Type.Array(text, { maxItems: GROUPS_MAX }),
        'Signal groups with pedestrian calls.',
      ),
      isDark: required(Type.Boolean(), 'True if the node cannot currently control its lamps.'),
    }),
  },
  /**
   * Reports the recent flow and green utilisation of each signal group of an intersection to the
   * leader. The measurements affect only signal plans, and a plan cannot change which signal groups
   * may be green together.
   */
  'arrivals.tell': {
    scope: 'group',
    from: 'a follower with sensors',
    to: 'the leader',
    via: 'one',
    when: 'Sent once a minute while the node’s sensors are working.',
    payload: Type.Object({
      intersection: required(flowFields.intersection, 'Id of the intersection.'),
      flows: required(
        flowFields.flows,
        'Traffic measurements for each signal group, averaged over five to ten minutes. `perHour` is the flow in vehicles per hour. `used` is the fraction of time in which the signal group was green and vehicles were leaving its busiest lane.',
      ),
      waiting: optional(
        flowFields.waiting,
        'Number of vehicles that wait at the intersection, averaged over five minutes.',
      ),
      hasBorder: optional(
        flowFields.hasBorder,
        'True if the intersection has a link into another district.',
      ),
    }),
  },
  'arrivals.forecast': {
    scope: 'group',
    from: 'a node with sensors, or a gateway that relays the forecast from another district',
    to: 'every node',
    via: 'all',
    when: 'Sent every two seconds while vehicles are departing or an approach has queue spillback. An empty message is sent when neither condition holds any longer. A node with outbound links repeats it once a minute.',
    payload: Type.Object({
      intersection: required(
        entityId,
        'Id of the intersection from which the vehicles depart. The intersection may belong to another district if the district file lists it in `borders`.',
      ),
      streets: required(
        Type.Array(
          Type.Object({
            to: entityId,
            departS: Type.Array(Type.Number({ minimum: 0, maximum: FORECAST_S_MAX }), {
              maxItems: DEPARTING_MAX,
            }),
          }),
          { maxItems: STREETS_MAX },
        ),
        'For each neighbouring intersection, the vehicles that will depart towards it during the current green intervals. `departS` gives the time until each departure, in seconds.',
      ),
      full: required(
        Type.Array(entityId, { maxItems: STREETS_MAX }),
        'Neighbouring intersections from which no more vehicles can arrive, because queue spillback blocks the connecting link.',
      ),
    }),
  },
  'phases.ask': {
    scope: 'group',
    from: 'an operator’s CLI command',
    to: 'every node',
    via: 'all',
    when: 'Sent when the CLI command starts, then every two seconds while it monitors the lamps.',
    payload: Type.Object({
      reply,
      forMs: required(
        Type.Integer({ minimum: 0, maximum: SUBSCRIPTION_MS_MAX }),
        'Duration for which the nodes should report changes, in milliseconds.',
      ),
      alarms: optional(
        Type.Boolean(),
        'True if the nodes should also respond with `node.alarms`, even if they have no alarms.',
      ),
      alarmChanges: optional(
        Type.Boolean(),
        'True if the nodes should also send `node.alarms` whenever an alarm changes.',
      ),
      alarmHistory: optional(Type.Boolean(), 'True if `node.alarms` should include `history`.'),
      forecast: optional(Type.Boolean(), 'True if the nodes should also send `node.forecast`.'),
      stateFrom: optional(nameSchema, 'The node that should also respond with `node.state`.'),
      omitsHistory,
    }),
  },
  'phases.tell': {
    scope: 'group',
    from: 'a node that serves an intersection',
    to: 'the reply address given in the request',
    via: 'one',
    when: 'Sent immediately in response to `phases.ask`. For the next `forMs` milliseconds, the status is also sent whenever a stage turns green, the control mode changes or the node applies a committed plan or call for its intersection. Only the eight most recent subscribers receive status updates.',
    readBy: 'operator commands, which subscribe to the event bus of their observer node',
    payload: Type.Object({
      intersection: required(Type.String({ maxLength: 200 }), 'Id of the intersection.'),
      moment: required(
        Type.Enum(['asked', 'taken', 'lit']),
        'Trigger of the status report. `asked`: an operator requested the status, or the control mode changed. `taken`: the node applied a committed plan or call. `lit`: a stage turned green.',
      ),
      mode: required(text, 'Control mode of the intersection.'),
      reason: optional(text, 'Why the intersection is not under adaptive control.'),
      stage: optional(text, 'Stage that is currently green.'),
      plan: optional(nameSchema, 'Plan that the intersection follows.'),
      call: optional(nameSchema, 'Preemption or priority call that the current green serves.'),
    }),
  },
} satisfies Record<string, MessageDefinition>;
