/**
 * The commands of a district's log and the state that they produce. Both extend those of the cluster
 * (`protocol/cluster/log-commands.ts`).
 */

import { auditFields } from '../../cluster/audit.ts';
import { idSchema } from '../../cluster/id.ts';
import {
  type CommandSchemas,
  clusterCommands,
  createCommandSchema,
  featuresSchema,
  MEMBERS_MAX,
  nameSchema,
  stateFields,
} from '../../cluster/log-commands.ts';
import { memberCommands } from '../../cluster/member-commands.ts';
import { WHOLE_DISTRICT } from '../../cluster/operator-limits.ts';
import { actorStateSchema } from '../../cluster/replicated-actor.ts';
import { timingSchema } from '../../cluster/timing.ts';
import { listTimingChanges } from '../../cluster/timing-change.ts';
import { count, type Static, type TSchema, Type } from '../../schema.ts';
import { GROUPS_MAX, INTERSECTION_LINKS_MAX, intersectionSchema, linkSchema } from '../district.ts';
import { describeCycle, planSchema } from '../plan.ts';
import { timetableSchema } from '../plan-timetable.ts';
import {
  ADJUSTMENTS_FEATURE,
  adjustCommandSchema,
  adjustmentSchema,
  assessCommandSchema,
  formatAdjustment,
  formatAssessment,
} from './adjustments.ts';
import type { CommandDefinition, OverloadedDefinition } from './command-definition.ts';
import { freeIntersectionsSchema, planOf } from './free-plans.ts';
import { historyFields } from './history.ts';
import {
  changeIdSchema,
  changeoverSchema,
  intersectionChangeSchema,
} from './intersection-change.ts';
import { followsSchema, mergeRecordSchema, mergesSchema } from './merge-record.ts';
import {
  ORDERS_MAX,
  orderEndFields,
  orderedLamps,
  orderGiveFields,
  orderSchema,
  targetsOf,
} from './operator-orders.ts';
import {
  formatEndedOverride,
  formatOrderDuration,
  formatStoredOverride,
  formatTargets,
} from './order-text.ts';
import {
  formatSettingNames,
  leaderTimeField,
  PLAN_SET_FEATURE,
  planEditSchema,
  planLoadFields,
  planReportFields,
  planSetSchema,
} from './plan-settings.ts';
import {
  originSchema,
  positionSchema,
  suspendedRegistersSchema,
  targetSchema,
  type Write,
  writeSchema,
} from './registers.ts';
import {
  grantSchema,
  lastStageSchema,
  registrationSchema,
  rightOfWaySchema,
  timescaleFields,
  timescaleSchema,
} from './right-of-way.ts';

const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });

/**
 * Maximum number of concurrent preemptions. If a new preemption exceeds this limit, the oldest one
 * is ended.
 */
export const PREEMPTIONS_MAX = 64;

/**
 * Duration of a preemption call, in seconds. The duration has an upper limit, because the caller
 * might never clear the call.
 */
const callDurationSchema = Type.Number({ exclusiveMinimum: 0, maximum: 600 });

/** How long a plan that an operator runs by hand suspends the schedule: at most a year. */
const planDurationSchema = Type.Number({ exclusiveMinimum: 0, maximum: 366 * 86_400 });

const preemptionFields = {
  id: nameSchema,
  intersection: idSchema,
  group: idSchema,
  afterS: Type.Optional(
    Type.Number({
      minimum: 0,
      maximum: 600,
      description:
        'Delay before the preemption begins, in seconds. It runs from when the leader appends the call.',
    }),
  ),
  forS: callDurationSchema,
  isLocal: Type.Optional(
    Type.Boolean({
      description:
        'True if the preemption call came from a cabinet input. The call then has the local rank of its signal group (`preemptRanks`), which by default takes precedence over all other calls.',
    }),
  ),
};
export const preemptionSchema = Type.Object(preemptionFields, {
  title: 'Preemption',
  description:
    'A preemption call that requests green for a signal group. The signal group stays green until the call is cleared or `forS` seconds have elapsed.',
});
export type Preemption = Static<typeof preemptionSchema>;

