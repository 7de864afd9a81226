/**
 * The journal: a node's events, as one JSON object per line. Other programs read it, so its fields
 * must not change.
 */

import { type AlarmChange, alarmFields } from '../../alarms.ts';
import { lampSchema } from '../../cabinet/lamp.ts';
import { type VoteRefusalCode, voteRefusalCodeSchema } from '../../cluster/reason-codes.ts';
import { recordOf, type Static, Type } from '../../schema.ts';
import type { Fact } from '../events/event.ts';
import { facts, UNJOURNALED_FACTS } from '../events/local-events.ts';
import { type Plan, runningPlanSchema } from '../plan.ts';
import { type ModeReport, modeReportSchema } from '../status/control-mode.ts';
import { type ActivityRecord, activityFields } from './activity-lines.ts';
import { type InjectedFault, injectedFaultSchema } from './injected-fault.ts';
import {
  type RoadsRecord,
  roadsFields,
  type TrafficRecord,
  trafficFields,
} from './traffic-lines.ts';

const common = {
  t: Type.Number({
    description:
      'Time in milliseconds since the Unix epoch, or virtual milliseconds in a simulation.',
  }),
  node: Type.String({ description: 'The node that the line refers to.' }),
};
const text = Type.String();
const count = Type.Integer({ minimum: 0 });
const bytes = count;
const id = Type.String({
  description: 'Message id: the sender’s incarnation and the message counter, separated by a dot.',
});
const message = { type: text, peer: text, id, bytes };
const cause = Type.Optional(
  Type.String({
    description:
      'The message that caused this journal line, written as the sender’s id and the message id, separated by a space.',
  }),
);

const factSchema = Type.Union(
  Object.entries(facts)
    .filter(([type]) => !UNJOURNALED_FACTS.has(type))
    .map(([type, schema]) => Type.Object({ type: Type.Literal(type), ...schema.properties })),
);

/** Node status fields that an observer derives from messages. */
const observedFields = {
  incarnation: Type.Optional(count),
  group: Type.Optional(text),
  leader: Type.Optional(text),
  term: Type.Optional(count),
  commit: Type.Optional(count),
  phi: Type.Optional(
    Type.Number({ description: 'Suspicion level (φ) of the node, as measured by the observer.' }),
  ),
  stage: Type.Optional(text),
  mode: Type.Optional(text),
  modeReason: Type.Optional(
    Type.String({ description: 'Why the intersection is not under adaptive control.' }),
  ),
  plan: Type.Optional(text),
};
const observedSchema = Type.Object(observedFields);
/** The status of a node, as an observer derives it from the node's messages. */
export type ObservedNodeStatus = Static<typeof observedSchema>;

const logFields = {
  last: Type.Integer({ minimum: 0, description: 'Index of the last entry in the log.' }),
  terms: Type.Array(count, {
    description: 'Terms of the last entries, up to 16 of them, ending with the entry at `last`.',
  }),
  stored: Type.Integer({ minimum: 0, description: 'Highest index that is on the node’s disk.' }),
  commit: Type.Integer({
    minimum: 0,
    description: 'Highest index that the node knows to be committed.',
  }),
  pending: Type.Optional(
    Type.Array(Type.Object({ index: count, text: Type.String() }), {
      description:
        'Operator commands among the last 16 entries that are not known to be committed, each with its `index` and a `text` for display.',
    }),
  ),
};
const logSchema = Type.Object(logFields);
/** The end of one node's copy of the replicated log. */
export type LogTail = Static<typeof logSchema>;

