/**
 * Reports why a node's greens at a shared intersection begin, go on and end. The reasons are read
 * from its right-of-way leases, and nothing here affects the lamps.
 *
 * The log does not say whether the plan, transit priority or the waiting limit timed a stage, so all
 * three are the rule `schedule`. Every end is a force-off, because there is no vehicle detection.
 */
import { findFlashOrder } from '../../../machines/district/commands/flash-intervals.ts';
import { isEmptyInterval, rightOf } from '../../../machines/district/commands/right-of-way.ts';
import { tailMs } from '../../../machines/signals/shared-intersection/grant.ts';
import {
  matchesInterval,
  ownGroupsOf,
  toLocalSpan,
} from '../../../machines/signals/shared-intersection/granted-greens.ts';
import type { Context as Leaseholder } from '../../../machines/signals/shared-intersection/holder.ts';
import {
  listPreemptionCalls,
  selectPreemption,
} from '../../../machines/signals/shared-intersection/preemptions.ts';
import { findStageOrderRequest } from '../../../machines/signals/shared-intersection/requests.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import type { Interval } from '../../../protocol/district/log/right-of-way.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import type { Hold, Termination } from '../../../protocol/district/status/green-reasons.ts';
import type { NodeBus, NodeEnvironment } from '../node-bus.ts';

/** Clock corrections can make the lamp driver switch this much before the scheduled time. */
const EARLY_MS_MAX = 500;

type View = Leaseholder & { readonly intersection: Intersection };

/** A preemption or an operator's stage, with the rules that start and hold its greens. */
interface StageRequest {
  readonly id: string;
  readonly rule: 'preemption' | 'manualStage';
  readonly holdRule: 'preemptionHold' | 'manualHold';
}

const findRequest = (view: View, now: number): StageRequest | undefined => {
  const { state, intersection, preemptionsReceivedAt } = view;
  const calls = listPreemptionCalls(state, preemptionsReceivedAt, { intersection, now });
  const call = selectPreemption(state, calls, { intersection, now });
  if (call) return { id: call.id, rule: 'preemption', holdRule: 'preemptionHold' };
  const order = findStageOrderRequest(state, intersection);
  return order && { id: order.id, rule: 'manualStage', holdRule: 'manualHold' };
};

const listLeases = ({ state, intersection }: View, { id }: Group): Interval[] =>
  (rightOf(state, intersection.id)?.intervals ?? []).filter(
    (lease) => lease.group === id && !lease.byOrder && !isEmptyInterval(lease),
  );

/** True if the leader has yet to extend a lease to the planned end of its stage. */
const awaitsExtension = ({ state, intersection }: View, group: Group, lease: Interval): boolean => {
  const last = rightOf(state, intersection.id)?.last;
  if (!last || last.greenUntilMs >= last.plannedMs) return false;
  return Math.round(lease.untilMs - tailMs(group) - last.greenUntilMs) >= 0;
};

/** An extension changes the key, so what was known about the previous end no longer applies. */
const keyOf = ({ group, term, fromMs, untilMs }: Interval): string =>
  [group, term, fromMs, untilMs].join(' ');

class LeaseReasons {
  /** The request that each lease serves, or that stopped its extension. A lease can outlast it. */
  #requests = new Map<string, StageRequest>();
  /** The signal groups that are green, each with the rule that began its green. */
  readonly #startRules = new Map<string, string | undefined>();

  /** Must see every replicated state. */
  recordRequests(view: View, at: number): void {
    const active = findRequest(view, at);
    const entries = ownGroupsOf(view).flatMap((group) =>
      listLeases(view, group).flatMap((lease) => {
        const isAffected = lease.call === active?.id || awaitsExtension(view, group, lease);
        const request = (isAffected ? active : undefined) ?? this.#requests.get(keyOf(lease));
        return request ? [[keyOf(lease), request] as const] : [];
      }),
    );
    this.#requests = new Map(entries);
  }