const retirementSchema = Type.Object(
  {
    nodes: Type.Array(nameSchema, { maxItems: MEMBERS_MAX }),
    intersections: Type.Array(idSchema, { maxItems: MEMBERS_MAX }),
  },
  {
    title: 'Retirement',
    description:
      'What an operator removes from the roster. An intersection is removed with its nodes, whereas a node leaves its intersection on the roster.',
  },
);
export type Retirement = Static<typeof retirementSchema>;

/** A member of another cluster. Its description travels as a value of a register. */
export const mergedMemberSchema = Type.Object({
  node: nameSchema,
  store: nameSchema,
  serves: idSchema,
  links: Type.Array(linkSchema, { maxItems: INTERSECTION_LINKS_MAX }),
  features: Type.Optional(featuresSchema),
});
export type MergedMember = Static<typeof mergedMemberSchema>;

/**
 * A command with the registers that it has written. `merge.record` contains such records, so this
 * type and `Command` are mutually recursive.
 */
export interface CommandRecord {
  readonly id: string;
  readonly command: Command;
  readonly writes: Write[];
}

export const commandRecordSchema = Type.Unsafe<CommandRecord>(
  Type.Object(
    {
      id: Type.String({ maxLength: 128 }),
      // The command that contains a record validates this one, because a schema cannot contain itself.
      command: Type.Object({ kind: Type.String() }),
      writes: Type.Array(writeSchema),
    },
    {
      title: 'Command record',
      description:
        'A command as it was submitted, and the registers in which nothing has replaced it.',
    },
  ),
);

/** The text of every entry that a merge appends. */
export const MERGE_TEXT = 'records a merge with another cluster';

/** Infers the parameters of a definition's functions from its schema. */
const defineCommand = <S extends TSchema>(definition: CommandDefinition<S, keyof State>) =>
  definition;

const defineOverloadedCommand = <S extends TSchema, Meaning extends string>(
  definition: OverloadedDefinition<S, Meaning>,
) => definition;

