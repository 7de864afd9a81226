/**
 * The status that nodes and lamp drivers report to `greenwave metrics` on their host. It consists
 * of gauges and of counters that start at zero when the process starts. Rates are computed by the
 * client.
 *
 * The client may run a different software version, so it ignores unknown fields, and new fields
 * must be optional.
 */

import { alarmSchema, endedAlarmSchema } from './alarms.ts';
import { parseValidJson } from './json.ts';
import { quorumStatusSchema } from './quorum-status.ts';
import { recordOf, type Static, Type } from './schema.ts';
import { schemaCheck } from './schema-check.ts';

/** How long an ended alarm is reported. This is twice Prometheus's default scrape interval. */
export const RECENT_ALARM_MS = 120_000;

const count = Type.Integer({ minimum: 0 });
const name = Type.String({ maxLength: 200 });

export const processMetricsSchema = Type.Object(
  {
    pid: Type.Integer({ description: 'Process id, in the process’s own PID namespace.' }),
    cpuS: Type.Number({ description: 'CPU time since the process started, in seconds.' }),
    memoryBytes: Type.Number({ description: 'Resident memory, in bytes.' }),
    lateMs: Type.Number({
      description:
        'Maximum delay of the process’s periodic timer in the last one to two minutes, in milliseconds.',
    }),
  },
  { description: 'Resource usage of a process.' },
);
export type ProcessMetrics = Static<typeof processMetricsSchema>;

export const nodeStatusSchema = Type.Object({
  type: Type.Literal('node.status'),
  node: name,
  process: processMetricsSchema,
  intersection: Type.Optional(name),
  /** The control mode that was in effect when a stage last turned green. */
  mode: Type.Optional(name),
  /** True if an external controller switches the lamps, so that the node needs no lamp driver. */
  hasExternalController: Type.Optional(Type.Boolean()),
  leader: Type.Optional(name),
  term: count,
  commit: count,
  /** Number of nodes in this node's membership list, including itself. */
  inView: count,
  /** Absent while the node belongs to no cluster. */
  quorum: Type.Optional(quorumStatusSchema),
  /** Suspicion level (φ) of each peer that this node monitors. */
  phi: recordOf(Type.Number()),
  /** Error bound of the node's estimate of the cluster time. Absent while there is no estimate. */
  clockBoundMs: Type.Optional(Type.Number()),
  /** Total number of sensors (`sensors`) and number of failed sensors (`failedSensors`). */
  sensors: count,
  failedSensors: count,
  elections: count,
  /** Number of green starts, counted separately for each control mode. */
  greens: recordOf(count),
  /** Number of greens that ended, by reason: `gapOut`, `maxOut` or `forceOff`. */
  greenEnds: recordOf(count),
  /** Number of rejected messages, by reason. */
  rejected: recordOf(count),
  sentBytes: count,
  receivedBytes: count,
  alarms: Type.Array(alarmSchema),
  /** The alarms that have ended in the last `RECENT_ALARM_MS`. */
  endedAlarms: Type.Optional(Type.Array(endedAlarmSchema)),
  /** Active operator overrides at the intersection. */
  orders: Type.Optional(
    Type.Array(
      Type.Object({
        order: name,
        of: Type.Optional(Type.String()),
        untilMs: Type.Optional(
          Type.Number({ description: 'Expiry time, in milliseconds since the Unix epoch.' }),
        ),
      }),
    ),
  ),
});
/** The status report that a node writes, as a single line, to each client of its status socket. */
export type NodeStatus = Static<typeof nodeStatusSchema>;

const statusValidator = schemaCheck(nodeStatusSchema);

/** Parses a node's status line. Returns undefined if the line is invalid, and never throws. */
export const parseNodeStatus = (text: string): NodeStatus | undefined =>
  parseValidJson(text, statusValidator.isValid);
