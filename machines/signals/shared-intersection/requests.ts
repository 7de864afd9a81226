/**
 * Tracks the requests that affect the schedule of shared intersections: preemptions, transit calls,
 * and the demand at the cabinets (`demand.ts`). Pure helper functions for `schedule.ts`.
 *
 * Only preemptions are part of the replicated state. Transit calls are written to the log, because
 * operators need confirmation that they were committed, and every node keeps them in memory so that
 * the next leader has them. Cabinet demand is sent only to the leader, which ignores stale reports.
 */

import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { lookUp, sortedKeys, withoutKey } from '../../collections/immutable-map.ts';
import { rightOf } from '../../district/commands/right-of-way.ts';
import {
  type CallTiming,
  findEffectiveCommand,
  findExpiredCalls,
  isSameTarget,
  replaceOrAppend,
} from '../../district/orders/active-calls.ts';
import type { ScheduleView } from './grant.ts';
import type { TransitCall } from './grant-priority.ts';
import { canServeGroup, type PreemptionRequest } from './next-grant.ts';
import { listPreemptionCalls, type ReceivedTimes, selectPreemption } from './preemptions.ts';

/**
 * Time allowed for nodes to give up the greens that conflict with a preemption, in milliseconds.
 */
const RELEASE_TIMEOUT_MS = 2_000;
/** Maximum number of tracked transit vehicles. Beyond this limit, the oldest is dropped. */
const TRANSITS_MAX = 64;
/** An approaching transit vehicle. Its call expires at `untilMs` on the node's clock. */
export interface TransitVehicle extends TransitCall {
  readonly intersection: string;
  readonly untilMs: number;
}

/**
 * A node's latest report of its pedestrian calls and lamp availability, and the time of that
 * report.
 */
interface CabinetReport {
  readonly intersection: string;
  readonly calls: readonly string[];
  readonly isDark: boolean;
  readonly atMs: number;
}

export type CabinetReports = Readonly<Record<string, CabinetReport>>;

interface RequestContext extends CallTiming {
  readonly id: string;
  readonly state: State;
  readonly preemptionsReceivedAt: ReceivedTimes;
  readonly timing: Timing;
  readonly transits: readonly TransitVehicle[];
  readonly cabinets: CabinetReports;
}

/**
 * Returns the cabinet reports that have not expired. A node repeats its report as long as it has
 * anything to report.
 */
const filterRecentReports = ({ cabinets, timing }: RequestContext, nowMs: number): CabinetReports =>
  Object.fromEntries(
    Object.entries(cabinets).filter(([, { atMs }]) => nowMs - atMs <= timing.heartbeatTimeoutMs),
  );

/** Stores a new report of pedestrian calls and lamp availability from this node or a peer. */
export const updateCabinetReports = (
  context: RequestContext,
  event: InboundMessageOf<'demand.tell'> | FactOf<'demand.changed'>,
): CabinetReports => {
  const { intersection, calls, isDark, at: atMs } = event;
  const node = event.type === 'demand.tell' ? event.from : context.id;
  const others = withoutKey(filterRecentReports(context, atMs), node);
  const hasDemand = isDark || calls.length > 0;
  return hasDemand ? { ...others, [node]: { intersection, calls, isDark, atMs } } : others;
};

/** True if a node has recently reported that its lamps are unavailable. */
export const hasUnavailableLamps = (
  context: RequestContext,
  node: string,
  nowMs: number,
): boolean => lookUp(filterRecentReports(context, nowMs), node)?.isDark === true;

/** Returns the signal groups with a pedestrian call at any cabinet of the intersection. */
export const listPedestrianCalls = (
  context: RequestContext,
  { id }: Intersection,
  nowMs: number,
): string[] => {
  const cabinets = filterRecentReports(context, nowMs);
  const calls = sortedKeys(cabinets).flatMap((node) => {
    const cabinet = lookUp(cabinets, node);
    return cabinet?.intersection === id ? cabinet.calls : [];
  });
  return [...new Set(calls)].sort();
};