export const commandTable = {
  /**
   * The first log entry of every term. Committing this entry also commits the entries of earlier
   * leaders (Raft, section 5.4.2). A leader that keeps registers states the `origin` of the commands
   * that follow.
   */
  'term.open': defineCommand({
    schema: Type.Object({ leader: nameSchema, origin: Type.Optional(originSchema) }),
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ leader }) => `${leader} starts its term as leader`,
  }),
  /**
   * Creates the registers from what is in force, once the last member has been upgraded. A new
   * cluster does that with its first `term.open`. The values have `seen` the cluster's earlier ones.
   */
  'registers.begin': defineCommand({
    schema: Type.Object({
      origin: originSchema,
      seen: Type.Optional(suspendedRegistersSchema),
    }),
    signature: 'none',
    permission: null,
    feature: null,
    text: () => 'all members are upgraded, and record the origins of commands',
  }),
  /**
   * Records a step of a merge with another cluster: its `direction`, a part of a state transfer,
   * the `receipts` for whole state transfers, or a `keeper`, whose cabinet keeps the disputed
   * description or the held override that it `follows`. `records` are merged into the registers,
   * and `held` are held back. `unverified` names this cluster's own overrides that lack a valid
   * signature, and `timing` is the timing that is in effect in it. `atMs` is the time of day, for
   * conflicts in the history.
   */
  'merge.record': defineCommand({
    schema: Type.Object({
      direction: mergeRecordSchema.properties.direction,
      receipts: mergeRecordSchema.properties.receipts,
      records: Type.Optional(Type.Array(commandRecordSchema)),
      held: Type.Optional(Type.Array(commandRecordSchema)),
      roster: Type.Optional(Type.Array(mergedMemberSchema, { maxItems: MEMBERS_MAX })),
      history: mergeRecordSchema.properties.history,
      unverified: Type.Optional(Type.Array(Type.String())),
      timing: Type.Optional(timingSchema),
      atMs: Type.Optional(Type.Number({ minimum: 0 })),
      keeper: Type.Optional(Type.Object({ node: idSchema, follows: followsSchema })),
    }),
    signature: 'operator',
    permission: null,
    feature: null,
    text: () => MERGE_TEXT,
  }),
  /**
   * Adds a node and the configuration of its intersection to the district. Any node that later
   * registers the same intersection must have the same configuration. With `change`, an operator
   * replaces the configuration instead.
   */
  'district.admit': defineOverloadedCommand({
    schema: Type.Object({
      node: nameSchema,
      store: nameSchema,
      intersection: Type.Optional(intersectionSchema),
      links: Type.Array(linkSchema, { maxItems: 64 }),
      features: Type.Optional(featuresSchema),
      change: Type.Optional(intersectionChangeSchema),
      ...auditFields,
    }),
    meanings: {
      'member.admit': {
        signature: 'none',
        permission: null,
        feature: null,
        text: ({ node, intersection }) =>
          `admits ${node}${intersection ? ` with ${intersection.id}` : ''}`,
      },
      'description.change': {
        signature: 'endToEnd',
        permission: ({ intersection }) =>
          intersection && { command: 'change', intersections: [intersection.id] },
        feature: null,
        text: ({ intersection }) => `changes the description of ${intersection?.id}`,
      },
    },
  }),
  /**
   * With `retire`, an operator removes nodes or intersections from the roster. Otherwise the
   * command removes `node` with its intersection, as the leader of an application's cluster does
   * on a full roster.
   */
  'district.dismiss': defineOverloadedCommand({
    schema: Type.Object({
      node: nameSchema,
      retire: Type.Optional(retirementSchema),
      ...auditFields,
    }),
    meanings: {
      'member.dismiss': {
        signature: 'endToEnd',
        permission: null,
        feature: null,
        text: ({ node }) => `removes ${node}`,
      },
      'roster.retire': {
        signature: 'endToEnd',
        permission: null,
        feature: null,
        text: ({ retire }) => `retires ${retire?.intersections.concat(retire.nodes).join(', ')}`,
      },
    },
  }),
  'voters.change': defineCommand({
    schema: clusterCommands['voters.change'],
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ voters }) => `voters are ${voters.map(({ node }) => node).join(', ')}`,
  }),
  /**
   * Adopts a plan for the intersections that the plan lists. `basedOn` is the digest of the plan that
   * it was derived from. The leader refuses the command if a third plan is active. With `forS`,
   * the schedule resumes that many seconds after the leader has received the command.
   */
  'plan.adopt': defineCommand({
    schema: Type.Object({
      plan: planSchema,
      free: Type.Optional(freeIntersectionsSchema),
      basedOn: Type.Optional(digest),
      forS: Type.Optional(planDurationSchema),
      ...leaderTimeField,
      ...auditFields,
    }),
    signature: 'operator',
    permission: ({ plan }) => ({
      command: 'plan',
      intersections: plan.intersections.map(({ id }) => id),
    }),
    feature: null,
    text: (command) => `plan ${command.plan.id}, ${describeCycle(planOf(command))}`,
  }),
  /**
   * Lays other `timings` over the running plan at a set of linked `intersections`, in place of any
   * earlier ones. Only the leader proposes it. It is invalid if their timings in the plan have changed.
   */
  'plan.adjust': defineCommand({
    schema: adjustCommandSchema,
    signature: 'operator',
    permission: null,
    feature: ADJUSTMENTS_FEATURE,
    text: formatAdjustment,
  }),
  /** Keeps an adjustment, or restores the timings from before it, by the waits that were measured. */
  'plan.assess': defineCommand({
    schema: assessCommandSchema,
    signature: 'operator',
    permission: null,
    feature: ADJUSTMENTS_FEATURE,
    text: formatAssessment,
  }),
  /**
   * Changes settings of the named plans or the schedule, and the running plan if it is one of them.
   * The leader refuses the command if a setting is neither what its `basedOn` says nor the new value.
   * A new schedule replaces an operator's timetable.
   */
  'plans.edit': defineCommand({
    schema: Type.Object({ settings: Type.Array(planEditSchema, { minItems: 1 }), ...auditFields }),
    signature: 'operator',
    permission: ({ settings }) => ({
      command: 'plan',
      intersections: settings.map((one) =>
        one.kind === 'timing' ? one.intersection : WHOLE_DISTRICT,
      ),
    }),
    feature: PLAN_SET_FEATURE,
    text: ({ settings }) => `changes ${formatSettingNames(settings)}`,
  }),
  /**
   * Loads the plans and the schedule from the leader's district file, whose plans have this `digest`.
   * It is valid once for a district that has loaded none, and then for a digest that is due
   * (`plans.report`). The parts, numbered from 0, take effect together with the last one. A setting
   * that an operator has edited keeps its value. In a merge, the command has all settings of the other
   * cluster, and the number of its `loads`.
   */
  'plans.load': defineCommand({
    schema: Type.Object(planLoadFields),
    signature: 'operator',
    permission: null,
    feature: PLAN_SET_FEATURE,
    text: ({ isLast, part }) =>
      `loads the plans and the schedule from the district files${isLast ? '' : ` (part ${part + 1})`}`,
  }),
  /**
   * Records the digest of the plans in a node's district file. A new digest becomes due if every
   * member has reported it, except those that are `absent` from the node's view.
   */
  'plans.report': defineCommand({
    schema: Type.Object(planReportFields),
    signature: 'none',
    permission: null,
    feature: PLAN_SET_FEATURE,
    text: ({ node, digest }) => `the district file of ${node} has the plans ${digest}`,
  }),
  /**
   * Makes the current leader's clock the time reference for right-of-way leases at shared
   * intersections. The optional `to` field gives an upper bound on the offset between this clock
   * and an earlier leader's clock.
   */
  'timescale.open': defineCommand({
    schema: Type.Object({
      ...timescaleFields,
      to: Type.Optional(Type.Object({ term: count, boundMs: Type.Number({ minimum: 0 }) })),
    }),
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ term }) => `sets the leader’s clock as the time reference for term ${term}`,
  }),
  /**
   * Registers the current incarnation of a node at a shared intersection. Only the registered
   * incarnation may release the node's right-of-way leases early.
   */
  'right.enter': defineCommand({
    schema: Type.Object({ node: nameSchema, incarnation: count }),
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ node }) => `${node} registers at its shared intersection`,
  }),
  /**
   * Grants right-of-way leases, which allow signal groups of a shared intersection to show green
   * for a limited time. Times are measured on the clock of the latest leader, identified by `term`.
   * The `present` field records when each node of the intersection was last known to be a member of
   * this cluster.
   */
  'right.grant': defineCommand({
    schema: Type.Object({
      intersection: idSchema,
      term: count,
      nowMs: Type.Number(),
      present: Type.Array(Type.Object({ node: nameSchema, sinceMs: Type.Number() }), {
        maxItems: GROUPS_MAX,
      }),
      last: lastStageSchema,
      grants: Type.Array(grantSchema, { minItems: 1, maxItems: GROUPS_MAX }),
    }),
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ last, intersection }) =>
      `right-of-way lease for stage ${last.stage} at ${intersection}`,
  }),
  /**
   * Reserves a period in which no signal group of a shared intersection may show green. During that
   * period, an operator override may make all lamps flash amber or go dark.
   */
  'right.rest': defineCommand({
    schema: Type.Object({
      intersection: idSchema,
      term: count,
      nowMs: Type.Number(),
      present: Type.Array(Type.Object({ node: nameSchema, sinceMs: Type.Number() }), {
        maxItems: GROUPS_MAX,
      }),
      fromMs: Type.Number(),
      untilMs: Type.Number(),
    }),
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ intersection }) => `${intersection} may flash or go dark for an operator override`,
  }),
  /**
   * Releases a right-of-way lease early, so that it ends at `untilMs`. The node that holds the
   * lease proposes this command.
   */
  'right.release': defineCommand({
    schema: Type.Object({
      intersection: idSchema,
      node: nameSchema,
      incarnation: count,
      group: idSchema,
      term: count,
      fromMs: Type.Number(),
      untilMs: Type.Number(),
    }),
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ node, group, intersection }) =>
      `${node} releases the rest of the right-of-way lease for ${group} at ${intersection}`,
  }),
  /**
   * Starts a preemption: a signal group receives green regardless of the plan. A call with an
   * existing id renews the earlier call: it sets the end anew, and never postpones the start.
   *
   * The call's delay and duration run from when the leader appends it. Nodes count them down on their
   * monotonic clocks, and a node that has missed the entry asks for the remainder (`calls.ask`).
   */
  'preempt.call': defineCommand({
    schema: Type.Object({ ...preemptionFields, ...auditFields }),
    signature: ({ isLocal }) => (isLocal === true ? 'none' : 'operator'),
    permission: ({ intersection }) => ({ command: 'preempt', intersections: [intersection] }),
    feature: ({ intersection }) => ({ feature: 'calls', targets: [intersection] }),
    text: ({ group, intersection, forS }) =>
      `green for ${group} at ${intersection}, ${forS} s at most`,
  }),
  /**
   * Ends a preemption. With `acknowledges`, the command instead records in the history that an
   * operator acknowledged the alarms of that intersection, sensor or node. With `merge`, it records
   * a step of a merge in a cluster without registers.
   *
   * A node that clears an expired call sets `unlessRenewedAfter` to its commit index. The leader
   * refuses the command if a later entry renews the call.
   */
  'preempt.clear': defineOverloadedCommand({
    schema: Type.Object({
      id: nameSchema,
      unlessRenewedAfter: Type.Optional(count),
      acknowledges: Type.Optional(Type.String({ maxLength: 200 })),
      merge: Type.Optional(mergeRecordSchema),
      ...auditFields,
    }),
    meanings: {
      'preempt.end': {
        signature: 'none',
        permission: null,
        feature: null,
        text: ({ id }) => `preemption ${id} cleared`,
      },
      'alarm.acknowledge': {
        signature: 'operator',
        permission: () => ({ command: 'acknowledge', intersections: [] }),
        feature: null,
        // No client writes both fields, but a stored log must give the same history as before.
        text: ({ merge, acknowledges }) =>
          merge ? MERGE_TEXT : `alarms of ${acknowledges} acknowledged`,
      },
      'merge.step': {
        signature: 'operator',
        permission: null,
        feature: null,
        text: () => MERGE_TEXT,
      },
    },
  }),
  /**
   * Transit signal priority: a signal group receives one early or extended green, within the limits
   * of the plan. A priority call is so short-lived that it is not stored in the replicated state.
   *
   * A vehicle that states its travel time to the stop line (`etaS`) checks in: its call lasts until
   * it checks out (`checksOut`) or the call expires. It updates the call by repeating the id.
   */
  'priority.call': defineOverloadedCommand({
    schema: Type.Object({
      id: nameSchema,
      intersection: idSchema,
      group: idSchema,
      forS: callDurationSchema,
      etaS: Type.Optional(Type.Number({ minimum: 0, maximum: 600 })),
      checksOut: Type.Optional(Type.Boolean()),
      ...auditFields,
    }),
    meanings: {
      'priority.request': {
        signature: 'operator',
        permission: ({ intersection }) => ({ command: 'priority', intersections: [intersection] }),
        feature: ({ intersection }) => ({ feature: 'calls', targets: [intersection] }),
        text: ({ group, intersection }) => `priority for ${group} at ${intersection}`,
      },
      'priority.checkOut': {
        signature: 'operator',
        permission: ({ intersection }) => ({ command: 'priority', intersections: [intersection] }),
        feature: ({ intersection }) => ({ feature: 'calls', targets: [intersection] }),
        text: ({ group, intersection }) => `priority for ${group} at ${intersection} ended`,
      },
    },
  }),
  /**
   * Sets an operator override, which lasts until it expires or is superseded. It replaces any
   * conflicting overrides.
   */
  'order.give': defineCommand({
    schema: Type.Object(orderGiveFields),
    signature: 'endToEnd',
    permission: (command) => ({ command: 'order', intersections: targetsOf(command) }),
    feature: (command) => {
      if (command.order === 'sensor' || command.order === 'sensitivity') return undefined;
      const feature = orderedLamps([command]) ? 'lampOverrides' : 'controlOverrides';
      return { feature, targets: targetsOf(command) };
    },
    text: (command) =>
      `${formatTargets(command)}: override set: ${formatStoredOverride(command)}${formatOrderDuration(command)}`,
  }),
  /** Ends operator overrides at an intersection: all of them, all of one kind, or a single one. */
  'order.end': defineCommand({
    schema: Type.Object(orderEndFields),
    signature: ({ untilMs }) => (untilMs === undefined ? 'operator' : 'none'),
    permission: (command) => ({ command: 'order', intersections: targetsOf(command) }),
    feature: null,
    text: (command) => `${formatTargets(command)}: override ended: ${formatEndedOverride(command)}`,
  }),
  /**
   * Confirms that the lamp driver of one node at a shared intersection has left normal signal
   * operation. Each node confirms before an operator override makes the lamps flash amber or go
   * dark. With `change`, the node instead confirms that its cabinet has completed that changeover.
   */
  'order.ready': defineOverloadedCommand({
    schema: Type.Object({
      intersection: idSchema,
      node: nameSchema,
      incarnation: count,
      change: Type.Optional(changeIdSchema),
    }),
    meanings: {
      'flash.ready': {
        signature: 'none',
        permission: null,
        feature: null,
        text: ({ node, intersection }) =>
          `${node} has left normal signal operation at ${intersection}`,
      },
      'changeover.ready': {
        signature: 'none',
        permission: null,
        feature: null,
        text: ({ node, intersection }) => `${node} has changed over at ${intersection}`,
      },
    },
  }),
  /**
   * Sets a time-of-day schedule for the named plans. If `timetable` is omitted, the
   * plans revert to the agreed schedule. `basedOn` is as in `plan.adopt`, and the digest of `null`
   * stands for no timetable.
   */
  'timetable.set': defineCommand({
    schema: Type.Object({
      timetable: Type.Optional(timetableSchema),
      basedOn: Type.Optional(digest),
      ...auditFields,
    }),
    signature: 'operator',
    permission: () => ({ command: 'plan', intersections: [WHOLE_DISTRICT] }),
    feature: null,
    text: ({ timetable }) =>
      timetable ? 'plans follow an operator timetable' : 'plans revert to their configured hours',
  }),
  'contract.prepare': defineCommand({
    schema: clusterCommands['contract.prepare'],
    signature: 'operator',
    permission: () => ({ command: 'contract', intersections: [WHOLE_DISTRICT] }),
    feature: null,
    text: ({ from, to }) =>
      `prepares a configuration change: ${listTimingChanges(from, to).join(', ')}`,
  }),
  'contract.ready': defineCommand({
    schema: clusterCommands['contract.ready'],
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ node }) => `${node} is ready for the new configuration`,
  }),
  'contract.switch': defineCommand({
    schema: clusterCommands['contract.switch'],
    signature: 'none',
    permission: null,
    feature: null,
    text: ({ absent }) =>
      `the new configuration is in effect${absent.length > 0 ? ` (absent: ${absent.join(', ')})` : ''}`,
  }),
  'contract.withdraw': defineCommand({
    schema: clusterCommands['contract.withdraw'],
    signature: 'operator',
    permission: () => ({ command: 'contract', intersections: [WHOLE_DISTRICT] }),
    feature: null,
    text: () => 'withdraws the configuration change',
  }),
  'actor.commit': defineCommand({
    schema: memberCommands['actor.commit'],
    signature: 'none',
    permission: null,
    // Its clusters have names of their own, which no earlier release joins.
    feature: null,
    text: () => 'stores the state of the replicated actor',
  }),
} as const;