export const journalTable = {
  /**
   * The lamp states of the signal groups that a node serves. The lamp driver writes a line on every
   * change, even after the node has crashed. `node` is the node that serves the intersection or, at
   * a shared intersection, the intersection's id.
   */
  lamps: Type.Object({
    ...common,
    kind: Type.Literal('lamps'),
    intersection: text,
    nowMs: Type.Optional(
      Type.Number({
        description: 'Time on the monotonic clock of the lamp driver’s host, in milliseconds.',
      }),
    ),
    lamps: recordOf(lampSchema),
    byOrder: Type.Optional(
      Type.Boolean({
        description: 'True if the lamps are flashing or dark because of an operator override.',
      }),
    ),
    byFallback: Type.Optional(
      Type.Boolean({
        description: 'True if the lamp driver is playing its fallback cycle, or the way into it.',
      }),
    ),
  }),
  /** A local event, emitted by one of the node's machines or connections. */
  fact: Type.Object({
    ...common,
    kind: Type.Literal('fact'),
    event: factSchema,
    groupMs: Type.Optional(
      Type.Number({
        description:
          'Current cluster time, in milliseconds. The time is recorded only for `timekeeper.synced` events.',
      }),
    ),
    cause,
  }),
  /** A message was received and accepted. */
  heard: Type.Object({ ...common, kind: Type.Literal('heard'), ...message }),
  /** A duplicate message was received and dropped. At most 20 duplicates are logged per second. */
  repeated: Type.Object({ ...common, kind: Type.Literal('repeated'), ...message }),
  /**
   * A message was sent. `peer` is `all` for multicast, or `HOST:PORT` if the recipient is not a
   * known node.
   */
  said: Type.Object({
    ...common,
    kind: Type.Literal('said'),
    ...message,
    granted: Type.Optional(
      Type.Boolean({ description: 'Whether a response grants the requested vote or pre-vote.' }),
    ),
    refusal: Type.Optional(voteRefusalCodeSchema),
    contents: Type.Optional(
      Type.Object(
        {},
        { description: 'Content of the message, if the journal is configured to include it.' },
      ),
    ),
    cause,
  }),
  /**
   * A state machine entered a state. The supervisor of all other machines is logged under the
   * machine name `node`.
   */
  state: Type.Object({
    ...common,
    kind: Type.Literal('state'),
    machine: text,
    value: Type.Unknown({
      description: 'The state value: a state name, or an object with the state of each region.',
    }),
    cause,
  }),
  /** The node has appended, replaced, stored or committed entries of the replicated log. */
  log: Type.Object({ ...common, kind: Type.Literal('log'), ...logFields }),
  /**
   * A message, a cluster configuration or an intersection description was rejected. Each rejection
   * reason is logged at most once per second. The next line with the same reason reports how many
   * rejections were not logged.
   */
  refused: Type.Object({
    ...common,
    kind: Type.Literal('refused'),
    reason: text,
    code: Type.Optional(
      Type.String({
        description:
          'Code for the kind of rejection. Programs should match the code instead of `reason`, whose wording may change.',
      }),
    ),
    peer: Type.Optional(text),
  }),
  /**
   * An error or warning for operators. A line whose `node` field is `city` instead records a fault
   * that was injected by a simulation or from the web UI of `greenwave up`. For example, `cut n1 →
   * n2` records a broken network link. With `violation`, it records why a simulation has stopped.
   */
  error: Type.Object({
    ...common,
    kind: Type.Literal('error'),
    message: text,
    fault: Type.Optional(injectedFaultSchema),
    violation: Type.Optional(
      Type.Object(
        { invariant: text, nodes: Type.Array(text) },
        { description: 'The name of the violated invariant, and the nodes that are involved.' },
      ),
    ),
  }),
  /**
   * One of the node's alarms was raised (`raised`), acknowledged (`acknowledged`) or cleared
   * (`ended`). `by` names the operator who acknowledged the alarm.
   */
  alarm: Type.Object({
    ...common,
    kind: Type.Literal('alarm'),
    standing: Type.Enum(['raised', 'acknowledged', 'ended']),
    ...alarmFields,
    by: Type.Optional(text),
  }),
  /**
   * The control mode or its reason has changed. `reason` says why the intersection is not under
   * adaptive control, whatever `mode` says. It is absent while adaptive control runs. Until the lamps
   * show an order, the mode is `changing to flash` or `changing to dark`.
   */
  mode: Type.Object({ ...common, kind: Type.Literal('mode'), ...modeReportSchema.properties }),
  /** The node has started with this start-up status, or has changed to it. */
  startup: Type.Object({
    ...common,
    kind: Type.Literal('startup'),
    status: Type.String({ description: 'The start-up status, such as `verified`.' }),
  }),
  /** The node's local time has another source or a new estimate, or has passed midnight. */
  timeBase: Type.Object({
    ...common,
    kind: Type.Literal('timeBase'),
    source: Type.String({
      description:
        'The source of the local time: `leader`, `carried` (from the last leader) or `host`.',
    }),
    localMs: Type.Optional(
      Type.Number({
        description: 'The local time, in milliseconds since 1970-01-01 00:00 in its zone.',
      }),
    ),
    zoneMs: Type.Optional(
      Type.Number({ description: 'The offset of the local time from UTC, in milliseconds.' }),
    ),
    planMs: Type.Optional(
      Type.Number({
        description:
          'The time in which the plan’s offsets count, in milliseconds: usually the time since local midnight.',
      }),
    ),
  }),
  /** The node runs a plan that it has selected without a leader, or the committed plan again. */
  timetable: Type.Object({ ...common, kind: Type.Literal('timetable'), plan: runningPlanSchema }),
  /**
   * A node process under `greenwave up` started or exited, or was stopped or continued by a signal.
   */
  process: Type.Object({
    ...common,
    kind: Type.Literal('process'),
    standing: Type.Enum(['started', 'ended', 'stopped', 'continued']),
    pid: Type.Optional(Type.Integer({ minimum: 0 })),
    how: Type.Optional(text),
  }),
  /**
   * The status of a node, as `greenwave watch` derives it from the node's messages. The status
   * shows whether the node is in the observer's membership list (`there`) or has been removed from
   * it (`gone`).
   */
  seen: Type.Object({
    ...common,
    kind: Type.Literal('seen'),
    by: Type.String({ description: 'The observer that derived this status from messages.' }),
    standing: Type.Enum(['there', 'gone']),
    ...observedFields,
  }),
  /**
   * The detectors, calls, reasons and signal forecast of an intersection. A line contains only the
   * fields that have changed. Without `--contents`, a node writes only `terminations`.
   * `greenwave watch` writes only forecasts.
   */
  activity: Type.Object({ ...common, kind: Type.Literal('activity'), ...activityFields }),
  /**
   * The road network of the traffic simulation. The network is written once, before the first
   * `traffic` line, with `node` set to `traffic`.
   */
  roads: Type.Object({ ...common, kind: Type.Literal('roads'), ...roadsFields }),
  /**
   * The state of the simulated traffic, written once per second, or once per SUMO step under
   * `greenwave up --sumo`. With more than 1000 vehicles, only every other line includes the vehicle
   * positions (`vehicles`). With more than 2000 vehicles, only every third line includes them.
   */
  traffic: Type.Object({ ...common, kind: Type.Literal('traffic'), ...trafficFields }),
  /**
   * The SUMO scenario of `greenwave drive` has started, after the warm-up of the nodes, or has ended.
   * `node` is `traffic`.
   */
  scenario: Type.Object({
    ...common,
    kind: Type.Literal('scenario'),
    status: Type.Enum(['started', 'ended']),
    timeS: Type.Number({ description: 'SUMO time, in seconds.' }),
  }),
  /**
   * The last journal line that `greenwave up` writes. `findings` lists the safety violations, and
   * `traffic` summarises the simulated traffic.
   */
  summary: Type.Object({
    ...common,
    kind: Type.Literal('summary'),
    unsafe: Type.Integer({ minimum: 0 }),
    seconds: Type.Number(),
  }),
} as const;