export const findTransitCall = (
  { transits }: RequestContext,
  { id }: Intersection,
  nowMs: number,
) => transits.find(({ intersection, untilMs }) => intersection === id && nowMs < untilMs);

/**
 * Updates the list of approaching transit vehicles after a command is committed. A priority call
 * adds a vehicle. A vehicle whose green was extended is removed when the next stage is scheduled.
 */
export const updateTransitVehicles = (
  context: RequestContext,
  event: FactOf<'replica.committed' | 'calls.started'>,
): readonly TransitVehicle[] => {
  const { transits, state } = context;
  const effective = findEffectiveCommand(event, context);
  if (!effective) return transits;
  const { sinceMs } = effective;
  const command = decodeCommand(effective.command);
  if (command.kind === 'priority.checkOut') return transits.filter(({ id }) => id !== command.id);
  if (command.kind === 'priority.request') {
    const { id, intersection, group, forS } = command;
    const vehicle = { id, intersection, group, untilMs: sinceMs + forS * 1000 };
    const current = transits.filter((one) => one.untilMs > event.at);
    return replaceOrAppend(current, vehicle, (one) => isSameTarget(one, vehicle)).slice(
      -TRANSITS_MAX,
    );
  }
  if (command.kind !== 'right.grant') return transits;
  const previousCall = rightOf(state, command.intersection)?.last.call;
  const isServed = previousCall !== undefined && command.last.call !== previousCall;
  return isServed ? transits.filter(({ id }) => id !== previousCall) : transits;
};

export const findPreemptionRequest = (
  { state, preemptionsReceivedAt }: RequestContext,
  intersection: Intersection,
  now: number,
): PreemptionRequest | undefined => {
  const calls = listPreemptionCalls(state, preemptionsReceivedAt, { intersection, now });
  const activeCall = selectPreemption(state, calls, { intersection, now });
  if (!activeCall) return undefined;
  return {
    id: activeCall.id,
    group: activeCall.group,
    isReleaseOverdue: now - activeCall.fromMs > RELEASE_TIMEOUT_MS,
  };
};

/**
 * Converts an operator's request for a specific stage into a preemption request. The request is not
 * urgent, so greens that are already scheduled run to their end.
 */
export const findStageOrderRequest = (
  { orders = [] }: State,
  { id, stages }: Intersection,
): PreemptionRequest | undefined => {
  const order = orders.find((one) => one.intersection === id && one.order === 'stage');
  const stage = stages.find((one) => one.id === order?.of);
  const group = stage && greenGroupsOf(stage)[0];
  if (!stage || group === undefined) return undefined;
  return { id: `manual:${stage.id}`.slice(0, 64), group, stage: stage.id, isReleaseOverdue: true };
};

interface ClearCallsInput {
  readonly intersection: Intersection;
  readonly view: ScheduleView;
  readonly preemption: PreemptionRequest | undefined;
  readonly nowMs: number;
}

/**
 * Returns the commands that cancel expired preemptions, except those that `orders/calls.ts` counts
 * down. Also cancels the current preemption if no node with working lamps can serve it.
 */
export const createClearCommands = (
  { state, preemptionsReceivedAt, awaitsCallStart }: RequestContext,
  { intersection, view, preemption, nowMs }: ClearCallsInput,
): [string, Command][] => {
  const calls = listPreemptionCalls(state, preemptionsReceivedAt, { intersection, now: nowMs });
  const expired = findExpiredCalls(calls, nowMs)
    .map(({ id }) => id)
    .filter(
      (id) => !awaitsCallStart || state.preemptions?.some((one) => one.id === id && one.isLocal),
    );
  const isUnservable =
    preemption?.isReleaseOverdue && !canServeGroup(view, intersection, preemption.group);
  return [...expired, ...(preemption && isUnservable ? [preemption.id] : [])].map((id) => [
    `call ${id}`,
    { kind: 'preempt.clear', id },
  ]);
};