type CommandTable = typeof commandTable;
/**
 * A command in the replicated log, discriminated by `kind`. `docs/reference/protocol.md` describes
 * each command.
 */
export type Command = {
  [K in keyof CommandTable]: { kind: K } & Static<CommandTable[K]['schema']>;
}[keyof CommandTable];

export const commandSchemas: CommandSchemas = Object.fromEntries(
  Object.entries(commandTable).map(([kind, { schema }]) => [kind, schema]),
);

export const commandSchema = createCommandSchema(commandSchemas);

export const entrySchema = Type.Object({
  term: Type.Integer({ minimum: 0 }),
  command: Type.Unsafe<Command>(commandSchema),
});
/** One entry of the log. */
export type Entry = Static<typeof entrySchema>;

export const memberSchema = Type.Object({
  node: nameSchema,
  store: nameSchema,
  intersection: Type.Optional(intersectionSchema),
  links: Type.Array(linkSchema),
  features: Type.Optional(featuresSchema),
});
export type Member = Static<typeof memberSchema>;

/** The kinds of register (`registers.ts`). A merge puts them in force in this order, so append a new one. */
export const REGISTER_KINDS = [
  'node',
  'order',
  'description',
  'plan',
  'timetable',
  'timing',
  'preemption',
  'planSetting',
  'planFile',
] as const;
export type RegisterKind = (typeof REGISTER_KINDS)[number];