export const journalSchema = Type.Union(Object.values(journalTable), { title: 'Journal line' });

type CommonFields = { t: number; node: string };
type MessageFields = { type: string; peer: string; id: string; bytes: number };
type CauseField = { cause?: string };
/**
 * One line of the journal, discriminated by `kind`. `t` is the time in milliseconds, and `node` is
 * the node that the line refers to. `docs/reference/journal.md` describes each kind.
 */
export type JournalLine = CommonFields &
  (
    | {
        kind: 'lamps';
        intersection: string;
        nowMs?: number;
        lamps: Record<string, Static<typeof lampSchema>>;
        byOrder?: boolean;
        byFallback?: boolean;
      }
    | ({ kind: 'fact'; event: Fact; groupMs?: number } & CauseField)
    | ({ kind: 'heard' | 'repeated' } & MessageFields)
    | ({
        kind: 'said';
        granted?: boolean;
        refusal?: VoteRefusalCode;
        contents?: object;
      } & MessageFields &
        CauseField)
    | ({ kind: 'state'; machine: string; value: unknown } & CauseField)
    | ({ kind: 'log' } & LogTail)
    | { kind: 'refused'; reason: string; code?: string; peer?: string }
    | {
        kind: 'error';
        message: string;
        fault?: InjectedFault;
        violation?: { invariant: string; nodes: string[] };
      }
    | ({ kind: 'alarm' } & Omit<AlarmChange, 'node'>)
    | {
        kind: 'process';
        standing: 'started' | 'ended' | 'stopped' | 'continued';
        pid?: number;
        how?: string;
      }
    | ({ kind: 'seen'; by: string; standing: 'there' | 'gone' } & ObservedNodeStatus)
    | ({ kind: 'mode' } & ModeReport)
    | { kind: 'startup'; status: string }
    | { kind: 'timeBase'; source: string; localMs?: number; zoneMs?: number; planMs?: number }
    | { kind: 'timetable'; plan: Plan }
    | ({ kind: 'activity' } & ActivityRecord)
    | ({ kind: 'roads' } & RoadsRecord)
    | ({ kind: 'traffic' } & TrafficRecord)
    | { kind: 'scenario'; status: 'started' | 'ended'; timeS: number }
    | { kind: 'summary'; unsafe: number; seconds: number }
  );