  /** Lists the greens that `lamps` ends, except those that the lamp driver ended by itself. */
  recordLamps(view: View, lamps: Lamps, at: number): Termination[] {
    return ownGroupsOf(view).flatMap((group): Termination[] => {
      const { id, kind } = group;
      if (isGreen(lamps[id]) === this.#startRules.has(id)) return [];
      const rules = this.#findRules(view, group, at);
      if (isGreen(lamps[id])) {
        this.#startRules.set(id, rules?.start);
        return [];
      }
      const startRule = this.#startRules.get(id);
      this.#startRules.delete(id);
      const isFlash = findFlashOrder(view.state, view.intersection.id);
      const rule = rules?.isDue ? rules.end : isFlash && 'flash';
      if (!rule) return [];
      const optional = {
        ...(startRule !== undefined && { startRule }),
        ...(kind === 'pedestrian' && { isWalk: true }),
      };
      return [{ group: id, reason: 'forceOff', rule, ...optional }];
    });
  }

  listHolds(view: View, at: number): Hold[] {
    const holds = new Map<string, string[]>();
    for (const group of ownGroupsOf(view)) {
      const rule = this.#startRules.has(group.id) && this.#findRules(view, group, at)?.hold;
      if (rule) holds.getOrInsert(rule, []).push(group.id);
    }
    return [...holds].map(([rule, groups]) => ({ rule, groups }));
  }

  /** Returns the rules of a signal group's latest lease that has begun. */
  #findRules(view: View, group: Group, at: number) {
    const lease = listLeases(view, group).findLast(
      (one) => (toLocalSpan(view, one)?.fromMs ?? Number.POSITIVE_INFINITY) <= at + EARLY_MS_MAX,
    );
    const span = lease && toLocalSpan(view, lease);
    if (!lease || !span) return undefined;
    const request = this.#requests.get(keyOf(lease));
    const served = request?.id === lease.call ? request : undefined;
    const rules = {
      start: served?.rule ?? 'schedule',
      hold: 'scheduledEnd',
      isDue: span.untilMs - tailMs(group) <= at + EARLY_MS_MAX,
    };
    if (lease.released || view.pendingReleases.some((one) => matchesInterval(one, lease)))
      return { ...rules, end: 'preemption' };
    if (span.untilMs - span.fromMs < lease.untilMs - lease.fromMs - EARLY_MS_MAX)
      return { ...rules, hold: 'schedule', end: 'clockError' };
    if (served && served.id === findRequest(view, at)?.id)
      return { ...rules, hold: served.holdRule, end: 'leaseExpiry' };
    if (request) return { ...rules, end: served?.holdRule ?? request.rule };
    const end = awaitsExtension(view, group, lease) ? 'leaseExpiry' : 'schedule';
    return { ...rules, hold: 'schedule', end };
  }
}

/** Journals the terminations at a shared intersection. Returns a function that lists its holds. */
export const attachLeaseReasons = (
  wiring: NodeBus,
  { id: node, clock, wall }: NodeEnvironment,
): (() => Hold[]) => {
  const reasons = new LeaseReasons();
  const readView = (): View | undefined => {
    const context = wiring.stateOf('holder')?.context;
    if (!context?.intersection || !isShared(context.intersection)) return undefined;
    const view = { ...context, intersection: context.intersection };
    reasons.recordRequests(view, clock.now());
    return view;
  };
  wiring.watch((event) => {
    if (event.type === 'replica.committed') readView();
    if (event.type !== 'lamps.shown' && event.type !== 'lamps.lost') return;
    const view = readView();
    if (!view) return;
    const isShown = event.type === 'lamps.shown';
    const terminations = reasons.recordLamps(view, isShown ? event.lamps : {}, clock.now());
    if (!isShown || terminations.length === 0) return;
    const intersection = view.intersection.id;
    wiring.writeJournal({ t: wall(), node, kind: 'activity', intersection, terminations });
  });
  return () => {
    const view = readView();
    return view ? reasons.listHolds(view, clock.now()) : [];
  };
};