export const registersSchema = Type.Object(
  {
    ...positionSchema.properties,
    records: Type.Array(commandRecordSchema),
    held: Type.Array(commandRecordSchema, {
      description: 'Commands of other clusters whose signature could not be verified.',
    }),
    conflicts: Type.Array(Type.Object({ target: targetSchema, text: Type.String() }), {
      description: 'The registers about which the alarm `mergeConflict` asks the operator.',
    }),
  },
  {
    title: 'Registers',
    description: 'The origins of what operators have set. Absent while a member is not upgraded.',
  },
);
export type Registers = Static<typeof registersSchema>;

export const stateSchema = Type.Object(
  {
    voters: stateFields.voters,
    members: Type.Array(memberSchema, { maxItems: MEMBERS_MAX }),
    retired: stateFields.retired,
    plan: Type.Optional(planSchema),
    free: Type.Optional(freeIntersectionsSchema),
    unplanned: Type.Optional(
      Type.Array(idSchema, {
        maxItems: MEMBERS_MAX,
        description: 'The intersections that the plan omitted when it was adopted.',
      }),
    ),
    planExpiry: Type.Optional(
      Type.Object(
        { forS: planDurationSchema, untilMs: Type.Number() },
        { description: 'When a plan that an operator runs by hand ends, in Unix milliseconds.' },
      ),
    ),
    planSet: Type.Optional(planSetSchema),
    adjustments: Type.Optional(Type.Array(adjustmentSchema)),
    contract: stateFields.contract,
    timescales: Type.Optional(Type.Array(timescaleSchema)),
    entered: Type.Optional(Type.Array(registrationSchema)),
    rights: Type.Optional(Type.Array(rightOfWaySchema)),
    changeovers: Type.Optional(Type.Array(changeoverSchema, { maxItems: MEMBERS_MAX })),
    preemptions: Type.Optional(
      Type.Array(preemptionSchema, {
        maxItems: PREEMPTIONS_MAX,
        description:
          'Active preemptions, in the order in which they were last requested. The order of service depends on their ranks and start times.',
      }),
    ),
    timetable: Type.Optional(timetableSchema),
    orders: Type.Optional(
      Type.Array(orderSchema, {
        maxItems: MEMBERS_MAX * ORDERS_MAX,
        description: 'Operator overrides, oldest first.',
      }),
    ),
    registers: Type.Optional(registersSchema),
    suspendedRegisters: Type.Optional(suspendedRegistersSchema),
    merges: Type.Optional(mergesSchema),
    actor: Type.Optional(actorStateSchema),
    ...historyFields,
  },
  { title: 'Replicated state' },
);
/**
 * The replicated state that results from applying the committed log: voters, members, plan, cluster
 * configuration, right-of-way leases, preemptions and operator overrides. Arrays are sorted by
 * node, term or intersection.
 */
export type State = Static<typeof stateSchema>;
