/**
 * Tracks the requests that affect the schedule of shared intersections: preemptions, transit calls,
 * and the demand at the cabinets (`demand.ts`). Pure helper functions for `schedule.ts`.
 *
 * Only preemptions are part of the replicated state. Transit calls are written to the log, because
 * operators need confirmation that they were committed, and every node keeps them in memory so that
 * the next leader has them. Cabinet demand is sent only to the leader, which ignores stale reports.
 */

import type { FactAs, HeardAs } from '../../protocol/cluster/event.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { litBy } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { lookUp, sortedKeys, withoutKey } from '../collections/immutable-map.ts';
import { firstStanding, runOutAt } from '../intersection-model/standing-calls.ts';
import { rightOf } from '../replicated-state/right-of-way.ts';
import type { Outlook } from './grant.ts';
import type { TransitCall } from './grant-priority.ts';
import { type Caller, canServe } from './next-grant.ts';
import { callsAt, type ReceivedTimes } from './preemptions.ts';

/** Time allowed for nodes to release their greens for a preemption. */
const GIVING_UP_MS = 2_000;
/** Maximum number of tracked transit vehicles. Beyond this limit, the oldest is dropped. */
const TRANSITS_MAX = 64;
/** An approaching transit vehicle. Its call expires at `untilMs` on the node's clock. */
export interface TransitVehicle extends TransitCall {
  readonly intersection: string;
  readonly untilMs: number;
}

/** A node's latest report of its cabinet, and the time of that report. */
interface Cabinet {
  readonly intersection: string;
  readonly calls: readonly string[];
  readonly isDark: boolean;
  readonly atMs: number;
}

export type Cabinets = Readonly<Record<string, Cabinet>>;

interface ScheduleKnowledge {
  readonly id: string;
  readonly state: State;
  readonly heard: ReceivedTimes;
  readonly timing: Timing;
  readonly transits: readonly TransitVehicle[];
  readonly cabinets: Cabinets;
}

/**
 * Returns the cabinet reports that have not expired. A node repeats its report as long as it has
 * anything to report.
 */
const cabinetsAt = ({ cabinets, timing }: ScheduleKnowledge, nowMs: number): Cabinets =>
  Object.fromEntries(
    Object.entries(cabinets).filter(([, { atMs }]) => nowMs - atMs <= timing.heartbeatTimeoutMs),
  );

/** Updates the cabinet reports with a new report from this node or a peer. */
export const cabinetsAfter = (
  context: ScheduleKnowledge,
  event: HeardAs<'demand.tell'> | FactAs<'demand.changed'>,
): Cabinets => {
  const { intersection, calls, isDark, at: atMs } = event;
  const node = event.type === 'demand.tell' ? event.from : context.id;
  const others = withoutKey(cabinetsAt(context, atMs), node);
  const isAnything = isDark || calls.length > 0;
  return isAnything ? { ...others, [node]: { intersection, calls, isDark, atMs } } : others;
};

/** True if a node has recently reported that its lamps are unavailable. */
export const hasDarkLamps = (context: ScheduleKnowledge, node: string, nowMs: number): boolean =>
  lookUp(cabinetsAt(context, nowMs), node)?.isDark === true;

/** Returns the signal groups with a pedestrian call at any cabinet of the intersection. */
export const pedestrianCallsAt = (
  context: ScheduleKnowledge,
  { id }: Intersection,
  nowMs: number,
): string[] => {
  const cabinets = cabinetsAt(context, nowMs);
  const calls = sortedKeys(cabinets).flatMap((node) => {
    const cabinet = lookUp(cabinets, node);
    return cabinet?.intersection === id ? cabinet.calls : [];
  });
  return [...new Set(calls)].sort();
};

export const transitAt = ({ transits }: ScheduleKnowledge, { id }: Intersection, nowMs: number) =>
  transits.find(({ intersection, untilMs }) => intersection === id && nowMs < untilMs);

/**
 * Updates the transit vehicles for a committed command. A priority call adds a vehicle. A vehicle
 * that received its green extension is removed when the next stage is granted.
 */
export const transitsAfter = (
  { transits, state }: ScheduleKnowledge,
  { command, at }: FactAs<'replica.committed'>,
): readonly TransitVehicle[] => {
  if (command.kind === 'priority.call') {
    const { id, intersection, group, forS } = command;
    const others = transits.filter(
      (one) => one.untilMs > at && !(one.intersection === intersection && one.group === group),
    );
    return [...others, { id, intersection, group, untilMs: at + forS * 1000 }].slice(-TRANSITS_MAX);
  }
  if (command.kind !== 'right.grant') return transits;
  const before = rightOf(state, command.intersection)?.last.call;
  const isOver = before !== undefined && command.last.call !== before;
  return isOver ? transits.filter(({ id }) => id !== before) : transits;
};

export const callerAt = (
  { state, heard }: ScheduleKnowledge,
  { id }: Intersection,
  now: number,
): Caller | undefined => {
  const called = firstStanding(callsAt(state, heard, { intersection: id, now }), now);
  if (!called) return undefined;
  return { id: called.id, group: called.group, isLate: now - called.fromMs > GIVING_UP_MS };
};

/**
 * Returns an operator's stage order as a preemption request. The order is not urgent, so it waits
 * for granted greens to expire instead of requiring nodes to release them.
 */
export const orderedStageAt = (
  { orders = [] }: State,
  { id, stages }: Intersection,
): Caller | undefined => {
  const order = orders.find((one) => one.intersection === id && one.order === 'stage');
  const stage = stages.find((one) => one.id === order?.of);
  const group = stage && litBy(stage)[0];
  if (!stage || group === undefined) return undefined;
  return { id: `manual:${stage.id}`.slice(0, 64), group, stage: stage.id, isLate: true };
};

interface Calling {
  readonly intersection: Intersection;
  readonly outlook: Outlook;
  readonly caller: Caller | undefined;
  readonly nowMs: number;
}

/**
 * Returns commands that clear expired preemptions, and the current preemption if no available node
 * can serve it.
 */
export const callsToClear = (
  { state, heard }: ScheduleKnowledge,
  { intersection, outlook, caller, nowMs }: Calling,
): [string, Command][] => {
  const calls = callsAt(state, heard, { intersection: intersection.id, now: nowMs });
  const over = runOutAt(calls, nowMs).map(({ id }) => id);
  const isVain = caller?.isLate && !canServe(outlook, intersection, caller.group);
  return [...over, ...(caller && isVain ? [caller.id] : [])].map((id) => [
    `call ${id}`,
    { kind: 'preempt.clear', id },
  ]);
};
